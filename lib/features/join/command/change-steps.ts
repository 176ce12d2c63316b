/**
 * Decides the next step of a change of the ring from what the nodes say, and from nothing else (CHANGES.md). So it does not matter who
 * asks, nor where an earlier attempt ended.
 */
import {
  type ChangeState,
  hasBegun,
  isSameConf,
  type RingChange,
} from "../../../wire/ring-change.ts";

const BACK = "-back";

export type RingChangeStep =
  /** Another lead has begun to take it back. */
  | { readonly kind: "take-back" }
  /** A node has no note of it, so it cannot have been decided. */
  | { readonly kind: "drop" }
  /** Only these nodes know whether it has been decided. */
  | { readonly kind: "wait"; readonly silent: readonly string[] }
  /** All nodes have the new key beside the old one, but some corosync has not loaded it. */
  | { readonly kind: "hold" }
  /** All nodes are ready, and none has begun. */
  | { readonly kind: "decide" }
  /** One node has the new file, so all get it. */
  | { readonly kind: "apply" }
  | { readonly kind: "reload" }
  /** All nodes that answer use it. `isConfirmed`: one has seen the end already. */
  | { readonly kind: "in-use"; readonly isConfirmed: boolean };

/** @param answers by name, of those nodes of the change that have answered */
export function nextChangeStep(
  change: RingChange,
  answers: ReadonlyMap<string, ChangeState>,
): RingChangeStep {
  const { id, nodes, before, after, key } = change;
  const states = [...answers.values()];
  if (states.some(({ pending }) => pending?.id === `${id}${BACK}`)) return { kind: "take-back" };
  const isApplied = ({ text, keys }: ChangeState): boolean =>
    key === undefined ? isSameConf(text, after) : keys.onDisk === key;
  const isStaged = ({ pending, text, keys }: ChangeState): boolean =>
    pending?.id === id && (key === undefined ? isSameConf(text, before) : keys.staged === key);
  const isUsed = ({ isInUse, keys }: ChangeState): boolean =>
    key === undefined ? isInUse : keys.inUse === key;
  if (!states.some((state) => hasBegun(change, state))) {
    if (!states.every(isStaged)) return { kind: "drop" };
    const silent = nodes.filter((name) => !answers.has(name));
    if (silent.length > 0) return { kind: "wait", silent };
    const isHeld = key === undefined || states.every(({ keys }) => keys.held === key);
    return { kind: isHeld ? "decide" : "hold" };
  }
  if (states.some((state) => isStaged(state) && !isApplied(state))) return { kind: "apply" };
  const applied = states.filter(isApplied);
  if (!applied.every(isUsed)) return { kind: "reload" };
  return { kind: "in-use", isConfirmed: applied.some(({ pending }) => pending?.id !== id) };
}

export const isReversal = ({ id }: RingChange): boolean => id.endsWith(BACK);

/** Returns the change that takes this one back; undefined for one that takes another back itself, and for a key. */
export function reversed(change: RingChange): RingChange | undefined {
  const { id, what, nodes, before, after, key, adds } = change;
  if (key !== undefined || isReversal(change)) return undefined;
  return {
    id: `${id}${BACK}`,
    what: `taking back ${what}`,
    nodes,
    before: after,
    after: before,
    // The new node may arrive at the last moment.
    ...(adds !== undefined && { removes: adds }),
  };
}
