/**
 * What a seed draws for the comparison of a cluster with and without an addition: the cluster, and its events. Both runs get the same
 * script, so nothing in it may depend on what the cluster does.
 */
import { Prng } from "../../../lib/base/prng.ts";
import type { WorldOptions } from "../../../lib/simulator/configuration.ts";
import { DEVICE } from "../scenes/stage.ts";

/** Behaviour that only Quorate has, and the resources that it is meant to treat differently. */
export const ADDITIONS = {
  "a stateless mark": ["ip", "web"],
  "an unrelated stateless service": ["extra"],
  "early monitors": ["app"],
  "concurrent transitions": [],
  // The service begins earlier on its next node, and so may have to stop there once more.
  "stop-wait": ["ip", "web", "back", "front"],
  "accept-split": ["ip", "web"],
} as const;
export type Addition = keyof typeof ADDITIONS;
export type Feature = Addition | "slow units" | "a last repair";

/** What both runs need for an addition to have any effect, and for that to show. */
export const PRESUPPOSED: Partial<Record<Addition, readonly Feature[]>> = {
  "stop-wait": ["a stateless mark", "slow units", "a last repair"],
  "accept-split": ["a stateless mark", "a last repair"],
};

/** The slow units, each of which needs the one before. */
export const UNITS = ["back", "front"];

const EVENTS = [
  "loses its power",
  "is cut off",
  "is left alone by the others",
  "loses its manager for a while",
  "goes into standby",
  "loses its services",
] as const;

export interface ScriptEvent {
  readonly what: (typeof EVENTS)[number] | "the backend is away";
  readonly node: string;
}

export const killsServices = ({ what }: ScriptEvent): boolean =>
  what === "loses its services" || what === "the backend is away";

export interface Script {
  readonly world: Partial<WorldOptions> & { readonly nodes: number };
  readonly fencing: "none" | "works" | "fails";
  readonly policy: string;
  readonly hasPriorities: boolean;
  readonly stickiness: number;
  /** By service, the nodes in the order in which it prefers them. So its place never depends on the balance of the nodes. */
  readonly homes: Readonly<Record<string, readonly string[]>>;
  /** How long after the start of the cluster the first event comes, relative to the monitors. */
  readonly offsetS: number;
  readonly events: readonly ScriptEvent[];
  /** How long the stop of each slow unit takes. */
  readonly stopMs: readonly number[];
  /** With `accept-split`, the service also runs without quorum. */
  readonly needsNoQuorum: boolean;
}

export function drawScript(seed: number): Script {
  const prng = new Prng(seed);
  const nodes = prng.pick([2, 2, 3, 3, 3, 5]);
  const fencing = prng.pick(["none", "works", "works", "works", "fails"] as const);
  const isTwoNode = nodes === 2 && fencing !== "none" && prng.chance(0.7);
  const names = Array.from({ length: nodes }, (_, at) => `server${6 + at}`);
  const shuffled = (): readonly string[] =>
    names
      .map((name) => [prng.fraction(), name] as const)
      .sort(([a], [b]) => a - b)
      .map(([, name]) => name);
  const event = (): ScriptEvent => ({ what: prng.pick(EVENTS), node: prng.pick(names) });
  // An early monitor shifts the regular ones, so only a first outage meets them alike in both runs.
  const first = prng.chance(0.2) ? ({ what: "the backend is away", node: "" } as const) : event();
  return {
    world: {
      nodes,
      tokenMs: 3000,
      isTwoNode,
      waitsForAll: true,
      hasDevice: nodes === 2 && !isTwoNode,
    },
    fencing,
    policy: prng.pick(["stop", "stop", "demote", fencing === "none" ? "stop" : "freeze"]),
    hasPriorities: prng.chance(0.6),
    stickiness: prng.pick([0, 100_000]),
    homes: Object.fromEntries(
      ["www", "app", "db", "led", "extra", "F"].map((id) => [id, shuffled()]),
    ),
    offsetS: prng.between(0, 40),
    events: prng.chance(0.5) ? [first] : [first, event()],
    stopMs: UNITS.map(() => prng.pick([200, 3000, 8000, Infinity])),
    needsNoQuorum: prng.chance(0.5),
  };
}

const dummy = (id: string, more = "") =>
  `primitive ${id} ocf:pacemaker:Dummy ${more} op monitor interval=10s`;

/** As `quorate service add` makes them. Without fencing, a database that waited for them would run twice in both runs. */
function slowUnits({ fencing }: Script, hasStopWait: boolean): readonly string[] {
  const meta = `stateless=true multiple-active=stop_unexpected ${hasStopWait ? "stop-wait=500ms" : ""}`;
  return [
    ...UNITS.map(
      (id) =>
        `primitive ${id} systemd:${id} meta ${meta} op monitor interval=10s op stop timeout=20s on-fail=ignore`,
    ),
    `group units ${UNITS.join(" ")}`,
    "colocation together inf: units www",
    "order whole Optional: units:stop www:start symmetrical=false",
    ...(fencing === "none" ? [] : ["order db-first Mandatory: db units"]),
  ];
}

export function configurationOf(script: Script, additions: readonly Feature[]): string {
  const { fencing, policy, hasPriorities, stickiness, homes } = script;
  const has = (addition: Feature): boolean => additions.includes(addition);
  const split = `accept-split=true ${script.needsNoQuorum ? "requires=nothing" : ""}`;
  const places = (id: string, role = ""): readonly string[] =>
    homes[id]!.map(
      (node, at) => `location ${id}-${at} ${id} rule ${role} ${1000 - 100 * at}: #uname eq ${node}`,
    );
  const fenced = [
    `${DEVICE} params mode=${fencing} meta priority=0`,
    ...places("F"),
    `${dummy("p1")} op monitor interval=9s role=Promoted`,
    "clone led p1 meta promotable=true notify=true priority=0",
    ...places("led", "$role=Promoted"),
  ];
  // With a priority, it would be meant to change who survives.
  const extra = [dummy("extra", "meta stateless=true priority=0"), ...places("extra")];
  return [
    `property stonith-enabled=${fencing !== "none"} no-quorum-policy=${policy}`,
    `property concurrent-transitions=${has("concurrent transitions")} priority-fencing-delay=${hasPriorities ? 15 : 0}s`,
    `rsc_defaults resource-stickiness=${stickiness} priority=1`,
    dummy("ip"),
    dummy("web"),
    `group www ip web ${has("a stateless mark") ? `meta stateless=true ${has("accept-split") ? split : ""} ${hasPriorities ? "" : "multiple-active=stop_unexpected"}` : ""}`,
    "primitive app systemd:app op monitor interval=40s",
    dummy("db"),
    ...["www", "app", "db"].flatMap((id) => places(id)),
    ...(fencing === "none" ? [] : fenced),
    ...(has("an unrelated stateless service") ? extra : []),
    ...(has("slow units") ? slowUnits(script, has("stop-wait")) : []),
  ].join("\n");
}

export function describe({ world, fencing, policy, hasPriorities, events }: Script): string {
  const votes = world.isTwoNode ? " with two_node" : world.hasDevice ? " with a device" : "";
  const priorities = hasPriorities ? ", priorities" : "";
  const story = events.map(({ what, node }) => `${node} ${what}`.trim()).join("; ");
  return `${world.nodes} nodes${votes}, fencing ${fencing}, ${policy}${priorities}: ${story}`;
}
