/** Runs a trial again and tells it: what happened when, where everything was at each moment, and what the tools would have shown. */
import { assert } from "../../base/assert.ts";
import type { Millis } from "../../base/core.ts";
import { durationText } from "../../base/duration-text.ts";
import { listText } from "../../base/list-text.ts";
import type { HistoryEntry } from "../../pacemaker/history/record.ts";
import { sentenceOf } from "../../pacemaker/history/sentences.ts";
import { currentText } from "../../pacemaker/render/current.ts";
import { readStatus } from "../../pacemaker/status/status.ts";
import { clusterView } from "../../pacemaker/view/cluster-builder.ts";
import { defaultDisplay } from "../../pacemaker/view/display.ts";
import type { SimNode } from "../../simulator/sim-node.ts";
import type { InstanceState } from "./availability.ts";
import { clockOf } from "./clock.ts";
import type { RehearsedCluster } from "./cluster.ts";
import { type RehearsedFault, rehearsedFaults } from "./faults.ts";
import type { RehearsedHost } from "./hosts.ts";
import { explanationsOf } from "./reasons.ts";
import { seriesUpTo } from "./rehearsal.ts";
import type { TrialName } from "./report.ts";
import type { FencingReason, Stage } from "./stage.ts";
import { runTrials, type Trial } from "./trial.ts";

/** fault: what was done to the cluster; down and up: what users notice; cluster: what the cluster did. */
type StoryTone = "fault" | "down" | "up" | "cluster";

/** Something that happened. Times count from the fault, in milliseconds. */
export interface StoryEvent {
  readonly at: Millis;
  readonly tone: StoryTone;
  readonly text: string;
}

/** starting: it has power, but is not a member of the cluster yet. */
type RehearsedNodeState = "member" | "starting" | "off" | "unreachable";

/** Where everything is from a moment on. */
export interface StoryFrame {
  readonly at: Millis;
  /** In the sequence of the cluster's nodes, and then of its remote nodes. */
  readonly nodes: readonly RehearsedNodeState[];
  /** For each service, in their sequence: what it does on each node. */
  readonly services: readonly (readonly (InstanceState | "")[])[];
  /** Services that nobody can use, by their number. */
  readonly down: readonly number[];
}

export interface TrialStory {
  readonly trial: Trial;
  readonly events: readonly StoryEvent[];
  readonly frames: readonly StoryFrame[];
  /** The daemons' log lines since the fault. */
  readonly log: readonly string[];
  /** What crm_mon and `quorate explain` showed at the requested moment. */
  readonly status: string;
}

export interface ReplayOptions {
  readonly keepLogs?: boolean;
  /** When to take the status, after the fault. */
  readonly at?: Millis | undefined;
  /** The failures that were rehearsed, by default all (`seriesUpTo`). */
  readonly faults?: readonly RehearsedFault[];
}

/** Entries that say only what others say better. */
const HIDDEN: ReadonlySet<HistoryEntry["kind"]> = new Set(["configuration", "plan", "plan-end"]);
/** The sequence of things that happen at the same moment. */
const TONES: readonly StoryTone[] = ["fault", "down", "cluster", "up"];

class Narrator {
  readonly events: StoryEvent[] = [];
  readonly frames: StoryFrame[] = [];
  status = "";
  private stage: Stage | undefined;
  private from: Millis = 0;
  private readonly seen = new Set<string>();
  private readonly down = new Map<string, Millis>();
  private isQuorate = true;

  constructor(
    private readonly name: TrialName,
    private readonly fault: RehearsedFault,
    private readonly statusAt: Millis | undefined,
  ) {}

  private add(tone: StoryTone, text: string): void {
    if (this.stage === undefined) return;
    this.events.push({ at: Math.round(this.stage.world.now - this.from), tone, text });
  }

  begins(stage: Stage): void {
    this.stage = stage;
    this.from = stage.world.now;
    this.changed();
    this.add("fault", this.fault.text(this.name.target));
    if (this.statusAt === undefined) return;
    stage.world.after(this.statusAt, () => {
      this.status = statusText(stage);
    });
  }

  mended(): void {
    const isNode = this.fault.kind === "node";
    this.add("fault", isNode ? `${this.name.target} is repaired` : "the cause is repaired");
  }

  recorded(entry: HistoryEntry, node: SimNode): void {
    if (HIDDEN.has(entry.kind) || this.seen.has(entry.id)) return;
    this.seen.add(entry.id);
    this.changed();
    const text = sentenceOf(entry, (id) => id);
    // What a lost node believes is not what the cluster does.
    if (this.stage?.availability.isReachable(node.id) === false) {
      this.add("cluster", `${node.name}, on its own: ${text}`);
      return;
    }
    if (entry.kind === "quorum") {
      if (entry.isQuorate === this.isQuorate) return;
      this.isQuorate = entry.isQuorate;
    }
    this.add("cluster", text);
  }

  fencing({ node, reason }: FencingReason): void {
    this.add("cluster", `the cluster wants ${node} to be switched off: ${reason}`);
  }

  changed(): void {
    const { stage } = this;
    if (stage === undefined) return;
    const { availability, cluster, world } = stage;
    for (const service of cluster.services) {
      const since = this.down.get(service);
      const isUp = availability.isUp(service);
      if (isUp && since !== undefined) {
        this.down.delete(service);
        this.add("up", `${service} is back after ${durationText(world.now - since)}`);
      } else if (!isUp && since === undefined) {
        this.down.set(service, world.now);
        if (this.frames.length > 0) this.add("down", service);
      }
    }
    const frame = frameOf(stage, this.from);
    // Only the last state of a moment can be seen.
    if (this.frames.at(-1)?.at === frame.at) this.frames.pop();
    this.frames.push(frame);
  }
}

function nodeState({ availability }: Stage, host: RehearsedHost): RehearsedNodeState {
  if (!host.isUp()) return "off";
  if (!availability.isReachable(host.id)) return "unreachable";
  return host.hasJoined() ? "member" : "starting";
}

function frameOf(stage: Stage, from: Millis): StoryFrame {
  const { world, hosts, availability, cluster } = stage;
  const down = cluster.services.flatMap((name, at) => (availability.isUp(name) ? [] : at));
  return {
    at: Math.round(world.now - from),
    nodes: hosts.machines.map((host) => nodeState(stage, host)),
    services: cluster.services.map((service) => {
      // What runs in a guest is shown on its machine.
      const states = new Map(
        [...availability.statesOf(service)].map(([id, state]) => [
          world.network.machineOf(id),
          state,
        ]),
      );
      return hosts.machines.map(({ id }) => states.get(id) ?? "");
    }),
    down,
  };
}

/** Returns what crm_mon shows, and why each service that is down does not run. */
function statusText(stage: Stage): string {
  const { instant, cluster, availability } = stage;
  // The others still show their status while they have not noticed that the controller is gone.
  const controller = stage.controller ?? stage.views[0];
  if (controller === undefined) return "No node is a member of a cluster at this moment.\n";
  const view = clusterView(readStatus(controller.doc, instant));
  const shown = currentText(view, { ...defaultDisplay, inactive: true }, clockOf(instant));
  const down = cluster.services.filter((name) => !availability.isUp(name));
  const why = down.length === 0 ? "" : `\n${explanationsOf(controller.doc, instant, down)}`;
  return `${shown}${why}`;
}

/** Sorts events, and says in one sentence which services went down at the same time. */
function joined(unsorted: readonly StoryEvent[]): readonly StoryEvent[] {
  const events = unsorted.toSorted(
    (a, b) => a.at - b.at || TONES.indexOf(a.tone) - TONES.indexOf(b.tone),
  );
  const result: StoryEvent[] = [];
  let names: string[] = [];
  for (const [i, event] of events.entries()) {
    if (event.tone !== "down") {
      result.push(event);
      continue;
    }
    names.push(event.text);
    const next = events[i + 1];
    if (next?.tone === "down" && next.at === event.at) continue;
    const text = `${listText(names)} ${names.length === 1 ? "is" : "are"} down`;
    result.push({ ...event, text });
    names = [];
  }
  return result;
}

/** Runs a trial again. The same name gives the same story. */
export function replay(
  cluster: RehearsedCluster,
  fault: RehearsedFault,
  name: TrialName,
  { keepLogs = false, at, faults = rehearsedFaults }: ReplayOptions = {},
): TrialStory {
  const narrator = new Narrator(name, fault, at);
  const log: string[] = [];
  let stage: Stage | undefined;
  const trials = runTrials(cluster, seriesUpTo(cluster, name, faults), {
    keepLogs,
    observer: {
      begins: (started) => {
        stage = started;
        for (const sim of started.world.nodes) sim.log.splice(0);
        narrator.begins(started);
      },
      mended: () => narrator.mended(),
      recorded: (entry, node) => narrator.recorded(entry, node),
      changed: () => narrator.changed(),
      fencing: (request) => narrator.fencing(request),
    },
  });
  const trial = trials.at(-1);
  assert(trial !== undefined, "a series without a trial");
  for (const sim of stage?.world.nodes ?? []) log.push(...sim.log);
  return {
    trial,
    events: joined(narrator.events),
    frames: narrator.frames,
    status: narrator.status,
    // Lines begin with the time, in a column of the same width.
    log: log.toSorted((a, b) => Number.parseFloat(a) - Number.parseFloat(b)),
  };
}
