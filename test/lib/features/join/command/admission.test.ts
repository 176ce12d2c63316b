/** Whom a member admits, and when it changes the cluster. */
import { expect, test } from "bun:test";
import { prepareAdmission } from "../../../../../lib/features/join/command/admission.ts";
import { AdmissionQueue, admitHost } from "../../../../../lib/features/join/command/invitation.ts";
import { atLevel, endOf, refusal, ScriptedHost, WATCHDOGS } from "../scripted-host.ts";
import { scriptedConnection } from "./scripted-connection.ts";

const KEY = "/etc/corosync/authkey";
const request = {
  name: "x",
  networks: [],
  chosen: ["203.0.113.9"],
  program: { version: "0.3.0", lowest: 5, highest: 6 },
};
const secrets = [{ resource: "db", parameter: "pin", value: "1" }];
const own = {
  settings: async (_, usesWatchdogs) => (usesWatchdogs ? { watchdog: {} } : {}),
  secrets: () => secrets,
};
const prepare = (host: ScriptedHost, more = {}) =>
  prepareAdmission(host.session(), { ...request, ...more }, own);
const UNCOVERED = "set stonith-enabled=true; primitive F stonith:fence_x pcmk_host_list=a,b";

function open(names = "ab", lines = ""): ScriptedHost {
  const host = new ScriptedHost(names, `${atLevel(6)}; ${lines}`);
  host.files.set(KEY, "ring key");
  return host;
}

test.each([
  ["a", "", { expectsMore: true }, /^$/],
  ["a", WATCHDOGS, {}, /^107: x was not added.*\n {2}- fencing by watchdog/],
  ["a", WATCHDOGS, { expectsMore: true }, /^warning: fencing by watchdog.*\n$/],
  ["ab", WATCHDOGS, { expectsMore: true }, /^$/],
  [
    "a",
    UNCOVERED,
    { expectsMore: true, force: false },
    /^107: .*\n {2}- no fence device could fence x/,
  ],
  ["ab", UNCOVERED, { force: true }, /^warning: no fence device could fence x.*\n$/],
])("the nodes %s with %p answer a request with %j", async (names, lines, more, text) => {
  const host = open(names, lines);
  const prepared = prepare(host, more);
  expect(
    await prepared.then(
      ({ grant }) => grant.warnings,
      () => endOf(prepared),
    ),
  ).toMatch(text);
  expect(host.steps).toEqual([]);
});

const raise = (host: ScriptedHost) => host.become(atLevel(7));

test.each([
  ["the ring has no key", true, (host) => host.files.delete(KEY)],
  ["the cluster works at level 7", true, raise],
  ["corosync on b does not use", false, (host) => Object.assign(host.states.b, { isInUse: false })],
])("there is no grant if %s, with force %p", async (text, force, happen) => {
  const host = open();
  happen(host);
  await expect(prepare(host, { force })).rejects.toThrow(text);
});

test.each([
  ["the cluster works at level 7", raise],
  ["b has another corosync.conf", (host) => Object.assign(host.states.b, { text: "" })],
])("nothing is changed if, after the grant, %s", async (text, happen) => {
  const host = open();
  const { admit } = await prepare(host);
  happen(host);
  await expect(admit()).rejects.toThrow(text);
  expect(host.steps).toEqual([]);
});

test.each([
  ["abx", true],
  ["ab", false],
])("all get the file of the grant; with %s online, it stays: %p", async (online, stays) => {
  const host = open("ab", WATCHDOGS);
  const { grant, admit, confirm } = await prepare(host);
  await admit();
  expect(grant).toEqual({
    configuration: host.states.b.text,
    key: btoa("ring key"),
    secrets,
    settings: { watchdog: {} },
    warnings: "",
  });
  Object.assign(host, { online, tickMs: 60_000 });
  await confirm();
  expect([host.states.b.text.includes("name: x"), host.states.b.pending]).toEqual([
    stays,
    undefined,
  ]);
});

const [ASK, READY] = [{ kind: "request", request }, { kind: "ready" }];

test.each([
  ["is ready", [ASK, READY], {}, "grant stage apply reload admitted close", "x"],
  ["hangs up", [ASK], {}, "grant close", undefined],
  ["asks twice", [ASK, ASK], {}, "grant close", undefined],
  ["does not ask", [READY], {}, "close", undefined],
  ["is too new", [{ ...ASK, format: 99 }], {}, "refused close", undefined],
  [
    "meets a full disk",
    [ASK, READY],
    { "b stage": refusal("disk full") },
    "grant stage forget refused close",
    undefined,
  ],
])("the talk with a host that %s", async (_, messages, odd, steps, name) => {
  const host = Object.assign(open(), { odd });
  const admitted = await admitHost(
    host.session(),
    scriptedConnection(messages, host.steps),
    (_session, asked) => prepare(host, asked),
  );
  expect([host.steps.join(" "), admitted?.name]).toEqual([steps, name]);
});

test.each([
  ["after", [ASK, READY], "refused close"],
  ["before", [ASK], "grant admitted close"],
])(
  "a host that was interrupted %s it was ready gets its answer at once; the next host waits",
  async (_, messages, answer) => {
    const { grant } = await prepare(open());
    const online = Promise.withResolvers();
    const admission = { grant, admit: async () => {}, confirm: () => online.promise };
    const queue = new AdmissionQueue(
      open().session(),
      { isOpen: () => true, use() {} },
      { write() {} },
      async () => admission,
    );
    const [again, next] = [[], []];
    await Promise.all([
      queue.add(scriptedConnection(messages, [])),
      queue.add(scriptedConnection([ASK, READY], again)),
    ]);
    await queue.add(
      scriptedConnection([{ ...ASK, request: { ...request, name: "y" } }, READY], next),
    );
    await Bun.sleep(0);
    expect([again.join(" "), next]).toEqual([answer, []]);
    online.resolve();
    await queue.end;
    expect(next.join(" ")).toBe("grant admitted close");
  },
);
