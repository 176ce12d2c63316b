/** Fencing in crm_mon and `crm status`, with the events of a real fencer. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import { cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { classicText } from "../../../../lib/pacemaker/render/classic.ts";
import { clusterHtml } from "../../../../lib/pacemaker/render/cluster-html.ts";
import { clusterXml } from "../../../../lib/pacemaker/render/cluster-xml.ts";
import { currentText } from "../../../../lib/pacemaker/render/current.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";
import { clusterView } from "../../../../lib/pacemaker/view/cluster-builder.ts";
import { type Display, defaultDisplay } from "../../../../lib/pacemaker/view/display.ts";
import { onlyNodes } from "../../../../lib/pacemaker/view/filter.ts";
import { readFencing } from "../../../../lib/tools/fencing/watcher.ts";
import { memoryIpc, memorySession } from "../../client/memory-ipc.ts";
import { memoryFencer } from "../../support/fencer.ts";

const path = join(import.meta.dir, "../../../golden/crm_mon/walkthrough.xml");
const status = readStatus(cibDoc(parseXml(readFileSync(path, "utf8"), path)), 1495838571);
const fencing = await readFencing(memorySession(memoryIpc({ "stonith-ng": memoryFencer() })));
const view = { ...clusterView(status), fencing };
const clock = () => "";
const bare = { summary: false, nodes: false, resources: false, failures: false };
const show = { ...defaultDisplay, ...bare };
const everything = { failed: true, pending: true, succeeded: true };
const text = (more: Partial<Display> = {}) => currentText(view, { ...show, ...more }, clock);

test("by default: failed and pending actions", () => {
  expect(text()).toBe(`Failed Fencing Actions:
  * turning off of nosuch for stonith_admin.274@server6 last failed at 2026-12-22 13:13:30Z
  * reboot of server8 by server6 for stonith_admin.139@server6 last failed at 2026-12-22 13:13:28Z (a later attempt from server7 succeeded)
  * turning off of server9 by server6 for stonith_admin.280@server6 last failed (Fence agent did not complete within 4s) at 2026-12-22 13:13:27Z

Pending Fencing Actions:
  * reboot of server9 for pacemaker-controld.149@server6 last pending
`);
});

test("the whole history: pending actions are listed with the successful ones", () => {
  const whole = text({ fencing: everything });
  expect(whole).toContain(
    "by server6 for stonith_admin.139@server6 failed at 2026-12-22 13:13:28Z",
  );
  expect(whole.slice(whole.indexOf("Fencing History"))).toBe(`Fencing History:
  * reboot of server9 for pacemaker-controld.149@server6 pending
  * reboot of server8 by server7 for stonith_admin.231@server6 successful at 2026-12-22 13:13:31Z
  * unfencing of server7 by server6 for stonith_admin.256@server6 successful at 2026-12-22 13:13:29Z
  * reboot of server7 by server8 for pacemaker-controld.149@server6 successful at 2026-12-22 13:13:29Z
  * turning off of nosuch by a human for stonith_admin.268@server6 successful at 2026-12-22 13:13:26Z
`);
});

test("with details", () => {
  expect(text({ detail: true })).toContain(
    "  * turning off of nosuch failed: client=stonith_admin.274, origin=server6, last-failed='2026-12-22 13:13:30Z'\n",
  );
});

test("sections can be hidden, and nodes filtered", () => {
  expect(text({ fencing: { failed: false, pending: false, succeeded: false } })).toBe("");
  const one = onlyNodes(view, new Set(["server9"]));
  expect(currentText(one, show, clock).match(/ of server9 /g)).toHaveLength(2);
  expect(currentText(one, show, clock)).not.toContain("nosuch");
});

test("the classic form", () => {
  const lines = classicText(view, show, clock).split("\n");
  expect(lines).toContain("Failed Fencing Actions:");
  expect(lines.slice(-4)).toEqual([
    "",
    "Pending Fencing Actions:",
    "* reboot of server9 pending: client=pacemaker-controld.149, origin=server6",
    "",
  ]);
});

test("XML and HTML", () => {
  const xml = (more: Partial<Display>) =>
    clusterXml(view, { ...show, ...more }, clock).map((e) => writeXml(e));
  const [history] = xml({ fencing: { ...everything, failed: false, succeeded: false } });
  expect(history).toBe(`<fence_history status="0">
  <fence_event action="reboot" target="server9" client="pacemaker-controld.149" origin="server6" status="pending" extended-status="1"/>
</fence_history>
`);
  expect(xml({ fencing: everything })[0]?.match(/<fence_event /g)).toHaveLength(8);
  expect(clusterHtml(view, show, clock, { title: "" })).toContain(
    '<span class="pending-stonith-event">reboot of server9 for',
  );
});

test("a fencer that cannot be reached is reported in a line, not as an error", async () => {
  const silent = { ...view, fencing: await readFencing(memorySession(memoryIpc({}))) };
  expect(currentText(silent, show, clock)).toBe(
    "Failed Fencing Actions:\n  * Failed to get fencing history: Not connected\n",
  );
  expect(clusterXml(silent, show, clock).map((e) => writeXml(e))).toEqual([
    '<fence_history status="102"/>\n',
  ]);
});
