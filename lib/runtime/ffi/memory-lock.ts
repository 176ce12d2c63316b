/**
 * Keeps a process in memory, so that a machine that is short of it does not have to read code or the heap from a disk before the token is
 * passed on or the watchdog is fed. The program's files are read in whole, since rare events need code that has never run. Other pages
 * are locked only once they have been used: JavaScriptCore reserves far more than it needs.
 */
import { type Pointer, read } from "bun:ffi";
import { readFileSync } from "node:fs";
import { openLibc } from "./libc.ts";
import { pageBytes } from "./memory.ts";

const libc = openLibc({
  mlock2: { args: ["u64", "u64", "u32"], returns: "i32" },
  mlockall: { args: ["i32"], returns: "i32" },
});

const MLOCK_ONFAULT = 1;
const MCL_CURRENT = 1;
const MCL_FUTURE = 2;
const MCL_ONFAULT = 4;
/** A line `from-to permissions offset device inode path`; a path that starts with a slash is a file. */
const MAPPING = /^([0-9a-f]+)-([0-9a-f]+) (\S+) \S+ \S+ [1-9]\d* +(\/\S.*)$/;

export interface FileMapping {
  readonly from: bigint;
  readonly bytes: bigint;
  readonly isWritable: boolean;
}

/**
 * Returns the mappings of programs and libraries in the text of /proc/self/maps. Shared mappings, such as the rings of
 * IPC clients in /dev/shm, are not part of the program, and neither are files without code, such as the archive of locales.
 */
export function programMappings(maps: string): readonly FileMapping[] {
  const all = maps.split("\n").map((line) => MAPPING.exec(line) ?? []);
  const programs = new Set(all.flatMap(([, , , rights, path]) => (rights === "r-xp" ? path : [])));
  return all.flatMap(([, from = "", to = "", rights = "", path = ""]) => {
    if (!/^r..p$/.test(rights) || !programs.has(path) || path.endsWith("(deleted)")) return [];
    const start = BigInt(`0x${from}`);
    return [{ from: start, bytes: BigInt(`0x${to}`) - start, isWritable: rights.includes("w") }];
  });
}

function lockMapping({ from, bytes, isWritable }: FileMapping): boolean {
  if (!isWritable) return libc.mlock2(from, bytes, 0) === 0;
  // The kernel would make a copy of each writable page. Pages that are only read stay shared with the other daemons.
  if (libc.mlock2(from, bytes, MLOCK_ONFAULT) !== 0) return false;
  const step = pageBytes();
  for (let at = 0; at < bytes; at += step) read.u8(Number(from) as Pointer, at);
  return true;
}

/** Locks the program's mappings. False if the system does not allow it. */
export function lockProgram(): boolean {
  return programMappings(readFileSync("/proc/self/maps", "utf8")).every(lockMapping);
}

/**
 * Locks the program, its heap and the stacks of all threads, also later ones. Freed pages then never return to the system, so this is for
 * small processes. False if the system does not allow it.
 */
export function lockProcess(): boolean {
  return libc.mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) === 0 && lockProgram();
}
