/** corosync-qdevice as a client of a real vote counter. */
import { expect, test } from "bun:test";
import { CorosyncLink } from "../../../../../lib/qdevice/client/system/corosync-link.ts";
import { encodeCmapRequest } from "../../../../../lib/wire/ipc/services-cmap.ts";
import { NodeInfoFlag } from "../../../../../lib/wire/votequorum.ts";
import { memoryIpc } from "../../../client/memory-ipc.ts";
import { DEVICE, VotingNode } from "../../../corosync/quorum/voting-node.ts";
import { cmapOf, nodelist, voteServices } from "../../../tools/corosync/ring-services.ts";

async function follow(masterWins = false) {
  const node = new VotingNode({ device: DEVICE })
    .form(2, 3)
    .form(2)
    .hear(2, { flags: NodeInfoFlag.leaving });
  const cmap = cmapOf({
    ...nodelist(1, 2),
    "totem.cluster_name": "lab",
    "quorum.device.model": "net",
    "quorum.device.votes": 1,
    "quorum.device.net.host": "qnetd",
  });
  const ipc = memoryIpc({ ...voteServices(node), cmap });
  const connections = {
    cmap: await ipc.connect("cmap"),
    votequorum: await ipc.connect("votequorum"),
  };
  const link = await CorosyncLink.open(
    { connect: async (name) => connections[name] },
    { deviceName: "arbiter", masterWins },
  );
  const heard = [];
  const hear = (event = "ended") => heard.push(event);
  await link.follow(hear, hear, hear);
  return { node, link, heard, cmap, connections };
}

test.each([true, false])(
  "the device registers with master wins %p, votes and withdraws",
  async (isMaster) => {
    const { node, link } = await follow(isMaster);
    for (const votes of [1, 0]) {
      await link.poll(votes === 1, node.ringId);
      await link.poll(true, { rep: 1, seq: 0 });
      expect(node.counter.device).toMatchObject({ name: "arbiter", isMaster, votes });
    }
    await link.unregister();
    expect(node.info().flags).toBe(0);
  },
);

test("it hears of the ring, of the nodes without itself, and of the end of corosync", async () => {
  const { node, heard, connections } = await follow();
  connections.votequorum.onClose();
  const nodes = [
    { nodeId: 2, state: "leaving" },
    { nodeId: 3, state: "dead" },
    { nodeId: 1, state: "member" },
  ];
  expect(heard).toEqual([
    { kind: "ring", ringId: node.ringId, members: [1, 2] },
    { kind: "ring-quorum", quorate: false, nodes },
    "ended",
  ]);
});

test.each([
  [1, "new", []],
  [
    0,
    "new",
    [{ kind: "configure", settings: { nodeId: 1, clusterName: "new", configured: [1, 2] } }],
  ],
  [0, "", ["corosync.conf has no totem.cluster_name"]],
])("reload_in_progress becomes %d with the cluster name %p", async (progress, name, news) => {
  const { heard, cmap, connections } = await follow();
  const set = (key, type, value) => encodeCmapRequest({ op: "set", key, value: { type, value } });
  cmap(set("totem.cluster_name", "string", name));
  await connections.cmap.request(set("config.reload_in_progress", "u8", progress));
  await new Promise(setImmediate);
  expect(heard.slice(2)).toMatchObject(news);
});
