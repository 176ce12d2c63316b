/** The audits notice faults that are planted in a cluster at rest, also beside a slow disk, failing agents or an emptied status. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { auditAction } from "./audits/copies.ts";
import { FailedActions } from "./audits/failed-actions.ts";
import { givingUpMs } from "./audits/overlap.ts";
import { auditSettled } from "./audits/settled.ts";
import { Run } from "./run.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

/** It draws a group, and agents that work. */
const SEED = 39_506_170;
const FAILURE_RATE = 0.05;

/** Returns three nodes without fencing, the one that runs a resource, and another. */
function atRest(resource: string) {
  const run = new Run(SEED, { nodes: 3, minutes: 0 });
  run.run();
  const { world, workload } = run;
  const holder = world.nodes.find(({ id }) => world.agents.isRunning(id, resource));
  return { world, workload, holder, other: world.nodes.find((sim) => sim !== holder) };
}

test("a start beside the copy of a dead manager is noticed, although the status has lost that node", () => {
  const { world, workload, holder, other } = atRest("r1");
  holder.managerBlockedUntil = Number.POSITIVE_INFINITY;
  world.killManager(holder);
  world.run(world.now + 30_000);
  workload.emptyStatus(other);
  world.run(world.now + 1000);
  expect(() => world.agents.startByHand(other.id, "r1")).toThrow(`while it runs on ${holder.name}`);
});

test.each([
  ["a disk is slow", 3000, 0],
  ["agents fail", 0, FAILURE_RATE],
])("a second copy that stays is noticed while %s", (_, slowMs, failureRate) => {
  const { world, holder, other } = atRest("r1");
  holder.disk.slowMs = slowMs;
  world.agents.failureRate = failureRate;
  world.agents.running.get("r1").add(other.id);
  expect(() => world.run(world.now + 2 * givingUpMs(world.timers))).toThrow("at once for");
});

test("a group's members that start or stop out of order are noticed while agents fail", () => {
  const { world, holder, other } = atRest("g1");
  world.agents.failureRate = FAILURE_RATE;
  expect(() => auditAction(world, holder.id, "g1", "stop")).toThrow("before g2");
  expect(() => auditAction(world, other.id, "g2", "start")).toThrow("before g1");
});

test("a resource may run nowhere only once its start has failed on every host", () => {
  const { world, holder } = atRest("r1");
  const failures = new FailedActions();
  const audit = () => auditSettled(world, [], ["r1"], failures);
  world.agents.failureRate = FAILURE_RATE;
  world.agents.die(world.now, holder.id, "r1");
  for (const { id } of world.nodes) {
    expect(audit).toThrow("r1 runs nowhere");
    failures.acted(id, "r1", "start", false, false);
  }
  expect(audit).not.toThrow();
  failures.crashed(holder.id);
  expect(audit).toThrow("r1 runs nowhere");
});
