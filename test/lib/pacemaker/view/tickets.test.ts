/** What the status says about a ticket that this site does not have. */
import { expect, test } from "bun:test";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";
import { clusterView } from "../../../../lib/pacemaker/view/cluster-builder.ts";

function viewWith(policy: string) {
  const agent = 'id="web" class="ocf" provider="pacemaker" type="Dummy"';
  const root = parseXml(
    `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="1" have-quorum="1"><configuration><crm_config/>
      <nodes><node id="1" uname="n1"/></nodes><resources><primitive ${agent}/></resources>
      <constraints><rsc_ticket id="needs" rsc="web" ticket="site" loss-policy="${policy}"/></constraints></configuration>
      <status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
        <lrm_resource ${agent}><lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" call-id="2" rc-code="0"
          op-status="0" interval="0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000"/></lrm_resource>
      </lrm_resources></lrm></node_state></status></cib>`,
  );
  return clusterView(readStatus(cibDoc(root), 1_500_000_000));
}

test("a ticket that was never granted is listed, and what it freezes is blocked", () => {
  expect(viewWith("stop").tickets).toMatchObject([{ id: "site", granted: false }]);
  expect(viewWith("stop").resources).toMatchObject([{ managed: true, blocked: false }]);
  expect(viewWith("freeze").resources).toMatchObject([{ managed: false, blocked: true }]);
});
