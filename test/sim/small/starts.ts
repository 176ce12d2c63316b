/** Where the search begins: the clusters at rest, and states that lie too deep for two events to reach. */
import {
  CHAINED,
  type Cluster,
  DRAINING,
  DRAINING_AFTER_DATABASE,
  DRAINING_AFTER_UNIT,
  FENCED,
  MIGRATING,
  ORDERED,
  PAIR,
  PROMOTABLE,
  README,
  REPLICATED,
  UNFENCED,
  WITH_DEVICE,
  withSlowPlans,
  withSlowStart,
} from "./clusters.ts";

export interface Start {
  readonly name: string;
  readonly cluster: Cluster;
  /** The events that lead to the state, as a case is written (cases.ts). */
  readonly prepared?: string;
  /** The time from the last of those events to the state. Without it, the state is at rest. */
  readonly afterMs?: number;
  /** The events that are played from there; by default all. */
  readonly events?: RegExp;
}

export const STARTS: readonly Start[] = [
  { name: "readme", cluster: README },
  { name: "pair", cluster: PAIR },
  { name: "device", cluster: WITH_DEVICE },
  { name: "fenced", cluster: FENCED },
  { name: "promotable", cluster: PROMOTABLE },
  { name: "migration", cluster: MIGRATING },
  { name: "replicated", cluster: REPLICATED },
  {
    name: "ordered",
    cluster: ORDERED,
    events: /^((off|boot|stop|cut|manager|longpause|maintenance)7$|off6|repair|(un)?manage(-|$))/,
  },
  { name: "default-timers", cluster: UNFENCED, events: /^(cut|repair|refresh|rename|delete)/ },
  { name: "chained-addresses", cluster: CHAINED, events: /^(cut7$|cut7to8|off[68]|repair)/ },
  {
    name: "unmanaged-holder-cut-off",
    cluster: UNFENCED,
    prepared: "maintenance cut7 manage",
    events: /^((off|boot|stop|manager)[68]|repair|refresh|rename|delete)/,
  },
  {
    name: "unmanaged-holder-cut-off-in-refresh",
    cluster: UNFENCED,
    prepared: "maintenance refresh cut7@10",
    events: /^(manager[68]|manage$|repair|rename|delete)/,
  },
  ...["maintenance", "maintenance7", "unmanage"].map((begin) => ({
    name: `readme-in-${begin}`,
    cluster: README,
    prepared: begin,
    events: /^((off|cut|manager|longpause)7$|cut[68]to7|manager6|manage$)/,
  })),
  {
    name: "returning-after-maintenance",
    cluster: README,
    prepared: "maintenance7 cut7 manage",
    events: /^((off|cut|manager)7$|manager[68]|repair)/,
  },
  {
    name: "blocked-by-failed-stop",
    cluster: UNFENCED,
    prepared: "hangstop failmonitor manager7@51",
    events: /^((off|cut|manager|longpause)7$|manager6|refresh)/,
  },
  ...["maintenance", "maintenance7", "unmanage"].map((begin) => ({
    name: `moved-by-hand-in-${begin}`,
    cluster: FENCED,
    prepared: `${begin} byhand`,
    events: /^((off|boot|stop|manager|cut)[678]$|repair|refresh|manage$)/,
  })),
  {
    // A host that is cut off in maintenance keeps what nobody knows of (docs/reference/limits.md).
    name: "moved-by-hand-without-fencing",
    cluster: { ...UNFENCED, isMovedByHand: true },
    prepared: "maintenance byhand",
    events: /^((off|boot|stop|manager)[678]$|cut7$|repair|refresh|manage$)/,
  },
  {
    name: "slow-start",
    cluster: withSlowStart(README),
    events: /^((cut|manager|longpause|standby)7$|(off|manager)6|repair|refresh)/,
  },
  {
    name: "slow-start-in-split",
    cluster: withSlowStart(PAIR),
    prepared: "cut7",
    afterMs: 4000,
    events: /^(off|boot|manager|longpause|repair|refresh)/,
  },
  {
    name: "migration-under-way",
    cluster: MIGRATING,
    prepared: "move8 move6@500",
    afterMs: 500,
    events: /^((off|boot|cut|manager|longpause)[78]$|manager6|repair|refresh)/,
  },
  {
    name: "migration-from-hanging-source",
    cluster: MIGRATING,
    prepared: "move8 move6@500 hang7@100",
    afterMs: 400,
    events: /^(cut7$|(off|boot)[78]|manager[68]|repair|refresh)/,
  },
  {
    name: "alone-with-slow-plans",
    cluster: withSlowPlans(PAIR),
    prepared: "off6 off7 boot7",
    events: /^(boot|manager|pause|standby6|maintenance|manage|refresh)/,
  },
  {
    name: "alone-in-slow-start",
    cluster: withSlowStart(PAIR),
    prepared: "off6 off7 boot7",
    afterMs: 4000,
    events: /^(boot6|standby6|refresh|maintenance$|manage$)/,
  },
  {
    name: "draining",
    cluster: DRAINING,
    events: /^((stop|cut|manager|corosync|standby)7$|manager6|repair|disable|restart)/,
  },
  {
    name: "draining-after-database",
    cluster: DRAINING_AFTER_DATABASE,
    events: /^((stop|manager|corosync|standby)7$|manager6|refresh|disable)/,
  },
  {
    name: "draining-after-unit",
    cluster: DRAINING_AFTER_UNIT,
    events: /^((stop|corosync|standby)7$|manager6|disable)/,
  },
  ...(
    [
      ["failing-start", README, "failstart"],
      ["failing-start-of-unit", PAIR, "failstart-unit"],
      ["failing-stop", README, "failstop"],
      ["failing-stop-with-fencing", FENCED, "failstop"],
      ["hanging-stop", UNFENCED, "hangstop"],
      ["failing-promotion", PROMOTABLE, "failpromote"],
    ] as const
  ).map(([name, cluster, prepared]) => ({
    name,
    cluster,
    prepared,
    events: /^((off|boot|stop|cut|standby)7$|manager[67]|repair|refresh|failmonitor$)/,
  })),
];

/** Its sequences of up to four events are few enough to play them all, each event at rest. */
export const WALKS: Start = {
  name: "pair",
  cluster: PAIR,
  events: /^((stop|boot)[67]|cut7|repair)$/,
};
export const WALK_REACH = { depth: 4, isAtRest: true } as const;

export function startNamed(name: string): Start {
  const found = STARTS.find((one) => one.name === name);
  if (found !== undefined) return found;
  throw new Error(`no start is called ${name}: ${STARTS.map((one) => one.name).join(", ")}`);
}
