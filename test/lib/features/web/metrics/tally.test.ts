/** What counts as a failover in the metrics. */
import { expect, test } from "bun:test";
import { HistoryTally } from "../../../../../lib/features/web/metrics/tally.ts";

const plan = (cause) => ({ kind: "plan", at: 7, cause, steps: ["Move web ( a -> b )"] });
const members = (more) => ({ kind: "members", joined: [], left: [], lost: [], ...more });
const STOP = [plan("attribute shutdown of a"), plan("the last plan"), members({ left: ["a"] })];

test.each([
  ["a clean stop", STOP, undefined],
  ["the return after it", [...STOP, members({ joined: ["a"] }), plan("the last plan")], undefined],
  ["a failure after it", [...STOP, plan("monitor of web on b")], 7],
  ["a loss during it", [STOP[0], members({ lost: ["a"] }), plan("a gone")], 7],
])("the last failover after %s", (_, entries, at) => {
  const tally = new HistoryTally();
  tally.add(entries, true);
  expect(tally.lastFailoverAt).toBe(at);
});
