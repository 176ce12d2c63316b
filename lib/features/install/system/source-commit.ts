/** Finds out from which commit a tree of sources is, so that the program that is built from it can name it. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

const SHOWN_DIGITS = 8;

/** Returns what git prints in a folder; undefined if it fails or is missing. */
export function gitOutput(root: string, ...args: readonly string[]): string | undefined {
  if (Bun.which("git") === null) return undefined;
  const done = Bun.spawnSync(["git", "-C", root, ...args], { stdin: "ignore", stderr: "ignore" });
  return done.exitCode === 0 ? done.stdout.toString().trim() : undefined;
}

/** Returns the abbreviated commit, with "-dirty" if tracked files outside test/ were changed since, or "unknown". */
export function sourceCommit(root: string): string {
  // An archive that was unpacked inside another repository must not get that one's commit.
  const head = existsSync(join(root, ".git")) ? gitOutput(root, "rev-parse", "HEAD") : undefined;
  if (head !== undefined) {
    // The tests of a release write their results there while they compare builds.
    const status = ["status", "--porcelain", "--untracked-files=no", "--", ":!test"];
    const isChanged = gitOutput(root, ...status) !== "";
    return `${head.slice(0, SHOWN_DIGITS)}${isChanged ? "-dirty" : ""}`;
  }
  // npm packs this file (lib/features/install/package/npm-prepare.sh).
  const packed = join(root, "dist/commit");
  if (existsSync(packed)) return readFileSync(packed, "utf8").trim();
  // `git archive` writes the commit into this file (.gitattributes).
  const path = join(root, ".commit");
  const noted = existsSync(path) ? readFileSync(path, "utf8").trim() : "";
  return /^[0-9a-f]{40}$/.test(noted) ? noted.slice(0, SHOWN_DIGITS) : "unknown";
}
