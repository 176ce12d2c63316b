import { describe, expect, test } from "bun:test";
import { canonicalIp } from "../../../../lib/base/ip-address.ts";
import { readConfig } from "../../../../lib/corosync/conf/config.ts";
import { findLocalNode } from "../../../../lib/corosync/local-node.ts";

const conf = (transport: string, one: string, two: string, more = "", ids = true) =>
  readConfig(
    `totem {
  version: 2
  transport: ${transport}
  ${more}
}
nodelist {
  node {
    ring0_addr: ${one}
    ${ids ? "nodeid: 1" : ""}
  }
  node {
    ring0_addr: ${two}
    ${ids ? "nodeid: 2" : ""}
  }
}
quorum {
  provider: corosync_votequorum
}
`,
    "corosync.conf",
  );
const problems = (...words: Parameters<typeof conf>) =>
  conf(...words).problems.map((problem) => `${problem.line}: ${problem.text}`);

describe("IPv6 in corosync.conf", () => {
  test("works with every transport; udp needs ip_version", () => {
    expect(problems("udpu", "fd77::1", "fd77::2")).toEqual([]);
    expect(problems("knet", "fd77::1", "fd77::2")).toEqual([]);
    expect(problems("udp", "fd77::1", "fd77::2", "ip_version: ipv6")).toEqual([]);
    expect(conf("udp", "10.0.0.1", "10.0.0.2").config?.totem.ip_version).toBe("ipv4");
    expect(conf("knet", "fd77::1", "fd77::2").config?.totem.ip_version).toBe("ipv6-4");
  });

  test.each([
    ["knet", "fe80::1%eth0", "fe80::2%bond0.7", ""],
    ["udpu", "fe80::1", "fe80::2", ""],
    ["udp", "fe80::1%eth0", "fe80::2%eth0", "is not an ipv4 address"],
    ["knet", "fe80::1%eth0", "10.0.0.2", "different IP families"],
    ["knet", "fe80::1%eth0", "fe80::1%eth1", "fe80::1 is already used"],
    ["knet", "fe80::1%", "fe80::2", "must be an IP address"],
    ["knet", "fd77::1%eth0", "fd77::2", "must be an IP address"],
  ])("%s with %s and %s: %p", (transport, one, two, problem) => {
    expect(problems(transport, one, two)[0]).toEqual(
      problem ? expect.stringContaining(problem) : undefined,
    );
  });

  test.each([
    ["%eth0", 2],
    ["%eth1", undefined],
  ])(
    "with the zone %s, a host that has fe80::1 on a bridge and fe80::2 on eth0 is node %p",
    (zone, id) => {
      const { config } = conf("knet", `fe80::1${zone}`, `fe80::2${zone}`);
      const own = [
        { interfaceName: "docker0", address: "fe80::1" },
        { interfaceName: "eth0", address: "fe80::2" },
      ];
      expect(findLocalNode(config, own, canonicalIp, () => false).nodeId).toBe(id);
    },
  );

  test.each([
    ["fe80::", "docker0", "fe80::1"],
    ["fe80::%eth0", "eth0", "fe80::2%eth0"],
    ["fe80::2", "eth0", "fe80::2"],
    ["fe80::%eth1", undefined, undefined],
  ])("bindnetaddr %s chooses %p", (bind, interfaceName, address) => {
    const totem = `version: 2\nnodeid: 1\nip_version: ipv6\ninterface {\nbindnetaddr: ${bind}\n}`;
    const { config } = readConfig(`totem {\n${totem}\n}\n`, "corosync.conf");
    const own = [
      { interfaceName: "docker0", address: "fe80::1", netmask: "ffff:ffff:ffff:ffff::" },
      { interfaceName: "eth0", address: "fe80::2", netmask: "ffff:ffff:ffff:ffff::" },
    ];
    const found = findLocalNode(config, own, canonicalIp, () => false);
    expect([found.interfaceName, found.address]).toEqual([interfaceName, address]);
  });

  test("is refused with the line where it cannot work", () => {
    expect(problems("udp", "fd77::1", "fd77::2")[0]).toBe(
      "7: ring0_addr fd77::1 is not an ipv4 address, as totem.ip_version requires",
    );
    expect(problems("knet", "fd77::1", "10.0.0.2")).toEqual([
      "11: Nodes for link 0 have different IP families (compared fd77::1 with 10.0.0.2)",
    ]);
    expect(problems("udpu", "fd77::1", "fd77::2", "", false)[0]).toBe(
      "7: ring0_addr fd77::1: a node with an IPv6 address needs a nodeid",
    );
    expect(problems("udp", "10.0.0.1", "10.0.0.2", "ip_version: ipv6-4")).toEqual([]);
  });
});

test("system: scheduling class, priority and control group", () => {
  const read = (system: string) =>
    readConfig(
      `totem {\n  version: 2\n  interface {\n    bindnetaddr: 10.0.0.0\n  }\n}\nsystem {\n  ${system}\n}\n`,
      "corosync.conf",
    );
  expect(read("sched_rr: yes").config?.system).toMatchObject({
    sched_rr: true,
    priority: undefined,
    move_to_root_cgroup: "auto",
  });
  expect(
    read("sched_rr: no\n  priority: -5\n  move_to_root_cgroup: no").config?.system,
  ).toMatchObject({
    sched_rr: false,
    priority: -5,
    move_to_root_cgroup: "no",
  });
  expect(read("priority: high").problems[0]?.text ?? "").toContain("max, min or a whole number");
  expect(read("priority: high").config).toBeUndefined();
});
