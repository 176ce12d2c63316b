/**
 * Files of other packages or of the administrator that an installation replaces. They are saved below /var/lib/quorate/replaced, and
 * `quorate uninstall` restores them. To recognize our own files, the installation stores a list of the folders it created and the
 * checksum of each file, in the format of `sha256sum -c`.
 */

import {
  chmodSync,
  chownSync,
  copyFileSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import { formatOfLines, refuseNewerFile } from "../../../base/formats.ts";
import { diskErrorCode } from "../../../runtime/disk-error.ts";

const STATE = "/var/lib/quorate";
/** All our init scripts, units and logrotate rules contain this text. */
const OWN_MARK = "(Quorate)";

const digestOf = (data: Uint8Array | string) =>
  new Bun.CryptoHasher("sha256").update(data).digest("hex");

function exists(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
}

/** Moves a file or link with its owner and mode, also to another file system. */
function move(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  try {
    renameSync(from, to);
    return;
  } catch (error) {
    if (diskErrorCode(error) !== "EXDEV") throw error;
  }
  const stat = lstatSync(from);
  rmSync(to, { force: true });
  if (stat.isSymbolicLink()) symlinkSync(readlinkSync(from), to);
  else {
    copyFileSync(from, to);
    chownSync(to, stat.uid, stat.gid);
    chmodSync(to, stat.mode);
  }
  unlinkSync(from);
}

/** Returns an unused path: `path` itself, or with a number appended. */
function freePath(path: string): string {
  for (let number = 0; ; number++) {
    const name = number === 0 ? path : `${path}.${number}`;
    if (!exists(name)) return name;
  }
}

/** Returns the lines of a text file, or an empty list if it does not exist. @throws CrmError if it is from a newer version */
function linesOf(path: string): readonly string[] {
  const text = exists(path) ? readFileSync(path, "utf8") : "";
  refuseNewerFile("installation", formatOfLines(text), path);
  return text.split("\n").slice(0, -1);
}

export class ReplacedFiles {
  /** The checksums of our files by path, without `root`. */
  private readonly sums: Map<string, string>;
  private readonly folders: Set<string>;
  private readonly state: string;

  /** @param root the folder that all paths start with; "" for this machine */
  constructor(private readonly root: string) {
    this.state = `${root}${STATE}`;
    const sums = linesOf(`${this.state}/installed.sha256`).map((line) => line.split("  "));
    this.sums = new Map(sums.map(([sum = "", path = ""]) => [path, sum]));
    this.folders = new Set(linesOf(`${this.state}/folders`));
  }

  /** Returns where the file replaced at `path` is saved. */
  private savedPath(path: string): string {
    return `${this.state}/replaced${this.withoutRoot(path)}`;
  }

  private withoutRoot(path: string): string {
    return path.slice(this.root.length);
  }

  /** Returns whose file this is, and whether ours was changed. `text` is what the current version would install. */
  ownerOf(path: string, text: string): "ours" | "ours, changed" | "another" {
    if (!lstatSync(path).isFile()) return "another";
    const data = readFileSync(path, "utf8");
    const sum = this.sums.get(this.withoutRoot(path));
    if (data === text || digestOf(data) === sum) return "ours";
    return sum !== undefined || data.includes(OWN_MARK) ? "ours, changed" : "another";
  }

  /** Records a file that was just installed. */
  record(path: string, text: string): void {
    this.sums.set(this.withoutRoot(path), digestOf(text));
    this.save();
  }

  /** Records a folder that was just created. */
  recordFolder(path: string): void {
    this.folders.add(this.withoutRoot(path));
    this.save();
  }

  /** True if an installation created the folder. */
  hasFolder(path: string): boolean {
    return this.folders.has(this.withoutRoot(path));
  }

  /** Removes a deleted folder from the records. */
  forgetFolder(path: string): void {
    this.folders.delete(this.withoutRoot(path));
    this.save();
  }

  /** Moves a file or link out of the way. Returns its new path. */
  setAside(path: string): string {
    const saved = this.savedPath(path);
    const isChangedOwn = lstatSync(path).isFile() && readFileSync(path, "utf8").includes(OWN_MARK);
    // One of our own files that was changed gets another name, so that uninstall does not restore it.
    const to = isChangedOwn ? freePath(`${saved}.changed`) : saved;
    if (exists(to)) renameSync(to, freePath(to));
    move(path, to);
    return to;
  }

  /** Restores the file that ours replaced. Returns false if there was none. */
  restore(path: string): boolean {
    this.sums.delete(this.withoutRoot(path));
    this.save();
    const saved = this.savedPath(path);
    if (!exists(saved)) return false;
    move(saved, path);
    this.removeEmptyFolders(dirname(saved));
    return true;
  }

  private save(): void {
    const sums = [...this.sums].map(([path, sum]) => `${sum}  ${path}`);
    this.write("installed.sha256", sums);
    this.write("folders", [...this.folders]);
    this.removeEmptyFolders(this.state);
  }

  private write(name: string, lines: readonly string[]): void {
    const path = `${this.state}/${name}`;
    if (lines.length === 0) {
      rmSync(path, { force: true });
      return;
    }
    mkdirSync(this.state, { recursive: true });
    writeFileSync(`${path}.new`, lines.map((line) => `${line}\n`).join(""));
    renameSync(`${path}.new`, path);
  }

  /** Removes this folder and its parents below the state folder, as far as they are empty. */
  private removeEmptyFolders(folder: string): void {
    try {
      for (let at = folder; at.startsWith(this.state); at = dirname(at)) rmdirSync(at);
    } catch {
      // The folder is not empty.
    }
  }
}
