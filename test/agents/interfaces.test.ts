/** Which interface an address belongs on, whether that reaches the clients, and what its owner needs. */
import { describe, expect, test } from "bun:test";
import { HostInterfaces } from "../../agents/ocf/network/interfaces.ts";
import { carrierProblem, forgetInterfaces } from "../../agents/ocf/quorate/carrier.ts";
import Fitness from "../../agents/ocf/quorate/Fitness.ts";
import { runSteps, waitOn } from "../../agents/ocf/quorate/steps.ts";
import { NetworkLinks } from "../../lib/base/network-links.ts";
import { ignoresCarrier, lackingInNetworkd } from "../../lib/host/network-owners.ts";
import { hostLinks } from "../../lib/runtime/ffi/links.ts";
import { fakeCall } from "./fake-call.ts";

const IP = "192.0.2.200";
const link = (name, more = {}) => ({ name, isUp: true, hasCarrier: true, ...more });
const unplugged = { hasCarrier: false };
const port = (name, more = {}) => link(name, { master: "br0", ...more });
const BRIDGE = [
  link("br0", { kind: "bridge" }),
  port("vnet0", { kind: "tun" }),
  port("veth1", { kind: "veth" }),
  port("vif1.0"),
];
const BOND = [port("bond0", { kind: "bond" }), link("eth1", { master: "bond0", ...unplugged })];

test("the kernel lists its loopback interface", () => {
  expect(hostLinks().named("lo")).toMatchObject({
    kind: undefined,
    master: undefined,
    isBlocked: false,
  });
});

test.each([
  ["only guests", [], undefined],
  ["a cable", [port("eth1")], undefined],
  ["a pulled cable", [port("eth1", unplugged)], "eth1 has no carrier"],
  ["one of two cables pulled", [port("eth1", unplugged), port("eth2")], undefined],
  ["a port that still learns", [port("eth1", { isBlocked: true })], "eth1 does not forward"],
  [
    "the pulled cable of a container",
    [port("eth1", { kind: "veth", ...unplugged })],
    "eth1 has no carrier",
  ],
  [
    "a tunnel beside a pulled cable",
    [port("eth1", unplugged), port("vx", { kind: "vxlan" })],
    "eth1 has no carrier",
  ],
  ["a bond that does not watch its ports", BOND, "bond0 is cut off: eth1 has no carrier"],
  ["a bond with one good port", [...BOND, link("eth2", { master: "bond0" })], undefined],
])("a VLAN on a bridge with %s", (_, more, why) => {
  const links = new NetworkLinks([link("v5", { kind: "vlan", parent: "br0" }), ...BRIDGE, ...more]);
  expect(links.whyCutOff("v5")).toBe(why && `v5 is cut off: br0 is cut off: ${why}`);
});

/** Addresses are "NIC IP/PREFIX", and routes "NIC PREFIX". */
function host({ addresses = [], routes = [], links = [], memory = {} }) {
  const usual = [
    link("eth0"),
    link("eth1", { alternativeNames: ["enp0s18"] }),
    link("wg0", { hasNoNeighbours: true }),
  ];
  return new HostInterfaces({
    addresses: addresses.map((text) => {
      const [nic, address, prefix] = text.split(/[ /]/);
      return { nic, address, prefix: Number(prefix), family: address.includes(":") ? 6 : 4 };
    }),
    links: () => new NetworkLinks([...usual, ...links]),
    routesTo: () =>
      routes
        .map((text) => text.split(" "))
        .map(([nic, prefix]) => ({ nic, prefix: Number(prefix) })),
    recall: () => memory,
  });
}

describe("the interface of an address", () => {
  const memory = { place: { nic: "eth1", prefix: 24 } };
  test.each([
    [
      "a VPN's route beside a link that is down",
      { addresses: ["eth1 192.0.2.6/24"], routes: ["wg0 16"] },
      "eth1",
    ],
    ["only a VPN's route", { addresses: ["wg0 10.9.0.6/32"], routes: ["wg0 16"] }, undefined],
    [
      "a tunnel's route around its own address",
      { addresses: ["wg0 192.0.2.6/32"], routes: ["wg0 24"] },
      "wg0",
    ],
    [
      "such a route, and a remembered interface",
      { addresses: ["wg0 192.0.2.6/32"], routes: ["wg0 24"], memory },
      undefined,
    ],
    ["a tunnel's own network", { addresses: ["wg0 192.0.2.6/24"], routes: ["wg0 24"] }, "wg0"],
    [
      "a wider network than the remembered one",
      { addresses: ["eth0 192.0.0.6/16"], memory },
      undefined,
    ],
    ["the same network on another interface", { addresses: ["eth0 192.0.2.6/24"], memory }, "eth0"],
    [
      "a bridge around the remembered interface",
      { addresses: ["br0 192.0.2.6/23"], links: [port("eth1")], memory },
      "br0",
    ],
    [
      "the address already in place",
      { addresses: [`lo ${IP}/32`, `eth1 ${IP}/32`], routes: ["eth0 24"] },
      "eth1",
    ],
  ])("with %s", (_, state, nic) => {
    expect(host(state).interfaceOf(IP)).toBe(nic);
  });

  test("an alternative name stands for the real one", () => {
    const interfaces = host({ addresses: [`eth1 ${IP}/24`] });
    expect(interfaces.find(IP, "enp0s18")?.nic).toBe("eth1");
    expect(interfaces.placeOf({ ip: "192.0.2.9", nic: "enp0s18" })).toMatchObject({
      nic: "eth1",
      prefix: 24,
    });
  });

  test("a bridge that has lost its only outer port is cut off", () => {
    const interfaces = host({ links: BRIDGE, memory: { hadOuterPort: true } });
    expect(interfaces.whyCutOff("br0")).toBe("br0 has no port that leads outside");
  });
});

const hadOwn = { first: { ip: "192.0.2.6", isOwn: true } };
test.each([
  ["no address by design", {}, undefined],
  [
    "its address but no carrier",
    { addresses: ["eth1 192.0.2.6/24"], links: [link("eth1", unplugged)] },
    undefined,
  ],
  [
    "neither address nor carrier",
    { addresses: ["eth1 fe80::1/64"], links: [link("eth1", unplugged)] },
    "eth1 has no carrier",
  ],
  [
    "a lease that has ended",
    { addresses: ["eth1 fd00::6/64"], memory: hadOwn },
    "eth1 has lost its own address 192.0.2.6",
  ],
  [
    "its only IPv6 address gone",
    { memory: { first: { ip: "fd00::6", isOwn: true } } },
    "eth1 has lost its own address fd00::6",
  ],
  ["a new lease", { addresses: ["eth1 192.0.2.7/24"], memory: hadOwn }, undefined],
])("whether an interface with %s is given up", (_, state, why) => {
  expect(host(state).whyGivenUp("eth1")).toBe(why);
});

/** Returns the carrier check's last problem. It looks every ten seconds; "stop" restarts it. */
function lastProblem(parameters, ...looks) {
  const files = new Map();
  let problem: string | undefined;
  for (const [at, look] of looks.entries()) {
    const rows = (look === "stop" ? [] : look).map((text) => {
      const [ifname, local, prefix] = text.split(/[ /]/);
      return { ifname, addr_info: [{ family: "inet", local, prefixlen: Number(prefix) }] };
    });
    const runSync = (argv) => ({
      exit: 0,
      stderr: "",
      stdout: JSON.stringify(argv.includes("route") ? [] : rows),
    });
    const call = { ...fakeCall(Fitness, "monitor", parameters, runSync).call, runSync };
    const node = {
      readState: (path) => files.get(path),
      writeState: (path, text) => files.set(path, text),
      links: () => new NetworkLinks([link("eth0"), link("eth1")]),
      uptimeMs: () => at * 10_000,
      addressParameters: () => waitOn((done) => done([IP, "eth1"])),
    };
    if (look === "stop") forgetInterfaces(call, node);
    else
      runSteps(
        carrierProblem(call, node),
        (found) => {
          problem = found?.text;
        },
        (error) => {
          throw error;
        },
      );
  }
  return problem;
}

describe("the memory of the carrier check", () => {
  const [OWN, WIDE, NARROW] = ["eth1 192.0.2.6/24", "eth0 192.0.0.6/16", "eth0 192.0.2.129/25"];
  const [found, named] = [{ addresses: IP }, { interfaces: "eth1" }];

  test("a wider network stands in only after a restart, which the cause names", () => {
    expect(lastProblem(found, [OWN, WIDE], [WIDE])).toEndWith("a restart of vip would choose eth0");
    expect(lastProblem(found, [OWN, WIDE], [WIDE], "stop", [WIDE])).toBeUndefined();
  });

  test("a narrower network that has come and gone leaves no trace", () => {
    expect(lastProblem(found, [OWN], [OWN, NARROW], [OWN])).toBeUndefined();
  });

  test("the host's own address is still missed after a standby", () => {
    expect(lastProblem(named, [OWN], "stop", [])).toBe("eth1 has lost its own address 192.0.2.6");
  });

  test("neither the cluster's address nor a passing one is taken for the host's", () => {
    expect(lastProblem(named, [`eth1 ${IP}/24`], [])).toBeUndefined();
    expect(lastProblem(named, [], [OWN], [])).toBeUndefined();
  });
});

test.each([
  ["[main]\n# ignore-carrier=*", false],
  ["[main]\nignore-carrier=*", true],
  ["[main]\nignore-carrier=eth0", false],
  ["[main]\nignore-carrier=*,except:interface-name:eth1", false],
  ["[main]\n[device-a]\nmatch-device=interface-name:eth*\nignore-carrier=yes", true],
  ["[main]\nignore-carrier=*\n[device]\nignore-carrier=no", false],
  ["[device]\nignore-carrier=no\n[device-a]\nmatch-device=eth1\nignore-carrier=yes", true],
  ["[device]\nignore-carrier=yes\n[device-a]\nmatch-device=eth1\nignore-carrier=no", false],
  ["[main]\nignore-carrier=type:infiniband", false],
  ["[main]\nignore-carrier=type:ethernet", true],
  ["[main]\nignore-carrier=*,except:type:ethernet", false],
  ["[main]\nignore-carrier=mac:52:54:00:00:00:0A", true],
  ["[main]\nignore-carrier=mac:52:54:00:00:00:0B", false],
])("NetworkManager with %j ignores the carrier: %p", (text, expected) => {
  expect(ignoresCarrier(text, "eth1", ["type:ethernet", "mac:52:54:00:00:00:0a"])).toBe(expected);
});

test.each([
  [
    "#KeepConfiguration=yes\nIgnoreCarrierLoss=3s",
    ["KeepConfiguration=static", "IgnoreCarrierLoss=yes"],
  ],
  ["KeepConfiguration=yes\nConfigureWithoutCarrier = true", []],
  [
    "KeepConfiguration=static\nIgnoreCarrierLoss=yes\nKeepConfiguration=dhcp",
    ["KeepConfiguration=static"],
  ],
])("networkd with %j lacks %j", (text, expected) => {
  expect(lackingInNetworkd(text, [{ isPutBack: false }])).toEqual(expected);
});

test("networkd keeps an address with a lifetime only if it keeps all, which a service does not need", () => {
  const lacking = (isPutBack) =>
    lackingInNetworkd("KeepConfiguration=static\nIgnoreCarrierLoss=yes", [
      { isPutBack, hasLifetime: true },
    ]);
  expect([lacking(false), lacking(true)]).toEqual([["KeepConfiguration=yes"], []]);
});

const switchPort = (name, more = {}) => link(name, { master: "ovs-system", ...more });
const SWITCH = [
  link("ovs-system", { kind: "openvswitch", isUp: false, hasCarrier: false }),
  link("ovs", { kind: "openvswitch", alternativeNames: ["clients"] }),
  switchPort("vnet0", { kind: "tun" }),
  link("ovs.5", { kind: "vlan", parent: "ovs", master: "br0" }),
  link("br0", { kind: "bridge" }),
];
const SECOND_SWITCH = link("ovs2", { kind: "openvswitch" });
const PULLED = switchPort("eth1", unplugged);
const SPARE = switchPort("eth3", { ...unplugged, neverHadCarrier: true });
const TUNNEL = switchPort("vxlan_sys_4789", { kind: "vxlan" });
const PATCH = [
  switchPort("near", { kind: "veth", parent: "far" }),
  link("far", { kind: "veth", parent: "near", master: "br1" }),
  link("br1", { kind: "bridge" }),
];

test.each([
  ["only guests", [], false, false],
  ["a cable", [switchPort("eth1")], false, false],
  ["a pulled cable", [PULLED], true, false],
  ["one of two cables pulled", [PULLED, switchPort("eth2")], false, false],
  ["a spare port beside what may be the tap of a VPN", [SPARE], false, true],
  ["a spare port beside a pulled cable", [PULLED, SPARE], true, false],
  ["a tunnel beside a pulled cable", [PULLED, TUNNEL], false, true],
  [
    "a veth to a bridge with a cable",
    [PULLED, ...PATCH, link("eth2", { master: "br1" })],
    false,
    true,
  ],
  [
    "a veth to a bridge with a guest",
    [PULLED, ...PATCH, link("tap1", { kind: "tun", master: "br1" })],
    true,
    false,
  ],
  ["two bridges and a pulled cable", [SECOND_SWITCH, PULLED], true, false],
  ["two bridges and two cables", [SECOND_SWITCH, PULLED, switchPort("eth2")], false, true],
  [
    "two bridges, a spare port and a cable",
    [SECOND_SWITCH, SPARE, switchPort("eth2")],
    false,
    true,
  ],
  ["two bridges and a tunnel", [SECOND_SWITCH, PULLED, TUNNEL], false, true],
  [
    "a VLAN of one bridge as the port of another",
    [SECOND_SWITCH, PULLED, switchPort("ovs.6", { kind: "vlan", parent: "ovs" })],
    true,
    false,
  ],
])("Open vSwitch with %s, also below a VLAN and a bridge", (_, more, isCutOff, isHidden) => {
  const links = new NetworkLinks([...SWITCH, ...more]);
  expect(links.whyCutOff("ovs")).toBe(isCutOff ? "ovs is cut off: eth1 has no carrier" : undefined);
  for (const name of ["ovs", "ovs.5", "br0"]) {
    expect([links.whyCutOff(name) !== undefined, links.isCableHidden(name)]).toEqual([
      isCutOff,
      isHidden,
    ]);
  }
  expect(links.isCableHidden("eth1")).toBe(false);
});

test("Open vSwitch is cut off if no port has a carrier, even if its cable never had one", () => {
  const links = new NetworkLinks([...SWITCH.slice(0, 2), SPARE]);
  expect(links.whyCutOff("ovs")).toBe("ovs is cut off: eth3 has no carrier");
  // Otherwise the carrier check would miss that port as soon as a tap comes up.
  expect(links.outerPorts("ovs")).toEqual([]);
});

test("Open vSwitch hides each cable if it runs without the kernel's module", () => {
  const own = [link("eth1"), link("ovs", { kind: "tun" })];
  const links = new NetworkLinks([...own, link("ovs-netdev", { kind: "tun" })]);
  expect(["ovs", "eth1"].map((name) => links.isCableHidden(name))).toEqual([true, false]);
  expect(new NetworkLinks(own).isCableHidden("ovs")).toBe(false);
});
