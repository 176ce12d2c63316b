/** Scripts for corosync's libraries: steps, each followed by what it is expected to print. README.md describes them. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export interface Step {
  /** The comments and empty lines before it. */
  readonly heading: readonly string[];
  readonly command: string;
  /** What Debian's corosync printed. */
  readonly original: readonly string[];
  /** What ours prints instead, and the name of that deliberate difference. */
  readonly difference?: { readonly name: string; readonly ours: readonly string[] };
}

/** What each step of a script has printed. */
export type Outputs = readonly (readonly string[])[];

const FOLDER = join(import.meta.dir, "scripts");
const INDENT = "    ";
const DIFFERS = "  differs: ";

export const SCRIPTS: readonly string[] = readdirSync(FOLDER).map((file) =>
  file.replace(".txt", ""),
);

export function readScript(name: string): readonly Step[] {
  const steps: Step[] = [];
  let heading: string[] = [];
  let output: string[] = [];
  const text = readFileSync(join(FOLDER, `${name}.txt`), "utf8");
  for (const line of text.trimEnd().split("\n")) {
    if (line.startsWith(INDENT)) output.push(line.slice(INDENT.length));
    else if (line.startsWith(DIFFERS)) {
      output = [];
      const difference = { name: line.slice(DIFFERS.length), ours: output };
      steps.push({ ...steps.pop()!, difference });
    } else if (line === "" || line.startsWith("#")) heading.push(line);
    else {
      output = [];
      steps.push({ heading, command: line, original: output });
      heading = [];
    }
  }
  return steps;
}

const indented = (lines: readonly string[]): readonly string[] =>
  lines.map((line) => INDENT + line);

/** Stores what the original has printed in the script. */
export function record(name: string, outputs: Outputs): void {
  const lines = readScript(name).flatMap(({ heading, command, difference }, index) => [
    ...heading,
    command,
    ...indented(outputs[index]!),
    ...(difference === undefined ? [] : [DIFFERS + difference.name, ...indented(difference.ours)]),
  ]);
  writeFileSync(join(FOLDER, `${name}.txt`), `${lines.join("\n")}\n`);
}

/** Returns what our daemon has to print. */
export function expectedOfOurs(steps: readonly Step[]): Outputs {
  return steps.map(({ original, difference }) => difference?.ours ?? original);
}

/** Returns the commands with their outputs as one text, in which a test can show what differs. */
export function transcript(steps: readonly Step[], outputs: Outputs): string {
  return steps.flatMap(({ command }, index) => [command, ...indented(outputs[index]!)]).join("\n");
}
