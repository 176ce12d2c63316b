/**
 * What an administrator has asked of `quorate adopt`. Stand-ins keep it, also through a reboot, so a node that was away can return with
 * the other direction. Both directions are safe; all that matters is that the nodes agree, so the latest command counts.
 */
import type { AdoptionIntent, NodeReport } from "./model.ts";

/** Returns whether an instance gives up its direction for that of another. Only a stand-in does. */
export function mustFollow(one: NodeReport, other: NodeReport): boolean {
  if (one.goal === other.goal || one.isStandIn !== true) return false;
  if (other.isStandIn !== true) return true;
  const lead = (other.givenAt ?? 0) - (one.givenAt ?? 0);
  return lead > 0 || (lead === 0 && other.goal === "original");
}

/** Returns the intent with which a stand-in follows another instance. */
export function followedIntent(own: NodeReport, other: NodeReport): AdoptionIntent {
  const { goal, isRecovery, isForced = false } = other;
  return { goal, isRecovery, isForced, givenAt: Math.max(own.givenAt ?? 0, other.givenAt ?? 0) };
}

/** Returns the arguments of `quorate` for a stand-in. Without --yes, it can go on with a change, but not begin one. */
export function standInWords({
  goal,
  isRecovery,
  isForced,
  givenAt = 0,
}: AdoptionIntent): readonly string[] {
  return [
    "adopt",
    `--stand-in=${givenAt}`,
    ...(goal === "original" ? ["--back"] : []),
    ...(isRecovery ? ["--recover"] : []),
    ...(isForced === true ? ["--force"] : []),
  ];
}
