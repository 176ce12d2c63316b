/**
 * The cable between a host and a bridge. Its state is stored next to the disks, so that a host that is fenced while it is
 * disconnected stays disconnected when it boots.
 */
import { shellQuote } from "../../base/shell-quote.ts";
import type { LabHost, LabSpec } from "./spec.ts";

/** The connection of a host: its bridge, and whether its cable is up or down. */
export interface Wiring {
  readonly bridge: string;
  readonly state: "up" | "down";
}

const defaultWiring: Wiring = { bridge: "lab0", state: "up" };

/** Returns the name of the host's interface in the outer container (at most 15 characters). */
export function cableInterface(host: LabHost): string {
  return host.name;
}

/** Returns the file that stores one part of the wiring. */
function wiringFile(spec: Pick<LabSpec, "home">, host: LabHost, what: keyof Wiring): string {
  return shellQuote(`${spec.home}/disk/${what}.${host.name}`);
}

/** Returns the commands that change the wiring of a host, now and for its next boots. */
export function rewire(
  spec: Pick<LabSpec, "home">,
  host: LabHost,
  { bridge, state }: Partial<Wiring>,
): string {
  const store = (what: keyof Wiring, value: string | undefined) =>
    value === undefined ? [] : [`echo ${value} > ${wiringFile(spec, host, what)}`];
  const words = [state, bridge === undefined ? undefined : `master ${bridge}`];
  // Without the subshell, `sh -e` would ignore that a negated command has failed.
  const isGone = `(! ip link show ${cableInterface(host)} > /dev/null 2>&1)`;
  return [
    ...store("bridge", bridge),
    ...store("state", state),
    // A host that is being fenced can lose its interface between the first two commands.
    `${isGone} || ip link set ${cableInterface(host)} ${words.filter((w) => w !== undefined).join(" ")} || ${isGone}`,
  ].join("\n");
}

/** Returns the commands that connect a booting host. `HOST_PID` is its pid 1 as seen from the outer container. */
export function connectHost(spec: Pick<LabSpec, "home">, host: LabHost): string {
  const stored = (what: keyof Wiring) =>
    `$(cat ${wiringFile(spec, host, what)} 2> /dev/null || echo ${defaultWiring[what]})`;
  return [
    `ip link del ${cableInterface(host)} 2>/dev/null || :`,
    `ip link add ${cableInterface(host)} type veth peer name eth0 address ${host.mac} netns $HOST_PID`,
    `ip link set ${cableInterface(host)} ${stored("state")} master ${stored("bridge")}`,
  ].join("\n");
}

/** Returns the commands that connect a host to the default bridge again, with its cable up. */
export function resetWiring(spec: Pick<LabSpec, "home">, host: LabHost): string {
  return rewire(spec, host, defaultWiring);
}
