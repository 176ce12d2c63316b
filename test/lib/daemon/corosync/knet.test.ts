/** knet on two loopback addresses. */
import { afterEach, expect, test } from "bun:test";
import { readConfig } from "../../../../lib/corosync/conf/config.ts";
import { openKnet } from "../../../../lib/daemon/corosync/knet.ts";
import type { Transport } from "../../../../lib/daemon/corosync/transport.ts";
import { sleepMs } from "../../../../lib/runtime/clock.ts";

const ADDRESSES = ["127.0.0.21", "127.0.0.22"];
const opened: Transport[] = [];
afterEach(() => {
  for (const transport of opened.splice(0)) transport.close();
});

const CONF = `totem {
  version: 2
  transport: knet
  interface {
    linknumber: 0
    mcastport: 15405
    knet_ping_interval: 10
    knet_ping_timeout: 200
  }
}
nodelist {
${ADDRESSES.map((address, i) => `  node {\n    ring0_addr: ${address}\n    nodeid: ${i + 1}\n  }\n`).join("")}}
`;

async function open(nodeId: number, text = CONF) {
  const { config, problems } = readConfig(text, "corosync.conf");
  if (config === undefined) throw new Error(JSON.stringify(problems));
  const received: string[] = [];
  const errors: Error[] = [];
  const localNode = {
    nodeId,
    address: ADDRESSES[nodeId - 1]!,
    interfaceName: "lo",
    netmask: "255.0.0.0",
    nodes: config.nodes,
    missing: [],
  };
  const transport = await openKnet(config, localNode, {
    onDatagram: (data) => {
      received.push(new TextDecoder().decode(data.subarray(0, 9)).trimEnd());
    },
    onError: (error) => {
      errors.push(error);
    },
    onPing: () => {},
    onKeyPrepared: () => {},
    log: () => {},
  });
  opened.push(transport);
  return { transport, received, errors };
}

async function until(isDone: () => boolean): Promise<void> {
  for (let tries = 0; tries < 400 && !isDone(); tries++) await sleepMs(10);
  expect(isDone()).toBe(true);
}

/** A ring's datagram begins with 9 bytes that knet does not read, then has the number of its target; 0 stands for all nodes. */
const datagram = (text: string) => new TextEncoder().encode(text.padEnd(9).padEnd(13, "\0"));

test("two nodes find each other's link, exchange datagrams and count them", async () => {
  const [one, two] = [await open(1), await open(2)];
  const isConnected = ({ transport }: typeof one, to: number) =>
    transport.linksOf(to)?.[0]?.connected === true;
  await until(() => isConnected(one, 2) && isConnected(two, 1));
  one.transport.send({ kind: "send", to: 2, data: datagram("to one") });
  await until(() => two.received.length > 0);
  two.transport.send({ kind: "send", to: "all", data: datagram("to all") });
  await until(() => one.received.length > 0);
  expect([one.received, two.received]).toEqual([["to all"], ["to one"]]);
  const counters = one.transport.statistics();
  expect(counters.get("knet.node2.link0.tx_data_packets")).toEqual({ type: "u64", value: 1n });
  expect(counters.get("knet.node2.link0.up_count")).toEqual({ type: "u32", value: 1 });
  expect([...one.errors, ...two.errors]).toEqual([]);
});

test("what a node sends to itself arrives, but only after the current step", async () => {
  const { transport, received } = await open(1);
  transport.send({ kind: "send", to: 1, data: datagram("token") });
  expect(received).toEqual([]);
  await until(() => received.length > 0);
  expect(received).toEqual(["token"]);
});

const LINKS = [0, 1, 2, 3, 4, 5, 6, 7];

test.each([
  ["passive", [0, 0, 0, 0, 0, 8, 0, 0]],
  ["active", [8, 8, 8, 8, 8, 8, 8, 8]],
  ["rr", [1, 1, 1, 1, 1, 1, 1, 1]],
])("link_mode and knet_link_priority choose among eight links: %s", async (mode, packets) => {
  const links = LINKS.map(
    (n) => `interface {\n${n % 2 ? "ringnumber" : "linknumber"}: ${n}\nmcastport: ${15410 + n}
      knet_ping_interval: 10\nknet_ping_timeout: 5000\nknet_link_priority: ${n === 5 ? 9 : 1}\n}\n`,
  );
  const nodes = ADDRESSES.map(
    (address, i) =>
      `node {\nnodeid: ${i + 1}\n${LINKS.map((n) => `ring${n}_addr: ${address}\n`).join("")}}\n`,
  );
  const text = `totem {\nversion: 2\nlink_mode: ${mode}\n${links.join("")}}\nnodelist {\n${nodes.join("")}}\n`;
  const [{ transport }] = [await open(1, text), await open(2, text)];
  await until(() => LINKS.every((n) => transport.linksOf(2)?.[n]?.connected));
  for (const _ of LINKS) transport.send({ kind: "send", to: 2, data: datagram("text") });
  const counters = transport.statistics();
  const sent = LINKS.map((n) => Number(counters.get(`knet.node2.link${n}.tx_data_packets`).value));
  expect(sent).toEqual(packets);
});
