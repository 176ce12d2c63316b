/**
 * Keeps the carrier checks of services in step with their addresses, whichever tool has changed those (cib/service-carriers.ts).
 * It is an ordinary change of the configuration, so it reaches the agents as any new parameter does.
 */
import { withCarriersFollowing } from "../../cib/service-carriers.ts";
import type { Context } from "../members/context.ts";
import type { Membership } from "../members/membership.ts";
import { OwnEdits } from "../replication/cib/own-edits.ts";

const NEWS = "The addresses of a service have changed: its carrier check now watches those";

export class CarrierEdits {
  private readonly edits: OwnEdits;

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
  ) {
    this.edits = new OwnEdits(context, membership);
  }

  consider(): void {
    // An edit without quorum could win against real ones.
    if (!this.membership.quorate || !this.edits.isPossible) return;
    const { root } = this.context.doc;
    const next = withCarriersFollowing(root);
    if (next !== root) this.edits.send(next, NEWS);
  }
}
