/** Without fencing, a node that was frozen returns with a second copy. Nothing may delay its stop. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { hang, NO_FENCING } from "./holding.ts";
import { Stage, WEB } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

/** Returns the stage at the moment at which server7 wakes up. */
function frozenAndTakenOver(before) {
  const stage = Stage.open(`${NO_FENCING}\n${WEB}
primitive other ocf:pacemaker:Dummy
location third other 100: server8`);
  stage.world.agents.watch.started = () => {};
  stage.event(() => stage.world.freezeCorosync(stage.node("server7"), 30_000));
  hang(stage, "server7", 30_000);
  stage.pass(29);
  expect(stage.world.agents.nodesOf("web").length).toBe(2);
  before(stage);
  stage.pass(1);
  stage.event(() => {});
  return stage;
}

const hasOneCopy = (stage) => () => stage.world.agents.nodesOf("web").length <= 1;

test("the manager of a third node hangs", () => {
  const stage = frozenAndTakenOver((stage) => hang(stage, "server8", 600_000));
  expect(stage.until("one copy is left", hasOneCopy(stage))).toBeLessThan(8);
});

test("the manager of a third node hangs, and another service needs fencing", () => {
  const stage = Stage.open(`primitive web ocf:pacemaker:Dummy meta stateless=true
    location home web 100: server7
    location next web 50: server8
    primitive db ocf:pacemaker:Dummy`);
  stage.world.agents.watch.started = () => {};
  stage.world.freezeCorosync(stage.node("server7"), 8000);
  hang(stage, "server7", 8000);
  stage.pass(7);
  expect(stage.hostsOf("web")).toBe("server7 server8");
  hang(stage, "server6", 600_000);
  stage.pass(1);
  stage.event(() => {});
  expect(stage.until("one copy is left", hasOneCopy(stage))).toBeLessThan(8);
});

test("the manager of a third node has just died", () => {
  const stage = frozenAndTakenOver((stage) => {
    stage.node("server8").managerBlockedUntil = Number.POSITIVE_INFINITY;
    stage.world.killManager(stage.node("server8"));
  });
  expect(stage.until("one copy is left", hasOneCopy(stage))).toBeLessThan(8);
});

test("a manager that only pauses at that moment loses no service", () => {
  const stage = frozenAndTakenOver((stage) => hang(stage, "server8", 2000));
  stage.pass(30);
  expect([stage.count("stop operation other"), stage.hostsOf("other")]).toEqual([0, "server8"]);
  expect(stage.view("server6").membership.members).toEqual([6, 7, 8]);
});

test.each([35, 37])("its own manager wakes up only after %d s, and was left out", (s) => {
  const stage = Stage.open(`${NO_FENCING}\n${WEB}`);
  stage.world.agents.watch.started = () => {};
  stage.world.freezeCorosync(stage.node("server7"), 30_000);
  hang(stage, "server7", s * 1000);
  stage.pass(s - 0.1);
  expect(stage.count("pacemakerd on server7 does not respond")).toBeGreaterThan(0);
  expect(stage.world.agents.nodesOf("web").length).toBe(2);
  stage.event(() => {});
  expect(stage.until("one copy is left", hasOneCopy(stage))).toBeLessThan(2);
});

test("what multiple-active=stop_only has stopped does not start again without an event", () => {
  const stage = Stage.open(NO_FENCING);
  stage.world.agents.running.set("a", new Set([6, 7]));
  stage.world.agents.watch.started = () => {};
  stage.configure("primitive a ocf:pacemaker:Dummy meta multiple-active=stop_only");
  stage.pass(30);
  expect(stage.hostsOf("a")).toBe("");
});
