/** The files that other hosts ask this one to read or change. A worker does that, one after the other, so that only the answer waits for the disk. */
import { mkdtempSync, readdirSync, readFileSync, rmdirSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { isRejection } from "../../base/error.ts";
import { formatOfJson, whyNewerFile } from "../../base/formats.ts";
import { inputs } from "../../base/input-kinds.ts";
import { parseJson } from "../../base/json.ts";
import { encodeText } from "../../base/text-bytes.ts";
import { unitsWithGuards } from "../../host/agents/unit-files.ts";
import { healthFiles } from "../../host/host-health.ts";
import {
  deleteSecret,
  newerSecret,
  restoreSecret,
  secretFiles,
  writeSecret,
} from "../../host/secrets.ts";
import { type GuardTexts, guardPath } from "../../pacemaker/systemd/guard.ts";
import {
  makeFolder,
  readTextFile,
  readWhole,
  whyIrreplaceable,
  writeDurably,
  writeNamedFile,
} from "../../runtime/disk.ts";
import { openWorker } from "../../runtime/worker.ts";
import type { StandbyResult } from "../../wire/standby-facts.ts";

/** Returns the files of this host in a folder of crm_report, by name, as JSON. */
function readReport(folder: string): string {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  const files = names.filter((n) => n.includes("/") && statSync(join(folder, n)).isFile());
  const texts = files.map((n) => [
    n.slice(n.indexOf("/") + 1),
    readFileSync(join(folder, n), "utf8"),
  ]);
  return JSON.stringify(Object.fromEntries(texts));
}

/** Gives exactly these units a guard. */
function writeGuards(guards: GuardTexts): void {
  const present = unitsWithGuards();
  for (const path of present.filter((unit) => !guards.has(unit)).map(guardPath)) {
    rmSync(path);
    if (readdirSync(dirname(path)).length === 0) rmdirSync(dirname(path));
  }
  for (const [unit, text] of guards) {
    const path = guardPath(unit);
    makeFolder(dirname(path));
    const failure = writeNamedFile(path, encodeText(text), 0o644);
    if (failure !== undefined) throw new Error(failure.text);
  }
}

/** Replaces the result of `quorate check standby`, unless a newer version has written it. Returns why it has not. */
function writeStandbyResult(path: string, result: StandbyResult): string | undefined {
  const old = readWhole(path, inputs.other);
  const mark = old === undefined || isRejection(old) ? undefined : formatOfJson(parseJson(old));
  return (
    whyNewerFile("standbyResult", mark, path) ??
    writeNamedFile(path, encodeText(JSON.stringify(result)), 0o644)?.text
  );
}

const tasks = {
  writeStandbyResult,
  unitsWithGuards,
  writeGuards,
  readTextFile,
  healthFiles,
  readReport,
  whyIrreplaceable,
  writeDurably,
  writeNamedFile,
  newerSecret,
  writeSecret,
  deleteSecret,
  secretFiles,
  restoreSecret,
  makeTemporaryFolder: (prefix: string): string => mkdtempSync(prefix),
  removeFolder: (path: string): void => rmSync(path, { recursive: true, force: true }),
};
type Tasks = typeof tasks;

interface FileTask {
  readonly name: keyof Tasks;
  readonly words: readonly unknown[];
}

/** The worker's side. */
export function useFiles({ name, words }: FileTask): unknown {
  return Reflect.apply(tasks[name], undefined, words);
}

const worker = openWorker<FileTask, unknown>("cmd/host-worker.ts");

/** Calls the function with this name in the worker. Rejects if it throws. */
export function inBackground<Name extends keyof Tasks>(
  name: Name,
  ...words: Parameters<Tasks[Name]>
): Promise<ReturnType<Tasks[Name]>> {
  return worker.run({ name, words }) as Promise<ReturnType<Tasks[Name]>>;
}
