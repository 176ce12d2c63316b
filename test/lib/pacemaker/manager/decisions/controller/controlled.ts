/** A controller whose messages are delivered at once. Operations and fencing end when the test ends them. */

import type { XmlElement } from "../../../../../../lib/base/xml/node.ts";
import { parseXml } from "../../../../../../lib/base/xml/parse.ts";
import { Controller } from "../../../../../../lib/pacemaker/manager/decisions/controller/controller.ts";
import {
  type AgentOperation,
  historyUpdate,
  isRecorded,
  pendingUpdate,
} from "../../../../../../lib/pacemaker/manager/members/operations/history.ts";
import { parseInstruction } from "../../../../../../lib/pacemaker/manager/members/operations/instructions.ts";
import { Backlog } from "../../../../../../lib/pacemaker/manager/replication/backlog.ts";
import { Ballot } from "../../../../../../lib/pacemaker/manager/replication/cib/ballot.ts";
import { EarlierCibs } from "../../../../../../lib/pacemaker/manager/replication/earlier-cibs.ts";
import type {
  PacemakerdConfig,
  PacemakerdEffect,
} from "../../../../../../lib/pacemaker/manager/values/api.ts";
import type { Message } from "../../../../../../lib/pacemaker/manager/values/messages.ts";
import {
  withHistory,
  withLrm,
} from "../../../../../../lib/pacemaker/manager/values/status-section.ts";
import { schedule } from "../../../../../../lib/pacemaker/scheduler/schedule.ts";
import { NOW } from "../../../scheduler/support.ts";
import { messageIn } from "../../lone.ts";
import { type Meeting, node } from "../../member.ts";
import { Peer } from "../../node/fencer/fencers.ts";
import { fenced } from "../../node/fencer/operation.ts";

export class Controlled {
  readonly member: Peer;
  readonly controller: Controller;
  readonly isolation = { isCorosyncSilent: false };
  /** The operations in progress, by names such as "start db@a". */
  readonly open = new Map<string, AgentOperation>();
  scheduler: "works" | "fails" | "hangs" = "works";
  /** How often the scheduler was asked. */
  plans = 0;
  private readonly begun: string[] = [];
  private readonly history: (readonly [node: string, update: XmlElement])[] = [];
  private readonly timers = new Set<string>();

  constructor(
    private lines: string,
    config: Partial<PacemakerdConfig> = {},
  ) {
    this.member = new Peer(lines, config).meet("abc");
    this.controller = new Controller({
      earlier: new EarlierCibs(this.context, this.membership),
      ...this.member,
      backlog: new Backlog(this.member.context, this.member.membership),
      durable: { ballot: new Ballot() },
      negotiation: { incompatible: [] },
      timekeeper: { announce: () => {} },
      isolation: this.isolation,
    });
  }

  meet(names = "abc", meeting?: Meeting): this {
    const { member, controller } = this;
    controller.suspend();
    for (const id of member.meet(names, meeting).membership.members) {
      member.membership.published.add(id);
      controller.throttle.loads.set(id, { load: 0, cores: 2 });
    }
    controller.resume();
    return this.wait(0);
  }

  /** Adds lines to the cluster, which is an event. */
  change(lines: string): this {
    this.lines += `; ${lines}`;
    this.read();
    this.controller.trigger("Configuration change");
    return this.wait(0);
  }

  /** Ends an operation, by default as planned. */
  end(name: string, rc = this.open.get(name).targetRc): this {
    const operation = this.open.get(name);
    this.open.delete(name);
    const outcome = {
      rc,
      status: 0,
      callId: 1000 + this.history.length,
      changed: NOW,
      execMs: 0,
      queueMs: 0,
    };
    this.record(operation, historyUpdate(operation, outcome));
    this.controller.onResult(
      this.member.membership.nodeIdOf(operation.nodeName),
      node(operation.nodeName),
      {
        ...operation,
        rc,
        status: 0,
      },
    );
    return this.wait(0);
  }

  /** Ends the last fencing, by default with success. */
  endFencing(more = {}): this {
    const { id, target } = this.member.sent("fence-ask").at(-1);
    const operation = fenced(target, { id, ...more });
    this.member.fencer.deaths.report(operation);
    this.controller.fencing.ended(operation);
    return this.wait(0);
  }

  /** Returns what has begun since the last call. */
  news(): string {
    return this.begun.splice(0).sort().join(", ");
  }

  /** The holds in the status. */
  get shown(): unknown {
    return JSON.parse(this.member.sent("attribute").at(-1)?.value ?? "[]");
  }

  wait(ms: number): this {
    const { member, controller } = this;
    const { context } = member;
    const until = context.now + ms;
    for (let steps = 0; steps < 1000; steps++) {
      for (const reason of member.triggers.splice(0)) controller.trigger(reason);
      controller.consider();
      const effects = context.end().slice(member.handled);
      member.handled += effects.length;
      if (effects.filter((effect) => this.carryOut(effect)).length > 0) continue;
      const [next] = [...this.timers]
        .filter((name) => context.dueAt(name) <= until)
        .sort((x, y) => context.dueAt(x) - context.dueAt(y));
      context.now = Math.min(until, context.dueAt(next));
      if (next === undefined) return this;
      context.timerExpired(next);
    }
    throw new Error("the controller does not come to rest");
  }

  /** Returns whether the effect leads to another step. */
  private carryOut(effect: PacemakerdEffect): boolean {
    if (effect.kind === "set-timer") this.timers.add(effect.name);
    if (effect.kind === "multicast") this.deliver(messageIn(effect.body));
    if (effect.kind !== "compute") return effect.kind === "multicast";
    const { computation } = this.controller;
    this.plans++;
    if (this.scheduler === "fails") computation.failed(effect.id, "too deep");
    if (this.scheduler === "works")
      computation.finished(effect.id, schedule(effect.cib, NOW, effect.options));
    return true;
  }

  private deliver(message: Message): void {
    const { member, controller } = this;
    const name = member.membership.nameOf(message.to);
    if (message.kind === "request") controller.bootstrap.delivered(message);
    if (message.kind === "leave-granted") this.begun.push(`leave ${name}`);
    if (message.kind === "fence-ask") this.begun.push(`${message.action} ${message.target}`);
    if (message.kind === "node-off") {
      member.fencer.deaths.forget(message.node);
      this.lines = `${this.lines.replace(new RegExp(`run \\w+ ${message.node}`, "g"), "")}; state ${message.node} offline`;
      this.read();
      controller.onNodeOff(node(message.node));
    }
    if (message.kind !== "order") return;
    const { operation } = parseInstruction(parseXml(message.body), message.key, name);
    this.begun.push(`${operation.operation} ${operation.resource}@${name}`);
    this.open.set(this.begun.at(-1), operation);
    controller.onInstruction(message.to, operation);
    this.record(operation, pendingUpdate(operation, NOW));
  }

  private record({ operation, nodeName }: AgentOperation, update: XmlElement): void {
    if (!isRecorded(operation)) return;
    this.history.push([nodeName, update]);
    this.read();
  }

  private read(): void {
    const { context } = this.member.configure(this.lines);
    for (const [name, update] of this.history)
      context.doc = withLrm(context.doc, node(name), (lrm) => withHistory(lrm, update));
  }
}
