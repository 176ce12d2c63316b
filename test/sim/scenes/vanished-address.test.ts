/** A network manager deletes the addresses of a service with data. */
import { expect, test } from "bun:test";
import { ADDRESS, serving } from "./serving.ts";

/** Plays `before`, and then deletes all addresses of the only node's interface. */
function flushed(more = {}, before = "") {
  const scene = serving({ isStateless: false, ...more }, { nodes: 1 });
  if (before) scene.stage.configure(before);
  scene.stage.pass(1);
  scene.hosts.flush("server6");
  scene.stage.pass(30);
  return scene;
}

test.each([[{}], [{ nic: "eth0" }]])(
  "with %j, the address follows the host's own, and no unit restarts",
  (more) => {
    const { stage, hosts, starts } = flushed(more);
    expect(hosts.holdersOf(ADDRESS)).toEqual([]);
    hosts.restoreOwnAddress("server6");
    stage.pass(1);
    expect(hosts.holdersOf(ADDRESS)).toEqual(["server6"]);
    expect(starts.filter((one) => !one.startsWith("www-address"))).toEqual([]);
  },
);

test("a named interface whose own address stays away gets the service's after five minutes", () => {
  const { stage, hosts } = flushed({ nic: "eth0" });
  stage.pass(260);
  expect(hosts.holdersOf(ADDRESS)).toEqual([]);
  stage.pass(40);
  expect(hosts.holdersOf(ADDRESS)).toEqual(["server6"]);
});

test("an unmanaged address is not put back", () => {
  const { stage, hosts } = flushed({}, "rsc_defaults is-managed=false");
  hosts.restoreOwnAddress("server6");
  stage.pass(30);
  expect(hosts.holdersOf(ADDRESS)).toEqual([]);
});
