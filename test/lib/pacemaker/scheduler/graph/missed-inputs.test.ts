/** Orders hold whatever the sequence in which the graph is written. */
import { expect, test } from "bun:test";
import { schedule } from "../../../../../lib/pacemaker/scheduler/schedule.ts";
import { cluster } from "../notation.ts";
import { NOW } from "../support.ts";

function inputsOf(key: string, text: string): readonly string[] {
  const { synapses } = schedule(cluster(text), NOW).graph;
  const { inputs } = synapses.find(({ actions }) => actions[0].operationKey === key);
  return inputs.map(({ operationKey }) => operationKey);
}

test("a resource stops after a clone with notifications that only restarts because of it", () => {
  const text = `nodes a b
primitive G1 Dummy
primitive G2 Dummy
group G G1 G2
primitive B Dummy
clone Bs B meta notify=true
primitive First Dummy
order one Mandatory: First G
order two Mandatory: G Bs
run G1 a
run G2 a
run B a
run B b`;
  expect(inputsOf("G_stop_0", text)).toContain("Bs_confirmed-post_notify_stopped_0");
});

test("what is serialized after a group waits for the members that can start", () => {
  const text = `nodes a
set placement-strategy=utilization
capacity a cpu=1
primitive G1 Dummy utilization cpu=1
primitive G2 Dummy utilization cpu=1 op monitor interval=10s
group G G1 G2
primitive B Dummy
order o Serialize: G B`;
  expect(inputsOf("B_start_0", text)).toEqual(["G1_start_0"]);
});
