/** Finds the differences between a run of ours and the runs of the original. What differs among those is noise. */
import { DELIBERATE, type Deliberate } from "./deliberate.ts";
import type { Run, StepFacts } from "./facts.ts";
import { type Scenario, scenarioText } from "./scenario.ts";

export interface Difference {
  /** The index of the step. */
  readonly step: number;
  readonly key: string;
  readonly original: string;
  readonly ours: string;
  readonly excuse: Deliberate | undefined;
}

const NOTHING = "nothing";

export const kindOf = (key: string): string => key.split(" ")[0] ?? "";

/** If one of these differs, later steps would only show the consequences. */
export const isAboutPlaces = (key: string): boolean => /^(runs|hosts|settles)\b/.test(key);

/** These describe calls. If one side has not made them, that is a difference of its own. */
const describesCalls = (key: string): boolean => /^(environment|surroundings|order) /.test(key);

export function differenceText({ key, original, ours }: Omit<Difference, "excuse">): string {
  return `${key}: ${original} → ${ours}`;
}

function variablesOf(text: string): ReadonlyMap<string, string> {
  return new Map(
    [...text.matchAll(/^([^=\n]+)=(.*)$/gm)].map(([, name = "", value = ""]) => [name, value]),
  );
}

/** Returns each key with our value and those of the original. An environment has a key for each variable. */
function valuesOf(ours: StepFacts, originals: readonly StepFacts[]) {
  const keys = new Set([ours, ...originals].flatMap(({ facts }) => Object.keys(facts)));
  return [...keys].flatMap((key) => {
    const own = ours.facts[key];
    const others = originals.map(({ facts }) => facts[key]);
    if (!describesCalls(key)) return [{ key, own, others }];
    const known = others.filter((value) => value !== undefined);
    if (own === undefined || known.length === 0) return [];
    if (kindOf(key) === "order") return [{ key, own, others: known }];
    const all = [own, ...known].map(variablesOf);
    return [...new Set(all.flatMap((one) => [...one.keys()]))].map((name) => {
      const [first, ...rest] = all.map((one) => one.get(name));
      return { key: `${key} ${name}`, own: first, others: rest };
    });
  });
}

function differencesAt(ours: StepFacts, originals: readonly StepFacts[]) {
  return valuesOf(ours, originals)
    .filter(({ own, others }) => !others.includes(own))
    .filter(({ key, others }) => isAboutPlaces(key) || new Set(others).size === 1)
    .map(({ key, own, others }) => ({
      step: ours.step,
      key,
      original: [...new Set(others)].map((value) => value ?? NOTHING).join(" or "),
      ours: own ?? NOTHING,
    }));
}

/** Returns the differences up to the first step after which other things run. One that lasts is named once. */
export function judge(
  scenario: Scenario,
  ours: Run,
  originals: readonly Run[],
): readonly Difference[] {
  const found = new Map<string, Difference>();
  let alike = originals;
  for (const [at, own] of ours.entries()) {
    const stepsOf = (runs: readonly Run[]) => runs.flatMap((run) => run[at] ?? []);
    const same = alike.filter(
      (run) => !differencesAt(own, stepsOf([run])).some(({ key }) => isAboutPlaces(key)),
    );
    const played = scenarioText({ ...scenario, steps: scenario.steps.slice(0, own.step + 1) });
    for (const difference of differencesAt(own, stepsOf(same.length > 0 ? same : alike))) {
      const text = differenceText(difference);
      const excuse = DELIBERATE.find(
        ({ shows }) => shows?.as.test(text) && (shows.after?.test(played) ?? true),
      );
      if (!found.has(text)) found.set(text, { ...difference, excuse });
    }
    if (same.length === 0) break;
    alike = same;
  }
  return [...found.values()];
}

export const unexcused = (all: readonly Difference[]): readonly Difference[] =>
  all.filter(({ excuse }) => excuse === undefined);
