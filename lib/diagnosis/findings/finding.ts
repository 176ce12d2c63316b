/** What `quorate check` reports, and with it rehearse, `crm configure verify` and the web UI. */
import {
  cautionText,
  commandText,
  type RemedyCommand,
  suggest,
} from "../../base/suggested-command.ts";
import type { HoldReason } from "../../pacemaker/status/holds.ts";
import { type FindingRole, type RuleIdOf, rowOf, TOPICS, type Topic } from "./ids.ts";
import type { FindingRecord } from "./records.ts";

export { commandText, type RemedyCommand, TOPICS, type Topic };

/** error: data or a service is at risk; warning: a likely fault would do more damage than necessary; notice: worth knowing. */
export const LEVELS = ["error", "warning", "notice"] as const;
export type FindingLevel = (typeof LEVELS)[number];

/** Words that begin findings. All others are names of objects, options or programs. */
const ORDINARY =
  /^(an?|all|both|each|every|fencing|if|link|no|nothing|on|only|the|there|this|two|with) /;

/** The ids that have no row in ids.ts, by topic. mistakes/all.ts adds those of the mistakes, which cannot be imported here without a cycle. */
export interface OtherIds {
  readonly state: `hold-${HoldReason}`;
}

type IdOf<Name extends Topic> =
  Exclude<RuleIdOf<Name>, "hold-REASON"> | (Name extends keyof OtherIds ? OtherIds[Name] : never);

/** An id, in kebab-case, with one of the topics of its row. Scripts and acknowledgements rely on an id, so it never changes. */
export type FindingKind<Name = Topic> = Name extends Topic
  ? { readonly id: IdOf<Name>; readonly topic: Name }
  : never;

export type FindingId<Name = Topic> = FindingKind<Name>["id"];

/** The kinds of findings that only `quorate rehearse` can have. */
export const TRIAL_IDS = [
  "never-runs",
  "never-promoted",
  "stays-down",
  "single-fencing-level",
  "fence-race",
  "slower-than-timeout",
  "slow-order-chain",
  "moves-back",
  "clone-not-interleaved",
] as const;

/** What a finding says of its case. */
export interface FindingCase {
  /** The ids of the objects, or the names of the nodes, that it is about, the main one first; none for the whole cluster. */
  readonly subjects: readonly string[];
  /** It applies to each of its subjects alike, and none is the main one. */
  readonly isList?: boolean;
  readonly level: FindingLevel;
  /** What is wrong, and where. */
  readonly what: string;
  /** The nodes whose absence is a reason for it. */
  readonly missingNodes?: readonly string[];
  /** The few that are about it, the oldest first. */
  readonly records?: readonly FindingRecord[];
  /** What it can lead to. */
  readonly why: string;
  /** They belong together, in this sequence. */
  readonly remedies: readonly RemedyCommand[];
  /** What to try next if the remedies do not work on a copy. */
  readonly alternatives?: readonly (readonly RemedyCommand[])[];
  /** Why the usual command is not offered, as a phrase about "it". */
  readonly withheld?: string | undefined;
}

export type CheckFinding<Name = Topic> = FindingKind<Name> & FindingCase;

/** Returns a set that the compiler allows only real ids in. */
export const idSet = (...ids: readonly FindingId[]): ReadonlySet<FindingId> => new Set(ids);

/** These waits mean that nodes do not meet. */
const APART = idSet("hold-unseen", "hold-isolated", "hold-round");

export function roleOf({ id }: FindingKind): FindingRole {
  return APART.has(id) ? "apart" : (rowOf(id)?.role ?? "plain");
}

/** Begins the danger of a command that restarts, moves or stops a service. */
export const INTERRUPTION = "only when an interruption is acceptable";

/** Returns a command of the crm shell. */
export const crm = (...words: readonly string[]): RemedyCommand => suggest("crm", ...words);

/** Marks a command as one that needs the site's data. */
export const template = (remedy: RemedyCommand): RemedyCommand => ({ ...remedy, isTemplate: true });

/** Returns a command that only shows something. */
export const inquiry = (...words: RemedyCommand["words"]): RemedyCommand => ({
  words,
  isInquiry: true,
});

/** Returns the command that opens objects of the configuration in an editor. */
export const editing = (...ids: readonly string[]): RemedyCommand =>
  template(crm("configure", "edit", ...ids));

/** Returns what is wrong as the beginning of a sentence. A name keeps its first letter. */
export function titleOf({ what, subjects }: CheckFinding): string {
  const isPlain = ORDINARY.test(what) && !subjects.some((name) => what.startsWith(`${name} `));
  return isPlain ? what.charAt(0).toUpperCase() + what.slice(1) : what;
}

/** Follows a template in a text. It is a comment for the shell. */
export const TEMPLATE_MARK = "  # template";

/** Returns the sentence that stands in for a command that was withheld. */
export const withheldText = (reason: string): string =>
  `The usual command is not offered, because ${reason.replace(/[.?]$/, "")}.`;

/** Returns a remedy as JSON has it: with its command as a line for the shell, and all its sentences as `danger`. */
function remedyJson(remedy: RemedyCommand): Readonly<Record<string, unknown>> {
  const members = Object.entries(remedy).flatMap(([name, value]) => {
    if (["condition", "note", "danger"].includes(name)) return [["danger", cautionText(remedy)]];
    return ["on", "isTemplate", "isInquiry", "isTried"].includes(name) ? [[name, value]] : [];
  });
  const given = members.filter(([, value]) => value !== undefined);
  return { command: commandText(remedy), ...Object.fromEntries(given) };
}

/** Returns a finding as JSON has it. */
export function findingJson<Finding extends CheckFinding>(finding: Finding) {
  const remedies = finding.remedies.map(remedyJson);
  const {
    isList: _isList,
    alternatives: _alternatives,
    missingNodes: _missingNodes,
    ...shown
  } = finding;
  return { ...shown, remedies };
}

/** Groups keys by their value; the value that most keys have comes first. */
export function grouped(
  entries: Iterable<readonly [key: string, value: string]>,
): readonly (readonly [value: string, keys: readonly string[]])[] {
  const groups = new Map<string, string[]>();
  for (const [key, value] of entries) groups.set(value, [...(groups.get(value) ?? []), key]);
  return [...groups].sort(([, a], [, b]) => b.length - a.length);
}

/** A large cluster can have the same flaw a hundred times, which would bury what has just happened. */
const MOST_OF_A_KIND = 5;

function foldedKind(same: readonly CheckFinding[], why: string): readonly CheckFinding[] {
  const rest = same.slice(MOST_OF_A_KIND - 1);
  const [next] = rest;
  if (next === undefined || next.topic === "state" || rest.length === 1) return same;
  const { id, topic, level } = next;
  const kind = { id, topic } as FindingKind;
  const subjects = [...new Set(rest.flatMap((one) => one.subjects.slice(0, 1)))];
  const more = {
    ...kind,
    level,
    subjects,
    isList: true,
    what: `there are ${rest.length} more findings of the kind ${id}`,
    why,
    remedies: [inquiry("quorate", "check", topic)],
  };
  return [...same.slice(0, MOST_OF_A_KIND - 1), more];
}

/** Returns the findings with only a few of each kind. @param why says where to find the others */
export function folded(found: readonly CheckFinding[], why: string): readonly CheckFinding[] {
  return [...Map.groupBy(found, ({ id }) => id).values()].flatMap((same) => foldedKind(same, why));
}
