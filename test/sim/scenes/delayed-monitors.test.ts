/** A monitor that begins much later is requested once, and nothing waits for it. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const db = (late: string) => `${DEVICE}
  primitive db ocf:pacemaker:Dummy op monitor interval=5s ${late}
  location home db 100: server7`;

function open(late: string): Stage {
  const stage = Stage.open(DEVICE);
  stage.event(() => stage.configure(db(`op monitor interval=24h ${late}`)));
  stage.pass(10);
  stage.attribute("server6", "server6", "weather", "fine");
  stage.pass(10);
  return stage;
}

test.each(["start-delay=1h", "interval-origin=2020-01-01T03:33:33Z"])(
  "with %s, the status is quiet and the other monitor goes on",
  (late) => {
    const stage = open(late);
    expect(stage.count("Initiating monitor operation db_monitor_86400000")).toBe(1);
    expect(stage.status("server6")).not.toMatch(/Held Back|Monitoring/);
    stage.event(() => stage.world.agents.die(stage.world.now, 7, "db"));
    stage.untilRuns("db", "server7", 10);
    stage.pass(5);
    expect(stage.count("Initiating monitor operation db_monitor_86400000")).toBe(1);
  },
);

test("it runs when its delay is over", () => {
  const stage = open("start-delay=90s");
  expect(stage.untilLogged("key=db_monitor_86400000 rc=0")).toBeWithin(90, 95);
});

test.each([
  ["is removed", db("")],
  ["pauses for a maintenance", "property maintenance-mode=true"],
])("it is cancelled if it %s", (_, lines) => {
  const stage = open("start-delay=90s");
  stage.event(() => stage.configure(lines));
  stage.pass(100);
  expect(stage.count("key=db_monitor_86400000")).toBe(0);
});

test("it is requested again after a restart of the manager", () => {
  const stage = open("start-delay=90s");
  stage.event(() => stage.world.killManager(stage.node("server7")));
  expect(stage.untilLogged("key=db_monitor_86400000 rc=0")).toBeWithin(90, 95);
});
