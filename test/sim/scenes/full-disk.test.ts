/** A disk that cannot be written takes no node down, so the status has to report it. */
import { expect, test } from "bun:test";
import { NO_FENCING, shown } from "./holding.ts";
import { Stage, WEB } from "./stage.ts";

test("crm_mon names a node whose disk is full, until there is room again", () => {
  const stage = Stage.open(`${NO_FENCING}\n${WEB}`);
  stage.node("server7").disk.fullness = 1;
  stage.workload.mark(stage.node("server6"));
  stage.pass(3);
  const { monitor, metrics, explain } = shown(stage, "server8", "web");
  expect(monitor).toMatch(/Held Back:.*not saved on server7/s);
  expect(metrics).toContain('reason="disk"');
  expect(explain).not.toContain("not saved");
  stage.node("server7").disk.fullness = 0;
  stage.pass(2);
  expect(shown(stage, "server8", "web").monitor).not.toContain("Held Back");
});
