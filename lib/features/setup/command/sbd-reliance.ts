/** What the CIB says about sbd and watchdogs: the fence devices that use the disks, and the timeouts. */

import type { Instant } from "../../../base/time/instant.ts";
import { parseTimeoutMs } from "../../../base/time/interval.ts";
import { idOf, type XmlElement } from "../../../base/xml/node.ts";
import { agentOf, fenceDevices } from "../../../crm/agent-name.ts";
import { nvpairValue } from "../../../pacemaker/cib/attributes.ts";
import { DISKS, isSbdAgent, NO_GUARD, storedGuard } from "../../../pacemaker/cib/guards.ts";
import { WATCHDOG_AGENT } from "../../../pacemaker/cib/watchdog-device.ts";
import { hasSelfFencing, optionsIn } from "../../../pacemaker/status/option-values.ts";
import type { SbdFacts, SbdPlan, SbdUse } from "./sbd-plan.ts";

/** The arguments of `crm`. */
export type CrmWords = readonly string[];

const NEW_DEVICE = "stonith-sbd";
/** For the ring to notice a loss, and for the agent to start. */
const MARGIN_SECONDS = 30;

const agentType = (root: XmlElement, device: XmlElement): string =>
  agentOf(root, device)?.type ?? "";

export function sbdDevices(root: XmlElement): readonly XmlElement[] {
  return fenceDevices(root).flatMap(({ element }) =>
    isSbdAgent(agentType(root, element)) ? element : [],
  );
}

/** Packages and pcs leave settings that nothing uses, so these alone do not count. */
export function sbdUse(root: XmlElement, { devices, pid }: SbdFacts, now: Instant): SbdUse {
  if (devices.length > 0 && (pid !== undefined || sbdDevices(root).length > 0)) return "disks";
  return hasSelfFencing(optionsIn(root, now).options) ? "watchdogs" : "none";
}

/** Returns whether a node has told the cluster that it is guarded in this way. */
export function isGuarded(root: XmlElement, node: string, use: SbdUse): boolean {
  if (use === "disks") return storedGuard(root, node, "#sbd") === DISKS;
  return (storedGuard(root, node, "#watchdog") ?? NO_GUARD) !== NO_GUARD;
}

const property = (...pairs: readonly string[]): CrmWords => [
  "-F",
  "configure",
  "property",
  ...pairs,
];
const deletion = (id: string): CrmWords => ["-F", "configure", "delete", id];

/** Returns the commands after which the cluster relies neither on the disks nor on watchdogs. */
export function suspension(root: XmlElement, now: Instant): readonly CrmWords[] {
  return [
    ...sbdDevices(root).map((device) => [
      "resource",
      "meta",
      idOf(device),
      "set",
      "target-role",
      "Stopped",
    ]),
    ...(hasSelfFencing(optionsIn(root, now).options)
      ? [property("stonith-watchdog-timeout=0")]
      : []),
  ];
}

const isShorter = (text: string | undefined, seconds: number): boolean =>
  (parseTimeoutMs(text ?? "") ?? 0) < 1000 * seconds;

function deviceChanges(
  root: XmlElement,
  device: XmlElement,
  devices: readonly string[],
  seconds: number,
): readonly CrmWords[] {
  const id = idOf(device);
  const own = (name: string): string | undefined =>
    nvpairValue(device, "instance_attributes", name);
  const set = (name: string, value: string): CrmWords => [
    "resource",
    "param",
    id,
    "set",
    name,
    value,
  ];
  const isFenceSbd = agentType(root, device) === "fence_sbd";
  const limits = ["pcmk_reboot_timeout", "pcmk_off_timeout"].filter(
    (name) => own(name) !== undefined,
  );
  return [
    // Without this parameter, external/sbd takes the disks of each host.
    ...(isFenceSbd
      ? [set("devices", devices.join(","))]
      : own("sbd_device")
        ? [set("sbd_device", devices.join(";"))]
        : []),
    ...[...limits, ...(isFenceSbd ? ["power_timeout"] : [])]
      .filter((name) => isShorter(own(name), seconds))
      .map((name) => set(name, String(seconds))),
    ["resource", "meta", id, "delete", "target-role"],
  ];
}

/** Returns the commands after which the cluster relies on what is planned, and waits long enough for it. */
export function reliance(
  root: XmlElement,
  { devices, timeouts, enablesFencing }: SbdPlan,
  hasFenceSbd: boolean,
  now: Instant,
): readonly CrmWords[] {
  const wait = devices.length > 0 ? timeouts.msgwait : 2 * timeouts.watchdog;
  const seconds = Math.ceil(1.2 * wait) + MARGIN_SECONDS;
  const isShort = isShorter(optionsIn(root, now).options.fencingTimeoutText, seconds);
  const patience = isShort ? [property(`stonith-timeout=${seconds}`)] : [];
  const enabling = enablesFencing ? [property("stonith-enabled=true")] : [];
  const known = sbdDevices(root);
  if (devices.length === 0) {
    const rely = property(`stonith-watchdog-timeout=${wait}`);
    return [...patience, ...known.map(idOf).map(deletion), rely, ...enabling];
  }
  const agent = hasFenceSbd
    ? ["stonith:fence_sbd", "params", `devices=${devices.join(",")}`, `power_timeout=${seconds}`]
    : ["stonith:external/sbd"];
  return [
    ...patience,
    ...known.flatMap((device) => deviceChanges(root, device, devices, seconds)),
    ...(known.length === 0 ? [["-F", "configure", "primitive", NEW_DEVICE, ...agent]] : []),
    ...enabling,
  ];
}

/** Returns the commands that take sbd and the watchdogs out of the configuration, and whether another way of fencing is left. */
export function abandonment(
  root: XmlElement,
  now: Instant,
): {
  readonly commands: readonly CrmWords[];
  readonly canFence: boolean;
} {
  const all = fenceDevices(root).map(({ element }) => element);
  const ours = all.filter(
    (one) => isSbdAgent(agentType(root, one)) || agentType(root, one) === WATCHDOG_AGENT,
  );
  const canFence = all.length > ours.length;
  const commands = [
    ...suspension(root, now),
    ...ours.map(idOf).map(deletion),
    ...(canFence ? [] : [property("stonith-enabled=false")]),
  ];
  return { commands, canFence };
}
