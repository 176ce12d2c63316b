/**
 * One side of a comparison: a stack on a system. Every run is stored, by system, build, agents and scenario. So a batch that was
 * interrupted goes on where it was, and a new build needs only its own lab.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { DebianRelease } from "../package/debian.ts";
import { AGENTS, Cluster, FIRST_CIB, namesIn, type Setup, textOf } from "./cluster.ts";
import { factsOf, type Run } from "./facts.ts";
import { play } from "./play.ts";
import { type Scenario, scenarioText } from "./scenario.ts";
import { systemFor } from "./systems.ts";

const STORE = "/var/cache/quorate-compare";

const digestOf = (data: string | Uint8Array): string => Bun.hash(data).toString(36);

export class Side {
  private cluster: Cluster | undefined;
  private readonly setup: Setup;
  private readonly folder: string;

  /** @param program a build of Quorate; undefined for the original */
  constructor(release: DebianRelease, program: string | undefined) {
    const system = systemFor(release, program === undefined ? "original" : "quorate");
    this.setup = { system, ...(program === undefined ? {} : { program }) };
    const agents = readdirSync(AGENTS, { recursive: true, encoding: "utf8" })
      .sort()
      .map((path) => textOf(join(AGENTS, path)));
    const build = program === undefined ? [] : [digestOf(readFileSync(program))];
    this.folder = join(STORE, [basename(system), digestOf(agents + FIRST_CIB), ...build].join("-"));
  }

  get name(): string {
    return this.setup.program === undefined ? "original" : "quorate";
  }

  private folderOf(scenario: Scenario): string {
    return join(this.folder, digestOf(scenarioText(scenario)));
  }

  private filesOf(scenario: Scenario): readonly string[] {
    const folder = this.folderOf(scenario);
    return namesIn(folder).flatMap((name) => (name.endsWith(".json") ? join(folder, name) : []));
  }

  count(scenario: Scenario): number {
    return this.filesOf(scenario).length;
  }

  /** Returns the stored runs of a scenario, the oldest first. */
  runs(scenario: Scenario): readonly Run[] {
    return this.filesOf(scenario).map((file) => factsOf(scenario, JSON.parse(textOf(file))));
  }

  /** Plays a scenario once more, and stores the run. The lab is started if necessary, and stays. */
  async play(scenario: Scenario): Promise<void> {
    this.cluster ??= await Cluster.open(`${this.name}${process.pid}`, this.setup);
    const looks = await play(this.cluster, scenario);
    const file = join(this.folderOf(scenario), String(Date.now()));
    mkdirSync(this.folderOf(scenario), { recursive: true });
    writeFileSync(file, JSON.stringify(looks));
    renameSync(file, `${file}.json`);
  }

  close(): void {
    this.cluster?.close();
    this.cluster = undefined;
  }
}
