/** When `quorate service` changes a running cluster, and what it then reports (docs/reference/services.md). */
import { describe, expect, test } from "bun:test";
import { DEVICE } from "../../../../sim/scenes/stage.ts";
import { dummy, SimulatedHost, UNFENCED } from "../../../support/simulated-host.ts";

describe("add", () => {
  const ADD = "service add www --address 192.0.2.10";

  function open(lines: readonly string[], options = {}, address = {}, facts = {}): SimulatedHost {
    const host = new SimulatedHost(lines, options);
    const addresses = [{ network: { nic: "eth0", prefix: 24 }, isOwn: false, ...address }];
    const answer = { ok: true, text: JSON.stringify({ units: [], addresses, ...facts }) };
    for (const { id, name } of host.stage.world.nodes) host.ring.addHost(id, name, () => answer);
    return host;
  }

  const FENCED = [DEVICE];
  const TWO = { nodes: 2, isTwoNode: true };
  const IN_USE = { neighbour: "02:00:00:00:00:01" };

  test.each([
    ["", () => open(FENCED)],
    ["--stateless", () => open([])],
    ["--stateless --accept-split", () => open([], TWO)],
    ["--force", () => open(FENCED, {}, IN_USE)],
  ])("with %p, it ends when the service runs", async (options, make) => {
    const host = make();
    host.durations.set("start www-address", 3);
    host.stage.world.agents.startsLate = true;
    const { exit, out } = await host.type(`${ADD} ${options}`);
    expect([exit, host.running(0)]).toEqual([
      0,
      expect.stringContaining("www-address www-carrier"),
    ]);
    expect(out).toContain(`www runs on ${host.stage.hostsOf("www-address")}`);
  });

  test.each([
    ["--dry-run", 0, "Nothing was changed", () => open(FENCED)],
    ["--force", 108, "already has www", () => open([DEVICE, dummy("www")])],
    ["--force", 113, "has no fence device", () => open([])],
    ["--force --stateless", 113, "it has other services", () => open([dummy("db")])],
    ["--force --stateless", 113, "only two votes", () => open([], TWO)],
    [
      "--force",
      113,
      "would not start www",
      () => open([DEVICE, "property symmetric-cluster=false"]),
    ],
    ["", 113, IN_USE.neighbour, () => open(FENCED, {}, IN_USE)],
    ["", 113, "does not answer", () => new SimulatedHost(FENCED)],
    [
      "",
      113,
      "192.0.2.10",
      () => open([DEVICE, "primitive old ocf:heartbeat:IPaddr2 params ip=192.0.2.10"]),
    ],
  ])("with %p, it changes nothing: %i, %s", async (options, code, text, make) => {
    const host = make();
    const { exit, out, err } = await host.type(`${ADD} ${options}`);
    expect([exit, out + err]).toEqual([code, expect.stringContaining(text)]);
    expect(await host.configuration()).not.toContain("www-address");
  });

  test.each(["", "--dry-run"])("with %p, a service with data needs fencing", async (options) => {
    const host = open([UNFENCED]);
    const { exit, err } = await host.type(`${ADD} ${options}`);
    expect(exit).toBe(113);
    expect(err).toMatch(
      /www is not stateless and fencing is off.*stonith-enabled=true.*--stateless/s,
    );
    expect(await host.configuration()).not.toContain("www-address");
  });

  test("--force adds it anyway, and later changes do not need --force", async () => {
    const host = open([UNFENCED]);
    const { exit, err } = await host.type(`${ADD} --force`);
    expect([exit, err]).toEqual([0, expect.stringContaining("warning: www is not stateless")]);
    expect(await host.type(`${ADD} --if-needed`)).toMatchObject({ exit: 0 });
    expect(await host.type("service set www --address 192.0.2.11")).toMatchObject({ exit: 0 });
  });

  test("a stateless service gets no data while fencing is off", async () => {
    const host = open([UNFENCED]);
    expect(await host.type(`${ADD} --stateless`)).toMatchObject({ exit: 0 });
    const before = await host.configuration();
    const { exit, err } = await host.type("service set www --remove --stateless");
    expect([exit, err]).toEqual([113, expect.stringContaining("fencing is off")]);
    expect(await host.configuration()).toBe(before);
    expect(await host.type("service set www --remove --stateless --force")).toMatchObject({
      exit: 0,
    });
    expect(await host.configuration()).not.toContain("stateless=true");
  });

  test("InfiniBand is worth a warning, but no refusal", async () => {
    const host = open(FENCED, {}, {}, { infiniBand: ["ib0"] });
    const { exit, err } = await host.type(ADD);
    expect([exit, host.running(0)]).toEqual([
      0,
      expect.stringContaining("www-address www-carrier"),
    ]);
    expect(err).toContain("warning: the interface on server6 is InfiniBand");
  });

  test("so is Open vSwitch", async () => {
    const { exit, err } = await open(FENCED, {}, {}, { openVSwitch: ["br0"] }).type(ADD);
    expect([exit, err]).toEqual([0, expect.stringContaining("a pulled cable may not be noticed")]);
  });

  test("a service that does not start is no success", async () => {
    const host = open(FENCED);
    host.fail("start", "www-address");
    expect((await host.type(ADD)).exit).toBe(7);
  });
});

describe("remove", () => {
  const PARTS = ["ip", "unit"].map((id) => dummy(id, "meta quorate-service=www"));
  const LINES = [
    UNFENCED,
    ...PARTS,
    "group www ip unit",
    dummy("app"),
    "order o Mandatory: www app",
  ];
  const changed = (line: string) => (host: SimulatedHost) => host.stage.configure(line);

  test("it stops all parts in their order and deletes them, while what depended on them runs on", async () => {
    const host = new SimulatedHost(LINES);
    host.durations.set("stop ip", 5);
    expect((await host.type("service remove www")).exit).toBe(0);
    expect([host.running(0), host.actions]).toEqual(["app", ["stop unit", "stop ip"]]);
    expect(await host.configuration()).not.toContain("www");
  });

  test.each([
    ["www --dry-run", 0, 1, undefined],
    ["www --unit nginx", 64, 1, undefined],
    ["app", 105, 1, undefined],
    ["www", 113, 1, changed(dummy("unit", "meta quorate-service=www is-managed=false"))],
    ["www", 106, 2, (host) => host.loseOthers()],
  ])("with %p, it changes nothing: %i", async (words, code, nodes, prepare) => {
    const host = new SimulatedHost(LINES, { nodes });
    prepare?.(host);
    host.stage.pass(4);
    const before = await host.configuration();
    expect((await host.type(`service remove ${words}`)).exit).toBe(code);
    expect(await host.configuration()).toBe(before);
  });

  test.each([
    ["one part does not stop", 1, 1, (host) => host.fail("stop", "ip")],
    [
      "quorum is lost meanwhile",
      106,
      2,
      (host) => host.during("stop unit", () => host.loseOthers()),
    ],
  ])("if %s, it deletes nothing: %i", async (_, code, nodes, prepare) => {
    const host = new SimulatedHost(LINES, { nodes });
    prepare(host);
    expect((await host.type("service remove www")).exit).toBe(code);
    expect(await host.configuration()).toContain("group www ip unit");
  });
});
