/** The tools work for callers that differ from a person at a shell. */
import { afterAll, expect, test } from "bun:test";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const MAIN = join(import.meta.dir, "../../cmd/main.ts");
const folder = mkdtempSync(join(tmpdir(), "quorate-callers-"));
afterAll(() => rmSync(folder, { recursive: true }));

const CIB = `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
<configuration><crm_config/><nodes><node id="1" uname="alpha"/><node id="2" uname="Beta"/></nodes>
<resources><primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/></resources><constraints/></configuration>
<status><node_state id="2" uname="Beta" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`;

/** Runs a line of the shell, in which `q` is the program. */
function run(line) {
  const file = join(folder, "cib.xml");
  writeFileSync(file, CIB);
  const script = `q() { "${process.execPath}" "${MAIN}" "$@"; }; ${line}`;
  const env = { ...process.env, CIB_file: file, OCF_ROOT: folder, HOME: folder };
  const { exitCode, stdout, stderr } = Bun.spawnSync(["bash", "-c", script], { env });
  return { exitCode, text: `${stdout}${stderr}` };
}

test("an ignored SIGCHLD does not hide the result of an agent", () => {
  mkdirSync(join(folder, "resource.d/site"), { recursive: true });
  const agent = `#!/bin/sh\necho '<resource-agent name="Own"><actions/></resource-agent>'\n`;
  writeFileSync(join(folder, "resource.d/site/Own"), agent, { mode: 0o755 });
  const { exitCode, text } = run(`trap "" CHLD; q crm_resource --show-metadata ocf:site:Own`);
  expect(text).toContain('name="Own"');
  expect(exitCode).toBe(0);
});

test("a full disk behind stdout is no internal error", () => {
  expect(run("q cibadmin -Q >/dev/full").text).toContain("No space left on device");
});

test.each([
  ["q crm_resource -r db --ban -N BETA && q cibadmin -Q", 'node="Beta"'],
  ["q crm resource move db beta && q cibadmin -Q", 'node="Beta"'],
  ["q crm_mon -1 --node BETA", "Online: [ Beta ]"],
])("the letter case of a node does not matter: %s", (line, part) => {
  expect(run(line).text).toContain(part);
});

test("an OCF agent without valid meta-data is accepted with a warning", () => {
  mkdirSync(join(folder, "resource.d/site"), { recursive: true });
  writeFileSync(join(folder, "resource.d/site/Mute"), "#!/bin/sh\necho usage\n", { mode: 0o755 });
  const { exitCode, text } = run("q crm configure primitive mute ocf:site:Mute");
  expect(text).toContain("WARNING: mute: ocf:site:Mute has no valid meta-data");
  expect(exitCode).toBe(0);
});
