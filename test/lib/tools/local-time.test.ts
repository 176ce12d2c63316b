/** Tools evaluate rules in the time zone of their host (lib/pacemaker/rules/RULES.md "Dates"). */
import { expect, test } from "bun:test";
import { join } from "node:path";

const MAIN = join(import.meta.dir, "../../../cmd/main.ts");
const RULES = {
  day: '<date_expression id="e1" operation="gt" start="2026-07-01"/>',
  time: '<date_expression id="e2" operation="gt" start="2026-07-01 00:00:00"/>',
  spec: '<date_expression id="e3" operation="date_spec"><date_spec id="s" hours="1"/></date_expression>',
};
const each = (text) => Object.entries(RULES).map(text).join("");
const CIB = `<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" execution-date="1782862200"><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/><nvpair id="o2" name="symmetric-cluster" value="false"/>
  </cluster_property_set></crm_config><nodes><node id="1" uname="a"/></nodes>
  <resources>${each(([id]) => `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"/>`)}</resources>
  <constraints>${each(([id, date]) => `<rsc_location id="l-${id}" rsc="${id}"><rule id="r-${id}" score="1">${date}</rule></rsc_location>`)}</constraints>
  </configuration><status><node_state id="1" uname="a" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`;

function run(TZ, ...words) {
  const options = { env: { ...process.env, TZ }, stdin: Buffer.from(CIB) };
  return Bun.spawnSync([process.execPath, MAIN, ...words], options).stdout.toString();
}

function started(TZ, ...words) {
  const text = run(TZ, "crm_simulate", "--xml-pipe", "--run", ...words);
  return [...text.matchAll(/Start +(\w+)/g)].map(([, id]) => id);
}

test("crm_simulate takes a recorded time as local time, and a given one as it is written", () => {
  // 2026-06-30 23:30 UTC.
  expect(started("Europe/Berlin")).toEqual(["time", "spec"]);
  expect(started("Asia/Tokyo", "-t", "2026-06-30 16:30:00Z")).toEqual(["time"]);
}, 30_000);

test("crm_rule gives a date the offset of its season", () => {
  const check = (date) => run("Europe/Berlin", "crm_rule", "-X-", "-c", "-r", "r-day", "-d", date);
  expect(check("2026-07-01 01:30:00")).toBe("Rule r-day has not yet taken effect\n");
}, 30_000);
