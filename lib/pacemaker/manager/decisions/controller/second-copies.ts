/** When the scheduler is asked about second copies, and which of its findings cannot wait (OVERLAP.md "Second copies"). */
import type { CibDoc } from "../../../cib/document.ts";
import type { Excess, Finding, ScheduleResult } from "../../../scheduler/api.ts";
import { parseOperation } from "../../../status/history.ts";
import { withoutInstance } from "../../../status/tree.ts";
import type { Context } from "../../members/context.ts";
import type { Membership } from "../../members/membership.ts";
import { isProbe } from "../../members/operations/history.ts";
import { isInReach } from "../../replication/remote/state.ts";
import { pendingEntries } from "../../values/status-section.ts";
import type { Doubts } from "../doubts/doubts.ts";
import { isOneCopy } from "../doubts/migrations.ts";
import { CopyPart, type OpenOperation } from "./copy-part.ts";
import type { InputFacts } from "./independent-part.ts";

/** Enough for an ordinary plan that nothing holds up. */
const PATIENCE_MS = 300;

/** The controller knows the operations of a node that has just joined only from its history. */
function pendingIn(doc: CibDoc): readonly OpenOperation[] {
  return pendingEntries(doc).flatMap(({ node, resource, entry }) => {
    const { task: operation, intervalMs } = parseOperation(entry);
    const work = { resource, operation, isProbe: operation === "monitor", nodes: [node.uname] };
    return intervalMs === 0 ? work : [];
  });
}

export class SecondCopies {
  /** The scheduler has to be asked now, whatever holds plans up. */
  isDue = false;
  /** A membership or a probe may have brought a copy, and no plan since then was without one. */
  private isSuspected = false;
  private lastPart = "";

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly doubts: Doubts,
  ) {}

  suspect(): void {
    const { context } = this;
    this.isSuspected = context.options.takesOverUnfenced;
    if (!this.isSuspected || context.isSet("copies")) return;
    context.after("copies", PATIENCE_MS, () => {
      this.isDue = this.membership.isController && this.doubts.mayBeTooActive;
    });
  }

  /** An operation has ended, so that a stop may be possible that was not. */
  progressed(): void {
    if (this.isSuspected) this.suspect();
  }

  /**
   * Takes each schedule. Returns its part that cannot wait, if there is one.
   * @param input the cluster when the scheduler was asked: an operation that has ended since was still a guess for it
   */
  partOf(
    result: ScheduleResult,
    input: Pick<InputFacts, "doc" | "unfinished">,
  ): ScheduleResult | undefined {
    const { context, doubts } = this;
    context.cancel("copies");
    this.isDue = false;
    if (!context.options.takesOverUnfenced) return undefined;
    const findings = result.findings.filter((one) => this.isUrgent(one));
    const work = [...input.unfinished, ...(findings.length > 0 ? pendingIn(input.doc) : [])];
    const { synapses } = new CopyPart(result.graph.synapses, findings, work, doubts);
    const actions = synapses.flatMap((one) => one.actions);
    const steps = actions.map(({ operationKey, node }) => `${operationKey}@${node?.id}`);
    const text = [this.membership.label, ...steps].join();
    this.isSuspected &&= findings.length + actions.length > 0;
    // A part that has changed nothing must not keep all other work from being done.
    const isRepeated = text === this.lastPart;
    this.lastPart = text;
    if (actions.length === 0 || isRepeated) return undefined;
    const names = new Set(actions.map((one) => (isProbe(one) ? "" : one.primitive?.id)));
    const resources = result.summary.resources.filter(
      ({ resource }) => names.has(resource) || names.has(withoutInstance(resource)),
    );
    const graph = { ...result.graph, synapses };
    return { ...result, graph, findings, summary: { nodes: [], resources } };
  }

  private isUrgent(finding: Finding): finding is Excess {
    const { doc, settings } = this.context;
    if (!settings.isTakenOverUnfenced(finding.resource)) return false;
    // An administrator may also have lowered the limit, which is an ordinary change.
    if (finding.kind !== "too-active") return finding.kind === "too-many" && this.isSuspected;
    const { resource, nodes } = finding;
    const inReach = nodes.filter((name) => isInReach(doc, this.membership, name));
    // The scheduler takes the ends of a migration that it has lost track of for two copies.
    return inReach.length > (isOneCopy(doc, resource, inReach) ? 2 : 1);
  }
}
