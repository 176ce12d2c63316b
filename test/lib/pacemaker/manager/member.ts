/**
 * What the parts of one manager share, for tables that test one part: context, membership and
 * standings. The cluster has the nodes a, b and c, with the ids 1, 2 and 3.
 */

import { element, withAttrs, type XmlElement } from "../../../../lib/base/xml/node.ts";
import type { CibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { Doubts } from "../../../../lib/pacemaker/manager/decisions/doubts/doubts.ts";
import { Context } from "../../../../lib/pacemaker/manager/members/context.ts";
import { Membership } from "../../../../lib/pacemaker/manager/members/membership.ts";
import type { AgentOperation } from "../../../../lib/pacemaker/manager/members/operations/history.ts";
import { Standings } from "../../../../lib/pacemaker/manager/members/standings/standings.ts";
import type {
  GroupConfigurationEvent,
  PacemakerdConfig,
  VotesKnown,
} from "../../../../lib/pacemaker/manager/values/api.ts";
import { LEVELS } from "../../../../lib/pacemaker/manager/values/gates.ts";
import type { Message, Statement } from "../../../../lib/pacemaker/manager/values/messages.ts";
import {
  type NodeName,
  withHistory,
  withLrm,
  withNodeState,
  withoutHistory,
} from "../../../../lib/pacemaker/manager/values/status-section.ts";
import { cluster } from "../scheduler/notation.ts";
import { messageIn } from "./lone.ts";

export const DB = "primitive db ocf:pacemaker:Dummy";
export const FENCING = "set stonith-enabled=true; primitive F stonith:fence_x";
export const STATELESS = "primitive ip ocf:pacemaker:Dummy meta stateless=true";

export const node = (name: string): NodeName => ({ id: name, uname: name });
const NAMES = " abc";
const idsOf = (names: string): number[] => [...names].map((name) => NAMES.indexOf(name));

export function configuration(
  ids: readonly number[],
  seq: number,
  ring = ids,
): GroupConfigurationEvent {
  return {
    kind: "cpg-configuration",
    members: ids.map((nodeId) => ({ nodeId, processId: nodeId * 10 })),
    ringId: `1.${seq.toString(16)}`,
    ringSeq: seq,
    ringMembers: ring,
  };
}

export function statement(label: string, fields: Partial<Statement> = {}): Statement {
  return {
    kind: "statement",
    label,
    uname: "n",
    fresh: true,
    established: false,
    hasHistory: false,
    quorateSeq: 0,
    quoratePosition: 0,
    promised: 0,
    absent: [],
    adminEpoch: 0,
    epoch: 0,
    numUpdates: 0,
    digest: "d",
    joined: [],
    names: [],
    missed: [],
    clock: 0,
    ownClock: 0,
    clockZero: 0,
    body: "",
    ...fields,
  };
}

/** An instruction for db. Its transition key is the name of the operation. */
export function instruction(operation: string, more: Partial<AgentOperation> = {}): AgentOperation {
  const agent = { standard: "ocf", provider: "pacemaker", agent: "Dummy" };
  const usual = { intervalMs: 0, targetRc: 7, nodeName: "", attributes: new Map() };
  return { resource: "db", operation, key: operation, ...agent, ...usual, ...more };
}

function entryOf(resource: string, word: string, callId: number): XmlElement {
  const [operation, result] = word.split("=");
  const [rc, status] = { pending: ["193", "-1"], timeout: ["1", "2"] }[result] ?? [result, "0"];
  return element("lrm_rsc_op", {
    id: `${resource}_${operation.startsWith("migrate") ? operation : "last"}_0`,
    operation,
    interval: "0",
    "transition-key": operation,
    "call-id": result === "pending" ? "-1" : `${callId}`,
    "rc-code": rc,
    "op-status": status,
    "last-rc-change": "100",
    migrate_target: operation === "migrate_to" ? "b" : undefined,
  });
}

export interface Meeting {
  /** By default the nodes with a manager. */
  readonly ring?: string;
  readonly quorate?: boolean;
  /** What members state, by name. */
  readonly says?: Readonly<Record<string, Partial<Statement>>>;
}

export class Member {
  readonly context: Context;
  readonly membership: Membership;
  readonly standings: Standings;
  readonly doubts: Doubts;
  /** The reasons for which a plan was requested. */
  readonly triggers: string[] = [];
  readonly trigger = (reason: string): void => void this.triggers.push(reason);

  /** @param lines in the notation of scheduler/notation.ts, separated by semicolons */
  constructor(lines = "", config: Partial<PacemakerdConfig> = {}) {
    const nodeName = config.nodeName ?? "a";
    const [nodeId] = idsOf(nodeName);
    const self = { nodeId, processId: 10 * nodeId };
    const ringTimers = { tokenMs: 1000, consensusMs: 1200, holdMs: 180, joinMs: 50 };
    const usual = {
      bootId: "first",
      form: "legacy",
      stored: {},
      program: LEVELS,
      utcOffsetSeconds: 0,
    };
    this.context = new Context({ ...self, nodeName, ringTimers, ...usual, ...config });
    this.membership = new Membership(self, nodeName);
    this.standings = new Standings(
      this.context,
      this.membership,
      this.trigger,
      () => this.doubts.claims.managers,
      (id) => this.doubts.unmanaged.unprovenOn(id),
    );
    this.doubts = new Doubts(this, this.trigger);
    this.configure(lines).votes({});
  }

  configure(lines: string): this {
    return this.set(cluster(`nodes a b c; ${lines}`.replaceAll(";", "\n")));
  }

  private set(doc: CibDoc): this {
    const before = this.context.doc;
    this.context.doc = doc;
    this.doubts.claims.changed(before, doc);
    return this;
  }

  uniqueOf = () => ["state"];

  /** What corosync reports; by default, two of three votes are needed. */
  votes(known: VotesKnown): this {
    const votes = idsOf("abc").map((id) => [id, 1]);
    this.context.reported = {
      quorate: true,
      ringSeq: this.membership.ringSeq,
      expectedVotes: 3,
      neededVotes: 2,
      votes,
      ...known,
    };
    return this;
  }

  /** Replaces a history with words such as "start=0 migrate_to=pending"; undefined deletes it. */
  history(on: string, words: string | undefined, resource = "db"): this {
    const entries = (words?.match(/\S+/g) ?? []).map((word, at) => entryOf(resource, word, at + 1));
    const history = element("lrm_resource", { id: resource, class: "ocf", type: "Dummy" }, entries);
    const doc = withLrm(this.context.doc, node(on), (lrm) => {
      const rest = withoutHistory(lrm, resource, "");
      return words === undefined ? rest : withHistory(rest, history);
    });
    return this.set(doc);
  }

  /** Gives a remote node a state. @param host the member that is connected to it */
  remote(name: string, host?: string, container?: string): this {
    const state = { remote_node: "true", in_ccm: `${!!host}`, connection_host: host, container };
    this.context.doc = withNodeState(this.context.doc, node(name), (one) => withAttrs(one, state));
    return this;
  }

  /** Carries out a round of these managers, such as "ab", on a new ring. */
  meet(managers: string, { ring = managers, quorate = true, says }: Meeting = {}): this {
    const { membership, standings } = this;
    const event = configuration(idsOf(managers), membership.ringSeq + 4, idsOf(ring));
    const { names, joined } = membership;
    membership.configuration(event);
    const { claims } = this.doubts;
    const noEarlier = () => [];
    claims.roundBegins(standings.roundBegins(noEarlier), noEarlier);
    const own = claims.stated;
    for (const from of event.members) {
      const uname = NAMES[from.nodeId];
      const said = {
        uname,
        names,
        joined,
        life: "first",
        absent: standings.absence.stated,
        ...standings.losses.stated,
        claims: own,
      };
      membership.statement(from, statement(membership.label, { ...said, ...says?.[uname] }));
    }
    membership.complete(joined);
    claims.roundEnded();
    standings.roundEnded();
    membership.onQuorumMark(quorate);
    standings.quorumKnown(quorate);
    return this;
  }

  /** Lets time pass; timers expire when they are due. */
  wait(ms: number): this {
    const { context } = this;
    const until = context.now + ms;
    for (;;) {
      const names = context.end().flatMap((one) => (one.kind === "set-timer" ? one.name : []));
      const due = names.filter((name) => context.dueAt(name) <= until);
      const [next] = due.sort((a, b) => context.dueAt(a) - context.dueAt(b));
      context.now = next === undefined ? until : context.dueAt(next);
      if (next === undefined) return this;
      context.timerExpired(next);
    }
  }

  /** Returns the messages of one kind that were multicast. */
  sent(kind: Message["kind"]): readonly Message[] {
    const all = this.context
      .end()
      .flatMap((one) => (one.kind === "multicast" ? messageIn(one.body)! : []));
    return all.filter((message) => message.kind === kind);
  }

  get log(): string {
    return this.context
      .end()
      .flatMap((one) => (one.kind === "log" ? one.text : []))
      .join("\n");
  }
}
