/** The stages of `npm test`, what they need, and which test files belong to each. */
import { readdirSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join, resolve } from "node:path";
import { CLIENT_LIBRARIES, type DebianPackage, LAB, ORIGINALS } from "../packages.ts";
import { FOR_SOURCES } from "./engine.ts";
import type { Job } from "./job.ts";

export const ROOT = resolve(import.meta.dir, "../..");

export interface Stage {
  readonly name: string;
  /** A command that passes or fails as a whole; its program is in node_modules/.bin. */
  readonly command?: readonly string[];
  /** Its test files, by their path below test/. A file belongs to the first stage that matches it. */
  readonly files?: RegExp;
  /** Among how many jobs its files are divided, so that they run side by side. With `Infinity`, each file is a job. */
  readonly parts?: number;
  /**
   * What its tests spend their time on, if not on a bit of everything. Those on `hosts` mostly wait, and real timers run for them. Those in
   * `memory` only compute, and take what the others leave of the processor.
   */
  readonly runsOn?: "hosts" | "memory";
  readonly needsBuild?: boolean;
  /** Whether its tests watch how their process grows, which settings that keep garbage would falsify. */
  readonly measuresMemory?: boolean;
  readonly packages?: readonly DebianPackage[];
  /** Whether it is part of `npm run test:quick`. */
  readonly isQuick?: boolean;
  /** Whether it belongs to `npm run test:long` instead of `npm test`. */
  readonly isLong?: boolean;
}

export const BUILD: Stage = { name: "build", command: ["bun", "build.ts"] };

const endToEnd = (name: string, files: RegExp, ...packages: readonly DebianPackage[]): Stage => ({
  name: `end to end: ${name}`,
  files,
  parts: Infinity,
  runsOn: "hosts",
  needsBuild: true,
  packages,
});

const unit = (name: string, files: RegExp, ...packages: readonly DebianPackage[]): Stage => ({
  name: `unit: ${name}`,
  files,
  packages,
  isQuick: true,
});

export const STAGES: readonly Stage[] = [
  BUILD,
  { name: "types", command: ["tsc", "--noEmit"], isQuick: true },
  {
    name: "types for browsers",
    command: ["tsc", "--noEmit", "-p", "lib/web/page"],
    isQuick: true,
  },
  { name: "lint", command: ["biome", "check", "--error-on-warnings", "."], isQuick: true },
  { name: "unused code and import cycles", command: ["knip-bun"], isQuick: true },

  endToEnd("rings", /^e2e\/ring-/, "iproute2", "nftables", "corosync", ...CLIENT_LIBRARIES),
  endToEnd("browser", /^e2e\/(page|replay)\./, ...LAB, "chromium"),
  endToEnd("originals", /^e2e\/remote-nodes\./, ...LAB, ...ORIGINALS, "apache2-bin"),
  endToEnd(
    "devices",
    /^e2e\/(fencing-tools|power|sbd|watchdog)\./,
    ...LAB,
    ...ORIGINALS,
    "apache2-bin",
    "cluster-glue",
    "fence-agents",
    "openssl",
    "python3",
    "sbd",
  ),
  endToEnd("cluster", /^e2e\//, ...LAB, "apache2-bin", "nftables", "openssl"),

  {
    ...endToEnd(
      "long",
      /^long\//,
      ...LAB,
      ...ORIGINALS,
      ...CLIENT_LIBRARIES,
      "apache2-bin",
      "chromium",
      "cluster-glue",
      "corosync-qdevice",
      "corosync-qnetd",
      "debootstrap",
      "fence-agents",
      "ipmitool",
      "keepalived",
      "nftables",
      "openipmi",
      "openssh-server",
      "openssl",
      "pcs",
      "podman",
      "python3",
      "resource-agents",
      "sbd",
      "snmp",
      "snmptrapd",
    ),
    isLong: true,
  },

  // Each process has to compile the daemons anew, which takes longer than most scenes do.
  { name: "simulation of rings", files: /^sim\/ring\//, parts: 1, runsOn: "memory" },
  { name: "simulation", files: /^sim\//, parts: availableParallelism(), runsOn: "memory" },
  { name: "fuzzing", files: /^fuzz\//, parts: Infinity, runsOn: "memory", measuresMemory: true },
  {
    name: "goldens, scripts and reference cases",
    files: /^(golden|scripts|reference)\//,
    needsBuild: true,
  },
  { name: "releases", files: /^releases\//, needsBuild: true },

  { name: "unit: rehearse", files: /^lib\/rehearse\// },
  {
    name: "unit: slow ones",
    files:
      /^(cmd\/crm\/|lib\/(corosync\/corosync|pacemaker\/manager\/(cib\/durable|services\/access))\.)/,
  },
  unit("pacemaker", /^lib\/pacemaker\//, "libxml2-utils", "pacemaker-common"),
  unit("daemons", /^lib\/(corosync|daemon|runtime|.*\/system)\//, "cluster-glue", "openssl"),
  unit("commands", /^cmd\//, "man-db", "mandoc", "zsh", "fish"),
  // This one matches every file, so that none is left out.
  unit(
    "tidy and the rest",
    /^/,
    "logrotate",
    "fence-agents",
    "cluster-glue",
    "libxml2-utils",
    "openssl",
  ),
];

/** What `bun test` takes for a test file. */
const TEST_FILE = /[._](test|spec)\.[cm]?[jt]sx?$/;

/** Returns the test files of each stage, by their path below test/. */
export function filesByStage(): ReadonlyMap<Stage | undefined, readonly string[]> {
  const all = readdirSync(join(ROOT, "test"), { recursive: true, encoding: "utf8" });
  const tests = all.filter((path) => TEST_FILE.test(path)).sort();
  return Map.groupBy(tests, (path) => STAGES.find(({ files }) => files?.test(path)));
}

/** Returns the names by which a stage, or single files of it, can be chosen. */
export function namesOf(stage: Stage, files: readonly string[]): readonly string[] {
  return stage.parts === undefined ? [stage.name] : files.map((file) => `${stage.name}: ${file}`);
}

/** Returns the jobs that run what has one of the words in its name, or the whole stage if there are no words. */
export function jobsOf(
  stage: Stage,
  files: readonly string[] = [],
  words: readonly string[] = [],
): readonly Job[] {
  const { name, command, parts = 1 } = stage;
  const isLowPriority = stage.runsOn === "memory";
  const isChosen = (own: readonly string[]): boolean =>
    words.length === 0 || namesOf(stage, own).some((one) => words.some((w) => one.includes(w)));
  if (command !== undefined)
    return isChosen([]) ? [{ name, work: { command }, isLowPriority }] : [];
  const chosen = files.filter((file) => isChosen([file]));
  const shares = [...Map.groupBy(chosen, (_, at) => at % parts).values()];
  return shares.map((share, at) => {
    const shared = shares.length === 1 ? name : `${name}: part ${at + 1} of ${shares.length}`;
    return {
      name: share.length === 1 ? namesOf(stage, share)[0]! : shared,
      work: { files: share.map((file) => `./test/${file}`) },
      isLowPriority,
      env: stage.needsBuild || stage.measuresMemory ? {} : FOR_SOURCES,
    };
  });
}

/** Jobs that take minutes start first, so that the run does not end with one of them alone. */
export const LONG_JOBS =
  /^simulation|^unit: (rehearse|tidy)|\be2e\/(upgrade.*|page|walkthrough)\.test/;
