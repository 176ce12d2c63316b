/** The identity of this node's configuration, through changes and merges. Copies that lose a merge are kept. */

import type { Millis } from "../../../base/core.ts";
import { uuidOf } from "../../../base/uuid.ts";
import { type CibDoc, versionText } from "../../cib/document.ts";
import { managerNodes } from "../../cib/protocol-settings.ts";
import type { Durable } from "../cib/durable.ts";
import { keptCopy, storedVersion } from "../cib/store.ts";
import type { Context } from "../context.ts";
import type { Membership } from "../membership.ts";
import type { QuorumMark, Statement } from "../messages.ts";
import { configurationFingerprint } from "../protocol/fingerprint.ts";
import { type Identity, identityFor, identityWord, readIdentity, traitsOf } from "./identity.ts";
import { adoptedIdentity } from "./kinship.ts";

export interface LineagePort {
  doc(): CibDoc;
  /** Returns whether this node runs resources. */
  isServing(): boolean;
  durable(): Durable;
}

export class Lineage {
  identity: Identity;
  /** While no member has a usable configuration: why not. */
  problem: string | undefined;
  /** The number of this round, if it has quorum by the vote of a device. */
  private deviceRound = 0;
  private startedAt: Millis = 0;
  private readonly context: Context;
  private readonly membership: Membership;
  private readonly port: LineagePort;

  constructor(context: Context, membership: Membership, port: LineagePort) {
    this.context = context;
    this.membership = membership;
    this.port = port;
    const { identity, standing, problem } = context.config.stored;
    const found = identity ?? identityFor(port.doc(), this.newId);
    const isStillOut = found.excludedFrom === this.ringName && standing === undefined;
    const excludedFrom = isStillOut ? found.excludedFrom : undefined;
    this.identity = { ...found, standing: standing ?? found.standing, excludedFrom };
    this.problem = problem;
  }

  private get ringName(): string {
    return this.context.config.clusterName ?? "";
  }

  private get newId(): string {
    const { seed, nodeId } = this.context.config;
    return uuidOf(`${seed}:${nodeId}:identity`);
  }

  start(): void {
    this.startedAt = this.context.now;
  }

  /** The files on disk must stay as they are, so that an administrator can correct them. */
  get isUnusable(): boolean {
    return this.identity.standing === "unusable";
  }

  /** Our copy must lose against any that an administrator has made. */
  get isEmpty(): boolean {
    return this.identity.standing === "blank" || this.isUnusable;
  }

  /** The fields of our statement. */
  get stated(): Partial<Statement> {
    const { config, now } = this.context;
    const traits = traitsOf(this.port.doc());
    const { clusterName } = this.identity.provisional ?? traits;
    const { problem } = config.stored;
    return {
      identity: identityWord(this.identity),
      ...traits,
      hasRingName: clusterName === this.ringName,
      isServing: this.port.isServing(),
      ageMs: Math.floor(now - this.startedAt),
      ...(this.isUnusable && problem !== undefined && { problem }),
    };
  }

  /** A round ends with this CIB; ours is still the one from before. */
  adopts(doc: CibDoc): void {
    const { statements, verdict, members } = this.membership;
    const donor = verdict!.donor;
    // All members derive the same id, if they have to.
    const [known] = members.flatMap((id) => readIdentity(statements.get(id)!.identity) ?? []);
    const next = adoptedIdentity(statements, donor) ?? identityFor(doc, known!.id);
    this.deviceRound = 0;
    if (next.standing === "unusable") {
      const { uname, problem = "" } = statements.get(donor)!;
      this.problem = `${uname}: ${problem}`;
      return;
    }
    if (this.wouldLose(doc, next))
      this.keepOurs(`lost the merge against ${versionText(doc.version)}`);
    this.problem = undefined;
    this.identity = this.context.isIsolated ? next : { ...next, excludedFrom: undefined };
  }

  /** The other members have turned out to be the cluster of this ring, and our copy is foreign. */
  excluded(): void {
    this.identity = { ...this.identity, excludedFrom: this.ringName };
  }

  /** Returns whether our copy may have a change that the adopted one lacks. If it is merely older, the backups are enough. */
  private wouldLose(doc: CibDoc, next: Identity): boolean {
    const ours = this.port.doc();
    if (this.isEmpty || configurationFingerprint(ours) === configurationFingerprint(doc))
      return false;
    const { statements, verdict, self } = this.membership;
    const [mine, theirs] = [statements.get(self.nodeId)!, statements.get(verdict!.donor)!];
    const isOlder =
      next.id === this.identity.id &&
      mine.adminEpoch === theirs.adminEpoch &&
      mine.epoch < theirs.epoch;
    // Each of two nodes can have quorum alone.
    return !isOlder || this.port.durable().hasUncounted || managerNodes(ours.root).length <= 2;
  }

  private keepOurs(why: string): string {
    const doc = this.port.doc();
    const copy = keptCopy(
      `lost-${doc.version.adminEpoch}.${doc.version.epoch}`,
      storedVersion(doc).text,
    );
    const path = `${this.context.config.cibFolder}/${copy.name}`;
    this.port.durable().writer.keep(copy);
    this.context.log(
      "warning",
      `Configuration ${versionText(doc.version)} ${why}; it is kept in ${path}`,
    );
    return path;
  }

  /** An administrator or an agent has changed the configuration. */
  edited(): void {
    const deviceRound = Math.max(this.identity.deviceRound, this.deviceRound);
    this.identity = { ...this.identity, standing: "edited", deviceRound };
  }

  /** Takes the controller's quorum mark. */
  onQuorumMark({ quorate, viaDevice }: QuorumMark): void {
    const { membership, identity } = this;
    this.deviceRound = viaDevice === true ? membership.roundSeq : 0;
    if (!quorate || this.isEmpty) return;
    const { members, statements } = membership;
    // Once every node has this id, a copy with another one is foreign, however much it looks like ours.
    const isShared =
      members.length > 1 &&
      [...statements.values()].every((s) => s.identity !== undefined) &&
      managerNodes(this.port.doc().root).every((name) => membership.isMember(name));
    const provisional = isShared ? undefined : identity.provisional;
    if (provisional === identity.provisional && identity.standing === "edited") return;
    this.identity = { ...identity, standing: "edited", provisional };
    this.port.durable().writer.writeSoon();
  }

  /** Gives our copy up for that of the others, or for an empty one. Returns where it is kept. */
  giveUp(): readonly string[] {
    const { cibFolder, stored } = this.context.config;
    const kept = this.isUnusable
      ? (stored.rejected ?? []).map(({ name }) => `${cibFolder}/${name}`)
      : this.isEmpty
        ? []
        : [this.keepOurs("was given up by an administrator")];
    this.identity = { id: this.newId, standing: "blank", deviceRound: 0 };
    return kept;
  }
}
