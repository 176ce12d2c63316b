/** The process that collects, stores and reads the evidence of failures. It is no daemon, so that a disk that hangs holds only it. */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import * as v from "valibot";
import { parseJson, texts } from "../../base/json.ts";
import { encodeText } from "../../base/text-bytes.ts";
import { withoutInstance } from "../../pacemaker/status/tree.ts";
import { epochMs } from "../../runtime/clock.ts";
import { writeNamedFile } from "../../runtime/disk.ts";
import { hasSystemd } from "../../runtime/systemd.ts";
import {
  type EvidenceAnswer,
  type EvidenceLine,
  type EvidenceQuestion,
  type KeptEvidence,
  keptEvidence,
  type WatchedService,
} from "../../wire/evidence.ts";
import { logFileOf } from "../manager-log.ts";
import { allSecrets } from "../secrets.ts";
import { pathsIn, pickedLines, shownLine, stemsOf } from "./lines.ts";
import { agentLines, fileLines, journalLines, unitWords } from "./logs.ts";
import { allProcesses, type HostProcess, hangingLines, tracesOf } from "./processes.ts";
import { EVIDENCE_FOLDER, type EvidenceTask, type FailedAction } from "./tasks.ts";

const MOST_FILES = 1000;
const LATELY_MS = 10 * 60_000;
/** What a service has said this long before a failure is what it says anyway. */
const USUAL_MS = 120_000;
const TRACES = "traces";

const storedTraces = v.object({ programs: texts, files: texts });

export class Collector {
  private processes: readonly HostProcess[] | undefined;

  constructor(private readonly folder = EVIDENCE_FOLDER) {}

  /** Returns the results in the order of the tasks; null for one that has failed. */
  async perform(tasks: readonly EvidenceTask[]): Promise<readonly unknown[]> {
    const results = await Promise.all(tasks.map((task) => this.one(task).catch(() => null)));
    if (tasks.some((task) => task.do === "keep" || task.do === "trace")) this.prune();
    return results;
  }

  private async one(task: EvidenceTask): Promise<unknown> {
    if (task.do === "tell") return await this.tell(task);
    const { service } = task;
    if (task.do === "keep")
      return this.store(service.resource, task.action, await this.ofFailure(service, task));
    this.processes ??= allProcesses();
    if (task.do === "look") return hangingLines(this.processes, service, task, epochMs());
    const traces = tracesOf(this.processes, service);
    return traces.programs.length > 0 && this.store(service.resource, TRACES, traces);
  }

  private async ofFailure(service: WatchedService, failure: FailedAction): Promise<KeptEvidence> {
    const { since, until, cause, hanging, printed } = failure;
    const written = printed.length > 0 ? [] : await this.written(service, since, cause);
    const secrets = [...service.secrets, ...allSecrets()];
    const lines = [...hanging, ...printed, ...pickedLines(written, since, until)];
    const isNew = (line: EvidenceLine): boolean => !cause.includes(line.text);
    return { at: until, lines: lines.map((line) => shownLine(line, secrets)).filter(isNew) };
  }

  /** Returns the lines in the service's own logs, and in the journal of what it needs. */
  private async written(
    { resource, agent, unit, paths }: WatchedService,
    since: number,
    cause = "",
  ): Promise<readonly EvidenceLine[]> {
    const stored = this.read(resource, TRACES);
    const { programs = [], files = [] } = v.is(storedTraces, stored) ? stored : {};
    const [needed = [], aliases = [], settings = []] = await Promise.all(
      ["Requires,Requisite,BindsTo,PartOf,ConsistsOf", "Names", "ExecStart,WorkingDirectory"].map(
        (properties) => (unit === undefined ? [] : unitWords(unit, properties)),
      ),
    );
    const places = [...paths, ...pathsIn(settings)];
    const names = [agent.replace(/.*\//, ""), ...aliases, ...programs];
    const stems = stemsOf(names, [...places, ...(paths.length > 0 ? pathsIn([cause]) : [])]);
    const units = needed.filter((name) => !/\.(slice|target)$/.test(name) && name !== "-.mount");
    // The journal of a unit itself is in its cause. The daemon of an agent has only its name there.
    const tags = unit === undefined ? stems.flatMap((stem) => [stem, `${stem}d`]) : [];
    const matches = [
      ...units.map((name) => `--unit=${name}`),
      ...tags.map((tag) => `--identifier=${tag}`),
    ];
    const found = await Promise.all([
      fileLines({ stems, paths: places, opened: files }, since),
      hasSystemd() ? journalLines(matches, since - USUAL_MS) : [],
    ]);
    return found.flat();
  }

  private async lately(service: WatchedService): Promise<KeptEvidence> {
    const [at, file] = [epochMs(), logFileOf(process.env)];
    const { agent, resource } = service;
    const since = at - LATELY_MS;
    const sources = await Promise.all([
      file === undefined
        ? journalLines([`--identifier=${agent}(${resource})`], since)
        : agentLines(file, resource),
      this.written(service, since),
    ]);
    // What still holds is said again and again, and the rest would only mislead.
    const newest = (lines: readonly EvidenceLine[]): readonly EvidenceLine[] => {
      const last = Math.max(since, ...lines.slice(-1).map((line) => line.at - USUAL_MS / 2));
      return pickedLines(lines, last, at).slice(-3);
    };
    const secrets = [...service.secrets, ...allSecrets()];
    return { at, lines: sources.flatMap(newest).map((line) => shownLine(line, secrets)) };
  }

  private async tell({ wanted }: EvidenceQuestion): Promise<EvidenceAnswer> {
    const found = wanted.map((one) => {
      if (!("actions" in one)) return this.lately(one);
      const kept = one.actions.map((action) => this.read(one.resource, action));
      const valid = kept.filter((each) => v.is(keptEvidence, each));
      return valid.toSorted((a, b) => b.at - a.at)[0] ?? null;
    });
    return { found: await Promise.all(found), now: epochMs() };
  }

  /** Instances of a clone swap their numbers. */
  private pathOf(resource: string, kind: string): string {
    return `${this.folder}/${encodeURIComponent(`${withoutInstance(resource)} ${kind}`)}.json`;
  }

  private read(resource: string, kind: string): unknown {
    try {
      return parseJson(readFileSync(this.pathOf(resource, kind), "utf8"));
    } catch {
      return undefined;
    }
  }

  private store(resource: string, kind: string, data: object): boolean {
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    const bytes = encodeText(JSON.stringify(data));
    return writeNamedFile(this.pathOf(resource, kind), bytes, 0o600) === undefined;
  }

  private prune(): void {
    try {
      const paths = readdirSync(this.folder).map((name) => `${this.folder}/${name}`);
      if (paths.length <= MOST_FILES) return;
      const files = paths.map((path) => ({ path, at: statSync(path).mtimeMs }));
      for (const { path } of files.toSorted((a, b) => b.at - a.at).slice(MOST_FILES)) rmSync(path);
    } catch {
      // Nothing was stored, or another collector is doing the same.
    }
  }
}
