/** `quorate adopt` on simulated nodes, where power cuts and lost terminals can happen at any moment. */
import { describe, expect, test } from "bun:test";
import { Prng } from "../../../../lib/base/prng.ts";
import {
  Adoption,
  type AdoptionEffect,
  type AdoptionEvent,
} from "../../../../lib/features/adopt/adoption.ts";
import { otherStack, type Stack } from "../../../../lib/features/adopt/model.ts";
import { Cluster } from "./cluster.ts";

const SEEDS = 200;
const LIMIT_MS = 30_000;

describe("adopt", () => {
  for (const goal of ["quorate", "original"] as const) {
    test(`leads from ${otherStack(goal)} to ${goal} in one run`, () => {
      const cluster = new Cluster(1, 3, otherStack(goal), 0);
      cluster.start(goal);
      cluster.run();
      expect(cluster.violations).toEqual([]);
      expect(cluster.exits).toEqual([0, 0, 0]);
      expect(cluster.state).toBe(goal);
    });
  }

  test(
    "after any faults, another run goes on or goes back, and two kinds of managers never act together",
    () => {
      const unfinished: string[] = [];
      for (let seed = 1; seed <= SEEDS; seed++) {
        const random = new Prng(seed);
        const running: Stack = random.chance(0.5) ? "original" : "quorate";
        const cluster = new Cluster(seed, random.between(2, 5), running, 0);
        const goals = Array.from(
          { length: random.between(1, 3) },
          (): Stack => (random.chance(0.5) ? "original" : "quorate"),
        );
        for (const goal of goals) {
          cluster.faults = random.between(0, 3);
          cluster.start(goal);
          cluster.run();
        }
        cluster.faults = 0;
        const goal = random.chance(0.5) ? "original" : "quorate";
        cluster.start(goal);
        cluster.run();
        const problems = cluster.violations.join("; ");
        if (problems !== "" || cluster.state !== goal) {
          unfinished.push(`seed ${seed}: to ${goal}: ${cluster.state}; ${problems}`);
        }
      }
      expect(unfinished.slice(0, 5)).toEqual([]);
    },
    LIMIT_MS,
  );
});

describe("stand-ins", () => {
  const attempt = (cluster: Cluster, times: number) => {
    for (let left = times; left > 0; left--) {
      cluster.standIn();
      cluster.run();
    }
  };

  /** Returns the clusters that faults have left paused on the way to a stack, with more faults among the stand-ins. */
  const interrupted = (goal: Stack) =>
    Array.from({ length: SEEDS / 4 }, (_, seed) => {
      const cluster = new Cluster(seed, 2 + (seed % 3), otherStack(goal), 2);
      cluster.start(goal);
      cluster.run();
      attempt(cluster, seed % 2);
      cluster.faults = 0;
      return cluster;
    }).filter(({ state }) => state.endsWith("paused"));

  const outcomes = (clusters: readonly Cluster[]) => [
    ...new Set(clusters.flatMap(({ state, violations }) => [state, ...violations])),
  ];

  for (const goal of ["quorate", "original"] as const) {
    test(`finish an interrupted change to ${goal} without any command`, () => {
      const clusters = interrupted(goal);
      for (const cluster of clusters) attempt(cluster, 1);
      expect(clusters.length).toBeGreaterThan(5);
      expect(outcomes(clusters)).toEqual([goal]);
    });

    test(`give up ${goal} for a later command on one node, even if that has ended`, () => {
      const clusters = interrupted(goal).filter(({ hosts }) => hosts.some(({ isOn }) => isOn));
      clusters.forEach((cluster, at) => {
        cluster.command(cluster.hosts.find(({ isOn }) => isOn)!, otherStack(goal));
        if (at % 2 === 0) cluster.run();
        attempt(cluster, 3);
      });
      expect(outcomes(clusters)).toEqual([otherStack(goal)]);
    });
  }
});

/** Returns a function that passes an event to node 1, and returns the effects of it and of all messages that it causes. */
function stepperOf(core: Adoption) {
  const step = (event: AdoptionEvent): readonly AdoptionEffect[] =>
    core.step(0, event).flatMap((effect) => {
      if (effect.kind !== "send") return [effect];
      return step({ kind: "message", from: 1, message: effect.message });
    });
  return step;
}

test("if a node leaves while the pause is being ended, that starts again with its new boot", () => {
  const running = { ring: "quorate", manager: "quorate", hasBegun: true, isPaused: true };
  const facts = { ...running, obstacles: [], bootId: "first" };
  const given = { goal: "quorate", answer: undefined, isRecovery: false, canAnswer: false };
  const members = ["a", "b"].map((name, at) => ({ id: at + 1, name }));
  const step = stepperOf(new Adoption({ members, facts, ...given }));
  const bootsAfterJoin = (bootId) => {
    step({ kind: "group", nodeId: 1, members: [1, 2] });
    const report = { ...facts, ...given, name: "b", bootId };
    const effects = step({ kind: "message", from: 2, message: { kind: "report", report } });
    return effects.find(({ task }) => task === "finish").input.boots.map((boot) => boot.bootId);
  };
  expect(bootsAfterJoin("first")).toEqual(["first", "first"]);
  expect(step({ kind: "group", nodeId: 1, members: [1] })).toContainEqual({ kind: "cancel-task" });
  expect(step({ kind: "cluster-done", problems: ["a node has left"], text: "" })).toEqual([]);
  expect(bootsAfterJoin("second")).toEqual(["first", "second"]);
});

test('a "no" that comes after somebody else\'s "yes" does not end a change that has begun', () => {
  const facts = {
    ring: "original",
    manager: "original",
    hasBegun: false,
    isPaused: false,
  } as const;
  const core = new Adoption({
    members: [{ id: 1, name: "a" }],
    facts: { ...facts, obstacles: [] },
    goal: "quorate",
    answer: undefined,
    isRecovery: false,
    canAnswer: true,
  });
  const step = stepperOf(core);
  const kinds = (event: AdoptionEvent) => step(event).map((e) => ("task" in e ? e.task : e.kind));
  expect(kinds({ kind: "group", nodeId: 1, members: [1] })).toContain("check");
  expect(kinds({ kind: "cluster-done", problems: [], text: "?" })).toEqual(["print", "ask"]);
  expect(kinds({ kind: "answered", isYes: true })).toEqual(["pause"]);
  expect(kinds({ kind: "answered", isYes: false })).toEqual([]);
  expect(kinds({ kind: "cluster-done", problems: [], text: "" })).toEqual([
    "print",
    "print",
    "work",
  ]);
});
