/**
 * The connected nodes of one cluster, and who of them has the vote. A new decision takes two steps: first, all nodes that
 * must not have the vote are told so, and only when each has confirmed that it has given it up, the others get it. So two
 * parts never have the vote at the same time. A node that does not confirm is disconnected by its silence, and by then
 * has dropped the vote itself.
 */
import type { LogEffect } from "../../base/core.ts";
import { listText } from "../../base/list-text.ts";
import { shellQuote } from "../../base/shell-quote.ts";
import { encodeQnetd, QnetdError, type QnetdMessage } from "../../wire/qnetd.ts";
import type { QnetdServerEffect } from "./api.ts";
import { type Choice, choose } from "./choose.ts";
import type { QnetdClient } from "./client.ts";
import { isListed, type NodeList } from "./node-list.ts";

export class QnetdCluster {
  readonly clients = new Set<QnetdClient>();
  /** The nodes that were chosen last. */
  private active: readonly number[] = [];
  /** The decision that is being carried out, and the clients that have yet to confirm that they do not have the vote. */
  private round:
    | { readonly choice: Choice; readonly awaited: Map<QnetdClient, number> }
    | undefined;
  private logged = "";

  constructor(
    readonly name: string,
    private readonly emit: (effect: QnetdServerEffect) => void,
  ) {}

  /** Decides again, because something has changed. Nobody gets the vote while nodes contradict each other. */
  decide(list: NodeList | undefined): void {
    const isKnown = (client: QnetdClient): boolean => list === undefined || isListed(list, client);
    const { listed: clients = [], unlisted = [] } = Object.groupBy(this.clients, (client) =>
      isKnown(client) ? "listed" : "unlisted",
    );
    for (const client of clients) client.isUnlisted = false;
    // One that has not reported its configuration yet may bring a newer one.
    for (const client of unlisted) if (client.configured.length > 0) this.refuse(client);
    const [first] = clients;
    this.round = undefined;
    if (first === undefined) return;
    const choice = choose(first.algorithm, clients, this.active);
    if (choice === undefined) {
      this.log("debug", `Cluster ${this.name}: some nodes have not reported their new ring yet`);
      return;
    }
    const losers = clients.filter(({ nodeId }) => !choice.nodes.includes(nodeId));
    const awaited = new Map(losers.map((client) => [client, this.sendVote(client, "nack")]));
    for (const client of unlisted) if (client.mayHaveVote) awaited.set(client, client.voteSeq);
    this.round = { choice, awaited };
    this.grant();
  }

  private refuse(client: QnetdClient): void {
    if (!client.isUnlisted) {
      const forget = `corosync-qnetd-tool --forget -c ${shellQuote(this.name)}`;
      const why = `the newest corosync.conf of its cluster does not list it. If the cluster was built anew, run "${forget}"`;
      this.log(
        "warning",
        `Cluster ${this.name}: node ${client.nodeId} at ${client.address} gets no vote: ${why}`,
      );
    }
    client.isUnlisted = true;
    this.sendVote(client, "nack");
  }

  /** A client has confirmed a vote. */
  confirmed(client: QnetdClient, seq: number): void {
    if (client.decision === "nack" && seq === client.voteSeq) client.mayHaveVote = false;
    if (this.round?.awaited.get(client) !== seq) return;
    this.round.awaited.delete(client);
    this.grant();
  }

  /** Gives the vote to the chosen nodes if nobody else has it any more. */
  private grant(): void {
    const { round } = this;
    if (round === undefined || round.awaited.size > 0) return;
    this.round = undefined;
    const { nodes } = round.choice;
    for (const client of this.clients) {
      if (nodes.includes(client.nodeId)) this.sendVote(client, "ack");
    }
    if (nodes.length > 0) this.active = nodes;
    this.logDecision(round.choice);
  }

  private logDecision({ nodes, reason }: Choice): void {
    const others = [...this.clients].flatMap(({ nodeId }) =>
      nodes.includes(nodeId) ? [] : [nodeId],
    );
    const named = (ids: readonly number[]) =>
      `node${ids.length === 1 ? "" : "s"} ${listText(ids.toSorted((a, b) => a - b).map(String))}`;
    const winners = nodes.length === 0 ? "nobody has the vote" : `${named(nodes)} with the vote`;
    const losers = nodes.length === 0 || others.length === 0 ? "" : `, ${named(others)} without`;
    const text = `Cluster ${this.name}: ${winners}${losers}: ${reason}`;
    this.log(text === this.logged ? "debug" : "notice", text);
    this.logged = text;
  }

  private log(level: LogEffect["level"], text: string): void {
    this.emit({ kind: "log", level, subsystem: "QNETD", text });
  }

  private sendVote(client: QnetdClient, vote: "ack" | "nack"): number {
    client.decision = vote;
    client.lastVote = vote;
    client.mayHaveVote ||= vote === "ack";
    const seq = ++client.voteSeq;
    const why = client.isUnlisted && { error: QnetdError.invalidConfigList };
    this.send(client, { type: "vote-info", seq, vote, ringId: client.ringId, ...why });
    return seq;
  }

  send(client: QnetdClient, message: QnetdMessage): void {
    this.emit({ kind: "send-message", client: client.id, message: encodeQnetd(message) });
  }
}
