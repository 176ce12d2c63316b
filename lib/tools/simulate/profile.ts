/** crm_simulate --profile: measures how long the scheduler takes for each file in a directory. */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { element, type XmlElement } from "../../base/xml/node.ts";
import type { ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import { readInputFile } from "../../client/input-file.ts";
import { simulate } from "../../pacemaker/simulate/run.ts";
import { PlainError, type ToolOutput } from "../output/tool-output.ts";
import { clockOf, parseInput } from "./input.ts";

/** Returns how often to schedule each file: the value of --repeat, or once. */
function repeatsOf(given: ParsedOptions): number {
  const text = given.value("repeat");
  if (text === undefined) return 1;
  if (!/^[+-]?\d+$/.test(text)) {
    throw new CrmError(`Cannot parse integer value “${text}” for -N`, Exit.usage);
  }
  return Number(text);
}

/** Schedules a file `repeats` times and returns how many seconds it took; undefined if the file cannot be scheduled. */
async function secondsFor(
  path: string,
  repeats: number,
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
): Promise<number | undefined> {
  try {
    const { doc } = parseInput(await readInputFile(session, path), path);
    const { time: now } = clockOf(given.value("set-datetime"), doc, session);
    const started = session.now();
    for (let i = 0; i < repeats; i++) simulate(doc, { now, schedule: true, execute: false });
    return (session.now() - started) / 1000;
  } catch (error) {
    if (!(error instanceof CrmError)) throw error;
    output.log(
      error instanceof PlainError ? error.message : `${session.program}: ${error.message}`,
    );
    return undefined;
  }
}

/**
 * Measures all .xml files in `folder`, sorted by name. Files that cannot be used are reported and skipped.
 * Differs: Pacemaker takes the files in directory order, and reports nothing if the directory does not exist.
 */
export async function profileFolder(
  folder: string,
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
): Promise<ToolResult> {
  const repeats = repeatsOf(given);
  const names = (await session.listFolder(folder)).filter((name) => /^[^.].*\.xml$/.test(name));
  const plain = given.flag("quiet") && given.flag("show-scores");
  const timings: XmlElement[] = [];
  for (const name of names) {
    const path = `${folder}/${name}`;
    const seconds = await secondsFor(path, repeats, given, session, output);
    if (seconds === undefined) continue;
    if (!plain && timings.length === 0) output.line("Timings:");
    output.line(`${plain ? "" : "  * "}Testing ${path} ... ${seconds.toFixed(2)} secs`);
    timings.push(element("timing", { file: path, duration: seconds.toFixed(6) }));
  }
  output.xml(element("timings", {}, timings));
  return output.finish(Exit.ok);
}
