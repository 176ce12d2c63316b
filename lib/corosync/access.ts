/** Decides who may connect: root, and the users and groups that the configuration map names (SERVICES.md "Access"). */
import type { Account } from "../base/account.ts";
import type { ConfigurationMap } from "./cmap/map.ts";

/** Returns whether a process with this user and group id may be a client. */
export function mayConnect(map: ConfigurationMap, uid: number, gid: number): boolean {
  return uid === 0 || gid === 0 || isNamed(map, "uid", uid) || isNamed(map, "gid", gid);
}

/**
 * Returns whether this user may connect, by id or name, and by any of its groups.
 * Differs: the original checks only the group that the process runs with, so a newly added group member is refused.
 */
export function mayAccountConnect(map: ConfigurationMap, { uid, name, groups }: Account): boolean {
  return (
    [uid, name].some((word) => isNamed(map, "uid", word)) ||
    groups.some((group) => isNamed(map, "gid", group.gid) || isNamed(map, "gid", group.name))
  );
}

function isNamed(map: ConfigurationMap, kind: "uid" | "gid", word: number | string): boolean {
  // A user name made of digits must not match another user's id.
  if (typeof word === "string" && /^\d+$/.test(word)) return false;
  return [`uidgid.${kind}.${word}`, `uidgid.config.${kind}.${word}`].some((key) => {
    const item = map.get(key);
    return item?.type === "u8" && item.value === 1;
  });
}
