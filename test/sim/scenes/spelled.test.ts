/** What twins with another spelling of the configuration have found (../spelling/twins.ts). */
import { expect, test } from "bun:test";
import { Stage, WEB } from "./stage.ts";

test("nodes are unfenced if the device refers to a template's provides=unfencing", () => {
  const stage = Stage.open(`rsc_template disks stonith:fence_sim meta $id=shared provides=unfencing
primitive F stonith:fence_sim meta $id-ref=shared
${WEB}`);
  const unfenced = stage.world.power.calls.filter(({ action }) => action === "on");
  expect(new Set(unfenced.map(({ target }) => target)).size).toBe(3);
  expect(stage.hostsOf("web")).toBe("server7");
});
