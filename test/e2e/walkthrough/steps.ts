/** Steps that several blocks of the walkthrough use, and its status text. */
import { VIRTUAL_ADDRESS } from "../../../lib/features/lab/spec.ts";
import { until } from "../hosts.ts";
import type { CrmLine, CrmStep, Step, TypeStep, World } from "../story.ts";

export const HOSTS = ["server6", "server7", "server8"] as const;
export const FIRST = HOSTS[0];

/** How long the cluster may take to settle after a change. */
export const SETTLE_MS = 60_000;
/** How long the first start of three nodes may take. */
export const START_MS = 90_000;

export const fact = (world: World, name: string): string => {
  const known = world.facts[name];
  if (known === undefined) throw new Error(`no earlier step has found "${name}"`);
  return known;
};

/** Returns all hosts except one, as the status lists them. */
export const others = (host: string) => HOSTS.filter((h) => h !== host).join(" ");

/** Returns a check that the resource has moved from `old` to another node: the status may show the old node for a moment. */
export const leftNode = (name: string, old: string) => (_: string, w: World) =>
  fact(w, name) === fact(w, old) ? `${name} is still on ${fact(w, old)}` : undefined;

/** Returns the walkthrough's status text. `body` is what follows the two empty lines. */
export function status(resources: number, body: string, quorum = "with"): string {
  return `Last updated: {date}
Last change: {date} via {client} on {node}
Stack: classic openais (with plugin)
Current DC: {node} - partition ${quorum} quorum
Version: {version}
3 Nodes configured, 3 expected votes
${resources} Resources configured
${body}`;
}

export const ALL_ONLINE = `Online: [ ${HOSTS.join(" ")} ]`;

export const onEach = (step: Omit<TypeStep, "on" | "kind">): readonly TypeStep[] =>
  HOSTS.map((on) => ({ kind: "type", on, ...step }));

/** Lines typed into the crm shell on a host. */
export const crm = (on: CrmStep["on"], lines: readonly CrmLine[]): CrmStep => ({
  kind: "crm",
  on,
  lines,
});

/** Enters a level. */
export const enter = (level: string): CrmLine => ({ type: level, level });

/** Returns to the top level. */
export const TOP: CrmLine = { type: "cd", level: "" };

/** A line typed on the level `configure` that does not leave it. The walkthrough's stack gets no findings of `quorate check`. */
export const configured = (type: string): CrmLine => ({
  type,
  level: "configure",
  check: (output, { dialect }) => (!dialect && output.includes("(id: ") ? output : undefined),
});

/** Repeats `status` until the cluster has settled in this state. */
export const settles = (
  show: NonNullable<CrmLine["show"]>,
  check?: NonNullable<CrmLine["check"]>,
): CrmLine => ({
  type: "status",
  level: "",
  show,
  settleMs: SETTLE_MS,
  ...(check === undefined ? {} : { check }),
});

/** Checks that `ip addr` shows the address as in the walkthrough. */
function showsAddress(text: string): string | undefined {
  const line = /inet 172\.25\.12\.200\/24 brd 172\.25\.12\.255 scope global secondary eth0/;
  return line.test(text) ? undefined : `${VIRTUAL_ADDRESS} is not there:\n${text}`;
}

/** Checks with `ip addr` that this host has the address. */
export const shownBy = (name: string): TypeStep => ({
  kind: "type",
  on: (w) => fact(w, name),
  command: "ip addr show eth0",
  check: showsAddress,
  settleMs: SETTLE_MS,
});

/** Checks that only this host has the address. */
export function onlyOn(name: string): Step {
  return {
    kind: "act",
    what: `${VIRTUAL_ADDRESS} is on one host only`,
    act: async (world) => {
      const want = fact(world, name);
      await until(`${VIRTUAL_ADDRESS} is on ${want} only`, SETTLE_MS, async () =>
        (await world.lab.holders(VIRTUAL_ADDRESS)).join() === want ? true : undefined,
      );
    },
  };
}
