/** Evaluates the facts about a cluster. Each topic has its own file with its rules. */

import { memoized } from "../base/memoized.ts";
import type { ClusterStatus } from "../pacemaker/status/state.ts";
import { configurationFindings } from "./configuration.ts";
import { dlmFindings } from "./dlm.ts";
import type { Facts } from "./facts.ts";
import { type CheckFinding, crm, LEVELS, TOPICS, template } from "./finding.ts";
import { hostFindings } from "./hosts.ts";
import { pathsToAbsent } from "./partial-links.ts";
import { levelFindings } from "./protocol.ts";
import { ringFindings } from "./ring.ts";
import { sbdFindings } from "./sbd.ts";
import { diskFindings, setAsideFindings, stateFindings } from "./state.ts";
import { unansweredFindings } from "./unanswered.ts";
import { withoutEffectFindings } from "./without-effect.ts";

const NOT_RUNNING: CheckFinding = {
  id: "cluster-not-running",
  subjects: [],
  topic: "state",
  level: "error",
  what: "the cluster does not run on this host",
  why: "The host cannot take over any service, and only its own files can be checked.",
  remedies: [crm("cluster", "start")],
};

const NO_CLUSTER: CheckFinding = {
  ...NOT_RUNNING,
  what: "this host is not a node of a cluster",
  why: 'It has no corosync.conf. Create a cluster here, or run "quorate invite" on a node of one, and here the command that it prints. If the host was a node before, "quorate remove" it there first.',
  remedies: [template({ words: ["quorate", "init", "--name", "NAME"] })],
};

/** Returns everything that needs attention, the most serious first. */
export const findings: (facts: Facts) => readonly CheckFinding[] = memoized(evaluate);

function evaluate(facts: Facts): readonly CheckFinding[] {
  const { cluster, fullDisks = new Map() } = facts;
  const [here] = facts.hosts.values();
  if (cluster === undefined && here?.configuration === "") return [NO_CLUSTER];
  const ring = ringFindings(facts);
  const { config } = ring;
  const hasRun = cluster?.status.cib.status?.children.some(({ name }) => name === "node_state");
  const answering = pathsToAbsent(facts.hosts, config).flatMap(({ node, isReachable }) =>
    isReachable ? node : [],
  );
  const stateOf = (status: ClusterStatus): readonly CheckFinding[] =>
    facts.isSaved === true && hasRun !== true
      ? setAsideFindings(status)
      : stateFindings(status, config, cluster?.quorumDevice, {
          answering,
          votes: cluster?.votes,
          loops: facts.fencingLoops,
        });
  const found = [
    ...(cluster === undefined ? [NOT_RUNNING] : stateOf(cluster.status)),
    ...diskFindings(fullDisks),
    ...(cluster === undefined ? [] : configurationFindings(cluster, ring)),
    ...dlmFindings(facts),
    ...sbdFindings(facts),
    ...unansweredFindings(facts),
    ...ring.findings,
    ...hostFindings(facts, config),
    ...(cluster === undefined ? [] : levelFindings(cluster.status)),
    ...withoutEffectFindings(facts),
  ];
  return bySeriousness(found);
}

export function bySeriousness(found: readonly CheckFinding[]): readonly CheckFinding[] {
  const rank = ({ level, topic }: CheckFinding) =>
    LEVELS.indexOf(level) * TOPICS.length + TOPICS.indexOf(topic);
  return found.toSorted((a, b) => rank(a) - rank(b));
}
