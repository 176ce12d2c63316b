/** Puts the findings of a cluster in trouble into the order of a diagnosis: the causes, what only follows from them, and standing advice. */
import type { CheckFinding } from "../../findings/finding.ts";
import { constraintScore, explain, resourcesNamed } from "../../pacemaker/explain/explain.ts";
import type { Obstacle } from "../../pacemaker/explain/explanation.ts";
import { obstacleText, type Wording } from "../../pacemaker/render/causes.ts";
import type { Schedule } from "../../pacemaker/scheduler/schedule.ts";
import { leavesOf, rootOf, withoutInstance } from "../../pacemaker/status/tree.ts";

export interface Trouble {
  readonly finding: CheckFinding;
  /** What keeps its resource from running, where no other finding says that. */
  readonly obstacle?: string | undefined;
  readonly followers: readonly CheckFinding[];
}

export interface Diagnosis {
  /** The most likely cause comes first. Empty if there is no trouble. */
  readonly troubles: readonly Trouble[];
  readonly advice: readonly CheckFinding[];
}

/** These are as true of a cluster that works. */
const STANDING =
  /^(fencing-disabled|ring-not-encrypted|single-link|cluster-not-at-boot|program-replaced|plain-password|short-timeouts|no-(promoted-)?monitor|no-(stickiness|migration-threshold|failure-timeout)|not-checked|takeover-unknown)$/;
const IDLE = /^(not-running|no-primary|resource-blocked)$/;
const FAILED = /^(resource|probe)-failed$/;
const APART =
  /^(cluster-not-running|no-quorum|node-(offline|unclean)|hold-(unseen|isolated|round))$/;

/** By obstacle, the findings that report it. */
const REPORTED_BY: Readonly<Partial<Record<Obstacle["kind"], RegExp>>> = {
  "no-quorum": /^no-quorum$/,
  "not-fenced": /^(hold-fencing|node-unclean)$/,
  "no-fencing": /^no-fence-device$/,
  "stop-all": /^all-resources-stopped$/,
  maintenance: /-in-maintenance$/,
};

const sharesSubject = (finding: CheckFinding, names: ReadonlySet<string>): boolean =>
  finding.subjects.some((name) => names.has(name));

/** Returns the finding from which an idle resource follows; otherwise its obstacle. */
function reasonOfIdle(
  idle: CheckFinding,
  all: readonly CheckFinding[],
  plan: Schedule,
  wording: Wording,
): CheckFinding | string | undefined {
  const explanations = explain(plan, idle.subjects[0] ?? "");
  const own = explanations.find(({ obstacles }) => obstacles.length > 0) ?? explanations[0];
  const [first] = own?.obstacles ?? [];
  const root = first?.kind === "needs" ? first.because[0] : first;
  const needed = first?.kind === "needs" ? first.chain.at(-1) : undefined;
  const parts = needed === undefined ? explanations : explain(plan, needed);
  const names = new Set(parts.map(({ resource }) => withoutInstance(resource)));
  const pattern = root?.kind === "held-back" ? RegExp(`^hold-${root.reason}$`) : undefined;
  const reporting = pattern ?? (root && REPORTED_BY[root.kind]);
  const isFailure = ({ id, subjects }: CheckFinding): boolean =>
    FAILED.test(id) && names.has(withoutInstance(subjects[0] ?? ""));
  const isNeeded = ({ id, subjects: [name = ""] }: CheckFinding): boolean =>
    IDLE.test(id) &&
    resourcesNamed(plan.status, name).some((leaf) => leaf.id === parts[0]?.resource);
  const others = all.filter((one) => one !== idle);
  // A replica that has once failed is seldom why none is promoted.
  const mayFollowFailure = root?.kind !== "not-promoted" && root?.kind !== "target-role";
  return (
    others.find(({ id }) => reporting?.test(id)) ??
    (mayFollowFailure ? others.find(isFailure) : undefined) ??
    (needed === undefined ? undefined : others.find(isNeeded)) ??
    (first && obstacleText(first, wording))
  );
}

/** Returns the finding from which one about nodes, or about the next loss, follows. */
function leaderOf(finding: CheckFinding, all: readonly CheckFinding[]): CheckFinding | undefined {
  const { id, what } = finding;
  if (id === "node-offline" || id === "hold-unseen") return all.find((o) => o.id === "no-quorum");
  if (id !== "no-takeover") return undefined;
  const words = new Set(what.split(/: (.*)/s)[1]?.split(/[^\w.-]+/));
  return all.find(({ id: other, subjects: [main = ""] }) =>
    FAILED.test(other) ? finding.subjects.includes(main) : APART.test(other) && words.has(main),
  );
}

/** Returns the resources that are in trouble, with all that they are part of. */
function troubledNames(state: readonly CheckFinding[], plan?: Schedule): ReadonlySet<string> {
  const named = new Set(
    state.flatMap(({ id, subjects }) => (APART.test(id) ? [] : subjects.slice(0, 1))),
  );
  const leaves = plan?.status.resources.flatMap((one) => leavesOf(one)) ?? [];
  const lines = leaves.map((leaf) => [leaf.name, leaf.parent?.name ?? "", rootOf(leaf).name]);
  return new Set([...named, ...lines.filter((line) => line.some((one) => named.has(one))).flat()]);
}

type Reasons = ReadonlyMap<CheckFinding, CheckFinding | string | undefined>;

/** Follows the reasons to their end. Findings that follow from each other stand for themselves. */
function firstCause(finding: CheckFinding, reasons: Reasons): CheckFinding {
  const seen = new Set<CheckFinding>();
  for (let at = finding; !seen.has(at); ) {
    seen.add(at);
    const reason = reasons.get(at);
    if (typeof reason !== "object") return at;
    at = reason;
  }
  return finding;
}

/** More would cost time, and nobody reads them on one screen. */
const MOST_EXPLAINED = 50;

/** @param planOf returns the schedule with its causes; undefined if the cluster does not run here */
export function diagnose(
  all: readonly CheckFinding[],
  planOf: () => Schedule | undefined,
  formatTime: Wording["formatTime"],
): Diagnosis {
  const state = all.filter(({ topic, level }) => topic === "state" && level !== "notice");
  if (state.length === 0) return { troubles: [], advice: all };
  const idle = state.filter(({ id }) => IDLE.test(id));
  const plan = planOf();
  const reasons = new Map<CheckFinding, CheckFinding | string | undefined>(
    state.map((one) => [one, leaderOf(one, state)]),
  );
  if (plan !== undefined) {
    const wording = { scoreOf: (id: string) => constraintScore(plan.status, id), formatTime };
    for (const one of idle.slice(0, MOST_EXPLAINED))
      reasons.set(one, reasonOfIdle(one, all, plan, wording));
  }
  const names = troubledNames(state, plan);
  const isApart = state.some(({ id }) => APART.test(id));
  const isFencing = state.some(({ id }) => /^(hold-fencing|node-unclean)$/.test(id));
  const led = Map.groupBy(state, (one) => firstCause(one, reasons));
  /** Returns the place of a finding in the diagnosis; undefined for standing advice. */
  const rankOf = (one: CheckFinding): number | undefined => {
    const { id, topic, level } = one;
    if (state.includes(one) && !led.has(one)) return undefined;
    // A failure that has been recovered from explains nothing that is wrong now.
    if (FAILED.test(id) && led.has(one)) return led.get(one)!.some((o) => IDLE.test(o.id)) ? 0 : 4;
    if (id === "no-takeover" && led.has(one)) return 5;
    if (led.has(one)) return id === "hold-fencing" ? 0 : level === "error" ? 2 : 3;
    if (STANDING.test(id)) return undefined;
    if (level === "notice") return sharesSubject(one, names) ? 4.75 : undefined;
    if (topic === "ring" && isApart) return 1;
    if (topic === "fencing" && isFencing) return 2.5;
    return sharesSubject(one, names) ? 4.5 : level === "error" ? 6 : undefined;
  };
  const ranked = all.flatMap((finding) => {
    const [rank, reason] = [rankOf(finding), reasons.get(finding)];
    const followers = (led.get(finding) ?? []).filter((one) => one !== finding);
    const obstacle = typeof reason === "string" ? reason : undefined;
    return rank === undefined ? [] : { rank, finding, obstacle, followers };
  });
  const placed = new Set([...state, ...ranked.map(({ finding }) => finding)]);
  return {
    troubles: ranked.toSorted((a, b) => a.rank - b.rank),
    advice: all.filter((one) => !placed.has(one)),
  };
}
