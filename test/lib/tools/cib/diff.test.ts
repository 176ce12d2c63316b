/** Automation pushes the difference of two CIBs without their versions. */
import { expect, test } from "bun:test";
import cibadmin from "../../../../cmd/pacemaker/cibadmin.ts";
import crmDiff from "../../../../cmd/pacemaker/crm_diff.ts";
import { EMPTY } from "../../crm/memory-ports.ts";
import { MemoryHost } from "../../support/memory-session.ts";

const NEW = EMPTY.replace('epoch="1"', 'epoch="7" cib-last-written="now"').replace(
  "<resources/>",
  '<resources><primitive id="db" class="lsb" type="db"/></resources>',
);

async function patched(cib: string) {
  const host = new MemoryHost();
  host.files.set("/old", EMPTY).set("/new", NEW).set("/cib", cib);
  const { out } = await host.run(crmDiff, "--no-version", "--original", "/old", "--new", "/new");
  host.files.set("/patch", out);
  host.env.CIB_file = "/cib";
  const { exit } = await host.run(cibadmin, "--patch", "--xml-file", "/patch");
  return { exit, cib: host.files.get("/cib") };
}

test("cibadmin takes a patch that also changes an attribute of <cib>", async () => {
  const { exit, cib } = await patched(EMPTY);
  expect(exit).toBe(0);
  expect(cib).toMatch(/ epoch="2".*id="db"/s);
});

test("it refuses that patch if the version would fall", async () => {
  const newer = EMPTY.replace(' epoch="1"', ' epoch="9"');
  expect(await patched(newer)).toEqual({ exit: 103, cib: newer });
});
