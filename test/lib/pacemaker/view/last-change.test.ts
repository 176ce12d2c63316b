/** Scripts split the line `Last change`, also while the CIB has a name that 0.6.0 has stored. */
import { expect, test } from "bun:test";
import crmMon from "../../../../cmd/pacemaker/crm_mon.ts";
import { withAttr } from "../../../../lib/base/xml/node.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import { MemoryHost } from "../../support/memory-session.ts";
import { cluster } from "../scheduler/notation.ts";

test.each([
  ["quorate apply", "quorate-apply"],
  ["pid 7", "pid-7"],
  ["cibadmin", "cibadmin"],
])("the stored client %s is shown as %s", async (stored, shown) => {
  const host = new MemoryHost();
  const root = withAttr(cluster("nodes a").root, "update-client", stored);
  host.files.set("/cib.xml", writeXml(root));
  host.env["CIB_file"] = "/cib.xml";
  expect((await host.run(crmMon, "-1")).out).toMatch(RegExp(` via ${shown}\\s`));
});
