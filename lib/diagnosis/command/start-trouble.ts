/** Finds out why the cluster does not run on this host, from corosync's own test of its files, from systemd, and from the logs. */

import { isRejection } from "../../base/error.ts";
import { inputs } from "../../base/input-kinds.ts";
import { maskValues } from "../../base/secrets.ts";
import type { Session } from "../../cli/tool.ts";
import { type CorosyncConfig, readConfig } from "../../corosync/conf/config.ts";
import { confPath } from "../../corosync/conf/path.ts";
import { isTemporary } from "../../corosync/local-node.ts";
import { loadConfiguration, lookUpLocalNode } from "../../corosync/system/configuration.ts";
import { isUnitUsable, unitFile } from "../../host/agents/unit-files.ts";
import { queuedJob } from "../../host/evidence/jobs.ts";
import { journalLines, unitWords } from "../../host/evidence/journal.ts";
import { logFileEnds } from "../../host/host-log.ts";
import { allSecrets } from "../../host/secrets.ts";
import { isBehindOthers } from "../../pacemaker/systemd/jobs.ts";
import { readTextFile, readWhole } from "../../runtime/disk.ts";
import { nodeFs } from "../../runtime/engine/builtin.ts";
import { COROSYNC_PID_FILE, PACEMAKERD_PID_FILE, pidOfDaemon } from "../../runtime/pidfile.ts";
import { hasSystemd } from "../../runtime/systemd.ts";
import type { StartTrouble } from "../findings/not-running.ts";

const SYSTEMD_MS = 2000;
const LOOKUP_MS = 2000;
/** The journal gets a line a moment after the file does. */
const JOURNAL_LAG_MS = 1000;
const JOURNAL_LINES = 30;
/** Corosync's unit requires this one. */
const SBD_UNIT = "quorate-sbd";
const IN_ORDER = /Corosync Cluster Engine exiting normally|Stopped while waiting for an address/;
/** Lines of corosync name their subsystem. In the legacy form, the manager writes into the same file. */
const OF_COROSYNC = /\[[A-Z]{2,6} *\]|\[pcmk +\]/;
const OF_MANAGER = /pacemaker/;
const STARTING = /Corosync Cluster Engine .*(starting up|started and ready)/;
const ERROR = /\b(error|crit|ERROR|CRIT)\b/;
/** The time at the beginning of a line, up to its seconds. */
const STAMP = /^\w{3} +\d+ \d\d:\d\d:\d\d/;
/** The key is named as in corosync/system/key-file.ts. */
const isAboutKey = (text: string, { totem }: CorosyncConfig): boolean =>
  text.includes(totem.keyfile);

const changedAt = (path: string): number => nodeFs().statSync(path).mtimeMs;

/** Returns what `corosync -t` objects to. */
async function fileTrouble(
  session: Session,
  file: string,
  config: CorosyncConfig | undefined,
): Promise<StartTrouble | undefined> {
  const loaded = await loadConfiguration(file);
  if (!("config" in loaded)) {
    const text = (config === undefined ? loaded[0] : loaded.at(-1)) ?? "";
    if (config === undefined || !isAboutKey(text, config)) return { kind: "file", text };
    const key = config.totem.keyfile;
    const other = config.nodes.find(
      ({ name = session.hostName }) => name !== session.hostName,
    )?.name;
    if (!session.exists(key)) return { kind: "key", text, file: key, from: other };
    // Other users must not be able to read the key.
    const read = readWhole(key, inputs.ringKey);
    if (!(isRejection(read) && read.code === "EACCES"))
      return { kind: "key", text, file: key, from: undefined };
  }
  const place = config && (await lookUpLocalNode(config, LOOKUP_MS));
  if (place === undefined || !isRejection(place)) return undefined;
  return { kind: isTemporary(place) ? "address" : "file", text: place.text };
}

/** Returns how a unit has failed; undefined if it has not, or if systemd does not say. */
async function failureOf(unit: string): Promise<string | undefined> {
  const words = hasSystemd()
    ? await unitWords(`${unit}.service`, "Result", SYSTEMD_MS).catch(() => undefined)
    : undefined;
  return words?.find((word) => word !== "success" && word !== "exec-condition");
}

interface Log {
  readonly lines: readonly string[];
  /** The time of the last line; 0 if there is none. */
  readonly at: number;
}

/** Returns some lines of the log files that were written since corosync's last start. */
function logInFiles(file: string, isWanted: (line: string) => boolean, since = 0): Log {
  try {
    const logs = logFileEnds(file).flatMap(({ path, text }) => {
      const [all, at] = [text.split("\n"), changedAt(path)];
      const lines = all
        .slice(all.findLastIndex((line) => STARTING.test(line)) + 1)
        .filter(isWanted);
      return at < since || lines.length === 0 ? [] : { lines, at };
    });
    return {
      lines: logs.flatMap(({ lines }) => lines),
      at: Math.max(0, ...logs.map(({ at }) => at)),
    };
  } catch {
    // This user cannot read them.
    return { lines: [], at: 0 };
  }
}

async function logInJournal(identifier: string, since = 0): Promise<Log> {
  const question = {
    by: "identifier",
    names: [identifier],
    since,
    mostLines: JOURNAL_LINES,
  } as const;
  const found = hasSystemd() ? await journalLines(question, SYSTEMD_MS).catch(() => []) : [];
  const secrets = allSecrets();
  const lines = (found ?? []).map(({ text }) => maskValues(text, secrets).trim());
  return { lines, at: found?.at(-1)?.at ?? 0 };
}

/** Returns the error with which a log ends. A few lines of the same second can follow it. */
function lastError(lines: readonly string[]): string | undefined {
  const stamp = STAMP.exec(lines.at(-1) ?? "")?.[0];
  const last =
    stamp === undefined ? lines.slice(-1) : lines.filter((line) => line.startsWith(stamp));
  return last.findLast((line) => ERROR.test(line));
}

async function corosyncEnd(
  file: string,
  config: CorosyncConfig | undefined,
): Promise<StartTrouble> {
  const isOwn = (line: string): boolean => line.includes("corosync") && OF_COROSYNC.test(line);
  const written = config?.logging.to_logfile ? logInFiles(file, isOwn) : undefined;
  const result = await failureOf("corosync");
  const journal = await logInJournal("corosync");
  // A start can fail before it opens its file, which then ends with an earlier run.
  const { lines } = written && journal.at <= written.at + JOURNAL_LAG_MS ? written : journal;
  const error = lastError(lines.filter((line) => !line.includes("[pcmk")));
  const text = error ?? lines.at(-1);
  const isInOrder = text === undefined || IN_ORDER.test(text);
  if (result === undefined && isInOrder) return { kind: "stopped", text };
  return {
    kind: "ended",
    service: "corosync",
    result,
    text: isInOrder ? undefined : text,
    isError: error !== undefined,
  };
}

async function managerEnd(file: string): Promise<StartTrouble> {
  if (pidOfDaemon(PACEMAKERD_PID_FILE) !== undefined) return { kind: "starting" };
  // An earlier end has followed from that of corosync.
  const since = changedAt(COROSYNC_PID_FILE);
  const written = logInFiles(
    file,
    (line) => OF_MANAGER.test(line) && !OF_COROSYNC.test(line),
    since,
  );
  const result = await failureOf("pacemaker");
  const journal = result === undefined ? undefined : await logInJournal("pacemakerd", since);
  const text = lastError(written.lines) ?? journal?.lines.at(-1);
  return text === undefined
    ? { kind: "no-manager" }
    : { kind: "ended", service: "pacemaker", result, text, isError: true };
}

async function ringEnd(file: string, config: CorosyncConfig | undefined): Promise<StartTrouble> {
  const result = await failureOf(SBD_UNIT);
  if (result === undefined) return await corosyncEnd(file, config);
  return { kind: "ended", service: "sbd", result, text: (await logInJournal("sbd")).lines.at(-1) };
}

/** Returns the first obstacle on the way of a start; undefined if this host has no corosync.conf. */
export async function startTrouble(session: Session): Promise<StartTrouble | undefined> {
  const file = confPath(session.env);
  const text = readTextFile(file, inputs.corosyncConf);
  if (text === undefined) return undefined;
  const { config } = readConfig(text, file);
  const isRunning = pidOfDaemon(COROSYNC_PID_FILE) !== undefined;
  // With `ver: 0`, corosync starts the manager itself if its unit is masked.
  const units = isRunning
    ? config?.pacemaker?.version === 0
      ? []
      : ["pacemaker"]
    : ["corosync", SBD_UNIT];
  const masked = units
    .map((name) => `${name}.service`)
    .find((unit) => unitFile(unit) && !isUnitUsable(unit));
  if (masked !== undefined)
    return { kind: "masked", unit: masked, isRuntime: unitFile(masked)!.startsWith("/run/") };
  const ofFiles = await fileTrouble(session, file, config);
  if (ofFiles !== undefined && (!isRunning || ofFiles.kind === "address")) return ofFiles;
  const [end, job] = await Promise.all([
    isRunning ? managerEnd(file) : ringEnd(file, config),
    queuedJob(isRunning ? "pacemaker.service" : "corosync.service"),
  ]);
  if (job === undefined || job.type === "stop") return end;
  // While systemd tries a daemon again and again, the error with which it ends says more than the job.
  const isTelling = end.kind === "starting" || (end.kind === "ended" && end.isError === true);
  return isTelling && !isBehindOthers(job) ? end : { kind: "queued", job };
}
