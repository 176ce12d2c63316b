/** `quorate qdevice` (docs/reference/nodes.md "The quorum device"). */
import { expect, test } from "bun:test";
import { configOf } from "../../../../../lib/control/command/conf-file.ts";
import {
  changeQuorumDevice,
  requireOutsider,
  setQuorumDevice,
} from "../../../../../lib/features/join/command/quorum-device.ts";
import { CONF, confOf, DEVICE, endOf, ScriptedHost, WATCHDOGS } from "../scripted-host.ts";

const open = (quorum: string, lines = "", names = "ab") =>
  new ScriptedHost(names, lines, confOf(names, { quorum }));
const run = (host: ScriptedHost, args: object) =>
  endOf(changeQuorumDevice({ _: [], ...args }, host.session()));

test.each([
  [{}, /^64: name the host/],
  [{ _: ["a", "b"] }, /^64: name the host/],
  [{ _: ["a"], remove: true }, /^64: name the host/],
  [{ remove: true }, /^105: .* has no quorum device$/],
])("%j is refused", async (args, end) => {
  expect(await run(open(""), args)).toMatch(end);
});

test.each(["b", "203.0.113.2"])("the node %s cannot be the device", (name) => {
  expect(() => requireOutsider(configOf({ path: CONF, text: confOf("ab") }), name)).toThrow(
    "is a node of this cluster",
  );
});

test.each([
  [
    "ab",
    "",
    false,
    /^warning: without fencing, .* both run the services\nThe cluster has no .*\nok$/,
  ],
  ["abcd", "", false, /^The cluster has no quorum device any more.\nok$/],
  ["ab", WATCHDOGS, false, /^107: the device was not removed.*\n {2}- fencing by watchdog/],
  ["ab", WATCHDOGS, true, /^warning: fencing by watchdog.*\nThe cluster has no .*\nok$/],
])("it is removed from %s with %p, and force %p", async (names, lines, force, text) => {
  const host = open(DEVICE, lines, names);
  const end = await run(host, { remove: true, force });
  expect(host.printed + end).toMatch(text);
  expect(host.states.b.text.includes("arbiter")).toBe(end !== "ok");
});

test.each([
  ["ab", "ab", false, /^ok$/],
  ["ab", "a", true, /^1: .* taken back: b did not get the vote/],
  ["a", "a", false, /^107: the device was not added/],
  ["a", "a", true, /^ok$/],
])("it is added to %s and votes for %s, with force %p", async (names, voted, force, text) => {
  using server = Bun.listen({ hostname: "127.0.0.1", port: 0, socket: { data() {} } });
  const host = new ScriptedHost(names, "", confOf(names, { totem: "failover: 3000" }));
  Object.assign(host, { voted, tickMs: 30_000 });
  const end = await endOf(
    setQuorumDevice(host.session(), "127.0.0.1", force, { net: { port: `${server.port}` } }),
  );
  expect(end).toMatch(text);
  expect(host.states.a.text.includes(`port: ${server.port}`)).toBe(end === "ok");
  expect(host.printed.includes("the timers were changed by hand")).toBe(end === "ok");
});

test.each([
  ["is not installed", DEVICE, false, "5: there is no service corosync-qdevice on this host"],
  ["is neither installed nor wanted", "", false, "ok"],
  ["fails", DEVICE, true, "1: systemctl start corosync-qdevice failed (1): no"],
])("the client %s", async (_, quorum, isInstalled, end) => {
  const host = Object.assign(open(quorum), { failing: "start corosync-qdevice" });
  if (!isInstalled) host.files.delete("/run/systemd/system");
  expect(await run(host, { thisHost: true })).toBe(end);
});
