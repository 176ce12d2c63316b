/**
 * Reads the logs of a service. Its user can put links among them, and root reads them, so no link is followed that root has not made.
 * A source that fails, or hangs on its disk, has said nothing.
 */
import { constants, type Stats } from "node:fs";
import { lstat, open, readdir, readlink, realpath } from "node:fs/promises";
import { dirname } from "node:path";
import { parseJson } from "../../base/json.ts";
import { sleepMs } from "../../runtime/clock.ts";
import { runProgram } from "../../runtime/spawn.ts";
import { zoneOffset } from "../../runtime/zone.ts";
import type { EvidenceLine } from "../../wire/evidence.ts";
import { datedLines } from "./lines.ts";

const SOURCE_MS = 2000;
const MOST_BYTES = 1024 * 1024;
const MOST_FILES = 20;
const MOST_ENTRIES = 2000;
const JOURNAL_LINES = 1000;
const LOG_FOLDER = "/var/log";
const LOG_NAME = /[._-](log|err|out)$|^(error|log)s?$/;
/** Access logs name visitors. The cluster's own logs are about all resources. */
const SKIPPED = /access|^\/var\/log\/(pacemaker|corosync|cluster|journal)\b/i;

const offsetAt = (ms: number): number => zoneOffset(Math.floor(ms / 1000));

function inTime<Item>(work: Promise<readonly Item[]>): Promise<readonly Item[]> {
  return Promise.race([work.catch(() => []), sleepMs(SOURCE_MS).then(() => [])]);
}

/** Returns where a path leads; undefined if another user than root has made a link on the way. */
export async function trustedPath(path: string): Promise<string | undefined> {
  const real = await realpath(path);
  for (let part = path; real !== path && part !== "/"; part = dirname(part)) {
    const found = await lstat(part);
    if (!found.isSymbolicLink()) continue;
    const next = new URL(await readlink(part), `file://${part}`).pathname;
    if (found.uid !== 0 || (await trustedPath(decodeURI(next))) === undefined) return undefined;
  }
  return real;
}

/** Returns the end of a file whose path has no link; undefined if it is no plain file with one name, or no text. */
export async function fileEnd(
  path: string,
  from: (file: Stats) => number,
): Promise<string | undefined> {
  const file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const found = await file.stat();
    const isSame = (await readlink(`/proc/self/fd/${file.fd}`)) === path;
    if (!found.isFile() || found.nlink !== 1 || !isSame) return undefined;
    const start = Math.max(0, from(found), found.size - MOST_BYTES);
    const bytes = Buffer.alloc(found.size - start);
    const { bytesRead } = await file.read(bytes, 0, bytes.length, start);
    const text = bytes.toString("utf8", 0, bytesRead);
    if (text.slice(-1000).includes("\0")) return undefined;
    // Half a line can have a password without the name that marks it.
    return start > Math.max(0, from(found)) ? text.slice(text.indexOf("\n") + 1 || Infinity) : text;
  } finally {
    await file.close();
  }
}

async function filesBelow(
  folder: string,
  depth: number,
  mayEnter: (name: string) => boolean,
): Promise<readonly string[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  const found = entries.slice(0, MOST_ENTRIES).map((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isFile()) return [path];
    const isEntered = entry.isDirectory() && depth > 0 && mayEnter(entry.name);
    return isEntered && !SKIPPED.test(path) ? filesBelow(path, depth - 1, mayEnter) : [];
  });
  return (await Promise.all(found)).flat();
}

/** Returns the logs that a parameter names, or that are in its folder or in one for logs below it. */
async function logsAt(given: string): Promise<readonly string[]> {
  const path = await trustedPath(given);
  if (path === undefined || /^\/(dev|proc|sys|tmp|var\/tmp|var\/log)?$/.test(path)) return [];
  const all = [path, ...(await filesBelow(path, 1, (name) => name.includes("log")))];
  return all.filter((one) => LOG_NAME.test(one.slice(one.lastIndexOf("/") + 1)));
}

/** Returns a file that a service has had open, and those to which its name may have rotated. */
async function likeOpened(path: string): Promise<readonly string[]> {
  const pattern = (name: string): string => name.replace(/\d+|Sun|Mon|Tue|Wed|Thu|Fri|Sat/g, "");
  const beside = await filesBelow(dirname(path), 0, () => false);
  return beside.filter((one) => pattern(one) === pattern(path));
}

async function namedLogs(stems: readonly string[]): Promise<readonly string[]> {
  const folder = await realpath(LOG_FOLDER);
  const isOwn = (path: string): boolean =>
    path
      .slice(folder.length)
      .toLowerCase()
      .split(/[^a-z]+/)
      .some((word) => stems.some((stem) => word.startsWith(stem)));
  return (await filesBelow(folder, 3, () => true)).filter(isOwn);
}

/** Where a service may write. */
export interface LogPlaces {
  readonly stems: readonly string[];
  readonly paths: readonly string[];
  readonly opened: readonly string[];
}

/** Returns the last lines of the service's files that have changed since a time. */
export async function fileLines(places: LogPlaces, since: number): Promise<EvidenceLine[]> {
  const searches = [
    ...places.opened.map(likeOpened),
    ...places.paths.map(logsAt),
    namedLogs(places.stems),
  ];
  const paths = new Set((await Promise.all(searches.map(inTime))).flat());
  const changes = [...paths]
    .filter((path) => !SKIPPED.test(path))
    .map((path) => inTime(lstat(path).then(({ mtimeMs }) => [{ path, mtimeMs }])));
  // The clock of file times is coarser.
  const changed = (await Promise.all(changes)).flat().filter(({ mtimeMs }) => mtimeMs > since - 50);
  const lines = changed
    .slice(0, MOST_FILES)
    .map(({ path, mtimeMs }) =>
      inTime(
        fileEnd(path, () => 0).then((text = "") =>
          datedLines(path, text, mtimeMs, offsetAt(mtimeMs)),
        ),
      ),
    );
  return (await Promise.all(lines)).flat();
}

/** Returns what an agent has written into the manager's log. */
export function agentLines(file: string, resource: string): Promise<readonly EvidenceLine[]> {
  const read = async (): Promise<readonly EvidenceLine[]> => {
    const [log = "", { mtimeMs }] = [
      await fileEnd(await realpath(file), () => 0),
      await lstat(file),
    ];
    return datedLines("agent", log, mtimeMs, offsetAt(mtimeMs)).flatMap((line) => {
      const [, name, text = ""] = /\(([^():\s]+)(?::\d+)?\)\[\d+\]:\s*(.*)/.exec(line.text) ?? [];
      return name === resource ? { ...line, text: text.replace(/^.*?(?=\b[A-Z]{4,}: )/, "") } : [];
    });
  };
  return inTime(read());
}

function outputLines(...argv: readonly string[]): Promise<readonly string[]> {
  const { done } = runProgram({ argv, timeoutMs: SOURCE_MS, outputBytes: 4 * MOST_BYTES });
  return inTime(done.then(({ stdout }) => stdout.split("\n")));
}

/** Returns the words in some properties of a unit. */
export async function unitWords(unit: string, properties: string): Promise<readonly string[]> {
  const show = ["show", "--value", `--property=${properties}`, "--", unit];
  const text = (await outputLines("systemctl", ...show)).join(" ");
  // systemctl doubles the backslashes in the names of mounts.
  return text.replaceAll("\\\\", "\\").match(/[^\s"]+/g) ?? [];
}

/** @param matches options of journalctl that select units, or else identifiers */
export async function journalLines(
  matches: readonly string[],
  since: number,
): Promise<readonly EvidenceLine[]> {
  if (matches.length === 0) return [];
  const fields = "--output-fields=MESSAGE,UNIT,_SYSTEMD_UNIT,SYSLOG_IDENTIFIER";
  const options = ["--quiet", "--output=json", fields, "--reverse", `--lines=${JOURNAL_LINES}`];
  const from = `--since=@${Math.floor(since / 1000)}`;
  const entries = await outputLines("journalctl", ...options, from, ...matches);
  return entries.toReversed().flatMap((json) => {
    const entry = (parseJson(json) ?? {}) as Readonly<Record<string, unknown>>;
    const { MESSAGE, UNIT, _SYSTEMD_UNIT, SYSLOG_IDENTIFIER, __REALTIME_TIMESTAMP } = entry;
    // A message with colours comes as bytes.
    const text = Array.isArray(MESSAGE) ? Buffer.from(MESSAGE).toString() : MESSAGE;
    if (typeof text !== "string") return [];
    const name = matches[0]?.startsWith("--unit") ? (UNIT ?? _SYSTEMD_UNIT) : SYSLOG_IDENTIFIER;
    const at = Math.floor(Number(__REALTIME_TIMESTAMP) / 1000);
    return { at, source: `journal of ${String(name)}`, text };
  });
}
