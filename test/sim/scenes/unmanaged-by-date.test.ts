/**
 * The monitor of a systemd unit is told whether the cluster manages it (lib/pacemaker/manager/BEHAVIOUR.md "Units").
 * That has to be what the scheduler says at that moment, also if a date rule changes it while the
 * configuration stays the same.
 */
import { expect, setDefaultTimeout, test } from "bun:test";
import { readStatus } from "../../../lib/pacemaker/status/status.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { NO_FENCING } from "./holding.ts";
import { Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const UNIT = "primitive web systemd:web op monitor interval=10s";

/** Returns what the scheduler says two minutes after the change, and what the last monitor was told. */
function answersAfter(metaAt: (inOneMinute: string) => string) {
  const stage = Stage.open(`${NO_FENCING}\n${UNIT}`, { nodes: 1 });
  let monitor: boolean | undefined;
  stage.world.agents.exitOf = ({ resource, action, isUnmanaged }, usual) => {
    if (resource === "web" && action === "monitor") monitor = isUnmanaged !== true;
    return usual;
  };
  const inOneMinute = new Date(stage.world.epochMs(stage.node("server6")) + 60_000);
  stage.configure(`${UNIT} meta ${metaAt(`${inOneMinute.toISOString().slice(0, 19)}Z`)}`);
  stage.pass(120);
  const { doc, context } = stage.view("server6");
  const [web] = readStatus(doc, context.instant()).resources;
  return { managedForScheduler: web?.managed, managedForMonitor: monitor };
}

test("control: is-managed=false without a rule", () => {
  const answers = answersAfter(() => "is-managed=false");
  expect(answers).toEqual({ managedForScheduler: false, managedForMonitor: false });
});

test("a maintenance window begins", () => {
  const answers = answersAfter((time) => `rule date gt ${time} is-managed=false`);
  expect(answers).toEqual({ managedForScheduler: false, managedForMonitor: false });
});

test("a maintenance window ends", () => {
  const answers = answersAfter((time) => `rule date lt ${time} is-managed=false`);
  expect(answers).toEqual({ managedForScheduler: true, managedForMonitor: true });
});
