/** The negative location constraints that crm_mon lists. */
import { expect, test } from "bun:test";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";
import { clusterView } from "../../../../lib/pacemaker/view/cluster-builder.ts";

function bansOf(terms: string, content = ""): readonly string[] {
  const root = parseXml(
    `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="1"><configuration><crm_config/>
      <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
      <resources><primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources>
      <constraints><rsc_location id="ban" ${terms}>${content}</rsc_location></constraints></configuration><status/></cib>`,
  );
  const { bans } = clusterView(readStatus(cibDoc(root), 1_500_000_000));
  return bans.map(({ id, resource, node, score }) => `${id} ${resource} ${node} ${score}`);
}

test("bans by rule, set and pattern are listed with the nodes that they concern", () => {
  const rule = (score: number) =>
    `<rule id="rule" score="${score}"><expression id="e" attribute="#uname" operation="eq" value="n2"/></rule>`;
  const set = '<resource_set id="s"><resource_ref id="web"/></resource_set>';
  expect(bansOf('rsc="web"', rule(-5))).toEqual(["rule web n2 -5"]);
  expect(bansOf('rsc="web"', rule(5))).toEqual([]);
  expect(bansOf('node="n1" score="-5"', set)).toEqual(["ban web n1 -5"]);
  expect(bansOf('rsc-pattern="^w" node="n1" score="-5"')).toEqual(["ban web n1 -5"]);
});
