/** Compiles cmd/main.ts and the workers into dist/quorate, and links the name of every traditional tool to it. */
import {
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { applets } from "./cmd/applets.ts";
import { sourceCommit } from "./lib/install/system/source-commit.ts";
import { allocatorOptionAt } from "./lib/runtime/engine/allocator-option.ts";
import { pageFiles } from "./lib/web/system/page-files.ts";

/**
 * Allocator settings for tools, which end before it helps anybody that memory is returned to the system.
 *
 * Huge pages stay off. They save a quarter of the page faults, but a virtual machine may have to get them from its host first, and a command
 * after a pause then takes 40 ms instead of 25. Daemons and tools with a large input choose other settings when they start
 * (lib/runtime/engine/process-settings.ts, lib/runtime/engine/large-input.ts).
 */
const allocatorOptions = { purge_delay: -1, scavenger: 0 } as const;

/** Writes the allocator settings into the compiled program, as the only other way to set them is the environment. */
function setAllocatorOptions(path: string): void {
  const program = readFileSync(path);
  const file = openSync(path, "r+");
  try {
    for (const [name, value] of Object.entries(allocatorOptions)) {
      const at = allocatorOptionAt(program, name);
      const bytes = Buffer.alloc(8);
      bytes.writeBigInt64LE(BigInt(value));
      if (at !== undefined) writeSync(file, bytes, 0, bytes.length, at);
      else
        console.error(
          `the allocator of this Bun version has no option ${name}; tools will start more slowly`,
        );
    }
  } finally {
    closeSync(file);
  }
}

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
    build.onLoad({ filter: /\/lib\/web\/system\/page-files\.ts$/ }, () => ({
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

/** The folders whose small files most tools need. */
const COMMON_FOLDERS = "lib/{base,client,wire,pacemaker/cib}/**/*.ts";
const SMALL_FILE_BYTES = 5000;

/** Returns the files that most tools need, and those of the tool that runs most often. */
function commonFiles(): string[] {
  const small = [...new Bun.Glob(COMMON_FOLDERS).scanSync(import.meta.dir)]
    .filter((path) => Bun.file(join(import.meta.dir, path)).size < SMALL_FILE_BYTES)
    .sort();
  return ["cmd/dispatch.ts", "cmd/pacemaker/crm_mon.ts", ...small];
}

/**
 * Has Bun put the files that most tools need into one module. The runtime takes about 40 µs for a module, however small it is, and a tool
 * would load 50 to 100 of them. Bun joins what the same entry points need; so each entry point, and whatever is loaded on demand, needs all
 * of these files.
 */
const commonPlugin: Bun.BunPlugin = {
  name: "common",
  setup(build) {
    const common = `import "common:files";`;
    build.onResolve({ filter: /^common:files$/ }, ({ path }) => ({ path, namespace: "common" }));
    build.onLoad({ filter: /./, namespace: "common" }, () => ({
      contents: commonFiles()
        .map((path) => `import ${JSON.stringify(join(import.meta.dir, path))};`)
        .join("\n"),
      loader: "js",
    }));
    build.onLoad({ filter: /\/cmd\/(main|[a-z]+-worker)\.ts$/ }, async ({ path }) => ({
      contents: `${common}\n${await Bun.file(path).text()}`,
      loader: "ts",
    }));
    const mark = "on-demand:";
    build.onResolve({ filter: /^\.{1,2}\/.*\.ts$/ }, ({ path, importer, kind }) => {
      if (kind !== "dynamic-import") return undefined;
      // The names of the program's parts depend on this path, which must be the same in every checkout.
      const file = relative(import.meta.dir, Bun.resolveSync(path, dirname(importer)));
      return { path: mark + file, namespace: "on-demand" };
    });
    build.onLoad({ filter: /./, namespace: "on-demand" }, async ({ path }) => {
      const file = join(import.meta.dir, path.slice(mark.length));
      const name = JSON.stringify(file);
      const hasDefault = /^export default /m.test(await Bun.file(file).text());
      const itsDefault = hasDefault ? `export { default } from ${name};` : "";
      return { contents: `${common} export * from ${name}; ${itsDefault}`, loader: "js" };
    });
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

/** Compiles the program into one file. Throws an error with Bun's messages if that fails. */
export async function compileProgram({
  outfile,
  runtime,
  plugins = [],
}: CompileOptions): Promise<void> {
  const result = await Bun.build({
    entrypoints: ["main", ...WORKERS.map((name) => `${name}-worker`)].map(
      (name) => new URL(`cmd/${name}.ts`, import.meta.url).pathname,
    ),
    // Workers are looked up by their path relative to this folder.
    root: new URL(".", import.meta.url).pathname,
    minify: { syntax: true, whitespace: true, identifiers: false },
    sourcemap: "none",
    define: { SOURCE_COMMIT: JSON.stringify(sourceCommit(import.meta.dir)) },
    // Each tool loads only its own part, as bytecode: a start takes 0.06 s of CPU time instead of 0.23 s.
    splitting: true,
    format: "esm",
    bytecode: true,
    plugins: [pagePlugin, commonPlugin, ...plugins],
    throw: false,
    compile: {
      outfile,
      ...runtime,
      // Compiling a function to machine code pays off after some ten thousand calls, not in the 50 ms that a tool runs.
      jitPolicy: 300,
      // Refuses code from outside the program, such as `--preload` in BUN_OPTIONS.
      execArgv: ["--disallow-code-generation-from-strings=strict"],
      // A daemon must not read .env or bunfig.toml from the folder it happens to start in.
      autoloadDotenv: false,
      autoloadBunfig: false,
    },
  });
  if (!result.success) throw new Error(result.logs.join("\n"));
  setAllocatorOptions(outfile);
}

/** Builds dist/quorate for this machine, with its links. */
async function buildHere(): Promise<void> {
  const started = performance.now();
  const out = new URL("dist/", import.meta.url).pathname;
  mkdirSync(out, { recursive: true });
  await compileProgram({ outfile: `${out}quorate.new` });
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

if (import.meta.main) await buildHere();
