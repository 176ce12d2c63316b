/** `quorate history` and the web UI's lanes have what has happened in a simulated cluster, on whichever host they are asked. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import history from "../../../cmd/quorate/history.ts";
import { parseOptions } from "../../../lib/cli/options.ts";
import { RecentHistory } from "../../../lib/features/web/backend/recent-history.ts";
import { chronologyOf } from "../../../lib/features/web/history/chronology.ts";
import { outages } from "../../../lib/features/web/history/outages.ts";
import { presentCluster } from "../../../lib/features/web/history/present.ts";
import { recordedVersion } from "../../../lib/pacemaker/history/versions.ts";
import { readStatus } from "../../../lib/pacemaker/status/status.ts";
import { clusterView } from "../../../lib/pacemaker/view/cluster-builder.ts";
import { excerpt } from "../../../lib/tools/history/excerpt.ts";
import { History } from "../../../lib/tools/history/history.ts";
import { historyInText } from "../../../lib/tools/history/search.ts";
import { MemoryRing } from "../../lib/client/memory-ring.ts";
import { MemoryHost } from "../../lib/support/memory-session.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

/** Returns the file that a host would have written, with each configuration as a whole. */
function fileOf(stage: Stage, name: string): string {
  const lines = stage.recorded(name).map((entry) => {
    const doc = stage.recordedVersions.get(entry);
    return JSON.stringify({ ...entry, ...(doc && recordedVersion(doc, undefined)) });
  });
  return `${lines.join("\n")}\n`;
}

/** Returns a tool's session on a host. @param others the hosts that answer it */
function sessionOn(stage: Stage, name: string, ...others: readonly string[]) {
  const [host, ring] = [new MemoryHost(), new MemoryRing()];
  host.nowMs = stage.world.epochMs(stage.node(name));
  host.files.set("/var/lib/pacemaker/history/000001.jsonl", fileOf(stage, name));
  for (const other of others) {
    const own = historyInText(fileOf(stage, other));
    ring.addHost(stage.node(other).id + 100, other, async ({ spans, limit, kinds }) => ({
      ok: true,
      text: await excerpt(own, spans, limit, kinds),
    }));
  }
  return { ...host.session("history"), ipc: ring.from(stage.node(name).id), sleep: Bun.sleep };
}

const run = (session, line: string) =>
  history.run(parseOptions(history.options, line.split(" ")), session);

describe.each([
  ["with fencing", DEVICE],
  ["without fencing", "property stonith-enabled=false"],
])("a reset that is over before the ring notices, %s", (_, fencing) => {
  test.each([
    ["elsewhere", "location away web 200: server8"],
    ["on the same node", ""],
  ])("is a loss and an outage if the service starts %s", async (_, away) => {
    const stage = Stage.open(`${fencing}\n${WEB}\nrsc_defaults resource-stickiness=500`);
    const { world } = stage;
    stage.configure(away);
    stage.pass(30);
    const sim = stage.node("server7");
    const cutAt = world.epochMs(sim);
    stage.event(() => world.crash(sim));
    // Its links come up after its manager.
    world.network.partition(new Set([6, 8]), new Set([7]));
    world.after(100, () => world.start(sim));
    stage.untilLogged("server7: Members: server7;");
    world.network.heal();
    const downMs = 1000 * stage.untilRuns("web", away ? "server8" : "server7");
    stage.pass(60);
    expect(stage.count("Members: server6 server8;")).toBe(0);

    for (const name of ["server6", "server7"]) {
      const session = sessionOn(stage, name, "server8");
      const { out } = await run(session, `--kind=members --since=@${Math.floor(cutAt / 1000) - 9}`);
      expect(out).toMatch(/^\S+ server7 was lost;.*\n\S+ server7 joined the cluster;.*\n$/);
      const now = session.now();
      const { entries } = await (await History.open(session, undefined)).find({}, 1000);
      const view = clusterView(readStatus(stage.view(name).doc, Math.floor(now / 1000)));
      const { services, nodes } = chronologyOf(entries, presentCluster(view, now), (id) => id);
      const runs = [...services.get("web").values()]
        .flat()
        .filter(({ state }) => state === "started");
      const sorted = runs.toSorted((a, b) => a.from - b.from);
      expect(sorted.filter((one, i) => one.from < sorted[i - 1]?.to)).toEqual([]);
      const [outage, ...more] = outages(services, { from: cutAt - 9000, to: now }, now);
      expect([outage.resource, more]).toEqual(["web", []]);
      expect(outage.to - outage.from).toBeGreaterThanOrEqual(downMs - 100);
      expect(
        nodes
          .get("server7")
          .slice(-2)
          .map(({ state }) => state),
      ).toEqual(["silent", "online"]);
    }
  });
});

test("the first screen of a host that was cut off learns that it has joined, and not the others", async () => {
  const stage = Stage.open(`property stonith-enabled=false\n${WEB}`);
  stage.world.network.partition(new Set([6]), new Set([7, 8]));
  stage.pass(30);
  stage.world.network.heal();
  stage.pass(30);
  const recent = new RecentHistory(sessionOn(stage, "server6", "server7"));
  const joined = async () =>
    (await recent.read()).findLast(({ kind }) => kind === "members").joined.join();
  // A reading does not wait for the other hosts.
  for (let i = 0; i < 200 && (await joined()) !== "server6"; i++) await Bun.sleep(50);
  expect(await joined()).toBe("server6");
});

test("a host that has noticed its cut last has the others' side of it, and no loss of the cluster's quorum", async () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  const { world } = stage;
  stage.pass(30);
  const cutAt = world.epochMs(stage.node("server8"));
  world.network.partition(new Set([8]), new Set([6, 7]));
  stage.pass(30);
  world.network.heal();
  stage.start("server8");
  stage.pass(30);
  // As if its token had timed out later.
  for (const entry of stage.recorded("server8"))
    if (entry.at > cutAt && entry.at < cutAt + 20_000) entry.at += 500;
  const since = `--since=@${Math.floor(cutAt / 1000)}`;
  const { out } = await run(sessionOn(stage, "server8", "server6"), since);
  expect(out).toContain("server8 was lost; members: server6, server7");
  expect(out).toContain("caused by server8 gone: Fence (reboot) server8");
  expect(out).not.toContain("the cluster has no quorum");
  expect((await run(sessionOn(stage, "server8"), since)).out).toContain(
    "the cluster has no quorum",
  );
});

test.each([
  { others: [6, 7], hasLost: false },
  { others: [6], hasLost: true },
])("a list of only the quorum, beside the nodes $others, has a loss: $hasLost", async (sides) => {
  const stage = Stage.open(`property stonith-enabled=false\n${WEB}`);
  stage.pass(30);
  const since = `--since=@${Math.floor(stage.world.epochMs(stage.node("server8")) / 1000)}`;
  if (!sides.others.includes(7)) stage.world.crash(stage.node("server7"));
  stage.world.network.partition(new Set([8]), new Set(sides.others));
  stage.pass(30);
  stage.world.network.heal();
  stage.pass(30);
  const { out } = await run(sessionOn(stage, "server8", "server6"), `--kind=quorum ${since}`);
  expect(out.includes("the cluster has no quorum")).toBe(sides.hasLost);
  expect(out).not.toMatch(/was lost|joined/);
});

test("the loss of a manager that is back within one round is not dated back", () => {
  const stage = Stage.open(`property stonith-enabled=false\n${WEB}`);
  const [{ world }, sim] = [stage, stage.node("server7")];
  stage.pass(33);
  const killedAt = world.epochMs(stage.node("server6"));
  world.killManager(sim);
  world.after(0, () => world.startManager(sim));
  stage.pass(10);
  const loss = stage.recorded("server6").findLast(({ lost }) => lost?.includes("server7"));
  expect(loss.id).toEndWith("#-");
  expect(loss.at).toBeGreaterThanOrEqual(killedAt);
});

test("a fencing by a node that was apart is in the history of a third, once", async () => {
  const stage = Stage.open(`${DEVICE}\nproperty no-quorum-policy=freeze`);
  const { world } = stage;
  world.terminate(stage.node("server8"));
  stage.pass(30);
  world.network.partition(new Set([6, 7]), new Set([8]));
  stage.start("server8");
  stage.pass(20);
  const answer = stage.fence("server8", "confirm", "server9");
  stage.until("the confirmation", () => answer() === "done");
  // Its fencer forgets that, as when its key is repaired.
  world.crash(stage.node("server8"));
  world.network.heal();
  stage.start("server8");
  stage.pass(20);
  const common = stage.fence("server6", "reboot", "server7");
  stage.until("the fencing", () => common() === "done");
  stage.start("server7");
  stage.pass(20);
  const { out, err } = await run(
    sessionOn(stage, "server6", "server7", "server8"),
    "--kind=fencing",
  );
  expect([out.match(/\w+ was fenced/g), err]).toEqual([
    ["server9 was fenced", "server7 was fenced"],
    "",
  ]);
  expect((await run(sessionOn(stage, "server6"), "--kind=fencing")).err).toMatch(
    /a fencing by server7 during a split may be missing: no other host has answered/,
  );
});

describe("a host that joins later", () => {
  function joined(): Stage {
    const stage = new Stage({}, 1);
    stage.start("server6", "server7");
    stage.pass(6);
    stage.configure("property stonith-enabled=false\nprimitive early ocf:pacemaker:Dummy");
    stage.pass(10);
    stage.configure("primitive second ocf:pacemaker:Dummy");
    stage.pass(10);
    stage.start("server8");
    stage.pass(10);
    return stage;
  }
  const earlyVersion = (stage: Stage): string =>
    stage.recorded("server6").find(({ user }) => user === "root").version;

  test("has the earlier events and versions from the others", async () => {
    const stage = joined();
    const session = sessionOn(stage, "server8", "server6");
    expect(await run(session, "--resource=early")).toMatchObject({
      out: expect.stringContaining("early started on"),
      err: "",
    });
    const { out } = await run(session, `show ${earlyVersion(stage)}`);
    expect([out.includes("primitive early"), out.includes("second")]).toEqual([true, false]);
  });

  test("says where its history begins if nobody answers", async () => {
    const stage = joined();
    const session = sessionOn(stage, "server8");
    const note =
      /events before \S+ \S+ are missing, because this host's history begins then: no other/;
    expect((await run(session, "--kind=fencing")).err).toMatch(note);
    await expect(run(session, `show ${earlyVersion(stage)}`)).rejects.toThrow(note);
    expect((await run(sessionOn(stage, "server6"), "--kind=fencing")).err).toBe("");
  });

  test("says so if the others lack that time too", async () => {
    const { err } = await run(sessionOn(joined(), "server8", "server8"), "--kind=fencing");
    expect(err).toMatch(
      /^history: the cluster is older than its history: .* from before \S+ \S+\n$/,
    );
  });
});

describe("a host that has had versions of its own", () => {
  /** Its edit without quorum has the number of the cluster's first one. */
  function returned(...own: readonly string[]) {
    const stage = Stage.open("property stonith-enabled=false");
    const { world } = stage;
    world.network.partition(new Set([6, 7]), new Set([8]));
    stage.pass(30);
    for (const id of own) {
      const { root } = stage.view("server8").doc;
      stage.configure(`primitive ${id} ocf:pacemaker:Dummy`, root, "server8");
      stage.pass(1);
    }
    for (const id of ["first", "second", "third"]) {
      stage.configure(`primitive ${id} ocf:pacemaker:Dummy`);
      stage.pass(5);
    }
    world.network.heal();
    stage.pass(30);
    const versions = stage.recorded("server6").filter(({ user }) => user === "root");
    const [first, , third] = versions.slice(-3).map(({ version }) => version);
    expect(stage.recorded("server8").map(({ version }) => version)).toContain(first);
    return { stage, first, third };
  }

  test("gets the cluster's version of that number, and its own only if it asks for that", async () => {
    const { stage, first } = returned("lonely");
    const { out } = await run(sessionOn(stage, "server8", "server6"), `show ${first}`);
    expect(out.match(/primitive \w+/g)).toEqual(["primitive first"]);
    const alone = sessionOn(stage, "server8");
    await expect(run(alone, `restore ${first}`)).rejects.toThrow(/gave up.*--source/);
    const own = await run(alone, `show ${first} --source=/var/lib/pacemaker/history`);
    expect(own.out).toContain("primitive lonely");
  });

  test("does not take the difference to its own version for the change that it has taken over", async () => {
    const { stage, third } = returned("lonely", "lonelier");
    const line = `revert ${third} --source=/var/lib/pacemaker/history`;
    await expect(run(sessionOn(stage, "server8"), line)).rejects.toThrow(/gave up.*another node/);
  });

  test("does not take its first versions for those of the cluster that it has joined", async () => {
    const stage = new Stage({}, 1);
    stage.start("server6", "server7");
    stage.pass(6);
    stage.configure("property stonith-enabled=false");
    stage.world.network.partition(new Set([6, 7]), new Set([8]));
    stage.start("server8");
    stage.pass(20);
    stage.world.network.heal();
    stage.pass(20);
    expect(stage.recorded("server8").find(({ version }) => version === "0.2").node).toBe("server8");
    const history = await History.open(sessionOn(stage, "server8", "server6"), undefined);
    expect((await history.version("0.2")).entry.node).not.toBe("server8");
  });
});

test("a host that starts again while it is still cut off tells no loss of the cluster's quorum", async () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  const { world } = stage;
  stage.pass(30);
  const since = `--since=@${Math.floor(world.epochMs(stage.node("server8")) / 1000)}`;
  world.network.partition(new Set([8]), new Set([6, 7]));
  stage.pass(30);
  stage.start("server8");
  stage.pass(30);
  world.network.heal();
  stage.pass(30);
  const { out } = await run(sessionOn(stage, "server8", "server6"), since);
  expect(out).toContain("server8: the cluster manager started");
  expect(out).not.toContain("the cluster has no quorum");
});

/** Returns until when the history of server6 shows web as running on server7, in seconds after a time. */
async function shownAsRunningS(stage: Stage, sinceMs: number): Promise<number> {
  const session = sessionOn(stage, "server6");
  const now = session.now();
  const { entries } = await (await History.open(session, undefined)).find({}, 1000);
  const view = clusterView(readStatus(stage.view("server6").doc, Math.floor(now / 1000)));
  const { services } = chronologyOf(entries, presentCluster(view, now), (id) => id);
  const stretches = services.get("web").get("server7");
  return (stretches.find(({ state }) => state === "started").to - sinceMs) / 1000;
}

test("a loss has its own time, although a manager that hangs holds up the round", async () => {
  const stage = Stage.open(`property stonith-enabled=false\n${WEB}`);
  const { world } = stage;
  const cutAt = world.epochMs(stage.node("server6"));
  world.stall(stage.node("server8"), 30_000);
  world.crash(stage.node("server7"));
  stage.pass(60);
  expect(await shownAsRunningS(stage, cutAt)).toBeWithin(0, 10);
});

test.failing("The history shows services as running after a power cut of all hosts", async () => {
  const stage = Stage.open(`property stonith-enabled=false\n${WEB}`);
  const { world } = stage;
  const cutAt = world.epochMs(stage.node("server6"));
  for (const sim of world.nodes) world.crash(sim);
  stage.pass(60);
  for (const sim of world.nodes) world.start(sim);
  stage.pass(60);
  expect(await shownAsRunningS(stage, cutAt)).toBeLessThan(30);
});
