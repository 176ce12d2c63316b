/** A failure that stays in the history must not pass for a monitor that still runs. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { schedule } from "../../../lib/pacemaker/scheduler/schedule.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const WEB = "primitive web ocf:pacemaker:Dummy op monitor interval=2s";
const ROLES = `primitive web ocf:pacemaker:Stateful op monitor interval=2s role=Promoted on-fail=demote
ms roles web meta clone-max=1
location lead roles rule role=Promoted 100: defined #uname`;

test.each([
  ["is degraded", WEB, 190],
  ["fails, which is ignored", `${WEB} on-fail=ignore`, 1],
  ["fails, and is demoted", ROLES, 9],
])("a service that %s is monitored again after maintenance", (_, service, code) => {
  const stage = Stage.open(`${DEVICE}\n${service}\nproperty dc-deadtime=2s`);
  let monitors = 0;
  stage.world.agents.exitOf = ({ resource, action }, usual) => {
    if (resource !== "web" || action !== "monitor") return usual;
    return ++monitors === 1 ? code : usual;
  };
  stage.pass(10);
  stage.configure("property maintenance-mode=true");
  stage.pass(5);
  expect(schedule(stage.view("server6").doc, 0).graph.synapses).toEqual([]);
  const before = monitors;
  stage.configure("property maintenance-mode=false");
  stage.pass(10);
  expect(before).toBeGreaterThan(1);
  expect(monitors - before).toBeGreaterThanOrEqual(4);
});
