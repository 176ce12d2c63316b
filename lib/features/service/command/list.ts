/** `quorate service list`: each service with its node and its health. */

import { Exit } from "../../../base/exit.ts";
import { maskText } from "../../../base/secrets.ts";
import { visibleText } from "../../../base/visible-text.ts";
import { outputFormat, printWarnings } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { cibFileFromEnvironment, currentCib } from "../../../client/cib-source.ts";
import { NO_QUORUM } from "../../../control/change/review.ts";
import {
  type JudgedSurvival,
  judgedSurvival,
  type SurvivalJson,
  survivalJson,
} from "../../../control/command/live-survival.ts";
import { statusIn } from "../../../control/command/status-in.ts";
import { survivalFindings } from "../../../control/command/survival-findings.ts";
import { ADDRESSES_AGENT, addressesIn, withPrefix } from "../../../pacemaker/cib/service-agents.ts";
import { speaksForCluster } from "../../../pacemaker/status/holds.ts";
import { contextOf } from "../../../pacemaker/status/nvsets.ts";
import { parametersOf } from "../../../pacemaker/status/parameters.ts";
import type { ServiceHealth } from "../../../pacemaker/status/services.ts";
import {
  addedServices,
  healthText,
  isCloned,
  runsAgent,
  serviceHealth,
  serviceOf,
  serviceParts,
  shownCondition,
  whyUnfit,
} from "../../../pacemaker/status/services.ts";
import type { ClusterStatus, NodeState } from "../../../pacemaker/status/state.ts";
import { lossFactsWithPast } from "../../../tools/history/past-reader.ts";
import { ServiceInCluster } from "./cluster.ts";
import type { ServiceArgs } from "./options.ts";
import { refuseOtherOptions } from "./options.ts";

interface ListedService extends Omit<ServiceHealth, "condition"> {
  readonly condition: ReturnType<typeof shownCondition>;
  readonly name: string;
  readonly isManaged: boolean;
  readonly addresses: readonly string[];
  readonly units: readonly string[];
  readonly checks: readonly string[];
  /** By node, why it could not take the service over well. */
  readonly unfit: Readonly<Record<string, string>>;
  readonly isOfEarlierRelease: boolean;
  /** Whether it would run again if its node were lost; undefined if it does not run. */
  readonly survival: SurvivalJson | undefined;
}

function listed(
  status: ClusterStatus,
  name: string,
  answers: readonly JudgedSurvival[],
): ListedService {
  const answer = answers.find(({ service }) => service === name);
  const parts = serviceParts(status, name);
  const health = serviceHealth(status, parts);
  const primitives = [...new Map(parts.map((part) => [part.name, part])).values()];
  const parameters = primitives.map((part) =>
    parametersOf(contextOf(status), part, part.active[0]),
  );
  const failureOn = (node: NodeState): string | undefined => {
    const failure = status.failures.find(
      (one) =>
        one.node === node && one.operation.task === "start" && serviceOf(one.resource) === name,
    );
    return failure && `${failure.resource.name} has not started`;
  };
  const others = status.nodes.filter((node) => node.online && node.name !== health.node);
  return {
    name,
    ...health,
    condition: shownCondition(health, parts),
    isManaged: parts.every((part) => part.managed || isCloned(part)),
    addresses: parameters.flatMap(addressesIn).map(withPrefix),
    units: primitives.flatMap(({ standard, config }) =>
      standard === "systemd" && config.kind === "primitive" ? config.agent : [],
    ),
    checks: parameters.flatMap((one) => one.get("url") ?? []).map((url) => maskText(url)),
    unfit: Object.fromEntries(
      others.flatMap((node) =>
        [whyUnfit(parts, node) ?? failureOn(node) ?? []].flat().map((why) => [node.name, why]),
      ),
    ),
    isOfEarlierRelease: parts.some(
      (part) => part.name === `${name}-address` && !runsAgent(part, ADDRESSES_AGENT),
    ),
    survival: answer && survivalJson(answer),
  };
}

function notesOn(service: ListedService): readonly string[] {
  const { name, cause, unfit, isManaged, isOfEarlierRelease, condition } = service;
  return [
    ...(cause === undefined || condition === "maintenance"
      ? []
      : [healthText(name, { ...service, condition })]),
    ...Object.entries(unfit).map(
      ([node, why]) => `${name}: ${node} was not fit when it was last tried: ${why}`,
    ),
    ...(isManaged
      ? []
      : [`${name} is unmanaged or in maintenance, so this may not be its present state`]),
    ...(isOfEarlierRelease
      ? [`${name} is configured as in release 0.3.0; "quorate service set ${name}" updates it`]
      : []),
  ];
}

function servicesText(services: readonly ListedService[]): string {
  if (services.length === 0)
    return 'There is no service yet; "quorate service add" adds one, and "crm status" shows other resources.\n';
  const most = services.length > 1 ? 3 : Infinity;
  const rows = [
    ["NAME", "NODE", "HEALTH", "ADDRESSES", "UNITS", "CHECKS"],
    ...services.map(({ name, node = "-", condition, addresses, units, checks }) => [
      name,
      node,
      condition,
      ...[addresses, units, checks].map(
        (list) => (list.length > most ? `${list[0]},+${list.length - 1}` : list.join()) || "-",
      ),
    ]),
  ];
  const width = (at: number): number => Math.max(...rows.map((row) => row[at]!.length));
  const lines = rows.map((row) =>
    row
      .map((cell, at) => cell.padEnd(width(at)))
      .join("  ")
      .trimEnd(),
  );
  const notes = services.flatMap(notesOn);
  return [...lines, ...(notes.length > 0 ? ["", ...notes] : [])]
    .map((line) => `${visibleText(line)}\n`)
    .join("");
}

export async function listServices(args: ServiceArgs, session: Session): Promise<ToolResult> {
  refuseOtherOptions("list", args);
  const format = outputFormat(args.outputAs, "json");
  const doc = await currentCib(session);
  const status = statusIn(session, doc);
  for (const name of args._) new ServiceInCluster(session, [name]).partsIn(doc);
  const isLive = cibFileFromEnvironment(session) === undefined && addedServices(status).length > 0;
  const answers = judgedSurvival(
    status,
    isLive ? await lossFactsWithPast(session, status) : undefined,
  );
  const services = (args._.length > 0 ? args._ : addedServices(status)).map((name) =>
    listed(status, name, answers),
  );
  if (!speaksForCluster(status))
    printWarnings(session, `warning: ${NO_QUORUM}, and does not know what the others run\n`);
  const shown = answers.filter(({ service }) => services.some(({ name }) => name === service));
  // Scripts look for the names of services and nodes in the standard output.
  for (const { level, what } of format === "json" ? [] : survivalFindings(shown))
    printWarnings(session, `${level}: ${visibleText(what)}; see "quorate check state"\n`);
  return {
    exit: Exit.ok,
    out:
      format === "json"
        ? `${JSON.stringify({ format: 1, services }, undefined, 2)}\n`
        : servicesText(services),
  };
}
