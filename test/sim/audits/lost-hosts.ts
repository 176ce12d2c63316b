/** Nothing starts on a host that is not unfenced, and what ran on a host that has lost its power waits for its fencing. No host is fenced without a cause. */
import type { World } from "../../../lib/simulator/world.ts";
import { Violation } from "./violation.ts";

interface Loss {
  /** What ran there, and may run only once. */
  readonly resources: readonly string[];
  /** How many requests the fence devices had had by then. */
  readonly calls: number;
}

export class LostHosts {
  private readonly losses = new Map<string, Loss>();

  private readonly suspects = new Set<string>();
  private auditedCalls = 0;

  constructor(private readonly world: World) {}

  /** Something has happened that can be a reason to fence a host. */
  suspect(host: string): void {
    // A remote host may have had its connection there.
    for (const { name } of [{ name: host }, ...this.world.remotes.hosts]) this.suspects.add(name);
  }

  /** That reason is over. */
  acquit(host: string): void {
    this.auditCauses();
    this.suspects.delete(host);
  }

  auditCauses(): void {
    const { calls } = this.world.power;
    const innocent = calls
      .slice(this.auditedCalls)
      .find(({ action, target }) => action !== "on" && !this.suspects.has(target));
    this.auditedCalls = calls.length;
    if (innocent !== undefined) throw new Violation(`${innocent.target} is fenced without a cause`);
  }

  isLost(host: string): boolean {
    return this.losses.has(host);
  }

  lost(host: string, resources: readonly string[]): void {
    this.suspect(host);
    const { calls, underWay } = this.world.power;
    // A device that has been asked already acts after the loss.
    const isAsked = [...underWay.values()].includes(host);
    const before = isAsked ? calls.findLastIndex(({ target }) => target === host) : calls.length;
    this.losses.set(host, { resources, calls: before });
  }

  /** The host boots, and can tell for itself what runs there. */
  back(host: string): void {
    this.losses.delete(host);
  }

  /** Returns whether a host is lost, and no fence device has been asked about it since. */
  awaitsFencing(host: string): boolean {
    const loss = this.losses.get(host);
    if (loss === undefined) return false;
    return !this.world.power.calls.slice(loss.calls).some(({ target }) => target === host);
  }

  acting(host: string, resource: string, action: string): void {
    if (action !== "start") return;
    const begins = `start of ${resource} on ${host}`;
    if (this.world.power.revoked.has(host)) throw new Violation(`unfencing: ${begins} before it`);
    for (const [lost, { resources }] of this.losses) {
      if (!resources.includes(resource) || !this.awaitsFencing(lost)) continue;
      throw new Violation(`fencing: ${begins} before that of ${lost}`);
    }
  }
}
