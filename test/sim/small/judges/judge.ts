/** A judge follows one trial, and throws a `Violation`. It goes by what really runs, and knows of no single case. */
import type { SimNode } from "../../../../lib/simulator/sim-node.ts";
import type { SmallEvent } from "../events.ts";

export interface Judge {
  /** An event is about to happen. */
  striking?(event: SmallEvent): void;
  /** An agent is about to act. */
  acting?(sim: SimNode, resource: string, action: string): void;
  /** A resource has ended on a host that has power. */
  stopped?(sim: SimNode, resource: string): void;
  /** Something has begun or ceased to run. */
  changed?(): void;
  /** Called after each event, and every tenth of a second. */
  ticked?(): void;
  /** Returns what the cluster still has time for. There is no rest until then, so the judge must keep a deadline. */
  awaited?(): string | undefined;
  atRest?(): void;
}
