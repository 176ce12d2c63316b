/** Tries advice before it is shown. Commands that fail on a copy, do not help, or make something worse are withheld. */

import { ofKind } from "../../../base/remedy-kinds.ts";
import { withDanger } from "../../../base/suggested-command.ts";
import type { XmlElement } from "../../../base/xml/node.ts";
import type { Session } from "../../../cli/tool.ts";
import { listObjects } from "../../../crm/objects.ts";
import type { AgentPort } from "../../../crm/ports.ts";
import type { ClusterFacts } from "../../../diagnosis/findings/facts.ts";
import type {
  CheckFinding,
  FindingId,
  RemedyCommand,
} from "../../../diagnosis/findings/finding.ts";
import {
  type Examination,
  fencingBy,
  interruptionBy,
  NO_HELP,
  objectionTo,
  remains,
} from "../../../diagnosis/findings/mended.ts";
import { servicePlan } from "../../../diagnosis/findings/services.ts";
import { type CibDoc, cibDoc } from "../../../pacemaker/cib/document.ts";
import { scheduleStatus } from "../../../pacemaker/scheduler/schedule.ts";

/** These commands change nothing but the CIB. All others act on hosts, of which there is no copy. */
const changesOnlyCib = ofKind(
  "add-clone",
  "add-constraint",
  "add-group",
  "add-primitive",
  "clear",
  "configure",
  "delete",
  "edit",
  "edit-xml",
  "end-cluster-maintenance",
  "end-node-maintenance",
  "end-standby",
  "manage",
  "meta-attribute",
  "move",
  "move-by-location",
  "node-attribute",
  "parameter",
  "promote",
  "resource-maintenance",
  "set-property",
  "start",
  "stop",
  "utilization",
);

/** Returns whether a command works on a copy of the CIB. */
export function isForCib(remedy: RemedyCommand): boolean {
  return remedy.on === undefined && changesOnlyCib(remedy);
}

export const changesOf = (remedies: readonly RemedyCommand[]): readonly RemedyCommand[] =>
  remedies.filter(({ isInquiry }) => isInquiry !== true);

/** Returns whether advice is complete, and changes only the CIB. */
export function canBeTried(remedies: readonly RemedyCommand[]): boolean {
  const changes = changesOf(remedies);
  return changes.length > 0 && changes.every((one) => one.isTemplate !== true && isForCib(one));
}

const marked = (remedies: readonly RemedyCommand[], mark: Partial<RemedyCommand>) =>
  remedies.map((one) => (one.isInquiry === true ? one : { ...one, ...mark }));

interface AttemptResult {
  /** Why the commands do not mend their findings, as a phrase about "it"; undefined if they do. */
  readonly objection: string | undefined;
  /** What it costs that they do. */
  readonly danger?: string | undefined;
}

export type Attempt = (changes: readonly RemedyCommand[]) => Promise<AttemptResult>;

/** Puts a danger before the first command that changes something, after any that it has. */
function warningOf(remedies: readonly RemedyCommand[], danger: string | undefined) {
  const [first] = changesOf(remedies);
  if (first === undefined || danger === undefined) return remedies;
  return remedies.map((one) => (one === first ? withDanger(one, danger) : one));
}

/** Returns a finding with the first of its remedies that stands the attempt or cannot be tried; without any, with the first objection. */
export async function withBestRemedy<Finding extends CheckFinding>(
  finding: Finding,
  attempt: Attempt,
): Promise<Finding> {
  let withheld: string | undefined;
  for (const remedies of [finding.remedies, ...(finding.alternatives ?? [])]) {
    // The steps after a template do harm without it.
    if (remedies.some(({ isTemplate }) => isTemplate === true)) {
      return { ...finding, remedies: marked(remedies, { isTemplate: true }) };
    }
    if (!canBeTried(remedies)) return { ...finding, remedies };
    const { objection, danger } = await attempt(changesOf(remedies));
    if (objection === undefined)
      return { ...finding, remedies: marked(warningOf(remedies, danger), { isTried: true }) };
    withheld ??= objection;
  }
  const remedies = finding.remedies.filter(({ isInquiry }) => isInquiry === true);
  return { ...finding, remedies, withheld };
}

export interface TrialEffort {
  /** Whether the advice of notices is tried in a large configuration too; by default, it is. */
  readonly isThorough?: boolean;
  /** Is awaited before each long calculation, so that a server can do more urgent work. */
  readonly pause?: () => Promise<void>;
}

/** A configuration, and how to look at a changed copy of it. */
export interface Bench extends TrialEffort {
  readonly session: Session;
  readonly agents: AgentPort;
  readonly facts: ClusterFacts;
  factsOf(doc: CibDoc): Promise<ClusterFacts>;
  findingsOf(facts: ClusterFacts): readonly CheckFinding[];
  /** Returns findings of a kind that `findingsOf` leaves out, because they need a forecast. */
  costlyFindingsOf?(id: FindingId, facts: ClusterFacts): readonly CheckFinding[];
}

/** Returns the copy after some commands, or the objection that one of them fails. */
export async function changedCopy(
  { session, agents }: Pick<Bench, "session" | "agents">,
  doc: CibDoc,
  changes: readonly RemedyCommand[],
): Promise<CibDoc | string> {
  // Loaded on demand: the whole shell is needed only if there is something to try.
  const { applyToCopy } = await import("../../../shell/copy.ts");
  const copy = await applyToCopy(session, agents, doc, changes);
  return typeof copy === "string" ? `it fails here: ${copy}` : copy;
}

/** An attempt reads the whole configuration, so a large one gets fewer: about so many objects are read for one kind of finding. */
const OBJECTS_READ = 4000;
const LEAST_OBJECTS = 50;
export const TOO_MANY = "there was too much to try; fix the others first";
/** Above so many objects, one attempt takes longer than the check itself. */
const MOST_OBJECTS_FOR_NOTICES = 1000;

/** Returns whether the advice of notices is left untried. */
export const sparesNotices = (root: XmlElement, isThorough = true): boolean =>
  !isThorough && listObjects(root).length > MOST_OBJECTS_FOR_NOTICES;

/** Returns a finding whose commands say that they were not tried, and how to have them tried. */
function untried<Finding extends CheckFinding>(finding: Finding): Finding {
  const danger = `not tried on a copy, because the configuration is large; "quorate check ${finding.topic}" tries it`;
  return { ...finding, remedies: warningOf(finding.remedies, danger) };
}

class Trier {
  private readonly bench: Bench;
  private readonly mostAttempts: number;
  private before: Examination | undefined;

  constructor(bench: Bench) {
    this.bench = bench;
    const size = Math.max(LEAST_OBJECTS, listObjects(bench.facts.root).length);
    this.mostAttempts = Math.ceil(OBJECTS_READ / size);
  }

  private async examine(facts: ClusterFacts): Promise<Examination> {
    await this.bench.pause?.();
    return {
      findings: this.bench.findingsOf(facts),
      plan: servicePlan(scheduleStatus(facts.status, {})),
    };
  }

  private async attempt(
    wanted: readonly CheckFinding[],
    changes: readonly RemedyCommand[],
  ): Promise<AttemptResult> {
    await this.bench.pause?.();
    const copy = await changedCopy(this.bench, cibDoc(this.bench.facts.root), changes);
    if (typeof copy === "string") return { objection: copy };
    this.before ??= await this.examine(this.bench.facts);
    const facts = await this.bench.factsOf(copy);
    const costly = this.bench.costlyFindingsOf?.(wanted[0]!.id, facts) ?? [];
    if (remains(wanted, costly)) return { objection: NO_HELP };
    const after = await this.examine(facts);
    const dangers = [
      fencingBy(this.before.plan, after.plan),
      interruptionBy(this.before.plan, after.plan),
    ].filter((one) => one !== undefined && !changes.some(({ danger }) => danger === one));
    return {
      objection: objectionTo(wanted, this.before, after),
      danger: dangers.join("; and ") || undefined,
    };
  }

  /** Tries findings of one kind: each on its own, unless there are too many. */
  async tried<Finding extends CheckFinding>(all: readonly Finding[]): Promise<readonly Finding[]> {
    const isFew = all.filter(({ remedies }) => canBeTried(remedies)).length <= this.mostAttempts;
    return await (isFew ? this.singly(all) : this.together(all, { left: this.mostAttempts }));
  }

  private singly<Finding extends CheckFinding>(
    all: readonly Finding[],
  ): Promise<readonly Finding[]> {
    return this.each(all, (one) => (changes) => this.attempt([one], changes));
  }

  /** Tries all at once, and each half if that fails. */
  private async together<Finding extends CheckFinding>(
    all: readonly Finding[],
    attempts: { left: number },
  ): Promise<readonly Finding[]> {
    if (attempts.left-- <= 0)
      return await this.each(all, () => async () => ({ objection: TOO_MANY }));
    const open = all.filter(({ remedies }) => canBeTried(remedies));
    if (open.length <= 1) return await this.singly(all);
    const changes = open.flatMap(({ remedies }) => changesOf(remedies));
    const result = await this.attempt(open, changes);
    if (result.objection === undefined) return await this.each(all, () => async () => result);
    const middle = Math.ceil(all.length / 2);
    const first = await this.together(all.slice(0, middle), attempts);
    return [...first, ...(await this.together(all.slice(middle), attempts))];
  }

  private async each<Finding extends CheckFinding>(
    all: readonly Finding[],
    attemptFor: (finding: Finding) => Attempt,
  ): Promise<readonly Finding[]> {
    const done: Finding[] = [];
    for (const finding of all) done.push(await withBestRemedy(finding, attemptFor(finding)));
    return done;
  }
}

/** Returns the findings in the same sequence, with only such advice as has worked on a copy, is marked as a template or as untried, or is for hosts. */
export async function triedFindings<Finding extends CheckFinding>(
  bench: Bench,
  findings: readonly Finding[],
): Promise<readonly Finding[]> {
  const trier = new Trier(bench);
  const results = new Map<Finding, Finding | undefined>();
  if (sparesNotices(bench.facts.root, bench.isThorough)) {
    const spared = findings.filter(
      ({ level, remedies }) => level === "notice" && canBeTried(remedies),
    );
    for (const finding of spared) results.set(finding, untried(finding));
  }
  const open = findings.filter((finding) => !results.has(finding));
  for (const same of Map.groupBy(open, ({ id }) => id).values()) {
    const tried = await trier.tried(same);
    for (const [at, finding] of same.entries()) results.set(finding, tried[at]);
  }
  return findings.flatMap((finding) => results.get(finding) ?? []);
}
