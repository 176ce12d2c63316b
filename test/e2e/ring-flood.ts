/**
 * A process group client that sends as fast as it can, run inside a host: `SECONDS MEMBERS BYTES [SENDERS]`. It waits until the
 * group has this many members, floods it, and ends when the last message of every sender has arrived. It prints one line of
 * JSON, and exits with 1 if a message is missing, duplicated or out of order.
 */
import { createHash } from "node:crypto";
import { messageOf } from "../../lib/base/error.ts";
import { withRetries } from "../../lib/client/corosync.ts";
import { connectCpg } from "../../lib/client/cpg.ts";
import { sleepMs } from "../../lib/runtime/clock.ts";
import { ipcTransport } from "../../lib/runtime/ipc/client.ts";
import { until } from "./wait.ts";

/** What a client sent and received. */
export interface FloodResult {
  readonly sent: number;
  readonly received: number;
  /** The digest of all messages in the order of their arrival, which is the same for every member. */
  readonly digest: string;
  /** The longest time until one of the client's own messages was delivered back to it. */
  readonly slowestMs: number;
}

/** A message starts with its number, 1 if it is the last one, and the sender's clock in milliseconds. */
const HEADER_BYTES = 24;
const BURST = 32;

function message(bytes: number, number: number, isLast: boolean): Uint8Array {
  const data = new Uint8Array(Math.max(bytes, HEADER_BYTES));
  const view = new DataView(data.buffer);
  view.setUint32(0, number, true);
  view.setUint32(4, isLast ? 1 : 0, true);
  view.setFloat64(8, performance.now(), true);
  return data;
}

async function flood(
  seconds: number,
  members: number,
  bytes: number,
  senders: number,
): Promise<FloodResult> {
  const client = await connectCpg(ipcTransport({ waiting: "polling" }));
  const digest = createHash("md5");
  const next = new Map<number, number>();
  let [present, received, finished, slowestMs] = [0, 0, 0, 0];
  let fault: string | undefined;
  client.connection.onClose = () => {
    fault ??= "the daemon closed the connection";
  };
  client.onEvent = (event) => {
    if (event.event === "configuration") present = event.members.length;
    if (event.event !== "deliver") return;
    const view = new DataView(event.data.buffer, event.data.byteOffset);
    const number = view.getUint32(0, true);
    const expected = next.get(event.pid) ?? 0;
    if (number !== expected) fault ??= `${event.pid}: message ${number} instead of ${expected}`;
    next.set(event.pid, expected + 1);
    digest.update(`${event.pid}.${number} `);
    received++;
    finished += view.getUint32(4, true);
    if (event.pid === process.pid) {
      slowestMs = Math.max(slowestMs, performance.now() - view.getFloat64(8, true));
    }
  };
  const reach = async (what: string, done: () => boolean) => {
    await until(what, 120_000, () => done() || fault !== undefined, undefined, 2);
    if (fault !== undefined) throw new Error(fault);
  };
  await withRetries(() => client.join("flood", process.pid), sleepMs);
  await reach("all have joined", () => present === members);
  const end = performance.now() + seconds * 1000;
  let sent = 0;
  while (performance.now() < end && fault === undefined) {
    for (let i = 0; i < BURST; i++) await client.multicast(message(bytes, sent++, false), sleepMs);
    await new Promise((resolve) => setImmediate(resolve));
  }
  await client.multicast(message(bytes, sent++, true), sleepMs);
  await reach("all have finished", () => finished === senders);
  return { sent, received, digest: digest.digest("hex"), slowestMs: Math.round(slowestMs) };
}

if (import.meta.main) {
  const [seconds = 1, members = 1, bytes = 64, senders = members] = process.argv
    .slice(2)
    .map(Number);
  try {
    console.log(JSON.stringify(await flood(seconds, members, bytes, senders)));
    process.exit(0);
  } catch (error) {
    console.error(messageOf(error));
    process.exit(1);
  }
}
