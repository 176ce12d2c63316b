/** The messages between instances of `quorate adopt`, as JSON. Whatever is neither one of them nor from a newer version is ignored. */
import { whyNewer } from "../base/formats.ts";
import type { AdoptionMessage, HostFacts, NodeJob, NodeReport, Stack } from "./model.ts";

/** The process group of the instances. */
export const ADOPTION_GROUP = "quorate:adopt";

/** Longer texts are cut off, so that a report always fits into one message. */
const MAX_TEXT = 4000;
const MAX_OBSTACLES = 20;

const jobs: readonly NodeJob[] = [
  "start-ring",
  "await-pause",
  "stop-manager",
  "swap-ring",
  "start-manager",
];

type Fields = Readonly<Record<string, unknown>>;

function fieldsOf(value: unknown): Fields {
  return typeof value === "object" && value !== null ? (value as Fields) : {};
}

const isText = (value: unknown): value is string => typeof value === "string";
const isStack = (value: unknown): value is Stack => value === "original" || value === "quorate";
const jobOf = (value: unknown) => jobs.find((job) => job === value);
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

function factsOf(value: Fields): HostFacts {
  const { ring, manager, hasBegun, isPaused, obstacles, bootId } = value;
  return {
    ring: isStack(ring) ? ring : undefined,
    manager: isStack(manager) ? manager : undefined,
    hasBegun: hasBegun === true,
    isPaused: isPaused === true,
    obstacles: listOf(obstacles).filter(isText),
    ...(isText(bootId) && { bootId }),
  };
}

function reportOf(value: Fields): NodeReport | undefined {
  const { name, goal, answer, error, givenAt } = value;
  if (!isText(name) || !isStack(goal)) return undefined;
  return {
    ...factsOf(value),
    name,
    goal,
    answer: answer === "yes" || answer === "no" ? answer : undefined,
    isRecovery: value["isRecovery"] === true,
    ...(value["isForced"] === true && { isForced: true }),
    ...(typeof givenAt === "number" && { givenAt }),
    ...(value["isStandIn"] === true && { isStandIn: true }),
    canAnswer: value["canAnswer"] === true,
    job: jobOf(value["job"]),
    error: isText(error) ? error : undefined,
  };
}

export function encodeAdoption(message: AdoptionMessage): Uint8Array {
  const shortened = (key: string, value: unknown) => {
    if (key === "obstacles") return listOf(value).slice(0, MAX_OBSTACLES);
    return isText(value) ? value.slice(0, MAX_TEXT) : value;
  };
  return new TextEncoder().encode(JSON.stringify(message, shortened));
}

/** Returns undefined for anything that is not such a message. */
export function decodeAdoption(data: Uint8Array): AdoptionMessage | undefined {
  let value: Fields;
  try {
    value = fieldsOf(JSON.parse(new TextDecoder().decode(data)));
  } catch {
    return undefined;
  }
  const newer = whyNewer("adoptionMessage", value["format"], "its message");
  if (newer !== undefined) return { kind: "newer", text: newer };
  const { kind, text } = value;
  if (kind === "report") {
    const report = reportOf(fieldsOf(value["report"]));
    return report && { kind, report };
  }
  if (kind === "instruct") {
    const job = jobOf(value["job"]);
    const to = listOf(value["to"]).filter((id): id is number => Number.isSafeInteger(id));
    return job && { kind, job, to };
  }
  if (!isText(text)) return undefined;
  if (kind === "propose" || kind === "print") return { kind, text };
  return kind === "end" ? { kind, text, isDone: value["isDone"] === true } : undefined;
}
