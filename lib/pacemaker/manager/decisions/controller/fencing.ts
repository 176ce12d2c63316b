import { limits } from "../../../../base/limits.ts";
import { intervalText, parseIntervalMs } from "../../../../base/time/interval.ts";
import { idOf } from "../../../../base/xml/node.ts";
import type { CibDoc } from "../../../cib/document.ts";
import type { GraphAction, TransitionGraph } from "../../../scheduler/graph/model.ts";
import { MUST_PROBE } from "../../../status/activity.ts";
import { OpStatus } from "../../../status/history.ts";
import type { Hold } from "../../../status/holds.ts";
import type { FireResult } from "../../../transition/engine.ts";
import type { Context } from "../../members/context.ts";
import type { Membership } from "../../members/membership.ts";
import { shortened } from "../../members/operations/agent-log.ts";
import type { Fencer } from "../../node/fencer/fencer.ts";
import { type FencingOperation, OperationState } from "../../node/fencer/operations.ts";
import { isBusyRemote, remoteStates } from "../../replication/remote/state.ts";
import { type Doubt, treatmentOf } from "../doubts/doubt.ts";

/** After `fencing-max-attempts`, there is a pause before each further one, which doubles up to a maximum. */
const PAUSE_MS = 5000;
const PAUSE_MAX_MS = 120_000;
/** A fenced node leaves the ring once its timers have expired; one that stays longer than this was not fenced. */
const PROOF_MS = 20_000;

/** A fencing action of the plan that waits for its result. */
interface Awaited {
  readonly action: GraphAction;
  readonly target: string;
  readonly isOn: boolean;
}

function failureText({ action, status, reason, device, delegate }: FencingOperation): string {
  const task = action === "on" ? "unfence" : "fence";
  if (status === OpStatus.noFenceDevice) return `no device can ${task} it`;
  const why = shortened(reason, limits.exitReasonCharacters) || "error";
  return device === "" ? why : `device ${device} on ${delegate} could not ${task} it (${why})`;
}

export interface FencingPort {
  /** Confirms an action of the plan. `wait`: make no new plan until something else happens. */
  confirm(action: GraphAction, failed: boolean, follows: "restart" | "wait"): void;
  /** Requests a new plan. */
  trigger(reason: string): void;
}

export class Fencing {
  /** By operation id, or `off NODE` for actions that wait for proof. */
  private readonly awaited = new Map<string, Awaited[]>();
  /** Failed attempts by node, and the boot of it that they were meant for: one that was started again begins at 0. */
  private readonly failures = new Map<
    string,
    { readonly count: number; readonly bootId: string }
  >();
  /** The nodes that the last plan has failed to fence or unfence: why, and when the pause ends. */
  private readonly failing = new Map<string, { readonly cause: string; retryAt?: number }>();
  /** Nodes for which `node-off` was sent in this membership and is not delivered yet. */
  private readonly announced = new Set<string>();

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly fencer: Fencer,
    private readonly port: FencingPort,
  ) {}

  /** The plan is discarded; fencing operations in progress continue. */
  suspend(): void {
    this.awaited.clear();
    this.announced.clear();
  }

  /** Starts a fencing action of the plan, or waits for an equivalent operation that is already in progress. */
  fire(action: GraphAction): FireResult {
    const target = action.node?.name ?? "";
    const word = action.attributes.get("CRM_meta_stonith_action") ?? "reboot";
    const isOn = word === "on";
    delete this.failing.get(target)?.retryAt;
    // Unfencing can wait until the node's manager has joined: until then, it runs nothing that needs it.
    if (isOn && !this.fencer.isOnline(target)) return "done";
    // Its fencing has made its connection fail, for which the next plan would fence it once more.
    if (!isOn && this.fencer.isStillOff(target)) return "done";
    if (!isOn && this.fencer.deaths.isReported(target)) {
      this.awaitProof({ action, target, isOn });
      return "pending";
    }
    const same = this.fencer.operations.underWay(target, isOn ? "on" : undefined);
    const id = same?.id ?? this.ask(target, word, action);
    this.awaited.set(id, [...(this.awaited.get(id) ?? []), { action, target, isOn }]);
    return "pending";
  }

  private ask(target: string, word: string, action: GraphAction): string {
    this.context.log(
      "notice",
      `Requesting fencing (${word}) of node ${target} | action=${action.id} timeout=${this.fencer.timeoutMs}`,
    );
    const delay = action.attributes.get("CRM_meta_priority_fencing_delay") ?? "0";
    return this.fencer.ask({
      target,
      action: word,
      delayMs: parseIntervalMs(delay) ?? 0,
      needsQuorum: this.membership.quorate === true,
      isRevocable: !this.membership.isInRing(target),
    });
  }

  /** Handles the end of a fencing operation. Every member counts failures, since any of them may be the next controller. */
  ended(operation: FencingOperation): void {
    const { target, state, id, alike } = operation;
    const isDone = state === OperationState.done;
    if (isDone) this.failing.delete(target);
    const failures = isDone ? 0 : this.failuresOf(target) + 1;
    this.failures.set(target, { count: failures, bootId: this.membership.bootIdOf(target) });
    const waiting = [id, ...alike].flatMap((one) => this.awaited.get(one) ?? []);
    for (const one of [id, ...alike]) this.awaited.delete(one);
    // A plan that is currently being made does not know this result, and would request the same fencing again.
    if (waiting.length === 0) this.port.trigger("Fencing ended");
    for (const one of waiting) {
      if (!isDone) this.failed(one, operation, failures);
      else if (one.isOn) this.switchedOn(one);
      else this.awaitProof(one);
    }
  }

  /**
   * Returns whether members without quorum fence themselves now. They stop resources instead if that
   * has failed, while a ring may yet form, until their remote nodes are idle or fenced, and while a stateless
   * service awaits its probe: nothing is probed on an unclean node, so that service would not stop.
   */
  mayFenceItself(doc: CibDoc, doubts: readonly Doubt[]): boolean {
    const { context, membership, fencer } = this;
    const needsProbe = (doubt: Doubt): boolean =>
      treatmentOf(doubt).probedBy === MUST_PROBE &&
      membership.isMember(doubt.node.uname) &&
      context.settings.isStateless(doubt.resource);
    if (doubts.some(needsProbe)) return false;
    const isAwaited = (name: string): boolean =>
      fencer.operations.underWay(name) !== undefined ||
      (isBusyRemote(doc, name) && !context.settings.isInMaintenance(name));
    const hasSurvivor = membership.members.some((id) => this.failuresOf(membership.nameOf(id)) > 0);
    return !context.isIsolated && !hasSurvivor && !remoteStates(doc).map(idOf).some(isAwaited);
  }

  private failuresOf(target: string): number {
    const known = this.failures.get(target);
    return known === undefined || known.bootId !== this.membership.bootIdOf(target)
      ? 0
      : known.count;
  }

  /** Waits until a fenced node has left the ring or come back after a reboot. */
  private awaitProof(one: Awaited): void {
    if (!this.fencer.deaths.isReported(one.target)) {
      this.port.confirm(one.action, false, "restart");
      return;
    }
    const key = `off ${one.target}`;
    this.awaited.set(key, [...(this.awaited.get(key) ?? []), one]);
    this.context.after(`fencing-proof:${one.target}`, PROOF_MS, () =>
      this.proofIsMissing(one.target),
    );
  }

  private failed({ action }: Awaited, operation: FencingOperation, failures: number): void {
    const { target, status, reason } = operation;
    this.failing.set(target, { cause: failureText(operation) });
    const most = this.context.options.fencingMaxAttempts;
    // A partition that should fence itself (no-quorum-policy=fence) but cannot must at least stop its resources.
    const isLeftToStop =
      failures === 1 && this.membership.quorate === false && this.membership.isMember(target);
    const isHopeless = !isLeftToStop && (status === OpStatus.noFenceDevice || failures >= most);
    const end = isHopeless ? "aborting transition and giving up for now" : "aborting transition";
    this.context.log(
      "notice",
      `Fence operation for ${target} failed: ${reason || "Error"} (${end})`,
    );
    if (failures >= most) {
      this.context.log("warning", `Too many failures (${failures}) to fence ${target}, giving up`);
    }
    if (isHopeless) this.pause(target, failures - (status === OpStatus.noFenceDevice ? 1 : most));
    this.port.confirm(action, true, isHopeless ? "wait" : "restart");
  }

  /** Makes a new plan later: a device that is out of order, or cannot tell its nodes, may work again at any time. */
  private pause(target: string, pausesSoFar: number): void {
    const recheckMs = this.context.options.recheckMs || PAUSE_MAX_MS;
    const mostMs = Math.max(PAUSE_MS, Math.min(recheckMs, PAUSE_MAX_MS));
    const pauseMs = Math.min(mostMs, PAUSE_MS * 2 ** pausesSoFar);
    this.context.log("notice", `Fencing of ${target} is tried again in ${intervalText(pauseMs)}`);
    this.context.after(`fencing-pause:${target}`, pauseMs, () => {
      if (this.failuresOf(target) > 0) this.port.trigger("Fencing is tried again");
    });
    this.failing.get(target)!.retryAt = this.context.epoch() + Math.ceil(pauseMs / 1000);
  }

  /** Records that a node was unfenced, so it may use what the devices protect. */
  private switchedOn({ action, target }: Awaited): void {
    const set = (name: string, value: string | undefined) => {
      if (value !== undefined) this.context.setAttribute(name, value, target);
    };
    set("#digests-all", action.attributes.get("CRM_meta_digests_all"));
    set("#digests-secure", action.attributes.get("CRM_meta_digests_secure"));
    set("#node-unfenced", String(this.context.epoch()));
    this.port.confirm(action, false, "restart");
  }

  /** Members that are being fenced, so nothing is started there. Does not include those that can still be spared. */
  get beingFenced(): readonly string[] {
    const { operations } = this.fencer;
    const taken = operations.pending.filter(({ action }) => action !== "on");
    return taken.filter((one) => !this.fencer.isSparable(one)).map(({ target }) => target);
  }

  /** Cancels the fencing of nodes that were only unreachable, unless the new plan requires it for another reason. */
  spare(graph: TransitionGraph): void {
    const actions = graph.synapses.flatMap((synapse) => synapse.actions);
    const isWanted = (target: string): boolean =>
      actions.some(({ operation, node }) => operation === "stonith" && node?.name === target);
    for (const one of this.fencer.operations.pending) {
      if (!isWanted(one.target) && this.fencer.isSparable(one)) this.fencer.callOff(one);
    }
    for (const target of this.failing.keys()) if (!isWanted(target)) this.failing.delete(target);
  }

  get holds(): readonly Hold[] {
    return [...this.failing].map(([target, { cause, retryAt }]) => ({
      reason: "fencing",
      nodes: [target],
      ...(this.membership.isMember(target) && { isMember: true }),
      ...(retryAt === undefined
        ? { cause: `${cause}; it is being tried again` }
        : { cause, retryAt }),
    }));
  }

  /** Announces to the cluster that nothing runs on nodes that are proven to be off, or only vote. */
  announceDeaths(voters: readonly string[] = []): void {
    const { label } = this.membership;
    for (const node of [...this.fencer.deaths.proven, ...voters]) {
      if (this.announced.has(node)) continue;
      this.announced.add(node);
      this.context.multicast({ kind: "node-off", label, node, now: this.context.epoch() });
    }
  }

  /** An announcement that a node is off is not delivered yet, so no plan should be made. */
  get isAnnouncing(): boolean {
    return this.announced.size > 0;
  }

  /** All members know that a node is off: confirms the actions that waited for it. */
  onNodeOff(target: string): void {
    this.announced.delete(target);
    this.failures.delete(target);
    this.failing.delete(target);
    this.context.cancel(`fencing-proof:${target}`);
    // Also those whose own operation continues: after a confirmation by hand, an agent may try a dead device for minutes.
    const isServed = (one: Awaited): boolean => one.target === target && !one.isOn;
    const served = [...this.awaited].filter(([, actions]) => actions.every(isServed));
    for (const [key] of served) this.awaited.delete(key);
    const waiting = served.flatMap(([, actions]) => actions);
    for (const { action } of waiting) this.port.confirm(action, false, "restart");
    if (waiting.length === 0) this.port.trigger("Node fenced");
  }

  private proofIsMissing(target: string): void {
    const waiting = this.awaited.get(`off ${target}`) ?? [];
    this.awaited.delete(`off ${target}`);
    if (waiting.length === 0) return;
    this.fencer.deaths.forget(target);
    const isSeen = this.membership.nodeIdOf(target) !== undefined;
    const where = isSeen
      ? "is still on the ring"
      : "could be a node on the ring without pacemakerd";
    this.context.log("error", `${target} was reported as fenced, but ${where}`);
    this.failing.set(target, { cause: `its device reports success, but it ${where}` });
    for (const { action } of waiting) this.port.confirm(action, true, "restart");
  }
}
