import { describe, expect, test } from "bun:test";
import { isRejection } from "../../../lib/base/error.ts";
import { isIpv4 } from "../../../lib/base/ip-address.ts";
import { addressOfAutomaticId, automaticNodeId } from "../../../lib/corosync/conf/node-ids.ts";
import {
  findLocalNode,
  isTemporary,
  type LocalAddress,
  ringAddress,
} from "../../../lib/corosync/local-node.ts";
import { configOf, LEGACY_CONF } from "./simulated-cluster.ts";

const address = (interfaceName: string, ip: string, netmask = "255.255.255.0"): LocalAddress => ({
  interfaceName,
  address: ip,
  netmask,
  loopback: interfaceName === "lo",
});
const LO = address("lo", "127.0.0.1", "255.0.0.0");
const resolve = (name: string) => (isIpv4(name) ? name : undefined);
const never = () => false;

function find(
  bind: string,
  addresses: readonly LocalAddress[],
  used = never as (id: number) => boolean,
) {
  const config = configOf(LEGACY_CONF.replace("10.0.0.0", bind));
  return findLocalNode(config, addresses, resolve, used);
}

describe("bindnetaddr", () => {
  test("names a network: its interface is chosen, and the node id is derived from the address", () => {
    const found = find("172.25.12.0", [
      LO,
      address("eth0", "10.1.1.1"),
      address("eth1", "172.25.12.6"),
    ]);
    expect(found).toMatchObject({
      interfaceName: "eth1",
      address: "172.25.12.6",
      nodeId: 0xac190c06,
    });
  });

  test("an exact address takes precedence over others in its network", () => {
    const found = find("10.0.0.7", [address("eth0", "10.0.0.6"), address("eth0", "10.0.0.7")]);
    expect(found).toMatchObject({ address: "10.0.0.7" });
  });

  test("a virtual address in the same network is not mistaken for the node's own", () => {
    const addresses = [address("eth0", "10.0.0.200"), address("eth0", "10.0.0.6")];
    const used = (id: number) => id === automaticNodeId("10.0.0.6", false);
    expect(find("10.0.0.0", addresses, used)).toMatchObject({ address: "10.0.0.6" });
  });

  test("without a match nothing is chosen, not even loopback; the message lists the interfaces", () => {
    const refused = find("10.9.9.0", [LO, address("eth0", "10.1.1.1")]);
    expect(isRejection(refused)).toBeTrue();
    expect(refused).toMatchObject({
      text: expect.stringMatching(/conf:5: no interface .* eth0 10.1.1.1\/255.255.255.0/),
    });
    expect(isRejection(find("127.0.0.0", [LO]))).toBeTrue();
  });
});

const NODELIST = `totem {
  version: 2
  transport: udpu
}
nodelist {
  node {
    nodeid: 6
    ring0_addr: 10.0.0.6
  }
  node {
    nodeid: 7
    ring0_addr: other
  }
}
quorum {
  provider: corosync_votequorum
}
`;

describe("a nodelist", () => {
  const names = (name: string) => (name === "other" ? "10.0.0.7" : resolve(name));

  test("identifies the local node, and its names are resolved", () => {
    const found = findLocalNode(
      configOf(NODELIST),
      [LO, address("eth0", "10.0.0.7")],
      names,
      never,
    );
    expect(found).toMatchObject({ nodeId: 7, address: "10.0.0.7" });
    expect(isRejection(found) ? [] : found.nodes.map((n) => n.address)).toEqual([
      "10.0.0.6",
      "10.0.0.7",
    ]);
  });

  test("without the local node is refused for now, because its address may still appear", () => {
    const alone = findLocalNode(
      configOf(NODELIST),
      [LO, address("eth0", "10.0.0.9")],
      names,
      never,
    );
    expect(alone).toMatchObject({ code: "no-interface" });
    expect(isRejection(alone) && isTemporary(alone)).toBeTrue();
  });

  test("can contain a name that cannot be resolved: it is reported, and the ring starts without that node", () => {
    const found = findLocalNode(configOf(NODELIST), [address("eth0", "10.0.0.6")], resolve, never);
    expect(found).toMatchObject({ nodeId: 6, nodes: [{ nodeId: 6 }, { nodeId: 7 }] });
    if (isRejection(found)) throw new Error(found.text);
    expect(found.nodes.map((node) => node.links[0])).toEqual(["10.0.0.6", undefined]);
    expect(found.missing).toEqual([expect.stringContaining(":10: ring0_addr other has no ")]);
  });

  test("without node ids needs an address for every name; an IPv6 address without an id is a permanent error", () => {
    const without = configOf(NODELIST.replaceAll(/ {4}nodeid.*\n/g, ""));
    const unknown = findLocalNode(without, [address("eth0", "10.0.0.6")], resolve, never);
    expect(unknown).toMatchObject({ code: "unresolved" });
    expect(isRejection(unknown) && isTemporary(unknown)).toBeTrue();
    const six = (name: string) => (name === "other" ? "fd00::7" : resolve(name));
    const mistake = findLocalNode(without, [address("eth0", "10.0.0.6")], six, never);
    expect(mistake).toMatchObject({ code: "no-node-id" });
    expect(isRejection(mistake) && isTemporary(mistake)).toBeFalse();
  });

  test("identifies the local node by any of knet's links, because the first interface may come up late", () => {
    const text = NODELIST.replace("udpu", "knet").replaceAll(
      /ring0_addr: (.*)/g,
      "ring0_addr: $1\n    ring1_addr: $1.second",
    );
    const both = (name: string) =>
      name.endsWith(".second")
        ? (names(name.slice(0, -7)) ?? "").replace("10.0.0", "10.0.1")
        : names(name);
    const found = findLocalNode(configOf(text), [LO, address("eth1", "10.0.1.7")], both, never);
    expect(found).toMatchObject({ nodeId: 7, address: "10.0.0.7" });
  });
});

test("a host name that also resolves to 127.0.1.1 means the real address", () => {
  expect(ringAddress(["127.0.1.1", "172.25.12.6"])).toBe("172.25.12.6");
  expect(ringAddress(["::1", "2001:db8::6"])).toBe("2001:db8::6");
  expect(ringAddress(["127.0.1.1"])).toBe("127.0.1.1");
  expect(ringAddress([])).toBeUndefined();
});

test("automatic node ids are derived from addresses, and can be converted back", () => {
  expect(automaticNodeId("172.25.12.6", false)).toBe(2887322630);
  expect(automaticNodeId("172.25.12.6", true)).toBe(2887322630 - 2 ** 31);
  expect(addressOfAutomaticId(2887322630)).toBe("172.25.12.6");
});
