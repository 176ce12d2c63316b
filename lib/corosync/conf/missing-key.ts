/** Says how a host gets the key of its ring. */
import type { CorosyncConfig } from "./config.ts";

const KEY_ADVICE = {
  alone: "create it with corosync-keygen",
  new: "copy it from another node, as all nodes need the same; if none has a key yet, create the first with corosync-keygen",
  member: "copy it from another node, as all nodes need the same",
} as const;

/** "new" is a host that has never run in a ring. */
export type KeyNeed = keyof typeof KEY_ADVICE;

/** Says how to get a key. A new one would keep the host out of a cluster that has other nodes. */
export function missingKeyText(path: string, need: KeyNeed): string {
  return `the key file ${path} does not exist; ${KEY_ADVICE[need]}`;
}

/** Returns which advice fits this host. @param names lists a folder */
export function keyNeedOf(
  config: CorosyncConfig,
  names: (folder: string) => readonly string[],
): KeyNeed {
  if (config.nodes.length === 1) return "alone";
  return names(config.system.state_dir).some((name) => name.startsWith("ringid_"))
    ? "member"
    : "new";
}
