/** Writes a report to disk, as a directory or an archive that only its owner can read. */
import { CrmError } from "../../../base/error.ts";
import type { Session } from "../../../cli/tool.ts";
import { nodeFs, nodeOs, nodePath } from "../../../runtime/engine/builtin.ts";

const PRIVATE_FOLDER = 0o700;
const PRIVATE_FILE = 0o600;

async function writeFolder(
  session: Session,
  folder: string,
  files: ReadonlyMap<string, string>,
): Promise<void> {
  for (const [name, text] of files) {
    const path = nodePath().join(folder, name);
    nodeFs().mkdirSync(nodePath().dirname(path), { recursive: true, mode: PRIVATE_FOLDER });
    await session.writeFile(path, text, PRIVATE_FILE);
  }
}

/** Creates the archive and returns its path. Uses bzip2 like the originals, or gzip if bzip2 is not installed. */
async function pack(session: Session, parent: string, to: string): Promise<string> {
  const { dirname, basename } = nodePath();
  const name = basename(to);
  for (const [letter, ending] of [
    ["j", "bz2"],
    ["z", "gz"],
  ]) {
    const archive = `${to}.tar.${ending}`;
    nodeFs().mkdirSync(dirname(archive), { recursive: true });
    await session.writeFile(archive, "", PRIVATE_FILE);
    const argv = ["tar", `-c${letter}f`, archive, "-C", parent, name];
    const done = await session.runProgram(argv);
    if (done.exit === 0) return archive;
    await session.removeFile(archive);
  }
  throw new CrmError(`${to}: tar could not create the archive; use -d for a directory instead`);
}

/**
 * Writes the files into the directory `to`, or into an archive of that name.
 * @returns the path of the directory or archive @throws CrmError if it already exists or cannot be written
 */
export async function writeReport(
  session: Session,
  to: string,
  files: ReadonlyMap<string, string>,
  asFolder: boolean,
  replaces = false,
): Promise<string> {
  const endings = asFolder ? [""] : [".tar.bz2", ".tar.gz"];
  const old = endings.map((e) => `${to}${e}`).find((path) => session.exists(path));
  if (old !== undefined) {
    // A mistyped name must not cost any other directory.
    const isReport =
      !asFolder ||
      ["description", "analysis"].every((name) => session.exists(`${old}/${name}.txt`));
    if (!replaces || !isReport) throw new CrmError(`${old} already exists; choose another name`);
    nodeFs().rmSync(old, { recursive: asFolder });
  }
  if (asFolder) {
    await writeFolder(session, to, files);
    return to;
  }
  const { join, basename } = nodePath();
  const parent = nodeFs().mkdtempSync(join(nodeOs().tmpdir(), "crm_report-"));
  try {
    await writeFolder(session, join(parent, basename(to)), files);
    return await pack(session, parent, to);
  } finally {
    nodeFs().rmSync(parent, { recursive: true, force: true });
  }
}
