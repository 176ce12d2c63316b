/**
 * crm_mon: shows the status of the cluster, once or as a display that follows every change.
 * lib/pacemaker/render/TEXTS.md "Which form" describes its output.
 */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { parseTimeoutMs } from "../../base/time/interval.ts";
import type { ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import { FencingLevel } from "../../pacemaker/view/fencing.ts";
import { selfCommand } from "../../runtime/command-line.ts";
import { isStartedAsDaemon, reportReady, startDaemon } from "../../runtime/daemonize.ts";
import { needNoNewThreads } from "../../runtime/engine/process-settings.ts";
import { OUTPUT_MODE } from "../output/tool-output.ts";
import { type MonitoredCib, openMonitoredCib } from "./monitored-cib.ts";
import { type ClusterReading, noStatus, notConnected, renderStatus } from "./status-display.ts";
import type { StatusFormat, StatusRequest } from "./status-request.ts";
import type { StatusScreen } from "./status-screen.ts";

export const STATUS_FORMATS = ["console", "text", "xml", "json", "html", "none"];
export const STATUS_FORMATS_TEXT = STATUS_FORMATS.join(", ");

function formatOf(given: ParsedOptions): StatusFormat {
  if (given.flag("as-xml")) return "xml";
  if (given.flag("web-cgi") || given.value("as-html") !== undefined) return "html";
  const word = given.value("output-as") ?? "text";
  if (word === "console" || word === "text") return "text";
  if (word === "xml" || word === "json" || word === "html" || word === "none") return word;
  throw new CrmError(`Invalid --output-as value '${word}'; use ${STATUS_FORMATS_TEXT}`, Exit.usage);
}

/** Returns how much of the fencing history to show: the level of -m, which is 2 if the number is left out. */
function fencingLevelOf(given: ParsedOptions): number {
  const text = given.value("fence-history");
  if (text === undefined) return FencingLevel.failures;
  if (text === "") return FencingLevel.successes;
  if (!/^[0-3]$/.test(text)) throw new CrmError("Fence history must be 0-3", Exit.usage);
  return Number(text);
}

/** Reads the current state of the cluster; undefined while it cannot be reached. */
async function takeSnapshot(
  cluster: MonitoredCib,
  { given, fencingLevel }: StatusRequest,
): Promise<ClusterReading | undefined> {
  const doc = await cluster.read();
  if (doc === undefined) return undefined;
  const isAsked = fencingLevel > FencingLevel.none && !given.flag("simple-status");
  return { doc, fencing: isAsked ? await cluster.fencing() : undefined };
}

async function showOnce(
  cluster: MonitoredCib,
  request: StatusRequest,
  session: Session,
): Promise<ToolResult> {
  const snapshot = await takeSnapshot(cluster, request);
  if (snapshot === undefined) return notConnected(cluster, request, session);
  return renderStatus(snapshot, request, session, cluster.daemonState);
}

const CLEAR = "\u001b[H\u001b[2J";
const CONNECTING = "Attempting connection to the cluster...\n";

async function openScreen(request: StatusRequest): Promise<StatusScreen> {
  const { FullScreen } = await import("../../runtime/typing/full-screen.ts");
  const { StatusScreen } = await import("./status-screen.ts");
  return new StatusScreen(request, (onKey) => new FullScreen(onKey));
}

/** Redraws the display on every change and at least once per interval, until the tool is stopped. */
async function follow(
  cluster: MonitoredCib,
  request: StatusRequest,
  session: Session,
): Promise<ToolResult> {
  const text = request.given.value("interval") ?? "5s";
  const interval = parseTimeoutMs(text);
  if (interval === undefined || interval === 0) {
    throw new CrmError(`Invalid interval '${text}'; use for example 5s or 1min`, Exit.usage);
  }
  const file = outputFile(request.given);
  const isWatched = file === undefined && session.columns !== undefined;
  const screen = isWatched ? await openScreen(request) : undefined;
  try {
    for (;;) {
      const snapshot = await takeSnapshot(cluster, screen?.request ?? request);
      const render = (asked: StatusRequest): string | undefined =>
        snapshot && (renderStatus(snapshot, asked, session, cluster.daemonState).out ?? "");
      if (screen !== undefined) screen.show((asked) => render(asked) ?? CONNECTING);
      else if (file === undefined) session.print(render(request) ?? `${CLEAR}${CONNECTING}`);
      else
        await save(session, request, file, render(request) ?? noStatus(cluster, request, session));
      reportReady();
      const changed = cluster.changed(snapshot === undefined ? 1000 : interval);
      await (screen?.until(changed) ?? changed);
    }
  } finally {
    screen?.close();
  }
}

/** Returns the file for the output; undefined = stdout. */
function outputFile(given: ParsedOptions): string | undefined {
  const file = given.value("output-to") ?? given.value("as-html");
  return file === "-" ? undefined : file;
}

/** A page is for a web server, and a file that exists has the mode that its readers need. The status has no passwords. */
function save(
  session: Session,
  { format }: StatusRequest,
  file: string,
  text: string,
): Promise<void> {
  const isOpen = format === "html" || session.exists(file);
  return session.writeFile(file, text, isOpen ? undefined : OUTPUT_MODE);
}

/** Whether to show the status once instead of following it. */
function isOnce(given: ParsedOptions): boolean {
  const words = ["one-shot", "simple-status", "as-xml", "web-cgi"];
  if (words.some((word) => given.flag(word)) || given.value("xml-file") !== undefined) return true;
  const isSent = given.flag("output-to") || given.flag("as-html") || given.flag("external-agent");
  return (given.value("output-as") ?? "console") !== "console" && !isSent;
}

/** Starts to run the program of --external-agent for the cluster's events, and returns after the first attempt to connect. */
async function startAgent(
  program: string,
  given: ParsedOptions,
  session: Session,
): Promise<{ readonly running: Promise<never> }> {
  const { ExternalAgent } = await import("./external-agent.ts");
  const recipient = given.value("external-recipient");
  const watchesFencing = given.flag("watch-fencing");
  const tried = Promise.withResolvers<void>();
  const running = new ExternalAgent(session, { program, recipient, watchesFencing }).follow(
    tried.resolve,
  );
  await Promise.race([tried.promise, running]);
  return { running };
}

const BACKGROUND_START_MS = 10_000;

/** --daemonize: runs the same command again as a daemon and writes its process id to --pid-file. */
async function startInBackground(given: ParsedOptions, session: Session): Promise<ToolResult> {
  const argv = [...selfCommand(), "crm_mon", ...given.words];
  const { exit, message, pid } = await startDaemon(argv, BACKGROUND_START_MS);
  if (exit !== 0) throw new CrmError(`could not start in the background: ${message}`, Exit.error);
  const pidFile = given.value("pid-file");
  if (pidFile !== undefined) await session.writeFile(pidFile, `${pid}\n`);
  return { exit: Exit.ok };
}

/** Follows the cluster with the display and the external agent, as far as each is asked for. */
async function keepRunning(
  cluster: MonitoredCib,
  request: StatusRequest,
  session: Session,
): Promise<ToolResult> {
  const { given } = request;
  const program = given.value("external-agent");
  const agent = program === undefined ? undefined : await startAgent(program, given, session);
  if (agent === undefined) return await follow(cluster, request, session);
  const isShown = !given.flag("daemonize") || outputFile(given) !== undefined;
  if (isShown) return await Promise.race([follow(cluster, request, session), agent.running]);
  reportReady();
  return await agent.running;
}

export async function runMonitor(given: ParsedOptions, session: Session): Promise<ToolResult> {
  const file = outputFile(given);
  const request: StatusRequest = {
    given,
    format: formatOf(given),
    fencingLevel: fencingLevelOf(given),
    isOnce: isOnce(given),
  };
  const program = given.value("external-agent");
  if (program?.includes("/") === true && !session.exists(program)) {
    session.warn(`crm_mon: warning: the external agent ${program} does not exist\n`);
  }
  if (given.flag("daemonize")) {
    if (file === undefined && program === undefined) {
      const text =
        "--daemonize needs an output file or a program; use --output-to, --as-html or --external-agent";
      throw new CrmError(text, Exit.usage);
    }
    if (!request.isOnce && !isStartedAsDaemon()) return startInBackground(given, session);
    if (!request.isOnce) needNoNewThreads();
  }
  const cluster = await openMonitoredCib(session, given.value("xml-file"), !request.isOnce);
  try {
    if (!request.isOnce) return await keepRunning(cluster, request, session);
    const result = await showOnce(cluster, request, session);
    const isRead = cluster.reason === "";
    if (!isRead || file === undefined) return result;
    await save(session, request, file, result.out ?? "");
    return { exit: result.exit };
  } finally {
    cluster.close();
  }
}
