/**
 * Remote hosts that come back. If a host was shut down, or all members have given up trying to reach it, the cluster does not use it until
 * somebody notices that it is there again. The controller tries its port now and then, and lets the plan connect when the host answers.
 * Differs: with the original, somebody has to clean up the failures, unless `reconnect_interval` is set.
 */
import { idOf } from "../../../base/xml/node.ts";
import { nvpairValue } from "../../cib/attributes.ts";
import type { CibDoc } from "../../cib/document.ts";
import type { RemoteEvent } from "../api/remote.ts";
import type { Context, Timer } from "../context.ts";
import type { Membership } from "../membership.ts";
import { type Address, addressOf } from "../remote/address.ts";
import { connections, hostsShutDown } from "../remote/scheduling.ts";
import { hostOf } from "../remote/state.ts";
import { transientAttributes } from "../status-section.ts";

const PAUSE_MS = 10_000;
const ANSWER_MS = 5000;

export interface ReturningPort {
  doc(): CibDoc;
  /** The controller has nothing to do, so nobody is connecting at the moment. */
  isIdle(): boolean;
  /** The host has only lost its disks, and its resources may have gone on: it stays out until somebody unfences it. */
  isLockedOut(name: string): boolean;
}

/** A host that does not take part, and the members that have given it up. */
interface Absent {
  readonly name: string;
  readonly to: Address;
  readonly isShutDown: boolean;
  readonly givenUpBy: readonly string[];
}

function hasFailed(doc: CibDoc, nodeId: string, resource: string): boolean {
  const names = [...transientAttributes(doc, nodeId).keys()];
  return names.some((name) => name.startsWith(`fail-count-${resource}#`));
}

export class ReturningHosts {
  private readonly timer: Timer;
  /** Hosts that have been asked, by the number of the connection. */
  private readonly asked = new Map<number, Absent>();

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly port: ReturningPort,
  ) {
    this.timer = context.timer("remote-return", () => this.look());
  }

  /** A membership is synchronised. */
  resume(): void {
    this.asked.clear();
    if (this.membership.isController) this.timer.set(PAUSE_MS);
    else this.timer.cancel();
  }

  private look(): void {
    this.timer.set(PAUSE_MS);
    if (!this.port.isIdle()) return;
    for (const absent of this.absent()) {
      const link = this.context.newJob();
      this.asked.set(link, absent);
      this.context.effect({
        ...{ kind: "remote-open", link, node: absent.name, isTrial: true },
        ...absent.to,
        timeoutMs: ANSWER_MS,
      });
    }
  }

  private absent(): readonly Absent[] {
    const doc = this.port.doc();
    const shutDown = hostsShutDown(doc);
    return connections(doc).flatMap((primitive) => {
      const name = idOf(primitive);
      const parameter = (which: string) => nvpairValue(primitive, "instance_attributes", which);
      if (hostOf(doc, name) !== undefined || this.port.isLockedOut(name)) return [];
      const isShutDown = shutDown.includes(name);
      // With this interval, the plan itself tries again.
      const hasInterval = parameter("reconnect_interval") !== undefined;
      const givenUpBy = this.membership.members.flatMap((id) => {
        const node = this.context.cibName(id, this.membership.nameOf(id));
        return !hasInterval && hasFailed(doc, node.id, name) ? [node.uname] : [];
      });
      const to = addressOf(name, parameter, this.context.config.remotePort);
      return isShutDown || givenUpBy.length > 0 ? [{ name, to, isShutDown, givenUpBy }] : [];
    });
  }

  /** Takes what became of a connection; returns false if it is not one of ours. */
  event(event: RemoteEvent): boolean {
    const absent = this.asked.get(event.link);
    if (absent === undefined) return false;
    this.asked.delete(event.link);
    if (event.kind !== "remote-opened") return true;
    this.context.effect({ kind: "remote-close", link: event.link, isAbrupt: false });
    if (this.port.isIdle()) this.welcome(absent);
    return true;
  }

  private welcome({ name, isShutDown, givenUpBy }: Absent): void {
    this.context.log("notice", `Remote node ${name} is there again`);
    for (const node of givenUpBy) {
      this.context.multicast({
        ...{ kind: "clear-failure", node, resource: name, operation: "", intervalMs: 0 },
        dropEntry: true,
      });
    }
    if (!isShutDown) return;
    this.context.multicast({ kind: "attribute", node: name, name: "shutdown", pattern: false });
  }
}
