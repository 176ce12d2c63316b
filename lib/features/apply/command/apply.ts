/** `quorate apply`: shows what a file changes, stops what leaves, and commits (docs/reference/configuration.md). */

import { CrmError, Interrupted } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { inputs } from "../../../base/input-kinds.ts";
import { wellFormedScript } from "../../../base/script-text.ts";
import { decodeText } from "../../../base/text-bytes.ts";
import { parseIntervalMs } from "../../../base/time/interval.ts";
import { visibleLines } from "../../../base/visible-text.ts";
import { element, type XmlElement } from "../../../base/xml/node.ts";
import { parseXmlBytes } from "../../../base/xml/parse.ts";
import { writeXml } from "../../../base/xml/write.ts";
import { type CommandArgs, outputFormat } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { commitChange, expectDone, UnconfirmedChange } from "../../../control/change/commit.ts";
import type { ControlPorts } from "../../../control/change/ports.ts";
import { type GuardFinding, type Reviewed, review } from "../../../control/change/review.ts";
import { ShownChange } from "../../../control/command/deletion.ts";
import { providerLookup } from "../../../crm/agent-name.ts";
import { type EditMessage, hasErrors } from "../../../crm/message.ts";
import { configurationOf } from "../../../crm/objects.ts";
import type { PlanReport } from "../../../crm/ports.ts";
import { maskedDifference } from "../../../crm/secrets.ts";
import { withObjectComments } from "../../../pacemaker/cib/comments.ts";
import { cibDoc } from "../../../pacemaker/cib/document.ts";
import { whyMasked } from "../../../pacemaker/cib/masks.ts";
import { maskStashed, stashedIn } from "../../../pacemaker/history/masking.ts";
import { withoutPlanNumber } from "../../../pacemaker/render/edit-plan.ts";
import { isTerminal } from "../../../runtime/terminal.ts";
import { openPorts } from "../../../shell/ports.ts";
import { IpcError } from "../../../wire/ipc/transport.ts";
import type { FileTarget } from "../../service/file.ts";
import { serviceIds } from "../../service/resources.ts";
import { shortDifference } from "../short-services.ts";
import { type FileContent, loadAlone, wantedConfiguration, whySuspect } from "../wanted.ts";
import {
  alteredServices,
  fileTarget,
  goneServices,
  serviceMessages,
  writeServices,
} from "./services.ts";
import { untilServicesRun } from "./wait.ts";

type ApplyArgs = CommandArgs<"outputAs" | "timeout", "yes" | "check" | "force" | "wait">;

/** Collects what the JSON output has, and otherwise prints it at once. */
class Report {
  readonly data = {
    changed: false,
    diff: [] as readonly string[],
    plan: {},
    warnings: [] as string[],
  };
  readonly errors: string[] = [];

  constructor(
    private readonly session: Session,
    readonly isJson: boolean,
  ) {}

  print(text: string): void {
    if (!this.isJson) this.session.print(text);
  }

  /** @param services those to show as statements */
  difference(target: FileTarget, wanted: XmlElement, services: readonly string[]): void {
    const live = target.present;
    if (wanted === live) return;
    const shown = maskStashed(wanted, stashedIn(writeXml(configurationOf(live))));
    this.data.diff =
      services.length > 0
        ? shortDifference(target, shown, new Set(services))
        : maskedDifference(live, shown);
    this.print(this.data.diff.map((line) => `${line}\n`).join(""));
  }

  plan(plan: PlanReport): void {
    this.data.plan = JSON.parse(plan.print("json", "")).plan;
    this.print(withoutPlanNumber(plan.print("text", "")));
  }

  messages(messages: readonly EditMessage[]): void {
    for (const { level, text, line } of messages) {
      const whole = line === undefined ? text : `line ${line}: ${text}`;
      (level === "error" ? this.errors : this.data.warnings).push(whole);
      if (!this.isJson) this.session.warn(`${level.toUpperCase()}: ${visibleLines(whole)}\n`);
    }
  }
}

/** The file can be a pipe, so it is read once. */
async function readContent(session: Session, path: string, report: Report): Promise<FileContent> {
  const data = await (path === "-" ? session.readStdin() : session.readFile(path, inputs.text));
  const script = decodeText(data);
  const warn = (text: string): void => report.messages([{ level: "warning", text }]);
  if (!/^\s*</.test(script))
    return wellFormedScript(script, path === "-" ? "standard input" : path, warn);
  const xml = withObjectComments(parseXmlBytes(data, path, { comments: true }));
  return xml.name === "configuration" ? element("cib", {}, [xml]) : xml;
}

async function isConfirmed({ isJson }: Report): Promise<boolean> {
  if (isJson || !isTerminal("stdin") || !isTerminal("stdout")) {
    throw new CrmError("nothing was changed, as nobody can be asked; give --yes", Exit.usage);
  }
  const { TypedInput } = await import("../../../runtime/typing/typed-input.ts");
  return await new TypedInput().confirm("Apply this? ").catch((error: unknown) => {
    if (error instanceof Interrupted) return false;
    throw error;
  });
}

/** @throws CrmError */
function checkedArguments(args: ApplyArgs): { path: string; limitMs: number | undefined } {
  const [path, ...rest] = args._;
  const limitMs = args.timeout === undefined ? undefined : (parseIntervalMs(args.timeout) ?? 0);
  if (path === undefined || rest.length > 0) throw new CrmError("give one file", Exit.usage);
  if (limitMs === 0) throw new CrmError("--timeout needs a time, such as 90s or 30min", Exit.usage);
  return { path, limitMs };
}

const REFUSED = "nothing was changed because of these errors; --force ignores them";
const OTHER_COMMENTS = "only comments differ; apply --yes replaces the cluster's with the file's";

/** Comments change nothing that the cluster does, so they are no change, and no reason to fail. */
async function storeComments(
  ports: ControlPorts,
  args: ApplyArgs,
  change: Reviewed,
  warn: (text: string) => void,
): Promise<void> {
  if (args.check || !args.yes) return warn(OTHER_COMMENTS);
  try {
    expectDone(await commitChange(ports, change));
  } catch (error) {
    if (!(error instanceof CrmError)) throw error;
    const fate = error instanceof UnconfirmedChange ? "may not be" : "were not";
    warn(`only comments differ, and they ${fate} stored: ${error.message}`);
  }
}

const warningIn =
  (report: Report) =>
  (line: string): void =>
    report.messages([{ level: "warning", text: line.replace(/^quorate apply: /, "").trim() }]);

/** Returns the findings that a part of a service runs what another resource runs too, as after a statement was copied. */
const runningTwice = (
  findings: readonly GuardFinding[],
  generated: ReadonlySet<string>,
): readonly GuardFinding[] => findings.filter((one) => one.rivals?.some((id) => generated.has(id)));

/** Returns a finding with the level that `apply` gives it. A lack of quorum has an error of its own. */
function asShown(finding: GuardFinding, twice: readonly GuardFinding[]): EditMessage {
  if (twice.includes(finding)) return { ...finding, level: "error" };
  return finding.guard === "no-quorum" ? { ...finding, level: "warning" } : finding;
}

/** Reports what the hosts have found. @throws CrmError for an error, unless it is forced */
function expectHarmless(report: Report, messages: readonly EditMessage[], isForced: boolean): void {
  report.messages(isForced ? messages.map((one) => ({ ...one, level: "warning" })) : messages);
  if (!isForced && hasErrors({ messages })) throw new CrmError(REFUSED);
}

async function apply(args: ApplyArgs, session: Session, report: Report): Promise<number> {
  const { path, limitMs } = checkedArguments(args);
  const content = await readContent(session, path, report);
  const warn = warningIn(report);
  const ports = openPorts({ ...session, warn });
  const live = await ports.cib.query();
  const target = await fileTarget(session, live.root, ports.cib.live);
  const file = loadAlone(content, live.root, providerLookup(ports.agents), target);
  report.messages(file.messages);
  if (hasErrors(file)) throw new CrmError(`${path} has errors; nothing was changed`);
  const wanted = wantedConfiguration(file.root, live.root);
  const generated = new Set(file.services.flatMap(({ service }) => serviceIds(service)));
  const reviewed = await review(
    ports,
    "apply",
    { base: live, root: wanted.hasOnlyComments ? live.root : wanted.root },
    { isForced: args.force, strictness: "strict", generated },
  );
  const { root, findings, refusedBy } = reviewed;
  const twice = args.force ? [] : runningTwice(findings, generated);
  const lacking = findings.find(({ guard }) => guard === "no-quorum");
  if (refusedBy.includes("no-quorum") && !args.check)
    throw new CrmError(`${lacking?.text}. --force goes on`, Exit.quorum);
  const waits = args.wait && !args.check && ports.cib.live;
  const settle = (): Promise<void> | false =>
    waits && untilServicesRun(session, ports.cib, limitMs, live, warn);
  const altered = alteredServices(file.services, live.root, root);
  const gone = file.services.length > 0 ? goneServices(live.root, root) : [];
  report.difference(target, root, [...gone, ...altered.map(({ service }) => service.name)]);
  report.messages([...wanted.messages, ...findings.map((one) => asShown(one, twice))]);
  const suspicion = args.force ? undefined : whySuspect(content, live.root, root);
  if (suspicion) throw new CrmError(`${suspicion}; if you want that, give --force`, Exit.unsafe);
  if (root === live.root) {
    if (wanted.hasOnlyComments)
      await storeComments(ports, args, { ...reviewed, root: wanted.root }, warn);
    report.print("Nothing differs.\n");
    await settle();
    return Exit.ok;
  }
  // The cluster takes no mask, even by force, and that must be known before anything is stopped.
  const mask = whyMasked(live.root, configurationOf(root));
  if (mask !== undefined) throw new CrmError(mask);
  if (twice.length > 0 || refusedBy.some((guard) => guard !== "no-quorum"))
    throw new CrmError(REFUSED);
  const found = await serviceMessages(session, live, root, altered, ports.cib.live);
  expectHarmless(report, found, args.force);
  report.plan(await ports.cluster.plan(live, cibDoc(root)));
  const edit = (now: XmlElement): XmlElement => wantedConfiguration(file.root, now).root;
  const change = new ShownChange(session, ports, reviewed, edit);
  report.messages(change.warnings());
  if (args.check) {
    report.data.changed = true;
    return Exit.error;
  }
  if (!args.yes && !(await isConfirmed(report))) {
    report.print("Nothing was changed.\n");
    return Exit.error;
  }
  const stopping = `Stopping ${reviewed.leaving.join(" ")}. If this is killed, apply this file or the earlier one again.\n`;
  await writeServices(session, ports.cib.live ? altered : [], live, root, () =>
    change.carryOut({ limitMs, failedExit: Exit.timeout }, () => report.print(stopping)),
  );
  report.data.changed = true;
  report.print(`The configuration is now that of ${path === "-" ? "the input" : path}.\n`);
  await settle();
  return Exit.ok;
}

export async function applyFile(args: ApplyArgs, session: Session): Promise<ToolResult> {
  const report = new Report(session, outputFormat(args.outputAs, "json") === "json");
  const exit = await apply(args, session, report).catch((error: unknown) => {
    if (!(error instanceof CrmError || error instanceof IpcError)) throw error;
    report.messages([{ level: "error", text: error.message }]);
    // 1 says that something differs.
    const own = error instanceof CrmError ? error.exit : Exit.disconnected;
    return own === Exit.error ? Exit.invalidParameter : own;
  });
  if (!report.isJson) return { exit };
  const status = { code: exit, errors: report.errors };
  return { exit, out: `${JSON.stringify({ format: 1, ...report.data, status }, undefined, 2)}\n` };
}
