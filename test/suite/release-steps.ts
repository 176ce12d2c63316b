/**
 * The steps of `.ci/release`, in their order. routine.test.ts checks that no test is missing here. With `isFull`, scenes are repeated in
 * every combination and more often (test/README.md "A release").
 */
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { VERSION } from "../../lib/base/version.ts";
import { scenes as machineScenes } from "../machines/scenes.ts";
import { FOR_SOURCES } from "./engine.ts";
import { reaches } from "./inputs.ts";
import type { Step } from "./routine.ts";
import { SEQUENCES, seededSteps, sequencesStep } from "./seeded-steps.ts";
import { engineOf, filesByStage, ROOT, type Stage } from "./stages.ts";
import { commandStep, filesStep } from "./step.ts";

/** The first seed above those of the suite. Never change it to make a step pass: fix the fault, or save it as a known failure. */
const SEED = 10_000;

/** The gate runs after every change of the program. Only its simulations know by their imports that a change cannot reach them. */
const GATE = { isGate: true, isOfAll: true } as const;

const BUILD = commandStep("build", "npm run build", { ...GATE, runsOn: "machine" });
const PACKAGE = commandStep("build packages", "npm run package -- --require-all", {
  ...GATE,
  runsOn: "machine",
  needs: BUILD,
  reads: ["*.md", "docs/**"],
});

const onHosts = (name: string, line: string, rest: Partial<Step> = {}): Step =>
  commandStep(name, line, { runsOn: "hosts", needs: BUILD, ...rest });

const namesIn = (folder: string): readonly string[] =>
  readdirSync(join(ROOT, "test", folder))
    .map((file) => basename(file, ".txt"))
    .sort();

const matrix = (isFull: boolean): Step["env"] =>
  isFull ? { INTEROP: "full" } : { MATRIX: "sample" };

/** The first builds the program anew, and the second keeps all cores busy. */
const ALONE = /^long: (contributing|failover)$/;
const WITHOUT_HOSTS =
  /^long: (.*-mutants|maintain-interruptions|migrations|rehearse-vendors|remote-leases)$/;

/** The gate has the tests on hosts that `.ci/run` has, and the long ones that type the manual or run an earlier release. */
const isInGate = (file: string): boolean =>
  file.startsWith("e2e/") || reaches(ROOT, file, /^test\/(e2e\/manual|releases\/build)\.ts$/);

function fileStep(file: string, isFull: boolean): Step {
  const name = file.replace("/", ": ").replace(".test.ts", "");
  if (WITHOUT_HOSTS.test(name))
    return filesStep(name, [file], {
      runsOn: "memory",
      env: { ...FOR_SOURCES, ...matrix(isFull) },
    });
  return filesStep(name, [file], {
    ...(isInGate(file) && !ALONE.test(name) && GATE),
    runsOn: ALONE.test(name) ? "machine" : "hosts",
    // The matrix of managers is small.
    env: matrix(isFull || name === "long: manager-interop"),
    limitMinutes: isFull ? 120 : 60,
    needs: BUILD,
    // Some of its combinations make no sense.
    maySkip: name === "e2e: ring-interop",
  });
}

/** What `npm test` leaves out runs as steps of its own, so that each keeps its result while other tests or pages change. */
function stageSteps(stage: Stage, files: readonly string[], isFull: boolean): readonly Step[] {
  if (stage.suite === "short") return [];
  if (stage.runsOn === "hosts") return files.map((file) => fileStep(file, isFull));
  const env = { ...engineOf(stage), FAILOVER: "full", QUORATE_TRANSCRIPTS: "all" };
  const rest = {
    runsOn: "memory",
    env,
    ...(stage.runsOn === "memory" ? { isGate: true } : GATE),
    ...(stage.needsBuild && { needs: BUILD }),
    // Only the scheduler's cases are published.
    maySkip: stage.name === "reference cases",
  } as const;
  if (!stage.measuresMemory) return [filesStep(stage.name, files, rest)];
  return files.map((file) =>
    filesStep(`${stage.name}: ${basename(file, ".test.ts")}`, [file], rest),
  );
}

/** Each scene builds a cluster, so the two versions of pcs take turns. */
function pcsSteps(isFull: boolean): readonly Step[] {
  return namesIn("pcs/scenes").flatMap((scene, at) =>
    (isFull ? [12, 13] : [13 - (at % 2)]).map((debian) =>
      onHosts(
        `pcs: ${scene}, Debian ${debian}`,
        `npm run test:pcs -- ${scene} --debian ${debian} --built`,
        { needs: PACKAGE },
      ),
    ),
  );
}

function labSteps(isFull: boolean): readonly Step[] {
  const chapters = new Set(namesIn("compare/scenarios").map((name) => name.split("-")[0]));
  const chaos = `npm run test:chaos -- --seed ${SEED}`;
  return [
    onHosts("packages", "npm run test:packages -- --built", {
      ...GATE,
      needs: PACKAGE,
      env: matrix(isFull),
      limitMinutes: 90,
    }),
    ...pcsSteps(isFull),
    onHosts("chaos: mixed", `${chaos} --mixed --minutes ${isFull ? 5 : 2}`),
    onHosts("chaos: slow", `${chaos} --slow --minutes ${isFull ? 3 : 1}`),
    onHosts("apps: postgresql", `npm run test:apps -- postgresql --cuts ${isFull ? 3 : 1}`),
    onHosts("adopt: database", "npm run test:adopt"),
    onHosts("rehearsal: lab", "npm run test:rehearsal"),
    onHosts("compare: crm-text", "npm run test:compare -- crm-text"),
    ...[...chapters].map((chapter) =>
      onHosts(`compare: ${chapter}`, `npm run test:compare -- ${chapter}- --built --again`),
    ),
  ];
}

function referenceSteps(isFull: boolean): readonly Step[] {
  // In full, advice computes for about 20 minutes, and gets only a fifth of a core while three labs run on two.
  const rest = { runsOn: "memory", needs: BUILD, limitMinutes: 120 } as const;
  return [
    commandStep(
      "rehearsal: reference cases",
      `npm run test:rehearsal:reference -- --part 1/${isFull ? 1 : 4}`,
      { runsOn: "memory", env: FOR_SOURCES },
    ),
    commandStep("advice: checks", `npm run test:advice${isFull ? "" : " -- --sample"}`, rest),
    commandStep(
      "advice: rehearsals",
      `npm run test:advice -- --rehearse ${isFull ? "--part 1/100" : "--sample"}`,
      rest,
    ),
  ];
}

/**
 * Guests are slow, and these scenes combine what others show one by one: `chapters` is `drbd` and `gfs2` with other commands, `reboot`
 * is a part of the long test of systemd, and `patch` is that with the long tests of maintain and PostgreSQL.
 */
const REPEATING_SCENES = ["chapters", "reboot", "patch"];

function machineSteps(isFull: boolean): readonly Step[] {
  const options = `--cuts ${isFull ? 2 : 1} --package dist/packages/quorate_${VERSION}_amd64.deb`;
  const scenes = Object.keys(machineScenes).filter(
    (scene) => isFull || !REPEATING_SCENES.includes(scene),
  );
  return scenes.map((scene) =>
    commandStep(`machines: ${scene}`, `npm run test:machines -- ${scene} ${options}`, {
      // The command imports all scenes. Its own files are tested by the scene of the gate.
      ...(scene === "hardened"
        ? GATE
        : { reads: [`test/machines/{${scene},carrier,consoles}*.ts`] }),
      runsOn: "guests",
      needs: PACKAGE,
    }),
  );
}

const SHARES = 8;

/** All pairs of events, in shares. The gate has one, and each version another. */
function smallCaseSteps(): readonly Step[] {
  const ofGate = VERSION.split(".").reduce((sum, part) => sum + Number.parseInt(part, 10), 0);
  return Array.from({ length: SHARES }, (_, share) =>
    commandStep(
      `sim: small cases, share ${share + 1} of ${SHARES}`,
      `npm run test:sim -- --small --events 2 --one-in ${SHARES} --share ${share}`,
      { runsOn: "machine", isGate: share === ofGate % SHARES },
    ),
  );
}

/** Each version draws sequences that no other has drawn, and the same ones in every run. */
export function firstSequenceOf(version: string): number {
  const parts = version.split(".").map((part) => Number.parseInt(part, 10));
  return SEQUENCES * parts.reduce((number, part) => 100 * number + part, 0);
}

export function releaseSteps(isFull: boolean): readonly Step[] {
  const suite = [...filesByStage()].flatMap(([stage, files]) => stageSteps(stage!, files, isFull));
  return [
    BUILD,
    PACKAGE,
    commandStep("npm test", "npm test", { ...GATE, runsOn: "machine", reads: ["**"] }),
    ...machineSteps(isFull),
    ...labSteps(isFull),
    ...suite.filter(({ runsOn }) => runsOn !== "machine"),
    ...referenceSteps(isFull),
    ...seededSteps(SEED),
    ...smallCaseSteps(),
    sequencesStep(firstSequenceOf(VERSION)),
    commandStep("sim: walks", "npm run test:sim -- --small --walks", {
      runsOn: "machine",
      isGate: true,
    }),
    commandStep("sim: against the latest release", "npm run test:sim -- --small --versus", {
      runsOn: "machine",
      isGate: true,
    }),
    ...suite.filter(({ runsOn }) => runsOn === "machine"),
    // It builds the program anew, and runs several labs itself.
    onHosts("tests of the latest release", "npm run test:compat -- --changed", {
      ...GATE,
      runsOn: "machine",
      // Which of them run depends on how today's tests differ.
      reads: ["test/{cmd,lib,e2e,long}/**/*.ts"],
      limitMinutes: 120,
    }),
    onHosts("demo", "npm run demo && dist/quorate lab --name demo down", {
      ...GATE,
      runsOn: "machine",
    }),
  ];
}
