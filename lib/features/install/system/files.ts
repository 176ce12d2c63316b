/** Carries out the steps of an installation (lib/features/install) or of its removal on the file system. */
import {
  chmodSync,
  chownSync,
  closeSync,
  copyFileSync,
  existsSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readlinkSync,
  readSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { basename } from "node:path";
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { PROGRAM_LINK } from "../../../base/platform.ts";
import type { InstallStep, RemoveStep, UserStep } from "../steps.ts";
import { ReplacedFiles } from "./replaced-files.ts";

/** The name of the binary that all our links point to, in any folder. */
const PROGRAM = "quorate";

/** Returns the id of a group, or undefined if it does not exist. */
function groupId(name: string): number | undefined {
  const line = readFileSync("/etc/group", "utf8")
    .split("\n")
    .find((l) => l.startsWith(`${name}:`));
  const number = Number(line?.split(":")[2]);
  return line === undefined || !Number.isInteger(number) ? undefined : number;
}

function kindOf(path: string): "none" | "link" | "directory" | "file" {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return "none";
  if (stat.isSymbolicLink()) return "link";
  return stat.isDirectory() ? "directory" : "file";
}

/** Creates a group if it is missing. Returns a note if the user has to do that. */
function createGroup(name: string, root: string): string | undefined {
  if (root !== "")
    return `systems with the files of ${root} need the group ${name}; \`groupadd -r ${name}\` creates it`;
  if (groupId(name) !== undefined) return undefined;
  if (process.getuid?.() !== 0 || Bun.which("groupadd") === null) {
    return `the group ${name} is missing; \`groupadd -r ${name}\` creates it`;
  }
  Bun.spawnSync(["groupadd", "--system", name], { stdin: "ignore", stdout: "ignore" });
  return undefined;
}

/** Creates a system user if it is missing. Returns a note if somebody has to do that. */
function createUser({ name, group, home }: UserStep, root: string): string | undefined {
  const argv = ["useradd", "--system", "--gid", group, "--home-dir", home, "--no-create-home"];
  argv.push("--shell", "/usr/sbin/nologin", name);
  const command = `\`${argv.join(" ")}\` creates it`;
  if (root !== "") return `systems with the files of ${root} need the user ${name}; ${command}`;
  const exists = readFileSync("/etc/passwd", "utf8")
    .split("\n")
    .some((line) => line.startsWith(`${name}:`));
  if (exists) return undefined;
  const isDone =
    process.getuid?.() === 0 &&
    Bun.which("useradd") !== null &&
    Bun.spawnSync(argv, { stdin: "ignore", stdout: "ignore" }).exitCode === 0;
  return isDone ? undefined : `the user ${name} is missing; ${command}`;
}

/** Replaces a file atomically. After a power cut, either the old or the whole new file is there. */
function replaceFile(path: string, mode: number, write: (temporary: string) => void): void {
  const temporary = `${path}.quorate-new`;
  write(temporary);
  chmodSync(temporary, mode);
  const fd = openSync(temporary, "r");
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
  renameSync(temporary, path);
}

const BLOCK_BYTES = 1024 * 1024;

/** Returns whether both files exist with the same contents. */
function areSame(one: string, other: string): boolean {
  const { size } = statSync(one);
  if (statSync(other, { throwIfNoEntry: false })?.size !== size) return false;
  const files = [one, other].map((path) => ({
    fd: openSync(path, "r"),
    block: Buffer.alloc(BLOCK_BYTES),
  }));
  try {
    for (let at = 0; at < size; at += BLOCK_BYTES) {
      for (const { fd, block } of files) readSync(fd, block);
      if (files.some(({ block }) => !block.equals(files[0]!.block))) return false;
    }
    return true;
  } finally {
    for (const { fd } of files) closeSync(fd);
  }
}

/** Moves an existing file or link out of the way. Returns a note about it. */
function setAside(path: string, replaced: ReplacedFiles): string {
  return `${path} already existed; it was saved as ${replaced.setAside(path)}`;
}

const NOT_A_LINK = " already exists and is not a link; it was not changed";

/** Shortens the notes of a host that has the originals, with a program at the path of each link. */
function summarized(notes: readonly string[]): readonly string[] {
  const [first, ...more] = notes.filter((note) => note.endsWith(NOT_A_LINK));
  if (more.length < 3) return notes;
  const others = notes.filter((note) => !note.endsWith(NOT_A_LINK));
  return [...others, `${first}, nor were ${more.length} other programs. pcs calls those, not ours`];
}

/** Carries out one step. Returns a note for the user if there is one. */
function install(step: InstallStep, root: string, replaced: ReplacedFiles): string | undefined {
  switch (step.kind) {
    case "group":
      return createGroup(step.name, root);
    case "user":
      return createUser(step, root);
    case "directory": {
      const fresh = !existsSync(step.path);
      // Parents that this creates must let every user reach the program, also under umask 077.
      const umask = process.umask(0o022);
      try {
        mkdirSync(step.path, { recursive: true });
      } finally {
        process.umask(umask);
      }
      if (fresh) {
        if (step.removal !== "never") replaced.recordFolder(step.path);
        chmodSync(step.path, step.mode);
        const group = step.group === undefined ? undefined : groupId(step.group);
        if (group !== undefined && process.getuid?.() === 0) chownSync(step.path, 0, group);
      }
      return undefined;
    }
    case "file": {
      const isForeign =
        kindOf(step.path) !== "none" && replaced.ownerOf(step.path, step.text) !== "ours";
      const note = isForeign ? setAside(step.path, replaced) : undefined;
      replaceFile(step.path, step.mode, (to) => writeFileSync(to, step.text));
      replaced.record(step.path, step.text);
      return note;
    }
    case "copy":
      // Daemons that run this program keep their file.
      if (areSame(step.from, step.path)) return undefined;
      replaceFile(step.path, step.mode, (to) => copyFileSync(step.from, to));
      return undefined;
    case "link": {
      const kind = kindOf(step.path);
      // Earlier releases have the program itself there.
      const isProgram = step.path.endsWith(PROGRAM_LINK);
      if ((kind === "file" && !isProgram) || kind === "directory") {
        return `${step.path}${NOT_A_LINK}`;
      }
      const isForeign = kind === "link" && basename(readlinkSync(step.path)) !== PROGRAM;
      const note = isForeign ? setAside(step.path, replaced) : undefined;
      // An agent may be calling it right now.
      const temporary = `${step.path}.quorate-new`;
      rmSync(temporary, { force: true });
      symlinkSync(step.target, temporary);
      renameSync(temporary, step.path);
      return note;
    }
  }
}

function pathOf(step: InstallStep | RemoveStep): string {
  return "path" in step ? step.path : step.name;
}

/** Returns the error for a step that failed. */
function stepError(step: InstallStep | RemoveStep, error: unknown): CrmError {
  const { code, message } = error as { code?: string; message?: string };
  const isDenied = code === "EACCES" || code === "EPERM" || code === "EROFS";
  return new CrmError(
    isDenied
      ? `no permission to change ${pathOf(step)}; run this as root, or use --root DIR and --prefix DIR`
      : `${pathOf(step)}: ${message ?? String(error)}`,
    isDenied ? Exit.insufficientPrivileges : Exit.cannotCreate,
  );
}

/** Gives the files their labels for SELinux: a new one only inherits that of its folder. */
function label(steps: readonly InstallStep[]): void {
  if (Bun.which("restorecon") === null) return;
  const paths = steps.flatMap((step) => ("path" in step ? step.path : []));
  Bun.spawnSync(["restorecon", "-i", ...paths], { stdin: "ignore", stdout: "ignore" });
}

/**
 * Carries out an installation. Returns notes for the user.
 * @param root the folder that all paths start with; "" for this machine
 * @throws CrmError at the first step that fails
 */
export function carryOutInstall(steps: readonly InstallStep[], root: string): readonly string[] {
  const notes: string[] = [];
  const replaced = new ReplacedFiles(root);
  for (const step of steps) {
    try {
      const note = install(step, root, replaced);
      if (note !== undefined) notes.push(note);
    } catch (error) {
      throw stepError(step, error);
    }
  }
  if (root === "") label(steps);
  return summarized(notes);
}

/** Removes one of our files or links and restores what it had replaced. */
function removeAndRestore(path: string, replaced: ReplacedFiles): string | undefined {
  rmSync(path, { force: true });
  return replaced.restore(path) ? `${path}: restored the file that was there before` : undefined;
}

/** Carries out one step of a removal. Returns a note for the user if there is one. */
function remove(step: RemoveStep, replaced: ReplacedFiles): string | undefined {
  const kind = kindOf(step.path);
  switch (step.kind) {
    case "remove-file": {
      const owner =
        kind === "none" || step.text === undefined
          ? "ours"
          : replaced.ownerOf(step.path, step.text);
      if (owner === "ours") return removeAndRestore(step.path, replaced);
      return owner === "another" ? undefined : `${step.path} was changed, so it was kept`;
    }
    case "remove-link":
      if (kind !== "link" || readlinkSync(step.path) !== step.target) return undefined;
      return removeAndRestore(step.path, replaced);
    case "remove-empty-directory":
      if (kind !== "directory" || !replaced.hasFolder(step.path)) return undefined;
      try {
        rmdirSync(step.path);
      } catch (error) {
        const code = (error as { code?: string }).code;
        if (code !== "ENOTEMPTY" && code !== "EEXIST") throw error;
        return `${step.path} is not empty, so it was kept`;
      }
      replaced.forgetFolder(step.path);
      return undefined;
    case "remove-tree":
      rmSync(step.path, { recursive: true, force: true });
      replaced.forgetFolder(step.path);
      return undefined;
  }
}

/** Removes an installation. Returns notes about what was kept or restored. @throws CrmError */
export function carryOutRemoval(steps: readonly RemoveStep[], root: string): readonly string[] {
  const notes: string[] = [];
  const replaced = new ReplacedFiles(root);
  for (const step of steps) {
    try {
      const note = remove(step, replaced);
      if (note !== undefined) notes.push(note);
    } catch (error) {
      throw stepError(step, error);
    }
  }
  return notes;
}
