/**
 * Builds packages for Debian (.deb), for RPM systems (.rpm) and for all others (.tar.gz), with an SBOM for each processor,
 * and SHA256SUMS. They go to dist/packages. The same commit always gives the same bytes.
 *
 * dpkg-deb and rpmbuild write the packages: they define the formats, and Debian has both (the package `rpm`). nfpm, which writes both
 * formats, is only a downloader on the npm registry and fails where GitHub cannot be reached.
 */

import {
  chmodSync,
  closeSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { CrmError } from "../../../../base/error.ts";
import { decodeText } from "../../../../base/text-bytes.ts";
import { VERSION, VERSION_DATE } from "../../../../base/version.ts";
import { DUMMY_FOLDER } from "../../purge-guard.ts";
import type { InstallStep } from "../../steps.ts";
import { carryOutInstall } from "../../system/files.ts";
import { gitOutput } from "../../system/source-commit.ts";
import { APT_FILES } from "../apt-guard.ts";
import { archiveInstaller } from "../archive.ts";
import {
  billOfMaterials,
  type Component,
  componentsOf,
  copyrightText,
  type LockFile,
} from "../components.ts";
import { packageSteps, stagedSteps } from "../contents.ts";
import {
  debianChangelog,
  debianConffiles,
  debianControl,
  debianOverrides,
  debianScripts,
} from "../debian.ts";
import { DUMMIES, dummyControl, dummyScripts, LISTED_FILE } from "../dummies.ts";
import type { PackageFacts } from "../facts.ts";
import { LICENSE_FOLDER, rpmSpec } from "../rpm.ts";
import { runBuildTool, whyMissing } from "./programs.ts";
import { fetchRuntime } from "./runtime.ts";

const root = join(import.meta.dir, "../../../../..");
const out = join(root, "dist/packages");
const CHANGELOG = "CHANGELOG.md";
const DOCUMENTS = "/usr/share/doc/quorate";
const MANUAL = "/usr/share/man/";

/** The names of a processor in each format. */
const processors = {
  x86_64: { debian: "amd64", rpm: "x86_64", runtime: "bun-linux-x64", target: "bun-linux-x64" },
  arm64: {
    debian: "arm64",
    rpm: "aarch64",
    runtime: "bun-linux-aarch64",
    target: "bun-linux-arm64",
  },
} as const;
type Processor = keyof typeof processors;

/** Returns the facts about this commit. SOURCE_DATE_EPOCH replaces its time. */
function readFacts(): PackageFacts {
  const commit = gitOutput(root, "log", "-1", "--format=%ct%n%an <%ae>");
  if (commit === undefined) {
    const cause = whyMissing(["git"]) ?? "git finds no commit here; build in a clone";
    console.error(`The packages get the date of the version and no maintainer, because ${cause}.`);
  }
  const [committed, maintainer = "Unknown <unknown@localhost>"] = commit?.split("\n") ?? [];
  const seconds = process.env["SOURCE_DATE_EPOCH"] ?? committed;
  return {
    version: VERSION,
    maintainer,
    time: new Date(seconds === undefined ? VERSION_DATE : Number(seconds) * 1000),
    hostCheck: readFileSync(join(root, "lib/features/install/package/check-host.sh"), "utf8"),
  };
}

function write(path: string, data: string | Uint8Array, mode = 0o644): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, data);
  chmodSync(path, mode);
}

interface Build {
  readonly facts: PackageFacts;
  readonly processor: Processor;
  /** The compiled program. */
  readonly binary: string;
  /** A folder for everything that is not a result. */
  readonly work: string;
  readonly copyright: string;
  readonly program: PackagedProgram;
  /** For the programs that write the archives. */
  readonly environment: Readonly<Record<string, string>>;
}

/** Compresses a man page, as package managers expect it. Returns its step with the new name, and any other step as it is. */
function compressed(step: InstallStep, folder: string): InstallStep {
  if (step.kind !== "file" || !step.path.startsWith(MANUAL)) return step;
  rmSync(join(folder, step.path));
  write(join(folder, `${step.path}.gz`), Bun.gzipSync(Buffer.from(step.text), { level: 9 }));
  return { ...step, path: `${step.path}.gz` };
}

/** Where the zsh of each format's systems does not look for completions. */
const unread = { debian: "zsh/site-functions/", rpm: "zsh/vendor-completions/" } as const;

/** Fills a folder with the installed files. Returns the steps, without the folder. @param pages additional files in DOCUMENTS */
function stage(
  build: Build,
  folder: string,
  format: keyof typeof unread,
  pages: Readonly<Record<string, string | Uint8Array>>,
): readonly InstallStep[] {
  const { binary, program } = build;
  const documents = Object.fromEntries(
    Object.entries(program.manual).filter(([path]) => !path.startsWith(unread[format])),
  );
  const written = packageSteps({ tools: program.tools, binary, format, documents });
  carryOutInstall(stagedSteps(written, folder), folder);
  const steps = written.map((step) => compressed(step, folder));
  // The records for `quorate uninstall`: here, the package manager keeps them.
  rmSync(join(folder, "var/lib/quorate"), { recursive: true });
  const all = { ...installedManual(), ...pages };
  const added = Object.entries(all).map(([name, data]): InstallStep => {
    write(join(folder, DOCUMENTS, name), data);
    return { kind: "file", path: `${DOCUMENTS}/${name}`, mode: 0o644, text: "" };
  });
  const directories = ["", ...manualEntries("directory")].map(
    (name): InstallStep => ({
      kind: "directory",
      path: join(DOCUMENTS, name),
      mode: 0o755,
      removal: "empty",
    }),
  );
  return [...steps, ...directories, ...added];
}

/** Returns the paths below docs/, sorted so that each build has the same bytes. */
function manualEntries(kind: "file" | "directory"): readonly string[] {
  const docs = join(root, "docs");
  return readdirSync(docs, { recursive: true, encoding: "utf8" })
    .filter((path) => statSync(join(docs, path)).isDirectory() === (kind === "directory"))
    .sort();
}

/** Returns the pages of the manual with their pictures and examples, by their paths below docs/. */
function manualFiles(): Readonly<Record<string, Uint8Array>> {
  const paths = manualEntries("file");
  return Object.fromEntries(paths.map((path) => [path, readFileSync(join(root, "docs", path))]));
}

/** Returns the manual with the changelog among its pages, where a package has it. */
function installedManual(): Readonly<Record<string, string | Uint8Array>> {
  const moved = Object.entries(manualFiles()).map(([path, data]) => [
    path,
    path.endsWith(".md") ? decodeText(data).replaceAll(`../${CHANGELOG}`, CHANGELOG) : data,
  ]);
  const changelog = readFileSync(join(root, CHANGELOG), "utf8").replaceAll("](docs/", "](");
  return { ...Object.fromEntries(moved), [CHANGELOG]: changelog };
}

function buildDebian(build: Build, folder: string, name: string): void {
  // gzip: every dpkg reads it, and xz takes six times as long for a file that is hardly smaller.
  runBuildTool(
    ["dpkg-deb", "--root-owner-group", "-Zgzip", "-z6", "--build", folder, join(out, name)],
    root,
    build.environment,
  );
}

/** @param dummies their paths below the folder of the results */
function writeDebian(build: Build, dummies: readonly string[]): string {
  const { facts } = build;
  const { debian } = processors[build.processor];
  const folder = join(build.work, "debian");
  const steps = stage(build, folder, "debian", {
    copyright: build.copyright,
    "changelog.gz": Bun.gzipSync(debianChangelog(facts), { level: 9 }),
  });
  for (const name of dummies) {
    write(join(folder, DUMMY_FOLDER, basename(name)), readFileSync(join(out, name)));
  }
  write(join(folder, "usr/share/lintian/overrides/quorate"), debianOverrides());
  const files = readdirSync(folder, { recursive: true, encoding: "utf8", withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(folder.length + 1))
    .sort();
  // Not from `du`, whose result depends on the file system.
  const sizes = files.map((path) => Math.ceil(statSync(join(folder, path)).size / 1024));
  const kilobytes = sizes.reduce((sum, size) => sum + size, 0);
  const sums = files
    .filter((path) => !path.startsWith("etc/") || APT_FILES.includes(`/${path}`))
    .map((path) => {
      const sum = new Bun.CryptoHasher("md5").update(readFileSync(join(folder, path)));
      return `${sum.digest("hex")}  ${path}\n`;
    });
  write(join(folder, "DEBIAN/md5sums"), sums.join(""));
  write(join(folder, "DEBIAN/control"), debianControl(facts, debian, kilobytes));
  // No questions; but without this file, apt does not run the script `config`.
  write(join(folder, "DEBIAN/templates"), "");
  write(join(folder, "DEBIAN/conffiles"), debianConffiles(steps));
  for (const [name, text] of Object.entries(debianScripts(facts, steps))) {
    write(join(folder, "DEBIAN", name), text, 0o755);
  }
  const name = `quorate_${facts.version}_${debian}.deb`;
  buildDebian(build, folder, name);
  return name;
}

/** Returns the paths of the packages, below the folder of the results. */
function writeDummies(build: Build): readonly string[] {
  mkdirSync(join(out, "dummy"), { recursive: true });
  return DUMMIES.map((dummy) => {
    const folder = join(build.work, "dummy", dummy.name);
    write(join(folder, "DEBIAN/control"), dummyControl(dummy, build.facts));
    if (dummy.name === LISTED_FILE.dummy) write(join(folder, LISTED_FILE.path), LISTED_FILE.text);
    for (const [script, text] of Object.entries(dummyScripts(dummy)))
      write(join(folder, "DEBIAN", script), text, 0o755);
    const name = `dummy/${dummy.name}_${dummy.version}_all.deb`;
    buildDebian(build, folder, name);
    return name;
  });
}

function writeRpm(build: Build): string {
  const { rpm } = processors[build.processor];
  const folder = join(build.work, "rpm-files");
  const steps = stage(build, folder, "rpm", {});
  write(join(folder, LICENSE_FOLDER, "copyright"), build.copyright);
  write(join(folder, LICENSE_FOLDER, "LICENSE"), readFileSync(join(root, "LICENSE")));
  const name = `quorate-${build.facts.version}-1.${rpm}.rpm`;
  // rpmbuild expands macros in paths, and puts them into shell commands without quotes. So it gets a plain name for the folder.
  const descriptor = openSync(build.work, "r");
  const work = `/proc/${process.pid}/fd/${descriptor}`;
  try {
    const spec = `${work}/quorate.spec`;
    writeFileSync(spec, rpmSpec(build.facts, steps, `${work}/rpm-files`));
    const defines = [
      `_topdir ${work}/rpm`,
      `_tmppath ${work}/rpm`,
      // Debian's rpmbuild would create ~/.rpmdb.
      `_dbpath ${work}/rpm/database`,
      `_rpmdir ${work}`,
      `_build_name_fmt ${name}`,
    ].flatMap((text) => ["--define", text]);
    runBuildTool(
      ["rpmbuild", "-bb", "--target", `${rpm}-linux`, ...defines, spec],
      root,
      build.environment,
    );
  } finally {
    closeSync(descriptor);
  }
  renameSync(join(build.work, name), join(out, name));
  return name;
}

/** Writes an archive with the program and a script that checks the host; the command `install` does the rest. */
function writeArchive(build: Build): string {
  const name = `quorate-${build.facts.version}-linux-${build.processor}`;
  const folder = join(build.work, name);
  mkdirSync(folder);
  copyFileSync(build.binary, join(folder, "quorate"));
  chmodSync(join(folder, "quorate"), 0o755);
  write(join(folder, "install"), archiveInstaller(build.facts), 0o755);
  for (const file of ["LICENSE", CHANGELOG]) copyFileSync(join(root, file), join(folder, file));
  write(join(folder, "copyright"), build.copyright);
  for (const [path, data] of Object.entries(manualFiles())) write(join(folder, "docs", path), data);
  const fixed = ["--sort=name", "--owner=0", "--group=0", "--numeric-owner", "--mode=u=rwX,go=rX"];
  const time = `--mtime=@${build.environment["SOURCE_DATE_EPOCH"]}`;
  const archive = join(out, `${name}.tar.gz`);
  const format = ["--format=gnu", "--use-compress-program=gzip -n6"];
  runBuildTool(["tar", ...format, ...fixed, time, "-cf", archive, name], build.work);
  return `${name}.tar.gz`;
}

function licenseFile(name: string): string | undefined {
  const paths = ["LICENSE", "LICENSE.md"].map((file) => join(root, "node_modules", name, file));
  const found = paths.find((path) => existsSync(path));
  return found && readFileSync(found, "utf8");
}

interface PackageFormat {
  readonly name: string;
  /** The programs that write it. */
  readonly needs: readonly string[];
  readonly write: (build: Build) => string | readonly string[];
}

const FORMATS: readonly PackageFormat[] = [
  {
    name: ".deb",
    needs: ["dpkg-deb", "tar"],
    write: (build) => {
      const dummies = writeDummies(build);
      return [writeDebian(build, dummies), ...dummies];
    },
  },
  { name: ".rpm", needs: ["rpmbuild"], write: writeRpm },
  { name: ".tar.gz", needs: ["tar", "gzip"], write: writeArchive },
];

/** What this machine can build for one processor. */
interface Batch {
  readonly processor: Processor;
  readonly formats: readonly PackageFormat[];
  readonly components: readonly Component[];
  /** Bun for this processor. */
  readonly executablePath: string;
}

/** Builds the packages for one processor. Returns their names. */
async function packageFor(
  { processor, formats, components, executablePath }: Batch,
  facts: PackageFacts,
  program: PackagedProgram,
): Promise<readonly string[]> {
  const { target } = processors[processor];
  const work = join(root, "dist/package-work", processor);
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  const binary = join(work, "quorate");
  await program.compile({ outfile: binary, runtime: { target, executablePath } });
  const build: Build = {
    facts,
    processor,
    binary,
    work,
    copyright: copyrightText(facts, components, licenseFile),
    program,
    environment: { SOURCE_DATE_EPOCH: String(facts.time.getTime() / 1000), LC_ALL: "C.UTF-8" },
  };
  const sbom = `quorate-${facts.version}-${processor}.cdx.json`;
  writeFileSync(join(out, sbom), billOfMaterials(facts, components));
  const names = [...formats.flatMap((format) => format.write(build)), sbom];
  rmSync(work, { recursive: true });
  return names;
}

/** What goes into the packages. */
interface PackagedProgram {
  /** The names of its links. */
  readonly tools: readonly string[];
  /** Man pages and completions by their path below /usr/share. */
  readonly manual: Readonly<Record<string, string>>;
  compile(options: {
    outfile: string;
    runtime: { target: Bun.Build.CompileTarget; executablePath: string };
  }): Promise<void>;
}

export interface WantedPackages {
  /** One processor; undefined = all. */
  readonly arch: string | undefined;
  /** Nothing may be left out. */
  readonly requiresAll: boolean;
}

/** Returns what can be built, and a line for everything else. @throws CrmError if that is not enough */
async function planPackages({
  arch,
  requiresAll,
}: WantedPackages): Promise<{ batches: readonly Batch[]; leftOut: string }> {
  const chosen = (Object.keys(processors) as Processor[]).filter(
    (name) => arch === undefined || arch === name,
  );
  if (chosen.length === 0) {
    throw new CrmError(`--arch ${arch} is unknown; use ${Object.keys(processors).join(" or ")}`);
  }
  let leftOut = "";
  const formats: PackageFormat[] = [];
  for (const format of FORMATS) {
    const whyNot = whyMissing(format.needs);
    if (whyNot === undefined) formats.push(format);
    else leftOut += `\n  - ${format.name}: ${whyNot}`;
  }
  const isRefused = (): boolean => requiresAll && leftOut !== "";
  const lock: LockFile = await Bun.file(join(root, "package-lock.json")).json();
  const batches: Batch[] = [];
  for (const processor of formats.length === 0 || isRefused() ? [] : chosen) {
    const runtime = `@oven/${processors[processor].runtime}`;
    const components = componentsOf(lock, runtime);
    const bun = await fetchRuntime(root, components.find(({ name }) => name === runtime)!);
    if ("path" in bun) batches.push({ processor, formats, components, executablePath: bun.path });
    else leftOut += `\n  - ${processor}: ${bun.whyNot.replaceAll("\n", "\n    ")}`;
  }
  if (isRefused()) throw new CrmError(`this machine cannot build all packages:${leftOut}`);
  if (batches.length === 0) throw new CrmError(`this machine cannot build any package:${leftOut}`);
  return { batches, leftOut };
}

/** Builds what this machine can, and names the rest. @throws CrmError */
export async function buildPackages(
  program: PackagedProgram,
  wanted: WantedPackages,
): Promise<void> {
  // The permissions of folders that are created on the way must not depend on the user.
  process.umask(0o022);
  const { batches, leftOut } = await planPackages(wanted);
  rmSync(out, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });
  const facts = readFacts();
  const written: string[] = [];
  for (const batch of batches) written.push(...(await packageFor(batch, facts, program)));
  // All processors share the dummy packages.
  const names = [...new Set(written)];
  const sums = names.sort().map((name) => {
    const sum = new Bun.CryptoHasher("sha256").update(readFileSync(join(out, name))).digest("hex");
    return `${sum}  ${name}\n`;
  });
  writeFileSync(join(out, "SHA256SUMS"), sums.join(""));
  for (const name of names) {
    console.log(`dist/packages/${name}  ${(statSync(join(out, name)).size / 1e6).toFixed(1)} MB`);
  }
  if (leftOut !== "") console.error(`Left out:${leftOut}`);
}
