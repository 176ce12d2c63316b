/** Everything about a cluster that its simulation needs. */
import type { Millis } from "../../base/core.ts";
import type { KnownCluster } from "../../simulator/configuration.ts";
import type { AgentAttributes } from "./agent-attributes.ts";
import type { RealCluster } from "./baseline.ts";
import type { RehearsedDevice } from "./fence-devices.ts";
import type { NodesOutsideRing } from "./hosts.ts";
import type { KnownFailure, UnreliableAction } from "./past.ts";
import type { RehearsedServices } from "./services.ts";

export interface ClusterFeatures
  extends KnownCluster,
    RehearsedServices,
    NodesOutsideRing,
    AgentAttributes {
  readonly devices: readonly RehearsedDevice[];
  /** Tickets that this site holds. */
  readonly tickets: readonly string[];
  readonly real: RealCluster;
  /** How long actions take in milliseconds, by `actionKey`. */
  readonly times: Readonly<Record<string, Millis>>;
  /** Services for which that is only estimated. */
  readonly estimated: readonly string[];
  readonly knownFailures: readonly KnownFailure[];
  /** Actions that have failed now and then, and so do here. */
  readonly unreliable: readonly UnreliableAction[];
  /** The longest interval of a monitor: later than that, the cluster notices nothing new. */
  readonly longestMonitorMs: Millis;
  /** Each node has a watchdog with this timeout. */
  readonly watchdogMs?: Millis;
}
