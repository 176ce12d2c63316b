/** The search plays what it says, a replay is the same run, and each judge objects when it should. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { play, wordsOf } from "./cases.ts";
import { Findings } from "./findings.ts";
import { JUDGES } from "./judges/all.ts";
import { Starts } from "./judges/starts.ts";
import { OUTAGE, Tally } from "./judges/tally.ts";
import { sample } from "./sample.ts";
import { fromBoot, search } from "./search.ts";
import { startNamed } from "./starts.ts";
import { Trial } from "./trial.ts";
import { worseIn } from "./versus.ts";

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

test("a search for the pairs with an event has it in either place", async () => {
  const start = { ...startNamed("fenced"), events: /^(standby6|standby7|refresh)$/ };
  const reach = { depth: 2, isAtRest: true, having: /^standby6$/ };
  const outcomes = await Array.fromAsync(search([start], SETUP, reach));
  const pairs = outcomes.filter(({ words }) => words.length === 2).map(({ words }) => words.join());
  expect(pairs.sort()).toEqual([
    "refresh,standby6",
    "standby6,refresh",
    "standby6,standby7",
    "standby7,standby6",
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

test("a seed decides its sequence, whose words are a case", async () => {
  const start = startNamed("fenced");
  const drawn = (seed: number, count: number) =>
    Array.fromAsync(sample([start], SETUP, { seed, count }));
  const all = await drawn(1, 4);
  expect(new Set(all.map(({ words }) => words.join())).size).toBe(4);
  expect(all.filter(({ words }) => words.length < 3 || words.length > 6)).toEqual([]);
  expect(await drawn(3, 2)).toEqual(all.slice(2));
  expect((await fromBoot(start, SETUP, all[3].words)).verdict).toBe(all[3].failure);
});

test.each([
  ["fenced", "failmonitor", { "stop of db": 1, "start of db": 1, fencing: 0 }],
  ["fenced", "hangstart standby7", { "stop of db": 2, "start of db": 2, fencing: 0 }],
  ["fenced", "failstop standby7", { "stop of db": 1, "start of db": 1, fencing: 1 }],
  ["promotable", "failpromote standby7", { "promote of p1": 2 }],
])("an agent fails as its event says: %s, %s", async (name, events, counts) => {
  const { judges } = await after(name, events, { judges: [(one) => new Tally(one), ...JUDGES] });
  expect(Object.fromEntries((judges[0] as Tally).counts)).toMatchObject(counts);
});

test("the release objects to a further action, and to an outage that is clearly longer", () => {
  const counts = (starts: number, short: number, long: number) =>
    new Map([
      ["start of db", starts],
      [`${OUTAGE} a`, short],
      [`${OUTAGE} b`, long],
    ]);
  const before = counts(1, 500, 20_000);
  expect(worseIn(counts(0, 1500, 24_000), before)).toEqual([]);
  expect(worseIn(counts(2, 1501, 24_001), before)).toEqual([...before.keys()]);
  expect(worseIn(new Map([["fencing", 1]]), before)).toEqual(["fencing"]);
});

test.each([
  ["7 db", "the start of db on server7 is sent again"],
  ["8 db, 8 db", "the start of db on server8 is sent again"],
  ["8 db, 6 backup", "the start of backup on server6 overlaps with the start of db"],
])("the judge of starts objects to %s", async (starts, verdict) => {
  const trial = await after("ordered", "");
  const judge = new Starts(trial);
  const send = () => {
    for (const [id, resource] of starts.split(", ").map(wordsOf))
      judge.asked(trial.stage.node(`server${id}`), { action: "start", resource });
  };
  expect(send).toThrow(verdict);
});

test("the judge of starts objects to one without what it needs", async () => {
  const trial = await after("ordered", "disable");
  const send = () => new Starts(trial).asked(trial.desk, { action: "start", resource: "app" });
  expect(send).toThrow("comes without the start of db");
});

const unheard = ({ world }: Trial, nodeId: number, id: string) =>
  world.agents.running.get(id).delete(nodeId);

function failStarts(trial: Trial): void {
  trial.world.agents.failedStartsRun = false;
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
