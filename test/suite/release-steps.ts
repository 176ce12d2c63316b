/** The steps of `.ci/release`, in their order. routine.test.ts checks that no test is missing here. */
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { VERSION } from "../../lib/base/version.ts";
import { scenes as machineScenes } from "../machines/scenes.ts";
import type { Step } from "./routine.ts";
import { filesByStage, ROOT, STAGES } from "./stages.ts";

const shell = (line: string): Step["work"] => ({ command: ["sh", "-c", line] });

const BUILD: Step = {
  name: "build",
  work: shell("npm run build"),
  runsOn: "machine",
  limitMinutes: 10,
};
const PACKAGE: Step = {
  ...BUILD,
  name: "build packages",
  work: shell("npm run package"),
  limitMinutes: 30,
  needs: BUILD,
};

/** The limits allow for the first run, which makes the hosts' systems. */
function onHosts(name: string, line: string, rest: Partial<Step> = {}): Step {
  return { name, work: shell(line), runsOn: "hosts", limitMinutes: 40, needs: BUILD, ...rest };
}

function inMemory(name: string, line: string, rest: Partial<Step> = {}): Step {
  return { name, work: shell(line), runsOn: "memory", limitMinutes: 60, ...rest };
}

const namesIn = (folder: string): readonly string[] =>
  readdirSync(join(ROOT, "test", folder))
    .map((file) => basename(file, ".txt"))
    .sort();

function longStep(file: string): Step {
  const name = basename(file, ".test.ts");
  const step = {
    name: `long: ${name}`,
    work: { files: [`./test/${file}`] },
    env: { INTEROP: "full" },
    // That one takes half an hour on an idle machine.
    limitMinutes: name === "adopt-real" ? 90 : 40,
    needs: BUILD,
  };
  if (name.endsWith("-mutants")) return { ...step, runsOn: "memory", limitMinutes: 60 };
  // One builds the program anew, and the other keeps all cores busy.
  return { ...step, runsOn: ["contributing", "failover"].includes(name) ? "machine" : "hosts" };
}

/** Those that take longest come first, so that the batch does not end with one of them alone. */
function labSteps(seed: number): readonly Step[] {
  const chapters = new Set(namesIn("compare/scenarios").map((name) => name.split("-")[0]));
  const chaos = `npm run test:chaos -- --seed ${seed}`;
  return [
    {
      name: "interop: rings",
      work: { files: ["./test/e2e/ring-interop.test.ts"] },
      env: { INTEROP: "full" },
      runsOn: "hosts",
      limitMinutes: 120,
      needs: BUILD,
      maySkip: true,
    },
    onHosts("packages", "npm run test:packages -- --built", { needs: PACKAGE, limitMinutes: 90 }),
    onHosts("chaos: mixed", `${chaos} --mixed --minutes 5`),
    onHosts("chaos: slow", `${chaos} --slow --minutes 3`),
    onHosts("apps: postgresql", "npm run test:apps -- postgresql --cuts 3"),
    onHosts("adopt: database", "npm run test:adopt"),
    onHosts("rehearsal: lab", "npm run test:rehearsal"),
    ...[...chapters].map((chapter) =>
      onHosts(`compare: ${chapter}`, `npm run test:compare -- ${chapter}- --built --again`),
    ),
    ...namesIn("pcs/scenes").flatMap((scene) =>
      [12, 13].map((debian) =>
        onHosts(
          `pcs: ${scene}, Debian ${debian}`,
          `npm run test:pcs -- ${scene} --debian ${debian} --built`,
          { needs: PACKAGE },
        ),
      ),
    ),
  ];
}

const SIMULATIONS = {
  ring: "--ring --seeds 1000",
  wide: "--wide --count 100",
  slow: "--slow --count 30",
  splits: "--splits --count 30",
  mixed: "--mixed --fencing --count 30",
  watchdog: "--watchdog --device --count 10",
  remote: "--fencing --remote --count 10",
};

const FUZZERS = {
  datagrams: "--count 300000",
  requests: "requests --count 30000",
  device: "device --count 300000",
  remote: "remote --count 300000",
  invitations: "invitations --count 20000",
  http: "http --count 100000",
  plans: "plans --count 2000",
  "reference plans": "plans --reference --count 1000",
  properties: "properties --count 1",
};

function computingSteps(seed: number): readonly Step[] {
  return [
    inMemory("rehearsal: reference cases", "npm run test:rehearsal:reference"),
    // It computes for about 20 minutes, and gets only a fifth of a core while three labs run on two.
    inMemory("advice: checks", "npm run test:advice", { needs: BUILD, limitMinutes: 120 }),
    inMemory("advice: rehearsals", "npm run test:advice -- --rehearse --part 1/100", {
      needs: BUILD,
    }),
    ...Object.entries(SIMULATIONS).map(([name, words]) =>
      inMemory(`sim: ${name}`, `npm run test:sim -- ${words} --seed ${seed}`),
    ),
    {
      name: "sim: all cuts of a failover",
      work: { files: ["./test/sim/scenes/failover.test.ts"] },
      env: { FAILOVER: "full" },
      runsOn: "memory",
      limitMinutes: 60,
    },
    ...Object.entries(FUZZERS).map(([name, words]) =>
      inMemory(`fuzz: ${name}`, `npm run test:fuzz -- ${words} --seed ${seed}`),
    ),
  ];
}

export function releaseSteps(seed: number): readonly Step[] {
  const files = filesByStage();
  const long = STAGES.flatMap((stage) => (stage.isLong ? (files.get(stage) ?? []) : [])).map(
    longStep,
  );
  const debianPackage = `dist/packages/quorate_${VERSION}_amd64.deb`;
  return [
    BUILD,
    PACKAGE,
    {
      name: "npm test",
      work: shell("npm test"),
      env: { QUORATE_TRANSCRIPTS: "all" },
      runsOn: "machine",
      limitMinutes: 45,
      maySkip: true,
    },
    ...labSteps(seed),
    ...long.filter(({ runsOn }) => runsOn !== "machine"),
    ...computingSteps(seed),
    ...long.filter(({ runsOn }) => runsOn === "machine"),
    onHosts("demo", "npm run demo && dist/quorate lab --name demo down", { runsOn: "machine" }),
    ...Object.keys(machineScenes).map((scene) =>
      onHosts(
        `machines: ${scene}`,
        `npm run test:machines -- ${scene} --cuts 2 --package ${debianPackage}`,
        { runsOn: "machine", needs: PACKAGE },
      ),
    ),
  ];
}
