/** The releases. Tests that run the latest one beside today's program build it from this repository's history. */
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { lockFile } from "../../lib/runtime/ffi/record-lock.ts";

/** The commits of all releases, oldest first. */
export const RELEASES: readonly string[] = [
  "2bc6a8232f475f707bd8a071591c647c9c7f6603",
  "5d1c6bd7bb3e1c0bbedcb85c03b19ced6ce74aa1",
  "aac263c6580a21b573bcc7c58244b01f60838196",
  "af07602a5cad4e1cc0e0f72a3a34cd0a7f87e014",
  "33c110601f4b3001c9e3e16bf5791cbded42f899",
  "07d72bd887976e4b82a758119e4d259bfdeaa1e9",
  "9fa1661995ee05338535d69287fb36de2018c8ec",
  "d1a99992671d131bd24d15dd918bd6ea65aa561e",
  "c1d32960768eaf7f39e5fa730bba62f838469bde",
];

export const LATEST_RELEASE: string = RELEASES.at(-1) ?? "";

const root = resolve(import.meta.dir, "../..");
const cache = join(root, "node_modules/.cache/releases");
const LOCK_POLL_MS = 200;

/** Returns the name of a release in messages and in the paths of its fixtures. */
export const releaseName = (commit: string): string => commit.slice(0, 8);

/** Returns why a release cannot be built here, as in a shallow clone or a source archive; undefined if it can. */
export function whyNoRelease(commit: string = LATEST_RELEASE): string | undefined {
  if (Bun.which("git") === null) return "git is missing";
  const found = Bun.spawnSync(["git", "cat-file", "-e", `${commit}^{commit}`], { cwd: root });
  if (found.exitCode === 0) return undefined;
  if (found.stderr.includes("safe.directory")) return "git refuses the checkout of another user";
  return `this checkout has no history back to ${releaseName(commit)} (try: git fetch --unshallow)`;
}

/** Returns whether a release cannot be built here, and prints what is skipped then. */
export function isReleaseMissing(skipped: string, commit: string = LATEST_RELEASE): boolean {
  const why = whyNoRelease(commit);
  if (why !== undefined) console.log(`skipped: ${skipped}, because ${why}`);
  return why !== undefined;
}

function must(cwd: string, ...argv: readonly string[]): void {
  const done = Bun.spawnSync([...argv], { cwd, stdin: "ignore" });
  if (done.exitCode !== 0)
    throw new Error(`${argv.join(" ")} failed in ${cwd}:\n${done.stdout}${done.stderr}`);
}

function build(commit: string, directory: string): void {
  rmSync(directory, { recursive: true, force: true });
  // A clone, because a build that asks git for its commit must not get that of the checkout around it.
  must(root, "git", "clone", "--quiet", "--shared", "--no-checkout", ".", directory);
  must(directory, "git", "checkout", "--quiet", "--detach", commit);
  must(directory, "npm", "ci", "--include=dev", "--prefer-offline", "--no-audit", "--no-fund");
  must(directory, "npm", "run", "build");
}

/** Returns the tree of a release, with its own locked dependencies and its dist/. The first call builds it; other processes wait for that. */
export function releaseDirectory(commit: string): string {
  const directory = join(cache, commit);
  const finished = `${directory}.built`;
  if (existsSync(finished)) return directory;
  const why = whyNoRelease(commit);
  if (why !== undefined) throw new Error(`cannot build ${releaseName(commit)}: ${why}`);
  mkdirSync(cache, { recursive: true });
  // The kernel gives the lock up with its process, so a build that was killed blocks nobody.
  const lock = openSync(`${directory}.lock`, "w");
  try {
    while (!lockFile(lock)) Bun.sleepSync(LOCK_POLL_MS);
    if (!existsSync(finished)) {
      build(commit, directory);
      writeFileSync(finished, "");
    }
  } finally {
    closeSync(lock);
  }
  return directory;
}

/** Returns the program of a release. The links with the names of the tools are beside it. */
export const releaseProgram = (commit: string): string =>
  join(releaseDirectory(commit), "dist/quorate");

/** Returns the version of a release, such as "0.7.0". */
export const releaseVersion = (commit: string): string =>
  JSON.parse(readFileSync(join(releaseDirectory(commit), "package.json"), "utf8")).version;
