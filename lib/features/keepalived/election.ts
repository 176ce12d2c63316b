/** Expresses keepalived's election of a holder in scores, rules and stickiness. */
import type { TrackedCheck } from "./commands.ts";
import { OWNER_PRIORITY, type VrrpInstance } from "./instances.ts";
import type { ImportRemarks } from "./remarks.ts";

/** One host in the election. */
interface Rival {
  readonly instance: VrrpInstance;
  /** Its priority while all its checks are favourable. */
  readonly best: number;
  readonly worst: number;
  /** What each check alone can cost it, with the expression that is true then. */
  readonly losses: readonly { readonly id: string; readonly when: string; readonly loss: number }[];
}

export interface HolderElection {
  readonly stickiness: number;
  /** What follows the resource in each location, after the end of its id. */
  readonly locations: readonly (readonly [name: string, text: string])[];
  /** Whether a rule needs the attribute that marks the holder. */
  readonly readsHolder: boolean;
}

interface Ballot {
  readonly holder: string;
  /** Whether the only file stands for those of all nodes. */
  readonly isForAll: boolean;
  /** The score for one step of priority. It must outweigh a stickiness of 1 for each part. */
  readonly step: number;
  idOf(check: TrackedCheck): string;
}

/** Outweighs all priorities and weights. */
const KEEPS = 1000;

const limited = (priority: number): number => Math.min(Math.max(priority, 1), OWNER_PRIORITY - 1);
const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

function rivalOf(instance: VrrpInstance, { idOf }: Ballot): Rival {
  const { priority, checks } = instance;
  const isOwner = priority === OWNER_PRIORITY;
  const gains = checks.map(({ weight, isReversed }) => Math.max(0, isReversed ? -weight : weight));
  const top = priority + sum(gains);
  const best = isOwner ? priority : limited(top);
  const losses = checks.flatMap((check) => {
    const { weight, isReversed } = check;
    const loss = weight === 0 ? Infinity : isOwner ? 0 : best - limited(top - Math.abs(weight));
    // Also true before the first result, so that a node does not attract the addresses too early.
    const when = `${idOf(check)} ne ${isReversed ? 0 : 1}`;
    return loss > 0 ? { id: idOf(check), when, loss } : [];
  });
  const worst = best - sum(losses.map(({ loss }) => loss).filter(Number.isFinite));
  return { instance, best, worst, losses };
}

function lossRules(rivals: readonly Rival[], step: number): HolderElection["locations"] {
  const all = rivals.flatMap(({ instance: { host }, losses }) =>
    losses.map(({ id, when, loss }) => {
      const rule = `rule -${Number.isFinite(loss) ? loss * step : "inf"}: ${when}`;
      return { host, id, rule };
    }),
  );
  return [...Map.groupBy(all, ({ rule }) => rule)].flatMap(([rule, some]) =>
    some.length === rivals.length
      ? some.slice(0, 1).map(({ id }) => [`by-${id}`, rule] as const)
      : some.map(({ id, host }) => [`by-${id}-${host}`, `${rule} and #uname eq ${host}`] as const),
  );
}

/** @param instances one for each host, with all checks of the service there */
export function electionOf(
  instances: readonly VrrpInstance[],
  ballot: Ballot,
  remarks: ImportRemarks,
): HolderElection {
  const { holder, step, isForAll } = ballot;
  const rivals = instances.map((instance) => rivalOf(instance, ballot));
  const say = ({ instance }: Rival, text: string): void =>
    remarks.add(instance.entry, `${instance.name}: ${text}`);
  const above = (one: Rival): readonly Rival[] =>
    rivals.filter((other) => (other !== one || isForAll) && other.best > one.worst);
  const yielding = rivals.filter((one) => above(one).some(({ instance }) => instance.preempts));
  const keeping = rivals.filter((one) => above(one).some(({ instance }) => !instance.preempts));
  const canSwap = yielding.some((one) => above(one).some(({ worst }) => worst <= one.best));
  for (const one of rivals) {
    if (!canSwap && one.instance.checks.some(({ weight }) => weight !== 0)) {
      say(one, "as in keepalived, no check with a weight can ever move the addresses");
    }
    if (one.worst < 1) say(one, "the weights of failed checks add up without keepalived's limit");
    if (rivals.some((other) => other !== one && other.best === one.best)) {
      say(one, "of nodes with the same priority, the cluster chooses, whatever their addresses");
    }
    if (keeping.includes(one) && yielding.includes(one)) {
      say(one, "nodes with nopreempt can take the addresses from this one, as the others can");
    }
  }
  // A negative score would ban a node.
  const lift = Math.max(0, ...rivals.map(({ worst }) => 1 - worst));
  const kept = yielding.length === 0 ? [] : keeping.filter((one) => !yielding.includes(one));
  const isSteady = rivals.every(({ losses }) => losses.length === 0);
  // On a tie the holder stays. Where only a fixed order counts, no stickiness says that more clearly.
  const stickiness = yielding.length === 0 ? KEEPS * step : isSteady ? 0 : 1;
  const locations: HolderElection["locations"] = [
    ...rivals.map(({ instance: { host }, best }) => {
      const score = (best + lift) * step;
      const text = isForAll ? `rule ${score}: defined #uname` : `${score}: ${host}`;
      return [`on-${host}`, text] as const;
    }),
    ...lossRules(rivals, step),
    ...kept.map(({ instance: { host } }) => {
      const rule = `rule ${KEEPS * step}: ${holder} eq 1 and #uname eq ${host}`;
      return [`stays-on-${host}`, rule] as const;
    }),
  ];
  return { stickiness, locations, readsHolder: kept.length > 0 };
}
