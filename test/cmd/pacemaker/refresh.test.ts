/** crm_resource --refresh against a real manager, which refuses what could hide a running resource. */
import { expect, test } from "bun:test";
import crmResource from "../../../cmd/pacemaker/crm_resource.ts";
import { attr } from "../../../lib/base/xml/node.ts";
import { writeXml } from "../../../lib/base/xml/write.ts";
import { parseOptions } from "../../../lib/cli/options.ts";
import { managerService, memoryIpc, memorySession } from "../../lib/client/memory-ipc.ts";
import { Lone } from "../../lib/pacemaker/manager/lone.ts";

const stateOf = (id) =>
  `<node_state id="${id}" uname="n${id}" in_ccm="true" crmd="${id === 1 ? "online" : "offline"}" join="member" expected="member">
  <lrm id="${id}"><lrm_resources><lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
  <lrm_rsc_op id="d_last_0" operation="start" call-id="2" rc-code="0" op-status="0" interval="0"/></lrm_resource></lrm_resources></lrm></node_state>`;
const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
  <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources><primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/>
  </resources><constraints/></configuration><status>${stateOf(1)}${stateOf(2)}</status></cib>`;

function refresh(node) {
  const lone = new Lone().join();
  const cib = managerService((request) => ({
    response:
      attr(request, "cib_op") === "register"
        ? '<x cib_clientid="c"/>'
        : `<r cib_callid="${attr(request, "cib_callid")}" cib_rc="0"><cib_calldata>${CIB}</cib_calldata></r>`,
  }));
  const relay = (service) =>
    managerService((request) => {
      const answers = lone.ask(service, writeXml(request));
      const texts = (isEvent) =>
        answers.filter(({ event }) => event === isEvent).map(({ xml }) => writeXml(xml));
      return { response: texts(false)[0], events: texts(true) };
    });
  const ipc = memoryIpc({ cib_rw: cib, cib_ro: cib, crmd: relay("crmd"), attrd: relay("attrd") });
  const session = memorySession(ipc, { program: "crm_resource", clusterTime: () => 1_700_000_000 });
  return crmResource.run(parseOptions(crmResource.options, ["-R", "-r", "d", "-N", node]), session);
}

test("a refresh on a member is done", async () => {
  expect(await refresh("n1")).toMatchObject({ exit: 0, out: "Cleaned up d on n1\n" });
});

test("a refresh on a node without a manager fails, and says what to do", async () => {
  const { exit, out = "", err } = await refresh("n2");
  expect([exit, out]).toEqual([1, ""]);
  expect(err).toMatch(/refuses .* d on n2: .*Start the cluster there, or see quorate check/);
});
