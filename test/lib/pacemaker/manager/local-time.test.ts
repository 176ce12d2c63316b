/** Rules follow local time in a running manager (lib/pacemaker/rules/RULES.md "Dates"). */
import { expect, test } from "bun:test";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { Lone } from "./lone.ts";

/** When a Lone starts: 2017-07-14 02:40:00 UTC. */
const START_MS = 1_500_000_000_000;
const HOUR = 3600;

const during = (id, spec) =>
  `<rule id="${id}" score="1"><date_expression id="${id}-e" operation="date_spec"><date_spec id="${id}-s" ${spec}/></date_expression></rule>`;

/** Returns a manager with a resource that may only run while the rule applies, and has been found stopped. */
function manager(rule, { utcOffsetSeconds = 0, recheck = "15min", alerts = "" } = {}) {
  const xml = `<cib validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/>
      <nvpair id="o2" name="symmetric-cluster" value="false"/><nvpair id="o3" name="cluster-recheck-interval" value="${recheck}"/>
    </cluster_property_set></crm_config><nodes/>
    <resources><primitive id="r" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints><rsc_location id="l" rsc="r">${rule}</rsc_location></constraints><alerts>${alerts}</alerts></configuration><status/></cib>`;
  const ranks = { quorateSeq: 0, quoratePosition: 0, promised: 0, backupSequence: 0 };
  const stored = { cib: cibDoc(parseXml(xml)), withoutQuorum: "", ...ranks };
  const lone = new Lone({ stored, utcOffsetSeconds });
  lone.schedules = true;
  lone.join().wait(2000);
  lone.finish(7);
  return lone;
}

function actions(lone) {
  lone.wait(500);
  return lone.runs.map(({ action }) => action);
}

function setZone(lone, utcOffsetSeconds) {
  lone.post({ kind: "wall-clock", epochMs: START_MS + lone.now, utcOffsetSeconds });
  lone.wait(1000);
}

test("a window moves with summer time, and so do the rules and timestamps of alerts", () => {
  const alerts = `<alert id="a" path="/p"><meta_attributes id="m"><nvpair id="m1" name="timestamp-format" value="%H:%M"/></meta_attributes>
    <instance_attributes id="i">${during("day", 'hours="4"')}<nvpair id="i1" name="shift" value="early"/></instance_attributes>
    <instance_attributes id="j"><nvpair id="j1" name="shift" value="other"/></instance_attributes></alert>`;
  const lone = manager(during("window", 'hours="4"'), { utcOffsetSeconds: HOUR, alerts });
  expect(actions(lone)).toEqual([]);
  setZone(lone, 2 * HOUR);
  expect(actions(lone)).toEqual(["start"]);
  lone.finish(0);
  setZone(lone, HOUR);
  expect(actions(lone)).toEqual(["stop"]);
  lone.finish(0);
  const sent = lone.effects.filter(({ kind }) => kind === "alert").map((e) => e.environment);
  expect(sent.map((e) => `${e.CRM_alert_timestamp} ${e.shift}`)).toEqual([
    "04:40 early",
    "03:40 other",
  ]);
});

test("a start without an offset is local time, also with no regular plans", () => {
  const rule = `<rule id="w" score="1"><date_expression id="e" operation="gt" start="2017-07-14 11:41:00"/></rule>`;
  const lone = manager(rule, { utcOffsetSeconds: 9 * HOUR, recheck: "0" });
  lone.wait(55_000);
  expect(actions(lone)).toEqual([]);
  lone.wait(6000);
  expect(actions(lone)).toEqual(["start"]);
});

test.each([
  ["5s", 66, ["start"]],
  ["PT2M", 66, []],
  ["PT2M", 125, ["start"]],
  ["0", 1000, []],
])("cluster-recheck-interval=%s, after %d s: %p", (recheck, seconds, expected) => {
  const lone = manager(during("window", 'minutes="41-59"'), { recheck });
  lone.wait(seconds * 1000);
  expect(actions(lone)).toEqual(expected);
});
