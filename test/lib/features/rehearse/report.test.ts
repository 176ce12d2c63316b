/** Reports: what is news, what is too long, what a change does, and the page. */
import { expect, setDefaultTimeout, test } from "bun:test";
import rehearseTool from "../../../../cmd/quorate/rehearse.ts";
import { rehearsedCluster } from "../../../../lib/features/rehearse/cluster.ts";
import { loadClusters } from "../../../../lib/features/rehearse/command/input.ts";
import { rehearse } from "../../../../lib/features/rehearse/command/run.ts";
import { beyondLimits, outageChanges } from "../../../../lib/features/rehearse/compare.ts";
import { lineOf } from "../../../../lib/features/rehearse/lines.ts";
import {
  faultsNamed,
  needsRound,
  roundOf,
  seriesUpTo,
  untriedSeries,
} from "../../../../lib/features/rehearse/rehearsal.ts";
import {
  type OutageSummary,
  type RehearsalReport,
  rehearsalReport,
} from "../../../../lib/features/rehearse/report.ts";
import { rehearsalText } from "../../../../lib/features/rehearse/text.ts";
import { COMPUTING_LIMIT_MS } from "../../../suite/limits.ts";
import { MemoryHost } from "../../support/memory-session.ts";
import { cibOf, THREE_NODES, trialOf } from "./clusters.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

function reportOf(
  ...outages: readonly (readonly [service: string, worstMs: number, lost?: number])[]
): RehearsalReport {
  const worst = { fault: "power", target: "alpha", seed: 1 };
  return {
    format: 1,
    nodes: [],
    services: ["web", "db", "mail", "wiki"],
    trials: 1,
    simulatedMs: 0,

    untried: {},
    doubled: [],
    fenced: [],
    neverStarted: [],
    neverPromoted: [],
    unsimulated: [],
    remoteNodes: [],
    assumptions: [],
    estimated: [],
    unreliable: [],
    advice: [],
    outages: outages.map(([service, worstMs, lost = 0]): OutageSummary => {
      return {
        service,
        worstMs,
        lost,
        worst,
        fault: "power",
        usualMs: worstMs,
        times: 1,
        reason: "",
      };
    }),
  };
}

test("the limit of a service counts before that for all, and a service that stays down is always too long", () => {
  const report = reportOf(["web", 40_000], ["db", 20_000], ["mail", 0, 1]);
  const limits = [
    { service: "web", ms: 60_000 },
    { service: undefined, ms: 10_000 },
  ];
  expect(beyondLimits(report, limits).map(({ service }) => service)).toEqual(["db", "mail"]);
  expect(beyondLimits(report, [])).toEqual([]);
});

test("a change is compared by what users notice, the worst first", () => {
  const before = reportOf(["web", 10_000], ["db", 5000], ["mail", 0, 1], ["wiki", 8000]);
  const after = reportOf(["web", 30_000], ["db", 5400], ["mail", 9000]);
  expect(outageChanges(before, after).map(({ service, afterMs }) => [service, afterMs])).toEqual([
    ["web", 30_000],
    ["wiki", 0],
    ["mail", 9000],
  ]);
});

test("the tool exits with 1 if a service can be missing for too long, and makes a page that needs nothing else", async () => {
  const host = new MemoryHost();
  host.env["OCF_ROOT"] = "/nonexistent";
  host.files.set("c", `${THREE_NODES}primitive web ocf:heartbeat:Dummy op monitor interval=5s\n`);
  const words = ["-x", "c", "--faults=service", "--minutes=1", "--output-as=html"];
  const { exit, out, err } = await host.run(rehearseTool, ...words, "--max-outage=web=1s");
  expect(exit).toBe(1);
  expect(err).toMatch(/quorate rehearse -x c --replay \d:service:web/);
  expect(out).toContain("web dies");
  const [, data = ""] = /id="stories">(.*?)<\/script>/.exec(out) ?? [];
  expect(JSON.parse(data).stories).toHaveLength(1);
  expect(out).not.toMatch(/(src|href)="(?!#)|url\((?!data:)/);
});

test("a round hits everything in a small cluster, and takes a sample of a large one", () => {
  const clusterWith = (services: number) => {
    const lines = Array.from(
      { length: services },
      (_, at) => `primitive r${at} ocf:heartbeat:Dummy`,
    );
    return rehearsedCluster(cibOf(`${THREE_NODES}${lines.join("\n")}\n`));
  };
  const [small, large] = [clusterWith(4), clusterWith(400)];
  const faults = faultsNamed(["power", "service"])!;
  const targetsIn = (round: ReturnType<typeof roundOf>) => round.flatMap(({ trials }) => trials);
  expect(targetsIn(roundOf(small, faults, { seed: 1, round: 0 }))).toHaveLength(3 + 4);
  const sample = roundOf(large, faults, { seed: 1, round: 0 });
  expect(targetsIn(sample).length).toBeLessThan(6);
  expect(roundOf(large, faults, { seed: 1, round: 0 })).toEqual(sample);
  expect(roundOf(large, faults, { seed: 1, round: 1 })).not.toEqual(sample);
  const [power, service] = faults;
  expect(needsRound(large, power, 1, true)).toBe(false);
  expect([1, 2, 9, 10].map((round) => needsRound(small, power, round, true))).toEqual([
    true,
    true,
    true,
    false,
  ]);
  expect(needsRound(small, power, 2, false)).toBe(false);
  expect(needsRound(small, service, 1, true)).toBe(false);
  const thirty = clusterWith(30);
  const rounds = [0, 1, 2, 3].filter((round) => needsRound(thirty, service, round, true));
  const hit = rounds.flatMap((round) => targetsIn(roundOf(thirty, [service], { seed: 7, round })));
  expect(hit.map(({ target }) => target).sort()).toEqual(thirty.services.toSorted());
});

test("a service with a limit of its own is hit even if the sample has left it out", () => {
  const cluster = { ...rehearsedCluster(cibOf(THREE_NODES)), services: ["db", "web"] };
  const options = { faults: faultsNamed(["power", "service", "hang"])!, seed: 4 };
  const [first, ...others] = cluster.nodes.map(({ name }) => name);
  const untried = (interrupted) =>
    untriedSeries(
      cluster,
      options,
      ["web"],
      [
        { fault: "hang", target: "web", outages: [] },
        { fault: "power", target: first, outages: [{ service: interrupted }] },
      ],
    ).flatMap(({ trials }) => trials.map(({ fault, target }) => `${fault} ${target}`));
  expect(untried("web")).toEqual(["service web"]);
  expect(untried("db")).toEqual([...others.map((node) => `power ${node}`), "service web"]);
});

test("in a huge cluster, all failures share two starts, and the report says what was left out", () => {
  const small = rehearsedCluster(cibOf(THREE_NODES));
  const named = (name: string, count: number) =>
    Array.from({ length: count }, (_, at) => `${name}${at}`);
  const huge = {
    ...small,
    services: named("service", 2000),
    nodes: named("node", 100).map((name, at) => ({ id: at + 1, name, address: `10.0.0.${at}` })),
  };
  const faults = faultsNamed([])!;
  const round = roundOf(huge, faults, { seed: 3, round: 0 });
  expect(round).toHaveLength(2);
  const played = round.flatMap(({ trials }) => trials.map(({ fault }) => fault));
  const names = faults.map(({ name }) => name);
  expect(played.toSorted()).toEqual(names.filter((name) => name !== "all").toSorted());
  const [, second] = round;
  const last = second!.trials.at(-1)!;
  expect(seriesUpTo(huge, { ...last, seed: 3 }, faults)).toEqual(second!);

  const found = { service: "service7", fault: "power", until: 9000, from: 0 };
  const trial = {
    fault: "power",
    target: "node1",
    seed: 3,
    outages: [found],
    outagesAfter: [],
    fenced: [],
    missing: [],
    neverStarted: [],
    late: [],
    doubled: [],
    neverPromoted: [],
    unsimulated: [],
    deadDevices: [],
    winners: {},
    simulatedMs: 60_000,
  };
  const text = rehearsalText(rehearsalReport(huge, [trial], []), "quorate rehearse");
  expect(text).toContain(
    "Left out, because it takes too long in a cluster of this size: all power cut.",
  );
  expect(text).toMatch(/service7 +9\.0 s\n\n1999 other services were never down\./);
});

test("reports contain no passwords", () => {
  const { root } = cibOf("primitive p ocf:heartbeat:Dummy params fake=a password=hunter2\n");
  expect(lineOf(root, "p")).toContain('fake="a"');
  expect(lineOf(root, "p")).not.toContain("hunter2");
});

test("the number of workers does not change the result", async () => {
  const host = new MemoryHost();
  host.env["OCF_ROOT"] = "/nonexistent";
  host.files.set("c", `${THREE_NODES}primitive web ocf:heartbeat:Dummy op monitor interval=5s\n`);
  const session = host.session("rehearse");
  const { now } = await loadClusters(session, { cib: "c", conf: undefined, takes: [] }, undefined);
  const options = { faults: faultsNamed(["power"])!, seed: 5, minutes: 2 };
  const [one, three] = [
    await rehearse(session, now, { ...options, workers: 1 }),
    await rehearse(session, now, { ...options, workers: 3 }),
  ];
  expect(one.trials).toBeGreaterThan(1);
  expect(JSON.stringify(three)).toBe(JSON.stringify(one));
});

test.each([
  ["--faults=flood", "use power, network"],
  ["--minutes=ten", "needs a whole number"],
  ["--max-outage=mail=1s", "one of this cluster"],
  ["--change=c --minutes=3", "needs the same failures twice"],
  ["--takes=web", "needs SERVICE=TIME"],
  ["--replay=1:power:delta", "SEED:FAILURE:TARGET"],
])("%s is refused with what to do", async (option, text) => {
  const host = new MemoryHost();
  host.files.set("c", `${THREE_NODES}primitive web ocf:heartbeat:Dummy op monitor interval=5s\n`);
  const { exit, err } = await host.run(rehearseTool, "-x", "c", ...option.split(" "));
  expect(exit).toBe(64);
  expect(err).toContain(text);
});

test.each([
  ["meta stateless=true accept-split=true", "at the same time:"],
  ["", "which can destroy their data:"],
])("two copies of a service with %p ran %s", (meta, text) => {
  const options = `property stonith-enabled=false no-quorum-policy=ignore`;
  const nodes = "node 1: alpha\nnode 2: beta";
  const cluster = rehearsedCluster(
    cibOf(`${nodes}\nprimitive web ocf:heartbeat:Dummy ${meta}\n${options}`),
  );
  const trials = ["alpha", "beta"].map((node) => trialOf(cluster, "network", node));
  expect(rehearsalText(rehearsalReport(cluster, trials, []), "quorate rehearse")).toContain(text);
});
