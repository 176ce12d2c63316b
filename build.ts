/** Compiles cmd/main.ts and the workers into dist/quorate, and links the name of every traditional tool to it. */
import { mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { applets } from "./cmd/applets.ts";
import { CrmError } from "./lib/base/error.ts";
import { Exit } from "./lib/base/exit.ts";
import { addStartEnvironment } from "./lib/features/install/program/start-environment.ts";
import { sourceCommit } from "./lib/features/install/system/source-commit.ts";
import { replayScript } from "./lib/features/rehearse/system/replay-script.ts";
import { pageFiles } from "./lib/features/web/system/page-files.ts";
import { RESERVATIONS } from "./lib/runtime/engine/reservations.ts";

/**
 * Puts the finished files of the page in the place of the module that makes them. They are files in the program, not texts in its code,
 * which would be there a second time as bytecode.
 */
const pagePlugin: Bun.BunPlugin = {
  name: "page",
  setup(build) {
    const files = Object.entries(pageFiles);
    const imports = files.map(([path], i) => `import file${i} from "page-file:${path}";`);
    const rows = files.map(([path, { type, isNamedByContent }], i) => {
      const fields = JSON.stringify({ type, isNamedByContent }).slice(1, -1);
      return `${JSON.stringify(path)}: { ${fields}, gzip: Bun.file(file${i}) }`;
    });
    const contents = `${imports.join("\n")}
      export const pageFiles = Object.assign(Object.create(null), { ${rows.join(", ")} });`;
    build.onLoad({ filter: /\/lib\/features\/web\/system\/page-files\.ts$/ }, () => ({
      contents,
      loader: "js",
    }));
    build.onResolve({ filter: /^page-file:/ }, ({ path }) => {
      return { path: path.slice("page-file:".length), namespace: "page-file" };
    });
    build.onLoad({ filter: /./, namespace: "page-file" }, async ({ path }) => {
      const contents = await pageFiles[path]?.gzip.bytes();
      if (contents === undefined) throw new Error(`the page has no file ${path}`);
      return { contents, loader: "file" };
    });
  },
};

/** Does the same for the script of a rehearsal's report. */
const replayPlugin: Bun.BunPlugin = {
  name: "replay",
  setup(build) {
    build.onLoad({ filter: /\/lib\/features\/rehearse\/system\/replay-script\.ts$/ }, () => ({
      contents: `export const replayScript = ${JSON.stringify(replayScript)};`,
      loader: "js",
    }));
  },
};

const WORKERS = ["schedule", "account", "rehearse", "disk", "log", "history", "host"];

export interface CompileOptions {
  readonly outfile: string;
  /** The runtime for another processor, and its name for Bun; otherwise the program runs on this machine's kind. */
  readonly runtime?: { readonly target: Bun.Build.CompileTarget; readonly executablePath: string };
  /** Changes what is compiled. */
  readonly plugins?: readonly Bun.BunPlugin[];
}

function placed({ position, message }: BuildMessage | ResolveMessage): string {
  return position ? `${position.file}:${position.line}:${position.column}: ${message}` : message;
}

/** Compiles the program into one file. Throws CrmError with Bun's messages if that fails. */
export async function compileProgram({
  outfile,
  runtime,
  plugins = [],
}: CompileOptions): Promise<void> {
  const result = await Bun.build({
    entrypoints: ["main", ...WORKERS.map((name) => `${name}-worker`)].map((name) =>
      join(import.meta.dir, `cmd/${name}.ts`),
    ),
    // Workers are looked up by their path relative to this folder.
    root: import.meta.dir,
    minify: { syntax: true, whitespace: true, identifiers: false },
    sourcemap: "none",
    define: { SOURCE_COMMIT: JSON.stringify(sourceCommit(import.meta.dir)) },
    // Each tool loads only its own part, as bytecode: a start takes 0.06 s of CPU time instead of 0.23 s.
    splitting: true,
    // Linking a chunk costs more than a few unused functions do.
    minChunkSize: 32 * 1024,
    format: "esm",
    bytecode: true,
    plugins: [pagePlugin, replayPlugin, ...plugins],
    throw: false,
    compile: {
      outfile,
      ...runtime,
      // A tool on a small cluster ends before machine code pays off, and one on a large cluster
      // needs it. With this factor, the first loses nothing, and the second saves a fifth.
      jitPolicy: 25,
      // Leaves out Bun's own commands, such as its package manager. The daemons would lock them in memory.
      trim: true,
      // Refuses code from outside the program, such as `--preload` in BUN_OPTIONS.
      execArgv: ["--disallow-code-generation-from-strings=strict"],
      // A daemon must not read .env or bunfig.toml from the folder it happens to start in.
      autoloadDotenv: false,
      autoloadBunfig: false,
    },
  });
  if (!result.success) throw new CrmError(result.logs.map(placed).join("\n"));
  const program = readFileSync(outfile);
  addStartEnvironment(program, RESERVATIONS);
  writeFileSync(outfile, program);
}

/** Throws CrmError unless the engine of a program takes RESERVATIONS at its start. A new Bun might read them in another way. */
export function checkStart(program: string): void {
  const env = { ...process.env, BUN_JSC_dumpOptions: "1", MIMALLOC_VERBOSE: "1" };
  const { success, stderr } = Bun.spawnSync([program, "--version"], { argv0: "quorate", env });
  const said = stderr.toString().toLowerCase();
  const names = Object.keys(RESERVATIONS).map((name) => name.replace(/^(BUN_JSC|MIMALLOC)_/, ""));
  if (!success || !names.every((name) => said.includes(name.toLowerCase())))
    throw new CrmError(`${stderr}start-environment.ts does not fit Bun ${Bun.version}`);
}

/** Builds dist/quorate for this machine, with its links. */
async function buildHere(): Promise<void> {
  const started = performance.now();
  const out = join(import.meta.dir, "dist/");
  mkdirSync(out, { recursive: true });
  await compileProgram({ outfile: `${out}quorate.new` });
  checkStart(`${out}quorate.new`);
  // Replaced atomically, as hosts of a lab may be starting programs right now.
  renameSync(`${out}quorate.new`, `${out}quorate`);

  let links = 0;
  for (const [name, applet] of Object.entries(applets)) {
    if (applet.group === "quorate") continue;
    rmSync(`${out}${name}`, { force: true });
    symlinkSync("quorate", `${out}${name}`);
    links += 1;
  }
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  console.error(`dist/quorate built with ${links} links in ${seconds} s`);
}

const USAGE =
  "usage: npm run build\nCompiles dist/quorate, and links the names of the tools to it.";

async function main(words: readonly string[]): Promise<number> {
  const isHelp = words.includes("--help") || words.includes("-h");
  if (words.length > 0) {
    (isHelp ? console.log : console.error)(USAGE);
    return isHelp ? Exit.ok : Exit.usage;
  }
  try {
    await buildHere();
    return Exit.ok;
  } catch (error) {
    if (!(error instanceof CrmError)) throw error;
    console.error(error.message);
    return Exit.error;
  }
}

if (import.meta.main) process.exitCode = await main(process.argv.slice(2));
