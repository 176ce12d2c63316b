/**
 * Determines which nodes the devices of this node can fence (FENCING.md "Devices"), from the configuration or by asking the
 * agents.
 */
import type { Millis } from "../../../../base/core.ts";
import { isSbdAgent } from "../../../cib/guards.ts";
import { OpStatus } from "../../../status/history.ts";
import type { Context } from "../../members/context.ts";
import { actionFor } from "./agent.ts";
import type { Call, FenceCalls } from "./calls.ts";
import type { Device, HostCheck } from "./device.ts";
import type { Guards } from "./guards.ts";
import type { FencingAction } from "./strategy.ts";
import type { TopologyLevel } from "./topology.ts";
import { neverLeads } from "./topology.ts";

/** How long a list counts. Machines move between devices, and some agents report a machine that they lack as off. */
const LIST_MS = 60_000;
/** How long a status may take in place of a list. It is twice the delay in a pair, so that a node which gives up acts well after its peer. */
const URGENT_MS = 20_000;
const ON = 0;
const OFF = 2;

const NOT_ALLOWED = "This node is not allowed to execute action";

export interface Question {
  readonly target: string;
  readonly action: FencingAction;
  readonly timeoutMs: Millis;
  /** The node may fence itself. */
  readonly isSelfAllowed: boolean;
  /** This node of a pair is meant to survive, and a slow answer would use up its peer's delay. */
  readonly isUrgent?: boolean;
}

type Then = (canFence: boolean) => void;
type LevelsOf = (target: string) => readonly TopologyLevel[];

interface HostList {
  readonly names: ReadonlySet<string>;
  readonly at: Millis;
}

/**
 * Returns the names in the output of `list`, without known messages of power switches. A line has a plug and its aliases, and
 * perhaps its state. Between commas, a name may contain spaces.
 */
export function listedHosts(output: string): ReadonlySet<string> {
  const lines = output
    .toLowerCase()
    .split("\n")
    .filter((line) => !/^\s*((invalid|variable)\b|--)/.test(line));
  const names = lines.flatMap((line) => [
    ...line.split(/[\s,;]/),
    ...line.split(",").map((name) => name.trim()),
  ]);
  return new Set(names.filter((name) => !["", "on", "off"].includes(name)));
}

export class Reach {
  private readonly lists = new Map<string, HostList>();
  /** When `list` has last failed, by device. */
  private readonly failedLists = new Map<string, Millis>();
  /** Ids of devices whose agent has worked on this node. */
  readonly verified = new Set<string>();

  constructor(
    private readonly context: Context,
    private readonly calls: FenceCalls,
    private readonly levelsOf: LevelsOf,
    private readonly guards: Guards,
  ) {}

  /** Calls `then` with whether the device can fence the target: at once if that is known, otherwise after asking its agent. */
  ask(device: Device, question: Question, then: Then): void {
    const { target, action } = question;
    this.calls.whenKnown(device, () => {
      const check = this.checkOf(device);
      const finish = (canFence: boolean, why: string) => {
        const word = canFence ? "is eligible" : "is not eligible";
        const alias = device.nameOf(target);
        const name = alias === target ? "" : ` (as '${alias}')`;
        this.context.log(
          "info",
          `${device.id} ${word} to fence (${action}) ${target}${name}: ${why}`,
        );
        then(canFence);
      };
      const refusal = this.refusal(device, question);
      const finishCheck = (canFence: boolean) => {
        const problem = canFence ? this.problem(device, target, action) : undefined;
        finish(canFence && problem === undefined, problem ?? check);
      };
      if (refusal !== undefined) finish(false, refusal);
      else if (check === "none") finishCheck(true);
      else if (check === "static-list") finishCheck(device.lists(target));
      else if (check === "dynamic-list") this.askList(device, question, finishCheck);
      else this.askStatus(device, question, finishCheck);
    });
  }

  /** Returns why this node must not use the device for this, whichever nodes it can fence. */
  private refusal(device: Device, { target, action, isSelfAllowed }: Question): string | undefined {
    const abilities = this.calls.abilities(device.agent);
    const isSelf = target === this.context.config.nodeName;
    if (action === "on") {
      if (abilities?.actions.has("on") !== true) return "Its agent does not support 'on'";
      return abilities.onTarget && !isSelf ? NOT_ALLOWED : undefined;
    }
    return isSelf && !isSelfAllowed ? NOT_ALLOWED : undefined;
  }

  /** Returns and logs why the configuration of a device does not allow its use against a node. */
  problem(device: Device, target: string, action: FencingAction): string | undefined {
    const problem =
      device.problem(target) ??
      this.plugProblem(device, target) ??
      this.actionProblem(device, target, action) ??
      (action !== "on" && isSbdAgent(device.agent) ? this.guards.diskProblem(target) : undefined);
    if (problem !== undefined) {
      this.context.log(
        "error",
        `Cannot use ${device.id} to fence (${action}) ${target}: ${problem}`,
      );
    }
    return problem;
  }

  /** An agent that does not get the plug falls back on the node's name, which may be that of another machine. */
  private plugProblem(device: Device, target: string): string | undefined {
    const isKnown = this.calls.abilities(device.agent) !== undefined;
    const isNamed = isKnown || device.setting("host_argument") !== undefined;
    if (isNamed || device.nameOf(target) === target) return undefined;
    return "without the agent's meta-data, its parameter for the plug is unknown; set pcmk_host_argument";
  }

  /** The success of a query or of `on` proves nothing, so a device that does this can only follow another one in a level. */
  private actionProblem(device: Device, target: string, wanted: FencingAction): string | undefined {
    const action = actionFor(this.calls.abilities(device.agent), wanted);
    if (action === "on" || !device.isHarmless(action)) return undefined;
    if (neverLeads(this.levelsOf(target), device.id)) return undefined;
    return `pcmk_${action}_action is ${device.wordFor(action)}, which fences nothing`;
  }

  private checkOf(device: Device): HostCheck {
    if (device.check !== undefined) return device.check;
    const actions = this.calls.abilities(device.agent)?.actions;
    if (actions?.has("list") === true) return "dynamic-list";
    return actions?.has("status") === true ? "status" : "none";
  }

  private askList(device: Device, question: Question, then: Then): void {
    const { target, timeoutMs } = question;
    const plug = device.nameOf(target).toLowerCase();
    const names = (): boolean => this.lists.get(device.id)?.names.has(plug) === true;
    const isRecent = (at: Millis = -Infinity): boolean => this.context.now - at < LIST_MS;
    const hasStatus = this.calls.abilities(device.agent)?.actions.has("status") === true;
    // An old list proves nothing, but it is a reason to ask for the status even if the configuration demands a list.
    const mayAskStatus = hasStatus && (device.check === undefined || names());
    const answer = (): void => {
      if (isRecent(this.lists.get(device.id)?.at)) then(names());
      else if (!mayAskStatus) then(false);
      else this.askStatus(device, question, then, device.takesMissingAsOff ? [ON] : [ON, OFF]);
    };
    // A list that hangs must not use up the time of every operation.
    const isSpared = mayAskStatus && isRecent(this.failedLists.get(device.id));
    const read = (): void => this.readList(device, timeoutMs, answer);
    if (isRecent(this.lists.get(device.id)?.at) || isSpared) answer();
    // One status is quicker than a list of all machines, and a peer that can fence us is on.
    else if (question.isUrgent === true && hasStatus && names())
      this.askStatus(device, question, (isOn) => (isOn ? then(true) : read()), [ON], URGENT_MS);
    else read();
  }

  /** Reads a device's first list in advance. It counts as old at once, so it only tells whose status is worth asking for. */
  prepare(device: Device, timeoutMs: Millis): void {
    if (this.checkOf(device) !== "dynamic-list" || this.lists.has(device.id)) return;
    const awaited: HostList = { names: new Set(), at: -Infinity };
    this.lists.set(device.id, awaited);
    const call: Call = { device, action: "list", timeoutMs: device.timeoutMs("list", timeoutMs) };
    this.calls.begin(call, ({ isDone, output }) => {
      if (this.lists.get(device.id) !== awaited) return;
      if (isDone) this.lists.set(device.id, { ...awaited, names: listedHosts(output) });
      else this.lists.delete(device.id);
    });
  }

  private readList(device: Device, timeoutMs: Millis, then: () => void): void {
    const call: Call = { device, action: "list", timeoutMs: device.timeoutMs("list", timeoutMs) };
    this.calls.begin(call, ({ isDone, output }) => {
      if (isDone) {
        this.lists.set(device.id, { names: listedHosts(output), at: this.context.now });
        this.verified.add(device.id);
        this.failedLists.delete(device.id);
      } else this.failedLists.set(device.id, this.context.now);
      then();
    });
  }

  /** @param proofs the exit codes which show that the device has the target */
  private askStatus(
    device: Device,
    { target, timeoutMs }: Question,
    then: Then,
    proofs: readonly (number | undefined)[] = [ON, OFF],
    longestMs: Millis = Infinity,
  ): void {
    const limit = Math.min(longestMs, device.timeoutMs("status", timeoutMs));
    this.calls.begin({ device, action: "status", target, timeoutMs: limit }, ({ exit, status }) => {
      const knows = status === OpStatus.done && proofs.includes(exit);
      if (knows) this.verified.add(device.id);
      then(knows);
    });
  }

  /** Forgets what is known about a device that was changed or removed. */
  forget(id: string): void {
    this.lists.delete(id);
    this.failedLists.delete(id);
    this.verified.delete(id);
  }
}
