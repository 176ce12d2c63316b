/**
 * Tests the architecture: forbidden imports, banned calls, large functions, and tests whose verdict depends on the machine or
 * the moment. Knip finds unused code and import cycles (package.json), and Biome the cycles that types make in cmd and lib (biome.json).
 */
import { expect, test } from "bun:test";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { cyclicImports } from "./cycles.ts";
import {
  asyncAllowed,
  banned,
  bannedExceptions,
  MANAGER_LAYERS,
  machineModules,
  modules,
  OUTER_PARTS,
  owned,
} from "./layers.ts";
import { lengthFaults } from "./lengths.ts";
import { brokenReferences } from "./references.ts";
import { unsoundLines } from "./unsound.ts";

const root = join(import.meta.dir, "../");
const TOP_LEVEL = new Set(
  `package.json package-lock.json tsconfig.json build.ts biome.json bunfig.toml cmd lib agents test
  README.md ARCHITECTURE.md CONTRIBUTING.md CHANGELOG.md LICENSE docs`.split(/\s+/),
);

interface Source {
  readonly path: string;
  readonly text: string;
  readonly code: string;
  readonly imports: readonly string[];
}

/**
 * Returns the code with comments and strings blanked, so that bans ignore words in texts. The number of lines stays the same.
 */
function codeOf(text: string): string {
  const pattern =
    /\/\*[\s\S]*?\*\/|\/\/[^\n]*|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`(?:[^`\\]|\\.)*`/g;
  return text.replace(pattern, (part) =>
    part.startsWith("`") && part.includes("${") ? part : part.replace(/[^\n]/g, " "),
  );
}

function read(path: string): Source {
  const text = readFileSync(join(root, path), "utf8");
  const imports = [...text.matchAll(/(?:from\s+|import\s*\(\s*|import\s+)"([^"]+)"/g)].map(
    (m) => m[1] ?? "",
  );
  return { path, text, code: codeOf(text), imports };
}

const sources = ["cmd", "lib", "agents", "test", "build.ts"].flatMap((top) =>
  top.endsWith(".ts")
    ? [read(top)]
    : readdirSync(join(root, top), { recursive: true, encoding: "utf8" })
        .filter((f) => /\.tsx?$/.test(f))
        .map((f) => read(join(top, f))),
);
const lineCache = new Map<string, readonly string[]>();
const codeLines = (source: Source) => {
  const known = lineCache.get(source.path) ?? source.code.split("\n");
  lineCache.set(source.path, known);
  return known;
};

interface Export {
  readonly path: string;
  readonly kind: string;
  readonly name: string;
}

function exportsOf({ path, text }: Source): readonly Export[] {
  const pattern = /^export (?:async |abstract )?(const|function|class|interface|type)\s+([\w$]+)/gm;
  return [...text.matchAll(pattern)].map(([, kind = "", name = ""]) => ({ path, kind, name }));
}

const libraryExports = sources.filter(({ path }) => path.startsWith("lib/")).flatMap(exportsOf);

function target(from: Source, name: string): string | undefined {
  if (!name.startsWith(".")) return undefined;
  return normalize(join(dirname(from.path), name));
}

const within = (path: string, folder: string) => path.startsWith(`${folder}/`);
/** Returns the module of a file below lib/: the longest folder that contains it. */
const moduleOf = (path: string) =>
  modules
    .filter(({ folder }) => within(path, `lib/${folder}`))
    .sort((a, b) => b.folder.length - a.folder.length)[0];

test("the top level has no unexpected files", () => {
  const extra = readdirSync(root).filter(
    (name) => !name.startsWith(".") && !TOP_LEVEL.has(name) && !/^(node_modules|dist)$/.test(name),
  );
  expect(extra).toEqual([]);
});

test("each module imports only what its row allows", () => {
  const wrong: string[] = [];
  for (const source of sources.filter((s) => s.path.startsWith("lib/"))) {
    const own = moduleOf(source.path);
    if (own === undefined) {
      wrong.push(`${source.path}: its folder is not in test/layers.ts`);
      continue;
    }
    const allowed = [own.folder, ...own.mayImport].map((folder) =>
      folder === "agents" ? folder : `lib/${folder}`,
    );
    for (const name of source.imports) {
      const to = target(source, name);
      if (to === undefined || to === "package.json") continue;
      if (
        allowed.some((folder) => within(to, folder) && !OUTER_PARTS.test(to.slice(folder.length)))
      )
        continue;
      wrong.push(`${source.path} imports ${to}`);
    }
  }
  expect(wrong).toEqual([]);
});

test.each(owned)("only its owner $what", ({ word, by }) => {
  const paths = sources
    .filter(({ path, text }) => /^(lib|agents)\//.test(path) && word.test(text))
    .map(({ path }) => path);
  expect(paths).not.toEqual([]);
  expect(paths.filter((path) => !by.test(path))).toEqual([]);
});

test("agents import only base and runtime; only tests import tests", () => {
  const wrong: string[] = [];
  for (const source of sources) {
    for (const name of source.imports) {
      const to = target(source, name);
      if (to === undefined) continue;
      if (source.path.startsWith("agents/") && !/^(agents|lib\/(base|runtime))\//.test(to)) {
        wrong.push(`${source.path} imports ${to}`);
      }
      if (to.startsWith("test/") && !source.path.startsWith("test/")) {
        wrong.push(`${source.path} imports ${to}`);
      }
    }
  }
  expect(wrong).toEqual([]);
});

test("the parts of the manager import no later layer, and form no cycle", () => {
  const layerOf = (path) => /^lib\/pacemaker\/manager\/([^/]+)/.exec(path ?? "")?.[1];
  const partOf = (path) => /^lib\/pacemaker\/manager\/([^/]+\/[^/]+)/.exec(path ?? "")?.[1];
  const own = sources.filter(({ path }) => layerOf(path) !== undefined);
  expect(new Set(own.map(({ path }) => layerOf(path)))).toEqual(new Set(MANAGER_LAYERS));
  const rank = (path) => MANAGER_LAYERS.indexOf(layerOf(path));
  const upward = own.flatMap((source) =>
    source.imports
      .filter((name) => rank(target(source, name)) > rank(source.path))
      .map((name) => `${source.path} imports ${name}`),
  );
  expect(upward).toEqual([]);
  const imports = own.flatMap((source) =>
    source.imports.map((name) => [partOf(source.path), partOf(target(source, name))]),
  );
  expect(cyclicImports(imports)).toEqual([]);
});

test("only modules with access to the machine use clock, randomness, input and output", () => {
  const wrong: string[] = [];
  for (const source of sources) {
    if (!source.path.startsWith("lib/") || machineModules.test(source.path)) continue;
    const text = source.text.split("\n");
    source.code.split("\n").forEach((line, at) => {
      for (const ban of banned) {
        // In import lines, the module name is a string and has been blanked, so these bans check the original line.
        const subject = ban.word.source.startsWith("from") ? (text[at] ?? "") : line;
        if (!ban.word.test(subject)) continue;
        const excused = bannedExceptions.some(
          (e) => e.file.test(source.path) && e.word.test(subject),
        );
        if (!excused)
          wrong.push(`${source.path}:${at + 1}: ${ban.word.source}; use ${ban.instead}`);
      }
      if (/\b(async|await)\b/.test(line) && !asyncAllowed.some((f) => f.test(source.path))) {
        wrong.push(`${source.path}:${at + 1}: a core must not wait`);
      }
    });
  }
  expect(wrong).toEqual([]);
});

test("names from outside are looked up only in tables (lib/base/table.ts)", () => {
  const patterns = [
    // An object with arbitrary keys also has `constructor`, unless table() created it.
    /(?:const \w+|\)): Readonly<\s*Record<\s*string,(?:[^=;]|=>)*?=>? \(?\{/g,
    // `name in object` finds it too; use hasName() instead.
    /(?:return|[=(&|!?]) ?\w+ in \w+/g,
  ];
  const wrong = sources
    .filter(({ path }) => !path.startsWith("test/"))
    .flatMap(({ path, code }) =>
      patterns.flatMap((pattern) =>
        [...code.matchAll(pattern)].map(
          (found) => `${path}:${code.slice(0, found.index).split("\n").length}: ${found[0]}`,
        ),
      ),
    );
  expect(wrong).toEqual([]);
});

/** Types that two files can both export because they are the same thing. */
const sameThing = new Map([
  ["HostAnswer", "the shell's port has the shape of the message, but does not know the ring"],
]);

test("each type or class name has one meaning", () => {
  const types = libraryExports.filter(({ kind }) => /class|interface|type/.test(kind));
  const files = Map.groupBy(types, ({ name }) => name);
  const repeated = [...files].filter(([, found]) => found.length > 1);
  const paths = repeated
    .filter(([name]) => !sameThing.has(name))
    .map(([name, found]) => `${name}: ${found.map(({ path }) => path).join(", ")}`);
  expect(paths).toEqual([]);
  expect([...sameThing.keys()].filter((name) => (files.get(name)?.length ?? 0) < 2)).toEqual([]);
});

test("no silenced checks and no leftovers", () => {
  const marks = [
    /\bTO\x44O\b|\bFIX\x4dE\b|\bXX\x58\b/,
    /@ts-(ignore|nocheck)/,
    /(test|describe)\.(only|todo)\(/,
  ];
  const anyType = /\bas any\b|: any\b/;
  const wrong = sources.flatMap((source) =>
    source.text
      .split("\n")
      .flatMap((line, at) =>
        marks.some((m) => m.test(line)) || anyType.test(codeLines(source)[at] ?? "")
          ? [`${source.path}:${at + 1}: ${line.trim()}`]
          : [],
      ),
  );
  expect(wrong.filter((w) => !w.startsWith("test/tidy.test.ts"))).toEqual([]);
});

test("no file is named by a URL's pathname, in which spaces and accents are escaped", () => {
  const escaped = /(import\.meta\.(url|resolve)|pathToFileURL)[^;]*\)\s*\.pathname/;
  expect(sources.filter(({ code }) => escaped.test(code)).map(({ path }) => path)).toEqual([]);
});

test("comments and pages refer only to files and headings that exist", () => {
  const pages = readdirSync(root, { recursive: true, encoding: "utf8" }).filter(
    (path) => path.endsWith(".md") && !/(^|\/)(node_modules|dist|\.\w+)\//.test(path),
  );
  const texts = [
    ...sources,
    ...pages.map((path) => ({ path, text: readFileSync(join(root, path), "utf8") })),
  ];
  expect(texts.flatMap(({ path, text }) => brokenReferences(path, text))).toEqual([]);
});

test("no function has more than 70 lines, and nothing hides its length from the formatter", () => {
  expect(sources.flatMap(({ path, text }) => lengthFaults(path, text))).toEqual([]);
}, 120_000);

const steps = (count: number) => "\nstep();".repeat(count);
test.each([
  ["a function of 70 lines", `function f() {${steps(68)}\n}`, 0],
  ["a function of 71 lines", `function f() {${steps(69)}\n}`, 1],
  ["a constructor", `class A { constructor() {${steps(70)}} }`, 1],
  ["an accessor", `const a = { get b() {${steps(70)}} };`, 1],
  ["a long text", `const f = () => \`${steps(70)}\`;`, 1],
  ["a test in a group", `describe("a", () => test("b", () => {${steps(70)}}));`, 1],
  ["packed literals", "f({ ...{ a, b } }, [...([c] as const)], <A {...{ d }} />);", 3],
  ["spreads of results", "f([...[a, b].map(g)], { ...(c && { d }) });", 0],
  ["a silenced formatter", "// biome-ignore format: short\nf();", 1],
])("that check reads %s", (_, text, faults) => {
  expect(lengthFaults("a.tsx", text)).toHaveLength(faults);
});

test("no test returns early, measures wall time or draws a fresh seed", () => {
  const tests = sources.filter(({ path }) => within(path, "test") && path !== "test/tidy.test.ts");
  expect(tests.flatMap(({ path, text }) => unsoundLines(path, text))).toEqual([]);
});

test.each([
  ['test("a", () => {\n  if (!isRoot) return;\n});', 1],
  ['test(\n  "a",\n  async () => {\n    if (x) {\n      return;\n    }\n  },\n);', 1],
  ['test("a", () => {\n  serve((event) => {\n    if (x) return;\n  });\n});', 0],
  ["beforeAll(() => {\n  if (x) return;\n});", 0],
  ["const took = performance.now() - start;", 1],
  ["const deadline = performance.now() + 4000;\nconst longAgo = Date.now() - 60_000;", 0],
  ['import fc from "fast-check";\nconst seed = Date.now();\nrun(Math.random());', 3],
  ["fc.assert(p);\nexpect(f()).rejects.toThrow();\nawait fc.assert(p);", 2],
])("that check reads %j as %d faults", (text, faults) => {
  expect(unsoundLines("test/a.test.ts", text)).toHaveLength(faults);
});

/** Returns why a source's code for the previous release would not be found after the next one (ARCHITECTURE.md "Protocol levels"). */
function hiddenCompatibility(text: string): string | undefined {
  const comparison =
    /version\w*\)?\s*(?:[=!]==|[<>]=?|\??\.(?:startsWith|localeCompare)\()\s*["`]\d+\.\d|\bBun\.semver\b/i;
  if (comparison.test(text)) return "compares a version";
  const namesRelease = /\b(?:previous|latest)[\s*/]+release\b/i.test(text);
  const asks = /\bservesPreviousRelease\b/.test(codeOf(text));
  return namesRelease && !asks ? "names the release without servesPreviousRelease" : undefined;
}

test("all code for the previous release asks one function", () => {
  const faults = sources
    .filter(({ path }) => /^(agents|cmd|lib)\//.test(path))
    .map(({ path, text }) => [path, hiddenCompatibility(text)]);
  expect(faults.filter(([, fault]) => fault !== undefined)).toEqual([]);
});

test.each([
  ['version.startsWith("0.7.")', true],
  ['program.version === "0.8.0"', true],
  ["/** The latest\n * release lacks it; see servesPreviousRelease. */", true],
  ["// The previous release lacks it.\nservesPreviousRelease(level);", false],
  ["// Up to 0.6.0, a stored plan lacks it.", false],
])("that check objects to %j: %p", (text, objects) => {
  expect(hiddenCompatibility(text) !== undefined).toBe(objects);
});

test("each timer of the manager belongs to one file", () => {
  const owners = Map.groupBy(
    sources
      .filter(({ path }) => path.startsWith("lib/pacemaker/manager/"))
      .flatMap(({ path, text }) =>
        [...text.matchAll(/\.(?:after|at|afterWrites|cancel|isSet)\(\s*["`]([a-z-]+)/g)].map(
          ([, name]) => ({ name, path }),
        ),
      ),
    ({ name }) => name,
  );
  expect(owners.size).toBeGreaterThan(30);
  const shared = [...owners].filter(([, uses]) => uses.some(({ path }) => path !== uses[0].path));
  expect(shared.map(([name]) => name)).toEqual([]);
});
