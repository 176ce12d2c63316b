/** Feeds the forecast for the loss of a node with the present, and says which "no" is meant. */

import type { Session } from "../../cli/tool.ts";
import { CorosyncError } from "../../client/corosync.ts";
import { connectQuorum } from "../../client/quorum.ts";
import { allServices } from "../../pacemaker/status/services.ts";
import type { ClusterStatus, NodeState } from "../../pacemaker/status/state.ts";
import { rootOf } from "../../pacemaker/status/tree.ts";
import { IpcError } from "../../wire/ipc/transport.ts";
import { adviceLimitsOf, type MissingNode } from "../findings/absence/sighting.ts";
import { isForOneNode } from "../findings/mistakes/locations.ts";
import { ConfigSurvey } from "../findings/mistakes/survey.ts";
import { bareFacts } from "../findings/selections.ts";
import type { LossFacts } from "../forecast/node-loss.ts";
import { isDoubtful, type Survival, survivalOf, survivalText } from "../forecast/survival.ts";
import { fencingsNow, hasMissingNodes, lookForAbsent } from "./absent-nodes.ts";
import { ringKnowledge } from "./ring-knowledge.ts";

export interface JudgedSurvival extends Survival {
  /** Why a "no" raises no alarm. */
  readonly intent?: "one-node" | "maintenance";
}

const votersOf = ({ nodes }: ClusterStatus): readonly NodeState[] =>
  nodes.filter(({ kind }) => kind === "member");

/** Returns what corosync knows; undefined if it does not answer this user. @param absences if they are known already */
export async function liveLossFacts(
  session: Session,
  status: ClusterStatus,
  absences?: readonly MissingNode[],
): Promise<LossFacts | undefined> {
  try {
    const quorum = await connectQuorum(session.ipc);
    const countsVotes = await quorum.useModelOne().finally(() => quorum.close());
    const facts = countsVotes
      ? await ringKnowledge(session, votersOf(status))
      : alwaysQuorate(status);
    if (!hasMissingNodes(status) && !facts.count?.missing.length) return facts;
    const missing = absences ?? (await lookForAbsent(session, status, "glance"));
    return { ...facts, seen: adviceLimitsOf(missing, await fencingsNow(session, status)) };
  } catch (error) {
    if (error instanceof IpcError || error instanceof CorosyncError) return undefined;
    throw error;
  }
}

/** Returns facts with which any node keeps quorum, for a ring or a saved CIB without votes. */
export function alwaysQuorate(status: ClusterStatus): LossFacts {
  const nodes = new Map(votersOf(status).map(({ name }, at) => [name, { id: at + 1, votes: 1 }]));
  return {
    votes: {
      nodes,
      expected: 1,
      isTwoNode: false,
      isLastManStanding: false,
      tieBreaker: undefined,
    },
    timers: { tokenMs: 0, consensusMs: 0, holdMs: 0, joinMs: 0 },
  };
}

/** @param all the answers, if they have been computed already */
export function judgedSurvival(
  status: ClusterStatus,
  facts: LossFacts | undefined,
  all = survivalOf(status, facts),
): readonly JudgedSurvival[] {
  if (all.every(({ answer }) => answer !== "no")) return all;
  const survey = new ConfigSurvey(bareFacts(status), undefined);
  return all.map((one) => {
    if (one.answer !== "no") return one;
    const tops = new Set(allServices(status).get(one.service)?.map(rootOf));
    const parts = [...tops].flatMap(({ name }) => survey.ties.servicesIn(name).slice(0, 1));
    if (parts.some((part) => isForOneNode(survey, part))) return { ...one, intent: "one-node" };
    const isPlanned = one.obstacles.every((obstacle) => obstacle.isPlanned);
    return isPlanned ? { ...one, intent: "maintenance" } : one;
  });
}

/** An answer as programs get it. */
export interface SurvivalJson extends Pick<JudgedSurvival, "answer" | "node" | "intent"> {
  readonly to?: string;
  readonly isDoubtful?: boolean;
  readonly text: string;
}

export function survivalJson(one: JudgedSurvival): SurvivalJson {
  const { answer, node, to, intent } = one;
  return {
    answer,
    node,
    ...(to && { to }),
    ...(intent && { intent }),
    ...(isDoubtful(one) && { isDoubtful: true }),
    text: survivalText([one]),
  };
}
