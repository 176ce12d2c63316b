/**
 * Takes back the stop of a command that has been killed, or whose host is lost (status/own-stops.ts). The manager of the
 * author's node knows whether it is still connected; the controller stands in for a manager that is no member.
 */
import { makePatchset } from "../../base/xml/patch.ts";
import { raiseVersion } from "../cib/document.ts";
import { authoredStops, nodeOfAuthor, withoutStopsOf } from "../status/own-stops.ts";
import { modifyCib } from "./cib/apply.ts";
import type { Context } from "./context.ts";
import type { Membership } from "./membership.ts";
import type { Clients } from "./services/session.ts";

export class AbandonedStops {
  /** The membership and the version for which the last patch was sent, so that a refused one is not repeated. */
  private sentFor: string | undefined;

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly clients: Clients,
  ) {}

  consider(): void {
    const { context, membership } = this;
    const { root, version } = context.doc;
    if (!membership.isSettled || context.isIsolated) return;
    const stops = authoredStops(root).filter(({ author }) => this.isGone(author));
    const occasion = `${membership.label} ${version.adminEpoch} ${version.epoch}`;
    if (stops.length === 0 || occasion === this.sentFor || !this.mayStartAnything) return;
    this.sentFor = occasion;
    const authors = stops.map(({ author }) => author);
    const next = raiseVersion(withoutStopsOf(root, authors), true);
    // The patch fits only this version, so it never overwrites a stop that somebody makes meanwhile.
    modifyCib(
      context,
      "",
      makePatchset(root, next, { versions: "configuration" })!,
      "cib_apply_diff",
    );
    const names = [...new Set(stops.map(({ resource }) => resource))].join(" ");
    context.log("notice", `Taking back the stop of ${names}: the command that made it is gone`);
  }

  private isGone(author: string): boolean {
    const { self, members, isController } = this.membership;
    const nodeId = nodeOfAuthor(author);
    if (nodeId === self.nodeId) return !this.clients.hasAuthor(author);
    return isController && !members.includes(nodeId);
  }

  /** A partition that starts nothing need not write, and its change could win against real ones. */
  private get mayStartAnything(): boolean {
    const { options, settings } = this.context;
    if (this.membership.quorate === true || options.noQuorumPolicy === "ignore") return true;
    return [...settings.configured.primitives.values()].some(
      ({ requires, fenceDevice }) => requires === "nothing" && !fenceDevice,
    );
  }
}
