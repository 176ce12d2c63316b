/** How the pause of a cluster with a remote and a guest node ends. */
import { expect, test } from "bun:test";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import {
  clusterObstacles,
  plannedChanges,
  statusOf,
} from "../../../../lib/features/adopt/checks.ts";
import {
  endObstacles,
  nextStage,
  survivingAttributes,
} from "../../../../lib/features/adopt/ending.ts";
import { connectedNodes } from "../../../../lib/features/adopt/hold.ts";
import { isHeld, isPaused, pause, resume } from "../../../../lib/features/adopt/pause.ts";
import { runningServices } from "../../../../lib/features/adopt/running.ts";
import { withClusterOption } from "../../../../lib/pacemaker/cib/properties.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";

const NOW = 1_700_000_100;
const CONFIGURATION = `
  nodes a far inside
  set stonith-enabled=true
  primitive power stonith:fence_lab
  primitive far ocf:pacemaker:remote
  primitive machine ocf:pacemaker:Dummy meta remote-node=inside
  primitive F ocf:pacemaker:Dummy meta maintenance=false is-managed=true
  primitive G ocf:pacemaker:Dummy
  location f F 10: far
  location g G 10: inside
  location m machine 10: a
  run machine a
`;
/** The notation knows only members, so two of its nodes are turned into a remote node and a guest. */
function cib(...lines) {
  const isConnected = lines.includes("run far a");
  const text = writeXml(cluster([CONFIGURATION, ...lines].join("\n")).root)
    .replaceAll('"options', '"cib-bootstrap-options')
    .replace(/<node id="\w+" uname="(far|inside)"\/>/g, "")
    .replace(/<node_state id="\w+" uname="(far|inside)".*?<\/node_state>/gs, (state, name) =>
      isConnected ? state.replace(/id="\w+"/, `id="${name}" remote_node="true"`) : "",
    );
  return parseXml(text);
}
const CONNECTED = ["run far a", "removed inside ocf:pacemaker:remote a"];
const before = cib(...CONNECTED, "run F far", "run G inside", "run power a");
const boots = [{ node: "a", bootId: "old" }];
const record = {
  services: runningServices(statusOf(before, NOW)),
  attributes: [{ node: "far", name: "master-F", value: "5" }],
  connected: connectedNodes(statusOf(before, NOW)),
  boots,
};
const paused = (...lines) => pause(cib(...lines), record);
const held = (...lines) => nextStage(paused(...lines), NOW, record);
const obstacles = (root, now = boots) =>
  endObstacles(root, NOW, record, now, { goal: "quorate", isRecovery: false });

test("the record has the nodes that were connected, and the hosts of guests", () => {
  expect(record.connected).toEqual([{ node: "far" }, { node: "inside", host: "a" }]);
});

test("without the hold, what runs on those nodes would be started again", () => {
  expect(plannedChanges(resume(paused()), NOW).join()).toMatch(/start F.*start G/);
  expect(plannedChanges(held(), NOW)).toEqual([]);
  expect(obstacles(paused())).toEqual([]);
});

test("the hold manages only what reaches or fences a node, with fencing on", () => {
  const { resources, options } = statusOf(held(), NOW);
  const managed = resources.filter((one) => one.managed).map(({ id }) => id);
  expect(managed.sort()).toEqual(["far", "inside", "machine", "power"]);
  expect([options.fencingEnabled, isHeld(held()), isPaused(held())]).toEqual([true, true, false]);
});

test("the hold leaves no trace, whether it ends or becomes a pause again", () => {
  for (const own of [before, withClusterOption(before, "maintenance-mode", "true")]) {
    const first = pause(own, record);
    const next = nextStage(first, NOW, record);
    expect(writeXml(nextStage(next, NOW, record))).toBe(writeXml(own));
    expect(writeXml(pause(next, { services: [], attributes: [] }))).toBe(writeXml(first));
  }
});

test("the hold stays until each node is connected and runs what it ran", () => {
  expect(obstacles(held())[0]).toMatch(/^far is not connected/);
  expect(obstacles(held(...CONNECTED, "run G inside"))[0]).toBe(
    "F ran on far, and does not run there now",
  );
  expect(obstacles(held(...CONNECTED, "run F far", "run G inside"))).toEqual([]);
});

test("a guest has ended with the reboot of its host, but a remote node has not", () => {
  const rebooted = [{ node: "a", bootId: "new" }];
  expect(obstacles(held(...CONNECTED, "run F far"), rebooted)).toEqual([]);
  expect(obstacles(held(...CONNECTED), rebooted)[0]).toMatch(/^F ran on far/);
});

test("a remote node gets its attributes back only with its services", () => {
  const restored = (root) => survivingAttributes(record, boots, statusOf(root, NOW)).length;
  expect([held(), held(...CONNECTED), held(...CONNECTED, "run F far")].map(restored)).toEqual([
    0, 0, 1,
  ]);
});

test("a change does not begin if a remote node could be reset, or would stay unconnected", () => {
  const found = (root, isWatched) => clusterObstacles(root, NOW, { groups: [], isWatched }).join();
  expect(found(before, false)).toBe("");
  expect(found(before, true)).toMatch(
    /^the watchdog of the remote node far could reset it[^,]*,[^,]*,[^,]*$/,
  );
  const unmanaged = cib(...CONNECTED, "defaults is-managed=false");
  expect(found(unmanaged, false)).toMatch(/^no manager would connect to far/);
});
