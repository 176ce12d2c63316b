/**
 * Runs `quorate check` for the pages that are open. It asks hosts and agents, so the state never waits for it, and has its result a
 * moment later.
 */

import { messageOf } from "../../../base/error.ts";
import { listText } from "../../../base/list-text.ts";
import { VERSION } from "../../../base/version.ts";
import type { Session } from "../../../cli/tool.ts";
import { byAcknowledgement } from "../../../diagnosis/findings/acknowledged.ts";
import type { CheckFinding } from "../../../diagnosis/findings/finding.ts";
import { stateFindings } from "../../../diagnosis/findings/state.ts";
import type { Unchecked } from "../../../diagnosis/findings/text.ts";
import { RelevantChanges } from "../../../pacemaker/status/relevant-changes.ts";
import type { ClusterStatus } from "../../../pacemaker/status/state.ts";
import {
  allFindings,
  type CollectedFacts,
  collectFacts,
  withTriedAdvice,
} from "../../check/command/check.ts";
import { sparesNotices, type TrialEffort } from "../../check/command/tried.ts";
import type { OpenRequests } from "./open-requests.ts";
import { withConnections } from "./request-connections.ts";
import { TriedAdvice } from "./tried-advice.ts";

/** A host can change without any news, as when its disk fills up. */
const RENEW_MS = 30_000;
/** A check keeps this thread busy, so the state that has started it is sent first. */
const HEAD_START_MS = 250;
/** The total time for which a check gives way to requests. */
const PATIENCE_MS = 3000;
/** An older result is from a page that was open earlier, or its successor hangs. */
const OUTDATED_MS = 3 * RENEW_MS;

export interface WholeResult {
  /** What `checkedState` said of the cluster. */
  readonly state: string;
  /** All that is open, but for what the status shows at once. */
  readonly findings: readonly CheckFinding[];
  /** Why the check has failed. */
  readonly error?: string;
  readonly unchecked?: Unchecked | undefined;
  /** When it has ended. */
  readonly at: number;
}

/** Returns a text that changes when the check has to run again. */
export function checkedState({ cib, quorate, nodes, failures }: ClusterStatus): string {
  const { adminEpoch, epoch } = cib.doc.version;
  return [adminEpoch, epoch, quorate, failures.length, ...nodes.map((one) => one.online)].join();
}

export const unaskedText = ({ hosts, reason }: Unchecked): string =>
  `${listText(hosts)} could not be asked: ${reason}.`;

/** Returns why a result does not say all about the present state; undefined if it does. */
export function uncheckedText(
  status: ClusterStatus,
  result: WholeResult | undefined,
  now: number,
): string | undefined {
  if (result?.state !== checkedState(status) || now - result.at > OUTDATED_MS)
    return "The hosts are being checked.";
  if (result.error === undefined) return result.unchecked && unaskedText(result.unchecked);
  return `The hosts could not be checked: ${result.error.replace(/\.$/, "")}.`;
}

export class WholeCheck {
  last: WholeResult | undefined;
  private dueAt = 0;
  private running: Promise<void> | undefined;
  private readonly tried = new TriedAdvice();
  private readonly changes = new RelevantChanges();
  /** How many requests wait for advice, which they get only after that of a running check. */
  private waiting = 0;

  constructor(
    private readonly session: Session,
    private readonly requests: OpenRequests,
  ) {}

  /** Starts a check if one is due. */
  renew(status: ClusterStatus): void {
    const [state, now] = [checkedState(status), this.session.now()];
    // The clock can be set back.
    if (state === this.last?.state && now < this.dueAt && this.dueAt - now <= RENEW_MS) return;
    this.running ??= this.session
      .sleep(HEAD_START_MS)
      .then(() => withConnections(this.session, (session) => this.check(session, state)))
      .catch((error: unknown) => ({ state, findings: [], error: messageOf(error) }))
      .then((result) => {
        this.last = { ...result, at: this.session.now() };
        this.dueAt = this.session.now() + RENEW_MS;
        this.running = undefined;
      });
  }

  /** Returns whether there is a newer result than this one, or whether somebody has asked for one. */
  hasNewsFor(shown: WholeResult | undefined): boolean {
    return shown !== this.last || (this.dueAt === 0 && this.running === undefined);
  }

  /** Has the next state checked, whatever the age of the last result. */
  expire(): void {
    this.dueAt = 0;
  }

  /** Like `withTriedAdvice`, for a session that can read everything. An attempt holds until the CIB changes in what matters. */
  async advised(
    session: Session,
    collected: CollectedFacts,
    findings: readonly CheckFinding[],
  ): Promise<readonly CheckFinding[]> {
    this.waiting += 1;
    try {
      return await this.attempted(session, collected, findings, {});
    } finally {
      this.waiting -= 1;
    }
  }

  private async attempted(
    session: Session,
    collected: CollectedFacts,
    findings: readonly CheckFinding[],
    effort: TrialEffort,
  ): Promise<readonly CheckFinding[]> {
    const root = collected.facts.cluster?.root;
    if (root === undefined) return findings;
    const state = `${this.changes.see(root)} ${sparesNotices(root, effort.isThorough)}`;
    return await this.tried.of(state, findings, (fresh) =>
      withTriedAdvice(session, collected, fresh, effort),
    );
  }

  private async check(session: Session, asked: string): Promise<Omit<WholeResult, "at">> {
    const wanted = { file: undefined, version: VERSION, isUnattended: true };
    const pause = this.requests.pauses(PATIENCE_MS, () => this.waiting > 0);
    await pause();
    const collected = await collectFacts(session, wanted);
    const { facts, loss, unchecked } = collected;
    if (facts.cluster === undefined)
      return { state: asked, findings: [], error: "the cluster manager does not answer" };
    await pause();
    const { root, status, quorumDevice, votes } = facts.cluster;
    const seen = { ...facts, votes, loops: facts.fencingLoops };
    const ofStatus = new Set(stateFindings(status, quorumDevice, seen).map(({ id }) => id));
    const others = allFindings({ facts, loss }, false, []).filter(({ id }) => !ofStatus.has(id));
    const { open } = byAcknowledgement(root, others);
    const findings = await this.attempted(session, collected, open, { isThorough: false, pause });
    return { state: checkedState(status), findings, unchecked };
  }
}
