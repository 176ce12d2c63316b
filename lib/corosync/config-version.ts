/**
 * Checks totem.config_version: nodes with different versions of the configuration must not run together. At its first
 * synchronisation with others, a node exits if their version is higher (SERVICES.md "The version of the configuration").
 */
import type { ExitEffect, LogEffect } from "../base/core.ts";
import { decodeCmapSync, encodeCmapSync } from "../wire/cmap.ts";
import type { ServiceEvent, ServiceMulticast } from "../wire/service.ts";

const EXIT_CONFIG_VERSION = 1;

export class ConfigVersionCheck {
  /** Of the file that was read last. */
  version: bigint | undefined;
  private readonly nodeId: number;
  private received: { readonly from: number; readonly version: bigint }[] = [];
  private first = true;
  private readonly tolerated: readonly bigint[];

  /** @param tolerated versions before and after a change that this node has not finished; it can only do so in the ring */
  constructor(nodeId: number, version: bigint | undefined, tolerated: readonly bigint[] = []) {
    this.tolerated = tolerated;
    this.nodeId = nodeId;
    this.version = version;
  }

  /**
   * Handles an event of cmap's round in a synchronisation.
   * @param members those of the current ring.
   * @param boot what this node says about its boot in the same message.
   */
  step(
    event: ServiceEvent,
    members: readonly number[],
    boot?: string,
  ): readonly (ServiceMulticast | LogEffect | ExitEffect)[] {
    switch (event.kind) {
      case "service-init":
        this.received = [];
        return [];
      case "service-process": {
        const body = encodeCmapSync({ reason: 0, configVersion: this.version, boot });
        return [{ kind: "multicast", body }];
      }
      case "deliver":
        this.deliver(event.from, event.body);
        return [];
      case "service-activate": {
        const text = this.mismatch(members);
        if (text === undefined) return [];
        return [
          { kind: "log", level: "error", subsystem: "CMAP", text },
          { kind: "exit", code: EXIT_CONFIG_VERSION },
        ];
      }
      case "service-abort":
        return [];
    }
  }

  private deliver(from: number, body: Uint8Array): void {
    const message = decodeCmapSync(body);
    if (message?.configVersion === undefined || from === this.nodeId) return;
    this.received.push({ from, version: message.configVersion });
  }

  /** Returns the reason why this node must exit, at the end of the round; undefined if it may stay. */
  private mismatch(members: readonly number[]): string | undefined {
    if (!this.first || members.length < 2) return undefined;
    this.first = false;
    const own = this.version ?? 0n;
    if (own === 0n) return undefined;
    let highest = 0n;
    for (const { version } of this.received) if (version > highest) highest = version;
    if (highest <= own || this.tolerated.includes(highest)) return undefined;
    return `Received config version (${highest}) is different than my config version (${own})! Exiting`;
  }
}
