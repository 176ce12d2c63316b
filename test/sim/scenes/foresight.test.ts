/**
 * What the web UI and explain say about a resource in generated clusters, beside what the
 * simulated managers then do when it fails for good, or when its node goes into standby.
 */
import { expect, setDefaultTimeout, test } from "bun:test";
import { Prng } from "../../../lib/base/prng.ts";
import { readConfig } from "../../../lib/corosync/conf/config.ts";
import { lossTimersOf } from "../../../lib/corosync/failover.ts";
import { explain } from "../../../lib/diagnosis/explain/explain.ts";
import { possibleNodes } from "../../../lib/diagnosis/explain/possible-nodes.ts";
import { Takeovers } from "../../../lib/diagnosis/explain/takeovers.ts";
import { explanationText } from "../../../lib/diagnosis/explain/text/explanation.ts";
import { Forecast } from "../../../lib/diagnosis/forecast/forecast.ts";
import { rehearsedCluster } from "../../../lib/features/rehearse/cluster.ts";
import { Stage as Rehearsal } from "../../../lib/features/rehearse/stage.ts";
import { NOTHING } from "../../../lib/features/web/what-if/scenario.ts";
import { foresee, whyView } from "../../../lib/features/web/why/why-view.ts";
import { upgradedIfPossible } from "../../../lib/pacemaker/cib/upgrade.ts";
import { schedule } from "../../../lib/pacemaker/scheduler/schedule.ts";
import { pastDurations } from "../../../lib/pacemaker/simulate/timetable.ts";
import { confOf, DEVICE } from "../../lib/features/join/scripted-host.ts";
import { cibOf, secondsWithout, trialOf } from "../../lib/features/rehearse/clusters.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const SEEDS = 20;
const RESOURCES = ["A", "B", "C", "D", "E"];

function configuration(prng: Prng, nodes: readonly string[]): string {
  const lines = [
    "property stonith-enabled=false",
    `rsc_defaults resource-stickiness=${prng.pick([0, 1, 100])} migration-threshold=${prng.pick([1, 3])}`,
    ...RESOURCES.map((id) => `primitive ${id} ocf:pacemaker:Dummy op monitor interval=2s`),
  ];
  const members = RESOURCES.slice(0, prng.pick([0, 2, 3]));
  if (members.length > 0) lines.push(`group G ${members.join(" ")}`);
  const wholes = [...(members.length > 0 ? ["G"] : []), ...RESOURCES.slice(members.length)];
  for (const [i, id] of wholes.entries()) {
    for (const node of nodes.filter(() => prng.chance(0.3))) {
      const score = prng.pick(["-inf", "-50", "10", "200", "inf"]);
      lines.push(`location ${id}-${node} ${id} ${score}: ${node}`);
    }
    if (i === 0) continue;
    const other = prng.pick(wholes.slice(0, i));
    const score = prng.pick(["inf", "inf", "-inf", "50", ""]);
    if (score !== "") lines.push(`colocation with-${id} ${score}: ${id} ${other}`);
    if (prng.chance(0.3)) lines.push(`order after-${id} Mandatory: ${other} ${id}`);
  }
  return lines.join("\n");
}

/** Returns the node that a sentence names for an event; "" if it says that there is none. */
function promised(detail: string, event: "failure" | "standby"): string {
  const [, failure, standby] = /, (.+) takes it over; .*, (.+) does\.$/.exec(detail) ?? [];
  const node = /(\S+) would be next/.exec(detail)?.[1] ?? { failure, standby }[event];
  if (node === undefined) expect(detail).toContain("No other node can take it over");
  return node === undefined || node === "no node" ? "" : node;
}

/** Returns where the resource has gone; undefined if nothing runs in this cluster. */
function play(seed: number, event: "failure" | "standby"): string | undefined {
  const prng = new Prng(seed);
  const nodes = ["server6", "server7", "server8", "server9"].slice(0, prng.pick([3, 4]));
  const text = configuration(prng, nodes);
  const stage = Stage.open(text, { nodes: nodes.length }, seed);
  const running = RESOURCES.filter((id) => stage.hostsOf(id) !== "");
  if (running.length === 0) return undefined;
  const resource = prng.pick(running);
  const host = stage.hostsOf(resource);

  const now = Math.floor(Date.now() / 1000);
  const plan = schedule(stage.view("server6").doc, now, { traceCauses: true });
  const { status } = plan;
  const explanations = explain(plan, resource);
  const facts = { status, explanations, history: [], formatTime: String };
  const view = whyView(foresee(explanations[0]!, plan, now), facts);
  const display = { scoreOf: () => undefined, formatTime: String, node: undefined, scores: false };
  const said = explanationText(new Takeovers(plan, now).withProspects(explanations[0]!), display);

  if (event === "standby") stage.attribute(host, host, "standby", "on");
  else {
    const nodeId = Number(host.slice("server".length));
    stage.world.agents.broken.add(`${nodeId} ${resource} start`);
    stage.world.agents.die(stage.world.now, nodeId, resource);
  }
  stage.pass(20);
  const to = stage.hostsOf(resource);
  const about = `seed ${seed}, ${event} of ${resource} on ${host}\n${text}\n${said}`;
  expect(promised(view.detail, event), about).toBe(to);
  if (to === "") return to;
  expect(said, about).not.toContain(`${to}: not possible`);
  expect(view.nodes.find(({ name }) => name === to)?.result, about).toStartWith("next");
  expect(possibleNodes(status).get(resource), about).toContain(to);
  return to;
}

test.each(["failure", "standby"] as const)(
  "after a %s, a resource goes where the web UI and explain have said",
  (event) => {
    const ends = Array.from({ length: SEEDS }, (_, i) => play(i + 1, event));
    expect(ends).toContain("");
    expect(ends.filter((to) => to).length).toBeGreaterThan(SEEDS / 3);
  },
);

const UNFENCED = "property stonith-enabled=false";
const POWER = "primitive power stonith:fence_apc";

test.each([
  ["three nodes", "abc", {}, UNFENCED],
  ["a long takeover-delay", "abc", {}, `${UNFENCED} takeover-delay=20s`],
  ["two_node", "ab", { quorum: "two_node: 1" }, UNFENCED],
  ["a quorum device", "ab", { quorum: DEVICE }, UNFENCED],
  ["a quorum device and a short token", "ab", { quorum: DEVICE, totem: "token: 1000" }, UNFENCED],
  ["watchdogs", "abc", {}, "property have-watchdog=true stonith-watchdog-timeout=30s"],
  ["a fence device", "abc", {}, POWER],
  ["a device for the other nodes", "abc", {}, `${POWER} params pcmk_host_list=a,c`],
  [
    "a device that only the lost node may use",
    "abc",
    {},
    `${POWER}\nlocation l power rule -inf: #uname ne b`,
  ],
])(
  "with %s, the forecast for a power cut is what a rehearsal finds",
  (_, names, sections, lines) => {
    const { config } = readConfig(confOf(names, sections), "corosync.conf");
    const nodes = [...names].map((name, at) => `node ${at + 1}: ${name}`).join("\n");
    const text = `${nodes}\nprimitive db ocf:pacemaker:Dummy op monitor interval=10s\nlocation home db 100: b\n${lines}`;
    const cluster = rehearsedCluster(cibOf(text), { config });
    const { controller, instant } = new Rehearsal(cluster, 1);
    const { device, two_node: isTwoNode } = config.quorum;
    const votes = {
      nodes: new Map([...names].map((name, at) => [name, { id: at + 1, votes: 1 }])),
      expected: names.length + Number(!!device),
      isTwoNode,
      device,
    };
    const facts = {
      doc: upgradedIfPossible(controller.doc),
      now: instant,
      votes,
      timers: lossTimersOf(config),
      durationOf: pastDurations(controller.doc),
    };
    const [{ changes }] = new Forecast(facts, { ...NOTHING, dead: ["b"] }).sides();
    const outage = changes.find(({ resource }) => resource === "db")?.outage;
    const seconds = [1, 2, 3, 4].map((seed) =>
      secondsWithout(trialOf(cluster, "power", "b", seed), "db"),
    );
    expect(seconds.includes(undefined)).toBe(outage === undefined);
    if (outage === undefined) return;
    // The forecast is for the worst moment, and says that it lacks the time of a fence device.
    expect(Math.max(...seconds)).toBeWithin(
      0.8 * (outage.ms / 1000),
      outage.ms / 1000 + (outage.isComplete ? 1 : 3),
    );
  },
);
