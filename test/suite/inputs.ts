/** On which files of the checkout the result of a release's step depends: those of the program, and its own. */
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** Returns git's id of each file of a checkout as it is now, committed or not. */
export function fileIdsOf(root: string): ReadonlyMap<string, string> {
  const script = `own=$(git rev-parse --git-path index) && index=$(mktemp) && trap 'rm -f "$index"' EXIT && cp -p "$own" "$index" &&
    export GIT_INDEX_FILE="$index" && git add --all && git ls-files --stage -z`;
  const done = Bun.spawnSync(["sh", "-c", script], { cwd: root });
  if (!done.success) throw new Error(`git cannot read ${root}: ${done.stderr}`);
  const rows = done.stdout.toString().matchAll(/([^\t]+)\t([^\0]+)\0/g);
  return new Map([...rows].map(([, id, path]) => [path!, id!]));
}

export const isOfProgram = (path: string): boolean => !/^(test|docs|\.ci)\/|\.md$/.test(path);

const isCode = (path: string): boolean => /^test\/.*\.ts$/.test(path);

/** Those who import it name a page without its folder and ending. */
const MANUAL_READER = "test/e2e/manual.ts";

const transpiler = new Bun.Transpiler({ loader: "ts" });

/** Finds the files of tests by what their code names. In doubt a file counts, which only costs a second run. */
export class OwnFiles {
  private readonly paths: readonly string[];
  private readonly named = new Map<string, readonly string[]>();

  constructor(
    private readonly root: string,
    paths: Iterable<string>,
  ) {
    this.paths = [...paths].filter((path) => !isOfProgram(path));
  }

  /** Returns the files that match the patterns, with all that these import, start or read. */
  of(patterns: readonly string[]): ReadonlySet<string> {
    const found = new Set(patterns.flatMap((pattern) => this.matching(pattern)));
    for (const path of found) {
      if (!isCode(path)) continue;
      if (!this.named.has(path)) this.named.set(path, this.namedBy(path));
      for (const next of this.named.get(path)!) found.add(next);
    }
    return found;
  }

  private matching(pattern: string): readonly string[] {
    if (!pattern.includes("*")) return this.paths.includes(pattern) ? [pattern] : [];
    const glob = new Bun.Glob(pattern);
    return this.paths.filter((path) => glob.match(path));
  }

  private namedBy(path: string): readonly string[] {
    // This drops the comments, which name many files that the code does not read.
    const text = transpiler.transformSync(readFileSync(join(this.root, path), "utf8"));
    const folder = dirname(path);
    const wordsIn = (pattern: RegExp) => [...new Set(text.match(pattern))];
    const below = (...folders: string[]) => {
      return (word: string) => folders.flatMap((from) => this.matching(join(from, word)));
    };

    const code = [
      ...wordsIn(/[\w./-]+\.ts\b/g).flatMap(below(folder, ".", "test")),
      ...(/\bimport\([^"]/.test(text) ? this.matching(`${folder}/*.ts`) : []),
    ];
    const bareNames = code.includes(MANUAL_READER) ? wordsIn(/(?<=")[\w/-]+(?=")/g) : [];
    const pages = [
      // A page in the middle of a text is only mentioned.
      ...wordsIn(/(?<=["`}])[\w./*-]+\.md(?=["`])/g).flatMap(below(folder, ".", "docs")),
      ...bareNames.map((name) => `${name}.md`).flatMap(below("docs")),
    ];
    // Names of scenes and fixtures are often computed, so a folder's data counts as a whole.
    const words = new Set([...path.split("/"), ...wordsIn(/(?<=["/])[\w-]+(?=["/`])/g)]);
    const data = this.paths.filter(
      (other) => !/\.(ts|md)$/.test(other) && words.has(other.split("/")[1]!),
    );
    return [...code, ...pages, ...data];
  }
}
