/** Selecting, changing and committing objects in the level `configure`. */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { called, changed, printed, type Row } from "../../tools/effects.ts";
import { refused, type Setting, typed, USAGE } from "./typed.ts";

const doc = cluster(`nodes a b
  primitive db Dummy
  primitive web Dummy
  group site db web
  primitive ip IPaddr params ip=1 op monitor interval=5s timeout=9s op monitor interval=1min timeout=1min
  primitive ip.6 Dummy meta priority=1
  location l ip 5: a
  order o Mandatory: ip site
  tag t ip.6 db`);
const IP = "primitive ip ocf:heartbeat:IPaddr params ip=1 op monitor interval=5s";

test.each([
  ["show web db", "db web"],
  ["show type:group l", "l site"],
  ["show tag:t", "db ip.6 t"],
  ["show related:site", "o site"],
  ["show tag:t and type:primitive", "db ip.6"],
  ["show tag:t and type:primitive l", "db ip.6 l"],
  ["show l obscure:ip", "l"],
  ["show changed", ""],
  ["set ip.6.priority 2; primitive new Dummy; set ip.ip 1; show changed", "ip.6 new"],
  ["show xml web l", "l web"],
  ["show xml db web", "db web"],
])("%s selects %j", async (lines, ids) => {
  const { out = "" } = await typed(doc, `configure; ${lines}`);
  expect((out.match(/(?<=^\w+ | id=")[\w.]+/gm) ?? []).sort().join(" ")).toBe(ids);
});

test.each<Row>([
  ["show tag:db", refused("tag:db")],
  ["show type:typo", refused("type:typo")],
  ["show related:typo", refused("related:typo")],
  ["get_property typo stonith-enabled", { ...refused("no such property"), out: "false" }],
  ["schema pacemaker-3.9; schema", printed("pacemaker-3.9")],
  ["schema typo", refused("cannot change")],
  ["set ip.6.priority 2", changed("primitive ip.6 meta priority=2")],
  [
    "set ip.monitor.5.timeout 30s",
    changed(`${IP} timeout=30s op monitor interval=1min timeout=1min`),
  ],
  ["set ip.monitor.timeout 30s", refused("matches 2 operations")],
  ["set ip.stop.timeout 30s", refused("matches 0 operations")],
  ["set ip.nic x", refused("no attribute nic")],
  [
    "default-timeouts site ip",
    changed(
      `${IP} timeout=20s op monitor interval=1min timeout=1min op start timeout=20s interval=0 op stop timeout=20s interval=0`,
    ),
  ],
  ["default-timeouts typo db", refused("typo does not exist")],
  ["modgroup site add ip.6", changed("group site db web ip.6")],
  ["modgroup site add ip.6 before db", changed("group site ip.6 db web")],
  ["modgroup site add ip.6 after db", changed("group site db ip.6 web")],
  ["modgroup site add ip.6 after", USAGE],
  ["modgroup site add ip.6 near db", USAGE],
  ["rename l m", changed("location m ip 5: a", "-l")],
  ["rename l o", refused("already in use")],
  ["rename a c", refused("node cannot be renamed")],
  ["rename web www", refused("web is running")],
  ["delete web l", refused("web is running")],
  ["delete -f web", changed("group site db", "-web")],
  ["delete typo", refused("typo")],
  ["erase", refused("resources are running: web")],
  ["erase nodes", changed("-a", "-b")],
  ["erase node", refused("syntax")],
  [`xml '<node id="c" uname="c"/>'`, changed("node c")],
  [`xml '<tag id="u"><obj_ref id="x"/></tag>'; refresh`, {}],
  [`xml '<primitive id="l" class="lsb" type="httpd"/>'`, refused("already in use")],
  ["ptest scores", called("simulate scores=true")],
  ["ptest utilization vv", called("simulate utilization=true")],
  ["commit --check", USAGE],
  ["commit now", USAGE],
  ["load merge /file", USAGE],
  ["load update /file /other", USAGE],
  ["save typo /file", refused("typo")],
  ["save l /file; delete l o; load update /file", changed("-o")],
  ["save xml l /file; delete l o; load xml update /file", changed("-o")],
  ["save /file; node c; tag u db; load replace /file", changed("node c")],
  ["save /file; node c; tag u db; load push /file", {}],
  ["load update /empty", {}],
  ["load replace /empty", refused("deletes all 9 objects")],
  ["load push /empty", refused("deletes all 11 objects")],
  ["rsctest db b", refused("run it on b")],
  ["rsctest a", refused("specify a resource")],
  ["rsctest db web", refused("web is running on b")],
  ["delete l; rsctest db", { ...refused("commit your changes"), changes: ["-l"] }],
])("%s", async (lines, effects) => {
  expect(await typed(doc, `configure; ${lines}`, { running: { web: "b" } })).toEqual(effects);
});

test("a filter on the XML of two members of a group keeps both", async () => {
  const pipe = async (_: string, text: string): Promise<string> =>
    text.replace('id="db"', 'id="db" description="x"');
  expect(
    await typed(doc, "configure filter sed xml db web", { ports: { host: { pipe } } }),
  ).toEqual(changed("primitive db description=x"));
});

test.each([
  [/none/, undefined, "db start, db monitor, web start, web monitor, web stop, db stop"],
  [/db start/, 1, "db start, db stop"],
  [/db monitor/, 1, "db start, db monitor, db stop"],
  [/web stop/, 1, "db start, db monitor, web start, web monitor, web stop, db stop"],
])("if %p fails, rsctest stops all that it has tried", async (failing, ...expected) => {
  const { exit, calls } = await typed(doc, "configure rsctest db web", { failing });
  expect([exit, calls.join(", ").replaceAll("runAgent ", "")]).toEqual(expected);
});

const BAD = "primitive bad IPaddr";

test.each<[string, Setting, boolean]>([
  [`configure ${BAD}`, {}, false],
  [`configure ${BAD}`, { force: true }, true],
  [`configure ${BAD}`, { answers: [true] }, true],
  [`configure ${BAD}`, { answers: [false] }, false],
  [`options check-frequency on-verify; configure ${BAD}`, {}, true],
  ["configure; delete l; refresh", { answers: [false, true] }, true],
  ["configure; delete l; refresh", { answers: [true, true] }, false],
  ["configure; plan; up; configure; delete l", {}, true],
  ["configure delete web", { running: { web: "a" }, ports: { cib: { live: false } } }, true],
  ["configure erase", { running: { web: "a" }, force: true }, true],
])("%s with %j is written: %p", async (lines, setting, isWritten) => {
  expect("changes" in (await typed(doc, lines, setting))).toBe(isWritten);
});

test.each<[string, Setting]>([
  ["", { wait: true }],
  ["options wait yes; ", {}],
])("a commit waits after %j with %j", async (before, setting) => {
  expect(await typed(doc, `${before}configure delete l`, setting)).toEqual({
    changes: ["-l"],
    calls: ["settle"],
  });
});

test("a commit that the cluster refuses fails", async () => {
  const setting: Setting = {
    ports: { cib: { commit: async () => ({ kind: "refused", text: "no" }) } },
  };
  expect(await typed(doc, "configure delete l", setting)).toEqual({
    exit: 1,
    err: "ERROR: could not commit: no",
  });
});

test.each<[string, string[], number]>([
  ["configure delete l", ["old"], undefined],
  ["configure delete l", ["old", "new"], 1],
  ["configure verify", ["old"], 1],
  ["verify", ["old"], 1],
  ["verify", [], undefined],
])("%s with the errors %j exits with %p", async (line, errors, exit) => {
  const results = [errors, ["old"]];
  const verify = async () => ({ lines: results[0], problems: [], errors: results.shift() });
  expect((await typed(doc, line, { ports: { cluster: { verify } } })).exit).toBe(exit);
});

test.each([
  ["configure delete l", "WARNING: risky"],
  ["resource meta db set x 1", "WARNING: risky"],
  ["resource param ip delete ip", "WARNING: risky"],
  ["node attribute a set x 1", "WARNING: risky"],
  ["resource param ip delete nic", undefined],
  ["resource stop db", undefined],
  ["options check-frequency on-verify; resource meta db set x 1", undefined],
])("%s reports added risks: %p", async (lines, err) => {
  const addedRisks = async () => [{ level: "warning", text: "risky" }];
  expect((await typed(doc, lines, { ports: { addedRisks } })).err).toBe(err);
});

test("a change that cannot be checked is made, with a warning", async () => {
  const addedRisks = () => Promise.reject(new Error("broken"));
  expect(await typed(doc, "configure delete l", { ports: { addedRisks } })).toEqual({
    changes: ["-l"],
    err: "WARNING: the change was not checked for mistakes: broken",
  });
});

test("the graph has an edge for each member and constraint", async () => {
  expect<string[]>((await typed(doc, "configure graph dot")).out.match(/".* -> .*/g)).toEqual([
    '"site" -> "db" [arrowhead=none];',
    '"site" -> "web" [arrowhead=none];',
    '"ip" -> "a" [style=dotted, label="l"];',
    '"ip" -> "site" [style=solid, label="o"];',
  ]);
});
