/** Asks the nodes whether they could run a service. */

import { listText } from "../../../base/list-text.ts";
import type { Session } from "../../../cli/tool.ts";
import { askHostsIfPossible } from "../../../client/host-exchange.ts";
import type { CorosyncConfig } from "../../../corosync/conf/config.ts";
import type { ClusterStatus } from "../../../pacemaker/status/state.ts";
import { unitName } from "../../../pacemaker/systemd/names.ts";
import type { ServiceFacts, ServiceQuestion } from "../../../wire/service-facts.ts";
import { readServiceFacts, URL_CHECK_PARAMETERS } from "../../../wire/service-facts.ts";
import { type FactsByNode, sizeObstacles } from "../obstacles.ts";
import type { ServiceDescription } from "../parts.ts";
import { ownAddressIn } from "../parts.ts";

/** Returns the checks that can be tried beforehand: new ones, of units and addresses that are already there. */
function checksToTry(
  service: ServiceDescription,
  had: ServiceDescription | undefined,
): NonNullable<ServiceQuestion["checks"]> {
  if (had === undefined || service.units.join() !== had.units.join()) return [];
  return service.checks
    .filter(
      (check) =>
        !had.checks.includes(check) && ownAddressIn(service, check) === ownAddressIn(had, check),
    )
    .map((check) =>
      Object.fromEntries(
        URL_CHECK_PARAMETERS.flatMap((name) => (check[name] ? [[name, check[name]]] : [])),
      ),
    );
}

export async function askNodes(
  session: Session,
  { nodes }: ClusterStatus,
  ring: CorosyncConfig,
  service: ServiceDescription,
  had?: ServiceDescription,
): Promise<FactsByNode> {
  if (sizeObstacles(service).length > 0) return new Map();
  const members = nodes.filter(({ kind }) => kind === "member");
  const program = /^\/[\w./-]+(?=\s|$)/.exec(service.hook ?? "")?.[0];
  const question = {
    checks: checksToTry(service, had),
    ...(program && { program }),
    units: service.units.flatMap((unit) => unitName(unit) ?? []),
    addresses: service.addresses.map(({ ip }) => ip),
    ...(service.nic && { nic: service.nic }),
  };
  const asked = members.filter(({ online }) => online).map(({ name }) => name);
  session.progress?.("start", `Asking ${listText(asked)}`);
  const { answers, reason } = await askHostsIfPossible(
    session,
    { ask: "service", ...question },
    asked,
  );
  const factsOf = (name: string): ServiceFacts | string => {
    if (!asked.includes(name)) return "it is not online";
    const answer = answers.find(({ node }) => node === name);
    if (answer === undefined) return reason ?? "it does not answer";
    if (!answer.ok) return answer.text;
    return readServiceFacts(answer.text, question) ?? "its answer cannot be read";
  };
  // A node gets its entry in the CIB only when its manager first takes part.
  const unseen = ring.nodes.filter(({ nodeId }) => !members.some(({ id }) => id === `${nodeId}`));
  const names = [...members, ...unseen].flatMap(({ name }) => name ?? []);
  return new Map(names.map((name) => [name, factsOf(name)]));
}
