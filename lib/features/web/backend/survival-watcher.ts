/** Keeps the answers on the loss of a node, and computes them again when an input has changed. */

import { lazy } from "../../../base/lazy.ts";
import type { Session } from "../../../cli/tool.ts";
import { type JudgedSurvival, judgedSurvival } from "../../../diagnosis/command/live-survival.ts";
import type { MissingNode } from "../../../diagnosis/findings/absence/sighting.ts";
import type { LossFacts } from "../../../diagnosis/forecast/node-loss.ts";
import {
  forecastExpiry,
  type Survival,
  survivalsByNode,
  worstSurvivals,
} from "../../../diagnosis/forecast/survival.ts";
import { leafFailCount } from "../../../pacemaker/status/failcounts.ts";
import { RelevantChanges } from "../../../pacemaker/status/relevant-changes.ts";
import type { ClusterStatus } from "../../../pacemaker/status/state.ts";
import { lossFactsWithPast, PastReader } from "../../../tools/history/past-reader.ts";
import type { Pause } from "./open-requests.ts";

/** How old an answer can be, however often the CIB changes and however many people ask. */
const MAX_AGE_MS = 5000;

/** Like `survivalOf`. Only the first answer about a node takes time. */
async function inSteps(
  status: ClusterStatus,
  facts: LossFacts | undefined,
  pause: Pause,
): Promise<readonly Survival[]> {
  const all: Survival[] = [];
  for (const one of survivalsByNode(status, facts)) {
    if (!all.some(({ node }) => node === one.node)) await pause();
    all.push(one);
  }
  return worstSurvivals(all);
}

export class SurvivalWatcher {
  /** What the last answers rest on. */
  facts: LossFacts | undefined;
  private answers: readonly JudgedSurvival[] = [];
  private readonly changes = new RelevantChanges();
  private outline = "";
  private inputs = "";
  /** The answers for these inputs. */
  private computed: readonly JudgedSurvival[] = [];
  private askedAt = Number.NEGATIVE_INFINITY;
  /** It takes a run of the scheduler, and is needed only if the inputs stay the same. */
  private expiry = (): number | undefined => undefined;

  private readonly reader: PastReader;

  constructor(private readonly session: Session) {
    this.reader = new PastReader(session);
  }

  /** Reads only the facts, which is quick. */
  async learn(
    status: ClusterStatus,
    absences?: readonly MissingNode[],
  ): Promise<LossFacts | undefined> {
    this.facts = await lossFactsWithPast(this.session, status, this.reader, absences);
    return this.facts;
  }

  /**
   * @param isUrgent the last answers are not good enough, even if they are recent
   * @param pause is awaited between the losses of two nodes
   */
  async current(
    status: ClusterStatus,
    isUrgent = false,
    absences?: readonly MissingNode[],
    pause?: Pause,
  ): Promise<readonly JudgedSurvival[]> {
    const { session } = this;
    // A failure that expires becomes a doubt, and no state may lack both.
    const failures = status.failures.map(
      ({ node, resource }) => leafFailCount(status, node, resource, true).count,
    );
    const nodes = status.nodes.map(({ online, standby }) => online && !standby);
    const outline = [...nodes, ...failures].join();
    const isRecent =
      outline === this.outline && Math.abs(session.now() - this.askedAt) < MAX_AGE_MS;
    if (isRecent && !isUrgent) return this.answers;
    const facts = await this.learn(status, absences);
    const inputs = this.newInputs(status, facts);
    if (inputs !== undefined)
      this.keep(status, facts, inputs, pause && (await inSteps(status, facts, pause)));
    this.answers = this.computed;
    this.outline = outline;
    this.askedAt = session.now();
    return this.answers;
  }

  /** Returns the answers for exactly these inputs. */
  answersFor(status: ClusterStatus, facts: LossFacts | undefined): readonly JudgedSurvival[] {
    const inputs = this.newInputs(status, facts);
    if (inputs !== undefined) this.keep(status, facts, inputs);
    return this.computed;
  }

  /** Returns the inputs as a text; undefined if the computed answers hold for them. */
  private newInputs(status: ClusterStatus, facts: LossFacts | undefined): string | undefined {
    const votes = [...(facts?.votes.nodes ?? [])];
    const inputs = JSON.stringify([this.changes.see(status.cib.doc.root), facts, votes]);
    const isSame =
      inputs === this.inputs && status.now < (this.expiry() ?? Number.POSITIVE_INFINITY);
    return isSame ? undefined : inputs;
  }

  private keep(
    status: ClusterStatus,
    facts: LossFacts | undefined,
    inputs: string,
    all?: readonly Survival[],
  ): void {
    this.computed = judgedSurvival(status, facts, all);
    this.expiry = lazy(() => forecastExpiry(status));
    this.inputs = inputs;
  }
}
