/** What members record of guest nodes (lib/pacemaker/manager/BEHAVIOUR.md "Remote nodes"). */
import { expect, test } from "bun:test";
import { parseXml } from "../../../../../lib/base/xml/parse.ts";
import { writeXml } from "../../../../../lib/base/xml/write.ts";
import { cibDoc } from "../../../../../lib/pacemaker/cib/document.ts";
import {
  applyConnected,
  applyGuestStarted,
  isRemote,
} from "../../../../../lib/pacemaker/manager/remote/state.ts";
import { nodeState } from "../../../../../lib/pacemaker/manager/status-section.ts";

const lrm = parseXml(
  '<lrm id="g"><lrm_resources><lrm_resource id="web"><lrm_rsc_op id="web_last_0" operation="start" rc-code="0"/></lrm_resource></lrm_resources></lrm>',
);
const empty = cibDoc(
  parseXml('<cib admin_epoch="0" epoch="1" num_updates="0"><configuration/><status/></cib>'),
);

test("when a container starts, what ran in the one before it is forgotten, and only that", () => {
  const guest = applyConnected(empty, { node: "g", container: "c" }, "n1", lrm);
  const both = applyConnected(guest, { node: "far" }, "n1", lrm);
  expect(applyGuestStarted(both, "other")).toBe(both);
  const after = applyGuestStarted(both, "c");
  const state = nodeState(after, "g");
  expect(writeXml(state ?? lrm, { indent: false })).not.toContain("web");
  expect(state?.attrs.get("in_ccm")).toBe("false");
  expect(isRemote(after, "g")).toBe(true);
  expect(nodeState(after, "far")).toBe(nodeState(both, "far"));
});
