/** The two sets of timers that clusters have without `quorate failover`, as options of a world. */
import { NEW_CLUSTER_TIMERS } from "../../lib/corosync/conf/new-cluster.ts";

const { token, ...others } = NEW_CLUSTER_TIMERS;

export const TIMERS = {
  /** Those that `quorate init` writes. */
  new: { tokenMs: token, totem: Object.entries(others).map(([key, value]) => `${key}: ${value}`) },
  /** corosync's defaults, which apply to a file without timers. */
  old: { tokenMs: 3000, totem: [] },
};
