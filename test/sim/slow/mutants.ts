/**
 * Faults in how plans overlap, each of which a certain audit must find in slow seeds. `bun test/sim/slow/mutants.ts NAME` runs seeds until
 * it does, and prints the violation.
 */
import { hunt, type Mutant } from "../mutant.ts";

const inController = (name: string) => `pacemaker/manager/decisions/controller/${name}.ts`;

const ignoring = (kinds: string) => ({
  file: inController("relations"),
  from: 'if (constraint.kind === "location") continue;',
  to: `if (/location|${kinds}/.test(constraint.kind)) continue;`,
});
const inRelations = (from: string, to: string) => ({ file: inController("relations"), from, to });
const inPart = (from: string, to: string) => ({ file: inController("independent-part"), from, to });
const nothingWaits = inPart("waiting.add([...busy, ", "waiting.add([");

/** Beside other plans, these steps need no earlier ones. Otherwise the plan's own order makes up for a missing link. */
const withoutInputs = (operation: string) => ({
  file: inController("overlap"),
  from: "const isBeside = situation.unfinished.length > 0;",
  to: `const isBeside = situation.unfinished.length > 0;
    for (const step of isBeside ? result.graph.synapses : []) {
      if (step.actions[0].operation.startsWith("${operation}")) step.inputs = [];
    }`,
});

export const overlapMutants: readonly Mutant[] = [
  { name: "orders", ...ignoring("order"), violation: /: order: /, seed: 12 },
  {
    name: "colocations",
    ...ignoring("colocation"),
    violation: /: (colocation|related): /,
    seed: 8,
  },
  {
    name: "groups and clones",
    ...inRelations("this.link([top.id, id, ...", "this.link([id, ..."),
    violation: /: (order|colocation): /,
    seed: 12,
  },
  {
    name: "capacity",
    ...inRelations("if (hasCapacity && utilization.length > 0)", "if (false)"),
    also: withoutInputs("load_stopped"),
    violation: /: capacity: /,
    seed: 568,
  },
  { name: "the same resource", ...nothingWaits, violation: /: (limit|same resource): /, seed: 9 },
  { name: "probes", ...nothingWaits, violation: /: probe: /, seed: 3 },
  {
    name: "shutdowns",
    ...inPart(
      "  if (holdsAll || (endsController",
      "  return false;\n  if (holdsAll || (endsController",
    ),
    also: withoutInputs("do_shutdown"),
    violation: /: shutdown: /,
    seed: 1,
  },
  {
    name: "independence",
    ...inPart("const holdsAll = ", "const holdsAll = true || "),
    violation: /recovery beside an unrelated start/,
    seed: 1,
  },
  {
    name: "the urgency of fencing",
    ...inPart("return isUnderWay || isConnecting(node);", "return true;"),
    violation: /fencing beside a start/,
    seed: 2,
  },
  {
    name: "long waits",
    ...inPart("unnamed.length > 0 || isStarving;", "unnamed.length > 0;"),
    violation: /while others keep failing/,
    seed: 23,
  },
];

const wanted = overlapMutants.find(({ name }) => name === process.argv[2]);
if (import.meta.main && wanted !== undefined) {
  console.log(await hunt(wanted, async () => (await import("./run.ts")).SlowRun));
}
