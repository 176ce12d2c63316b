/** corosync-cfgtool: links, nodes, reload, shutdown; with the original's output and exit codes. */

import { helpText } from "../../cli/help.ts";
import { lastAction } from "../../cli/options.ts";
import type { ParsedOptions, Session, Tool, ToolResult } from "../../cli/tool.ts";
import { type CfgClient, CfgShutdown, connectCfg } from "../../client/cfg.ts";
import { type CmapClient, connectCmap } from "../../client/cmap.ts";
import { CorosyncError } from "../../client/corosync.ts";
import { CsError } from "../../wire/ipc/cs-error.ts";
import type { LinkStatus } from "../../wire/ipc/services-cfg.ts";
import type { IpcTransport } from "../../wire/ipc/transport.ts";
import { IpcError } from "../../wire/ipc/transport.ts";
import { connectOrFail, errorCode, errorName, failed, isResult, wholeNumber } from "./services.ts";

const INIT = "Could not initialize corosync configuration API error";
const KILL_REASON = "killed by administrator";
/** Most links that a node can have. */
const MAX_LINKS = 8;
/** How often a shutdown is retried while corosync is busy, as in the original. */
const MAX_RETRIES = 10;

async function heading(cfg: CfgClient, cmap: CmapClient): Promise<string> {
  const transport = (await cmap.getString("totem.transport")) ?? "knet";
  return `Local node ID ${await cfg.localNodeId()}, transport ${transport}\n`;
}

/** Returns the nodes to show: those in the nodelist or, without one, all that have ever been members. */
async function nodeIds(cmap: CmapClient): Promise<readonly number[]> {
  const listed = [...(await cmap.listedNodes()).keys()];
  return listed.length > 0 ? listed.toSorted((a, b) => a - b) : cmap.memberIds();
}

/** Returns the protocol that is shown after the number of a link: "udp" with knet, otherwise none. The original's map names only a transport that its file names. */
async function linkProtocol(cmap: CmapClient): Promise<string> {
  return ((await cmap.getString("totem.transport")) ?? "knet") === "knet" ? "udp" : "";
}

/** Returns the link that -i selects, or all links if it matches none, as in the original. */
function chosenLinks(
  links: readonly (LinkStatus | undefined)[],
  wanted: string | undefined,
): readonly number[] {
  const numbers = links.flatMap((link, number) => (link === undefined ? [] : [number]));
  const chosen = numbers.filter((n) => wanted === String(n) || wanted === links[n]?.source);
  return chosen.length === 0 ? numbers : chosen;
}

interface Peer {
  readonly id: number;
  readonly state: "localhost" | "connected" | "disconnected";
}

/** Returns the links that `wanted` selects, each with the nodes at its other ends. */
async function readLinks(cfg: CfgClient, cmap: CmapClient, wanted: string | undefined) {
  const local = await cfg.localNodeId();
  const ids = await nodeIds(cmap);
  const nodes = await Promise.all(
    ids.map(async (id) => ({ id, status: await cfg.nodeStatus(id) })),
  );
  // The original's status of the local node has only link 0, so look at the other nodes first.
  const others = nodes.toSorted((a, b) => Number(a.id === local) - Number(b.id === local));
  // Without knet, the status of each node has that node's own address.
  const own = (await linkProtocol(cmap)) === "" ? others.at(-1)?.status : undefined;
  const links = Array.from({ length: MAX_LINKS }, (_, number) =>
    others.map(({ status }) => status?.links[number]).find((link) => link?.enabled === true),
  );
  return chosenLinks(links, wanted).map((number) => ({
    number,
    source: own?.links[number]?.source || (links[number]?.source ?? ""),
    peers: nodes.map(({ id, status }): Peer => {
      if (id === local) return { id, state: "localhost" };
      return {
        id,
        state: status?.links[number]?.connected === true ? "connected" : "disconnected",
      };
    }),
  }));
}

const PEER_CODES = { localhost: "n", connected: "3", disconnected: "1" } as const;
const peerLine = ({ id, state }: Peer): string =>
  `\t\tnodeid: ${String(id).padStart(10)}:\t${state}`;

export function showLinks(ipc: IpcTransport, brief = false, wanted?: string): Promise<ToolResult> {
  return withBoth(ipc, async (cfg, cmap) => {
    const name = await linkProtocol(cmap);
    let text = await heading(cfg, cmap);
    for (const { number, source, peers } of await readLinks(cfg, cmap, wanted)) {
      const status = brief
        ? [`\tstatus\t= ${peers.map(({ state }) => PEER_CODES[state]).join("")}`]
        : ["\tstatus:", ...peers.map(peerLine)];
      text += `LINK ID ${number} ${name}\n\taddr\t= ${source}\n${status.join("\n")}\n`;
    }
    return text;
  });
}

/** Returns a line for each link to a node that is down; undefined if corosync does not respond. */
export async function faultyLinks(ipc: IpcTransport): Promise<readonly string[] | undefined> {
  try {
    const links = await readLinks(await connectCfg(ipc), await connectCmap(ipc), undefined);
    return links
      .flatMap(({ peers }) => peers.filter(({ state }) => state === "disconnected"))
      .map(peerLine);
  } catch (error) {
    if (error instanceof IpcError || error instanceof CorosyncError) return undefined;
    throw error;
  }
}

async function showNodes(cfg: CfgClient, cmap: CmapClient): Promise<string> {
  const local = await cfg.localNodeId();
  const name = await linkProtocol(cmap);
  const arrow = name === "" ? "" : "->";
  let text = await heading(cfg, cmap);
  for (const id of await nodeIds(cmap)) {
    if (id === local) continue;
    const status = await cfg.nodeStatus(id);
    if (status === undefined) continue;
    text += `nodeid: ${id} ${status.reachable ? "reachable" : "unreachable"}\n`;
    for (const [number, link] of status.links.entries()) {
      if (!link.enabled) continue;
      const words = link.connected ? "enabled connected" : "enabled";
      const ends = `${link.source}${arrow}${link.destination}`;
      text += `   LINK: ${number} ${name} (${ends}) ${words} mtu: ${link.mtu}\n`;
    }
    text += "\n";
  }
  return text;
}

async function killNode(ipc: IpcTransport, id: number): Promise<ToolResult> {
  const out = `Killing node ${id}\n`;
  const result = await withCfg(ipc, String, async (cfg) => {
    try {
      await cfg.killNode(id, KILL_REASON);
      return { exit: 0 };
    } catch (error) {
      return failed(`Could not kill node (error = ${errorName(error)})`);
    }
  });
  return { ...result, out };
}

async function shutDown(
  cfg: CfgClient,
  force: boolean,
  pause: (ms: number) => Promise<void>,
): Promise<ToolResult> {
  const out = "Shutting down corosync\n";
  for (let left = MAX_RETRIES; ; left--) {
    try {
      await cfg.tryShutdown(force ? CfgShutdown.regardless : CfgShutdown.ask);
      return { exit: 0, out };
    } catch (error) {
      const again = error instanceof CorosyncError && error.code === CsError.tryAgain;
      if (!again || left === 0) {
        return { exit: 1, out, err: `Could not shutdown (error = ${errorName(error)})\n` };
      }
      await pause(500);
    }
  }
}

async function showAddresses(cfg: CfgClient, id: number): Promise<ToolResult> {
  const addresses = await cfg.nodeAddresses(id);
  if (addresses.length === 0) return failed(`Could not get node address for nodeid ${id}`);
  return { exit: 0, out: `${addresses.join(" ")}\n` };
}

async function withBoth(
  ipc: IpcTransport,
  show: (cfg: CfgClient, cmap: CmapClient) => Promise<string>,
): Promise<ToolResult> {
  return withCfg(ipc, String, async (cfg) => {
    const cmap = await connectCmap(ipc);
    return { exit: 0, out: await show(cfg, cmap) };
  });
}

/** @param codeText shows the error code of a failed connection, by name or by number depending on the action */
async function withCfg(
  ipc: IpcTransport,
  codeText: (code: number, name: string) => string,
  act: (cfg: CfgClient) => Promise<ToolResult>,
): Promise<ToolResult> {
  const cfg = await connectOrFail(
    () => connectCfg(ipc),
    (name, code) => `${INIT} ${codeText(code, name)}`,
  );
  return isResult(cfg) ? cfg : act(cfg);
}

const byName = (_code: number, name: string) => name;

export async function reloadRing(ipc: IpcTransport): Promise<ToolResult> {
  const result = await withCfg(ipc, byName, async (cfg) => {
    try {
      await cfg.reload();
      return { exit: 0, out: "Done\n" };
    } catch (error) {
      const err = `Could not reload configuration. Error ${errorName(error)}\n`;
      return { exit: errorCode(error), err };
    }
  });
  return { ...result, out: `Reloading corosync.conf...\n${result.out ?? ""}` };
}

/** Has all nodes load corosync.conf. Returns why that failed; undefined if it worked. */
export async function reloadRefusal(ipc: IpcTransport): Promise<string | undefined> {
  const { exit, err = "" } = await reloadRing(ipc);
  return exit === 0 ? undefined : `corosync refuses the change: ${err.trim()}`;
}

const ACTIONS = ["status", "nodes", "reload", "reopen", "kill", "address", "shutdown"];

export async function runCfgtool(
  options: ParsedOptions,
  session: Session,
  tool: Tool,
): Promise<ToolResult> {
  const { ipc } = session;
  const nodeIds = options.order.filter(({ key }) => key === "kill" || key === "address");
  if (nodeIds.some(({ value }) => wholeNumber(value, 1) === undefined)) {
    return failed("The nodeid was not valid, try a positive number");
  }
  const action = lastAction(options, [...ACTIONS, "usage"]);
  const id = Number(action?.value);
  switch (action?.key) {
    case "status":
      return showLinks(ipc, options.flag("brief"), options.value("link"));
    case "nodes":
      return withBoth(ipc, showNodes);
    case "reload":
      return reloadRing(ipc);
    case "reopen":
      return withCfg(ipc, byName, async (cfg) => {
        await cfg.reopenLogs();
        return { exit: 0 };
      });
    case "kill":
      return killNode(ipc, id);
    case "address":
      return withCfg(ipc, String, (cfg) => showAddresses(cfg, id));
    case "shutdown":
      return withCfg(ipc, String, (cfg) => shutDown(cfg, options.flag("force"), session.sleep));
    default:
      return { exit: 0, out: helpText(tool) };
  }
}
