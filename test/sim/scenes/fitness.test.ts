/** Where the checks and the carrier put a service (docs/reference/services.md "Health"). The agents are the real ones. */
import { expect, test } from "bun:test";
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
