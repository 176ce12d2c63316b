/** The stages of the tests, what they need, and which test files belong to each. */
import { readdirSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join, resolve } from "node:path";
import { CLIENT_LIBRARIES, type DebianPackage, LAB, ORIGINALS } from "../packages.ts";
import { FOR_SOURCES } from "./engine.ts";
import type { Job } from "./job.ts";
import { NICE } from "./limits.ts";

export const ROOT = resolve(import.meta.dir, "../..");

export interface Stage {
  readonly name: string;
  /** `npm test` runs the `short` stages, `npm run test:all` adds the `rest`, and only `npm run test:hosts` and a release run the `long` ones. */
  readonly suite: "short" | "rest" | "long";
  /** A command that passes or fails as a whole; its program is in node_modules/.bin. */
  readonly command?: readonly string[];
  /** Its test files, by their path below test/. A file belongs to the first stage that matches it. */
  readonly files?: RegExp;
  /** Of those files, it has only the ones with this in their text. */
  readonly text?: RegExp;
  /** Among how many jobs its files are divided, so that they run side by side. With `Infinity`, each file is a job. */
  readonly parts?: number | undefined;
  /**
   * What its tests spend their time on, if not on a bit of everything. Those on `hosts` mostly wait, and real timers run for them. Those in
   * `memory` only compute, and take what the others leave of the processor.
   */
  readonly runsOn?: "hosts" | "memory";
  readonly needsBuild?: boolean;
  /** Whether its tests watch how their process grows, which settings that keep garbage would falsify. */
  readonly measuresMemory?: boolean;
  /** A `short` stage has none, since `npm test` needs nothing but Node. */
  readonly packages?: readonly DebianPackage[];
  /** Whether it is part of `npm test -- --quick`. */
  readonly isQuick?: boolean;
}

export const BUILD: Stage = { name: "build", suite: "short", command: ["bun", "build.ts"] };

const endToEnd = (name: string, files: RegExp, ...packages: readonly DebianPackage[]): Stage => ({
  name: `end to end: ${name}`,
  suite: "rest",
  files,
  parts: Infinity,
  runsOn: "hosts",
  needsBuild: true,
  packages,
});

const unit = (name: string, files: RegExp): Stage => ({
  name: `unit: ${name}`,
  suite: "short",
  files,
  isQuick: true,
});

const check = (name: string, ...command: readonly string[]): Stage => ({
  name,
  suite: "short",
  command,
  isQuick: true,
});

/** Each process has to compile the daemons anew, which takes longer than most scenes do. So the files share processes. */
const simulation = (name: string, suite: Stage["suite"], files: RegExp, parts?: number): Stage => ({
  name,
  suite,
  files,
  parts,
  runsOn: "memory",
});

/** The files in hosts/, whose steps release-steps.ts names one by one. */
const scenesIn = (name: string, ...packages: readonly DebianPackage[]): Stage => ({
  name: `scenes: ${name}`,
  suite: "long",
  files: new RegExp(`^hosts/(${name})\\.`),
  packages,
});

/** The scenes about second copies and quorum that `npm test` plays. All others are in the rest. */
const FIRST_SCENES = ["deleted", "guards", "no-quorum", "partitions", "surplus"];

/** The unit tests that take most of the time, by the ends of their paths. */
const SLOW_UNITS = [
  "agents/alerts",
  "apply/command/(apply|services)",
  "apply/round-trip",
  "cmd/crm/.*",
  "control/spelling",
  "control/verbs",
  "corosync/corosync",
  "crm/(concurrent|round-trip)",
  "findings/mistakes/examples",
  "known-bugs/.*",
  "manager/replication/cib/durable",
  "manager/wiring/ipc/access",
  "rehearse/.*",
  "service/command/(advice|second-day|service|timer-jobs|verbs|without-address)",
  "suite/routine",
  "web/backend/(guesses|live-state)",
];

export const STAGES: readonly Stage[] = [
  check("types", "tsc", "--noEmit"),
  check("types for browsers", "tsc", "--noEmit", "-p", "lib/features/web/page"),
  check("lint", "biome", "check", "--error-on-warnings", "."),
  check("unused code and import cycles", "knip-bun"),
  BUILD,

  scenesIn("apps", ...LAB, ...ORIGINALS, "postgresql", "resource-agents"),
  scenesIn("bare", "debootstrap"),
  scenesIn("chaos", ...LAB, "nftables", "strace"),
  scenesIn("compare|crm-text", ...ORIGINALS, "debootstrap", "iproute2", "resource-agents"),
  scenesIn(
    "machines",
    ...LAB,
    "debootstrap",
    "e2fsprogs",
    "qemu-system-arm",
    "qemu-system-x86",
    "qemu-utils",
  ),
  scenesIn("packages", "debootstrap", "iproute2", "lintian", "man-db", "rpm", "rpmlint"),
  scenesIn("pcs", "debootstrap", "iproute2"),
  scenesIn("rehearsal", ...LAB),
  scenesIn(".*"),

  endToEnd("rings", /^e2e\/ring-/, "iproute2", "nftables", "corosync", ...CLIENT_LIBRARIES),
  endToEnd("browser", /^e2e\/(page|replay)\./, ...LAB, "chromium"),
  endToEnd("originals", /^e2e\/remote-nodes\./, ...LAB, ...ORIGINALS, "apache2-bin"),
  endToEnd(
    "devices",
    /^e2e\/(fence-agents|fencing-tools|power|sbd|watchdog)\./,
    ...LAB,
    ...ORIGINALS,
    "apache2-bin",
    "cluster-glue",
    "fence-agents",
    "openssl",
    "python3",
    "sbd",
  ),
  endToEnd("cluster", /^e2e\//, ...LAB, "apache2-bin", "nftables", "openssl", "python3"),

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
      "e2fsprogs",
      "fence-agents",
      "ipmitool",
      "keepalived",
      "kmod",
      "nftables",
      "openipmi",
      "openssh-server",
      "openssl",
      "pcs",
      "podman",
      "psmisc",
      "python3",
      "redis-server",
      "resource-agents",
      "sbd",
      "snmp",
      "snmptrapd",
      "strace",
    ),
    suite: "long",
  },

  simulation(
    "simulation of scenes",
    "short",
    new RegExp(`^sim/scenes/(${FIRST_SCENES.join("|")})\\.`),
  ),
  simulation("simulation of rings", "rest", /^sim\/ring\//),
  simulation("simulation of seeds", "long", /^sim\/(additions|plans|slow|splits|wide)\./),
  simulation("simulation", "rest", /^sim\//, availableParallelism()),
  simulation(
    "simulation of rehearsals",
    "rest",
    /^lib\/features\/rehearse\/(advice|examples|kinds|limits|replay|report)\./,
  ),
  { ...simulation("fuzzing", "rest", /^fuzz\//, Infinity), measuresMemory: true },
  {
    name: "reference cases",
    suite: "rest",
    files: /^reference\/|\/reference\.test\./,
    needsBuild: true,
  },
  { name: "releases", suite: "rest", files: /^releases\//, needsBuild: true },

  {
    name: "unit: slow ones",
    suite: "rest",
    files: new RegExp(`(^|/)(${SLOW_UNITS.join("|")})\\.test\\.`),
    // They come last, so a single job would leave the other cores idle.
    parts: availableParallelism(),
    packages: ["curl", "openssl"],
  },
  {
    name: "unit: with other programs or rights",
    suite: "rest",
    files: /^/,
    // What can skip a test needs more than Node.
    text: /\.(skipIf|if)\(|\b(tlsTest|areCasesMissing)\b/,
    packages: [
      "cluster-glue",
      "curl",
      "fence-agents",
      "fish",
      "iproute2",
      "libxml2-utils",
      "logrotate",
      "man-db",
      "mandoc",
      "openssl",
      "pacemaker-common",
      "rpm",
      "xz-utils",
      "zsh",
    ],
  },
  unit("pacemaker", /^lib\/pacemaker\//),
  unit("daemons", /^lib\/(corosync|daemon|runtime|.*\/system)\//),
  unit("commands", /^cmd\//),
  unit("goldens and scripts", /^(golden|scripts)\//),
  // This one matches every file, so that none is left out.
  unit("tidy and the rest", /^/),
];

/** What `bun test` takes for a test file. */
const TEST_FILE = /[._](test|spec)\.[cm]?[jt]sx?$/;

/** @param file below test/ */
export const stageOf = (file: string): Stage | undefined =>
  STAGES.find(
    ({ files, text }) =>
      files?.test(file) && (text?.test(readFileSync(join(ROOT, "test", file), "utf8")) ?? true),
  );

/** Returns the test files of each stage, by their path below test/. */
export function filesByStage(): ReadonlyMap<Stage | undefined, readonly string[]> {
  const all = readdirSync(join(ROOT, "test"), { recursive: true, encoding: "utf8" });
  const tests = all.filter((path) => TEST_FILE.test(path)).sort();
  return Map.groupBy(tests, stageOf);
}

export const engineOf = (stage: Stage): Job["env"] =>
  stage.needsBuild || stage.measuresMemory ? {} : FOR_SOURCES;

interface Share {
  readonly name: string;
  readonly files: readonly string[];
}

export function sharesOf({ name, parts = 1 }: Stage, files: readonly string[]): readonly Share[] {
  const shares = [...Map.groupBy(files, (_, at) => at % parts).values()];
  return shares.map((share, at) => {
    const shared = shares.length === 1 ? name : `${name}: part ${at + 1} of ${shares.length}`;
    return { name: share.length === 1 ? `${name}: ${share[0]}` : shared, files: share };
  });
}

/** Returns the jobs of a stage. Words choose by the name of a job, as it is printed, or by the path of a file. */
export function jobsOf(
  stage: Stage,
  files: readonly string[] = [],
  words: readonly string[] = [],
): readonly Job[] {
  const { name, command } = stage;
  const nice = stage.runsOn === "memory" ? NICE.low : 0;
  const hasWord = (text: string) => words.length === 0 || words.some((w) => text.includes(w));
  if (command !== undefined) return hasWord(name) ? [{ name, work: { command }, nice }] : [];
  const all = sharesOf(stage, files);
  const whole = all.filter((share) => hasWord(share.name));
  const single = all
    .flatMap((share) => (whole.includes(share) ? [] : share.files))
    .filter((file) => hasWord(`${name}: ${file}`) || hasWord(`./test/${file}`));
  return [...whole, ...sharesOf(stage, single)].map((share) => ({
    name: share.name,
    work: { files: share.files.map((file) => `./test/${file}`) },
    nice,
    env: engineOf(stage),
  }));
}
