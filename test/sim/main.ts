/**
 * `npm run test:sim -- [--seed N] --nodes 3 --minutes M [--count K] [--jobs J] [--log]`: replays one history, or runs K of them,
 * starting with seed N. Without `--seed`, it draws a fresh one and prints it.
 *
 * With `--foreign`, the last node has another manager than ours. With `--fencing` there is a power switch, with `--watchdog`
 * nodes fence themselves; in both cases nothing may ever run twice. `--device` adds a quorum device, `--remote` a remote host.
 * With `--mixed`, nodes are upgraded and downgraded between the latest release and this tree. With `--record FILE`, an interrupted run continues where
 * it was when it is started again with the same arguments. With `--ring`, only rings are simulated, without managers:
 * ring/main.ts. With `--jobs` or `--record`, the output comes part by part, and each violation also goes to stderr as soon as it is found.
 *
 * With `--stateless`, the services are stateless, with `--fencing` only some. `--splits` draws such clusters with quick timers, in which
 * nothing may ever run twice (splits.ts).
 *
 * With `--additions`, each seed is played with and without each behaviour that only Quorate has (additions/judge.ts); `--release` works too.
 *
 * With `--wide`, each seed draws its own cluster and has more kinds of faults (wide/run.ts); `--episode TEXT` chooses the first by its name.
 *
 * With `--slow`, operations take up to minutes, and are audited against the constraints (slow/run.ts); `--serial` allows one plan at a time.
 * In both, `--release` plays the latest release, and `--plain` leaves out the second spelling of the configuration (spelling/twins.ts).
 *
 * `--small` draws nothing: it plays all short sequences of events on small clusters (small/main.ts).
 *
 * The exit code is 127 for a crash, 128 if the cluster does not settle, and 129 for a broken invariant.
 */
import { firstSeed, option, partsOf, printLog, runParts, textOption } from "./jobs.ts";

/**
 * Number of seeds for each process, if there are several. In a long run there are more, because a process becomes twice as
 * fast over time.
 */
const partSeeds = (all: number) =>
  all < 1000 ? 10 : ["--wide", "--slow"].some((word) => process.argv.includes(word)) ? 500 : 100;

const KINDS = [
  "--foreign",
  "--fencing",
  "--watchdog",
  "--device",
  "--remote",
  "--mixed",
  "--wide",
  "--release",
  "--slow",
  "--serial",
  "--plain",
  "--stateless",
  "--splits",
  "--additions",
];

if (process.argv.includes("--small")) {
  const { runSmall } = await import("./small/main.ts");
  process.exit(await runSmall());
}

const recordFile = () => textOption("record");
const episode = textOption("episode");

if (recordFile() !== undefined && !process.argv.includes("--seed")) {
  console.error("--record needs --seed, so that the run can continue with the same seeds");
  process.exit(2);
}
const first = firstSeed();

if (process.argv.includes("--ring")) {
  const maybe = (name: string) =>
    process.argv.includes(`--${name}`) ? option(name, 3) : undefined;
  const { runPart, runRings } = await import("./ring/main.ts");
  const words = {
    seed: first,
    seeds: option("seeds", 1),
    nodes: maybe("nodes"),
    minutes: maybe("minutes"),
  };
  const isPart = process.argv.includes("--part");
  process.exit(isPart ? runPart(words) : await runRings(words, option("jobs", 1), recordFile()));
}

if (option("jobs", 1) > 1 || recordFile() !== undefined)
  process.exit(await runOnJobs(option("jobs", 1)));

// Loaded only here, because rings alone need no manager.
const { exitOf, Run } = await import("./run.ts");
const count = option("count", 1);
const nodes = option("nodes", 3);
const minutes = option("minutes", 1);
const foreign = process.argv.includes("--foreign");
const fencing = process.argv.includes("--fencing");
const watchdog = process.argv.includes("--watchdog");
const device = process.argv.includes("--device");
const remote = process.argv.includes("--remote");
const mixed = process.argv.includes("--mixed");
const stateless = process.argv.includes("--stateless");
const release = process.argv.includes("--release");
const plain = process.argv.includes("--plain");
const showLog = process.argv.includes("--log");

const kind = `${stateless ? " --stateless" : ""}${mixed ? " --mixed" : ""}${remote ? " --remote" : ""}${device ? " --device" : ""}${foreign ? " --foreign" : ""}${fencing ? " --fencing" : ""}${watchdog ? " --watchdog" : ""}`;
const report = count === 1 ? (line: string) => console.log(line) : () => {};
let worst = 0;
if (process.argv.includes("--wide")) process.exit(await runWide());
if (process.argv.includes("--slow")) process.exit(await runSlow());
if (process.argv.includes("--splits")) process.exit(await runSplits());
if (process.argv.includes("--additions")) process.exit(await runAdditions());
for (let seed = first; seed < first + count; seed++) {
  const run = new Run(seed, {
    nodes,
    minutes,
    foreign,
    fencing,
    watchdog,
    device,
    remote,
    mixed,
    stateless,
    keepLogs: showLog,
    report,
  });
  try {
    const result = run.run();
    console.log(
      `seed ${seed} nodes ${nodes} minutes ${minutes} hash ${result.hash} steps ${result.steps} ` +
        `acknowledged ${result.acknowledged} faults ${result.faults} settled ${result.settledMs} ms`,
    );
  } catch (error) {
    failed(
      `seed ${seed} nodes ${nodes} minutes ${minutes}`,
      error,
      `--seed ${seed} --nodes ${nodes} --minutes ${minutes}${kind}`,
    );
  } finally {
    if (showLog && count === 1) printLog(run.world);
  }
}

process.exit(worst);

/** Runs wide seeds. Returns the highest exit code. */
async function runWide(): Promise<number> {
  const { WideRun } = await import("./wide/run.ts");
  for (let seed = first; seed < first + count; seed++) {
    const run = new WideRun(seed, { release, plain, episode, keepLogs: showLog, report });
    const { world, features, twins } = run.cluster;
    try {
      run.run();
      console.log(
        `seed ${seed} steps ${world.steps} twins ${twins.steps}: ${run.played.join("; ")}`,
      );
    } catch (error) {
      failed(
        `seed ${seed} (${run.played.at(-1)}; fencing ${features.fencing})`,
        error,
        `--wide${release ? " --release" : ""}${episode ? ` --episode "${episode}"` : ""} --seed ${seed}`,
      );
    }
    if (showLog && count === 1) printLog(world);
  }
  return worst;
}

/** Runs slow seeds. Returns the highest exit code. */
async function runSlow(): Promise<number> {
  const { SlowRun } = await import("./slow/run.ts");
  const serial = process.argv.includes("--serial");
  for (let seed = first; seed < first + count; seed++) {
    const run = new SlowRun(seed, { serial, release, plain, keepLogs: showLog, report });
    const { world, interference, twins } = run.cluster;
    try {
      run.run();
      console.log(
        `seed ${seed} steps ${world.steps} twins ${twins.steps} overlaps ${interference.overlaps}`,
      );
    } catch (error) {
      const words = `--slow${serial ? " --serial" : ""}${release ? " --release" : ""}`;
      failed(`seed ${seed}`, error, `${words} --seed ${seed}`);
    }
    if (showLog && count === 1) printLog(world);
  }
  return worst;
}

/** Runs seeds with splits. Returns the highest exit code. */
async function runSplits(): Promise<number> {
  const { SplitRun } = await import("./splits.ts");
  for (let seed = first; seed < first + count; seed++) {
    const run = new SplitRun(seed);
    try {
      run.run();
      console.log(`seed ${seed} steps ${run.stage.world.steps}: ${run.played[0]}`);
    } catch (error) {
      failed(`seed ${seed} (${run.played.join("; ")})`, error, `--splits --seed ${seed}`);
    }
    if (showLog && count === 1) printLog(run.stage.world);
  }
  return worst;
}

/** Runs seeds with and without each addition. Returns the highest exit code. */
async function runAdditions(): Promise<number> {
  const { JudgedRun } = await import("./additions/judge.ts");
  for (let seed = first; seed < first + count; seed++) {
    const run = new JudgedRun(seed, release);
    try {
      run.run();
      console.log(`seed ${seed}: ${run.title}`);
    } catch (error) {
      const words = `--additions${release ? " --release" : ""} --seed ${seed}`;
      failed(`seed ${seed} (${run.title})`, error, words);
    }
    if (showLog && count === 1 && run.last) printLog(run.last.stage.world);
  }
  return worst;
}

/** @param words the arguments that replay the run */
function failed(title: string, error: unknown, words: string): void {
  console.log(`${title}: ${error}`);
  // The output of a part appears only when the part has ended.
  if (process.argv.includes("--part")) console.error(`found: ${title}: ${error}`);
  console.log(`replay: npm run test:sim -- ${words} --log`);
  if (exitOf(error) === 127 && error instanceof Error) console.error(error.stack);
  worst = Math.max(worst, exitOf(error));
}

/** Runs the seeds in several processes. Returns the highest exit code. */
async function runOnJobs(jobs: number): Promise<number> {
  const parts = partsOf(first, option("count", 1), partSeeds(option("count", 1)));
  const given = ["--nodes", `${option("nodes", 3)}`, "--minutes", `${option("minutes", 1)}`];
  given.push("--part", ...KINDS.filter((word) => process.argv.includes(word)));
  if (episode !== undefined) given.push("--episode", episode);
  let highest = 0;
  await runParts(
    parts,
    jobs,
    ({ seed, seeds }) => ["--seed", `${seed}`, "--count", `${seeds}`, ...given],
    (_part, output, exit) => {
      process.stdout.write(output);
      highest = Math.max(highest, exit);
    },
    recordFile(),
  );
  return highest;
}
