/** The messages between instances of `quorate adopt`, as JSON. Whatever is neither one of them nor from a newer version is ignored. */
import * as v from "valibot";
import { formatOfJson, whyNewer } from "../../base/formats.ts";
import { integer, parseJson } from "../../base/json.ts";
import type { AdoptionMessage } from "./model.ts";

/** The process group of the instances. */
export const ADOPTION_GROUP = "quorate:adopt";

/** Longer texts are cut off, so that a report always fits into one message. */
const MAX_TEXT = 4000;
const MAX_OBSTACLES = 20;

const text = v.string();
const job = v.picklist(["start-ring", "await-pause", "stop-manager", "swap-ring", "start-manager"]);
const stack = v.picklist(["original", "quorate"]);

// A part that is missing, or that this version does not understand, does not spoil the message.
const flag = v.fallback(v.boolean(), false);
const maybe = <T>(schema: v.GenericSchema<T>) =>
  v.fallback(v.undefinedable(schema), () => undefined);
const listOf = <T>(item: v.GenericSchema<T>) =>
  v.pipe(
    v.fallback(v.array(v.unknown()), []),
    v.transform((items) => items.filter((one) => v.is(item, one))),
  );

const report = v.object({
  name: text,
  goal: stack,
  ring: maybe(stack),
  manager: maybe(stack),
  hasBegun: flag,
  isPaused: flag,
  obstacles: listOf(text),
  bootId: maybe(text),
  revoked: maybe(v.array(text)),
  isRecovery: flag,
  isForced: maybe(v.literal(true)),
  givenAt: maybe(v.number()),
  isStandIn: maybe(v.literal(true)),
  answer: maybe(v.picklist(["yes", "no"])),
  canAnswer: flag,
  job: maybe(job),
  error: maybe(text),
});

const adoptionMessage = v.variant("kind", [
  v.object({ kind: v.literal("report"), report }),
  v.object({ kind: v.literal("instruct"), job, to: listOf(integer) }),
  v.object({ kind: v.picklist(["propose", "print"]), text }),
  v.object({ kind: v.literal("end"), text, isDone: flag }),
]);

export function encodeAdoption(message: AdoptionMessage): Uint8Array {
  const shortened = (key: string, value: unknown) => {
    if (key === "obstacles" && Array.isArray(value)) return value.slice(0, MAX_OBSTACLES);
    return typeof value === "string" ? value.slice(0, MAX_TEXT) : value;
  };
  return new TextEncoder().encode(JSON.stringify(message, shortened));
}

/** Returns undefined for anything that is not such a message. */
export function decodeAdoption(data: Uint8Array): AdoptionMessage | undefined {
  const value = parseJson(data);
  const newer = whyNewer("adoptionMessage", formatOfJson(value), "its message");
  if (newer !== undefined) return { kind: "newer", text: newer };
  const { success, output } = v.safeParse(adoptionMessage, value);
  return success ? output : undefined;
}
