import { expect, test } from "bun:test";
import { LinkOutages } from "../../../../lib/daemon/corosync/link-outages.ts";

test("the outages of a node end with its restart, like the pauses that could explain them", () => {
  const outages = new LinkOutages(() => 0);
  for (const nodeId of [2, 3]) for (const isUp of [false, true]) outages.changed(nodeId, 0, isUp);
  outages.restarted(2);
  const [[, { value }]] = outages.values();
  expect(JSON.parse(value).map(({ nodeId }) => nodeId)).toEqual([3]);
});
