/** The search plays what it says, a replay is the same run, and each judge objects when it should. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { play, wordsOf } from "./cases.ts";
import { Findings } from "./findings.ts";
import { JUDGES } from "./judges/all.ts";
import { search } from "./search.ts";
import { startNamed } from "./starts.ts";
import { Trial } from "./trial.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const SETUP = { judges: JUDGES };

async function after(name: string, events: string, setup = SETUP): Promise<Trial> {
  const start = startNamed(name);
  const trial = await Trial.open(start.cluster, setup);
  await play(trial, start, wordsOf(events));
  await trial.rest();
  return trial;
}

test("a second event comes at rest, and after each step at which it is possible", async () => {
  const start = { ...startNamed("fenced"), events: /^(off7|boot7)$/ };
  const outcomes = await Array.fromAsync(search([start], SETUP, { depth: 2 }));
  const { steps } = await after("fenced", "off7");
  // The loss, the new ring with its fencing, and the start.
  expect(steps.length).toBeGreaterThanOrEqual(3);
  expect(outcomes.map(({ words }) => words.join(" "))).toEqual([
    "",
    "off7",
    "off7 boot7",
    ...steps.map((ms) => `off7 boot7@${ms + 10}`),
  ]);
});

test("the parts of a search have each case once", async () => {
  const start = { ...startNamed("fenced"), events: /^manager/ };
  const casesOf = async (part: number) =>
    (await Array.fromAsync(search([start], SETUP, { depth: 1, parts: 2, part }))).map(({ words }) =>
      words.join(),
    );
  const all = [...(await casesOf(0)), ...(await casesOf(1))];
  expect(all.sort()).toEqual(["", "manager6", "manager7", "manager8"]);
});

test.each([
  ["readme", "cut7 manager6@1600"],
  ["fenced", "restart stop6@400"],
])("a replay with its log is the same run: %s, %s", async (name, events) => {
  const searched = await after(name, events);
  const replayed = await after(name, events, { ...SETUP, keepLogs: true });
  // Not the hash: a process numbers the requests of all its commands, so their lengths can differ.
  const traceOf = ({ world, steps }: Trial) => [steps, world.steps, world.now, world.prng.u32()];
  expect(traceOf(replayed)).toEqual(traceOf(searched));
});

const unheard = ({ world }: Trial, nodeId: number, id: string) =>
  world.agents.running.get(id).delete(nodeId);

function failStarts(trial: Trial): void {
  for (const { id } of trial.world.nodes) {
    trial.world.agents.broken.add(`${id} db start`);
    unheard(trial, id, "db");
  }
}

test.each<[string, string, (trial: Trial) => void, string]>([
  ["fenced", "", ({ world }) => world.agents.startByHand(6, "data"), "the database is on"],
  ["readme", "cut8", ({ world }) => world.agents.startByHand(8, "www-address"), "address is on"],
  ["pair", "", ({ world }) => world.agents.startByHand(6, "www-address"), "address is on"],
  [
    "readme",
    "off8",
    ({ world }) => world.agents.die(0, 7, "www-service"),
    "stops on server7 needlessly",
  ],
  ["fenced", "pause8", ({ stage }) => stage.fence("server6", "off", "server8"), "without a cause"],
  ["fenced", "off7", failStarts, "the database is not recovered"],
  ["promotable", "", (trial) => unheard(trial, 8, "p1"), "where it does not run"],
  ["fenced", "disable", ({ world }) => world.agents.startByHand(8, "db"), "shows the stop as done"],
  [
    "pair",
    "",
    ({ services }) => Object.defineProperty(services, "route", { get: () => "server6", set() {} }),
    "routes to server6",
  ],
])("a judge objects (%#): %s, %s", async (name, events, spoil, verdict) => {
  const trial = await after(name, events);
  const spoiled = async () => {
    spoil(trial);
    await trial.follow([[1000, () => {}]]);
    await trial.rest();
  };
  expect(await spoiled().catch(String)).toContain(verdict);
});

test("failures are printed when their kind is new, and in the end by their shortest case", () => {
  const lines: string[] = [];
  const findings = new Findings(" --mixed", false, (line) => lines.push(line));
  findings.add({ start: "pair", words: ["off6"] });
  findings.add({ start: "pair", words: ["cut7", "off6@10"], failure: "twice on server6" });
  findings.add({ start: "pair", words: ["cut7", "off7"], failure: "twice on server7" });
  const replay = (events: string) =>
    `\n  replay: npm run test:sim -- --small --mixed --from pair --case "${events}" --log`;
  expect(findings.close()).toBe(2);
  expect(lines).toEqual([
    `found: pair, cut7 off6@10: twice on server6${replay("cut7 off6@10")}`,
    "pair: 3 cases",
    `2 like pair, cut7 off7: twice on server7${replay("cut7 off7")}`,
    "1 passed, 2 failed",
  ]);
});

test("a fault of the release is counted apart, and hides no other failure of its kind", () => {
  const lines: string[] = [];
  const findings = new Findings(" --mixed", false, (line) => lines.push(line.split("\n")[0]));
  findings.add({ start: "pair", words: ["cut7"], failure: "twice", isFaultOfRelease: true });
  findings.add({ start: "pair", words: ["off7"], failure: "twice" });
  expect(findings.close()).toBe(1);
  expect(lines.slice(-3)).toEqual([
    "1 like pair, cut7: twice (as with the release on all hosts)",
    "1 like pair, off7: twice",
    "0 passed, 2 failed, 1 of them as with the release on all hosts",
  ]);
});
