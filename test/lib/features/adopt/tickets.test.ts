/** A ticket outlasts the change of the manager, unless it has ended meanwhile. */
import { expect, test } from "bun:test";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { makePatchset } from "../../../../lib/base/xml/patch.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import {
  clusterObstacles,
  plannedChanges,
  statusOf,
} from "../../../../lib/features/adopt/checks.ts";
import { endObstacles, withSurvivingTickets } from "../../../../lib/features/adopt/ending.ts";
import { pause, resume } from "../../../../lib/features/adopt/pause.ts";
import { runningServices } from "../../../../lib/features/adopt/running.ts";
import {
  grantsIn,
  liveTickets,
  storeTickets,
  withLiveTickets,
} from "../../../../lib/features/adopt/tickets.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";

const NOW = 1_700_000_100;
const LINES = "nodes a b\nprimitive A ocf:pacemaker:Dummy\nrsc_ticket needs T: A\nrun A a";
const bare = parseXml(
  writeXml(cluster(LINES).root).replaceAll('"options', '"cib-bootstrap-options'),
);
const GRANTED = { id: "T", granted: "true", "last-granted": "5", owner: "7" };
const REVOKED = { ...GRANTED, granted: "false" };
const before = withLiveTickets(bare, [GRANTED]);
const bootsAfter = (...rebooted) =>
  ["a", "b"].map((node) => ({ node, bootId: rebooted.includes(node) ? "new" : "old" }));
const record = {
  services: runningServices(statusOf(before, NOW)),
  attributes: [],
  boots: bootsAfter(),
  tickets: { at: NOW, states: [GRANTED] },
};
const paused = pause(before, record);

const stop = (root) => withLiveTickets(storeTickets(root), []);
const restore = (root, boots = bootsAfter(), revoked = []) =>
  withSurvivingTickets(root, NOW + 60, record, { boots, revoked });
const says = (root, attributes) => withLiveTickets(root, [{ id: "T", ...attributes }]);
const revoke = (root) => says(root, { granted: "false" });
const expiring = (seconds) => ({ ...GRANTED, expires: `${NOW + seconds}` });

test("a granted ticket is no obstacle, and nothing of its copy remains", () => {
  expect(clusterObstacles(before, NOW, { groups: [], isWatched: false })).toEqual([]);
  expect(writeXml(resume(restore(stop(paused))))).toBe(writeXml(before));
});

test.each([
  ["the managers stop twice", () => restore(stop(stop(paused))), GRANTED],
  [
    "the change turns back after it was restored",
    () => restore(stop(restore(stop(paused)))),
    GRANTED,
  ],
  ["the pause is repeated", () => restore(pause(stop(paused), record)), GRANTED],
  ["one node reboots", () => restore(stop(paused), bootsAfter("b")), GRANTED],
  ["all nodes reboot", () => restore(stop(paused), bootsAfter("a", "b")), REVOKED],
  ["the old manager revokes it", () => restore(stop(says(paused, REVOKED))), REVOKED],
  ["it is revoked during the stop", () => restore(stop(revoke(storeTickets(paused)))), REVOKED],
  ["a node reports a later revocation", () => restore(stop(paused), bootsAfter(), ["T"]), REVOKED],
  [
    "it is granted again after that",
    () => restore(says(stop(paused), GRANTED), bootsAfter(), ["T"]),
    GRANTED,
  ],
  ["the new manager revokes it", () => restore(revoke(stop(paused))), REVOKED],
  ["the new manager revokes it, and stops", () => restore(stop(revoke(stop(paused)))), REVOKED],
  [
    "it is deleted after it was restored",
    () => restore(withLiveTickets(restore(stop(paused)), [])),
    undefined,
  ],
  ["it is deleted before the stop", () => restore(stop(withLiveTickets(paused, []))), undefined],
  [
    "the new manager puts it in standby",
    () => restore(says(stop(paused), { standby: "true" })),
    { ...GRANTED, standby: "true" },
  ],
  [
    "it expires",
    () => restore(stop(says(paused, expiring(60)))),
    { ...expiring(60), granted: "false" },
  ],
  ["it expires later", () => restore(stop(says(paused, expiring(61)))), expiring(61)],
  ["it was granted beyond its time", () => restore(stop(says(paused, expiring(-1)))), expiring(-1)],
  [
    "booth renews it",
    () => restore(says(stop(says(paused, expiring(9))), expiring(99))),
    expiring(99),
  ],
])("the ticket if %s", (_, play, expected) => {
  expect(liveTickets(play())[0]).toEqual(expected);
});

test("without tickets, or without a change under way, nothing is written", () => {
  const plain = pause(bare, record);
  expect(storeTickets(plain)).toBe(plain);
  expect(restore(plain)).toBe(plain);
  expect(storeTickets(before)).toBe(before);
});

test("a revocation does not keep the pause, so what needs the ticket stops", () => {
  const root = restore(revoke(stop(paused)));
  const intent = { goal: "quorate", isRecovery: false };
  expect(endObstacles(root, NOW, record, bootsAfter(), intent)).toEqual([]);
  expect(plannedChanges(resume(root), NOW)).toEqual(["stop A on a"]);
});

test.each([
  ["a revocation", before, revoke(before), [["T", false]]],
  ["a deletion", before, withLiveTickets(before, []), [["T", false]]],
  ["a first grant", bare, before, [["T", true]]],
  ["a standby of an unknown ticket", bare, says(bare, { standby: "true" }), []],
  ["the stored copy", paused, storeTickets(paused), []],
])("what the patchset of %s says about grants", (_, from, to, grants) => {
  expect(grantsIn(makePatchset(from, to))).toEqual(grants);
});
