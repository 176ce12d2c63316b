/** Makes the steps of routine.ts from command lines and from test files. */
import { scripts } from "../../package.json";
import type { Step } from "./routine.ts";

/** Returns the files of tests that the npm script of a command line starts. */
function entriesOf(line: string): readonly string[] {
  const [, name = ""] = /^npm run (\S+)/.exec(line) ?? [];
  return scripts[name]?.match(/\btest\/\S+\.ts/g) ?? [];
}

/** The limit only ends a step that hangs. It allows for the first run, which makes the hosts' systems. */
export function commandStep(
  name: string,
  line: string,
  rest: Partial<Step> & Pick<Step, "runsOn">,
): Step {
  const work = { command: ["sh", "-c", line] };
  return { name, work, reads: entriesOf(line), limitMinutes: 60, ...rest };
}

export function filesStep(
  name: string,
  files: readonly string[],
  rest: Partial<Step> & Pick<Step, "runsOn">,
): Step {
  const work = { files: files.map((file) => `./test/${file}`) };
  return { name, work, reads: files.map((file) => `test/${file}`), limitMinutes: 60, ...rest };
}
