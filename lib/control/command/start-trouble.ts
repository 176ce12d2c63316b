/** Finds out why the cluster does not run on this host, from corosync's own test of its files, from systemd, and from the logs. */

import { isRejection } from "../../base/error.ts";
import { inputs } from "../../base/input-kinds.ts";
import type { Session } from "../../cli/tool.ts";
import { type CorosyncConfig, readConfig } from "../../corosync/conf/config.ts";
import { confPath } from "../../corosync/conf/path.ts";
import { isTemporary } from "../../corosync/local-node.ts";
import { loadConfiguration, lookUpLocalNode } from "../../daemon/corosync/configuration.ts";
import type { StartTrouble } from "../../findings/not-running.ts";
import { isUnitUsable, unitFile } from "../../host/agents/unit-files.ts";
import { journalLines, unitWords } from "../../host/evidence/journal.ts";
import { logFileParts } from "../../host/host-log.ts";
import { readTextFile, readWhole } from "../../runtime/disk.ts";
import { nodeFs } from "../../runtime/engine/builtin.ts";
import { COROSYNC_PID_FILE, pidOfDaemon } from "../../runtime/pidfile.ts";
import { hasSystemd } from "../../runtime/systemd.ts";

const SYSTEMD_MS = 2000;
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
/** The key is named as in daemon/corosync/sealing.ts. */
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
  const place = config && (await lookUpLocalNode(config));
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

/** Returns the lines of the log files that were written since corosync's last start. */
function linesInFiles(file: string, since = 0): readonly string[] {
  try {
    return logFileParts(file, {}).flatMap(({ path, text }) => {
      const lines = changedAt(path) < since ? [] : text.split("\n");
      return lines.slice(lines.findLastIndex((line) => STARTING.test(line)) + 1);
    });
  } catch {
    // This user cannot read them.
    return [];
  }
}

async function linesInJournal(identifier: string): Promise<readonly string[]> {
  const question = {
    by: "identifier",
    names: [identifier],
    since: 0,
    mostLines: JOURNAL_LINES,
  } as const;
  const lines = hasSystemd() ? await journalLines(question, SYSTEMD_MS).catch(() => []) : [];
  return (lines ?? []).map(({ text }) => text.trim());
}

/** Returns the error with which a log ends. A few lines of the same second can follow it. */
function lastError(lines: readonly string[]): string | undefined {
  const stamp = STAMP.exec(lines.at(-1) ?? "")?.[0];
  const last =
    stamp === undefined ? lines.slice(-1) : lines.filter((line) => line.startsWith(stamp));
  return last.findLast((line) => ERROR.test(line));
}

async function corosyncEnd(file: string): Promise<StartTrouble> {
  const written = linesInFiles(file).filter(
    (line) => line.includes("corosync") && OF_COROSYNC.test(line),
  );
  const result = await failureOf("corosync");
  const lines = written.length > 0 ? written : await linesInJournal("corosync");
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
  const result = await failureOf("pacemaker");
  const written = linesInFiles(file, changedAt(COROSYNC_PID_FILE)).filter(
    (line) => OF_MANAGER.test(line) && !OF_COROSYNC.test(line),
  );
  const text = lastError(written) ?? (result && (await linesInJournal("pacemakerd")).at(-1));
  return result === undefined && text === undefined
    ? { kind: "no-manager" }
    : { kind: "ended", service: "pacemaker", result, text, isError: true };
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
  if (masked !== undefined) return { kind: "masked", unit: masked };
  const ofFiles = await fileTrouble(session, file, config);
  if (isRunning) return ofFiles?.kind === "address" ? ofFiles : await managerEnd(file);
  if (ofFiles !== undefined) return ofFiles;
  const result = await failureOf(SBD_UNIT);
  if (result === undefined) return await corosyncEnd(file);
  return { kind: "ended", service: "sbd", result, text: (await linesInJournal("sbd")).at(-1) };
}
