/** Which devices a member has, and against whom it uses them (lib/pacemaker/manager/node/fencer/FENCING.md "Devices"). */
import { expect, test } from "bun:test";
import { Device } from "../../../../../../lib/pacemaker/manager/node/fencer/device.ts";
import { deviceOfOperation } from "../../../../../../lib/pacemaker/manager/node/fencer/devices.ts";
import { withTransient } from "../../../../../../lib/pacemaker/manager/values/status-section.ts";
import { instruction, node } from "../../member.ts";
import { device, Fencers, metaData } from "./fencers.ts";

const alone = (parameters: string, answers = {}) =>
  new Fencers(device("F", `params ip=x ${parameters}`), answers).meet("a");
const actions = (all: Fencers): string =>
  all
    .wait(9)
    .calls.splice(0)
    .map((call) => call.split(" ")[3])
    .join(" ");
const STATUS = { metadata: metaData("reboot status") };
const LIST = { metadata: metaData("reboot status list") };
const UNKNOWN = { metadata: { exit: 1 } };

test.each([
  ["pcmk_host_list=c", LIST, "reboot"],
  ["pcmk_host_list=b", LIST, ""],
  ["pcmk_host_list=b pcmk_host_check=none", LIST, "reboot"],
  ["pcmk_host_check=NONE", LIST, "reboot"],
  ["pcmk_host_check=''", {}, "reboot"],
  ["pcmk_host_check=any", {}, ""],
  ["", STATUS, "status reboot"],
  ["", { ...STATUS, status: { exit: 2 } }, "status reboot"],
  ["", { ...STATUS, status: { exit: 1 } }, "status"],
  ["pcmk_status_timeout=1", { ...STATUS, status: { timedOut: true } }, "status"],
  ["pcmk_status_retries=3", { ...STATUS, status: { exit: 1 } }, "status status status"],
  ["pcmk_status_retries=3", { ...STATUS, status: { exit: 2 } }, "status reboot"],
  ["", { ...LIST, list: { stdout: "b" } }, "list"],
  ["pcmk_list_timeout=1", { ...LIST, list: { timedOut: true } }, "list status reboot"],
  ["", { metadata: metaData("reboot list"), list: { exit: 1, stdout: "c" } }, "list list"],
  ["pcmk_host_map=c:VM3 pcmk_host_check=dynamic-list", { list: { stdout: "vm3" } }, "list reboot"],
  ["pcmk_host_map=c:VM3 pcmk_host_check=dynamic-list", { list: { stdout: "c" } }, "list"],
  ["pcmk_host_map=c:3", UNKNOWN, ""],
  ["pcmk_host_map=c:3 pcmk_host_argument=port", UNKNOWN, "reboot"],
  ["pcmk_reboot_action=on", {}, ""],
  [`action=off; ${device("G")}; fencing_topology c: F,G`, {}, "off off on"],
  [`pcmk_reboot_action=OFF; ${device("G")}; fencing_topology c: F,G`, {}, "off off on"],
  ["pcmk_off_action=monitor", {}, "reboot"],
  ["pcmk_off_action=monitor", { metadata: metaData("off") }, ""],
  [`pcmk_off_action=on; ${device("G")}; fencing_topology c: G,F`, {}, "off off on on"],
  [`pcmk_off_action=on; ${device("G")}; fencing_topology c: F,G`, {}, ""],
  [`pcmk_reboot_action=on; ${device("G")}; fencing_topology c: F G,F`, {}, "off"],
])("row %#: with %p, these actions are called", (parameters, answers, expected) => {
  expect(actions(alone(parameters, answers).ask())).toBe(expected);
});

test.each([
  ["action=off", "off"],
  ["action=OFF", "off"],
  ["action=poweroff", "off"],
  ["action=status", "reboot"],
  ["action=on", "reboot"],
  ["action=off pcmk_reboot_action=reboot", "reboot"],
])("with %p, a reboot calls the agent with the action %p", (parameters, word) => {
  const { runs } = alone(parameters).ask();
  expect(runs.at(-1).input).toBe(`action=${word}\nnodename=c\nplug=c\nip=x\n`);
});

test.each([
  ["port plug", "plug=7\n"],
  ["port", "port=7\n"],
  ["nodeid", "nodeid=3\n"],
])("an agent with the parameters %p gets %j", (parameters, expected) => {
  const { runs } = alone("pcmk_host_map=c:7 meta note=x", {
    metadata: metaData("reboot", parameters),
  }).ask();
  expect(runs.at(-1).input).toBe(`action=reboot\nnodename=c\n${expected}ip=x\n`);
});

test.each([
  [true, "reboot", "reboot"],
  [false, "reboot", ""],
  [false, "on", "on"],
])("sbd reads the disks on c: %p; %s calls %p", (hasSbdDisks, action, expected) => {
  const all = new Fencers("primitive F stonith:fence_sbd").meet("ac", {
    says: { c: { hasSbdDisks } },
  });
  expect(actions(all.ask({ action }))).toBe(expected);
});

test.each([
  [{ stdout: "c" }, 50, "", "reboot"],
  [{ stdout: "c" }, 52, "", "list reboot"],
  [{ stdout: "c" }, 9, device("F", "params ip=y"), "list reboot"],
  [{ stdout: "c" }, 9, `${device("F", "params ip=x")}; attr a x=1`, "reboot"],
  [{ stdout: "b" }, 50, "", ""],
  [{ stdout: "b" }, 52, "", "list"],
  [{ exit: undefined }, 50, "", "status reboot"],
  [{ exit: undefined }, 52, "", "list status reboot"],
  [{ exit: undefined }, 9, device("F"), "list status reboot"],
])("the list %j was read 9 + %i s ago; after the change %p: %p", (list, age, lines, expected) => {
  const all = alone("", { ...LIST, list });
  expect(actions(all.ask({ target: "b" }))).toStartWith("list");
  if (lines) all.configure(lines);
  expect(actions(all.wait(age).ask())).toBe(expected);
});

const FAILS = { exit: undefined };
const IS_OFF = { exit: 2 };

test.each([
  ["", { list: { stdout: "b" } }, "list"],
  ["", { list: FAILS }, "list status reboot"],
  ["", { list: FAILS, status: IS_OFF }, "list status reboot"],
  ["", { list: FAILS, status: { exit: 1 } }, "list status"],
  ["missing_as_off=1", { list: FAILS }, "list status reboot"],
  ["missing_as_off=1", { list: FAILS, status: IS_OFF }, "list status"],
  ["missing_as_off=0", { list: FAILS, status: IS_OFF }, "list status reboot"],
  ["pcmk_host_check=dynamic-list", { list: FAILS }, "list status reboot"],
  ["pcmk_host_check=dynamic-list", { list: FAILS, status: { exit: 1 } }, "list status"],
])("an old list with the target proves nothing: %p, then %j: %p", (parameters, later, expected) => {
  const answers = { ...LIST, list: { stdout: "b\nc" } };
  const all = alone(parameters, answers);
  expect(actions(all.ask({ target: "b" }))).toBe("list reboot");
  Object.assign(answers, later);
  expect(actions(all.wait(60).ask())).toBe(expected);
});

test("with three nodes, the meta-data is read in advance, and the list is not", () => {
  const all = alone("", LIST);
  all.a.fencer.prepare();
  expect(all.wait(9).runs.map(({ action }) => action)).toEqual(["metadata"]);
});

test.each([
  ["b", {}, "status reboot"],
  ["b", { status: IS_OFF }, "status list reboot"],
  ["b", { status: IS_OFF, list: { stdout: "a" } }, "status list"],
  ["b", { status: { exit: 1 }, list: { stdout: "a" } }, "status list"],
  ["b", { status: { timedOut: true } }, "status list reboot"],
  ["a", {}, "list"],
  ["a", { list: { stdout: "b" } }, "list reboot"],
])("a pair reads the list %p in advance; then %j: %p", (stdout, later, expected) => {
  const answers = { ...LIST, list: { stdout } };
  const all = alone("", answers);
  all.a.votes({ expectedVotes: 2 });
  all.a.fencer.prepare();
  expect(actions(all)).toBe("list");
  Object.assign(answers, later);
  expect(actions(all.ask({ target: "b" }).wait(20))).toBe(expected);
});

test("meta-data is read once; if that fails, again after a pause that doubles", () => {
  const reads = (all: Fencers) =>
    [0, 9, 1, 19, 1].map((seconds) => all.wait(seconds).ask().runs.length);
  expect(reads(alone("pcmk_host_list=b"))).toEqual([1, 1, 1, 1, 1]);
  expect(reads(alone("pcmk_host_list=b", UNKNOWN))).toEqual([1, 1, 2, 2, 3]);
});

test.each([
  ["", ["0: a F reboot c", "1: a F reboot b"]],
  ["pcmk_action_limit=2", ["0: a F reboot c", "0: a F reboot b"]],
  [`pcmk_host_list=c; ${device("G")}`, ["0: a F reboot c", "0: a G reboot b"]],
])("two nodes are fenced with %p: %j", (parameters, expected) => {
  expect(alone(parameters).ask().ask({ target: "b" }).wait(9).calls).toEqual(expected);
});

test.each([
  [{ exit: 0 }, "", { exit: 0 }, "b"],
  [{ exit: 0 }, device("F"), { exit: 0 }, "a"],
  [{ exit: 7, stderr: "refused" }, "", { exit: 1, reason: "refused" }, "a"],
  [{ exit: undefined, timedOut: true }, "", { exit: undefined, execMs: 3000 }, "a"],
])(
  "a monitor on b with %j and the change %p gives %j, and %s fences",
  (monitor, lines, result, by) => {
    const all = alone("pcmk_monitor_timeout=3", { monitor }).meet("ab");
    const [{ fencer }, results] = [all.b, []];
    fencer.monitor(fencer.devices.find("F"), 20_000, (event) => results.push(event));
    all.wait(9);
    if (lines) all.configure(lines);
    expect(results).toMatchObject([result]);
    expect(all.ask().wait(1).a.ends).toEqual([`10: done by ${by}`]);
  },
);

test.each([
  ["pcmk_host_check=status", { "G status": { execMs: 30_000 } }, "1: done by a"],
  [
    "pcmk_host_check=dynamic-list",
    { list: { stdout: "c" }, status: { execMs: 30_000 } },
    "1: done by a",
  ],
  ["", { status: { execMs: 30_000, exit: 1 } }, "31: done by a"],
])(
  "only a device that has answered does not wait for a slow one: %p",
  (parameters, answers, expected) => {
    const all = alone(`${parameters}; ${device("G", "params pcmk_host_check=status")}`, answers);
    expect(all.ask().wait(99).a.ends).toEqual([expected]);
  },
);

test("a rule counts as it stands when the device is needed", () => {
  const all = alone("; location l F rule -inf: defined cut");
  expect(actions(all.ask())).toBe("reboot");
  all.a.context.doc = withTransient(all.a.context.doc, node("a"), "cut", "1");
  expect(actions(all.ask())).toBe("");
});

test("a device that is registered by hand replaces the configured one", () => {
  const { devices } = alone(`; ${device("G")}`).a.fencer;
  expect(devices.hasSbd).toBe(false);
  devices.byHand.set("F", new Device("F", "fence_sbd", new Map()));
  expect(devices.all.map(({ id, agent }) => `${id} ${agent}`)).toEqual([
    "G fence_x",
    "F fence_sbd",
  ]);
  expect(devices.hasSbd).toBe(true);
});

test.each([
  ["; location l F -inf: a", true],
  ["meta target-role=Stopped", false],
])("the cluster relies on sbd with %p: %p", (more, expected) => {
  expect(new Fencers(`primitive F stonith:fence_sbd ${more}`).a.fencer.devices.hasSbd).toBe(
    expected,
  );
});

test("the instance of a cloned device is that device", () => {
  const attributes = new Map([
    ["ip", "x"],
    ["CRM_meta_clone", "1"],
  ]);
  const operation = instruction("start", { resource: "F:1", agent: "fence_x", attributes });
  expect(deviceOfOperation(operation)).toEqual(new Device("F", "fence_x", new Map([["ip", "x"]])));
});
