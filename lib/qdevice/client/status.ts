/** What corosync-qdevice-tool prints, with the original's words and tabs. */
import type { Millis } from "../../base/core.ts";
import { readToolLine } from "../../wire/tool-line.ts";
import { ringName } from "../../wire/totem.ts";
import { algorithmNames, heuristicsText, tieBreakerText } from "../server/words.ts";
import type { QdeviceClient } from "./client.ts";
import { unlistedText } from "./unlisted.ts";

/** A line, or several; `isDetail` lines are only shown with -v. */
interface Row {
  readonly text: string;
  /** What -v adds to the line. */
  readonly more?: string;
  readonly isDetail?: boolean;
}

const detail = (text: string): Row => ({ text, isDetail: true });
const yesNo = (is: boolean) => (is ? "Yes" : "No");

const phaseNames: Readonly<Record<QdeviceClient["phase"], string>> = {
  waiting: "Connect failed",
  connecting: "Connecting",
  introduced: "Connecting",
  encrypting: "Connecting",
  joining: "Connecting",
  ready: "Connected",
};

function nodeRows({ settings, ring, quorum, heuristics, vote }: QdeviceClient, time: TimeText) {
  const { device, configured, nodeId } = settings;
  const poll = vote.lastPoll;
  const usesHeuristics = device.heuristics.mode !== "off" || heuristics.result !== undefined;
  const members = quorum?.nodes ?? [];
  const rows: readonly Row[] = [
    { text: `Model:\t\t\tNet\nNode ID:\t\t${nodeId}` },
    detail(`HB interval:\t\t${device.timeoutMs}ms\nSync HB interval:\t${device.syncTimeoutMs}ms`),
    {
      text: [
        "Configured node list:",
        ...configured.map((id, at) => `    ${at}\tNode ID = ${id}`),
      ].join("\n"),
    },
    detail(`Heuristics:\t\t${usesHeuristics ? "Enabled" : "Disabled"}`),
    detail(`Ring ID:\t\t${ring === undefined ? "" : ringName(ring.id)}`),
    { text: `Membership node list:\t${(ring?.members ?? []).join(", ")}` },
    detail(`Quorate:\t\t${yesNo(quorum?.quorate === true)}`),
    detail(
      [
        "Quorum node list:",
        ...members.map((node, at) => `    ${at}\tNode ID = ${node.nodeId}, State = ${node.state}`),
      ].join("\n"),
    ),
    detail(
      `Last poll call:\t\t${poll === undefined ? "Never" : `${time(poll.at)}${poll.castsVote ? " (cast vote)" : ""}`}`,
    ),
  ];
  return rows;
}

function keepActiveText({ device }: QdeviceClient["settings"]): string {
  if (device.algorithm === "lms") return "Algorithm hard-coded";
  if (device.algorithm !== "ffsplit") return "Unsupported by algorithm";
  return device.keepActivePartition ? "Enabled" : "Disabled";
}

function serverRows(client: QdeviceClient, time: TimeText): readonly Row[] {
  const { settings, serverTls, isEncrypted, vote, heuristics } = client;
  const { device, clusterName } = settings;
  const tls = { no: "Unsupported", yes: "Supported", required: "Required" };
  const castsVote = vote.ringId === undefined ? "" : " (cast vote)";
  const sent = isEncrypted && client.needsCertificate ? " (client certificate sent)" : "";
  const when = (title: string, at: Millis | undefined) =>
    at === undefined ? [] : [detail(`${title}\t${time(at)}`)];
  const results = [
    `regular: ${heuristicsText(heuristics.regular)}`,
    `membership: ${heuristicsText(heuristics.forRing)}`,
  ];
  return [
    { text: `Cluster name:\t\t${clusterName}\nQNetd host:\t\t${device.host}:${device.port}` },
    ...(device.forceIpVersion === "0"
      ? []
      : [detail(`Force IP version:\t${device.forceIpVersion}`)]),
    detail(
      `Connect timeout:\t${device.connectTimeoutMs}ms\nHB interval:\t\t${client.heartbeatMs}ms`,
    ),
    detail(`VQ vote timer interval:\t${client.tickMs}ms`),
    detail(`TLS:\t\t\t${tls[serverTls ?? "no"]}`),
    { text: `Algorithm:\t\t${algorithmNames[device.algorithm]}` },
    { text: `Tie-breaker:\t\t${tieBreakerText(device.tieBreaker)}` },
    detail(`KAP Tie-breaker:\t${keepActiveText(settings)}`),
    detail(`Poll timer running:\t${vote.isUndecided ? "No" : `Yes${castsVote}`}`),
    { text: `State:\t\t\t${phaseNames[client.phase]}` },
    ...(client.isUnlisted ? [{ text: `Refused:\t\t${unlistedText(settings)}` }] : []),
    ...(device.heuristics.mode === "off"
      ? []
      : [
          {
            text: `Heuristics result:\t${heuristicsText(heuristics.result)}`,
            more: ` (${results.join(", ")})`,
          },
        ]),
    detail(`TLS active:\t\t${yesNo(isEncrypted)}${sent}`),
    ...when("Connected since:", client.connectedAt),
    ...when("Echo reply received:", client.echoAt),
  ];
}

/** Returns a time on the monotonic clock as local date and time. */
export type TimeText = (at: Millis) => string;

function statusText(client: QdeviceClient, isVerbose: boolean, time: TimeText): string {
  const shown = (rows: readonly Row[]) =>
    rows.flatMap(({ text, more = "", isDetail }) =>
      isVerbose ? [`${text}${more}\n`] : isDetail === true ? [] : [`${text}\n`],
    );
  return [
    "Qdevice information\n-------------------\n",
    ...shown(nodeRows(client, time)),
    "\nQdevice-net information\n----------------------\n",
    ...shown(serverRows(client, time)),
  ].join("");
}

/** Returns the answer to a line of corosync-qdevice-tool, and whether it asks the daemon to end. */
export function answerTool(
  client: QdeviceClient,
  line: string,
  time: TimeText,
): { readonly answer: string; readonly ends: boolean } {
  const request = readToolLine(line);
  if (request?.command === "shutdown") return { answer: "OK\n", ends: true };
  if (request?.command !== "status") {
    return { answer: `Error\nUnknown command '${line}'\n`, ends: false };
  }
  return { answer: `OK\n${statusText(client, request.isVerbose, time)}`, ends: false };
}
