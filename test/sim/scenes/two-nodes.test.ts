/** With `two_node`, each node is a quorum by itself. */
import { expect, test } from "bun:test";
import { findById } from "../../../lib/base/xml/index.ts";
import { DEVICE, Stage } from "./stage.ts";

test("a stale node gains no rank while the other one is on the ring without its manager", () => {
  const stage = Stage.open(DEVICE, { nodes: 2, isTwoNode: true, waitsForAll: true });
  const { world } = stage;
  const [stale, current] = world.nodes;
  world.terminate(stale);
  stage.pass(5);
  const mark = stage.workload.mark(current);
  stage.pass(1);
  world.terminate(current);
  stage.pass(5);
  current.managerBlockedUntil = world.now + 5000;
  stage.start("server7", "server6");
  world.killManager(stale);
  stage.pass(15);
  expect(findById(stage.view("server6").doc.root, mark)).toBeDefined();
});

test.each([6, 7])("a slow start on server%d does not change which node survives", (id) => {
  const slow = `primitive db ocf:pacemaker:Dummy op monitor interval=1s\nlocation home db 100: server${id}`;
  const stage = Stage.open(`${DEVICE}\n${slow}`, { nodes: 2, isTwoNode: true });
  const { world } = stage;
  world.agents.durationOf = ({ resource, action }) =>
    resource === "db" && action === "start" ? 18_000 : undefined;
  world.agents.die(world.now, id, "db");
  stage.untilLogged("Initiating start operation db_start_0");
  stage.pass(0.5);
  world.network.partition(new Set([6]), new Set([7]));
  stage.pass(60);
  expect(world.power.calls.map(({ target }) => target)).toEqual(["server7"]);
  expect(stage.hostsOf("db")).toBe("server6");
});

test.each([9, 10, 11, 15])("a list that takes %d s does not change which node survives", (s) => {
  const stage = Stage.open("", { nodes: 2, isTwoNode: true });
  const { world } = stage;
  // The switch acts two seconds after an agent has reached it, even if that agent's host is off by then.
  world.power.relay = (call, from, pass) => {
    const delays = { list: from === "server6" ? 1000 * s : 0, reboot: 2000 };
    world.after(delays[call.action] ?? 0, () => pass(call));
  };
  stage.configure(DEVICE);
  stage.pass(90);
  world.network.partition(new Set([6]), new Set([7]));
  stage.pass(30);
  expect(world.power.calls.map(({ target }) => target)).toEqual(["server7"]);
});

test("the node that waits gains no time if only it has read its list in advance", () => {
  const stage = Stage.open("", { nodes: 2, isTwoNode: true });
  const { world } = stage;
  let isBusy = true;
  world.power.relay = (call, from, pass) => {
    const isRefused = isBusy && call.action === "list" && from === "server6";
    const input = isRefused ? "action=monitor\nmonitor=fails\n" : call.input;
    world.after({ list: 10_000, reboot: 2000 }[call.action] ?? 0, () => pass({ ...call, input }));
  };
  stage.configure(DEVICE);
  stage.pass(90);
  isBusy = false;
  world.network.partition(new Set([6]), new Set([7]));
  stage.pass(40);
  expect(world.power.calls.map(({ target }) => target)).toEqual(["server7"]);
});

const AGENT_DELAY = `primitive F6 stonith:fence_sim params hosts=server6 delay=10
primitive F7 stonith:fence_sim params hosts=server7
location l6 F6 -inf: server6
location l7 F7 -inf: server7`;

/**
 * Splits a pair, and returns the nodes that are up afterwards. Times are in seconds, and the switch acts `cut` after a node has told it to.
 * With `isBusy`, server6 cannot read its list in advance.
 */
function survivors(configuration, { status, lists, cut = 2, isBusy = false }) {
  const stage = Stage.open("", { nodes: 2, isTwoNode: true });
  const { world } = stage;
  const run = world.power.run.bind(world.power);
  let isRefused = isBusy;
  world.power.callMs = 20;
  world.power.run = (call, then, from) => {
    if (call.action === "reboot") {
      const delay = Number(/^delay=(\d+)/m.exec(call.input)?.[1] ?? 0);
      return world.after(1000 * delay, () => {
        if (stage.node(from).isUp) world.after(1000 * cut, () => run(call, then, from));
      });
    }
    const isFirst = from === "server6";
    const ms = 1000 * ({ status, list: lists[isFirst ? 0 : 1] }[call.action] ?? 0);
    const fails = isRefused && isFirst && call.action === "list";
    const input = fails ? "action=monitor\nmonitor=fails\n" : call.input;
    if (ms < call.timeoutMs) return world.after(ms, () => run({ ...call, input }, then, from));
    const end = { kind: "job-done", job: call.job, timedOut: true, stdout: "", stderr: "" };
    world.after(call.timeoutMs, () => then({ ...end, execMs: call.timeoutMs }));
  };
  stage.configure(configuration);
  stage.pass(130);
  isRefused = false;
  world.network.partition(new Set([6]), new Set([7]));
  stage.pass(50);
  return world.nodes.flatMap(({ isUp, name }) => (isUp ? name : [])).join(" ");
}

test.each([
  [{ status: 6, lists: [6, 6], cut: 6 }, "server6"],
  [{ status: 6, lists: [12, 7] }, "server6"],
  [{ status: 1, lists: [25, 15] }, "server6"],
  [{ status: 600, lists: [1, 1], cut: 6 }, "server7"],
])("one node survives a device with the times %j", (times, survivor) => {
  expect(survivors(DEVICE, times)).toBe(survivor);
});

test("a node whose agent has the delay gains no time from its list either", () => {
  expect(survivors(AGENT_DELAY, { status: 0, lists: [10, 10], isBusy: true })).toBe("server6");
});
