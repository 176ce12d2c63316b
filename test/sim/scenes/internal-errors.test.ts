/** A bug that every member runs into at the same point of the sequence ends none of them. */
import { expect, test } from "bun:test";
import { findById } from "../../../lib/base/xml/index.ts";
import { shown } from "./holding.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

const open = () => Stage.open(`${DEVICE}\n${WEB}`, { survivesBugs: true });
const lives = ({ world }) => world.nodes.map((sim) => `${sim.life}/${sim.managerLife}`);

/** Makes a method throw as long as the condition is true. */
function breakMethod(owner, name, isBroken) {
  const method = owner[name].bind(owner);
  owner[name] = (...words) => {
    if (isBroken(...words)) throw new TypeError("a bug");
    return method(...words);
  };
}

function breakFirstMark(stage, hosts) {
  for (const host of hosts) {
    breakMethod(stage.view(host).messageHandler, "applyRequest", ({ body }) =>
      /mark-1"/.test(body),
    );
  }
}

test("a request throws on all managers: its client is answered, and the next one works", () => {
  const stage = open();
  const before = lives(stage);
  breakFirstMark(stage, ["server6", "server7", "server8"]);
  stage.workload.mark(stage.node("server7"));
  stage.pass(5);
  stage.workload.mark(stage.node("server7"));
  stage.pass(1);
  expect(stage.count("Internal error while applying a message")).toBe(3);
  expect(stage.workload.refused).toBe(1);
  expect(stage.workload.acknowledged.map(({ mark }) => mark)).toEqual(["mark-2"]);
  expect([lives(stage), stage.count("stop operation")]).toEqual([before, 0]);
});

test("a request throws on one manager: it takes the CIB of the others", () => {
  const stage = open();
  breakFirstMark(stage, ["server6"]);
  stage.workload.mark(stage.node("server7"));
  stage.pass(5);
  expect(findById(stage.view("server6").doc.root, "mark-1")).toBeDefined();
});

test("a configuration keeps all managers from deciding: it can be undone, or they end one by one", () => {
  const stage = open();
  const value = ({ doc }) => findById(doc.root, "sim-stonith-timeout")?.attrs.get("value");
  for (const { name } of stage.world.nodes) {
    const view = stage.view(name);
    breakMethod(view.fencer, "prepare", () => value(view) === "poison");
  }
  stage.workload.option(stage.node("server7"), "stonith-timeout", "poison");
  stage.pass(10);
  expect(stage.count("Internal error while deciding")).toBe(3);
  stage.workload.option(stage.node("server7"), "stonith-timeout", "60s");
  stage.pass(70);
  stage.event(() => stage.workload.option(stage.node("server7"), "stonith-timeout", "poison"));
  stage.pass(55);
  expect(() => stage.pass(10)).toThrow("a bug");
});

test("a configuration makes planning throw: the controller stays, says so, and plans once it is undone", () => {
  const stage = open();
  const before = lives(stage);
  const { controller, context } = stage.view("server6");
  const effect = context.effect.bind(context);
  const faults = {
    input: (isOn) => breakMethod(controller, "input", isOn),
    result: (isOn) => breakMethod(controller.planLog, "logMessages", isOn),
    scheduler: (isOn) => {
      context.effect = (one) =>
        effect(one.kind === "compute" && isOn() ? { ...one, cib: {} } : one);
    },
  };
  for (const [name, inject] of Object.entries(faults)) {
    inject(() => context.options.text("fencing-timeout") === name);
    stage.event(() => stage.workload.option(stage.node("server7"), "stonith-timeout", name));
    stage.pass(8);
    expect(stage.log.match(/(?<=Trying again in )\d+/g)).toEqual(["1", "2", "4", "8"]);
    expect(shown(stage, "server7", "web").monitor).toContain("the scheduler on server6 fails");
    stage.workload.option(stage.node("server7"), "stonith-timeout", "60s");
    stage.pass(1);
    expect(shown(stage, "server7", "web").monitor).not.toContain("Held Back");
  }
  expect([lives(stage), controller.isIdle]).toEqual([before, true]);
});

test("a message throws in a service of every corosync: the ring stays", () => {
  const stage = open();
  const before = lives(stage);
  for (const { node } of stage.world.nodes) {
    let calls = 0;
    breakMethod(node.corosync, "notifyService", () => calls++ === 0);
  }
  stage.pass(20);
  stage.workload.mark(stage.node("server7"));
  stage.pass(1);
  const lines = stage.world.nodes.flatMap(({ log }) => log);
  expect(lines.filter((line) => line.includes("corosync crit: Internal error"))).toHaveLength(3);
  expect([lives(stage), stage.workload.acknowledged.length]).toEqual([before, 1]);
});

test("the simulator treats such an error as a crash", () => {
  const stage = Stage.open(DEVICE);
  breakFirstMark(stage, ["server6"]);
  stage.workload.mark(stage.node("server7"));
  expect(() => stage.pass(1)).toThrow("a bug");
});
