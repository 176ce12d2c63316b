/**
 * A socket in the file system for the HTTP process, which has no right to make one in folders such as /run. It makes its socket in a
 * folder of its own, and the supervisor moves it to where clients look for it: a socket works wherever it is moved.
 */
import { chownSync, lstatSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { whenFree } from "./free-address.ts";

/** Makes the folder in which the HTTP process listens. A predecessor that was killed has left its own. */
function makeFolder(path: string): string {
  const folder = join(dirname(path), `.${basename(path)}.quorate`);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { mode: 0o700 });
  return folder;
}

export class PublicSocket {
  /** Where the HTTP process has to listen. */
  readonly ownPath: string;
  private readonly path: string;
  private readonly folder: string;

  private constructor(path: string, folder: string) {
    this.path = path;
    this.folder = folder;
    this.ownPath = join(folder, "socket");
  }

  /**
   * Prepares a socket at a path.
   * @param owner number of the user who makes the socket; undefined: ours
   * @throws Error if the path is in use, or its folder cannot be written
   */
  static async open(path: string, owner: number | undefined): Promise<PublicSocket> {
    const folder = await whenFree({ socket: path }, () => {
      if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) {
        throw Object.assign(new Error(`${path} is in use`), { code: "EADDRINUSE" });
      }
      return makeFolder(path);
    });
    if (owner !== undefined) chownSync(folder, owner, owner);
    return new PublicSocket(path, folder);
  }

  /** Makes the socket reachable, in the place of an earlier one. Anything else that is not a socket stays where it is. */
  publish(): void {
    if (lstatSync(this.ownPath, { throwIfNoEntry: false })?.isSocket() === true) {
      renameSync(this.ownPath, this.path);
    }
  }

  close(): void {
    rmSync(this.folder, { recursive: true, force: true });
    rmSync(this.path, { force: true });
  }
}
