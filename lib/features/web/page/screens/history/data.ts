/** What the history shows at the moment: the period, the selection, and the answers of the server. The address keeps them. */

import { effect, signal, untracked } from "@preact/signals";
import type { EventDetail, Timeline } from "../../../history/schemas.ts";
import type { TimeRange } from "../../../history/stretches.ts";
import { isLatest, latest } from "../../../history/zoom.ts";
import { read, reasonOf } from "../../api.ts";
import { now, snapshot } from "../../live.ts";
import { path } from "../../router.ts";

const HOUR = 3_600_000;
/** While somebody moves or zooms, the server is not asked for every step. */
const PATIENCE_MS = 120;
/** Events reach the history some milliseconds after the state changes. */
const NEWS_MS = 700;
/** How many marks there is room for on a wide screen. */
const MARKS = 40;

export interface HistorySelection {
  readonly resource: string;
  readonly node: string;
  /** What somebody did, or what went wrong. */
  readonly kind: "" | "by-hand" | "trouble";
}

const kinds = {
  "": "",
  "by-hand": "changed,standby,back",
  trouble: "off,silent,failed,no-quorum",
} as const;

const query = new URLSearchParams(location.search);
const numberOf = (name: string) => Number(query.get(name)) || undefined;
/** An address with only a beginning means the time since then. */
const since = now.peek() - (numberOf("from") ?? Number.NaN);
const start = latest(since > 0 ? since : 12 * HOUR, now.peek());

export const period = signal<TimeRange>({
  from: numberOf("from") ?? start.from,
  to: numberOf("to") ?? start.to,
});
export const selection = signal<HistorySelection>({ resource: "", node: "", kind: "" });
export const timeline = signal<Timeline | undefined>(undefined);
export const trouble = signal("");
/** Id of the selected event; "" for none. */
export const picked = signal("");
/** The version that is compared with another one; undefined: none. */
export const compared = signal<string | undefined>(query.get("compare") ?? undefined);
export const detail = signal<EventDetail | undefined>(undefined);

function addressOf(route: string, values: Readonly<Record<string, string | number>>): string {
  const given = Object.entries(values).filter(([, value]) => value !== "");
  const texts = given.map(([name, value]): [string, string] => [name, String(value)]);
  return `${route}?${new URLSearchParams(texts)}`;
}

let asked = 0;
/** The period is that of the address, or has been fitted to what is known. */
let isFitted = query.get("from") !== null;

async function load(): Promise<void> {
  const { from, to } = period.peek();
  const { resource, node, kind } = selection.peek();
  const mine = ++asked;
  const span = { from: Math.round(from), to: Math.round(to), limit: MARKS };
  try {
    const answer = await read<Timeline>(
      addressOf("/api/history", { ...span, resource, node, kind: kinds[kind] }),
    );
    if (mine !== asked) return;
    // A young history fills the screen. Its events are asked for anew, since those of a long period are bundled.
    if (!isFitted) {
      isFitted = true;
      if (answer.begin > from) {
        period.value = latest(1.05 * (answer.now - answer.begin), answer.now);
        return await load();
      }
    }
    timeline.value = answer;
    trouble.value = "";
  } catch (error) {
    if (mine === asked) trouble.value = reasonOf(error);
  }
}

async function loadDetail(): Promise<void> {
  const wanted = picked.peek();
  if (wanted === "") return;
  try {
    const answer = await read<EventDetail>(addressOf("/api/history/event", { id: wanted }));
    if (picked.peek() === wanted) detail.value = answer;
  } catch (error) {
    trouble.value = reasonOf(error);
  }
}

function keepInAddress(): void {
  const { from, to } = period.value;
  const { resource, node } = selection.value;
  const isNow = isLatest(
    { from, to },
    untracked(() => now.value),
  );
  const span = isNow ? {} : { from: Math.round(from), to: Math.round(to) };
  const values = { ...span, resource, node, event: picked.value };
  history.replaceState(null, "", addressOf("/history", values).replace(/\?$/, ""));
}

/** Moves the period on with the time, if it ends now. Nobody sees less than a part of a point. */
function moveOn(): void {
  const current = period.peek();
  const length = current.to - current.from;
  const next = latest(length / 1.05, now.value);
  if (wasLatest && next.to - current.to > length / 2000) period.value = next;
}

/** Links from other screens name a resource, a node or an event. */
function takeFromAddress(): void {
  const given = new URLSearchParams(location.search);
  const nameOf = (name: string) => given.get(name) ?? "";
  if (given.size === 0) return;
  selection.value = { resource: nameOf("resource"), node: nameOf("node"), kind: "" };
  picked.value = nameOf("event");
}

let wasLatest = true;

/** Starts to follow the history. Returns what ends that. */
export function followHistory(): () => void {
  takeFromAddress();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const soon = (ms: number) => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      timer = undefined;
      void load();
    }, ms);
  };
  const ends = [
    effect(() => {
      const shown = period.value;
      void selection.value;
      wasLatest = isLatest(shown, now.peek());
      soon(asked === 0 ? 0 : PATIENCE_MS);
    }),
    effect(() => {
      void snapshot.value;
      // Where much happens, each event would put the answer off.
      if (timer === undefined) soon(NEWS_MS);
    }),
    effect(moveOn),
    effect(() => {
      if (path.value === "/history") keepInAddress();
    }),
    effect(() => {
      if (picked.value === "") detail.value = undefined;
      else void loadDetail();
    }),
  ];
  return () => {
    clearTimeout(timer);
    for (const end of ends) end();
  };
}
