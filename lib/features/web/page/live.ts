/**
 * The connection to the server: keeps the state of the cluster, and knows how old it is. A connection that is lost or silent is opened
 * again, and that of a hidden tab is closed after a while.
 */

import { computed, signal } from "@preact/signals";
import { withTimes } from "../ages.ts";
import type { Snapshot } from "../now/snapshot-schema.ts";
import { type SnapshotChange, withChange } from "../snapshot.ts";
import { Refusal, read, reasonOf } from "./api.ts";
import { timeOf } from "./clock.ts";
import { needsLogin, refreshSession } from "./login.ts";

/** Without news for this long, what the page shows counts as old. The server sends the time every two seconds. */
const SILENCE_MS = 4000;
/** A browser can keep a connection that has died without a sign. */
const RETRY_MS = 5000;
const HIDDEN_MS = 60_000;
/** All pages are asked to connect again at the same moment. */
const RENEW_WITHIN_MS = 10_000;
/** The cluster's time comes in whole seconds. */
const CLOCK_STEP_MS = 2000;

export const snapshot = signal<Snapshot | undefined>(undefined);
/** Why the server does not show the cluster, as a sentence; "" if it does. */
export const refusal = signal("");
/** When the last news arrived, by the browser's clock. */
const receivedAt = signal(Date.now());
/** The browser's clock; it moves once a second. */
const browserTime = signal(Date.now());
/** How far the cluster's clock is ahead. */
const clockAhead = signal(0);
/** The time by the cluster's clock, which all times in the state refer to. It moves once a second. */
export const now = computed(() => browserTime.value + clockAhead.value);
/** How long there have been no news, in milliseconds. */
export const silence = computed(() => Math.max(0, browserTime.value - receivedAt.value));
export const isLost = computed(() => silence.value > SILENCE_MS);

let source: EventSource | undefined;
let openedAt = 0;

function disconnect(): void {
  source?.close();
  source = undefined;
}

function takeTime(at: number): void {
  const ahead = at - Date.now();
  if (Math.abs(ahead - clockAhead.peek()) > CLOCK_STEP_MS) clockAhead.value = ahead;
}

/** Returns why there is no event stream, which browsers do not tell. */
async function askForReason(): Promise<string> {
  try {
    await read("/api/state");
    return "";
  } catch (error) {
    // Without an answer, the last state stays, and is marked as old.
    const isShown = error instanceof Refusal || snapshot.peek() === undefined;
    return isShown ? reasonOf(error).replace(/\.$/, "") : "";
  }
}

/** The browser connects again by itself, unless the server refuses: then the login has ended, or the cluster cannot be asked yet. */
async function onRefusal(): Promise<void> {
  disconnect();
  await refreshSession();
  if (needsLogin()) return;
  refusal.value = await askForReason();
  setTimeout(connect, RETRY_MS);
}

/** Connects. The first message is the whole state, so nothing is missed. The forecasts of a large cluster can follow as a change. */
export function connect(): void {
  disconnect();
  openedAt = Date.now();
  source = new EventSource("/api/events?hurry=1");
  const on = (event: string, take: (data: string) => void) =>
    source?.addEventListener(event, ({ data }: MessageEvent<string>) => {
      receivedAt.value = Date.now();
      take(data);
    });
  on("state", (data) => {
    snapshot.value = JSON.parse(data) as Snapshot;
    refusal.value = "";
  });
  on("change", (data) => {
    const before = snapshot.peek();
    if (before !== undefined)
      snapshot.value = withChange(before, JSON.parse(data) as SnapshotChange);
  });
  on("time", (data) => takeTime((JSON.parse(data) as { readonly at: number }).at));
  on("renew", () => setTimeout(connect, Math.random() * RENEW_WITHIN_MS));
  const opened = source;
  opened.addEventListener("error", () => {
    if (source === opened && opened.readyState === EventSource.CLOSED) void onRefusal();
  });
}

function tick(): void {
  browserTime.value = Date.now();
  const isSilent = isLost.peek() && Date.now() - openedAt > RETRY_MS;
  if (source !== undefined && isSilent) connect();
}

/** Connects, and keeps the connection while somebody can see the page. */
export function stayConnected(): void {
  connect();
  setInterval(tick, 1000);
  let hiding: number | undefined;
  document.addEventListener("visibilitychange", () => {
    clearTimeout(hiding);
    if (document.visibilityState === "hidden") hiding = setTimeout(disconnect, HIDDEN_MS);
    else {
      if (source === undefined) connect();
      tick();
    }
  });
}

/** Returns a text of the server with its times in words. */
export const timed = (text: string) => withTimes(text, now.value, timeOf);
