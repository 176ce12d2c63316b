import { describe, expect, test } from "bun:test";
import { readConfig } from "../../../../../lib/corosync/conf/config.ts";
import { newClusterConfiguration } from "../../../../../lib/corosync/conf/new-cluster.ts";
import { ringNetworks } from "../../../../../lib/features/join/command/networks.ts";
import { withNewHost, withoutHost } from "../../../../../lib/features/join/command/node-changes.ts";

const path = "corosync.conf";
const first = { name: "server6", addresses: ["10.0.0.6", "10.1.0.6"] };
const file = { path, text: newClusterConfiguration("web", first) };
const netmask = "255.255.255.0";
const request = (number: number) => ({
  name: `server${number}`,
  networks: ["192.168.0", "10.1.0", "10.0.0"].map((net) => ({
    address: `${net}.${number}`,
    netmask,
  })),
});
const quorumOf = (text: string) => readConfig(text, path).config?.quorum;

describe("a new host", () => {
  const two = withNewHost(file, "server6", request(7));

  test("gets an address in the network of each link, and the next id", () => {
    const node = readConfig(two, path).config?.nodes[1];
    expect(node).toMatchObject({ name: "server7", nodeId: 2 });
    expect(node?.links.slice(0, 2)).toEqual(["10.0.0.7", "10.1.0.7"]);
  });

  test("raises the version of the configuration", () => {
    expect(readConfig(two, path).config?.totem.config_version).toBe(2n);
  });

  test("is refused if it cannot use every link, or its name is taken", () => {
    const one = { ...request(7), networks: [{ address: "10.0.0.7", netmask }] };
    expect(() => withNewHost(file, "server6", one)).toThrow(
      "no address in the network of 10.1.0.6",
    );
    expect(() => withNewHost(file, "server6", request(6))).toThrow("already has a node server6");
    const chosen = { ...request(7), chosen: ["10.0.0.7"] };
    expect(() => withNewHost(file, "server6", chosen)).toThrow("needs as many addresses");
  });

  test("cannot write anything else into the file", () => {
    const name = "x\n}\nquorum {\n expected_votes: 1";
    expect(() => withNewHost(file, "server6", { ...request(7), name })).toThrow(
      "cannot be the name",
    );
    const chosen = ["10.0.0.7", "10.1.0.7\n    quorum_votes: 9"];
    expect(() => withNewHost(file, "server6", { ...request(7), chosen })).toThrow(
      "not an IP address",
    );
  });
});

test("exactly two nodes have the quorum rule for two", () => {
  const two = withNewHost(file, "server6", request(7));
  const three = withNewHost({ path, text: two }, "server6", request(8));
  const again = withoutHost({ path, text: three }, "server6");
  const rules = [file.text, two, three, again].map((text) => quorumOf(text)?.two_node);
  expect(rules).toEqual([false, true, false, true]);
});

test("the ring uses one address of each network that other hosts can reach", () => {
  const address = (interfaceName: string, text: string) => ({
    interfaceName,
    address: text,
    loopback: interfaceName === "lo",
    netmask: text.includes(":") ? "ffff:ffff:ffff:ffff::" : netmask,
  });
  const found = [
    address("lo", "127.0.0.1"),
    address("eth0", "10.0.0.6"),
    address("eth0", "10.0.0.100"),
    address("docker0", "172.17.0.1"),
    address("eth1", "10.1.0.6"),
    address("eth0", "fd00::6"),
  ];
  expect(ringNetworks(found).map((one) => one.address)).toEqual(["10.0.0.6", "10.1.0.6"]);
  expect(ringNetworks([address("eth0", "fd00::6")]).map((one) => one.address)).toEqual(["fd00::6"]);
});

test.each([
  ["eth0=10.0.0.6 eth0=10.1.0.6", ["10.0.0.6"]],
  ["eth0=10.0.0.6 eth1=10.0.0.7", ["10.0.0.6"]],
  ["eth0=fe80::6", []],
  [
    [..."012345678"].map((at) => `eth${at}=10.${at}.0.6`).join(" "),
    [..."01234567"].map((at) => `10.${at}.0.6`),
  ],
])("of %s, the ring uses %j", (text, expected) => {
  const found = text
    .split(" ")
    .map((one) => one.split("="))
    .map(([interfaceName, address]) => ({ interfaceName, address, netmask }));
  expect(ringNetworks(found).map(({ address }) => address)).toEqual(expected);
});

test("a new host follows the networks of the member that it asks, and the numbers of the links", () => {
  const gap = { path, text: file.text.replace("ring1", "ring2") };
  const text = withNewHost(gap, "server6", { ...request(7), chosen: ["192.168.0.7", "10.1.0.7"] });
  const { nodes } = readConfig(withNewHost({ path, text }, "server7", request(8)), path).config;
  expect(nodes[2].links.slice(0, 3)).toEqual(["192.168.0.8", undefined, "10.1.0.8"]);
});
