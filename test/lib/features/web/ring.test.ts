/** Tests what the page says about the networks of the ring. */

import { expect, test } from "bun:test";
import type { PeerLink, RingNode } from "../../../../lib/features/web/nodes/schemas.ts";
import { ringNetworks } from "../../../../lib/features/web/ring.ts";

const link = (number: number, latencyMs?: number): PeerLink => ({
  number,
  isConnected: latencyMs !== undefined,
  address: `10.0.${number}.1`,
  recentMs: [],
  ...(latencyMs === undefined ? {} : { latencyMs }),
});
const node = (id: number, links: readonly PeerLink[], isMember = true): RingNode => ({
  id,
  name: `node${id}`,
  isMember,
  isLocal: links.length === 0,
  votes: 1,
  links,
});

test("a network is as fast as its slowest link", () => {
  const nodes = [node(1, []), node(2, [link(0, 0.2)]), node(3, [link(0, 0.9)])];
  expect(ringNetworks({ nodes })).toEqual([
    { number: 0, address: "10.0.0.1", isGood: true, latencyMs: 0.9 },
  ]);
});

test("one broken link to a member makes a network bad", () => {
  const nodes = [node(1, []), node(2, [link(0, 0.2), link(1)]), node(3, [link(0, 1), link(1, 1)])];
  expect(ringNetworks({ nodes }).map(({ isGood }) => isGood)).toEqual([true, false]);
});

test("links to a node that is off say nothing about the network", () => {
  const nodes = [node(1, []), node(2, [link(0, 0.2)]), node(3, [link(0)], false)];
  expect(ringNetworks({ nodes }).map(({ isGood }) => isGood)).toEqual([true]);
});
