/** Where the checks and the carrier put a service (docs/reference/services.md "Health"). The agents are the real ones. */
import { describe, expect, test } from "bun:test";
import { FITNESS } from "../../../lib/base/fitness.ts";
import { ADDRESS, CHECKED, healthOn, serving } from "./serving.ts";

test.each([
  ["wrong", 4, 7],
  ["silent", 5, 8],
])("a check that is %s on the holder moves the service", (answer, least, most) => {
  const { stage, hosts } = serving(CHECKED);
  hosts.checkAnswer = (host) => (host === "server6" ? answer : "ok");
  expect(stage.untilRuns("www-address", "server7")).toBeWithin(least, most);
  stage.pass(20);
  expect(hosts.holdersOf(ADDRESS)).toEqual(["server7"]);
  expect(healthOn(stage, "server6")).toMatchObject({ condition: "healthy", node: "server7" });
});

test("a lost carrier moves the service, unless it returns within a second", () => {
  const { stage, hosts, starts } = serving({});
  hosts.setCarrier("server6", false);
  stage.pass(1);
  hosts.setCarrier("server6", true);
  stage.pass(15);
  expect(starts).toEqual([]);
  stage.event(() => hosts.setCarrier("server6", false));
  expect(stage.untilRuns("www-address", "server7")).toBeWithin(1.5, 2.5);
});

test("the provider follows the service, also to a host that has rebooted", () => {
  const { stage, hosts } = serving({ hook: "route-here" });
  expect(hosts.route).toBe("server6");
  stage.world.crash(stage.node("server6"));
  stage.until("another route", () => hosts.route !== "server6");
  expect(hosts.holdersOf(ADDRESS)).toEqual([hosts.route]);
  stage.start("server6");
  stage.pass(20);
  stage.configure("location home www inf: server6");
  stage.until("the first route", () => hosts.route === "server6");
});

test.each(["wrong", "refused", "silent"])(
  "a check that is in turn fine and %s on all nodes moves the service to each only once",
  (answer) => {
    const { stage, hosts, starts } = serving(CHECKED);
    const since = stage.world.now;
    hosts.checkAnswer = () => ((stage.world.now - since) % 20_000 < 10_000 ? "ok" : answer);
    stage.pass(240);
    const moves = starts.filter((one) => one.startsWith("www-address"));
    expect(moves).toEqual(["www-address server7", "www-address server8"]);
  },
);

test.each([
  [70, 4, 8],
  [10, 19, 30],
])(
  "a service that fails after %i s on its new node returns to the first",
  (seconds, least, most) => {
    const { stage, hosts } = serving(CHECKED, { nodes: 2, hasDevice: true });
    hosts.checkAnswer = (host) => (host === "server6" ? "refused" : "ok");
    stage.untilRuns("www-address", "server7");
    stage.pass(seconds);
    hosts.checkAnswer = (host) => (host === "server7" ? "refused" : "ok");
    stage.event(() => {});
    expect(stage.untilRuns("www-address", "server6")).toBeWithin(least, most);
  },
);

describe("with --everywhere", () => {
  const EVERYWHERE = { ...CHECKED, isEverywhere: true };
  const restartsIn = (starts: readonly string[]) =>
    starts.filter((one) => one.startsWith("www-service"));

  test.each([
    ["server6", "server7"],
    ["server8", "server6"],
  ])("a unit that is frozen on %s is restarted, while %s serves", (frozen, holder) => {
    const { stage, hosts, starts } = serving(EVERYWHERE);
    hosts.checkAnswer = (host) =>
      host === frozen && restartsIn(starts).length === 0 ? "silent" : "ok";
    expect(stage.until("a restart", () => restartsIn(starts).length > 0)).toBeWithin(25, 45);
    stage.pass(90);
    expect(restartsIn(starts)).toEqual([`www-service ${frozen}`]);
    expect(hosts.holdersOf(ADDRESS)).toEqual([holder]);
    expect(stage.query(holder, "www-check", frozen)).toEqual([`${frozen}=${FITNESS.fit}`]);
  });

  test("a backend that hangs on all nodes for some minutes restarts nothing, not even when it returns", () => {
    const { stage, hosts, starts } = serving(EVERYWHERE);
    hosts.checkAnswer = () => "silent";
    stage.pass(200);
    hosts.checkAnswer = () => "ok";
    stage.pass(60);
    expect(restartsIn(starts)).toEqual([]);
  });

  test("a unit that gives wrong answers is not restarted", () => {
    const { stage, hosts, starts } = serving(EVERYWHERE);
    hosts.checkAnswer = (host) => (host === "server8" ? "wrong" : "ok");
    stage.pass(120);
    expect(starts).toEqual([]);
  });

  test.each([1, 2])(
    "if none of %i nodes answers, each unit is restarted once, after five minutes",
    (nodes) => {
      const { stage, hosts, starts } = serving(EVERYWHERE, { nodes, hasDevice: nodes === 2 });
      hosts.checkAnswer = () => "silent";
      expect(stage.until("a restart", () => restartsIn(starts).length > 0, 400)).toBeWithin(
        300,
        330,
      );
      stage.pass(700);
      expect(restartsIn(starts)).toHaveLength(nodes);
    },
  );
});
