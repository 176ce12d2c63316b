/** The state is computed once for everybody who can see the same, and only while somebody looks. */
import { expect, test } from "bun:test";
import { writeXml } from "../../../../../lib/base/xml/write.ts";
import type { Session } from "../../../../../lib/cli/tool.ts";
import {
  allFindings,
  collectFacts,
  withTriedAdvice,
} from "../../../../../lib/features/check/command/check.ts";
import { LiveState } from "../../../../../lib/features/web/backend/live-state.ts";
import { RingWatcher } from "../../../../../lib/features/web/backend/ring-facts.ts";
import {
  checkedState,
  uncheckedText,
} from "../../../../../lib/features/web/backend/whole-check.ts";
import type { WebNews } from "../../../../../lib/features/web/messages.ts";
import { withChange } from "../../../../../lib/features/web/snapshot.ts";
import { statusIn } from "../../../../../lib/host/status-in.ts";
import { cluster } from "../../../pacemaker/scheduler/notation.ts";
import { MemoryHost } from "../../../support/memory-session.ts";
import { votesFor } from "../votes.ts";

const CIB = "/tmp/cib.xml";
const MINUTE_MS = 60_000;
const RUNNING = ["set stonith-enabled=false", "run R a"];
const MANY = Array.from({ length: 100 }, (_, at) => `primitive R${at} lsb:x`);

const person = (name: string) => ({ name, groups: [] });

/** A cluster whose time only moves when the test says so. */
class SlowHost extends MemoryHost {
  readonly news: WebNews[] = [];
  readonly live: LiveState;
  readonly ring: RingWatcher;
  readonly own: Session;
  /** The whole check has deadlines too. */
  private readonly sleepers: (() => void)[] = [];
  private isWaiting = false;

  constructor(...options: readonly string[]) {
    super();
    this.configure(...options);
    this.env["CIB_file"] = CIB;
    const sleep = () =>
      new Promise<void>((resolve) => {
        this.sleepers.push(resolve);
        this.isWaiting = true;
      });
    const session = { ...this.session("web"), sleep };
    const tell = (news: WebNews) => void this.news.push(news);
    this.own = session;
    this.ring = new RingWatcher(session);
    this.live = new LiveState(session, () => session, tell, this.ring);
  }

  configure(...options: readonly string[]): void {
    const text = ["nodes a b", "primitive R ocf:pacemaker:Dummy", ...options].join("\n");
    this.files.set(CIB, writeXml(cluster(text).root));
  }

  /** Lets time pass, and returns the events that pages got meanwhile. */
  async pass(ms: number): Promise<readonly string[]> {
    this.nowMs += ms;
    this.news.length = 0;
    this.isWaiting = false;
    for (const wake of this.sleepers.splice(0)) wake();
    for (let i = 0; i < 100 && !this.isWaiting; i++) await Bun.sleep(5);
    return this.news.map(({ event }) => event);
  }
}

test("without access rules, all users are one audience", async () => {
  const { live } = new SlowHost();
  const [anna, bela] = [await live.current(person("anna")), await live.current(person("bela"))];
  expect(anna.audience).toBe(bela.audience);
  expect(anna.snapshot.resources.map(({ id }) => id)).toEqual(["R"]);
});

test("with access rules, each limited user is an audience, and administrators are one", async () => {
  const { live } = new SlowHost("set enable-acl=true");
  const users = ["root", "hacluster", "anna", "bela", "anna"];
  const audiences: string[] = [];
  for (const user of users) audiences.push((await live.current(person(user))).audience);
  expect(audiences[0]).toBe(audiences[1]!);
  expect(audiences[2]).toBe(audiences[4]!);
  expect(new Set(audiences).size).toBe(3);
});

test("open pages get a sign of life", async () => {
  const host = new SlowHost();
  const { audience } = await host.live.current(person("anna"));
  expect(await host.pass(2000)).toContain("time");
  expect(host.news.every((news) => news.audience === audience)).toBe(true);
});

test("pages are asked to connect again; if none does, the cluster is left alone", async () => {
  const host = new SlowHost();
  await host.live.current(person("anna"));
  expect(await host.pass(11 * MINUTE_MS)).toEqual(["time", "renew"]);
  expect(await host.pass(2000)).toEqual([]);
  await host.live.current(person("anna"));
  expect(await host.pass(2000)).toContain("time");
});

test("the cluster is left alone soon after the last page was closed, but not while one connects", async () => {
  const host = new SlowHost();
  const { audience } = await host.live.current(person("anna"));
  host.live.unheard(audience);
  await host.pass(MINUTE_MS);
  host.live.unheard("others");
  await host.pass(2000);
  expect(await host.pass(2000)).toContain("time");
  host.live.unheard(audience);
  await host.pass(2000);
  expect(await host.pass(2000)).toEqual([]);
  await host.live.current(person("anna"));
  expect(await host.pass(2000)).toContain("time");
});

test("a hurried first state of a large cluster lacks the forecasts, and they follow", async () => {
  const host = new SlowHost(...RUNNING, ...MANY);
  const { snapshot } = await host.live.current(undefined, true);
  expect(snapshot.survivals).toEqual([]);
  while (!host.news.some(({ event }) => event === "change")) await host.pass(0);
  const later = withChange(snapshot, JSON.parse(host.news[0].data));
  expect(later.survivals.map(({ id }) => id)).toEqual(["R"]);
  const patient = await new SlowHost(...RUNNING, ...MANY).live.current(undefined);
  expect(later.survivals).toEqual(patient.snapshot.survivals);
});

test("without its forecasts, a state does not say that all is well", async () => {
  const services = Array.from(
    { length: 100 },
    (_, at) =>
      `primitive R${at} ocf:pacemaker:Dummy op monitor interval=10s timeout=20s\nrun R${at} a`,
  );
  const fencing = ["set stonith-enabled=true", "primitive F stonith:fence_x", "run F b"];
  const host = new SlowHost();
  host.files.set(CIB, writeXml(cluster(["nodes a b", ...services, ...fencing].join("\n")).root));
  expect((await host.live.current(undefined, true)).snapshot.cluster).toMatchObject({
    headline: "All services run.",
    detail: "The failovers are being worked out.",
  });
});

test("who is not in a hurry gets the forecasts, also after somebody who is", async () => {
  const host = new SlowHost(...RUNNING, ...MANY);
  await host.live.current(undefined, true);
  const asked = host.live.current(undefined);
  await host.pass(0);
  expect((await asked).snapshot.survivals).toHaveLength(1);
});

test("a small cluster has its forecasts even in a hurry", async () => {
  const { snapshot } = await new SlowHost(...RUNNING).live.current(undefined, true);
  expect(snapshot.survivals).toHaveLength(1);
});

test("a check that is old, or has not reached a host, does not vouch for the hosts", () => {
  const status = statusIn(new MemoryHost().session("web"), cluster("nodes a b"));
  const result = { state: checkedState(status), findings: [], at: 0 };
  expect(uncheckedText(status, result, MINUTE_MS)).toBeUndefined();
  expect(uncheckedText(status, result, 60 * MINUTE_MS)).toBe("The hosts are being checked.");
  const unchecked = { hosts: ["b"], reason: "no answer" };
  expect(uncheckedText(status, { ...result, unchecked }, 0)).toBe(
    "b could not be asked: no answer.",
  );
});

test.each([
  { size: "a small", more: 28, outlooks: ["a", "b"] },
  { size: "a large", more: 29, outlooks: [] },
])(
  "$size board has the outlooks $outlooks, and none until corosync has told the votes",
  async ({ more, outlooks }) => {
    const host = new SlowHost(
      ...Array.from(
        { length: more },
        (_, at) =>
          `primitive R${at} ocf:pacemaker:Dummy op monitor interval=10s timeout=20s\nrun R${at} a`,
      ),
      "set stonith-enabled=true",
      "primitive F stonith:fence_x",
      "run F b",
      "run R a",
    );
    const predicted = async () => {
      await host.live.current(undefined);
      await host.pass(MINUTE_MS);
      return (await host.live.current(undefined)).snapshot.outlooks.map(({ id }) => id);
    };
    host.ring.facts = async () => ({ nodes: [] });
    expect(await predicted()).toEqual([]);
    host.ring.knowledge = async () => ({
      votes: votesFor(["a", "b"], { isTwoNode: true }),
      timers: { tokenMs: 1000, consensusMs: 1200, holdMs: 180, joinMs: 50 },
    });
    expect(await predicted()).toEqual(outlooks);
  },
);

test("a check takes forecasts and tried advice from an earlier one only while the CIB is the same", async () => {
  const host = new SlowHost(...RUNNING);
  const check = async () => {
    await host.live.current(undefined);
    const collected = await collectFacts(host.own, { file: undefined, version: "1" });
    const kept = await host.live.findings(undefined, host.own, collected);
    expect(kept).toEqual(await withTriedAdvice(host.own, collected, allFindings(collected)));
    return kept;
  };
  const first = await check();
  expect(first.length).toBeGreaterThan(0);
  expect((await check()).filter((one) => !first.includes(one))).toEqual([]);
  host.configure(...RUNNING, "state b standby");
  const later = await check();
  expect(later.map(({ id }) => id)).toContain("no-takeover");
  expect(later.filter((one) => first.includes(one))).toEqual([]);
});
