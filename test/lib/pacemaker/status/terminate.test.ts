/** A request to fence a node is no proof that it has been fenced. */
import { expect, test } from "bun:test";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";

const cib = (
  expected: string,
  quorum: number,
) => `<cib validate-with="pacemaker-3.9" have-quorum="${quorum}">
  <configuration>
    <crm_config/><nodes><node id="8" uname="lost"/></nodes>
    <resources><primitive id="power" class="stonith" type="fence_x"/></resources><constraints/>
  </configuration>
  <status>
    <node_state id="8" uname="lost" in_ccm="false" crmd="offline" join="down" expected="${expected}">
      <transient_attributes id="8">
        <instance_attributes id="status-8"><nvpair id="t" name="terminate" value="true"/></instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>`;

test.each([
  ["member", 1, true],
  ["member", 0, true],
  ["down", 1, false],
])("with terminate, expected=%s and have-quorum=%d, unclean is %p", (expected, quorum, unclean) => {
  const { nodes } = readStatus(cibDoc(parseXml(cib(expected, quorum))), 0);
  expect(nodes).toMatchObject([{ online: false, unclean }]);
});
