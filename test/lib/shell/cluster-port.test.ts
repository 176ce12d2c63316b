/** What the shell's verification covers. */
import { expect, test } from "bun:test";
import { toolbox } from "../../../cmd/applets.ts";
import { parseXml } from "../../../lib/base/xml/parse.ts";
import { cibDoc } from "../../../lib/pacemaker/cib/document.ts";
import { realSession } from "../../../lib/runtime/session.ts";
import { ShellCluster } from "../../../lib/shell/cluster-port.ts";
import { ShellCib } from "../../../lib/tools/cib/cib-port.ts";

test("the state of the cluster is verified, too, if there is one", async () => {
  const session = realSession("crm", toolbox);
  const cluster = new ShellCluster(session, new ShellCib(session));
  const linesFor = async (status: string) => {
    const text = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
      <nodes><node id="1" uname="n1"/></nodes><resources><primitive id="a" class="lsb" type="x"/></resources>
      <constraints/></configuration>${status}</cib>`;
    return (await cluster.verify(cibDoc(parseXml(text)))).lines.join("\n");
  };
  const unclean = "Node n1 is unclean but cannot be fenced";
  expect(await linesFor("<status/>")).toContain(unclean);
  expect(await linesFor("")).not.toContain(unclean);
});
