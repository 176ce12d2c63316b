/** What pcs asks crm_resource and crm_attribute about agents and options. The agent is a real init script. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import crmAttribute from "../../../cmd/pacemaker/crm_attribute.ts";
import crmResource from "../../../cmd/pacemaker/crm_resource.ts";
import { writeXml } from "../../../lib/base/xml/write.ts";
import type { Session } from "../../../lib/cli/tool.ts";
import { readMetadata } from "../../../lib/pacemaker/ocf/metadata.ts";
import { runToolProgram } from "../../../lib/runtime/tool-program.ts";
import { runAgentOf } from "../../../lib/tools/resource/agent-action.ts";
import { cluster } from "../../lib/pacemaker/scheduler/notation.ts";
import { MemoryHost } from "../../lib/support/memory-session.ts";

const folder = mkdtempSync(join(tmpdir(), "agents-"));
const script = join(folder, "shop");
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(
  script,
  `#!/bin/sh
### BEGIN INIT INFO
# Provides:          shop
# Short-Description: Fish & <chips>
# Description:       Sells fish,
#  and chips.
### END INIT INFO
case $1 in status) echo closed; exit 3 ;; start) sleep 60 ;; esac
`,
  { mode: 0o755 },
);

const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>
<primitive id="shop" class="lsb" type="${script}"><operations><op id="s" name="start" interval="0" timeout="50ms"/></operations></primitive>
<primitive id="power" class="stonith" type="fence_dummy"/>
<clone id="all"><primitive id="one" class="ocf" provider="pacemaker" type="Dummy">
<meta_attributes id="m"><nvpair id="m1" name="own-word" value="x"/></meta_attributes>
<operations><op id="o" name="monitor" interval="10s" timeout="33s"/></operations></primitive></clone>
</resources><constraints/></configuration><status/></cib>`;

class Host extends MemoryHost {
  constructor(private readonly runProgram: Session["runProgram"] = runToolProgram) {
    super();
    this.files.set("/cib.xml", CIB);
    this.env["CIB_file"] = "/cib.xml";
    this.env["HA_SBIN_DIR"] = "/usr/sbin";
  }

  override session(program: string): Session {
    return { ...super.session(program), runProgram: this.runProgram };
  }
}

/** Runs the shell's words in the place of the OCF agent, with the agent's environment. */
const withAgent = (words: string): Host =>
  new Host((_argv, options) => runToolProgram(["sh", "-c", words], options));

test.each(["lsb", "service"])("an init script has meta-data as %s", async (standard) => {
  const { out } = await new Host().run(crmResource, "--show-metadata", `${standard}:${script}`);
  const info = readMetadata(out, "shop");
  expect(info).toMatchObject({
    shortDescription: "Fish & <chips>",
    longDescription: "Sells fish, and chips.",
  });
  expect(info.actions.find((a) => a.name === "monitor")?.attrs.get("interval")).toBe("15s");
  for (const missing of [`${script}-not`, folder]) {
    const answer = await new Host().run(crmResource, "--show-metadata", `${standard}:${missing}`);
    expect(answer.exit).toBe(105);
  }
});

test("the exit code is the OCF code, and the timeout that of the operation", async () => {
  expect(await new Host().run(crmResource, "-r", "shop", "--force-check")).toMatchObject({
    exit: 7,
    out: `Operation force-check for shop (lsb:${script}) returned 7 (Not running)\nclosed\n`,
  });
  const start = await new Host().run(crmResource, "-r", "shop", "--force-start");
  expect([start.exit, start.out]).toEqual([1, expect.stringContaining("(Timed out: ")]);
});

test("the agent of a clone gets meta-attributes and overrides, and can trace itself", async () => {
  const host = withAgent('env > "$OCF_TRACE_FILE"');
  const { out } = await host.run(crmResource, "-r", "all", "--force-stop", "-VV", "fake=1");
  expect(out.split("\n")).toEqual(
    expect.arrayContaining([
      "OCF_RESOURCE_INSTANCE=one",
      "OCF_RESKEY_CRM_meta_own_word=x",
      "OCF_RESKEY_fake=1",
      "OCF_TRACE_RA=1",
    ]),
  );
  const check = await host.run(crmResource, "-r", "one", "--force-check");
  expect(check.out).toContain("OCF_RESKEY_CRM_meta_timeout=33000");
  expect(check.out).not.toContain("OCF_TRACE_RA");
});

test("a refusal has the agent's words", async () => {
  const host = withAgent('echo "$OCF_EXIT_REASON_PREFIX"no such address >&2; exit 6');
  const words = "--validate --output-as xml --class ocf --provider pacemaker --agent Dummy";
  const { exit, out } = await host.run(crmResource, ...words.split(" "));
  expect(exit).toBe(6);
  expect(out).toContain('reason="no such address"');
  expect(out).toContain('<output source="stderr">ocf-exit-reason:no such address\n</output>');
});

test("a fence agent is not run", async () => {
  const { exit, out } = await withAgent("exit 0").run(crmResource, "-r", "power", "--force-check");
  expect([exit, out]).toEqual([3, expect.stringContaining("stonith_admin")]);
});

test("cluster options are listed under all their names", async () => {
  const { out } = await new Host().run(crmAttribute, "--list-options=cluster", "--output-as=xml");
  for (const name of ["stonith-enabled", "fencing-enabled", "fence-reaction", "stonith-timeout"]) {
    expect(out).toMatch(new RegExp(`<parameter name="${name}"[^>]*>\\s*<longdesc`));
  }
});

test.each([
  ["run db node1", "db start", 0],
  ["run db b", "db start", 107],
  ["clone c db\nrun db b", "c start", 0],
  ["clone c db meta globally-unique=true\nrun db:0 b", "c start", 107],
  ["clone c db meta clone-max=1\nrun db b", "c start", 107],
  ["clone c db meta promotable=true\nrun db node1\nrun db b", "c promote", 0],
  ["clone c db meta promotable=true\nrun db node1\nrun db b promoted", "c promote", 107],
])(
  "in maintenance mode with %j, the action %s exits with %i, and crm_resource refuses it",
  async (lines, words, exit) => {
    const host = withAgent("true");
    const doc = cluster(
      `nodes node1 b\nproperty maintenance-mode=true\nprimitive db Dummy\n${lines}`,
    );
    host.files.set("/cib.xml", writeXml(doc.root));
    const [id = "", action = ""] = words.split(" ");
    expect((await runAgentOf(host.session("crm"), id, action)).exit).toBe(exit);
    expect((await host.run(crmResource, "-r", id, `--force-${action}`)).exit).toBe(107);
  },
);
