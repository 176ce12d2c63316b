/** The runner of `npm test` itself: it leaves out no file, and nothing on the machine. */
import { afterAll, expect, test } from "bun:test";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import bunfig from "../../bunfig.toml";
import { until } from "../e2e/hosts.ts";
import { choose, comesFirst } from "./choice.ts";
import { runJob } from "./job.ts";
import { MARK } from "./leftovers.ts";
import { NICE } from "./limits.ts";
import { filesByStage, jobsOf, ROOT, STAGES } from "./stages.ts";

const folder = mkdtempSync(join(tmpdir(), "suite-"));
afterAll(() => rmSync(folder, { recursive: true }));

const shell = (script: string) => ({
  name: "job",
  work: { command: ["sh", "-c", script] },
});

/** A process that has ended has no command line, even if nobody has waited for it yet. */
const isAlive = (pid: string) =>
  existsSync(`/proc/${pid}`) && readFileSync(`/proc/${pid}/cmdline`).length > 0;

test("each test file belongs to one stage, also in a new directory", () => {
  const files = filesByStage();
  const found = [...new Bun.Glob("**/*.test.ts").scanSync(join(ROOT, "test"))];
  expect(STAGES.flatMap((stage) => files.get(stage) ?? []).sort()).toEqual(found.sort());
  expect(STAGES.some((stage) => stage.files?.test("new/new.test.ts"))).toBe(true);
});

test("the jobs of a stage run each of its files once", () => {
  for (const [stage, files] of filesByStage()) {
    const run = jobsOf(stage, files).flatMap(({ work }) => work.files);
    expect(run.sort()).toEqual(files.map((file) => `./test/${file}`));
  }
});

test("a word chooses single files, also if they share a job", () => {
  const files = ["one.test.ts", "two.test.ts", "three.test.ts", "four.test.ts"];
  const chosen = (stage, ...words) =>
    jobsOf(stage, files, words).map(({ name, work }) => [name, work.files.length]);
  const divided = { name: "scenes", parts: 2 };
  expect(chosen(divided, "scenes")).toEqual([
    ["scenes: part 1 of 2", 2],
    ["scenes: part 2 of 2", 2],
  ]);
  expect(chosen(divided, "two")).toEqual([["scenes: two.test.ts", 1]]);
  expect(chosen(divided, "part 2 of 2")).toEqual([["scenes: part 2 of 2", 2]]);
  expect(chosen({ name: "unit" }, "test/two.test.ts")).toEqual([["unit: two.test.ts", 1]]);
  expect(chosen(divided, "five")).toEqual([]);
  expect(chosen({ name: "unit" }, "unit")).toEqual([["unit", 4]]);
});

const namesOf = (...words) => choose(words).chosen.map(({ job }) => job.name);
const filesOf = (...words) => choose(words).chosen.flatMap(({ job }) => job.work.files ?? []);

test("`npm test` and the rest are all tests but the long ones, each once", () => {
  const found = [...new Bun.Glob("./test/**/*.test.ts").scanSync(ROOT)];
  const long = [...filesByStage()].flatMap(([{ suite }, files]) =>
    suite === "long" ? files.map((file) => `./test/${file}`) : [],
  );
  expect(long.filter((file) => !/^\.\/test\/(hosts|long|sim)\/[^/]+$/.test(file))).toEqual([]);
  const wanted = found.filter((file) => !long.includes(file)).sort();
  expect([...filesOf(), ...filesOf("--all", "--rest")].sort()).toEqual(wanted);
  expect(filesOf("--all").sort()).toEqual(wanted);
});

test("`npm test` begins with types and lint, and never installs", () => {
  expect(namesOf().slice(0, 3)).toEqual(["types", "types for browsers", "lint"]);
  const calls = [[], ["sbd.test"], ["--quick"], ["--all"]];
  expect(calls.map((words) => choose(words).installs)).toEqual([false, false, false, true]);
});

test("`npm test` leaves packages, hosts and what may be skipped to the rest", () => {
  const stages = choose([]).chosen.map(({ stage }) => stage);
  expect(stages.filter(({ packages, runsOn }) => packages || runsOn === "hosts")).toEqual([]);
  expect(filesOf("--rest")).toContain("./test/lib/features/web/system/slow-answer.test.ts");
});

test("no test of `npm test` builds an earlier release, which would install its dependencies", () => {
  const builds = (file) =>
    /^import .*\/releases\/build\.ts/m.test(readFileSync(join(ROOT, file), "utf8"));
  expect(filesOf().filter(builds)).toEqual([]);
});

test("`npm test -- WORD` finds every job, but no long test", () => {
  const all = namesOf("--all");
  expect(namesOf(...all).sort()).toEqual(all.sort());
  expect(filesOf("sbd").filter((file) => file.includes("/long/"))).toEqual([]);
  expect(choose(["lint", "lnit"])).toStartWith(
    'No job or test file has "lnit" in its name; did you mean lint?',
  );
  expect(choose(["xyzzyx"])).toMatch(
    /^The jobs are:.* {2}lint.*"xyzzyx" in its name\..*test:hosts$/s,
  );
  expect(choose(["--al"])).toStartWith("The option --al is unknown.");
});

test("a plain `bun test` has all unit tests, and none that needs hosts", () => {
  const isIgnored = (file) =>
    bunfig.test.pathIgnorePatterns.some((folder) => `test/${file}`.startsWith(`${folder}/`));
  for (const [stage, files] of filesByStage()) {
    if (comesFirst(stage)) expect(files.filter(isIgnored)).toEqual([]);
    if (stage.runsOn === "hosts" || stage.suite === "long")
      expect(files.filter(isIgnored)).toEqual(files);
  }
});

test("a stage has the packages without which its files are skipped", () => {
  const lacking = [...filesByStage()].flatMap(([stage, files]) =>
    files.flatMap((file) => {
      const text = readFileSync(join(ROOT, "test", file), "utf8");
      const lists = text.match(/whyNoPackages\(\[[^\]]*\]/g) ?? [];
      const names = lists.flatMap((list) => [...list.matchAll(/"(.+?)"/g)].map(([, name]) => name));
      return names.filter((name) => !stage.packages?.includes(name)).map((n) => `${file}: ${n}`);
    }),
  );
  expect(lacking).toEqual([]);
});

test("tests are counted, and a skip is shown even if it gives no reason", async () => {
  const file = join(folder, "some.test.ts");
  writeFileSync(file, `test("a", () => {}); test.skip("b", () => {});`);
  const outcome = await runJob(
    { name: "job", work: { files: [file] }, nice: NICE.low },
    join(folder, "count"),
  );
  expect(outcome).toEqual({ passed: 1, failed: 0, skipped: 1, lines: ["  (skip) b"] });
});

test("a file that does not load is a failure", async () => {
  const file = join(folder, "broken.test.ts");
  writeFileSync(file, `import "./nothing.ts";`);
  const outcome = await runJob({ name: "job", work: { files: [file] } }, join(folder, "broken"));
  expect(outcome).toMatchObject({ passed: 0, failed: 1 });
  expect(outcome.lines).toContain("FAILED: job ended with exit code 1");
});

test("a job that hangs is killed, and says so", async () => {
  const outcome = await runJob(shell("sleep 600"), join(folder, "hang"), { limitMs: 100 });
  expect(outcome.failed).toBe(1);
  expect(outcome.lines.at(-1)).toStartWith("KILLED: job had not ended after 0.1 s");
});

test("what a job leaves running is ended, in another session or without its environment", async () => {
  const pids = join(folder, "pids");
  const stay = `sh -c 'echo $$ >> ${pids}; exec sleep 600' &`;
  const script = `: > ${pids}; setsid ${stay} env -i ${stay} until [ $(wc -l < ${pids}) = 2 ]; do sleep 0.01; done`;
  expect((await runJob(shell(script), join(folder, "stay"))).passed).toBe(1);
  expect(readFileSync(pids, "utf8").trim().split("\n").map(isAlive)).toEqual([false, false]);
});

test("jobs end, and their files go, even if the runner is killed", async () => {
  const own = join(folder, "killed");
  mkdirSync(own);
  const job = Bun.spawn(["sleep", "600"], { env: { [MARK]: `${own}/0/tmp` }, detached: true });
  const script = `import { cleanUpAtEnd } from "${import.meta.dir}/leftovers.ts";
    cleanUpAtEnd("${own}"); process.kill(process.pid, "SIGKILL");`;
  await Bun.spawn([process.execPath, "-e", script]).exited;
  await job.exited;
  expect(job.signalCode).toBe("SIGKILL");
  await until("the files are removed", 60_000, async () => (existsSync(own) ? undefined : true));
});

test.each([
  ["deb-systemd-helper", "enable a.service", "update-state a.service\n"],
  ["deb-systemd-helper", "--user enable a.socket", "--user update-state a.socket\n"],
  ["deb-systemd-helper", "--quiet was-enabled a.timer", "--quiet was-enabled a.timer\n"],
  ["update-rc.d", "a defaults", "a defaults-disabled\n"],
  ["update-rc.d", "a enable", ""],
  ["systemctl", "--system daemon-reload", "--system daemon-reload\n"],
  ["systemctl", "enable --now a", ""],
  ["systemctl", "try-restart a", ""],
  ["invoke-rc.d", "a start", ""],
  ["deb-systemd-invoke", "restart a.service", ""],
])("a package that calls `%s %s` enables and starts nothing", (name, words, passedOn) => {
  const [guards, real] = [mkdtempSync(join(folder, "guards-")), mkdtempSync(join(folder, "real-"))];
  symlinkSync(join(import.meta.dir, "guard.sh"), join(guards, name));
  writeFileSync(join(real, name), `#!/bin/sh\necho "$*"\n`, { mode: 0o755 });
  const done = Bun.spawnSync([join(guards, name), ...words.split(" ")], {
    env: { PATH: `${guards}:${real}` },
  });
  expect([done.exitCode, done.stdout.toString()]).toEqual([0, passedOn]);
});

test("a TMPDIR that is missing is refused in one line", () => {
  const env = { ...process.env, TMPDIR: "/no/such/folder" };
  const { exitCode, stderr } = Bun.spawnSync([process.execPath, "test/run.ts", "lint"], {
    cwd: ROOT,
    env,
  });
  expect([exitCode, stderr.toString()]).toEqual([
    2,
    "The tests cannot use /no/such/folder: it does not exist. Set TMPDIR to another folder.\n",
  ]);
});
