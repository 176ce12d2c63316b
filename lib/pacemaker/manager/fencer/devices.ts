/**
 * The fence devices of this node: those in the configuration, and those registered manually with a tool. Only this node knows the
 * latter, until its manager exits.
 */

import type { Instant } from "../../../base/time/instant.ts";
import type { XmlElement } from "../../../base/xml/node.ts";
import type { CibDoc } from "../../cib/document.ts";
import { upgradedIfPossible } from "../../cib/upgrade.ts";
import { WATCHDOG_AGENT } from "../../cib/watchdog-device.ts";
import { usableDevices } from "../../scheduler/usable-devices.ts";
import { withoutInstance } from "../../status/tree.ts";
import type { AgentOperation } from "../operations/history.ts";
import { Device } from "./device.ts";

/** Returns the device that an operation refers to, with the parameters from the plan. */
export function deviceOfOperation({ resource, agent, attributes }: AgentOperation): Device {
  const parameters = [...attributes].filter(([name]) => !name.startsWith("CRM_meta_"));
  return new Device(withoutInstance(resource), agent, new Map(parameters));
}

export interface DevicesPort {
  doc(): CibDoc;
  /** Another number means that the configuration may have changed. */
  configurations(): number;
  /** Epoch seconds, for rules. */
  instant(): Instant;
  readonly nodeName: string;
  /** A device was changed or removed. */
  changed(id: string): void;
}

export class Devices {
  private configurations: number | undefined;
  private configured: readonly Device[] = [];
  readonly byHand = new Map<string, Device>();
  /** `fencing-level` elements that a tool has registered. */
  levelsByHand: readonly XmlElement[] = [];

  constructor(private readonly port: DevicesPort) {}

  /** Configured devices in the order of the configuration, then those registered manually. */
  get all(): readonly Device[] {
    this.read();
    const others = this.configured.filter(({ id }) => !this.byHand.has(id));
    return [...others, ...this.byHand.values()];
  }

  find(id: string): Device | undefined {
    return this.all.find((device) => device.id === id);
  }

  /** The configuration has changed since the devices were last read. */
  get isOutdated(): boolean {
    return this.port.configurations() !== this.configurations;
  }

  /** The CIB in the current schema. */
  get doc(): CibDoc {
    return upgradedIfPossible(this.port.doc());
  }

  /** Returns the configured devices that a node may use. */
  usableBy(nodeName: string): readonly Device[] {
    return usableDevices(this.doc, this.port.instant(), nodeName)
      .filter(({ agent }) => agent !== WATCHDOG_AGENT)
      .map(({ id, agent, parameters, meta }) => {
        const provides = [...meta].filter(([name]) => name === "provides");
        return new Device(id, agent, new Map([...parameters, ...provides]));
      });
  }

  private read(): void {
    if (!this.isOutdated) return;
    const { port } = this;
    this.configurations = port.configurations();
    const before = this.configured;
    this.configured = this.usableBy(port.nodeName).map(
      (device) => before.find((former) => former.isSame(device)) ?? device,
    );
    for (const device of before) if (!this.configured.includes(device)) port.changed(device.id);
  }
}
