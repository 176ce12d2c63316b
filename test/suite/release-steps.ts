/** The steps of `.ci/release` and `npm run test:hosts`, in their order. routine.test.ts checks that each test and each scene is in one of them. */
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { VERSION } from "../../lib/base/version.ts";
import { scenes as machineScenes } from "../machines/scenes.ts";
import { CHECKS } from "../package/checks.ts";
import { gateScenes } from "../package/scenes.ts";
import { SHARES } from "../releases/own-tests.ts";
import { FOR_SOURCES } from "./engine.ts";
import { SEQUENCES, seededSteps, sequenceSteps, smallSteps } from "./seeded-steps.ts";
import { engineOf, filesByStage, ROOT, STAGES, type Stage, sharesOf } from "./stages.ts";
import { commandStep, filesStep, type Step, scenesStep } from "./step.ts";

/** The first seed above those of the suite. Never change it to make a step pass: fix the fault, or save it as a known failure. */
const SEED = 10_000;

/** Among how many steps a long stage is divided, so that the gate does not end with one core idle. */
const PARTS = 4;

const LONG_IN_GATE: readonly string[] = ["long/downgrade.test.ts", "long/guide.test.ts"];

const BUILD = commandStep("build", "npm run build", { isGate: true, runsOn: "machine" });
const PACKAGE = commandStep("build packages", "npm run package -- --require-all", {
  isGate: true,
  runsOn: "machine",
  needs: BUILD,
  packages: ["rpm"],
});
const ON_HOSTS = { runsOn: "hosts", needs: BUILD } as const;

const namesIn = (folder: string): readonly string[] =>
  readdirSync(join(ROOT, "test", folder))
    .map((file) => basename(file, ".txt"))
    .sort();

const matrix = (isFull: boolean): Step["env"] =>
  isFull ? { INTEROP: "full" } : { MATRIX: "sample" };

/** The daemons of the first must not wait for a core, the second builds the program anew, and the third keeps all cores busy. */
const ALONE = /^long: (bad-links|contributing|failover)$/;
const WITHOUT_HOSTS =
  /^long: (.*-mutants|maintain-interruptions|migrations|rehearse-vendors|remote-leases)$/;

function fileStep(stage: Stage, file: string, isFull: boolean): Step {
  const name = file.replace("/", ": ").replace(".test.ts", "");
  if (WITHOUT_HOSTS.test(name))
    return filesStep(name, [file], {
      runsOn: "memory",
      env: { ...FOR_SOURCES, ...matrix(isFull) },
    });
  return filesStep(name, [file], {
    isGate: stage.suite === "rest" || LONG_IN_GATE.includes(file),
    runsOn: ALONE.test(name) ? "machine" : "hosts",
    // The matrix of managers is small.
    env: matrix(isFull || name === "long: manager-interop"),
    limitMinutes: isFull ? 120 : 60,
    needs: BUILD,
    // Some of its combinations make no sense.
    maySkip: name === "e2e: ring-interop",
  });
}

/** What `npm test` leaves out runs as steps of its own, so that a second call repeats only what has failed. */
function stageSteps(stage: Stage, files: readonly string[], isFull: boolean): readonly Step[] {
  if (stage.suite === "short" || stage.name.startsWith("scenes:")) return [];
  if (stage.runsOn === "hosts") return files.map((file) => fileStep(stage, file, isFull));
  const rest = {
    runsOn: "memory",
    env: { ...engineOf(stage), QUORATE_TRANSCRIPTS: "all" },
    isGate: stage.suite === "rest",
    ...(stage.needsBuild && { needs: BUILD }),
    // Only the scheduler's cases are published.
    maySkip: stage.name === "reference cases",
  } as const;
  if (stage.measuresMemory)
    return files.map((file) =>
      filesStep(`${stage.name}: ${basename(file, ".test.ts")}`, [file], rest),
    );
  // The rows of the results have these names, so they must not depend on the number of cores.
  const shares = sharesOf({ ...stage, parts: stage.parts === undefined ? 1 : PARTS }, files);
  return shares.map((share) =>
    filesStep(shares.length === 1 ? stage.name : share.name, share.files, rest),
  );
}

/** The gate has a sample of these scenes. All their sizes, cuts and pauses take longer than the rest of the gate. */
const fullSimulationSteps = (): readonly Step[] =>
  ["bad-links", "failover", "pauses", "sizes", "timers"].map((name) =>
    filesStep(`simulation in full: ${name}`, [`sim/scenes/${name}.test.ts`], {
      runsOn: "memory",
      env: { ...FOR_SOURCES, FAILOVER: "full" },
    }),
  );

const WITH_PACKAGES = { ...ON_HOSTS, needs: PACKAGE, limitMinutes: 90 };
const INSTALLATION = scenesStep(
  "packages: install and upgrade",
  "packages",
  Object.keys(gateScenes),
  { ...WITH_PACKAGES, isGate: true },
);
const OTHER_PACKAGE_SCENES = scenesStep(
  "packages: others",
  "packages",
  Object.keys(CHECKS).filter((title) => !(title in gateScenes)),
  WITH_PACKAGES,
);

const bareSteps = (): readonly Step[] =>
  ["root", "ordinary user"].map((user) =>
    scenesStep(`minimal Debian: ${user}`, "bare", [user], { isGate: true, runsOn: "machine" }),
  );

/** Each scene builds a cluster, so the two versions of pcs take turns. */
const pcsSteps = (isFull: boolean): readonly Step[] =>
  namesIn("pcs/scenes").map((scene, at) =>
    scenesStep(`pcs: ${scene}`, "pcs", [scene], {
      ...ON_HOSTS,
      needs: PACKAGE,
      env: { DEBIAN: isFull ? "12,13" : String(13 - (at % 2)) },
    }),
  );

function labSteps(isFull: boolean): readonly Step[] {
  const chapters = Map.groupBy(namesIn("compare/scenarios"), (name) => name.split("-")[0]);
  const chaos = isFull ? { plain: 3, mixed: 5, slow: 3 } : { plain: 1, mixed: 2, slow: 1 };
  return [
    ...Object.entries(chaos).map(([scene, minutes]) =>
      scenesStep(`chaos: ${scene}`, "chaos", [scene], {
        ...ON_HOSTS,
        env: { SEED: String(SEED), MINUTES: String(minutes) },
      }),
    ),
    scenesStep("apps: postgresql", "apps", ["postgresql"], {
      ...ON_HOSTS,
      env: { CUTS: isFull ? "3" : "1" },
    }),
    scenesStep("apps: adoption", "apps", ["adoption"], ON_HOSTS),
    filesStep("rehearsal: lab", ["hosts/rehearsal.test.ts"], ON_HOSTS),
    filesStep("compare: crm-text", ["hosts/crm-text.test.ts"], ON_HOSTS),
    ...[...chapters].map(([chapter, scenes]) =>
      scenesStep(`compare: ${chapter}`, "compare", scenes, ON_HOSTS),
    ),
  ];
}

function referenceSteps(isFull: boolean): readonly Step[] {
  return [
    filesStep("rehearsal: reference cases", ["hosts/rehearsal-cases.test.ts"], {
      runsOn: "memory",
      env: { ...FOR_SOURCES, PART: isFull ? "1/1" : "1/4" },
    }),
    ...Object.entries({ checks: "1/1", rehearsals: "1/100" }).map(([scene, PART]) =>
      scenesStep(`advice: ${scene}`, "advice", [scene], {
        runsOn: "memory",
        needs: BUILD,
        env: isFull ? { PART } : {},
      }),
    ),
  ];
}

const machineSteps = (isFull: boolean): readonly Step[] =>
  Object.keys(machineScenes).map((scene) =>
    scenesStep(`machines: ${scene}`, "machines", [scene], {
      runsOn: "guests",
      needs: PACKAGE,
      env: { CUTS: isFull ? "2" : "1" },
    }),
  );

const compatSteps = (): readonly Step[] =>
  Object.keys(SHARES).map((share) =>
    scenesStep(`compat: ${share}`, "compat", [share], {
      ...ON_HOSTS,
      packages: STAGES.flatMap(({ name, packages = [] }) =>
        name.startsWith("end to") ? packages : [],
      ),
    }),
  );

/** Each version draws sequences that no other has drawn, and the same ones in every run. */
export function firstSequenceOf(version: string): number {
  const parts = version.split(".").map((part) => Number.parseInt(part, 10));
  return SEQUENCES * parts.reduce((number, part) => 100 * number + part, 0);
}

/** The suite has the single events with each cluster's own timers. */
function smallCaseSteps(): readonly Step[] {
  const seed = firstSequenceOf(VERSION);
  const [first] = smallSteps("500 sequences", `--sample 500 --seed ${seed}`, 1, "new");
  return [
    { ...first!, isGate: true },
    ...smallSteps("single events, new timers", "--events 1", 1, "new"),
    ...smallSteps("single events, old timers", "--events 1", 1, "old"),
    ...sequenceSteps(seed),
    ...smallSteps("walks", "--walks", 1),
    ...smallSteps("against the latest release", "--versus", 1),
    ...smallSteps("pairs", "--events 2", 24, "new"),
  ];
}

interface Circumstances {
  /** Whether scenes are repeated in every combination, and more often. */
  readonly isFull: boolean;
}

export function releaseSteps({ isFull }: Circumstances): readonly Step[] {
  const suite = [...filesByStage()].flatMap(([stage, files]) => stageSteps(stage!, files, isFull));
  return [
    BUILD,
    PACKAGE,
    commandStep("npm test", "npm test", { isGate: true, runsOn: "machine" }),
    ...bareSteps(),
    INSTALLATION,
    ...pcsSteps(isFull),
    ...labSteps(isFull),
    ...suite.filter(({ runsOn }) => runsOn !== "machine"),
    ...compatSteps(),
    OTHER_PACKAGE_SCENES,
    ...referenceSteps(isFull),
    ...fullSimulationSteps(),
    ...seededSteps(SEED),
    ...smallCaseSteps(),
    ...machineSteps(isFull),
    ...suite.filter(({ runsOn }) => runsOn === "machine"),
  ];
}
