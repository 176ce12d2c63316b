/** crm_simulate: shows what the cluster would do, and with what result (lib/tools/TOOLS.md "crm_simulate"). */
import { CrmError, isRejection } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import type { XmlElement } from "../../lib/base/xml/node.ts";
import { writeXml } from "../../lib/base/xml/write.ts";
import { flag, list, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import type { CibDoc } from "../../lib/pacemaker/cib/document.ts";
import {
  executionLines,
  modificationLines,
  noteLines,
  preambleLines,
  statusLines,
  transitionLines,
} from "../../lib/pacemaker/render/simulation.ts";
import {
  actionsXml,
  modificationsXml,
  notesXml,
  statusXml,
  transitionXml,
} from "../../lib/pacemaker/render/simulation-xml.ts";
import {
  hasInjections,
  type Injections,
  inject,
  type OperationSpec,
  parseOperationSpec,
} from "../../lib/pacemaker/simulate/inject.ts";
import { type Simulation, simulate } from "../../lib/pacemaker/simulate/run.ts";
import { readStatus } from "../../lib/pacemaker/status/status.ts";
import { localTime } from "../../lib/tools/host/local-time.ts";
import { logStatus } from "../../lib/tools/monitor/status-log.ts";
import { outputOptions, type ToolOutput, withOutput } from "../../lib/tools/output/tool-output.ts";
import {
  type Clock,
  clockOf,
  type Input,
  readInput,
  upgraded,
  withSchemaOf,
} from "../../lib/tools/simulate/input.ts";

const NOT_VALIDATED =
  'Schema validation of configuration is disabled (support for validate-with set to "none" is deprecated and will be removed in a future release)';

function injectionsOf(given: ParsedOptions): Injections {
  return {
    quorum: given.value("quorum"),
    watchdog: given.value("watchdog"),
    nodesUp: given.list("node-up"),
    nodesDown: given.list("node-down"),
    nodesFailed: given.list("node-fail"),
    ticketsGranted: given.list("ticket-grant"),
    ticketsRevoked: given.list("ticket-revoke"),
    ticketsStandby: given.list("ticket-standby"),
    ticketsActivated: given.list("ticket-activate"),
    operations: given.list("op-inject"),
  };
}

class Printer {
  constructor(
    private readonly output: ToolOutput,
    readonly quiet: boolean,
  ) {}

  lines(lines: readonly string[]): void {
    if (this.quiet) return;
    for (const line of lines) this.output.line(line);
  }

  /** Calls `lines` only if they are printed: for a large cluster, formatting them takes longer than scheduling. */
  section(lines: () => readonly string[]): void {
    if (!this.quiet) this.lines(["", ...lines()]);
  }

  xml(part: () => XmlElement): void {
    if (!this.quiet && this.output.isData) this.output.xml(part());
  }
}

/** Applies and prints the changes that -u, -d, -i and similar options ask for. */
function withInjections(
  given: ParsedOptions,
  doc: CibDoc,
  clock: Clock,
  print: Printer,
  output: ToolOutput,
): CibDoc {
  const injections = injectionsOf(given);
  const injected = inject(doc, injections, clock.time.now);
  if (!hasInjections(injections)) return injected.doc;
  print.section(() => modificationLines(injections, injected.items));
  print.xml(() => modificationsXml(injections, injected.items));
  for (const text of injected.errors) output.error(text);
  if (clock.line !== "") print.lines([clock.line]);
  return injected.doc;
}

async function saveGraphs(
  given: ParsedOptions,
  simulation: Simulation,
  session: Session,
): Promise<void> {
  const schedule = simulation.schedule;
  if (schedule === undefined) return;
  const graph = given.value("save-graph");
  if (graph !== undefined) {
    const { graphPieces } = await import("../../lib/pacemaker/render/graph-xml.ts");
    await session.writePieces(graph, graphPieces(schedule.graph));
  }
  const dot = given.value("save-dotfile");
  if (dot === undefined) return;
  const { dotText } = await import("../../lib/pacemaker/render/dot.ts");
  const text = dotText(schedule.actions, given.flag("all-actions"), given.count("verbose") > 0);
  await session.writeFile(dot, text);
}

function failuresOf(given: ParsedOptions) {
  return given.list("op-fail").map((text) => {
    const spec = parseOperationSpec(text);
    if (isRejection(spec)) throw new CrmError(spec.text, Exit.usage);
    return spec;
  });
}

/** What to do with a CIB. */
interface Steps {
  readonly shown: {
    readonly scores: boolean;
    readonly utilization: boolean;
    readonly attributes: boolean;
    readonly failCounts: boolean;
  };
  readonly schedule: boolean;
  /** Carry out the transition, in which these operations fail. */
  readonly execute: boolean;
  readonly failures: readonly OperationSpec[];
  /** Write the result back to the input. */
  readonly inPlace: boolean;
}

/** Returns the steps that the options ask for, including those that others need. */
function stepsOf(given: ParsedOptions): Steps {
  const shown = {
    scores: given.flag("show-scores"),
    utilization: given.flag("show-utilization"),
    attributes: given.flag("show-attrs"),
    failCounts: given.flag("show-failcounts"),
  };
  const inPlace = given.flag("in-place");
  const failures = failuresOf(given);
  const execute = given.flag("simulate") || inPlace || failures.length > 0;
  const schedule =
    execute ||
    given.flag("run") ||
    shown.scores ||
    shown.utilization ||
    given.value("save-graph") !== undefined ||
    given.value("save-dotfile") !== undefined;
  return { shown, schedule, execute, failures, inPlace };
}

async function simulateOne(
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
): Promise<ToolResult> {
  const folder = given.value("profile");
  if (folder !== undefined) {
    const { profileFolder } = await import("../../lib/tools/simulate/profile.ts");
    return profileFolder(folder, given, session, output);
  }
  const input = await readInput(given, session);
  const { shown, inPlace, failures, execute, schedule } = stepsOf(given);
  const quiet = given.flag("quiet");
  const print = new Printer(output, quiet);
  if (!input.validated) {
    if (quiet) output.error(NOT_VALIDATED);
    else print.lines([NOT_VALIDATED]);
  }
  const clock = clockOf(given, input.doc, session);
  if (clock.line !== "") print.lines([clock.line]);
  const status = quiet ? undefined : readStatus(input.doc, clock.time);
  if (status !== undefined) {
    logStatus(given, session, status);
    print.lines([
      ...preambleLines(status),
      ...statusLines(status, "Current cluster status", shown, localTime),
    ]);
    print.xml(() => statusXml("cluster_status", status, shown, localTime));
  }
  const stored = withInjections(given, input.stored, clock, print, output);
  const doc = stored === input.stored ? input.doc : upgraded(stored.root);
  const saveInput = given.value("save-input");
  if (saveInput !== undefined) await session.writeFile(saveInput, writeXml(stored.root));
  // Without a simulated transition, the output is the same as the input.
  const saveOutput = execute ? undefined : given.value("save-output");
  if (saveOutput !== undefined) await session.writeFile(saveOutput, writeXml(stored.root));
  if (!schedule) return output.finish(Exit.ok);
  const simulation = simulate(doc, {
    now: clock.time,
    recordedAt: Math.floor(session.now() / 1000),
    schedule,
    execute,
    traceScores: shown.scores,
    traceUtilization: shown.utilization,
    failures,
    status: doc === input.doc ? status : undefined,
  });
  // If nothing was changed, these messages have already been printed.
  if (quiet || doc !== input.doc) logStatus(given, session, simulation.status);
  if (simulation.revised !== undefined) logStatus(given, session, simulation.revised);
  await saveGraphs(given, simulation, session);
  return report(given, session, output, print, {
    simulation,
    stored,
    clock,
    shown,
    store: inPlace ? input.store : undefined,
  });
}

interface Report {
  readonly simulation: Simulation;
  /** The CIB with which the simulation started, as it can be saved. */
  readonly stored: CibDoc;
  readonly clock: Clock;
  readonly shown: Steps["shown"];
  readonly store: Input["store"];
}

async function report(
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
  print: Printer,
  r: Report,
): Promise<ToolResult> {
  const { simulation, shown, clock } = r;
  if (shown.scores || shown.utilization) {
    const fancy = !(shown.scores && print.quiet);
    output.line("");
    for (const line of noteLines(simulation, { ...shown, fancy })) output.line(line);
    output.xml(notesXml(simulation.schedule?.notes ?? [], shown));
  }
  print.section(() => transitionLines(simulation));
  const { schedule } = simulation;
  if (schedule !== undefined) print.xml(() => actionsXml(schedule.summary));
  const { execution, revised } = simulation;
  if (execution === undefined || revised === undefined) return output.finish(Exit.ok);
  print.section(() => executionLines(simulation));
  print.xml(() => transitionXml(execution.steps));
  const isOver = execution.state === "complete" || execution.state === "stopped";
  if (!isOver) {
    output.error(`Transition failed: ${execution.state}`);
    output.error("An invalid transition was produced");
  }
  if (clock.line !== "") print.lines([clock.line]);
  print.section(() => statusLines(revised, "Revised Cluster Status", shown, localTime));
  print.xml(() => statusXml("revised_cluster_status", revised, shown, localTime));
  const result = withSchemaOf(r.stored.root, execution.doc.root);
  const saveOutput = given.value("save-output");
  if (saveOutput !== undefined) await session.writeFile(saveOutput, writeXml(result));
  await r.store?.(result);
  return output.finish(isOver ? Exit.ok : Exit.error);
}

const RUN = "Commands and display";
const CHANGE = "Simulated changes";
const FILES = "Output files";
const SOURCE = "Input";

export default defineTool({
  name: "crm_simulate",
  summary: "Show what the cluster would do",
  usage: "(-L | -x FILE | -p) [OPTION ...]",
  examples: [
    [
      "crm_simulate --live-check --simulate --node-fail=node1",
      "Show what the cluster would do if a node failed",
    ],
    ["crm_simulate --live-check --show-scores", "Show how much each resource prefers each node"],
  ],
  options: [
    flag("run", "R", "Schedule actions and show them", RUN),
    flag("simulate", "S", "Schedule actions, simulate them and show the resulting status", RUN),
    flag("in-place", "X", "Like --simulate, but also write the result back to the input", RUN),
    flag("show-attrs", "A", "Show node attributes", RUN),
    flag("show-failcounts", "c", "Show fail counts", RUN),
    flag("show-scores", "s", "Show scores", RUN),
    flag("show-utilization", "U", "Show utilization", RUN),
    { ...flag("pending", "j", "Accepted for compatibility", RUN), hidden: true },
    list("node-up", "u", "NODE", "Bring a node online", CHANGE),
    list("node-down", "d", "NODE", "Take a node offline", CHANGE),
    list("node-fail", "f", "NODE", "Make a node fail", CHANGE),
    list(
      "op-inject",
      "i",
      "OPSPEC",
      "Add the result of an operation, such as ip_monitor_10000@node1=7",
      CHANGE,
    ),
    list("op-fail", "F", "OPSPEC", "Make an operation fail when it is simulated", CHANGE),
    value("set-datetime", "t", "DATETIME", "Assume this date and time", CHANGE),
    value("quorum", "q", "BOOLEAN", "Whether the cluster has quorum", CHANGE),
    value("watchdog", "w", "BOOLEAN", "Whether the nodes have a watchdog", CHANGE),
    list("ticket-grant", "g", "TICKET", "Grant a ticket", CHANGE),
    list("ticket-revoke", "r", "TICKET", "Revoke a ticket", CHANGE),
    list("ticket-standby", "b", "TICKET", "Put a ticket in standby", CHANGE),
    list("ticket-activate", "e", "TICKET", "Activate a ticket", CHANGE),
    value("profile", "P", "DIR", "Measure how long scheduling takes for each XML file in DIR", RUN),
    value("repeat", "N", "N", "With --profile: schedule each file N times", RUN),
    value("save-input", "I", "FILE", "Save the CIB after the simulated changes", FILES),
    value("save-output", "O", "FILE", "Save the CIB after the simulated actions", FILES),
    value("save-graph", "G", "FILE", "Save the transition graph as XML", FILES),
    value("save-dotfile", "D", "FILE", "Save the transition graph for Graphviz", FILES),
    flag("all-actions", "a", "With --save-dotfile: include optional actions", FILES),
    flag("live-check", "L", "Use the running cluster's CIB", SOURCE),
    value("xml-file", "x", "FILE", "Use the CIB in FILE", SOURCE),
    flag("xml-pipe", "p", "Use the CIB on standard input", SOURCE),
    flag("quiet", "Q", "Print only what other options ask for", "Output options"),
    ...outputOptions,
  ],
  run: (given, session) =>
    withOutput(given, session, (output) => simulateOne(given, session, output)),
});
