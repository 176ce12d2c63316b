/**
 * One instance of `quorate adopt`, as a core. All instances keep the same list of reports. As soon as every node of the configuration
 * has an instance and none is working, the one on the lowest node id takes the next step (next-step.ts).
 *
 * Nothing about the progress is stored. If an instance or a node is lost, the others wait for it and then end; the cluster stays
 * paused. The next instances, which are stand-ins or commands in either direction, start from what is found.
 */
import type {
  CancelTimer,
  Core,
  ExitEffect,
  Millis,
  SetTimer,
  TimerEvent,
} from "../../base/core.ts";
import { listText } from "../../base/list-text.ts";
import { followedIntent, mustFollow } from "./intent.ts";
import type {
  AdoptionIntent,
  AdoptionMessage,
  ConfiguredNode,
  HostFacts,
  NodeBoot,
  NodeJob,
  NodeReport,
} from "./model.ts";
import { nextStep, type Step } from "./next-step.ts";
import { commandFor, jobText, pausedAdvice, stackName } from "./texts.ts";

/** Work on the whole cluster, which only the leader does. */
export type ClusterTask =
  /** Check whether the change is safe, and describe it. */
  | "check"
  | "pause"
  /** Compare what runs with what ran before, and end the pause. */
  | "finish";

/** What the instances have reported that a task needs. An option counts if one of them has it. */
export interface TaskInput extends AdoptionIntent {
  readonly boots: readonly NodeBoot[];
  readonly revoked: readonly string[];
}

export type AdoptionEvent =
  | TimerEvent
  | { readonly kind: "start" }
  /** The nodes that have an instance, among them this one, `nodeId`. Empty while corosync does not answer. */
  | { readonly kind: "group"; readonly nodeId: number; readonly members: readonly number[] }
  | { readonly kind: "message"; readonly from: number; readonly message: AdoptionMessage }
  /** The job has ended. */
  | { readonly kind: "worked"; readonly facts: HostFacts; readonly error: string | undefined }
  | { readonly kind: "answered"; readonly isYes: boolean }
  /** The task has ended. `problems` says why it could not be done; `text` is then the state of the cluster, or empty. */
  | {
      readonly kind: "cluster-done";
      readonly problems: readonly string[];
      readonly text: string;
    };

/** Whether a line announces a step or reports its result. */
type Tone = "start" | "info" | "success" | "fail";

export type AdoptionEffect =
  | SetTimer
  | CancelTimer
  | ExitEffect
  | { readonly kind: "send"; readonly message: AdoptionMessage }
  | { readonly kind: "work"; readonly job: NodeJob }
  | { readonly kind: "cluster"; readonly task: ClusterTask; readonly input: TaskInput }
  /** The task must end soon, and without ending the pause. */
  | { readonly kind: "cancel-task" }
  /** This stand-in ends, and the next one on this node goes in the other direction. */
  | { readonly kind: "follow"; readonly intent: AdoptionIntent }
  | { readonly kind: "ask" }
  | { readonly kind: "print"; readonly text: string; readonly tone: Tone };

export interface AdoptionConfig extends AdoptionIntent {
  readonly members: readonly ConfiguredNode[];
  readonly facts: HostFacts;
  /** With "yes", nobody is asked. */
  readonly answer: "yes" | undefined;
  readonly canAnswer: boolean;
  readonly isStandIn?: boolean;
}

/** Nodes leave the ring for some seconds while corosync is replaced, which is not worth a line. */
const NOTE_MS = 5000;
const PAUSED_NOTE_MS = 30_000;
/** How long a paused cluster is kept waiting for a node that does not come. */
const GIVE_UP_MS = 180_000;

export class Adoption implements Core<AdoptionEvent, AdoptionEffect> {
  private effects: AdoptionEffect[] = [];
  private own: NodeReport;
  private nodeId = 0;
  private readonly reports = new Map<number, NodeReport>();
  /** What the leader is waiting for, apart from jobs. */
  private pending: "delivery" | ClusterTask | undefined;
  /** The change was described to the people who can confirm it. */
  private isProposed = false;
  /** The cluster was paused since this instance started. */
  private wasPaused = false;
  /** The change was described here. From then on, the leader can pause the cluster before this instance learns of it. */
  private wasDescribed = false;
  private isTaskCancelled = false;
  /** The question is on the terminal. It stays there if the change is described again. */
  private isAsking = false;
  private isWaiting = false;
  private hasEnded = false;
  /** Why another instance cannot be understood. */
  private newer: string | undefined;

  constructor(private readonly config: AdoptionConfig) {
    const { facts, members: _, ...given } = config;
    this.own = { ...facts, ...given, name: "this node", job: undefined, error: undefined };
  }

  step(_now: Millis, event: AdoptionEvent): readonly AdoptionEffect[] {
    this.effects = [];
    if (this.hasEnded) return this.effects;
    this.take(event);
    if (!this.hasEnded) this.decide();
    return this.effects;
  }

  /** Returns whether stopping this instance now would leave the cluster paused. */
  get isUnderWay(): boolean {
    return (this.hasBegun || this.pending === "pause") && !this.hasEnded;
  }

  /** Returns false only if the cluster cannot have been paused with this instance. */
  get mayHaveBegun(): boolean {
    return this.hasBegun || this.wasDescribed;
  }

  /** The cluster was paused, now or by an earlier attempt. */
  private get hasBegun(): boolean {
    return this.wasPaused || [this.own, ...this.reports.values()].some((node) => node.hasBegun);
  }

  private take(event: AdoptionEvent): void {
    switch (event.kind) {
      case "start":
        // An earlier attempt, or a power cut, has left it stopped.
        if (this.own.ring === undefined) this.work("start-ring");
        break;
      case "group":
        this.onGroup(event.nodeId, event.members);
        break;
      case "message":
        this.onMessage(event.from, event.message);
        break;
      case "worked":
        this.onWorked(event.facts, event.error);
        break;
      case "answered":
        this.report({ answer: event.isYes ? "yes" : "no" });
        break;
      case "cluster-done":
        this.onClusterDone(event.problems, event.text);
        break;
      case "timer":
        this.onTimer(event.name);
    }
  }

  private onGroup(nodeId: number, members: readonly number[]): void {
    this.nodeId = nodeId;
    const known = new Set(this.reports.keys());
    for (const id of known) if (!members.includes(id)) this.reports.delete(id);
    if (this.pending === "finish" && this.reports.size < known.size) {
      // The node may return with another boot id than the task knows.
      this.isTaskCancelled = true;
      this.effects.push({ kind: "cancel-task" });
    }
    // What was on its way may be lost, and what was checked may have changed.
    if (this.pending === "delivery") this.pending = undefined;
    if (!this.hasBegun) this.isProposed = false;
    if (members.some((id) => !known.has(id))) this.report({ name: this.nameOf(nodeId) });
  }

  private nameOf(nodeId: number): string {
    return this.config.members.find(({ id }) => id === nodeId)?.name ?? `node ${nodeId}`;
  }

  private onMessage(from: number, message: AdoptionMessage): void {
    const isDecision = message.kind !== "report" && message.kind !== "print";
    if (isDecision && from === this.nodeId) this.pending = undefined;
    switch (message.kind) {
      case "report":
        this.onReport(from, message.report);
        break;
      case "instruct":
        this.onInstruction(message.job, message.to);
        break;
      case "propose":
        this.wasDescribed = true;
        this.print(message.text);
        this.ask();
        break;
      case "print":
        this.print(message.text);
        break;
      case "newer":
        this.newer = `${this.nameOf(from)}: ${message.text}. Run the same version on all nodes`;
        break;
      case "end":
        this.end(message.isDone, message.text);
    }
  }

  private onReport(from: number, report: NodeReport): void {
    if (mustFollow(this.own, report)) {
      this.effects.push({ kind: "follow", intent: followedIntent(this.own, report) });
      this.end(false, `Continuing with \`${commandFor(report.goal)}\`, as on ${report.name}.`);
    } else if (!mustFollow(report, this.own)) {
      // A stand-in that must follow counts as missing until it returns with this direction.
      this.reports.set(from, report);
    }
  }

  private onInstruction(job: NodeJob, to: readonly number[]): void {
    this.print(jobText(job, this.config.goal), "start");
    for (const id of to) {
      const node = this.reports.get(id);
      if (node !== undefined) this.reports.set(id, { ...node, job });
    }
    if (to.includes(this.nodeId)) this.work(job);
  }

  private ask(): void {
    if (!this.own.canAnswer || this.own.answer !== undefined || this.isAsking) return;
    this.isAsking = true;
    this.effects.push({ kind: "ask" });
  }

  private onWorked(facts: HostFacts, error: string | undefined): void {
    this.report({ ...facts, job: undefined, error });
    // Without a ring, nobody gets the report.
    if (error === undefined || this.reports.has(this.nodeId)) return;
    this.end(false, `- ${this.own.name}: ${error}\n${pausedAdvice(this.config.goal)}`);
  }

  private onClusterDone(problems: readonly string[], text: string): void {
    const task = this.pending;
    this.pending = undefined;
    if (problems.length > 0) {
      if (!this.isTaskCancelled) this.fail(problems, text || undefined);
    } else if (task === "check") {
      this.isProposed = true;
      this.send({ kind: "propose", text });
    } else if (task === "pause") {
      this.wasPaused = true;
      this.printEverywhere(text);
    } else {
      this.send({ kind: "end", isDone: true, text });
    }
  }

  private onTimer(name: string): void {
    const names = this.missing.map((member) => member.name);
    if (names.length === 0) return;
    const where = listText(names);
    if (name === "note") {
      const advice = `run \`${commandFor(this.config.goal)}\` there too`;
      this.print(`Waiting for ${where}: ${this.hasBegun ? "if it is up, " : ""}${advice}.`);
    } else if (this.hasBegun) {
      const text = `${where} did not take part within ${GIVE_UP_MS / 60_000} minutes.`;
      this.end(false, `${text}\n${pausedAdvice(this.config.goal)}`);
    }
  }

  /** Nodes of the configuration without an instance. */
  private get missing(): readonly ConfiguredNode[] {
    return this.config.members.filter(({ id }) => !this.reports.has(id));
  }

  private decide(): void {
    this.updateTimers();
    const nodes = [...this.reports.values()];
    if (this.pending !== undefined || nodes.some(({ job }) => job !== undefined)) return;
    // Any instance says this, because the newer one may be the leader.
    if (this.newer !== undefined) {
      this.fail([this.newer]);
      return;
    }
    if (this.missing.length > 0 || Math.min(...this.reports.keys()) !== this.nodeId) return;
    const problems = this.problemsOf(nodes);
    if (problems.length > 0) this.fail(problems);
    else this.carryOut(nextStep(this.config.goal, this.reports, this.wasPaused));
  }

  /** Returns why the change cannot go on. */
  private problemsOf(nodes: readonly NodeReport[]): readonly string[] {
    const { goal } = this.config;
    const failed = nodes.flatMap(({ name, error }) => (error ? [`${name}: ${error}`] : []));
    if (failed.length > 0) return failed;
    const other = nodes.find((node) => node.goal !== goal);
    if (other !== undefined) {
      const commands = `\`${commandFor(goal)}\` on all nodes, or \`${commandFor(other.goal)}\` on all`;
      return [`${other.name} was started for the other direction; run ${commands}`];
    }
    return nodes.flatMap((node) => node.obstacles.map((text) => `${node.name}: ${text}`));
  }

  private carryOut(step: Step): void {
    switch (step.kind) {
      case "nothing": {
        const text = `Nothing to do: ${stackName(this.config.goal)} already runs on all nodes.`;
        this.send({ kind: "end", isDone: true, text });
        break;
      }
      case "refuse":
        this.fail([step.text]);
        break;
      case "begin":
        this.begin();
        break;
      case "pause":
        this.startTask("pause");
        break;
      case "instruct":
        this.send(step);
        break;
      case "finish":
        this.printEverywhere("Comparing what runs now with what ran before");
        this.startTask("finish");
    }
  }

  /** Only the leader decides what the answers mean, so that a late "no" cannot end a change that has begun. */
  private begin(): void {
    const nodes = [...this.reports.values()];
    if (nodes.some(({ answer }) => answer === "no")) {
      this.send({ kind: "end", isDone: false, text: "Nothing was changed." });
    } else if (!this.isProposed) this.startTask("check");
    else if (nodes.some(({ answer }) => answer === "yes")) this.startTask("pause");
    else if (!nodes.some(({ canAnswer }) => canAnswer)) {
      this.fail([
        "Nobody can be asked, because no node has a terminal; run it with --yes on one of them",
      ]);
    }
  }

  private startTask(task: ClusterTask): void {
    this.pending = task;
    this.isTaskCancelled = false;
    const nodes = [...this.reports.values()];
    const input: TaskInput = {
      goal: this.config.goal,
      isRecovery: nodes.some((node) => node.isRecovery),
      isForced: nodes.some((node) => node.isForced === true),
      boots: nodes.flatMap(({ name, bootId }) => (bootId ? [{ node: name, bootId }] : [])),
      revoked: nodes.flatMap(({ revoked = [] }) => revoked),
    };
    this.effects.push({ kind: "cluster", task, input });
  }

  private work(job: NodeJob): void {
    if (this.own.job !== undefined) return;
    this.own = { ...this.own, job, error: undefined };
    this.effects.push({ kind: "work", job });
  }

  /** Changes the own report and sends it, if there is a ring. After each change of the group, all reports are sent again. */
  private report(change: Partial<NodeReport>): void {
    this.own = { ...this.own, ...change };
    this.effects.push({ kind: "send", message: { kind: "report", report: this.own } });
  }

  private printEverywhere(text: string): void {
    this.effects.push({ kind: "send", message: { kind: "print", text } });
  }

  /** Sends a decision to all instances, this one included. The next one is only made when it has arrived. */
  private send(message: AdoptionMessage): void {
    this.pending = "delivery";
    this.effects.push({ kind: "send", message });
  }

  private fail(problems: readonly string[], state?: string): void {
    const advice = this.hasBegun ? pausedAdvice(this.config.goal, state) : "Nothing was changed.";
    const text = `${problems.map((problem) => `- ${problem}`).join("\n")}\n${advice}`;
    this.send({ kind: "end", isDone: false, text });
  }

  private print(text: string, tone: Tone = "info"): void {
    this.effects.push({ kind: "print", text, tone });
  }

  private end(isDone: boolean, text: string): void {
    this.hasEnded = true;
    this.print(text, isDone ? "success" : "fail");
    this.effects.push({ kind: "exit", code: isDone ? 0 : 1 });
  }

  private updateTimers(): void {
    const isWaiting = this.missing.length > 0;
    if (isWaiting === this.isWaiting) return;
    this.isWaiting = isWaiting;
    if (isWaiting) {
      const noteMs = this.hasBegun ? PAUSED_NOTE_MS : NOTE_MS;
      this.effects.push(
        { kind: "set-timer", name: "note", delayMs: noteMs },
        { kind: "set-timer", name: "give-up", delayMs: GIVE_UP_MS },
      );
    } else {
      for (const name of ["note", "give-up"]) this.effects.push({ kind: "cancel-timer", name });
    }
  }
}
