/**
 * Finds references in comments and pages to source files, pages and headings that do not exist. `bun test/references.ts [FOLDER
 * ...]` lists them; test/tidy.test.ts checks the whole project.
 *
 * A reference to a page includes the heading: ARCHITECTURE.md "Invariants". A path is relative to the folder of the file that
 * contains it, or to any folder above.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const root = join(import.meta.dir, "../");

/** Documents that are not public, and section numbers, which no page here has. */
const UNAVAILABLE = /\bspec\/[\w/-]+|\bHOUSE\b|\(spec [A-Z0-9]|\bsections? [A-Z]?\d/g;
const REFERENCE =
  /(?<![\w/.$-])((?:[\w-]+\/)*[\w.-]+\.(?:ts|md))\b(?!\/)((?:(?:,| and|, and)? "[^"]+")*)/g;

const headings = new Map<string, ReadonlySet<string>>();

function headingsOf(page: string): ReadonlySet<string> {
  const known = headings.get(page);
  if (known !== undefined) return known;
  const lines = readFileSync(page, "utf8").matchAll(/^#+ +(.+?) *$/gm);
  const found = new Set([...lines].map(([, heading = ""]) => heading.replace(/[`*]/g, "")));
  headings.set(page, found);
  return found;
}

/** Returns the file to which a path in a file of `folder` (below the root) refers; undefined if there is none. */
function fileAt(folder: string, path: string): string | undefined {
  for (let at = folder; ; at = dirname(at)) {
    const candidate = join(root, at, path);
    if (existsSync(candidate)) return candidate;
    if (at === ".") return undefined;
  }
}

/** Returns the comments of a source file, each as one line, or the text between the code blocks of a page. */
function prose(path: string, text: string): readonly string[] {
  if (path.endsWith(".md")) return [text.replace(/^```[\s\S]*?^```/gm, "").replace(/\s+/g, " ")];
  // After a name or a star, these characters belong to a glob.
  const comments =
    text.match(/(?<![\w*])\/\*[\s\S]*?\*\/|(?:^|\s)\/\/[^\n]*(?:\n\s*\/\/[^\n]*)*/g) ?? [];
  return comments.map((comment) =>
    comment.replace(/\n\s*(\*(?!\/)|\/\/)/g, " ").replace(/\s+/g, " "),
  );
}

/** Returns a message for each reference in a file that leads nowhere. */
export function brokenReferences(path: string, text: string): readonly string[] {
  const broken: string[] = [];
  for (const part of prose(path, text)) {
    for (const [words] of part.matchAll(UNAVAILABLE)) broken.push(`${path}: ${words}`);
    for (const [, name = "", quoted = ""] of part.matchAll(REFERENCE)) {
      const file = fileAt(dirname(path), name);
      if (file === undefined) {
        broken.push(`${path}: there is no ${name}`);
        continue;
      }
      if (!file.endsWith(".md")) continue;
      for (const [, heading = ""] of quoted.matchAll(/"([^"]+)"/g)) {
        if (!headingsOf(file).has(heading)) broken.push(`${path}: ${name} has no "${heading}"`);
      }
    }
  }
  return broken;
}

if (import.meta.main) {
  const folders = process.argv.length > 2 ? process.argv.slice(2) : ["."];
  const listed = Bun.spawnSync(["git", "ls-files", "-co", "--exclude-standard", ...folders], {
    cwd: root,
  });
  const paths = listed.stdout
    .toString()
    .split("\n")
    .filter((path) => /\.(ts|md)$/.test(path));
  const broken = paths.flatMap((path) =>
    brokenReferences(path, readFileSync(join(root, path), "utf8")),
  );
  console.log([...broken, `${broken.length} references lead nowhere`].join("\n"));
}
