/** `.ci/release`: it leaves out no test and no scene, and shows nothing as passed that has not passed on a commit that counts. */
import { afterAll, describe, expect, test } from "bun:test";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { VERSION } from "../../lib/base/version.ts";
import { scripts } from "../../package.json";
import { until } from "../e2e/hosts.ts";
import { isMissing } from "../missing.ts";
import { SHARES } from "../releases/own-tests.ts";
import { choose } from "./choice.ts";
import { COMPUTING_LIMIT_MS } from "./limits.ts";
import { firstSequenceOf, releaseSteps } from "./release-steps.ts";
import { git, RESULTS_FILE, Results } from "./results.ts";
import { runRoutine } from "./routine.ts";
import { ROOT } from "./stages.ts";
import { fileNameOf, narrowed, type Step } from "./step.ts";

const steps = releaseSteps({ isFull: false });
const fullSteps = releaseSteps({ isFull: true });
const filesOf = (some) => some.flatMap(({ work }) => work.files ?? []);
const lineOf = ({ work }) => work.command?.[2] ?? "";
const namesOf = (some) => some.map(({ name }) => name);
const found = (pattern: string) => [...new Bun.Glob(pattern).scanSync(ROOT)].sort();

describe("the steps of a release", () => {
  const repeated = steps.filter(({ env }) => env?.["FAILOVER"] === "full");
  const divided = steps.filter((s) => s.scenes);
  const whole = steps.filter((s) => !s.scenes && !repeated.includes(s));

  test("repeat each simulation in full that otherwise plays a sample", () => {
    const hasSample = (file) => readFileSync(join(ROOT, file), "utf8").includes('"FAILOVER"');
    expect(filesOf(repeated)).toEqual(found("./test/sim/**/*.test.ts").filter(hasSample));
  });

  test("have each test file once, or share out its scenes", () => {
    expect(steps.map(lineOf)).toContain("npm test");
    const ofNpmTest = choose([]).chosen.map(({ job }) => job);
    const files = [...filesOf([...whole, ...ofNpmTest]), ...new Set(filesOf(divided))];
    expect(files.sort()).toEqual(found("./test/**/*.test.ts"));
  });

  test.each(found("./test/hosts/*.test.ts"))(
    "have each scene once: %s",
    (file) => {
      // The file itself lists its scenes when it refuses a name.
      const { stderr } = Bun.spawnSync([process.execPath, "test", file], {
        cwd: ROOT,
        env: { ...process.env, SCENES: "?" },
      });
      const [, listed] = /^error: .* The scenes are: (.+)$/m.exec(stderr.toString()) ?? [];
      expect(listed, stderr.toString()).toBeDefined();
      const all = listed.split("|").sort();
      const own = steps.filter((step) => filesOf([step]).includes(file));
      expect(own.flatMap(({ scenes }) => scenes ?? all).sort()).toEqual(all);
    },
    COMPUTING_LIMIT_MS,
  );

  test("have each of the latest release's files once", () => {
    const files = [..."abcdefghijk"];
    expect(
      Object.values(SHARES)
        .flatMap((share) => share(files))
        .sort(),
    ).toEqual(files);
  });

  test("are the same with --full, which has the tests of interoperation in full", () => {
    expect(namesOf(fullSteps)).toEqual(namesOf(steps));
    const inFull = filesOf(fullSteps.filter(({ env }) => env?.["INTEROP"] === "full"));
    expect(inFull).toEqual(expect.arrayContaining(found("./test/**/*-interop.test.ts")));
  });

  test("draw no seed, but each version has other sequences", () => {
    const seeded = steps.map(lineOf).filter((line) => /test:sim (?!-- --small)/.test(line));
    expect(seeded.filter((line) => !line.endsWith("--seed 10000"))).toEqual([]);
    const firsts = ["0.7.0", "0.7.1", "0.8.0", "1.0.0"].map(firstSequenceOf);
    expect(firsts).toEqual([7_000_000, 7_010_000, 8_000_000, 100_000_000]);
    expect(steps.map(lineOf).join()).toContain(
      `--sample 10000 --seed ${firstSequenceOf(VERSION)} `,
    );
  });

  test("have names that differ, also as names of files", () => {
    expect(new Set(steps.map(fileNameOf)).size).toBe(steps.length);
  });

  test("are chosen by a word of their name, or of a scene", () => {
    const chosen = (word) => narrowed(steps, [word]).map(({ name, scenes }) => [name, scenes]);
    expect(chosen("long: guide")).toEqual([["long: guide", undefined]]);
    expect(chosen("failures-stop")).toEqual([["compare: failures", ["failures-stop"]]]);
    expect(chosen("xyzzyx")).toEqual([]);
  });
});

test("the gate has the suite, the README's commands, the package, the guide, the downgrade and 500 sequences", () => {
  const gate = steps.filter(({ isGate }) => isGate);
  const rest = filesOf(choose(["--rest"]).chosen.map(({ job }) => job));
  const isOfRest = (step) => rest.includes(filesOf([step])[0]);
  expect(filesOf(gate.filter(isOfRest)).sort()).toEqual(rest.sort());
  expect(namesOf(gate.filter((step) => !isOfRest(step))).sort()).toEqual([
    "build",
    "build packages",
    "long: downgrade",
    "long: guide",
    "minimal Debian: ordinary user",
    "minimal Debian: root",
    "npm test",
    "packages: install and upgrade",
    "sim: 500 sequences",
  ]);
});

test("pairs and sequences have the timers of a new cluster, and the single events also the old ones", () => {
  const timersOf = (words) => [
    ...new Set(steps.filter((step) => lineOf(step).includes(words)).map(({ env }) => env.TIMERS)),
  ];
  const searches = ["--events 2", "--sample", "--events 1"];
  expect(searches.map(timersOf)).toEqual([["new"], ["new"], ["new", "old"]]);
});

test.each(["--turns", "guide"])("--status judges all steps, so it refuses %s", (word) => {
  const argv = [process.execPath, "test/release.ts", "--status", word];
  expect(Bun.spawnSync(argv, { cwd: ROOT }).exitCode).toBe(64);
});

test("there are five scripts of tests, and no other program of tests", () => {
  const names = Object.keys(scripts).filter((name) => name.startsWith("test"));
  expect(names).toEqual(["test", "test:all", "test:sim", "test:hosts", "test:search"]);
  expect(found("test/*/main.ts")).toEqual(["test/bench/main.ts", "test/sim/main.ts"]);
});

const folder = mkdtempSync(join(tmpdir(), "routine-"));
afterAll(() => rmSync(folder, { recursive: true }));

const AUTHOR = ["-c", "user.name=a", "-c", "user.email=a@example.org"];

/** A checkout with a release and one commit after it. Its steps note their names when they start. */
function setting() {
  const own = mkdtempSync(join(folder, "case-"));
  const [root, trace] = [join(own, "checkout"), join(own, "trace")];
  mkdirSync(root);
  git(root, "init");
  let commits = 0;
  /** Without a path, it commits only the results. */
  function commit(path?: string): string {
    if (path !== undefined) writeFileSync(join(root, path), String(commits++));
    git(root, "add", "--all");
    git(root, ...AUTHOR, "commit", "-m", "change");
    return git(root, "rev-parse", "--short=8", "HEAD");
  }
  const history = { release: commit("code"), first: commit("code") };
  const step = (name: string, script = "", rest: Partial<Step> = {}): Step => ({
    name,
    work: { command: ["sh", "-c", `cd ${own}; echo ${name} >> trace; ${script}`] },
    runsOn: "machine",
    limitMinutes: 1,
    isGate: true,
    ...rest,
  });
  const open = (clone = root) => new Results(clone, history.release);
  async function call(
    steps: readonly Step[],
    { signal = new AbortController().signal, clone = root } = {},
  ) {
    writeFileSync(trace, "");
    const said: string[] = [];
    const kept = open(clone);
    await runRoutine(kept.due(steps), {
      logs: join(own, "logs"),
      say: (line) => said.push(line),
      interruption: signal,
      whyStop: () => kept.whyVoid(),
      onResult: (step, result) => kept.keep(step, result),
    });
    const table = open(clone).table(steps);
    const rows = table.split("\n").slice(2, -3);
    const results = rows.map((row) => row.split("|")[3].trim());
    const ran = readFileSync(trace, "utf8").split("\n").slice(0, -1);
    return { ran, results, table, said: said.join("\n") };
  }
  return { own, root, history, commit, step, open, call };
}

const hasNoGit = isMissing("git", "the routine of a release");
const IN_TURNS = { isGate: false };

describe.skipIf(hasNoGit)("results", () => {
  test("let a second call repeat only what has failed; a commit of more than results repeats the gate", async () => {
    const { own, commit, step, call } = setting();
    const steps = [step("a", "echo why; test -e mended"), step("b")];
    const first = await call(steps);
    expect(first).toMatchObject({ ran: ["a", "b"], results: ["FAILED", "passed"] });
    expect(readFileSync(/see (.*)/.exec(first.said)[1], "utf8")).toBe("why\n");
    writeFileSync(join(own, "mended"), "");
    expect(await call(steps)).toMatchObject({ ran: ["a"], results: ["passed", "passed"] });
    expect((await call(steps)).ran).toEqual([]);
    commit();
    expect((await call(steps)).ran).toEqual([]);
    commit("README.md");
    expect((await call(steps)).ran).toEqual(["a", "b"]);
  });

  test("of the turns outlive their commit, which the table names, but not a release", async () => {
    const { root, history, commit, step, open, call } = setting();
    const steps = [step("t", "", IN_TURNS), step("g")];
    await call(steps);
    const second = commit("code");
    expect(
      open()
        .table(steps)
        .replaceAll(/\d+\.\d/g, "0.0")
        .split("\n"),
    ).toEqual([
      "| part  | step | verdict | minutes | commit   |",
      "| ----- | ---- | ------- | ------- | -------- |",
      "| gate  | g    | NOT RUN |         |          |",
      `| turns | t    | passed  | 0.0     | ${history.first} |`,
      "",
      `The gate: 0 of 1 steps have passed on ${second}.`,
      "The turns: 1 of 1 steps have passed since the latest release.",
    ]);
    const [file, before] = [join(root, RESULTS_FILE), history.release];
    history.release = history.first;
    expect(open().hasPassed(steps[0])).toBe(false);
    // As after a merge with a clone that has begun the new file.
    writeFileSync(file, readFileSync(file, "utf8").replace(before, history.release));
    expect(open().hasPassed(steps[0])).toBe(false);
  });

  test("are in the file as soon as a step ends, and a new clone goes on from there", async () => {
    const { own, root, commit, step, call } = setting();
    const a = step("a", "", IN_TURNS);
    const b = step(
      "b",
      `grep -E '^. a . [0-9a-f]{12} . passed . 0.0 .$' checkout/${RESULTS_FILE}`,
      IN_TURNS,
    );
    expect((await call([a, b])).results).toEqual(["passed", "passed"]);
    commit();
    const clone = join(own, "clone");
    git(own, "clone", "--depth=1", `file://${root}`, clone);
    const steps = [a, b, step("c", "false", IN_TURNS), step("d", "", IN_TURNS)];
    expect((await call(steps, { clone })).ran.slice(0, 2)).toEqual(["c", "d"]);
  });

  test("of the turns outlive a rewritten history, but not a later failure", async () => {
    const { own, root, history, commit, step, open, call } = setting();
    const turn = step("t", "test ! -e broken", IN_TURNS);
    await call([turn]);
    git(root, "reset", "--soft", history.release);
    commit("code");
    expect(open().hasPassed(turn)).toBe(true);
    writeFileSync(join(own, "broken"), "");
    await call([turn]);
    commit("code");
    expect(open().resultOf(turn).verdict).toBe("FAILED");
  });

  test("give the order of the turns: none, a failure, and then the oldest", async () => {
    const { commit, step, call } = setting();
    const [a, b, c] = ["a", "b", "c"].map((name) => step(name, "", IN_TURNS));
    const failing = step("f", "false", IN_TURNS);
    await call([b]);
    commit("code");
    await call([a, failing]);
    commit("code");
    expect((await call([a, b, failing, c])).ran).toEqual(["c", "f", "b", "a"]);
  });

  test("of two clones are merged, and a failure outweighs a pass", async () => {
    const { own, root, commit, step, open, call } = setting();
    copyFileSync(join(ROOT, ".gitattributes"), join(root, ".gitattributes"));
    const [a, b, c, d] = ["a", "b", "c", "d"].map((name) => step(name, "", IN_TURNS));
    commit();
    await call([a]);
    commit();
    const clone = join(own, "clone");
    git(own, "clone", root, clone);
    await call([b, step("d", "false", IN_TURNS)]);
    commit();
    await call([c, d], { clone });
    git(clone, ...AUTHOR, "commit", "--all", "-m", "results");
    git(root, ...AUTHOR, "pull", "--no-rebase", "--no-edit", clone);
    const verdicts = [a, b, c, d].map((one) => open().resultOf(one).verdict);
    expect(verdicts).toEqual(["passed", "passed", "passed", "FAILED"]);
  });

  test.each([
    ["Windows line ends", (text) => text.replaceAll("\n", "\r\n"), undefined],
    ["a conflict", (text) => `${text}<<<<<<< HEAD\n`, /results.md:8: this is no row/],
    ["nothing", () => "", /results.md:1: this is not the title/],
  ])("in a file with %s are read, or the line is named", async (_, edit, error) => {
    const { root, step, open, call } = setting();
    const [turn, file] = [step("t", "", IN_TURNS), join(root, RESULTS_FILE)];
    await call([turn]);
    writeFileSync(file, edit(readFileSync(file, "utf8")));
    if (error) expect(open).toThrow(error);
    else expect(open().hasPassed(turn)).toBe(true);
  });

  test.each(["code", "new"])("are not kept if the file %s changes meanwhile", async (file) => {
    const { root, step, call } = setting();
    const steps = [step("a"), step("b", `echo other > checkout/${file}`), step("c")];
    const none = ["NOT RUN", "NOT RUN", "NOT RUN"];
    expect(await call(steps)).toMatchObject({ ran: ["a", "b"], results: none });
    git(root, "clean", "--force", "--exclude=test");
    git(root, "checkout", ".");
    expect((await call([steps[0], step("b")])).ran).toEqual(["b"]);
  });
});

describe.skipIf(hasNoGit)("a routine", () => {
  test("builds once in each call that needs it, and runs nothing on a failed build", async () => {
    const { own, step, call } = setting();
    const needs = step("build", "test ! -e broken");
    const steps = [step("a", "false", { needs }), step("b", "", { needs })];
    expect((await call(steps)).ran).toEqual(["build", "a", "b"]);
    expect((await call(steps)).ran).toEqual(["build", "a"]);
    writeFileSync(join(own, "broken"), "");
    expect(await call([step("c", "", { needs })])).toMatchObject({
      ran: ["build"],
      results: ["NOT RUN"],
    });
  });

  test("does not take skipped tests for passed", async () => {
    const { own, step, call } = setting();
    const tests = (name: string, text: string, maySkip: boolean) => {
      writeFileSync(join(own, `${name}.test.ts`), `${text} test.skip("b", () => {});`);
      return step(name, "", { work: { files: [join(own, `${name}.test.ts`)] }, maySkip });
    };
    const one = `test("a", () => {});`;
    const steps = [tests("all", "", true), tests("some", one, false), tests("meant", one, true)];
    const suite = step("suite", "echo 'all of it took 1 s; 7 skipped'");
    expect((await call([...steps, suite])).results).toEqual([
      "SKIPPED",
      "SKIPPED",
      "passed",
      "SKIPPED",
    ]);
  });

  test("kills a step at its limit", async () => {
    const { step, call } = setting();
    const { results, said } = await call([step("a", "sleep 600", { limitMinutes: 0.002 })]);
    expect([results, said]).toEqual([
      ["FAILED"],
      expect.stringContaining("KILLED: a had not ended"),
    ]);
  });

  test("leaves a step's scenes to its file", async () => {
    const { own, step, call } = setting();
    const file = join(own, "some.test.ts");
    writeFileSync(
      file,
      `import { testScenes } from "${import.meta.dir}/scenes.ts";
      testScenes({ good() {}, bad() { throw new Error("no"); }, far() {} }, (name) => name === "far" ? "it is far" : undefined);`,
    );
    const steps = ["good", "bad", "far", "unknown"].map((name) =>
      step(name, "", { work: { files: [file] }, scenes: [name] }),
    );
    const { results, said } = await call(steps);
    expect(results).toEqual(["passed", "FAILED", "SKIPPED", "FAILED"]);
    expect(said).toContain("skipped: far: it is far");
  });
});

describe.skipIf(hasNoGit)("side by side, a routine", () => {
  test("runs three steps on hosts side by side, and one for the machine after them", async () => {
    const { step, call } = setting();
    const meet = "until [ $(wc -l < trace) -ge 3 ]; do sleep 0.01; done; echo end >> trace";
    const onHosts = ["a", "b", "c", "d"].map((name) => step(name, meet, { runsOn: "hosts" }));
    const { ran } = await call([...onHosts, step("alone")]);
    expect(ran.slice(0, 4).sort()).toEqual(["a", "b", "c", "end"]);
    expect(ran.slice(-2)).toEqual(["end", "alone"]);
  });

  test("keeps guests apart from hosts and from each other, in their order", async () => {
    const { step, call } = setting();
    const steps = ["hosts", "guests", "guests", "hosts"].map((runsOn, at) =>
      step(`s${at}`, "sleep 0.1; echo end >> trace", { runsOn }),
    );
    expect((await call(steps)).ran.join()).toBe("s0,end,s1,end,s2,end,s3,end");
  });

  test("gives each core a step in the background, beside all others and at the lowest priority", async () => {
    const { step, call } = setting();
    const cores = availableParallelism();
    const wait = "until grep -q last trace; do sleep 0.01; done; test $(nice) = 19";
    const searches = Array.from({ length: cores }, (_, at) =>
      step(`search${at}`, wait, { runsOn: "background" }),
    );
    const meet = `until [ $(grep -c search trace) = ${cores} ]; do sleep 0.01; done`;
    const { results } = await call([step("first", meet), step("last"), ...searches]);
    expect(new Set(results)).toEqual(new Set(["passed"]));
  });

  test("leaves neither a result nor a process nor a file of a step that is interrupted", async () => {
    const { own, step, call } = setting();
    const script = `import { claimFolder } from "${import.meta.dir}/leftovers.ts";
      claimFolder("${own}/outside"); await Bun.write("${own}/begun", process.pid + " " + process.env.TMPDIR); await Bun.sleep(600_000);`;
    writeFileSync(join(own, "hang.ts"), script);
    const interruption = new AbortController();
    const steps = [step("a"), step("b", "mkdir outside; bun hang.ts"), step("c")];
    const called = call(steps, interruption);
    const [pid, temporary] = await until("the step runs", 60_000, async () => {
      const text = await Bun.file(`${own}/begun`)
        .text()
        .catch(() => "");
      return text === "" ? undefined : text.split(" ");
    });
    interruption.abort();
    expect(await called).toMatchObject({
      ran: ["a", "b"],
      results: ["passed", "NOT RUN", "NOT RUN"],
    });
    expect([temporary, `${own}/outside`, `/proc/${pid}/cwd`].filter(existsSync)).toEqual([]);
  });
});
