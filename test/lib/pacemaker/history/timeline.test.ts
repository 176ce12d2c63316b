/** Merging the histories of several nodes, and answering questions. */
import { expect, test } from "bun:test";
import type { HistoryEntry } from "../../../../lib/pacemaker/history/record.ts";
import {
  clockSteps,
  type HistoryQuestion,
  isAnswer,
  mergeEntries,
  withoutRepeats,
} from "../../../../lib/pacemaker/history/timeline.ts";
import { change, entriesFrom, operation, primitive, version } from "./entries.ts";

const quorum = (id: string, at: number): HistoryEntry => ({
  kind: "quorum",
  isQuorate: true,
  id,
  at,
});

test("what several nodes have recorded is kept once, by time and then by id", () => {
  const [a, b, c, d] = [quorum("a", 2), quorum("b", 2), quorum("c", 1), quorum("d", 3)];
  expect(
    mergeEntries([
      [b!, d!],
      [c!, a!, b!],
    ]),
  ).toEqual([c!, a!, b!, d!]);
});

const web = (port: number, standby = "") => version(port, primitive("web", port), standby);
const attribute =
  '<instance_attributes id="x"><nvpair id="y" name="standby" value="on"/></instance_attributes>';
const past = entriesFrom(
  1000,
  change(web(80)),
  change(web(81), web(80)),
  change(web(81, attribute), web(81)),
  operation({ resource: "web:1" }),
  operation({ resource: "webip", node: "server6" }),
  {
    kind: "plan",
    node: "server6",
    number: 12,
    cause: "x",
    steps: ["Start   web:0   ( server7 )", "Stop   db-web   ( server6 )"],
  },
  { kind: "plan-end", node: "server6", number: 12, isComplete: true, durationMs: 1 },
  {
    kind: "members",
    members: ["server6"],
    joined: [],
    left: [],
    lost: ["server7"],
    controller: "server6",
  },
);

test("questions select by resource, node, kind, plan and time", () => {
  const answers = (question: HistoryQuestion) =>
    past.flatMap((entry, i) => (isAnswer(entry, question) ? i : []));
  expect(answers({ resources: ["web"] })).toEqual([1, 3, 5]);
  expect(answers({ resources: ["webip", "db-web"] })).toEqual([4, 5]);
  expect(answers({ nodes: ["server7"] })).toEqual([3, 5, 7]);
  expect(answers({ nodes: ["server7"], nodeIds: ["2"] })).toEqual([2, 3, 5, 7]);
  expect(answers({ kinds: ["configuration"] })).toEqual([0, 1, 2]);
  expect(answers({ plan: 12 })).toEqual([5, 6]);
  expect(answers({ from: 3000, to: 4000 })).toEqual([2, 3]);
});

test("a configuration that a returning node takes over is only told if it is another one", () => {
  const taken = (id: string, name: string): HistoryEntry => {
    const from = { user: "root", client: "crm", node: "server5", takenFrom: "server6" };
    return { kind: "configuration", version: name, ...from, id, at: 9000 };
  };
  const entries = [...past.slice(0, 2), taken("a", "0.81"), taken("b", "0.7"), taken("c", "0.7")];
  expect(withoutRepeats(entries).map(({ id }) => id)).toEqual(["1.8/1#0", "1.8/1#1", "b"]);
});

test("in a split, only the larger side tells whether the cluster has lost quorum", () => {
  const side = (round: string, at: number, members: string[], lost: string[]): HistoryEntry[] => [
    { kind: "members", id: `${round}#0`, at, members, lost, joined: [], left: [], controller: "" },
    { kind: "quorum", id: `${round}#1`, at, isQuorate: false },
  ];
  const smaller = side("1", 1000, ["c"], ["a", "b"]);
  const larger = side("2", 2000, ["a", "b"], ["c"]);
  const told = (...entries: readonly HistoryEntry[]) =>
    withoutRepeats(entries).flatMap(({ kind, id }) => (kind === "quorum" ? id : []));
  expect(told(...smaller)).toEqual(["1#1"]);
  expect(told(...smaller, larger[0]!)).toEqual([]);
  expect(told(...smaller, ...larger)).toEqual(["2#1"]);

  const started: HistoryEntry = { kind: "node", id: "c#1", at: 3000, node: "c", event: "started" };
  const [, alone] = side("3", 3100, ["c"], []);
  const later = side("4", 4000, ["a"], ["b"]);
  const joined = { ...larger[0]!, id: "5#0", members: ["a", "b", "c"], lost: [], joined: ["c"] };
  expect(told(...smaller, larger[0]!, started, alone!, ...later)).toEqual(["4#1"]);
  expect(told(...smaller, larger[0]!, joined, started, alone!)).toEqual(["3#1"]);
});

test("a clock that was set back is found, small differences are normal", () => {
  const at = [100_000, 99_000, 200_000, 100_000].map((time) => quorum("", time));
  expect(clockSteps(at)).toEqual([{ from: 200_000, to: 100_000 }]);
});
