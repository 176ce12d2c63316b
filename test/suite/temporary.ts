/** The folder in which a run keeps the files of its jobs. */
import { accessSync, chmodSync, constants, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

function refuse(why: string): never {
  console.error(`The tests cannot use ${tmpdir()}: ${why}. Set TMPDIR to another folder.`);
  process.exit(2);
}

/** Makes it, open to the users that tests change to. Ends the process if $TMPDIR is of no use. */
export function temporaryFolder(prefix: string): string {
  let folder: string;
  try {
    folder = mkdtempSync(join(tmpdir(), prefix));
  } catch ({ code }) {
    refuse(code === "ENOENT" ? "it does not exist" : `it cannot be written (${code})`);
  }
  chmodSync(folder, 0o755);
  const program = join(folder, "program");
  writeFileSync(program, "", { mode: 0o700 });
  try {
    accessSync(program, constants.X_OK);
  } catch {
    rmSync(folder, { recursive: true });
    refuse("no program may run from there (noexec)");
  }
  rmSync(program);
  return folder;
}
