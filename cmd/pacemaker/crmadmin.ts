import { Errno } from "../../lib/base/errno.ts";
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { exitOfResult, resultText } from "../../lib/base/result-code.ts";
import { parseTimeoutMs } from "../../lib/base/time/interval.ts";
import { element } from "../../lib/base/xml/node.ts";
import { helpText } from "../../lib/cli/help.ts";
import { flag, optional, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type OptionSpec,
  type ParsedOptions,
  type Session,
  type Tool,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { openCib } from "../../lib/client/cib-source.ts";
import { connectController } from "../../lib/client/controller.ts";
import { connectLauncher, launcherStates } from "../../lib/client/pacemakerd.ts";
import { daemonResult, reach } from "../../lib/tools/manager/daemon-connection.ts";
import {
  type ListedNode,
  type ListedNodeKind,
  listedNodes,
  NODE_KINDS,
} from "../../lib/tools/manager/listed-nodes.ts";
import {
  outputOptions,
  PlainError,
  type ToolOutput,
  withOutput,
} from "../../lib/tools/output/tool-output.ts";

const DEFAULT_TIMEOUT_MS = 30_000;

const options: readonly OptionSpec[] = [
  value("status", "S", "NODE", "Show the state of the controller on a node", "Commands"),
  flag("pacemakerd", "P", "Show the state of pacemakerd on this node", "Commands"),
  flag("dc_lookup", "D", "Show which node is the Designated Controller (DC)", "Commands"),
  optional(
    "nodes",
    "N",
    "TYPES",
    "List the configured nodes of these types: all (default), cluster, guest, remote",
    "Commands",
  ),
  { key: "health", long: ["health"], short: ["H"], kind: "flag", help: "", hidden: true },
  value(
    "timeout",
    "t",
    "TIME",
    "How long to wait for an answer (default: 30s)",
    "Additional options",
  ),
  flag(
    "bash-export",
    "B",
    "With --nodes: print lines such as `export NAME=ID`",
    "Additional options",
  ),
  value(
    "ipc-name",
    "i",
    "NAME",
    "With --pacemakerd: connect under this client name",
    "Additional options",
  ),
  flag("quiet", "q", "Print only the value itself", "Additional options"),
  ...outputOptions,
];

interface Query {
  readonly session: Session;
  readonly output: ToolOutput;
  readonly quiet: boolean;
  readonly timeoutMs: number;
}

/** Pings the controller on a node, by default the DC. */
async function pingController({ session, output, timeoutMs }: Query, node?: string) {
  const controller = await reach("controller", connectController(session));
  try {
    return await controller.ping(node, timeoutMs);
  } catch (error) {
    if (daemonResult(error) === Errno.ETIMEDOUT) {
      output.error(`error: No reply received from controller before timeout (${timeoutMs}ms)`);
    }
    throw error;
  } finally {
    controller.close();
  }
}

async function showDc(query: Query): Promise<ToolResult> {
  const { output, quiet } = query;
  const { node } = await pingController(query);
  output.line(quiet ? node : `Designated Controller is: ${node}`);
  output.xml(element("dc", { node_name: node }));
  return output.finish(Exit.ok);
}

/** Throws CrmError if the node is unknown or offline, instead of waiting for the timeout. */
async function requireOnline({ session, timeoutMs }: Query, wanted: string): Promise<void> {
  const controller = await reach("controller", connectController(session));
  try {
    const node = (await controller.nodes(timeoutMs)).find(({ name }) => name === wanted);
    if (node?.state === "member") return;
    const text = node === undefined ? "is not known to the cluster" : "is offline";
    throw new CrmError(`Node '${wanted}' ${text}`, Exit.noHost);
  } finally {
    controller.close();
  }
}

async function showStatus(query: Query, wanted: string): Promise<ToolResult> {
  const { output, quiet } = query;
  await requireOnline(query, wanted);
  const { node, state, result } = await pingController(query, wanted);
  output.line(quiet ? state : `Controller on ${node} in state ${state}: ${result}`);
  output.xml(element("crmd", { node_name: node, state, result }));
  return output.finish(Exit.ok);
}

/** 2026-11-24 23:36:57Z */
function stampText(epochSeconds: number): string {
  return `${new Date(epochSeconds * 1000).toISOString().slice(0, 19).replace("T", " ")}Z`;
}

async function showLauncher(query: Query, name: string | undefined): Promise<ToolResult> {
  const { session, output, quiet, timeoutMs } = query;
  const host = name === undefined ? session : { ...session, program: name };
  const launcher = await reach("launcher", connectLauncher(host));
  try {
    const { subsystem, state, updated } = await launcher.ping(timeoutMs);
    const when = updated === undefined ? "at unknown time" : stampText(updated);
    const words = launcherStates[state] ?? "Invalid pacemakerd state";
    output.line(
      quiet
        ? state
        : `Status of ${subsystem}: '${words}' (${updated === undefined ? when : `last updated ${when}`})`,
    );
    output.xml(element("pacemakerd", { sys_from: subsystem, state, last_updated: when }));
    return output.finish(Exit.ok);
  } finally {
    launcher.close();
  }
}

function nodeLine(node: ListedNode, quiet: boolean, asExport: boolean): string {
  if (asExport) return `export ${node.name}=${node.id}`;
  return quiet ? node.name : `${node.kind} node: ${node.name} (${node.id})`;
}

async function showNodes(
  { session, output, quiet }: Query,
  types: string,
  asExport: boolean,
): Promise<ToolResult> {
  const words = types.split(",");
  const all = types === "" || words.includes("all");
  const kinds: readonly ListedNodeKind[] = all
    ? NODE_KINDS
    : NODE_KINDS.filter((k) => words.includes(k));
  const source = await openCib(session, { readOnly: true });
  try {
    const nodes = listedNodes(await source.document(), kinds);
    if (nodes.length === 0) output.line("No nodes configured");
    for (const node of nodes) output.line(nodeLine(node, quiet, asExport));
    const rows = nodes.map(({ kind, name, id }) => element("node", { type: kind, name, id }));
    output.xml(element("nodes", {}, rows));
    return output.finish(Exit.ok);
  } finally {
    source.close();
  }
}

const commandKeys = new Set(["status", "pacemakerd", "dc_lookup", "nodes"]);

async function run(
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
): Promise<ToolResult> {
  const timeout = given.value("timeout");
  const timeoutMs = timeout === undefined ? DEFAULT_TIMEOUT_MS : parseTimeoutMs(timeout);
  if (timeoutMs === undefined) throw new CrmError("Error parsing option -t", Exit.usage);
  if (given.flag("health")) output.error("Cluster-wide health option not supported");
  const last = given.order.findLast((option) => commandKeys.has(option.key));
  if (last === undefined || given.positionals.length > 1) {
    output.error("error: Must specify a command option");
    if (!output.isData) output.error(`\n${helpText(tool).trimEnd()}`);
    return output.finish(Exit.usage);
  }
  const query = { session, output, quiet: given.flag("quiet"), timeoutMs };
  // The types for -N can also follow as a separate argument.
  const types = last.value === "" ? (given.positionals[0] ?? "") : last.value;
  try {
    switch (last.key) {
      case "status":
        return await showStatus(query, last.value);
      case "pacemakerd":
        return await showLauncher(query, given.value("ipc-name"));
      case "dc_lookup":
        return await showDc(query);
      default:
        return await showNodes(query, types, given.flag("bash-export"));
    }
  } catch (error) {
    const rc = daemonResult(error);
    const failed = (text: string, exit: number) => {
      output.error(`error: Command failed: ${text}`);
      return output.finish(exit);
    };
    if (error instanceof PlainError) {
      output.error(error.message);
      return failed(error.message.replace(/^.*: /, ""), error.exit);
    }
    if (rc === undefined) throw error;
    return failed(resultText(rc), exitOfResult(rc));
  }
}

const tool: Tool = defineTool({
  name: "crmadmin",
  summary: "Show the state of the cluster's daemons and list its nodes",
  usage: "COMMAND [OPTION ...]",
  options,
  run: (given, session) => withOutput(given, session, (output) => run(given, session, output)),
});

export default tool;
