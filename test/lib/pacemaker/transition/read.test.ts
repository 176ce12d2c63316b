/** Reads the actions of graphs from their XML. */
import { expect, test } from "bun:test";
import { isRejection } from "../../../../lib/base/error.ts";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { readAction } from "../../../../lib/pacemaker/transition/read.ts";

const read = (text: string) => readAction(parseXml(text));

test("an operation has its node, its agent and its parameters", () => {
  const action =
    read(`<rsc_op id="4" operation="start" operation_key="a_start_0" on_node="n1" on_node_uuid="1">
    <primitive id="a" class="ocf" provider="pacemaker" type="Dummy"/>
    <attributes CRM_meta_timeout="20000" crm_feature_set="3.16.1"><param name="1st" value="x"/></attributes>
  </rsc_op>`);
  expect(action).toMatchObject({
    id: 4,
    kind: "rsc_op",
    node: { id: "1", name: "n1" },
    primitive: { id: "a", standard: "ocf", provider: "pacemaker", agent: "Dummy" },
  });
  expect(action.attributes.get("1st")).toBe("x");
});

test("a shutdown names the node that it takes down", () => {
  const action = read(
    '<crm_event id="9" operation="do_shutdown" operation_key="do_shutdown-n1" on_node="n1" on_node_uuid="1"><attributes/><downed><node id="1"/></downed></crm_event>',
  );
  expect(action.downed).toEqual(["1"]);
});

test("XML that is not an action is refused", () => {
  expect(isRejection(read("<odd/>"))).toBe(true);
});
