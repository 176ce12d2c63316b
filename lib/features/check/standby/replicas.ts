/** Whether each primary has a replica that could be promoted now. */
import { listText } from "../../../base/list-text.ts";
import { INFINITY } from "../../../base/score.ts";
import { type CheckFinding, inquiry } from "../../../findings/finding.ts";
import type { ConfiguredService } from "../../../findings/mistakes/service.ts";
import type { ConfigSurvey } from "../../../findings/mistakes/survey.ts";
import { type CloneReplica, replicasOf } from "../../../pacemaker/scheduler/replicas.ts";
import { scheduleStatus } from "../../../pacemaker/scheduler/schedule.ts";
import { Role } from "../../../pacemaker/status/roles.ts";
import { possibleHosts } from "./candidates.ts";

const ON_PURPOSE = "If that is meant, as for an asynchronous copy, acknowledge it.";

function cloneFindings(
  survey: ConfigSurvey,
  service: ConfiguredService,
  replicas: readonly CloneReplica[],
): readonly CheckFinding[] {
  const { id } = service;
  const primary = replicas.find(({ isPrimary }) => isPrimary);
  const others = possibleHosts(survey, service)
    .map(({ name }) => name)
    .filter((name) => name !== primary?.node);
  // That there is no primary is a finding of the topic state.
  if (primary === undefined || others.length === 0) return [];
  const banned = survey
    .locationsOf(service)
    .flatMap(({ role, nodes }) => (role === Role.promoted ? nodes : []))
    .flatMap(({ node, score }) => (score <= -INFINITY ? node.name : []));
  const heirs = replicas.filter((one) => one !== primary && !banned.includes(one.node));
  const behind = heirs.filter((one) => !one.isReady || one.isExcluded).map(({ node }) => node);
  const common = { topic: "standby", remedies: [inquiry("crm_mon", "-1A")] } as const;
  if (behind.length < heirs.length) {
    return behind.map((node) => ({
      ...common,
      level: "warning",
      id: "replica-not-ready",
      subjects: [`${id}:${node}`, id, node],
      what: `${id}: the replica on ${node} is not ready to be promoted`,
      why: `By its promotion score, it is behind or does not replicate. ${ON_PURPOSE}`,
    }));
  }
  const causes = others.map((node) => {
    if (banned.includes(node)) return `a constraint forbids a promotion on ${node}`;
    return behind.includes(node)
      ? `by its promotion score, ${node} is behind or does not replicate`
      : `no sound instance runs on ${node}`;
  });
  return [
    {
      ...common,
      level: "error",
      id: "no-replica-ready",
      subjects: [id, id, ...others],
      what: `${id}: no replica is ready to take over from ${primary.node}`,
      why: `A takeover would fail or lose data: ${listText(causes, 5)}. ${ON_PURPOSE}`,
    },
  ];
}

export function replicaFindings(survey: ConfigSurvey): readonly CheckFinding[] {
  const clones = survey.services.filter(({ isPromotable, isMany }) => isPromotable && isMany);
  const all = clones.length === 0 ? [] : replicasOf(scheduleStatus(survey.status));
  const byClone = Map.groupBy(all, ({ clone }) => clone);
  return clones.flatMap((one) => cloneFindings(survey, one, byClone.get(one.id) ?? []));
}
