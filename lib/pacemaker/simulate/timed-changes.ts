/** Predicts what the rules about time will do to resources, by planning for the times at which they change. */
import { listText } from "../../base/list-text.ts";
import { memoized } from "../../base/memoized.ts";
import { attr, childrenOf, type XmlElement } from "../../base/xml/node.ts";
import { datesIn } from "../rules/next-change.ts";
import { testedAttributes } from "../rules/tested-attributes.ts";
import { schedule } from "../scheduler/schedule.ts";
import { Role } from "../status/roles.ts";
import type { ClusterStatus } from "../status/state.ts";
import { ruleChangeOn, ruleTimeText } from "../status/timed-rules.ts";
import { leavesOf } from "../status/tree.ts";
import { isLargeCluster } from "./settle.ts";

/** Each time costs two plans, so only the nearest ones are tried. */
const MOST_TIMES = 24;
const MOST_TIMES_IF_LARGE = 2;

interface RuleChange {
  readonly at: number;
  readonly rule: XmlElement;
  /** The id of the constraint or the set that has the rule. */
  readonly owner: string;
}

/** What happens to a primitive when rules change, if nothing else changes until then. */
export interface TimedChange {
  readonly resource: string;
  readonly effect: "start" | "stop" | "move" | "role";
  /** Where it runs afterwards. For the effect "role", these are the nodes where it is promoted. */
  readonly nodes: readonly string[];
  readonly inSeconds: number;
  /** The time, as text. */
  readonly when: string;
  /** The ids of the constraints or sets whose rules change. */
  readonly owners: readonly string[];
  /** The rules test nothing but the time, unlike a ban from one node with a lifetime. */
  readonly isTimeOnly: boolean;
  /** None of the rules changes again. */
  readonly isFinal: boolean;
}

/** Returns the next two changes of each rule. The second counts where periods overlap. */
function ruleChanges(status: ClusterStatus, parent: XmlElement): readonly RuleChange[] {
  return parent.children.flatMap((rule) => {
    if (rule.name !== "rule") return ruleChanges(status, rule);
    if (datesIn(rule, status.cib.doc.root).length === 0) return [];
    const times = status.nodes.flatMap((node) => {
      const first = ruleChangeOn(status, rule, node);
      return first === undefined ? [] : [first, ruleChangeOn(status, rule, node, first) ?? first];
    });
    return [...new Set(times)].map((at) => ({ at, rule, owner: attr(parent, "id") ?? "" }));
  });
}

/** Returns when the rules about time turn true or false, the nearest change first. */
export function comingRuleChanges(status: ClusterStatus): readonly RuleChange[] {
  return childrenOf(status.cib.doc.root, "configuration")
    .flatMap((configuration) => ruleChanges(status, configuration))
    .toSorted((a, b) => a.at - b.at);
}

interface Places {
  readonly running: readonly string[];
  readonly promoted: readonly string[];
  /** The ids of the locations that apply to it. */
  readonly locations: readonly string[];
}

/** Returns where each primitive would be at a time, by its name. */
function placesAt({ cib, time }: ClusterStatus, now: number): ReadonlyMap<string, Places> {
  const found = new Map<string, Places>();
  for (const whole of schedule(cib.doc, { ...time, now }).resources) {
    for (const [name, all] of Map.groupBy(leavesOf(whole), (leaf) => leaf.name)) {
      const nodesOf = (some: typeof all): string[] =>
        some.flatMap(({ assigned }) => assigned?.name ?? []).sort();
      found.set(name, {
        running: nodesOf(all),
        promoted: nodesOf(all.filter(({ nextRole }) => nextRole === Role.promoted)),
        locations: [whole, ...all].flatMap(({ locations }) => locations.map(({ id }) => id)),
      });
    }
  }
  return found;
}

function effectBetween(before: Places, after: Places): TimedChange["effect"] | undefined {
  if (before.running.join() === after.running.join()) {
    return before.promoted.join() === after.promoted.join() ? undefined : "role";
  }
  if (before.running.length === 0) return "start";
  return after.running.length === 0 ? "stop" : "move";
}

function changesAt(status: ClusterStatus, at: number, all: readonly RuleChange[]): TimedChange[] {
  // A comparison with the present would blame the rules for failures that expire meanwhile.
  const before = placesAt(status, at - 1);
  return [...placesAt(status, at)].flatMap(([resource, after]) => {
    const effect = effectBetween(before.get(resource) ?? after, after);
    if (effect === undefined) return [];
    const own = all.filter(({ owner }) => after.locations.includes(owner));
    const causes = own.length > 0 ? own : all;
    return {
      resource,
      effect,
      nodes: effect === "role" ? after.promoted : after.running,
      inSeconds: at - status.now,
      when: ruleTimeText(status, causes[0]!.rule, at),
      owners: [...new Set(causes.map(({ owner }) => owner))],
      isTimeOnly: causes.every(({ rule }) => testedAttributes(rule).length === 0),
      isFinal: causes.every(({ rule }) =>
        status.nodes.every((node) => ruleChangeOn(status, rule, node, at) === undefined),
      ),
    };
  });
}

/** Returns the coming changes, the nearest first. Without a rule about time, no plan is made. */
export const timedChanges = memoized((status: ClusterStatus): readonly TimedChange[] => {
  const all = comingRuleChanges(status);
  return [...Map.groupBy(all, ({ at }) => at)]
    .slice(0, isLargeCluster(status) ? MOST_TIMES_IF_LARGE : MOST_TIMES)
    .flatMap(([at, changes]) => changesAt(status, at, changes));
});

/** Returns a change as a sentence about `subject`, without a full stop. */
export function timedChangeText(change: TimedChange, subject: string): string {
  const where = listText(change.nodes);
  const effects = {
    start: `start ${subject} on ${where}`,
    stop: `stop ${subject} on all nodes`,
    move: `make ${subject} run on ${where}`,
    role: where === "" ? `leave ${subject} without a primary` : `promote ${subject} on ${where}`,
  };
  return `the rule about time in ${listText(change.owners)} will ${effects[change.effect]} at ${change.when}`;
}
