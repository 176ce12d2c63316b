/** A node that shuts down waits for its probes, and for a ring that is being formed, but not once it has lost quorum. */
import { expect, test } from "bun:test";
import { NO_FENCING, takes } from "./holding.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

function leaving(configuration) {
  const stage = Stage.open(`${configuration}\n${WEB}`);
  takes(stage, { "web stop": 2000 });
  stage.event(() => stage.world.terminate(stage.node("server7")));
  stage.untilLogged("Initiating stop operation web_stop_0");
  return stage;
}

const hasLeft = (stage) => stage.world.view(stage.node("server7")) === undefined;

test("if another node dies meanwhile, it leaves cleanly and is not fenced", () => {
  const stage = leaving(DEVICE);
  stage.world.crash(stage.node("server8"));
  stage.until("it has left", () => hasLeft(stage));
  stage.pass(10);
  stage.start("server8");
  stage.untilLogged("Result of start operation for web");
  expect(stage.count("this node is now isolated")).toBe(0);
  expect(stage.history("server6").map(({ target }) => target)).toEqual(["server8"]);
});

test("if it is cut off meanwhile, it leaves by itself", () => {
  const stage = leaving(NO_FENCING);
  stage.world.network.partition(new Set([7]), new Set([6, 8]));
  stage.until("it has left", () => hasLeft(stage), 15);
  stage.until("web runs elsewhere", () => /^server[68]$/.test(stage.hostsOf("web")));
  expect(stage.count("server7: Result of stop operation for web")).toBe(1);
});

test("it does not leave before a probe that waits for a related operation", () => {
  const stage = Stage.open(`${NO_FENCING}\n${WEB}`);
  takes(stage, { "slow start": 15_000 });
  stage.configure(`primitive slow ocf:pacemaker:Dummy
location there slow inf: server8
order related Optional: web slow`);
  stage.untilLogged("Initiating start operation slow_start_0");
  stage.workload.cleanUp(stage.node("server6"), stage.node("server7"), "web");
  stage.pass(1);
  stage.event(() => stage.world.terminate(stage.node("server7")));
  stage.until("it has left", () => hasLeft(stage));
  expect(stage.world.agents.isRunning(7, "web")).toBe(false);
  stage.until("web runs elsewhere", () => /^server[68]$/.test(stage.hostsOf("web")));
});
