/** What `quorate failover` shows and sets (docs/reference/timers.md). */
import { expect, test } from "bun:test";
import { parseIntervalMs } from "../../../../../lib/base/time/interval.ts";
import { writeXml } from "../../../../../lib/base/xml/write.ts";
import {
  failover,
  followFailover,
  parseFailover,
} from "../../../../../lib/features/join/command/failover.ts";
import { optionsOf } from "../../../../../lib/pacemaker/manager/values/settings.ts";
import { CONF, confOf, DEVICE, endOf, refusal, ScriptedHost, WATCHDOGS } from "../scripted-host.ts";

const totem = "failover: 3000\ntoken: 530\nconsensus: 1060\ntoken_coefficient: 0";
const DERIVED = "set takeover-delay=970ms";
const GUARDED = `${WATCHDOGS}; attr a '#watchdog=5000+0'; attr b '#watchdog=4000+0'`;
const ADDRESSES =
  "primitive x ocf:heartbeat:IPaddr2; primitive y ocf:heartbeat:IPaddr2; group g x y meta stateless=true";

function open(lines = "", conf = {}, names = "abc"): ScriptedHost {
  const host = new ScriptedHost(names, lines, confOf(names, conf));
  host.onChange = () =>
    host.steps.push(
      `delay=${parseIntervalMs(optionsOf(host.doc, 0).text("takeover-delay") ?? "")}`,
    );
  return host;
}
const run = (host: ScriptedHost, words: string[] = [], force = false) =>
  failover({ _: words, force }, host.session());

test.each([
  ["3", 3000],
  ["2.5s", 2500],
  ["2500 ms", 2500],
  ["1.5m", 90_000],
  ["10min", 600_000],
])("%s is %i ms", (text, ms) => {
  expect(parseFailover(text)).toBe(ms);
});

test.each(["600001ms", "3000", "1h", "-3s", "3sx", ""])("%p is no time for a failover", (text) => {
  expect(() => parseFailover(text)).toThrow(`'${text}' is not a time of up to 10min`);
});

test("the delay is long enough for both sets of timers until all nodes use the new one", async () => {
  const host = open();
  expect(
    (await run(host, ["3s"])).out,
  ).toBe(`The address of a lost host answers elsewhere within 3 s:
   0.53 s  the others miss the token (token)
   1.06 s  they wait for the host (consensus)
   0.97 s  it stops its services, if it can (takeover-delay)
   0.40 s  the address starts
A service that needs a fence device also waits for that.
A host stays in the cluster if it pauses for up to 1 s.
`);
  expect([host.steps.join(" "), host.printed]).toEqual([
    "delay=4400 stage apply reload forget delay=970",
    "",
  ]);
});

test.each([
  ["two nodes that both keep quorum", DERIVED, "two_node: 1", "2 0.53 1.06 0.40 1"],
  ["a tie breaker", DERIVED, "two_node: 1\nauto_tie_breaker: 1", "3 0.53 1.06 0.97 0.40 1"],
  ["two addresses", `${DERIVED}; ${ADDRESSES}`, "", "3.7 0.53 1.06 1.27 0.80 1"],
  ["twice the longest watchdog", GUARDED, "", "12 0.53 1.06 10.00 0.40 1"],
  [
    "a fixed wait for watchdogs",
    `${GUARDED}; set stonith-watchdog-timeout=20s`,
    "",
    "22 0.53 1.06 20.00 0.40 1",
  ],
  [
    "a wait that is too short for them",
    `${GUARDED}; set stonith-watchdog-timeout=6s`,
    "",
    "10 0.53 1.06 7.99 0.40 1",
  ],
  ["one quick watchdog", GUARDED.replace("4000", "1000"), "", "12 0.53 1.06 10.00 0.40 0.5"],
  [
    "watchdogs without fencing",
    `${GUARDED}; ${DERIVED} stonith-enabled=false`,
    "",
    "3 0.53 1.06 0.97 0.40 1",
  ],
  [
    "watchdogs that nobody relies on",
    `${GUARDED}; ${DERIVED} stonith-watchdog-timeout=0`,
    "",
    "3 0.53 1.06 0.97 0.40 1",
  ],
  ["no known watchdog", `${WATCHDOGS}; ${DERIVED}`, "", "3 0.53 1.06 0.97 0.40 1"],
])("the total, its steps and the longest pause with %s", async (_, lines, quorum, seconds) => {
  const { out } = await run(open(lines, { totem, quorum }, "ab"));
  expect(out.match(/[\d.]+(?= s\b)/g).join(" ")).toBe(seconds);
});

test.each([
  ["1.9s", "2: 1.9s cannot be kept; the least time is 2s", "", ""],
  ["2s", "2: 2s cannot be kept with a quorum device; the least time is 2.6s", "", DEVICE],
  [
    "2s",
    "2: 2s cannot be kept with 2 addresses in one group; the least time is 2.7s",
    ADDRESSES,
    "",
  ],
  ["3s", "2: 3s cannot be kept with the watchdog; the least time is 13.4s", GUARDED, ""],
  ["3 s", '64: name one time, such as 3s, or "default"', "", ""],
])("%s is refused even by force: %s", async (words, end, lines, quorum) => {
  const host = open(lines, { quorum });
  expect([await endOf(run(host, words.split(" "), true)), host.steps]).toEqual([end, []]);
});

const CUT =
  "takeover-delay is cut from 60s to 0.97s, so a service that stops slowly could run twice";

test.each([
  [
    "is kept",
    false,
    {},
    `107: the timers were not set, and nothing was changed:\n  - ${CUT}\n--force sets them anyway`,
    "",
  ],
  ["is cut by force", true, {}, "ok", `warning: ${CUT}\n`],
  ["is cut if an earlier run can have left it", false, { totem }, "ok", `warning: ${CUT}\n`],
])("a long delay %s", async (_, force, conf, end, printed) => {
  const host = open("set takeover-delay=60s", conf);
  expect([await endOf(run(host, ["3s"], force)), host.printed]).toEqual([end, printed]);
  expect(host.steps.filter((step) => /^delay=(?!60000)/.test(step))).toEqual(
    end === "ok" ? ["delay=970"] : [],
  );
});

test("a delay that was derived is cut without a warning", async () => {
  const host = open(DERIVED, { totem });
  expect([await endOf(run(host, ["2s"])), host.printed]).toEqual(["ok", ""]);
});

test.each([
  ["refuses", "b stage", () => refusal("disk full")],
  [
    "falls silent",
    "b forget",
    (host) => {
      host.odd["b configuration"] = null;
    },
  ],
  [
    "does not use the file",
    "b forget",
    (host) => {
      host.states.b.isInUse = false;
    },
  ],
])("the long delay stays if a node %s", async (_, step, happen) => {
  const host = open();
  host.odd[step] = () => happen(host);
  expect(await endOf(run(host, ["3s"]))).toEndWith(
    '\ntakeover-delay stays at 4.4s, which is safe, until "quorate failover 3s --force" succeeds',
  );
  expect(host.steps.at(-1)).toBe("forget");
});

test.each([
  [false, /^107: .*key files of the nodes differ/s],
  [true, /^ok$/],
])("with differing keys, and force %p", async (force, end) => {
  const host = open();
  host.states.b.keys.onDisk = "other";
  expect(await endOf(run(host, ["3s"], force))).toMatch(end);
});

test("timers that are only in the file get a warning", async () => {
  const host = open();
  host.files.set(CONF, confOf("abc", { totem }));
  await run(host);
  expect(host.printed).toBe(
    'warning: corosync does not use the timers in corosync.conf until "crm corosync reload"\n',
  );
});

test.each([
  ["were never derived", "", "", false, ""],
  ["were derived", DERIVED, totem, true, ""],
  [
    "were edited",
    "set takeover-delay=5s",
    totem,
    false,
    'warning: the timers were changed by hand, and stay; "quorate failover 3s" derives them again\n',
  ],
  [
    "are too quick for it",
    DERIVED,
    totem.replace("3000", "2000"),
    true,
    "warning: 2s cannot be kept any more; a failover now takes up to 2.6s\n",
  ],
])("a device comes to timers that %s", async (_, lines, totem, isChanged, printed) => {
  const host = open(lines, { totem, quorum: DEVICE });
  await followFailover(host.session());
  expect([host.steps.includes("apply"), host.printed]).toEqual([isChanged, printed]);
});

const timersIn = (host: ScriptedHost): string =>
  host.states.b.text
    .match(/\b(failover|token|consensus|hold|\w*timeout)\w*: \d+/g)
    .sort()
    .join(", ");
const NEW_TIMERS = "consensus: 4500, token: 1500, token_coefficient: 0";

test.each([
  ["corosync's defaults", "", ""],
  ["derived timers", DERIVED, `${totem}\nhold: 90`],
])(
  "the default timers replace %s, and takeover-delay follows the ring again",
  async (_, lines, totem) => {
    const host = open(lines, { totem });
    const { out } = await run(host, ["default"]);
    expect(out).toMatch(/within 8.6 s:\n.*pauses for up to 4.5 s.\n$/s);
    expect([timersIn(host), host.printed]).toEqual([NEW_TIMERS, ""]);
    expect(host.steps.slice(0, 5).join(" ")).toBe("delay=12000 stage apply reload forget");
    expect(writeXml(host.doc.root)).not.toContain("takeover-delay");
  },
);

test("the default timers include those of a quorum device", async () => {
  const host = open("", { quorum: DEVICE });
  expect((await run(host, ["default"])).out).toContain("within 8.6 s");
  expect(timersIn(host)).toContain("sync_timeout: 12000, timeout: 5000");
});

test("the default timers are refused even by force if other entries do not fit them", async () => {
  const host = open("", { totem: "join: 1000" });
  expect(await endOf(run(host, ["default"], true))).toMatch(
    /^2: .*need a token timeout of at least 2000 ms/,
  );
  expect(host.steps).toEqual([]);
});

test("the default timers cut no long takeover-delay unasked", async () => {
  const host = open("set takeover-delay=60s");
  expect(await endOf(run(host, ["default"]))).toContain("takeover-delay is cut from 60s to 2.125s");
  expect(host.steps).toEqual([]);
});

test("a long time gets a long consensus", async () => {
  const host = open();
  await run(host, ["30s"]);
  expect(timersIn(host)).toContain("consensus: 16890");
  expect(host.printed).toBe("");
});

test("beside watchdogs, much longer timers become the default in steps", async () => {
  const host = open(GUARDED, { totem: "token: 10000" });
  await run(host, ["default"]);
  expect(host.steps.filter((step) => step === "reload").length).toBeGreaterThan(1);
  expect(timersIn(host)).toBe(NEW_TIMERS);
});

test.each([
  ["", true],
  ["token: 5000", false],
])("with %j in the file, the output recommends the default timers: %p", async (totem, does) => {
  const { out } = await run(open("", { totem }));
  expect(out.includes('"quorate failover default"')).toBe(does);
});
