/** Lets nodes that stay together do what they would do, on a copy of the CIB: with the controller's own input for the scheduler. */

import type { Millis } from "../../base/core.ts";
import { asLocal, type Instant } from "../../base/time/instant.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import type { NodeGap } from "../../pacemaker/fencing/fencers.ts";
import { workingFencers } from "../../pacemaker/fencing/fencers.ts";
import { applyLoss, applyOff } from "../../pacemaker/manager/cib/deliver.ts";
import { schedulerInput } from "../../pacemaker/manager/controller/input.ts";
import { Settings } from "../../pacemaker/manager/settings.ts";
import type { NodeStanding } from "../../pacemaker/manager/standings/standings.ts";
import { type NodeName, withTransient } from "../../pacemaker/manager/status-section.ts";
import { isFencing } from "../../pacemaker/scheduler/graph/model.ts";
import type { Schedule } from "../../pacemaker/scheduler/schedule.ts";
import { type Consequence, consequencesOf } from "../../pacemaker/simulate/consequences.ts";
import type { Execution } from "../../pacemaker/simulate/fake-executor.ts";
import { inject, NO_INJECTIONS } from "../../pacemaker/simulate/inject.ts";
import { atRest, executePlan } from "../../pacemaker/simulate/settle.ts";
import type { DurationOf } from "../../pacemaker/simulate/timetable.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import { readStatus } from "../../pacemaker/status/status.ts";
import { nodeNamed, PromotionScores, scoreName } from "./promotion-scores.ts";
import { withRoleAttributes } from "./role-attributes.ts";
import { Story } from "./story.ts";
import { watchdogGuard } from "./timing.ts";

export interface SideQuestion {
  readonly doc: CibDoc;
  readonly now: Instant;
  /** Nodes that disappear without a word, seen from this side. */
  readonly lost: readonly string[];
  /** Nodes that are known to be off, as after their fencing. */
  readonly off?: readonly string[];
  readonly standby: readonly string[];
  /** Failed operations, as crm_simulate injects them. */
  readonly operations: readonly string[];
  readonly controller: string;
  readonly isQuorate: boolean;
  /** Two partitions cannot have quorum at once. */
  readonly isQuorumUnique: boolean;
  readonly durationOf: DurationOf;
  /** How long the ring needs to exclude a node. */
  readonly lossMs: Millis;
}

interface LostSide {
  /** Quorum does not make a node that is cut off stop its services. */
  readonly lostMayGoOn: boolean;
  /** Nothing fences such a node either, so its stateless services are not taken over. */
  readonly isStatelessHeld: boolean;
}

export interface SideOutcome extends LostSide {
  /** Times are in milliseconds since the first plan. */
  readonly changes: readonly Consequence[];
  /** Why nodes stay unclean, so that nothing takes over from them. */
  readonly unfenced: readonly NodeGap[];
  /** The CIB when nothing is left to do. */
  readonly doc: CibDoc;
  readonly status: ClusterStatus;
}

function goingOn(node: NodeName): NodeStanding {
  const known = { ...node, nodeId: undefined, isConfigured: true, cibIds: [node.id] };
  return { ...known, is: "unclean", place: "away", recorded: "up", since: 0, mayGoOn: true };
}

/** Returns what the controller of these nodes gives to its scheduler. */
function inputOf(question: SideQuestion): LostSide & { readonly cib: CibDoc } {
  const { now, lost, standby, operations, controller, isQuorate } = question;
  let { doc } = inject(question.doc, { ...NO_INJECTIONS, operations }, asLocal(now).now);
  for (const name of lost) doc = applyLoss(doc, nodeNamed(doc, name), false);
  for (const name of question.off ?? []) doc = applyOff(doc, nodeNamed(doc, name));
  for (const name of standby) doc = withTransient(doc, nodeNamed(doc, name), "standby", "on");
  const settings = new Settings({ doc, instant: () => asLocal(now) });
  const { stopsWithoutQuorum, hasStateless } = settings.options;
  const mayGoOn = !stopsWithoutQuorum || !question.isQuorumUnique;
  // Its stateless services then stay where they are, unless fencing ends that.
  const isHeld = hasStateless && mayGoOn && !settings.configured.status.fencingPossible;
  const { cib } = schedulerInput(doc, {
    settings,
    standings: isHeld ? lost.map((name) => goingOn(nodeNamed(doc, name))) : [],
    controllerId: nodeNamed(doc, controller).id,
    quorate: isQuorate,
    mayFenceItself: true,
    hasWatchdog: settings.options.haveWatchdog,
  });
  return { cib, lostMayGoOn: mayGoOn, isStatelessHeld: isHeld };
}

/** Returns what these nodes do, plan after plan, until nothing is left to do. */
export function outcomeOf(question: SideQuestion): SideOutcome {
  const { cib, ...lostSide } = inputOf(question);
  const status = readStatus(cib, question.now);
  const fencers = workingFencers(status);
  const present = fencers.members.filter(
    ({ name, online }) => online && !question.lost.includes(name),
  );
  // How long a device takes is not known.
  const fencingMs = (node: string): Millis | undefined =>
    fencers.gapOf(node, present) && watchdogGuard(status, [node])?.time(question.lossMs);
  const unfenced = new Map<string, NodeGap>();
  const agents = new PromotionScores(question.doc);
  const story = new Story();
  const execute = (plan: Schedule): Execution => {
    const changes = consequencesOf(plan, question.durationOf, fencingMs);
    for (const { kind, from = "" } of changes) {
      const gap = kind === "fence" && fencers.obstacleTo(from, present);
      if (gap) unfenced.set(from, gap);
    }
    const starting = agents.missing(plan.status.cib.doc, changes);
    const execution = executePlan(plan, (action) =>
      isFencing(action)
        ? unfenced.has(action.node?.name ?? "")
        : // The new score makes another plan necessary, before anything is promoted.
          action.operation === "promote" &&
          starting.some(({ name }) => name === scoreName(action.primitive?.id)),
    );
    story.add(
      changes.filter(({ kind, from = "" }) => kind !== "fence" || !unfenced.has(from)),
      execution,
    );
    const doc = withRoleAttributes(plan.status, execution.doc);
    return { ...execution, doc: agents.withScores(doc, starting) };
  };
  const after = atRest(status, { execute });
  return {
    changes: story.changes,
    unfenced: [...unfenced.values()],
    doc: after.cib.doc,
    status: after,
    ...lostSide,
  };
}
