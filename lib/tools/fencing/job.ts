/** Shared by the commands of stonith_admin: their arguments, and access to this node's fencer. */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { exitOfResult, resultText } from "../../base/result-code.ts";
import type { ParsedOptions, Session } from "../../cli/tool.ts";
import { connectFencer, type FencerClient } from "../../client/fencer.ts";
import { daemonResult } from "../manager/daemon-connection.ts";
import { PlainError, type ToolOutput } from "../output/tool-output.ts";

const DEFAULT_TIMEOUT_SECONDS = 120;

export interface Job {
  readonly given: ParsedOptions;
  readonly session: Session;
  readonly output: ToolOutput;
}

/** Implements a command; `subject` is the value of its option. Returns the exit code. */
export type FencingCommand = (job: Job, subject: string) => Promise<number>;

/** Adds `what` to an error of the fencer or its connection. Returns any other error unchanged. */
function explained(error: unknown, what: string): unknown {
  const rc = daemonResult(error);
  return rc === undefined ? error : new PlainError(`${what}: ${resultText(rc)}`, exitOfResult(rc));
}

/** Connects to the fencer and calls `use`. `what` starts the error message if that fails. */
export async function askFencer<T>(
  job: Job,
  what: string,
  use: (fencer: FencerClient) => Promise<T>,
): Promise<T> {
  let fencer: FencerClient;
  try {
    const tag = job.given.value("tag");
    const { program } = job.session;
    fencer = await connectFencer(job.session, tag === undefined ? program : `${program}.${tag}`);
  } catch (error) {
    throw explained(error, "Could not connect to fencer");
  }
  try {
    return await use(fencer);
  } catch (error) {
    throw explained(error, what);
  } finally {
    fencer.close();
  }
}

/** Returns the value of an option as an integer, or `fallback` if it is not given. */
export function numberOf(given: ParsedOptions, key: string, fallback: number): number {
  const text = given.value(key);
  if (text === undefined) return fallback;
  if (!/^-?\d{1,9}$/.test(text)) {
    throw new CrmError(`Invalid number '${text}' for --${key}`, Exit.usage);
  }
  return Number(text);
}

/** Returns how long the fencer can take, in seconds. */
export function timeoutOf(given: ParsedOptions): number {
  return Math.max(0, numberOf(given, "timeout", DEFAULT_TIMEOUT_SECONDS));
}

/** Returns the devices that the fencer would use for a node; none if it does not answer. */
export async function devicesFor(session: Session, target: string): Promise<readonly string[]> {
  try {
    const fencer = await connectFencer(session);
    return await fencer.devices(target, DEFAULT_TIMEOUT_SECONDS).finally(() => fencer.close());
  } catch (error) {
    if (error instanceof CrmError || daemonResult(error) !== undefined) return [];
    throw error;
  }
}
