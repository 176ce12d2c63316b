/** What a slow seed draws before it begins: the hosts, and families of resources that are related within but not with each other. */
import type { Prng } from "../../../lib/base/prng.ts";
import { FABRIC_AGENT, FENCE_AGENT } from "../../../lib/simulator/power.ts";

export const [REMOTE, GUEST, MACHINE] = ["remote1", "guest1", "vm"];
/** Services that never have a relation. */
export const LONERS: readonly string[] = ["lone1", "lone2"];
export const TICKET = "site";
/** The node attribute that rules read. */
export const ATTRIBUTE = "link";
/** A service whose parameter names the attribute, as that of an agent does which sets it. */
export const SENSOR = "sensor";
export const TIMEOUT_MS = 200_000;
export const MONITOR_MS = 10_000;

type UnitKind = "single" | "group" | "clone" | "promotable";

/** A resource at the top of the configuration. */
export interface Unit {
  readonly id: string;
  readonly kind: UnitKind;
  readonly primitives: readonly string[];
  readonly lines: readonly string[];
}

export interface Layout {
  readonly nodes: number;
  readonly remoteHosts: readonly string[];
  readonly hasUnfencing: boolean;
  /** Without it, any agent may be the one that sets the attribute. */
  readonly hasSensor: boolean;
  /** Constraints lead only from earlier to later ones, so there is no cycle. */
  readonly units: readonly Unit[];
  /** The whole configuration, in the language of the crm shell. */
  readonly lines: readonly string[];
}

const service = (id: string, rest = "") =>
  `primitive ${id} ocf:pacemaker:Dummy ${rest} op monitor interval=${MONITOR_MS / 1000}s`;
const isCloned = ({ kind }: Unit) => kind === "clone" || kind === "promotable";

function drawUnit(prng: Prng, id: string, hasLoads: boolean): Unit {
  const kind = prng.pick<UnitKind>(["single", "single", "single", "group", "clone", "promotable"]);
  const load = () => (hasLoads && prng.chance(0.6) ? `utilization cpu=${prng.between(1, 2)}` : "");
  if (kind === "single") {
    const migrates = prng.chance(0.1) ? "meta allow-migrate=true" : "";
    return { id, kind, primitives: [id], lines: [service(id, `${migrates} ${load()}`)] };
  }
  if (kind === "group") {
    const primitives = [`${id}a`, `${id}b`];
    const members = primitives.map((name) => service(name, load()));
    return { id, kind, primitives, lines: [...members, `group ${id} ${primitives.join(" ")}`] };
  }
  const inner = `${id}i`;
  const options = `interleave=${prng.chance(0.6)} notify=${prng.chance(0.2)}`;
  const clone = `clone ${id} ${inner} meta ${options} ${prng.chance(0.3) ? "clone-max=2" : ""}`;
  if (kind === "clone") return { id, kind, primitives: [inner], lines: [service(inner), clone] };
  const lines = [
    `${service(inner)} op monitor interval=9s role=Promoted`,
    `${clone} promotable=true`,
    `location ${id}-lead ${id} rule $role=Promoted 10: defined #uname`,
  ];
  return { id, kind, primitives: [inner], lines };
}

/** Returns constraints that make a unit depend on an earlier one. */
export function drawRelation(prng: Prng, first: Unit, next: Unit): readonly string[] {
  const id = `${first.id}-${next.id}`;
  const isLed = first.kind === "promotable" && !isCloned(next);
  const order = (kind: string, rest = "") =>
    `order order-${id} ${kind}: ${first.id}${isLed ? ":promote" : ""} ${next.id}:start ${rest}`;
  const colocation = (score: string) =>
    `colocation with-${id} ${score}: ${next.id} ${first.id}${isLed ? ":Promoted" : ""}`;
  const choices = [[order("Mandatory")], [order("Optional")]];
  if (isCloned(first) || !isCloned(next)) {
    const both = [order("Mandatory"), colocation("inf")];
    choices.push(both, both, [colocation("inf")]);
  }
  if (!isCloned(first) && !isCloned(next)) {
    choices.push([colocation("-inf")], [colocation("-inf")], [order("Serialize")]);
    choices.push([order("Mandatory", "symmetrical=false")]);
  }
  return prng.pick(choices);
}

function drawFamily(prng: Prng, members: readonly Unit[]): readonly string[] {
  const ids = members.map(({ id }) => id);
  if (members.length > 2 && !members.some(isCloned) && prng.chance(0.4)) {
    const together = `colocation with-${ids[0]} inf: ${ids.join(" ")}`;
    return [`order order-${ids[0]} Mandatory: ${ids.join(" ")}`, together].slice(
      0,
      prng.between(1, 2),
    );
  }
  return members
    .slice(1)
    .flatMap((next, at) => drawRelation(prng, members[prng.below(at + 1)]!, next));
}

/** Returns what a unit needs from outside: a ticket, an attribute, or a certain host. */
function drawNeeds(prng: Prng, { id }: Unit, hosts: readonly string[]): readonly string[] {
  const policy = prng.pick(["stop", "demote"]);
  return [
    `rsc_ticket ticket-${id} ${TICKET}: ${id} loss-policy=${policy}`,
    `location link-${id} ${id} rule -inf: ${ATTRIBUTE} eq down`,
    `location home-${id} ${id} 200: ${prng.pick(hosts)}`,
    `location far-${id} ${id} 300: ${hosts.at(-1)}`,
  ].filter(() => prng.chance(0.2));
}

export function drawLayout(prng: Prng): Layout {
  const nodes = prng.pick([3, 3, 3, 3, 4]);
  const members = Array.from({ length: nodes }, (_, at) => `server${6 + at}`);
  const remoteHosts = prng.pick([[], [], [], [], [REMOTE], [GUEST]]);
  const hasUnfencing = remoteHosts.length === 0 && prng.chance(0.2);
  const hasSensor = prng.chance(0.5);
  const hasLoads = prng.chance(0.35);
  const families = [..."abc"]
    .slice(0, prng.pick([1, 2, 2, 3]))
    .map((letter) =>
      Array.from({ length: prng.between(1, 3) }, (_, at) => drawUnit(prng, letter + at, hasLoads)),
    );
  const units = families.flat();
  const strategy = hasLoads ? prng.pick(["utilization", "balanced", "minimal"]) : "default";
  const far = remoteHosts.flatMap((host) => [
    host === GUEST
      ? service(MACHINE, `meta remote-node=${GUEST}`)
      : `primitive ${REMOTE} ocf:pacemaker:remote op monitor interval=10s timeout=10s`,
    ...LONERS.map((id) => `location near-${id} ${id} resource-discovery=never -inf: ${host}`),
  ]);
  const lines = [
    `property placement-strategy=${strategy} start-failure-is-fatal=${prng.chance(0.3)}`,
    // Without stickiness, a second plan can differ from the first although nothing has changed.
    `rsc_defaults resource-stickiness=${prng.pick([10, 100, 1000])}`,
    `op_defaults timeout=${TIMEOUT_MS / 1000}s`,
    ...(hasLoads ? members : []).map(
      (name, at) => `node ${6 + at}: ${name} utilization cpu=${prng.between(2, 4)}`,
    ),
    `primitive power stonith:${hasUnfencing ? `${FABRIC_AGENT} meta provides=unfencing` : FENCE_AGENT}`,
    ...LONERS.map((id) => service(id)),
    ...far,
    ...(hasSensor ? [service(SENSOR, `params fake=${ATTRIBUTE}`)] : []),
    ...units.flatMap((unit) => [
      ...unit.lines,
      ...drawNeeds(prng, unit, [...members, ...remoteHosts]),
    ]),
    ...families.flatMap((family) => drawFamily(prng, family)),
  ];
  return { nodes, remoteHosts, hasUnfencing, hasSensor, units, lines };
}
