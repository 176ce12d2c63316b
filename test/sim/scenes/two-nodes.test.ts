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
