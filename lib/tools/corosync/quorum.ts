/** corosync-quorumtool: quorum, votes and members; with the original's output and exit codes. */

import { EXIT_NOT_QUORATE } from "../../base/exit.ts";
import { parseIp } from "../../base/ip-address.ts";
import { originalVersions } from "../../base/original-versions.ts";
import { VERSION } from "../../base/version.ts";
import { lastAction } from "../../cli/options.ts";
import type { ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import { connectCfg } from "../../client/cfg.ts";
import { type CmapClient, connectCmap } from "../../client/cmap.ts";
import { connectQuorum, type QuorumClient } from "../../client/quorum.ts";
import { connectVotequorum, type VotequorumClient } from "../../client/votequorum.ts";
import { ringText } from "../../corosync/totem/sequence.ts";
import { localTime } from "../../host/local-time.ts";
import { hostNameOf } from "../../runtime/host-name.ts";
import type { QuorumNotification } from "../../wire/ipc/services-quorum.ts";
import { VotequorumFlag, type VotequorumInfo } from "../../wire/ipc/services-votequorum.ts";
import type { RingId } from "../../wire/totem.ts";
import { connectOrFail, errorName, failed, isResult, wholeNumber } from "./services.ts";

const ACTIONS = ["status", "monitor", "list", "votes", "expected", "device"];
const STATE_WAIT_MS = 10_000;

/** How members are shown; the names are those of the options. */
interface QuorumStyle {
  readonly all?: boolean;
  readonly addresses?: boolean;
  readonly hexadecimal?: boolean;
  readonly parsable?: boolean;
  readonly order?: string | undefined;
}

interface Row {
  readonly nodeId: number;
  readonly votes: number;
  /** The node's name or, with -i or -a, its address or addresses. */
  readonly name: string;
  readonly address: string;
  readonly local: boolean;
  readonly flags: number;
}

interface Status {
  readonly provider: string;
  readonly quorate: boolean;
  readonly ringId: RingId;
  readonly localNodeId: number;
  readonly info: VotequorumInfo | undefined;
  readonly rows: readonly Row[];
}

type QuorumState = Extract<QuorumNotification, { event: "quorum" }>;

/** Returns the current state, which the service reports as an event. */
async function currentState(quorum: QuorumClient, session: Session): Promise<QuorumState> {
  let state: QuorumState | undefined;
  quorum.onEvent = (event) => {
    if (event.event === "quorum") state = event;
  };
  await quorum.useModelOne();
  await quorum.track(false);
  for (let waited = 0; state === undefined && waited < STATE_WAIT_MS; waited += 5) {
    await session.sleep(5);
  }
  if (state === undefined) throw new Error("corosync did not report its quorum state in time");
  return state;
}

async function readStatus(
  quorum: QuorumClient,
  votequorum: VotequorumClient,
  cmap: CmapClient,
  session: Session,
  style: QuorumStyle,
): Promise<Status> {
  const cfg = await connectCfg(session.ipc);
  const state = await currentState(quorum, session);
  const localNodeId = await cfg.localNodeId();
  const listed = await cmap.listedNodes();
  const rows: Row[] = [];
  for (const nodeId of state.members) {
    const info = await votequorum.info(nodeId);
    const node = listed.get(nodeId);
    const addresses = await cfg.nodeAddresses(nodeId);
    const address = addresses[0] ?? node?.address ?? "";
    const shown = style.all && addresses.length > 0 ? addresses : [address];
    let name = shown.join(", ");
    if (!style.addresses) {
      name = node?.name ?? (await Promise.all(shown.map((one) => hostNameOf(one)))).join(", ");
    }
    const [votes, flags] = [info?.votes ?? 0, info?.flags ?? 0];
    rows.push({ nodeId, votes, name, address, local: nodeId === localNodeId, flags });
  }
  return {
    provider: (await cmap.getString("quorum.provider")) ?? "none",
    quorate: state.quorate,
    ringId: state.ringId,
    localNodeId,
    info: await votequorum.info(localNodeId),
    rows,
  };
}

const flagNames: readonly (readonly [number, string])[] = [
  [VotequorumFlag.twoNode, "2Node"],
  [VotequorumFlag.quorate, "Quorate"],
  [VotequorumFlag.waitForAll, "WaitForAll"],
  [VotequorumFlag.lastManStanding, "LastManStanding"],
  [VotequorumFlag.autoTieBreaker, "AutoTieBreaker"],
  [VotequorumFlag.allowDownscale, "AllowDownscale"],
  [VotequorumFlag.deviceRegistered, "Qdevice"],
];

function idText(nodeId: number, hexadecimal = false): string {
  return hexadecimal ? `0x${nodeId.toString(16).padStart(8, "0")}` : String(nodeId);
}

/** Sorts members by name for `-o n`, by address for `-o a`, otherwise by node id. */
function sorted(rows: readonly Row[], order: string | undefined): readonly Row[] {
  if (order === "n") return rows.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const byId = rows.toSorted((a, b) => a.nodeId - b.nodeId);
  if (order !== "a") return byId;
  const bytes = ({ address }: Row) => parseIp(address) ?? new Uint8Array();
  return byId.sort((a, b) => Buffer.compare(bytes(a), bytes(b)));
}

const has = (flags: number, flag: number) => (flags & flag) !== 0;

/** Returns the column Qdevice: whether the device is alive, votes for the node, and wins alone; NR if it is not registered. */
function deviceText(flags: number): string {
  if (!has(flags, VotequorumFlag.deviceRegistered)) return "NR";
  return [
    has(flags, VotequorumFlag.deviceAlive) ? "A" : "NA",
    has(flags, VotequorumFlag.deviceCastsVote) ? "V" : "NV",
    has(flags, VotequorumFlag.deviceMasterWins) ? "MW" : "NMW",
  ].join(",");
}

/** Returns the line of the quorum device, which has node id 0; "" if none is registered on any node. */
function deviceLine({ info, rows }: Status, hexadecimal = false): string {
  const isRegistered = rows.some(({ flags }) => has(flags, VotequorumFlag.deviceRegistered));
  if (info === undefined || !isRegistered) return "";
  const id = idText(0, hexadecimal).padStart(10);
  const votes = has(info.flags, VotequorumFlag.deviceCastsVote) ? info.deviceVotes : 0;
  const note = votes === info.deviceVotes ? "" : ` (votes ${info.deviceVotes})`;
  return `${id}${String(votes).padStart(11)}${"".padStart(11)} ${info.deviceName}${note}\n`;
}

function memberText(status: Status, style: QuorumStyle): string {
  const hexadecimal = style.hexadecimal;
  const last = deviceLine(status, hexadecimal);
  const device = style.parsable || last !== "";
  const lines = sorted(status.rows, style.order).map(({ nodeId, votes, name, local, flags }) => {
    const id = idText(nodeId, hexadecimal).padStart(10);
    const extra = device ? deviceText(flags).padStart(11) : "";
    return `${id}${String(votes).padStart(11)}${extra} ${name}${local ? " (local)" : ""}\n`;
  });
  return (
    "Membership information\n----------------------\n" +
    `    Nodeid      Votes${device ? "    Qdevice" : ""} Name\n${lines.join("")}${last}`
  );
}

function statusText(status: Status, style: QuorumStyle, nowMs: number): string {
  const { info, ringId, rows, quorate } = status;
  const rep = style.hexadecimal || ringId.rep > 0xffff ? ringId.rep.toString(16) : ringId.rep;
  const head =
    "Quorum information\n------------------\n" +
    `Date:             ${localTime(Math.floor(nowMs / 1000))}\n` +
    `Quorum provider:  ${status.provider}\n` +
    `Nodes:            ${rows.length}\n` +
    `Node ID:          ${idText(status.localNodeId, style.hexadecimal)}\n` +
    `Ring ID:          ${rep}.${ringId.seq.toString(16)}\n` +
    `Quorate:          ${quorate ? "Yes" : "No"}\n\n`;
  const flags = flagNames
    .filter(([bit]) => ((info?.flags ?? 0) & bit) !== 0)
    .map(([, name]) => `${name} `);
  const votes =
    info === undefined
      ? ""
      : "Votequorum information\n----------------------\n" +
        `Expected votes:   ${info.expectedVotes}\n` +
        `Highest expected: ${info.highestExpected}\n` +
        `Total votes:      ${info.totalVotes}\n` +
        `Quorum:           ${info.quorum} ${quorate ? " " : "Activity blocked"}\n` +
        `Flags:            ${flags.join("")}\n\n`;
  return `${head}${votes}${memberText(status, style)}`;
}

/** Changes the votes of `node`, by default of this one. Errors are reported with the original's messages. */
async function changeVotes(
  votequorum: VotequorumClient,
  votes: number,
  node: number | undefined,
  session: Session,
): Promise<ToolResult> {
  const nodeId = node ?? (await (await connectCfg(session.ipc)).localNodeId());
  try {
    await votequorum.setVotes(votes, nodeId);
    return { exit: 0 };
  } catch (error) {
    return failed(`Unable to set votes ${votes} for nodeid: ${nodeId}: ${errorName(error)}`);
  }
}

async function unregisterDevice(
  votequorum: VotequorumClient,
  session: Session,
): Promise<ToolResult> {
  const info = await votequorum.info(await (await connectCfg(session.ipc)).localNodeId());
  if (!has(info?.flags ?? 0, VotequorumFlag.deviceRegistered)) return { exit: 0 };
  try {
    await votequorum.device({ op: "unregister-device", name: info?.deviceName ?? "" });
    return { exit: 0 };
  } catch (error) {
    return failed(`Unable to unregister the quorum device: ${errorName(error)}`);
  }
}

async function changeExpected(votequorum: VotequorumClient, votes: number): Promise<ToolResult> {
  try {
    await votequorum.setExpected(votes);
    return { exit: 0 };
  } catch (error) {
    return failed(`Unable to set expected votes: ${errorName(error)}`);
  }
}

/** Prints the status again whenever it changes. */
async function monitor(
  read: () => Promise<Status>,
  style: QuorumStyle,
  session: Session,
): Promise<never> {
  let last = "";
  for (;;) {
    const status = await read();
    const key = JSON.stringify([ringText(status.ringId), status.quorate, status.rows, status.info]);
    if (key !== last) session.print(`${statusText(status, style, session.now())}\n`);
    last = key;
    await session.sleep(500);
  }
}

/** Returns the original's message for wrong arguments; undefined if they are correct. */
function usageError(options: ParsedOptions): string | undefined {
  for (const { key, value } of options.order) {
    if (key === "order" && !["a", "n", "i"].includes(value)) {
      return "Invalid ordering option. valid orders are a(address), i(node ID) or n(name)";
    }
    if (key === "expected" && wholeNumber(value, 1) === undefined) {
      return "New expected votes value was not valid, try a positive number";
    }
    if (key === "votes" && wholeNumber(value, 0) === undefined) {
      return "New votes value was not valid, try a positive number or zero";
    }
    if (key === "node" && wholeNumber(value, 1) === undefined) {
      return "The nodeid was not valid, try a positive number";
    }
  }
  return undefined;
}

export async function runQuorumtool(options: ParsedOptions, session: Session): Promise<ToolResult> {
  if (options.flag("engine")) {
    const version = `${originalVersions.corosync} (Quorate ${VERSION})`;
    return { exit: 0, out: `corosync-quorumtool version: ${version}\n` };
  }
  const problem = usageError(options);
  if (problem !== undefined) return failed(problem);
  const flags = ["all", "addresses", "hexadecimal", "parsable"].map((key) => [
    key,
    options.flag(key),
  ]);
  const style = { ...Object.fromEntries(flags), order: options.value("order") };
  return await askQuorum(
    session,
    style,
    lastAction(options, ACTIONS),
    wholeNumber(options.value("node") ?? "", 1),
  );
}

/** Carries out an action; by default, shows the status. @param node whose votes to change, if not this one's */
export async function askQuorum(
  session: Session,
  style: QuorumStyle = {},
  action?: { readonly key: string; readonly value: string },
  node?: number,
): Promise<ToolResult> {
  const open = <T>(connect: () => Promise<T>, service: string) =>
    connectOrFail(connect, () => `Cannot initialize ${service} service`);
  const cmap = await open(() => connectCmap(session.ipc), "CMAP");
  if (isResult(cmap)) return cmap;
  const quorum = await open(() => connectQuorum(session.ipc), "QUORUM");
  if (isResult(quorum)) return quorum;
  const votequorum = await open(() => connectVotequorum(session.ipc), "VOTEQUORUM");
  if (isResult(votequorum)) return votequorum;
  if (action?.key === "expected") return changeExpected(votequorum, Number(action.value));
  if (action?.key === "votes") return changeVotes(votequorum, Number(action.value), node, session);
  if (action?.key === "device") return unregisterDevice(votequorum, session);
  if (action?.key === "monitor") {
    const readAgain = async () => {
      const fresh = await connectQuorum(session.ipc);
      try {
        return await readStatus(fresh, votequorum, cmap, session, style);
      } finally {
        fresh.close();
      }
    };
    return monitor(readAgain, style, session);
  }
  const status = await readStatus(quorum, votequorum, cmap, session, style);
  const exit = status.quorate ? 0 : EXIT_NOT_QUORATE;
  if (action?.key === "list") {
    return { exit: 0, out: `\n${memberText(status, style)}` };
  }
  return { exit, out: statusText(status, style, session.now()) };
}
