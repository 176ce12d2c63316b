/** What tools save can have passwords, so other users cannot read it. */
import { afterAll, expect, test } from "bun:test";
import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { toolbox } from "../../../cmd/applets.ts";
import { realSession } from "../../../lib/runtime/session.ts";
import { runTool } from "../../../lib/tools/output/capture.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-saved-"));
const [cib, saved] = [join(folder, "cib.xml"), join(folder, "saved")];
const mask = process.umask(0o022);
afterAll(() => {
  process.umask(mask);
  rmSync(folder, { recursive: true });
});
writeFileSync(
  cib,
  `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/>
<resources><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints/></configuration><status/></cib>`,
);

/** Returns the mode of a file after a command. It had the mode `old`, or did not exist. */
async function modeAfter(command: string, old?: number): Promise<number> {
  rmSync(saved, { force: true });
  if (old !== undefined) {
    writeFileSync(saved, "");
    chmodSync(saved, old);
  }
  const [program, ...words] = command.split(" ");
  const session = { ...realSession("test", toolbox), env: { CIB_file: cib, HOME: folder } };
  await runTool(session, program!, [...words, saved]);
  expect(statSync(saved).size).toBeGreaterThan(0);
  return statSync(saved).mode & 0o777;
}

test.each([
  ["crm_simulate -LS --save-input", 0o640],
  ["crm_simulate -LS --save-output", 0o640],
  ["crm_simulate -L --save-output", 0o640],
  ["crm_simulate -LS --save-graph", 0o640],
  ["crm_simulate -LS --save-dotfile", 0o640],
  ["crm_resource -r db --query-xml --output-to", 0o640],
  ["crm_verify -L --save-xml", 0o600],
  ["crm configure save", 0o600],
  ["crm cib cibstatus save", 0o600],
])(
  "%s writes a file that others cannot read, also over one that they could",
  async (line, mode) => {
    expect(await modeAfter(line)).toBe(mode);
    expect(await modeAfter(line, 0o644)).toBe(mode);
    expect(await modeAfter(line, 0o660)).toBe(0o660);
  },
);

test("crm_mon leaves a page, and a file that exists, to their readers", async () => {
  expect(await modeAfter("crm_mon -1 --output-to")).toBe(0o640);
  expect(await modeAfter("crm_mon -1 --output-to", 0o644)).toBe(0o644);
  expect(await modeAfter("crm_mon -1 --output-as=html --output-to")).toBe(0o644);
});

test("a CIB file that is edited keeps its mode", async () => {
  const session = { ...realSession("test", toolbox), env: { CIB_file: cib } };
  expect((await runTool(session, "crm_attribute", ["-n", "a", "-v", "1"])).exit).toBe(0);
  expect(statSync(cib).mode & 0o777).toBe(0o644);
});
