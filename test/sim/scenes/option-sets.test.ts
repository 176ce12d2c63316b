/**
 * A cluster option has one value: the one that lib/pacemaker/rules/RULES.md "Which value counts"
 * describes. In every case here that value is stonith-enabled=false, so a service on a node
 * without a manager stays there.
 */
import { expect, setDefaultTimeout, test } from "bun:test";
import { readStatus } from "../../../lib/pacemaker/status/status.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { Stage, WEB } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const OFF = "stonith-enabled=false";
const ON = "stonith-enabled=true";

test.each([
  ["control: one set", `property ${OFF}`],
  ["a higher score wins", `property usual: score=1 ${ON}\nproperty repair: score=2 ${OFF}`],
  [
    "a set whose rule is false does not count",
    `property future: rule date gt 2100-01-01 ${ON}\nproperty present: ${OFF}`,
  ],
])("%s: the service does not start beside the copy on a node without a manager", (_, sets) => {
  const stage = Stage.open(`${sets}\n${WEB}`);
  const { doc, context } = stage.view("server6");
  expect(readStatus(doc, context.instant()).options.fencingEnabled).toBe(false);
  expect(stage.hostsOf("web")).toBe("server7");

  const sim = stage.node("server7");
  sim.managerBlockedUntil = Number.POSITIVE_INFINITY;
  stage.world.agents.watch.started = () => {};
  stage.event(() => stage.world.killManager(sim));
  stage.pass(60);
  expect(stage.hostsOf("web")).toBe("server7");
});
