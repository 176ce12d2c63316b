/** Whose start by the cluster opens a guard. */
import { expect, test } from "bun:test";
import { guardOf, guardPath, guardsFor } from "../../../../lib/pacemaker/systemd/guard.ts";

const timer = { id: "wake.timer", parts: [], timer: { job: "worker.service" } };
const worker = { id: "worker.service", parts: [] };

/** Returns the units whose override lets systemd start the worker. */
const opening = (units, name = "worker.service") =>
  guardsFor(new Map(Object.entries(units)))
    .get(name)
    ?.match(/[^/]+(?=\.d\/)/g);

test("a timer opens the guard of its job", () => {
  expect(opening({ "wake.timer": timer })).toEqual(["%n", "wake.timer"]);
});

test("it does not if the job is a resource, which may run on another node", () => {
  expect(opening({ "wake.timer": timer, "worker.service": worker })).toEqual(["%n"]);
  const byAlias = { "wake.timer": timer, "alias.service": worker };
  expect([opening(byAlias, "alias.service"), opening(byAlias)]).toEqual([["%n"], undefined]);
});

test("a unit opens the guard of its part, even if that is a resource", () => {
  const whole = { id: "all.service", parts: ["worker.service"] };
  expect(opening({ "all.service": whole, "worker.service": worker })).toEqual([
    "%n",
    "all.service",
  ]);
});

test.each([
  [[], "closed"],
  [["wake.timer"], "open"],
  [["worker.service"], "open"],
  [["other.timer"], "closed"],
])("with the overrides of %j, the guard of a job is %s", (overridden, state) => {
  const path = guardPath(worker.id);
  const files = new Map([
    [path, guardsFor(new Map([[timer.id, timer]])).get(worker.id)],
    ...overridden.map((unit) => [`/run/systemd/system/${unit}.d/50-pacemaker.conf`, ""]),
  ]);
  expect(guardOf({ ...worker, dropIns: [path] }, (name) => files.get(name))).toBe(state);
  expect(guardOf({ ...worker, dropIns: [] }, (name) => files.get(name))).toBe("none");
});
