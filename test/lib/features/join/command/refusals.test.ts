/** What the commands that change the ring refuse before they change anything. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { init } from "../../../../../lib/features/join/command/init.ts";
import { invitationPort } from "../../../../../lib/features/join/command/invite.ts";
import { join } from "../../../../../lib/features/join/command/join.ts";
import { rekey } from "../../../../../lib/features/join/command/rekey.ts";
import { remove } from "../../../../../lib/features/join/command/removal.ts";
import { settledConf } from "../../../../../lib/features/join/command/ring-configuration.ts";
import { tlsTest } from "../../../support/tls-test.ts";
import { confOf, endOf, refusal, ScriptedHost, WATCHDOGS } from "../scripted-host.ts";

const folder = mkdtempSync(`${tmpdir()}/refusals-`);
afterAll(() => rmSync(folder, { recursive: true }));

const COMMANDS = { init, join, rekey, remove };
const NEW = { name: "web", address: "203.0.113.1,2001:db8::1" };

test.each([
  ["init", { ...NEW, _: ["web"] }, "64: unexpected argument 'web'"],
  ["init", { ...NEW, name: "a\nb" }, "64: 'a\nb' cannot be the name"],
  ["init", { ...NEW, address: "203.0.113.1,b" }, "64: b is not an IP address"],
  ["init", { ...NEW, failover: "soon" }, "64: 'soon' is not a time"],
  ["init", NEW, "4: only root"],
  ["join", { _: ["b"] }, "64: name a node"],
  ["join", { _: ["b", "K7QW", "M3XZ"] }, "64: 'K7QW M3XZ' is not a token"],
  ["join", { _: ["b", "K7QW", "M3XZ", "2PRT", "9HDV"], port: "x" }, "64: --port needs"],
  ["rekey", { _: ["now"] }, "64: no arguments"],
  ["rekey", {}, "4: only root"],
  ["remove", { _: ["a"] }, "4: only root"],
])("a user runs %s with %j", async (name, args, end) => {
  const session = { ...new ScriptedHost().session(), user: { uid: 1000 } };
  expect(await endOf(COMMANDS[name]({ _: [], ...args }, session))).toStartWith(end);
});

test("an invitation has a port from 1 to 65535, by default 5405", () => {
  expect([undefined, "1", "65535"].map(invitationPort)).toEqual([5405, 1, 65_535]);
  for (const text of ["0", "65536", "1.5"])
    expect(() => invitationPort(text)).toThrow("--port needs");
});

tlsTest.each([
  [{}, true, /^3: a node runs the original corosync/],
  [{ inUse: "1", onDisk: "2" }, false, /^107: the key was not replaced/],
  [{ inUse: "1", onDisk: "2" }, true, /^1: b: no exchange$/],
])("rekey, if one node has the keys %j, with force %p", async (keys, force, end) => {
  const host = Object.assign(new ScriptedHost("ab"), {
    odd: { "b handshake": refusal("no exchange") },
  });
  host.files.set("/etc/corosync/authkey", "k".repeat(256));
  host.states.a.keys = { inUse: "1", onDisk: "1" };
  host.states.b.keys = keys;
  expect(await endOf(rekey({ _: [], force }, host.session()))).toMatch(end);
});

// After a whole removal, the command would edit root's keys on this machine. So it ends at its first step.
const STOP = {
  "a stage": ({ change, replaces }) =>
    refusal(`${change.nodes} without ${change.removes}, for ${replaces}`),
};

test.each([
  ["a", "", { _: ["a"] }, {}, /^64: a is the only node/],
  ["ab", "", { _: ["a"] }, {}, /^64: a is this host/],
  ["ab", "", { _: ["b", "c"] }, {}, /^64: name the node/],
  ["abc", WATCHDOGS, { _: ["c"] }, {}, /^107: .*\n {2}- fencing by watchdog/],
  ["abcd", WATCHDOGS, { _: ["c"] }, {}, /a,b,d without c/],
  ["abc", "", { _: ["c"] }, { "b configuration": null }, /^69: .*\n {2}- b does not answer/],
  ["abc", "", { _: ["c"], force: true }, { "b configuration": null }, /: a without c/],
])("remove, from %s with %p: %j", async (names, lines, args, odd, end) => {
  const host = Object.assign(new ScriptedHost(names, lines), { odd: { ...STOP, ...odd } });
  expect(await endOf(remove(args, host.session()))).toMatch(end);
});

/** Returns a host with the note of a change, about which b is silent. */
function interrupted(more = {}): ScriptedHost {
  const host = new ScriptedHost();
  const change = {
    id: "earlier",
    what: "it",
    nodes: [..."abc"],
    before: confOf("abc"),
    after: confOf("abcd"),
    ...more,
  };
  host.env.COROSYNC_MAIN_CONFIG_FILE = `${folder}/conf`;
  host.files.set(`${folder}/conf`, change.before);
  writeFileSync(`${folder}/conf.change`, JSON.stringify(change));
  for (const name of change.nodes) host.states[name].pending = change;
  return Object.assign(host, { tickMs: 3000, odd: { ...STOP, "b change": null } });
}

test.each([
  [{}, "abc", /^75: "it" is not finished/],
  [{}, "ab", /without c, for earlier$/],
  [{ nodes: [..."ab"] }, "ab", /^75: "it" is not finished/],
  [{ nodes: [..."ab"], adds: "c" }, "abc", /without c, for earlier$/],
  [{ nodes: [..."ab"], removes: "c" }, "abc", /without c, for earlier$/],
])(
  "the removal of c replaces only a change that waits for it: %j, %s online",
  async (more, online, end) => {
    const host = Object.assign(interrupted(more), { online });
    expect(await endOf(remove({ _: ["c"] }, host.session()))).toMatch(end);
  },
);

test("no other change begins until the earlier one is finished", async () => {
  const host = interrupted();
  expect(await endOf(settledConf(host.session()))).toStartWith(
    '75: "it" is not finished: b does not answer',
  );
  host.odd = {};
  expect(await join({ finish: true }, host.session())).toEqual({
    exit: 0,
    out: '"it" is finished\n',
  });
  expect(await endOf(settledConf(host.session()))).toBe("ok");
});
