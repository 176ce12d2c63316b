/** The scheduler's inputs for a report: those of the newest plans that this node made, uncompressed so that secrets can be masked. */

import { CrmError } from "../../../base/error.ts";
import { xmlText } from "../../../base/xml/encoding.ts";
import type { Session } from "../../../cli/tool.ts";
import { readInputFile } from "../../../client/input-file.ts";
import { inputPath, plansIn } from "../../../pacemaker/history/plans.ts";
import { parseEntry } from "../../../pacemaker/history/record.ts";
import { localName } from "../../../tools/host/local-name.ts";
import { IpcError } from "../../../wire/ipc/transport.ts";

/** More would make reports too large for the ring. */
const MOST_INPUTS = 20;
const MOST_BYTES = 2 * 1024 * 1024;

/**
 * Returns the inputs by their names in the report, newest first.
 * @param history entries of the requested span, as lines of JSON
 */
export async function reportedInputs(
  session: Session,
  history: string,
): Promise<ReadonlyMap<string, string>> {
  const entries = history.split("\n").flatMap((line) => parseEntry(line) ?? []);
  const name = await ownName(session);
  const own = plansIn(entries).filter(({ node }) => node === name);
  const paths = new Set(own.reverse().flatMap((plan) => inputPath(plan) ?? []));
  const inputs = new Map<string, string>();
  let bytes = 0;
  for (const path of [...paths].slice(0, MOST_INPUTS)) {
    const text = await textOf(session, path);
    bytes += text?.length ?? 0;
    if (bytes > MOST_BYTES) break;
    const name = path.slice(path.lastIndexOf("/") + 1).replace(/\.\w+$/, ".xml");
    if (text !== undefined) inputs.set(`pengine/${name}`, text);
  }
  return inputs;
}

/** Returns the name of this node. If the manager does not answer, it is most likely that of the host. */
async function ownName(session: Session): Promise<string> {
  try {
    return await localName(session);
  } catch (error) {
    if (error instanceof IpcError || error instanceof CrmError) return session.hostName;
    throw error;
  }
}

/** Returns an input, or undefined if it was deleted or damaged since. */
async function textOf(session: Session, path: string): Promise<string | undefined> {
  try {
    return xmlText(await readInputFile(session, path), path);
  } catch (error) {
    if (error instanceof CrmError) return undefined;
    throw error;
  }
}
