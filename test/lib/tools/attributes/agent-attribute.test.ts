/** One process serves many monitors, so its own environment is not that of an agent. */
import { expect, test } from "bun:test";
import { attr, type XmlElement } from "../../../../lib/base/xml/node.ts";
import { CIB_BY_AGENT } from "../../../../lib/pacemaker/cib/request.ts";
import { setAgentAttribute } from "../../../../lib/tools/attributes/agent-attribute.ts";
import { managerService, memoryIpc, memorySession } from "../../client/memory-ipc.ts";

test("the attribute of a built-in agent is marked, so that no flood holds it back", async () => {
  const seen: XmlElement[] = [];
  const attrd = managerService(() => ({ response: '<ack status="112"/>' }), seen);
  const env = { OCF_RESKEY_CRM_meta_timeout: "30000" };
  await setAgentAttribute(memorySession(memoryIpc({ attrd })), env, "www-check", "0");
  expect(seen.map((request) => attr(request, CIB_BY_AGENT))).toEqual(["1"]);
});

test("a deletion has no value, unlike an empty attribute", async () => {
  const seen: XmlElement[] = [];
  const attrd = managerService(() => ({ response: '<ack status="112"/>' }), seen);
  for (const value of [undefined, ""])
    await setAgentAttribute(memorySession(memoryIpc({ attrd })), {}, "www-check-cause", value);
  expect(seen.map((request) => attr(request, "attr_value"))).toEqual([undefined, ""]);
});
