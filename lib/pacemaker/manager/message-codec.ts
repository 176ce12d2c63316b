/**
 * Encodes the messages of our CPG group: one JSON header line, then a body (XML text or nothing). Decoded messages come from
 * other processes, so every field is checked, and bad input gives a Rejection instead of an exception.
 *
 * Long messages are compressed: the history of 2,000 resources takes a megabyte, of which a few percent are left, and every node sends
 * its own whenever the membership changes.
 */
import { zstdCompressSync, zstdDecompressSync } from "node:zlib";
import * as v from "valibot";
import { isRejection, type Rejection, reject } from "../../base/error.ts";
import { anyObject, integer, parseJson, texts } from "../../base/json.ts";
import { limits } from "../../base/limits.ts";
import { table } from "../../base/table.ts";
import type { Message } from "./messages.ts";

const [text, flag, integers] = [v.string(), v.boolean(), v.array(integer)];
const pairs = v.array(v.strictTuple([integer, v.number()]));
const names = v.array(v.strictTuple([integer, text]));
const maybe = v.exactOptional;

/** Header fields of each kind of message; `body` follows the header. */
const headerFields: Readonly<Record<Message["kind"], v.ObjectEntries>> = {
  statement: {
    label: text,
    uname: text,
    fresh: flag,
    established: flag,
    hasHistory: flag,
    quorateSeq: integer,
    quoratePosition: integer,
    promised: integer,
    adminEpoch: integer,
    epoch: integer,
    numUpdates: integer,
    digest: text,
    joined: pairs,
    // Older versions do not send these lists: a ring can contain several versions during an upgrade.
    names: maybe(names, []),
    missed: maybe(integers, []),
    absent: maybe(pairs, []),
    clock: maybe(integer),
    ownClock: maybe(integer),
    clockZero: maybe(integer),
    knowsGroups: maybe(flag),
    protocol: maybe(integer),
    highestLevel: maybe(integer),
    version: maybe(text),
    commit: maybe(text),
    level: maybe(integer),
    levelLimit: maybe(integer),
    needed: maybe(texts),
    identity: maybe(text),
    clusterName: maybe(text),
    nodes: maybe(texts),
    hasRingName: maybe(flag),
    isServing: maybe(flag),
    ageMs: maybe(integer),
    problem: maybe(text),
    diverged: maybe(flag),
    life: maybe(text),
    watchdogMs: maybe(integer),
    watchdogLateMs: maybe(integer),
    hasSbdDisks: maybe(flag),
    remotes: maybe(text),
    privateAttributes: maybe(text),
    dampened: maybe(text),
  },
  state: {
    label: text,
    quorateSeq: integer,
    quoratePosition: integer,
    joined: pairs,
  },
  publish: {
    label: text,
    inFlight: texts,
    load: integer,
    cores: integer,
    actionLimit: maybe(integer),
    featureSet: maybe(text),
  },
  "remote-state": { label: text, node: text, container: maybe(text), isUp: flag },
  "remote-maintenance": { label: text, entering: texts, leaving: texts },
  load: { label: text, load: integer, cores: integer, actionLimit: maybe(integer) },
  request: {
    id: integer,
    op: text,
    section: text,
    callOptions: integer,
    user: text,
    groups: maybe(texts),
    client: text,
    now: integer,
    offset: integer,
  },
  seen: { label: text, upTo: integer },
  persisted: { label: text, upTo: integer, fingerprint: maybe(integer) },
  audit: { label: text, fingerprint: maybe(integer) },
  "disk-trouble": { label: text, reason: text },
  "quorum-mark": {
    label: text,
    quorate: flag,
    backed: flag,
    needed: integer,
    votes: pairs,
    viaDevice: maybe(flag),
  },
  clock: { label: text, epochMs: integer, shift: integer },
  order: { label: text, to: integer, node: maybe(text), key: text, now: integer },
  result: {
    node: maybe(text),
    key: text,
    resource: text,
    operation: text,
    intervalMs: integer,
    rc: integer,
    status: integer,
    targetRc: integer,
    onFail: text,
    now: integer,
    era: maybe(text),
    clockZero: maybe(integer),
  },
  ack: {
    key: text,
    rc: integer,
    status: integer,
    node: maybe(text),
    resource: maybe(text),
    intervalMs: maybe(integer),
    count: maybe(integer),
    threshold: maybe(integer),
    reason: maybe(text),
  },
  attribute: {
    node: text,
    name: text,
    value: maybe(text),
    pattern: flag,
    isPrivate: maybe(flag),
  },
  "attribute-delay": { name: text, delayMs: integer, creates: flag },
  "attributes-due": { name: maybe(text) },
  "clear-failure": {
    node: text,
    resource: text,
    operation: text,
    intervalMs: integer,
    dropEntry: flag,
  },
  "executor-request": {
    to: integer,
    node: maybe(text),
    task: text,
    resource: text,
    key: text,
    client: text,
    now: integer,
  },
  "state-question": { to: integer, key: text },
  "state-answer": { key: text, state: text },
  "history-deleted": {
    node: maybe(text),
    resource: text,
    entry: text,
    key: text,
  },
  plan: { label: text, number: integer, cause: text, steps: texts, input: text },
  "plan-end": {
    label: text,
    number: integer,
    isComplete: flag,
    reason: text,
    durationMs: integer,
  },
  "leave-granted": { label: text, to: integer },
  "fence-ask": {
    id: text,
    target: text,
    action: text,
    owner: integer,
    client: text,
    timeoutMs: integer,
    delayMs: integer,
    isConfirmed: flag,
    mayUseTarget: flag,
    needsQuorum: flag,
    isRevocable: flag,
    targetProcess: maybe(integer),
    usedAgainst: maybe(texts),
  },
  "fence-offer": { id: text },
  "fence-run": {
    id: text,
    step: integer,
    to: integer,
    device: text,
    action: text,
    timeoutMs: integer,
    delayMs: integer,
  },
  "fence-begin": { label: text, id: text, step: integer },
  "fence-ran": {
    id: text,
    step: integer,
    isDone: flag,
    status: integer,
    reason: text,
  },
  "fence-done": {
    id: text,
    isDone: flag,
    status: integer,
    reason: text,
    delegate: text,
    completedMs: integer,
    isFabric: maybe(flag),
  },
  "fence-recall": { label: text, id: text },
  "node-off": { label: text, node: text, now: maybe(integer, 0) },
  "fence-history": {},
  "fence-forget": { target: text },
  echo: { number: integer },
  anew: {
    label: text,
    without: maybe(integers),
    isSilent: maybe(flag),
    diverged: maybe(flag),
  },
  goodbye: {},
};

const headers = table(
  Object.fromEntries(Object.entries(headerFields).map(([kind, all]) => [kind, v.object(all)])),
);

const KINDS_WITH_BODY: ReadonlySet<string> = new Set([
  "statement",
  "state",
  "publish",
  "remote-state",
  "request",
  "order",
  "result",
  "executor-request",
  "fence-offer",
  "fence-history",
]);

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: false });
const NEWLINE = 10;
/** From this length on, messages are compressed. */
const LONG_BYTES = 64 * 1024;
/** First byte of compressed data; that of a header is a brace. */
const COMPRESSED = 0x28;

/** Returns header line and body as bytes. */
export function encodeMessage(message: Message): Uint8Array {
  const { body, ...header } = "body" in message ? message : { ...message, body: "" };
  // The body can be the whole CIB, which is not copied into a longer text first.
  const line = `${JSON.stringify(header)}\n`;
  const bytes = new Uint8Array(Buffer.byteLength(line) + Buffer.byteLength(body));
  encoder.encodeInto(body, bytes.subarray(encoder.encodeInto(line, bytes).written));
  return bytes.length < LONG_BYTES ? bytes : zstdCompressSync(bytes);
}

/** Returns the bytes of a message as they were before they were compressed; undefined if they are damaged or too many. */
function plainBytes(bytes: Uint8Array): Uint8Array | undefined {
  if (bytes[0] !== COMPRESSED) return bytes;
  try {
    return zstdDecompressSync(bytes, { maxOutputLength: limits.memberMessageBytes });
  } catch {
    return undefined;
  }
}

/** Returns the decoded message, or why it is invalid. */
export function decodeMessage(received: Uint8Array): Message | Rejection {
  const bytes = plainBytes(received);
  if (bytes === undefined) return reject("message", "the compressed data is damaged or too long");
  const end = bytes.indexOf(NEWLINE);
  if (end < 0) return reject("message", "no header line");
  const header = parseJson(decoder.decode(bytes.subarray(0, end)));
  if (!v.is(anyObject, header)) return reject("message", "the header is not a JSON object");
  const { kind } = header;
  const schema = typeof kind === "string" ? headers[kind] : undefined;
  if (schema === undefined) return reject("message", `unknown kind ${JSON.stringify(kind)}`);
  // JSON has null for a number that is not finite.
  for (const name in header) if (header[name] === null) delete header[name];
  const { issues, output } = v.safeParse(schema, header, { abortEarly: true });
  if (issues !== undefined) {
    return reject("message", `${kind}: ${v.getDotPath(issues[0])} is missing or of the wrong type`);
  }
  const message: Record<string, unknown> = { kind, ...(output as object) };
  if (KINDS_WITH_BODY.has(String(kind))) message["body"] = decoder.decode(bytes.subarray(end + 1));
  return message as unknown as Message;
}

/** Returns the decoded message, or undefined if it is invalid. */
export function tryDecode(bytes: Uint8Array): Message | undefined {
  const message = decodeMessage(bytes);
  return isRejection(message) ? undefined : message;
}
