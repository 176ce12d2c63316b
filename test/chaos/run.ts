/**
 * A run of chaos consists of storms of faults. After each storm everything is repaired, and the cluster has to recover by
 * itself. The run ends when its time is over, or at the first violation, so that the hosts' logs end where something went
 * wrong.
 */

import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Prng } from "../../lib/base/prng.ts";
import { diskOf } from "../../lib/features/lab/boot.ts";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { allOnline, status } from "../e2e/cluster.ts";
import { OUTSIDE, until } from "../e2e/hosts.ts";
import { MAIN, Programs } from "../e2e/programs.ts";
import { LATEST_RELEASE } from "../releases/build.ts";
import { Changes } from "./changes.ts";
import { type Absence, Checker } from "./checker.ts";
import {
  drawFault,
  type Fault,
  mend,
  restartHost,
  type Scene,
  slowOperations,
  wideFaults,
} from "./faults.ts";
import { Marks } from "./marks.ts";
import { backUp, independentRecovery, solitaryFaults } from "./solitary.ts";
import { configure, expectedMarks, openStage, type Stage } from "./stage.ts";

export interface ChaosOptions {
  readonly name: string;
  readonly hosts: number;
  readonly seed: number;
  /** How long faults are injected. Setting up the cluster and the last repair take additional time. */
  readonly ms: number;
  /** Hosts are also upgraded and downgraded between the latest release and this tree. */
  readonly mixed?: boolean;
  /** More kinds of faults: `wideFaults` of faults.ts, and solitary.ts. */
  readonly wide?: boolean;
  /** There are also services with slow operations (slow.ts). */
  readonly slow?: boolean;
  /** Instead of storms, each of those is played once if its name matches. */
  readonly each?: RegExp;
  readonly say: (line: string) => void;
}

export interface Figures {
  readonly faults: ReadonlyMap<string, number>;
  /** Only those by the cluster, without our own power cuts. */
  readonly fencings: number;
  readonly acknowledged: number;
  readonly longestAbsence: Absence;
  readonly longestSettlingMs: number;
  readonly looks: number;
  readonly longestGapMs: number;
  readonly violations: readonly string[];
  /** The folder with the hosts' logs, after a violation. */
  readonly logs: string | undefined;
}

/** Limit from the end of all faults until all services run and nothing is left to do. */
const SETTLING_MS = 150_000;
/** Longer than a monitor interval. */
const ALONE_MS = 7000;

class Run {
  readonly violations: string[] = [];
  readonly counts = new Map<string, number>();
  readonly checker: Checker;
  readonly changes: Changes;
  longestSettlingMs = 0;
  private readonly startedAt = performance.now();
  private readonly scene: Scene;
  private readonly prng: Prng;
  private readonly log: string[] = [];

  constructor(
    private readonly stage: Stage,
    private readonly options: ChaosOptions,
  ) {
    const violated = (what: string) => {
      this.violations.push(what);
      this.say(`VIOLATION: ${what}`);
    };
    this.prng = new Prng(options.seed);
    const expected = expectedMarks(options.slow === true);
    this.checker = new Checker(new Marks(stage.folder, VIRTUAL_ADDRESS), expected, violated);
    this.changes = new Changes(stage.lab, new Prng(options.seed + 1), (line) => this.say(line));
    const { prng, checker, changes } = this;
    const programs = options.mixed === true ? new Programs(stage.lab, stage.folder) : undefined;
    for (const commit of [MAIN, LATEST_RELEASE]) programs?.fetch(commit);
    this.scene = { ...stage, prng, checker, changes, violated, undo: new Set(), programs };
  }

  private say(line: string): void {
    const seconds = ((performance.now() - this.startedAt) / 1000).toFixed(1).padStart(7);
    const text = `${new Date().toISOString().slice(11, 23)} ${seconds} s  ${line}`;
    this.log.push(text);
    this.options.say(text);
  }

  async play(): Promise<void> {
    const { lab } = this.stage;
    this.checker.start();
    await allOnline(lab, lab.hosts[0]!);
    const { wide = false, slow = false, each, ms } = this.options;
    await configure(this.stage, slow);
    await this.settle();
    const solitary = [...solitaryFaults, ...(slow ? [independentRecovery] : [])];
    if (wide) await backUp(this.scene);
    if (each !== undefined) {
      const chosen = [...wideFaults, ...solitary].filter(({ name }) => each.test(name));
      for (const fault of chosen) await this.episode(() => this.strike(fault, ALONE_MS));
      return;
    }
    const end = performance.now() + ms;
    // They do not expect that a host stays out when it starts again, as a downgraded one can.
    const hasSolitary = wide && this.options.mixed !== true;
    while (this.violations.length === 0 && performance.now() < end) {
      const isSolitary = hasSolitary && this.prng.chance(0.3);
      await this.episode(() =>
        isSolitary ? this.strike(this.prng.pick(solitary), 0) : this.storm(end),
      );
    }
  }

  private async episode(breakThings: () => Promise<void>): Promise<void> {
    if (this.violations.length > 0) return;
    this.changes.start();
    await breakThings();
    await mend(this.scene);
    this.say("all is mended");
    await this.changes.stop();
    await this.settle();
  }

  private async strike(fault: Fault, pauseMs: number): Promise<void> {
    this.counts.set(fault.name, (this.counts.get(fault.name) ?? 0) + 1);
    // The target may no longer exist.
    const what = await fault.strike(this.scene).catch((error: Error) => `no: ${error.message}`);
    this.say(`${fault.name}: ${what}`);
    await Bun.sleep(pauseMs);
  }

  /** Injects a few faults. In some storms they come all at once, in others with time between them. */
  private async storm(end: number): Promise<void> {
    const pace = this.prng.pick([1000, 4000, 14_000]);
    for (let left = this.prng.between(1, 6); left > 0; left--) {
      if (this.options.slow === true) await this.strike(slowOperations, this.prng.between(0, 2000));
      await this.strike(drawFault(this.scene, this.options.wide === true), 0);
      const pause = this.prng.between(0, pace);
      await Bun.sleep(Math.min(pause, Math.max(0, end - performance.now())));
    }
    // Gives the cluster time to react to what is broken.
    const last = this.prng.between(0, 20_000);
    await Bun.sleep(Math.min(last, Math.max(0, end - performance.now())));
  }

  /** Waits until the cluster has recovered, and checks that no promised change is lost. */
  private async settle(): Promise<void> {
    const from = performance.now();
    // Fencing that was still due can take the power of a host while it is being asked.
    const complaint = () => this.complaint().catch((error: Error) => error.message);
    try {
      await until(
        "the cluster is well",
        SETTLING_MS,
        async () => ((await complaint()) === undefined ? true : undefined),
        async () => (await complaint()) ?? "it is, just now",
      );
      const lost = await this.changes.lost();
      for (const what of lost) this.scene.violated(what);
    } catch (error) {
      this.scene.violated((error as Error).message);
      return;
    }
    const took = performance.now() - from;
    this.longestSettlingMs = Math.max(this.longestSettlingMs, took);
    this.say(`all is well after ${(took / 1000).toFixed(1)} s`);
    if (this.options.mixed !== true) return;
    const { lab } = this.stage;
    const { text } = await lab.sh(lab.hosts[0]!, `${this.scene.programs?.fetch(MAIN)} protocol`);
    this.say(text.trim().replaceAll("\n", "; "));
    const logs = lab.hosts.map((host) => `${diskOf(lab.spec, host)}/var/log`).join(" ");
    const found = await lab.sh(OUTSIDE, `grep -rh 'differs from ours' ${logs}`);
    if (found.stdout !== "") this.scene.violated(found.stdout);
  }

  /** Returns what is still wrong; undefined if nothing is. The cluster itself is asked only when the marks are right. */
  private async complaint(): Promise<string | undefined> {
    const { lab } = this.stage;
    await this.upgradeOutsiders();
    for (const line of this.scene.undo) {
      const done = await lab.sh(this.prng.pick(lab.hosts), `timeout 20 ${line}`);
      if (done.exit !== 0) return `${line}: ${done.text}`;
      this.scene.undo.delete(line);
    }
    const missing = this.checker.missing(lab.hosts);
    if (missing !== undefined) return missing;
    for (const host of lab.hosts) {
      const text = await status(lab, host);
      const isWhole = text.includes(`Online: [ ${lab.hosts.join(" ")} ]`);
      if (!isWhole || text.includes("UNCLEAN")) return `${host} sees:\n${text}`;
      const lie = this.checker.lieIn(text);
      if (lie !== undefined) return `${host}: ${lie}`;
    }
    const plan = (await lab.sh(lab.hosts[0]!, "crm_simulate -L -S")).stdout;
    return /Transition Summary:\s+Executing/.test(plan) ? undefined : `there is a plan:\n${plan}`;
  }

  /** Does what the status advises for a host that was downgraded after the level had risen. */
  private async upgradeOutsiders(): Promise<void> {
    const { lab, programs } = this.scene;
    if (programs === undefined) return;
    for (const host of lab.hosts) {
      const { text } = await lab.sh(host, "timeout 20 quorate protocol");
      if (!text.includes(`upgrade Quorate on ${host}`)) continue;
      this.say(`${host} stays out, and is upgraded`);
      await programs.install(host, MAIN);
      await restartHost(lab, host);
    }
  }

  /** Saves the logs, configurations and last status of all hosts. Returns the folder. */
  async keepLogs(): Promise<string> {
    const { lab, folder } = this.stage;
    const kept = join(folder, "logs");
    for (const host of lab.hosts) {
      mkdirSync(join(kept, host), { recursive: true });
      const paths = ["log", "lib/pacemaker"].map((path) => `${diskOf(lab.spec, host)}/var/${path}`);
      await lab.sh(OUTSIDE, `cp -a ${paths.join(" ")} ${join(kept, host)}`);
      const last = await lab.sh(host, "crm_mon -1rf; crm_simulate -L -S; ps axww").catch(String);
      writeFileSync(join(kept, host, "last"), typeof last === "string" ? last : last.text);
    }
    writeFileSync(join(kept, "power"), lab.verb("log"));
    writeFileSync(join(kept, "chaos"), `${this.log.join("\n")}\n`);
    return kept;
  }

  figures(logs: string | undefined): Figures {
    const { checker, counts, violations, longestSettlingMs } = this;
    const fencings = this.stage.lab
      .verb("log")
      .match(/server\d+ (off|reboot) server\d+ power done/g);
    return {
      faults: counts,
      fencings: fencings?.length ?? 0,
      acknowledged: this.changes.acknowledged,
      longestAbsence: checker.longestAbsence,
      longestSettlingMs,
      looks: checker.looks,
      longestGapMs: checker.longestGapMs,
      violations,
      logs,
    };
  }
}

/** Runs chaos in its own lab. `KEEP_LAB=1` leaves the lab running. */
export async function playChaos(options: ChaosOptions): Promise<Figures> {
  const stage = await openStage(options.name, options.hosts);
  const run = new Run(stage, options);
  const keepLab = process.env["KEEP_LAB"] !== undefined;
  let logs: string | undefined;
  try {
    await run.play();
    if (run.violations.length > 0) logs = await run.keepLogs();
    return run.figures(logs);
  } finally {
    run.checker.stop();
    if (!keepLab) stage.lab.down();
    if (!keepLab && logs === undefined) rmSync(stage.folder, { recursive: true });
  }
}

/** Formats the figures as one line. */
export function summary(figures: Figures): string {
  const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;
  const faults = [...figures.faults].map(([name, count]) => `${count} ${name}`).join(", ");
  const { longestAbsence: absence, violations } = figures;
  return [
    `faults: ${faults}`,
    `${figures.fencings} fencings`,
    `${figures.acknowledged} changes acknowledged`,
    `longest without a service: ${seconds(absence.ms)} (${absence.service})`,
    `all was well again after ${seconds(figures.longestSettlingMs)} at most`,
    `${figures.looks} looks, ${Math.round(figures.longestGapMs)} ms apart at most`,
    `${violations.length} violations`,
  ].join("; ");
}
