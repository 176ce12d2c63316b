/**
 * Faults in a lab, as steps: partitions (each group of hosts gets its own bridge, so no firewall is needed), unplugged cables and
 * power cuts. The lab's own address stays with the first group.
 */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { cableInterface, resetWiring, rewire } from "./cable.ts";
import { hostNamed, type LabHost, type LabSpec } from "./spec.ts";
import type { LabStep } from "./steps.ts";

/** Parses `server6,server7/server8`. Hosts that are not named form another group. @throws CrmError */
export function parseGroups(
  spec: Pick<LabSpec, "hosts">,
  text: string,
): readonly (readonly LabHost[])[] {
  const groups = text.split("/").map((g) =>
    g
      .split(",")
      .filter((n) => n !== "")
      .map((n) => hostNamed(spec, n)),
  );
  const named = groups.flat();
  for (const host of named) {
    if (named.filter((h) => h === host).length > 1) {
      throw new CrmError(`${host.name} is in two groups of "${text}"`, Exit.usage);
    }
  }
  const rest = spec.hosts.filter((h) => !named.includes(h));
  const all = [...groups, rest].filter((g) => g.length > 0);
  if (all.length < 2) {
    throw new CrmError(`"${text}" does not separate any hosts; use the form A,B/C`, Exit.usage);
  }
  return all;
}

/** Returns the steps that connect each group to its own bridge: lab0, lab1, … */
export function partitionSteps(
  spec: Pick<LabSpec, "home">,
  groups: readonly (readonly LabHost[])[],
): readonly LabStep[] {
  const lines = groups.flatMap((group, at) => [
    ...(at === 0
      ? []
      : [
          `ip link show lab${at} > /dev/null 2>&1 || ip link add lab${at} type bridge mcast_snooping 0`,
          `ip link set lab${at} up`,
        ]),
    ...group.map((host) => rewire(spec, host, { bridge: `lab${at}` })),
  ]);
  const names = groups.map((g) => g.map((h) => h.name).join(" ")).join(" | ");
  return [
    {
      kind: "script",
      title: `partition the network: ${names}`,
      place: { at: "lab" },
      script: lines.join("\n"),
    },
  ];
}

/** Returns the steps that connect all hosts to the same bridge again. */
export function healSteps(spec: Pick<LabSpec, "home" | "hosts">): readonly LabStep[] {
  const lines = spec.hosts.map((host) => resetWiring(spec, host));
  return [
    {
      kind: "script",
      title: "reconnect all hosts",
      place: { at: "lab" },
      script: lines.join("\n"),
    },
  ];
}

/** Returns the steps that unplug the cable of a host, so that its eth0 loses the carrier, or plug it in again. */
export function cableSteps(
  spec: Pick<LabSpec, "home">,
  host: LabHost,
  state: "down" | "up",
): readonly LabStep[] {
  return [
    {
      kind: "script",
      title:
        state === "down" ? `unplug the cable of ${host.name}` : `plug in the cable of ${host.name}`,
      place: { at: "lab" },
      script: rewire(spec, host, { state }),
    },
  ];
}

/**
 * Returns the steps of a power cut: everything on the host ends at once, except its disk. The cable is removed first, because a kernel
 * closes the connections of ending processes and answers for the host's addresses a little longer.
 */
export function killSteps(host: LabHost): readonly LabStep[] {
  return [
    {
      kind: "script",
      title: `disconnect ${host.name}`,
      place: { at: "lab" },
      script: `ip link del ${cableInterface(host)} 2> /dev/null || :`,
    },
    {
      kind: "kill",
      title: `turn off ${host.name}`,
      place: { at: "host", host: host.name },
    },
  ];
}
