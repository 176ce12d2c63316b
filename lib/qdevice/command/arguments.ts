/** What corosync-qnetd-certutil and corosync-qdevice-net-certutil check before they begin, with the originals' words and exit codes. */
import { CrmError, messageOf } from "../../base/error.ts";
import type { ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import { NssDatabase } from "../../runtime/nss-database.ts";

export const EXIT_FAILED = 1;
export const EXIT_ARGUMENT = 2;

/** Returns the file of `-c`. */
export function certificateArgument(options: ParsedOptions, session: Session): string {
  const path = options.value("certificate") ?? "";
  if (path !== "" && session.exists(path)) return path;
  throw new CrmError(`Can't open certificate file ${path}`, EXIT_ARGUMENT);
}

/** Returns the name of `-n`, which also becomes part of a file's name. */
export function clusterArgument(options: ParsedOptions): string {
  const name = options.value("cluster") ?? "";
  if (name === "") throw new CrmError("You have to specify cluster name", EXIT_ARGUMENT);
  if (!name.includes("/")) return name;
  throw new CrmError(`The cluster name ${name} must not contain a slash`, EXIT_ARGUMENT);
}

export function existingDatabase(session: Session, folder: string): NssDatabase {
  const database = new NssDatabase(session, folder);
  if (database.exists()) return database;
  const text = `Certificate database doesn't exists. Use ${session.program} -i to create it`;
  throw new CrmError(text, EXIT_FAILED);
}

export function newDatabase(session: Session, folder: string): NssDatabase {
  const database = new NssDatabase(session, folder);
  if (!database.exists()) return database;
  const text = `Certificate database (${folder}) already exists. Delete it to initialize new db`;
  throw new CrmError(text, EXIT_FAILED);
}

/** Runs one action, which returns the lines to print. */
export async function actionResult(action: () => Promise<readonly string[]>): Promise<ToolResult> {
  try {
    return { exit: 0, out: (await action()).map((line) => `${line}\n`).join("") };
  } catch (error) {
    const exit =
      error instanceof CrmError && error.exit === EXIT_ARGUMENT ? EXIT_ARGUMENT : EXIT_FAILED;
    return { exit, err: `${messageOf(error)}\n` };
  }
}
