import { expect, test } from "bun:test";
import { readSettings } from "../../../../lib/qdevice/client/settings.ts";

const KEYS = {
  "totem.cluster_name": "lab",
  "nodelist.node.0.nodeid": "7",
  "nodelist.node.0.quorum_votes": "3",
  "nodelist.node.10.nodeid": "6",
  "quorum.device.model": "net",
  "quorum.device.votes": "1",
  "quorum.device.net.host": "qnetd",
};

const read = (changes) =>
  readSettings(
    new Map(Object.entries({ ...KEYS, ...changes }).filter(([, value]) => value !== undefined)),
    6,
  );

test.each([
  ["quorum.device.model", undefined, "corosync.conf has no quorum.device.model"],
  ["totem.cluster_name", undefined, "corosync.conf has no totem.cluster_name"],
  ["nodelist.node.10.nodeid", "8", "node 6 is not in the nodelist"],
  ...[undefined, "0"].map((votes) => [
    "quorum.device.votes",
    votes,
    "50:50 split algorithm works only if quorum.device.votes configuration key is set to 1!",
  ]),
  ["quorum.device.heuristics.exec_a", "bin/true", "exec_a must begin with an absolute path"],
])("%s = %p is refused", (key, value, text) => {
  expect(read({ [key]: value })).toBe(text);
});

test("lms can have several votes", () => {
  expect(read({ "quorum.device.votes": "2", "quorum.device.net.algorithm": "lms" })).toMatchObject({
    nodeId: 6,
    clusterName: "lab",
    configured: [7, 6],
    device: { votes: 2, host: "qnetd" },
  });
});
