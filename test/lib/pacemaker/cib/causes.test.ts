/** Who gets the cause of a failure, which is text that root has read. */
import { expect, test } from "bun:test";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import { LiveState } from "../../../../lib/features/web/backend/live-state.ts";
import { RingWatcher } from "../../../../lib/features/web/backend/ring-facts.ts";
import { checkWrite, filterRead, isAdministrator } from "../../../../lib/pacemaker/cib/acl.ts";
import { withCausesOf } from "../../../../lib/pacemaker/cib/causes.ts";
import { linesWithoutCauses } from "../../../../lib/pacemaker/history/masking.ts";
import { MemoryHost } from "../../support/memory-session.ts";

const KEY = "k7Hq2vXw9mZp";
/** As releases 0.3.0 and 0.4.0 write it. */
const EXITED = "the script has exited with 22";

function cibWith(rules, isEnabled = true) {
  const permissions = rules.split(", ").map((rule, at) => {
    const [kind, xpath] = rule.split(" ");
    return `<acl_permission id="p${at}" kind="${kind}" xpath="${xpath}"/>`;
  });
  return parseXml(`<cib validate-with="pacemaker-3.9" have-quorum="1" admin_epoch="0" epoch="1" num_updates="0"><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="e" name="enable-acl" value="${isEnabled}"/>
    <nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
  <nodes><node id="1" uname="a"/></nodes><resources><primitive id="shop" class="systemd" type="shop"/></resources><constraints/>
  <acls><acl_role id="r">${permissions.join("")}</acl_role><acl_target id="anna"><role id="r"/></acl_target></acls>
  </configuration><status><node_state id="1" uname="a" in_ccm="true" crmd="online" join="member" expected="member">
    <transient_attributes id="1"><instance_attributes id="s"><nvpair id="c" name="fail-count-shop#start_0" value="INFINITY"/>
      <nvpair id="h" name="www-hook-cause" value="${EXITED}: ${KEY}"/></instance_attributes></transient_attributes>
    <lrm id="1"><lrm_resources><lrm_resource id="shop" class="systemd" type="shop">
    <lrm_rsc_op id="shop_last_failure_0" operation="start" operation_key="shop_start_0" on_node="a" call-id="1" interval="0" rc-code="1" op-status="0"
      transition-key="1:1:0:x" transition-magic="0:1;1:1:0:x" exit-reason="${EXITED}: ${KEY}" quorate-cause="export KEY ${KEY}"/>
  </lrm_resource></lrm_resources></lrm></node_state></status></cib>`);
}

test.each([
  ["anna", "read /cib", true, false],
  ["anna", "read //status", true, false],
  ["anna", "read /cib, write //resources", true, false],
  ["anna", "write /cib, deny //acls", true, false],
  ["anna", "write /cib", true, true],
  ["anna", "read /cib", false, true],
  ["root", "read /cib", true, true],
  ["hacluster", "read /cib", true, true],
])("%s with %p, rules in force: %p, sees it: %p", (name, rules, isEnabled, sees) => {
  const root = cibWith(rules, isEnabled);
  const text = writeXml(filterRead(root, name, []));
  expect([text.includes(KEY), isAdministrator(root, { name, groups: [] })]).toEqual([sees, sees]);
  expect(text).toContain(`exit-reason="${EXITED}`);
});

test("a user can send back the CIB that they have read", () => {
  const root = cibWith("read /cib, write //resources");
  const read = filterRead(root, "anna", []);
  const isAllowed = (sent) => checkWrite(root, sent, "anna", []).allowed;
  expect([isAllowed(read), isAllowed(withCausesOf(root, read))]).toEqual([false, true]);
});

const FAILURE = { node: "a", resource: "shop", intervalMs: 0, rc: 1, status: 0, id: "x", at: 1 };
const OPERATION = { kind: "operation", ...FAILURE, operation: "start", expectedRc: 0 };
const MISS = { kind: "miss", ...FAILURE, count: 1, threshold: 2 };

test.each([
  [{ ...OPERATION, reason: `failed | ${KEY}`, exitReason: "failed" }, "failed"],
  [{ ...MISS, reason: `failed | ${KEY}`, exitReason: "failed" }, "failed"],
  [{ ...OPERATION, reason: KEY }, ""],
  [{ kind: "node", id: "x", at: 1, node: "a", event: "disk-trouble", reason: "EIO" }, "EIO"],
])("in the history, others get of %j the reason %p", (entry, reason) => {
  expect(JSON.parse(linesWithoutCauses(`${JSON.stringify(entry)}\n`))).toEqual({
    ...entry,
    reason,
  });
});

test("the page shows it to administrators only", async () => {
  const host = new MemoryHost();
  host.files.set("/tmp/cib.xml", writeXml(cibWith("read /cib")));
  const entry = JSON.stringify({ ...OPERATION, at: host.nowMs, reason: KEY });
  host.files.set("/var/lib/pacemaker/history/000001.jsonl", `${entry}\n`);
  host.env["CIB_file"] = "/tmp/cib.xml";
  const session = { ...host.session("web"), sleep: () => new Promise(() => {}) };
  const live = new LiveState(
    session,
    () => session,
    () => {},
    new RingWatcher(session),
  );
  const sees = async (name) =>
    JSON.stringify(await live.current({ name, groups: [] })).includes(KEY);
  expect([await sees("root"), await sees("anna")]).toEqual([true, false]);
});

test("the history has the output of a script in neither of its reasons", () => {
  const entry = { ...MISS, reason: `${EXITED}: ${KEY}`, exitReason: `${EXITED}: ${KEY}` };
  expect(JSON.parse(linesWithoutCauses(JSON.stringify(entry)))).toEqual({
    ...MISS,
    reason: EXITED,
    exitReason: EXITED,
  });
});
