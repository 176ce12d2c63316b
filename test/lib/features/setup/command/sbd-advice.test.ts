/** The commands that finish a change of sbd. test/long/crm-sbd.test.ts runs them on hosts. */
import { expect, test } from "bun:test";
import { writeXml } from "../../../../../lib/base/xml/write.ts";
import { withHolds } from "../../../../../lib/features/adopt/hold.ts";
import { maintenanceSteps, stepsTo } from "../../../../../lib/features/setup/command/sbd-advice.ts";
import { sectionOf } from "../../../../../lib/pacemaker/cib/document.ts";
import { readStatus } from "../../../../../lib/pacemaker/status/status.ts";
import { dummy, SimulatedHost, UNFENCED } from "../../../support/simulated-host.ts";

const TIMEOUTS = { watchdog: 15, allocate: 2, loop: 1, msgwait: 30 };
const INIT = "crm -F cluster init sbd";

test.each([
  ["new watchdogs", { kind: "init", watchdog: "softdog" }, {}, [`${INIT} -S -w softdog -y`]],
  [
    "watchdogs that had another timeout",
    { kind: "init" },
    { timeouts: { ...TIMEOUTS, watchdog: 20 } },
    [`${INIT} -S -y`, "crm -F sbd configure watchdog-timeout=20"],
  ],
  [
    "the default timeout for watchdogs",
    { kind: "configure" },
    {},
    [`${INIT} -S -y`, "crm -F sbd configure watchdog-timeout=15"],
  ],
  ["another disk", { kind: "add" }, { devices: ["/1", "/a b"] }, [`${INIT} -s /1 -s '/a b' -y`]],
  [
    "disks that keep their paths",
    { kind: "configure", watchdog: "/dev/w" },
    { devices: ["/1"], keepsDevices: true },
    [
      "crm -F sbd configure watchdog-timeout=15 allocate-timeout=2 loop-timeout=1 msgwait-timeout=30 watchdog-device=/dev/w",
    ],
  ],
])("the steps to %s", (_, request, plan, steps) => {
  expect(stepsTo(request, { devices: [], timeouts: TIMEOUTS, ...plan }, true)).toEqual(steps);
});

test("fencing that the administrator has turned off ends up off, unless the change was to turn it on", () => {
  const last = (enablesFencing: boolean) =>
    stepsTo({ kind: "add" }, { devices: ["/1"], timeouts: TIMEOUTS, enablesFencing }, false).at(-1);
  expect(last(false)).toBe("crm configure property stonith-enabled=false");
  expect(last(true)).toStartWith(INIT);
});

test("with a remote node, the last step also ends the maintenance of each service", async () => {
  const host = new SimulatedHost([UNFENCED, dummy("web"), dummy("db")]);
  const before = await host.configuration();
  const { doc } = host.stage.view("server6");
  const status = readStatus(doc, 0);
  expect(maintenanceSteps(status)).toEqual(["crm maintenance off"]);
  const held = writeXml(sectionOf(withHolds(doc.root, status), "resources"));
  await host.type("cibadmin --replace --scope resources --xml-pipe", held);
  expect(await host.configuration()).toContain("maintenance=");
  const [, last] = maintenanceSteps({ nodes: [{ name: "far", isRemote: true, online: true }] });
  await host.type(last.replaceAll("'", ""));
  expect(await host.configuration()).toBe(before);
});
