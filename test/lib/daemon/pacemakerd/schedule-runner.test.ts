/** No schedule is calculated on the manager's thread, and none keeps the Worker for good. */
import { expect, jest, spyOn, test } from "bun:test";
import { ScheduleRunner } from "../../../../lib/daemon/pacemakerd/schedule-runner.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { NOW } from "../../pacemaker/scheduler/support.ts";

const SMALL = "nodes a b\nprimitive P ocf:pacemaker:Dummy";
const HUGE = `${SMALL}\nclone C P meta clone-max=1024 clone-node-max=1024 globally-unique=true ordered=true notify=true`;

function start(times) {
  const results = [];
  const all = times && { deadlineMs: 600_000, outdatedMs: 1, ...times };
  const runner = new ScheduleRunner((event) => results.push(event), all);
  const run = (id, text, options = { transitionId: id }) =>
    runner.run({ kind: "compute", id, cib: cluster(text), now: NOW, options });
  return { runner, run, results };
}

async function until(isTrue) {
  while (!isTrue()) await Bun.sleep(2);
}

test("a plan replaces an older one that takes long, but not a schedule that explains something", async () => {
  const { runner, run, results } = start({});
  run(1, HUGE);
  run(-1, SMALL, {});
  run(2, SMALL);
  expect(results).toEqual([]);
  await until(() => results.length === 2);
  expect(results).toMatchObject([2, -1].map((id) => ({ kind: "computed", id })));
  expect(results[0].result.summary.resources).toMatchObject([{ verb: "Start", resource: "P" }]);
  runner.close();
}, 30_000);

test("an outdated plan keeps its Worker for some seconds, but not until its deadline", () => {
  using ending = spyOn(Worker.prototype, "terminate");
  jest.useFakeTimers();
  const { runner, run } = start();
  try {
    for (const id of [1, 2]) run(id, SMALL);
    jest.advanceTimersByTime(5000);
    expect(ending).toHaveBeenCalledTimes(0);
    jest.advanceTimersByTime(5000);
    expect(ending).toHaveBeenCalledTimes(1);
  } finally {
    runner.close();
    jest.useRealTimers();
  }
});

test("a schedule that misses its deadline is reported, and the next gets more time", async () => {
  const { runner, run, results } = start({ deadlineMs: 5 });
  for (const id of [1, 2]) {
    run(id, HUGE);
    await until(() => results.length === id);
  }
  runner.close();
  expect(results.map(({ reason }) => /more than (\S+) s/.exec(reason)[1])).toEqual([
    "0.005",
    "0.01",
  ]);
});

test("a schedule that throws is reported, and the next one works", async () => {
  const { runner, run, results } = start({});
  runner.run({ kind: "compute", id: 1, cib: {}, now: NOW, options: { transitionId: 1 } });
  await until(() => results.length === 1);
  run(2, SMALL);
  await until(() => results.length === 2);
  runner.close();
  expect(results.map(({ kind }) => kind)).toEqual(["compute-failed", "computed"]);
}, 30_000);
