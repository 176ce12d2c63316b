/** Keeps the answers on the loss of a node, and computes them again when an input has changed. */

import { lazy } from "../../../base/lazy.ts";
import type { Session } from "../../../cli/tool.ts";
import { type JudgedSurvival, judgedSurvival } from "../../../diagnosis/command/live-survival.ts";
import type { MissingNode } from "../../../diagnosis/findings/absence/sighting.ts";
import type { LossFacts } from "../../../diagnosis/forecast/node-loss.ts";
import { forecastExpiry } from "../../../diagnosis/forecast/survival.ts";
import { leafFailCount } from "../../../pacemaker/status/failcounts.ts";
import { RelevantChanges } from "../../../pacemaker/status/relevant-changes.ts";
import type { ClusterStatus } from "../../../pacemaker/status/state.ts";
import { lossFactsWithPast, PastReader } from "../../../tools/history/past-reader.ts";

/** How old an answer can be, however often the CIB changes and however many people ask. */
const MAX_AGE_MS = 5000;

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

  /** @param isUrgent the last answers are not good enough, even if they are recent */
  async current(
    status: ClusterStatus,
    isUrgent = false,
    absences?: readonly MissingNode[],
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
    const facts = await lossFactsWithPast(session, status, this.reader, absences);
    this.facts = facts;
    this.answers = this.answersFor(status, facts);
    this.outline = outline;
    this.askedAt = session.now();
    return this.answers;
  }

  /** Returns the answers for exactly these inputs. */
  answersFor(status: ClusterStatus, facts: LossFacts | undefined): readonly JudgedSurvival[] {
    const votes = [...(facts?.votes.nodes ?? [])];
    const inputs = JSON.stringify([this.changes.see(status.cib.doc.root), facts, votes]);
    if (inputs !== this.inputs || status.now >= (this.expiry() ?? Number.POSITIVE_INFINITY)) {
      this.computed = judgedSurvival(status, facts);
      this.expiry = lazy(() => forecastExpiry(status));
      this.inputs = inputs;
    }
    return this.computed;
  }
}
