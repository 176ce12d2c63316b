/** Everything that follows from the recorded entries, whatever part of it a page shows. */
import type { NodeNaming } from "../../../pacemaker/history/changes.ts";
import type { HistoryEntry } from "../../../pacemaker/history/record.ts";
import type { NodeCondition } from "../now/snapshot-schema.ts";
import { type Incident, incidentsOf } from "./marks.ts";
import { nodeTimes, withoutMinorities } from "./nodes.ts";
import type { PresentCluster } from "./present.ts";
import { type ServiceTimes, serviceTimes } from "./services.ts";
import type { Stretch } from "./stretches.ts";

export interface Chronology {
  /** By time. */
  readonly entries: readonly HistoryEntry[];
  readonly incidents: readonly Incident[];
  readonly services: ServiceTimes;
  readonly nodes: ReadonlyMap<string, readonly Stretch<NodeCondition>[]>;
  /** What was true when this was made. */
  readonly present: PresentCluster;
  readonly nodeName: NodeNaming;
}

/** @param recorded all entries that are known, by time */
export function chronologyOf(
  recorded: readonly HistoryEntry[],
  present: PresentCluster,
  nodeName: NodeNaming,
): Chronology {
  const entries = withoutMinorities(recorded);
  return {
    entries,
    incidents: incidentsOf(entries, nodeName),
    services: serviceTimes(entries, present),
    nodes: nodeTimes(entries, present.nodes, present.now, nodeName),
    present,
    nodeName,
  };
}
