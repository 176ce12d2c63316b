/** A level with two devices switches both off, then both on. The host boots after the first `on`. */
import { expect, test } from "bun:test";
import { DEVICE, Stage, WEB } from "./stage.ts";

const TWO = `${DEVICE}
primitive G stonith:fence_sim
fencing_topology pattern:.* F,G`;

test.each([
  ["before the second is switched on", "works"],
  ["although the second cannot be switched on", "fails"],
] as const)("a host that is back %s stays in the cluster", (_, second) => {
  const stage = Stage.open(`${TWO}\n${WEB}`);
  const { world } = stage;
  const actions: string[] = [];
  world.power.bootMs = [500, 500];
  world.power.relay = (call, _from, pass) => {
    const action = /action=(on|off)\b/.exec(call.input ?? "")?.[1];
    if (action !== undefined) actions.push(action);
    const isFirstOn = action === "on" && actions.length === 3;
    if (isFirstOn) world.start(stage.node("server7"));
    if (action === "on" && actions.length === 4 && second === "fails") world.power.failures = 2;
    world.after(isFirstOn ? 10_000 : 0, () => pass(call));
  };
  stage.event(() => world.crash(stage.node("server7")));
  stage.pass(90);
  expect(actions.filter((one) => one === "off")).toHaveLength(2);
  expect(stage.count("allegedly")).toBe(0);
  expect(stage.hostsOf("web")).toBe("server7");
});
