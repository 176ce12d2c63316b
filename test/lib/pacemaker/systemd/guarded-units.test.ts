/** Which units get a guard on which node (docs/reference/services.md "Units that only the cluster starts"). */
import { expect, test } from "bun:test";
import { Settings } from "../../../../lib/pacemaker/manager/values/settings.ts";
import { unitsToGuard } from "../../../../lib/pacemaker/systemd/guarded-units.ts";
import { cluster } from "../scheduler/notation.ts";
import { NOW } from "../scheduler/support.ts";

/** Returns the nodes on which app.service has a guard. `service:script` is an init script that does the work itself. */
function guardedOn(lines: string, unit = "app.service"): string {
  const doc = cluster(`nodes a b c; ${lines}`.replaceAll(";", "\n"));
  const settings = new Settings({ doc, instant: () => NOW });
  const isUnit = ({ standard, agent }) => standard !== "lsb" && agent !== "script";
  const on = (uname) => unitsToGuard({ doc, settings, self: { id: uname, uname } }, isUnit)();
  return ["a", "b", "c"].filter((node) => on(node).includes(unit)).join("");
}

const APP = "primitive U systemd:app";
const DISK = "primitive D ocf:pacemaker:Dummy";
const OPT_IN = `set symmetric-cluster=false; ${APP}`;

test.each([
  ["a plain resource", APP, "abc"],
  ["the class service", "primitive U service:app", "abc"],
  ["a template", "rsc_template T systemd:app; primitive U @T", "abc"],
  ["a member of a group", `${DISK}; ${APP}; group G D U`, "abc"],
  ["a stopped resource", `${APP} meta target-role=Stopped`, "abc"],
  ["no resource", DISK, ""],
  ["an unmanaged resource", `${APP} meta is-managed=false`, ""],
  ["a group in maintenance", `${APP}; group G U meta maintenance=true`, ""],
  ["maintenance mode", `set maintenance-mode=true; ${APP}`, ""],
  ["a node in maintenance", `${APP}; attr b maintenance=true`, "ac"],
  ["a clone", `${APP}; clone C U`, ""],
  ["a cloned group", `${APP}; group G U; clone C G`, ""],
  ["the clone of a service", `${APP} meta quorate-service=www; clone C U`, "abc"],
  ["a clone that has the unit too", `${APP}; primitive V systemd:app.service; clone C V`, ""],
  [
    "such a clone on another node",
    `${APP}; primitive V systemd:app; clone C V; location l C rule -inf: #uname ne c`,
    "ab",
  ],
  ["an init script of that name", `${APP}; primitive V lsb:app`, ""],
  ["an unmanaged twin", `${APP}; primitive V systemd:app meta is-managed=false`, "abc"],
  ["a bundle", `${APP}; bundle B docker image=x network control-port=3121 primitive U`, ""],
])("%s", (_, lines, nodes) => {
  expect(guardedOn(lines)).toBe(nodes);
});

test.each([
  ["a ban", `${APP}; location l U -inf: b`, "ac"],
  ["a ban of a service", `${APP} meta quorate-service=www; location l U -inf: b`, "abc"],
  [
    "a ban of a service without probes",
    `${APP} meta quorate-service=www; location l U resource-discovery=never -inf: b`,
    "ac",
  ],
  ["a ban of its group", `${DISK}; ${APP}; group G D U; location l G -inf: b`, "ac"],
  ["a ban of an earlier member", `${DISK}; ${APP}; group G D U; location l D -inf: b`, "ac"],
  ["a ban by a pattern", `${APP}; location l /^U/ -inf: b`, "ac"],
  ["a ban of a set", `${DISK}; ${APP}; location l { D U } -inf: b`, "ac"],
  ["a rule about names", `${APP}; location l U rule -inf: #uname ne a`, "a"],
  ["a rule for remote nodes", `${APP}; location l U rule -inf: #kind ne remote`, ""],
  [
    "a configured attribute",
    `${APP}; node a attributes job=db; location l U rule -inf: not_defined job`,
    "a",
  ],
  [
    "a lasting part of a rule",
    `${APP}; location l U rule -inf: #uname eq b or not_defined pingd`,
    "ac",
  ],
  ["a ban of its primary", `${DISK}; ${APP}; colocation k inf: U D; location l D -inf: b`, "ac"],
  [
    "a ban of a clone that it needs",
    `${DISK}; ${APP}; clone C D; colocation k inf: U C; location l C -inf: b`,
    "ac",
  ],
  ["exclusive discovery", `${APP}; location l U resource-discovery=exclusive 0: a`, "a"],
  ["an opt-in cluster", `${OPT_IN}; location l U 0: a; location m U 5: c`, "ac"],
  ["the same with a group", `${OPT_IN}; group G U; location l G 0: a`, "a"],
])("a node where it never runs is spared: %s", (_, lines, nodes) => {
  expect(guardedOn(lines)).toBe(nodes);
});

test.each([
  ["a ban by hand", `${APP}; location cli-ban-U-on-b U -inf: b`],
  ["a move", `${APP}; location cli-prefer-U U inf: a`],
  ["DRBD's ban", `${APP}; location drbd-fence-by-handler-U U rule -inf: #uname ne a`],
  ["standby", `${APP}; node b attributes standby=on; location l U rule -inf: standby eq on`],
  ["a dislike", `${APP}; location l U -100: b`],
  ["a ban from promotion", `${APP}; location l U role=Promoted -inf: b`],
  ["a rule about time", `${APP}; location l U rule -inf: #uname eq b and date lt 2999-01-01`],
  ["a changing attribute", `${APP}; location l U rule -inf: not_defined pingd or pingd lte 0`],
  [
    "an agent's stored state",
    `${APP}; node a attributes db-data-status=LATEST; location l U rule -inf: db-data-status ne LATEST`,
  ],
  ["the controller", `${APP}; location l U rule -inf: #is_dc eq false`],
  ["a ban of a later member", `${DISK}; ${APP}; group G U D; location l D -inf: b`],
  ["an optional colocation", `${DISK}; ${APP}; colocation k 100: U D; location l D -inf: b`],
  ["colocations in a circle", `${DISK}; ${APP}; colocation k inf: U D; colocation m inf: D U`],
  ["opting in by a changing attribute", `${OPT_IN}; location l U rule pingd: defined pingd`],
])("this does not mean never: %s", (_, lines) => {
  expect(guardedOn(lines)).toBe("abc");
});

test.each([
  ["systemd:backup.timer", "backup.timer", "abc"],
  ["systemd:app.socket", "app.socket", "abc"],
  ["systemd:srv-data.mount", "srv-data.mount", "abc"],
  ["systemd:db@", "db@pacemaker.service", "abc"],
  ["systemd:systemd-nspawn@web", "systemd-nspawn@web.service", "abc"],
  ["systemd:corosync-qnetd", "corosync-qnetd.service", "abc"],
  ["service:script", "script.service", ""],
  ["systemd:networking", "networking.service", ""],
  ["systemd:dbus.socket", "dbus.socket", ""],
  ["systemd:ssh", "ssh.service", ""],
  ["systemd:pacemaker", "pacemaker.service", ""],
  ["systemd:var.mount", "var.mount", ""],
])("%s as %s: %p", (agent, unit, nodes) => {
  expect(guardedOn(`primitive U ${agent}`, unit)).toBe(nodes);
});
