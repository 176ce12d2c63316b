/** crm_simulate: shows what the cluster would do, and with what result (lib/tools/TOOLS.md "crm_simulate"). */

import { CrmError, isRejection } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { writeXml } from "../../base/xml/write.ts";
import { passThrough } from "../../cli/options.ts";
import type { ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import type { SimulationView } from "../../crm/ports.ts";
import { localTime } from "../../host/local-time.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import {
  executionLines,
  modificationLines,
  noteLines,
  preambleLines,
  statusLines,
  transitionLines,
} from "../../pacemaker/render/simulation.ts";
import {
  actionsXml,
  modificationsXml,
  notesXml,
  statusXml,
  transitionXml,
} from "../../pacemaker/render/simulation-xml.ts";
import {
  hasInjections,
  type Injections,
  inject,
  type OperationSpec,
  parseOperationSpec,
} from "../../pacemaker/simulate/inject.ts";
import { type Simulation, simulate } from "../../pacemaker/simulate/run.ts";
import { readStatus } from "../../pacemaker/status/status.ts";
import { logStatus } from "../monitor/status-log.ts";
import { OUTPUT_MODE, type ToolBody, type ToolOutput } from "../output/tool-output.ts";
import {
  type Clock,
  clockOf,
  type Input,
  readInput,
  upgraded,
  validated,
  withSchemaOf,
} from "./input.ts";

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
  injections: Injections,
  doc: CibDoc,
  clock: Clock,
  print: Printer,
  output: ToolOutput,
): CibDoc {
  const injected = inject(doc, injections, clock.time.now);
  if (!hasInjections(injections)) return injected.doc;
  print.section(() => modificationLines(injections, injected.items));
  print.xml(() => modificationsXml(injections, injected.items));
  for (const text of injected.errors) output.error(text);
  if (clock.line !== "") print.lines([clock.line]);
  return injected.doc;
}

async function saveGraphs(
  { files: { graph, dotfile: dot }, allActions, verbosity }: Steps,
  simulation: Simulation,
  session: Session,
): Promise<void> {
  const schedule = simulation.schedule;
  if (schedule === undefined) return;
  if (graph !== undefined) {
    const { graphPieces } = await import("../../pacemaker/render/graph-xml.ts");
    await session.writePieces(graph, graphPieces(schedule.graph), OUTPUT_MODE);
  }
  if (dot === undefined) return;
  const { dotText } = await import("../../pacemaker/render/dot.ts");
  const text = dotText(schedule.actions, allActions, verbosity > 0);
  await session.writeFile(dot, text, OUTPUT_MODE);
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
  /** The input was not given as a file, although CIB_file may still name one. */
  readonly isLive: boolean;
  readonly injections: Injections;
  readonly time: string | undefined;
  readonly quiet: boolean;
  readonly verbosity: number;
  readonly allActions: boolean;
  readonly files: Readonly<
    Partial<Record<"input" | "output" | "graph" | "dotfile", string | undefined>>
  >;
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
  const files = Object.fromEntries(
    ["input", "output", "graph", "dotfile"].map((name) => [name, given.value(`save-${name}`)]),
  );
  const schedule =
    execute ||
    given.flag("run") ||
    shown.scores ||
    shown.utilization ||
    (files["graph"] ?? files["dotfile"]) !== undefined;
  return {
    shown,
    schedule,
    execute,
    failures,
    inPlace,
    isLive: given.flag("live-check"),
    files,
    injections: injectionsOf(given),
    time: given.value("set-datetime"),
    quiet: given.flag("quiet"),
    verbosity: given.count("verbose"),
    allActions: given.flag("all-actions"),
  };
}

export const runSimulate: ToolBody = async (given, session, output) => {
  const folder = given.value("profile");
  if (folder !== undefined) {
    const { profileFolder } = await import("./profile.ts");
    return profileFolder(folder, given, session, output);
  }
  return await carryOut(await readInput(given, session), stepsOf(given), session, output);
};

/** Simulates the transition of a document, as --simulate does. */
export function showSimulation(
  doc: CibDoc,
  { scores = false, utilization = false, dotfile }: SimulationView,
  session: Session,
  output: ToolOutput,
): Promise<ToolResult> {
  const plain = stepsOf(passThrough([]));
  const shown = { ...plain.shown, scores, utilization };
  const steps = {
    ...plain,
    shown,
    schedule: true,
    execute: true,
    isLive: true,
    files: { dotfile },
    quiet: dotfile !== undefined,
  };
  return carryOut({ ...validated(doc.root), store: undefined }, steps, session, output);
}

/** Returns a document after changes of nodes, operations, tickets or quorum. @throws CrmError */
export function afterEvents(start: CibDoc, events: Partial<Injections>, session: Session): CibDoc {
  const { stored } = validated(start.root);
  const all = { ...injectionsOf(passThrough([])), ...events };
  const { doc, errors } = inject(stored, all, clockOf(undefined, stored, session).time.now);
  if (errors.length > 0) throw new CrmError(errors.join("\n"));
  return doc;
}

async function carryOut(
  input: Input,
  steps: Steps,
  session: Session,
  output: ToolOutput,
): Promise<ToolResult> {
  const { shown, inPlace, failures, execute, schedule, quiet, verbosity, files } = steps;
  const print = new Printer(output, quiet);
  if (!input.validated) {
    if (quiet) output.error(NOT_VALIDATED);
    else print.lines([NOT_VALIDATED]);
  }
  const clock = clockOf(steps.time, input.doc, session);
  if (clock.line !== "") print.lines([clock.line]);
  const status = quiet ? undefined : readStatus(input.doc, clock.time);
  if (status !== undefined) {
    logStatus(verbosity, session, status);
    print.lines([
      ...preambleLines(status),
      ...statusLines(status, "Current cluster status", shown, localTime),
    ]);
    print.xml(() => statusXml("cluster_status", status, shown, localTime));
  }
  const stored = withInjections(steps.injections, input.stored, clock, print, output);
  const doc = stored === input.stored ? input.doc : upgraded(stored.root);
  if (files.input !== undefined)
    await session.writeFile(files.input, writeXml(stored.root), OUTPUT_MODE);
  // Without a simulated transition, the output is the same as the input.
  const saveOutput = execute ? undefined : files.output;
  if (saveOutput !== undefined)
    await session.writeFile(saveOutput, writeXml(stored.root), OUTPUT_MODE);
  if (!schedule) return output.finish(Exit.ok);
  const simulation = simulate(doc, {
    isLive: steps.isLive && !session.env["CIB_file"],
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
  if (quiet || doc !== input.doc) logStatus(verbosity, session, simulation.status);
  if (simulation.revised !== undefined) logStatus(verbosity, session, simulation.revised);
  await saveGraphs(steps, simulation, session);
  return report(files.output, session, output, print, {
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
  saveOutput: string | undefined,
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
  if (saveOutput !== undefined) await session.writeFile(saveOutput, writeXml(result), OUTPUT_MODE);
  await r.store?.(result);
  return output.finish(isOver ? Exit.ok : Exit.error);
}
