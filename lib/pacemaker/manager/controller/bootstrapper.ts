/** Sends what the controller adds to the configuration on its own (bootstrap.ts), without repeating a request that was refused. */

import { writeXml } from "../../../base/xml/write.ts";
import { EXPECTED_VOTES } from "../../cib/plugin-stack.ts";
import { rawClusterOption } from "../../cib/properties.ts";
import { managerNodes } from "../../cib/protocol-settings.ts";
import type { NodeName } from "../cib/status.ts";
import type { Context } from "../context.ts";
import type { Membership } from "../membership.ts";
import type { ReplicatedState } from "../replicated-state.ts";
import { type BootstrapRequest, bootstrapRequests } from "./bootstrap.ts";

export interface BootstrapperPort {
  /** Returns what corosync expects, if it has said so. */
  expectedVotes(): number | undefined;
  /** Returns whether changes in this membership are made by a quorum. */
  isCounted(): boolean;
  send(request: BootstrapRequest): void;
}

export class Bootstrapper {
  private readonly context: Context;
  private readonly membership: Membership;
  private readonly state: ReplicatedState;
  private readonly port: BootstrapperPort;
  /** The requests that were last found to be needed. */
  private sent = "";
  /** While entries move to other ids: how many of those requests have not been delivered. */
  private underWay = 0;

  constructor(
    context: Context,
    membership: Membership,
    state: ReplicatedState,
    port: BootstrapperPort,
  ) {
    this.context = context;
    this.membership = membership;
    this.state = state;
    this.port = port;
  }

  roundBegins(): void {
    this.sent = "";
    this.underWay = 0;
  }

  /** One of this manager's own requests was delivered. */
  delivered(): void {
    this.underWay = Math.max(0, this.underWay - 1);
  }

  /** How the CIB identifies the members. */
  private get members(): readonly NodeName[] {
    return this.membership.members.flatMap((id) => this.state.nameOf(id) ?? []);
  }

  private expectedVotes(): number | undefined {
    if (this.context.config.form !== "legacy") return undefined;
    const stored = Number.parseInt(
      rawClusterOption(this.state.doc.root, EXPECTED_VOTES) ?? "2",
      10,
    );
    const seen = Math.max(2, this.membership.ringMembers.length, stored || 2);
    return this.port.expectedVotes() ?? seen;
  }

  /**
   * Returns the version for `dc-version`. A node that has just been upgraded is alone at first. If it wrote its version then, its epoch
   * would rise, and its CIB could win against one with real changes.
   */
  private version(): string | undefined {
    const { doc } = this.state;
    const isComplete = managerNodes(doc.root).every((name) => this.membership.isMember(name));
    const isSet = rawClusterOption(doc.root, "dc-version") !== undefined;
    if (isSet && !isComplete && !this.port.isCounted()) return undefined;
    return this.context.config.program.version;
  }

  /** Sends what is missing; returns true if there was anything new. */
  run(): boolean {
    // Halfway, an entry that is deleted but not written yet would look like a missing one.
    if (this.underWay > 0) return true;
    const { config } = this.context;
    const requests = bootstrapRequests(this.state.doc, {
      form: config.form,
      version: this.version(),
      clusterName: config.clusterName,
      hasWatchdog: this.context.watchdog !== undefined,
      watchdogOf: (uname) => this.membership.watchdogOf(uname),
      members: this.members,
      expectedVotes: this.expectedVotes(),
    });
    // Once nothing is missing, the same requests are new again: somebody may remove their result.
    const text = requests.map((r) => writeXml(r.data, { indent: false })).join("");
    const isNew = text !== this.sent;
    this.sent = text;
    if (!isNew || requests.length === 0) return false;
    if (requests.some(({ op }) => op === "cib_delete")) this.underWay = requests.length;
    for (const request of requests) this.port.send(request);
    return true;
  }
}
