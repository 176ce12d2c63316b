/** The events above the line of time: what a person did, and what went wrong. What belongs together is one event. */

import { listText } from "../../../base/list-text.ts";
import type { NodeNaming } from "../../../pacemaker/history/changes.ts";
import type { HistoryEntry } from "../../../pacemaker/history/record.ts";
import { isExpected, sentenceOf } from "../../../pacemaker/history/sentences.ts";
import { START_MS } from "../now/moments.ts";
import { deedText, isByHand, nodeSettings } from "./by-hand.ts";
import type { TimeMark } from "./schemas.ts";
import { type HistoryMark, withRoom } from "./time-marks.ts";

/** An event, with the entries that belong to it. The first of them names it. */
export interface Incident {
  readonly id: string;
  readonly at: number;
  mark: HistoryMark;
  readonly entries: HistoryEntry[];
  /** Nodes that it is about, as far as its mark is about nodes. */
  readonly nodes: readonly string[];
}

/** The same service fails again and again: within this time, that is one event. */
const AGAIN_MS = 60_000;

class Incidents {
  readonly all: Incident[] = [];
  /** Nodes that are lost, until they are back. */
  private readonly lost = new Map<string, Incident>();
  private readonly failures = new Map<string, Incident>();
  private isQuorate: boolean | undefined;
  private startedAt = Number.NEGATIVE_INFINITY;

  private add(entry: HistoryEntry, mark: HistoryMark, nodes: readonly string[] = []): Incident {
    const incident = { id: entry.id, at: entry.at, mark, entries: [entry], nodes };
    this.all.push(incident);
    return incident;
  }

  take(entry: HistoryEntry, nodeName: NodeNaming): void {
    if (isByHand(entry)) {
      const settings = nodeSettings(entry, nodeName);
      const mark = settings[0] === undefined ? "changed" : settings[0].isOn ? "standby" : "back";
      this.add(
        entry,
        mark,
        settings.map(({ node }) => node),
      );
    } else if (entry.kind === "members") {
      if (entry.lost.length > 0) {
        const incident = this.add(entry, "silent", entry.lost);
        for (const name of entry.lost) this.lost.set(name, incident);
      } else this.add(entry, entry.left.length > 0 ? "left" : "joined");
      for (const name of entry.joined) this.lost.delete(name);
    } else if (entry.kind === "fencing" && entry.action !== "on") {
      const incident = this.lost.get(entry.target);
      if (incident === undefined) this.add(entry, entry.isDone ? "off" : "failed", [entry.target]);
      else {
        incident.entries.push(entry);
        if (entry.isDone) incident.mark = "off";
      }
    } else if (entry.kind === "operation" && !isExpected(entry)) {
      const key = `${entry.resource} ${entry.node}`;
      const before = this.failures.get(key);
      const last = before?.entries.at(-1)?.at ?? Number.NEGATIVE_INFINITY;
      if (before !== undefined && entry.at - last < AGAIN_MS) before.entries.push(entry);
      else this.failures.set(key, this.add(entry, "failed"));
    } else if (entry.kind === "node" && entry.event === "started") {
      this.startedAt = entry.at;
    } else if (entry.kind === "quorum") {
      const isStart = this.isQuorate !== true && entry.at - this.startedAt < START_MS;
      if (isStart && !entry.isQuorate) return;
      const isNews = this.isQuorate !== undefined && this.isQuorate !== entry.isQuorate;
      if (isNews || !entry.isQuorate) this.add(entry, entry.isQuorate ? "quorum" : "no-quorum");
      this.isQuorate = entry.isQuorate;
    } else if (entry.kind === "node" && entry.event === "disk-trouble") this.add(entry, "failed");
  }
}

/** Returns what happened, by time. */
export function incidentsOf(
  entries: readonly HistoryEntry[],
  nodeName: NodeNaming,
): readonly Incident[] {
  const incidents = new Incidents();
  for (const entry of entries) incidents.take(entry, nodeName);
  return incidents.all;
}

const wasOrWere = ({ length }: readonly string[]): string => (length === 1 ? "was" : "were");

/** Returns an event in a few words: "bela put server8 into standby", "server6 was lost and fenced". */
export function incidentText({ mark, entries, nodes }: Incident, nodeName: NodeNaming): string {
  const [entry] = entries;
  if (entry === undefined) return "";
  if (isByHand(entry)) return `${entry.user || "somebody"} ${deedText(entry, nodeName)}`;
  const were = wasOrWere(nodes);
  if (entry.kind === "members") {
    if (mark === "off") {
      const fenced = nodes.filter((name) =>
        entries.some((one) => one.kind === "fencing" && one.isDone && one.target === name),
      );
      const end =
        fenced.length === nodes.length ? " and" : `; only ${listText(fenced)} ${wasOrWere(fenced)}`;
      return `${listText(nodes)} ${were} lost${end} fenced`;
    }
    if (mark === "silent") return `${listText(nodes)} ${were} lost`;
    const [names, what] =
      mark === "left" ? [entry.left, "went offline"] : [entry.joined, "joined the cluster"];
    return `${listText(names)} ${what}`;
  }
  if (entry.kind === "fencing" && entry.isDone) return `${entry.target} was fenced`;
  if (entry.kind === "operation") {
    const times = entries.length === 1 ? "" : ` ${entries.length} times`;
    return `${entry.resource} failed on ${entry.node}${times}`;
  }
  return sentenceOf(entry, nodeName);
}

/** Returns events as marks, each with its sentence. */
export function marksOf(
  incidents: readonly Incident[],
  room: number,
  nodeName: NodeNaming,
): readonly TimeMark[] {
  // Sentences take time, so only those that are shown get one.
  const known = new Map(incidents.map((incident) => [incident.id, incident]));
  const bare = incidents.map(({ id, at, mark }) => ({
    id,
    at,
    mark,
    text: "",
    count: 1,
    until: at,
  }));
  return withRoom(bare, room).map((mark) => {
    const incident = known.get(mark.id);
    return {
      ...mark,
      text: incident === undefined ? "" : incidentText(incident, nodeName),
    };
  });
}
