/** Makes a scenario as small as it can be while it still shows a difference. */
import { configurationOf } from "./configuration.ts";
import { parseScenario, type Scenario, scenarioText } from "./scenario.ts";

/** Returns the lines without a statement, and without all that names the object that it defines. Groups only lose a member. */
function without(lines: readonly string[], at: number): readonly string[] {
  const rest = lines.toSpliced(at, 1);
  const id = /^ +(?:primitive|group|clone) (\S+)/.exec(lines[at] ?? "")?.[1];
  if (id === undefined) return rest;
  const mention = new RegExp(` ${id}(?=[ :]|$)`);
  const kept = rest.map((line) =>
    /^ +group \S+ \S+ \S/.test(line) ? line.replace(mention, "") : line,
  );
  const next = kept.findIndex((line) => mention.test(line));
  if (next < 0) return kept;
  // What names it may define something itself, so each goes the same way.
  const fewer = without(kept, next);
  return without([lines[at] ?? "", ...fewer], 0);
}

function scenarioOf(name: string, lines: readonly string[]): Scenario | undefined {
  const isEmptyBlock = (line: string, at: number) =>
    line.endsWith("configure") && !lines[at + 1]?.startsWith(" ");
  try {
    const text = lines.filter((line, at) => !isEmptyBlock(line, at)).join("\n");
    const scenario = parseScenario(name, text);
    configurationOf(scenario.steps);
    return scenario;
  } catch {
    // What is left is no scenario, or its configuration lacks something.
    return undefined;
  }
}

/**
 * Drops the steps after the one that shows a difference, and then tries to do without each line, the last one first.
 * @param stepThatShows plays a scenario; returns the index of the first step with the difference, or undefined
 */
export async function shrink(
  scenario: Scenario,
  stepThatShows: (candidate: Scenario) => Promise<number | undefined>,
): Promise<Scenario> {
  const upToDifference = async (candidate: Scenario | undefined) => {
    const step = candidate === undefined ? undefined : await stepThatShows(candidate);
    if (candidate === undefined || step === undefined) return undefined;
    return { ...candidate, steps: candidate.steps.slice(0, step + 1) };
  };
  const linesOf = (one: Scenario) => scenarioText(one).trimEnd().split("\n");
  let smallest = (await upToDifference(scenario)) ?? scenario;
  for (let at = linesOf(smallest).length - 1; at >= 0; at--) {
    const lines = linesOf(smallest);
    if (at >= lines.length || lines[at]?.endsWith("configure")) continue;
    smallest = (await upToDifference(scenarioOf(scenario.name, without(lines, at)))) ?? smallest;
  }
  return smallest;
}
