/** Variables of the tools. */
import { expect, test } from "bun:test";
import cibadmin from "../../cmd/pacemaker/cibadmin.ts";
import { MemoryHost } from "../lib/support/memory-session.ts";

test("CIB_user chooses whose access rules apply", async () => {
  const host = new MemoryHost();
  host.files.set(
    "/cib.xml",
    `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>
    <cluster_property_set id="o"><nvpair id="a" name="enable-acl" value="true"/></cluster_property_set>
    </crm_config><nodes/><resources/><constraints/><acls/></configuration><status/></cib>`,
  );
  host.env["CIB_file"] = "/cib.xml";
  expect((await host.run(cibadmin, "-Q")).exit).toBe(0);
  host.env["CIB_user"] = "visitor";
  expect((await host.run(cibadmin, "-Q")).exit).toBe(4);
});
