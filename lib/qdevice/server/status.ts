/** What corosync-qnetd-tool prints about the server and its clients, with the original's words and tabs. */
import type { QnetdVote, TlsSupport } from "../../wire/qnetd.ts";
import { readToolLine } from "../../wire/tool-line.ts";
import { ringName } from "../../wire/totem.ts";
import type { QnetdClient } from "./client.ts";
import type { QnetdServer } from "./server.ts";
import { algorithmNames, heuristicsText, NOT_LISTED, tieBreakerText } from "./words.ts";

const tlsNames: Readonly<Record<TlsSupport, string>> = {
  no: "Unsupported",
  yes: "Supported",
  required: "Required",
};

const voteNames: Readonly<Record<QnetdVote, string>> = {
  ack: "ACK",
  nack: "NACK",
  "ask-later": "Ask later",
  wait: "Wait for reply",
  "no-change": "No change",
};

/** @param address where the server listens, such as `*:5403` */
function serverText({ options, counts }: QnetdServer, address: string, isVerbose: boolean): string {
  const { tls, needsClientCertificate, maxReplyBytes, maxRequestBytes } = options;
  const certificate =
    tls !== "no" && needsClientCertificate ? " (client certificate required)" : "";
  return [
    `QNetd address:\t\t\t${address}`,
    `TLS:\t\t\t\t${tlsNames[tls]}${certificate}`,
    `Connected clients:\t\t${counts.clients}`,
    `Connected clusters:\t\t${counts.clusters}`,
    ...(isVerbose ? [`Maximum send/receive size:\t${maxReplyBytes}/${maxRequestBytes} bytes`] : []),
    "",
  ].join("\n");
}

const list = (ids: readonly number[]) => ids.join(", ");

function nodeText(client: QnetdClient, isVerbose: boolean): string {
  const { lastVote, decision, membershipHeuristics, regularHeuristics } = client;
  const parts = `membership: ${heuristicsText(membershipHeuristics)}, regular: ${heuristicsText(regularHeuristics)}`;
  const rows: readonly (readonly [title: string, value: string, isDetail?: boolean])[] = [
    ["Client address:\t\t", client.address],
    ["HB interval:\t\t", `${client.heartbeatMs}ms`, true],
    ["Configured node list:\t", list(client.configured)],
    ["Ring ID:\t\t", ringName(client.ringId), true],
    ["Membership node list:\t", list(client.members)],
    [
      "Heuristics:\t\t",
      `${heuristicsText(client.heuristics)}${isVerbose ? ` (${parts})` : ""}`,
      client.heuristics === undefined,
    ],
    ["TLS active:\t\t", tlsState(client), true],
    [
      "Vote:\t\t\t",
      `${lastVote === undefined ? "Undefined" : voteNames[lastVote]}` +
        (decision === undefined ? "" : ` (${voteNames[decision]})`),
    ],
    ...(client.isUnlisted ? [["Refused:\t\t", NOT_LISTED] as const] : []),
  ];
  const shown = rows.filter(([, , isDetail]) => isVerbose || isDetail !== true);
  return `    Node ID ${client.nodeId}:\n${shown.map(([title, value]) => `        ${title}${value}\n`).join("")}`;
}

function tlsState({ isEncrypted, commonName }: QnetdClient): string {
  if (!isEncrypted) return "No";
  return commonName === undefined ? "Yes" : "Yes (client certificate verified)";
}

function clusterText(name: string, nodes: readonly QnetdClient[], isVerbose: boolean): string {
  const { algorithm, tieBreaker } = nodes[0]!;
  const isKept = algorithm === "ffsplit" && nodes.every((node) => node.keepActivePartition);
  return [
    `Cluster "${name}":`,
    `    Algorithm:\t\t${algorithmNames[algorithm]}${isKept ? " (KAP Tie-breaker)" : ""}`,
    `    Tie-breaker:\t${tieBreakerText(tieBreaker)}`,
    nodes.map((node) => nodeText(node, isVerbose)).join(""),
  ].join("\n");
}

/** Returns the answer to a line of corosync-qnetd-tool, and whether it asks the server to end, or to forget a cluster. */
export function answerTool(
  server: QnetdServer,
  address: string,
  line: string,
): { readonly answer: string; readonly ends: boolean; readonly forgets?: string } {
  const request = readToolLine(line);
  const isVerbose = request?.isVerbose === true;
  switch (request?.command) {
    case "status":
      return { answer: `OK\n${serverText(server, address, isVerbose)}`, ends: false };
    case "list": {
      const clusters = [...server.nodesOf(request.cluster)];
      const texts = clusters.map(([name, nodes]) => clusterText(name, nodes, isVerbose));
      return { answer: `OK\n${texts.join("")}`, ends: false };
    }
    case "forget": {
      const { cluster = "" } = request;
      if (server.knows(cluster)) return { answer: "OK\n", ends: false, forgets: cluster };
      const text = `No cluster "${cluster}" is known; -c takes its totem.cluster_name`;
      return { answer: `Error\n${text}\n`, ends: false };
    }
    case "shutdown":
      return { answer: "OK\n", ends: true };
    default:
      return { answer: `Error\nUnknown command '${line}'\n`, ends: false };
  }
}
