/** crm_resource --digests: shows the parameter digests that the cluster would now compute for an operation. */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { parseIntervalMs } from "../../base/time/interval.ts";
import { parametersDigest } from "../../base/xml/digest.ts";
import { element } from "../../base/xml/node.ts";
import { operationDigests } from "../../pacemaker/status/digests.ts";
import { contextOf } from "../../pacemaker/status/nvsets.ts";
import { overridesOf, type ResourceContext, wantedNode, wantedResource } from "./context.ts";

/** What the output calls the parameters of each digest. */
const parameterTexts = { all: "all", nonprivate: "non-private", nonreloadable: "non-reloadable" };

interface Shown {
  readonly type: keyof typeof parameterTexts;
  readonly hash: string;
  readonly parameters: ReadonlyMap<string, string>;
}

export function digests(context: ResourceContext): number {
  const { request, status, output } = context;
  const node = wantedNode(context);
  if (node === undefined) throw new CrmError("Must supply a node name with -N/--node", Exit.usage);
  const resource = wantedResource(context);
  const task = request.operation ?? "start";
  const overrides = overridesOf(request.overrides);
  const recordedMs = parseIntervalMs(request.interval ?? "0") ?? 0;
  // CRM_meta_interval is in milliseconds, without a unit, as in an operation's environment.
  const intervalMs = Number(overrides.get("CRM_meta_interval") ?? recordedMs);
  const history = status.histories.find(
    (h) => h.node === node && (h.id === resource.name || h.id === resource.historyId),
  );
  const entry = history?.operations.find(
    (op) => op.task === task && op.intervalMs === recordedMs,
  )?.xml;
  const surroundings = contextOf(status);
  const found = operationDigests(surroundings, resource, node, task, intervalMs, entry);
  const all = new Map(found.parameters.all);
  for (const [name, value] of overrides) {
    const isMeta = name.startsWith("CRM_meta_");
    if (!isMeta || (name === "CRM_meta_timeout" && intervalMs > 0)) all.set(name, value);
  }
  const rows: Shown[] = [
    { type: "all", hash: parametersDigest(all), parameters: all },
    { type: "nonprivate", hash: found.secure, parameters: found.parameters.secure },
  ];
  if (found.restart !== undefined) {
    const parameters = found.parameters.restart ?? new Map<string, string>();
    rows.push({ type: "nonreloadable", hash: found.restart, parameters });
  }
  for (const row of rows) output.line(`${row.hash} (${parameterTexts[row.type]} parameters)`);
  const name = request.resource ?? resource.id;
  const head = { resource: name, node: node.name, task, interval: `${intervalMs}ms` };
  const inner = rows.map(({ type, hash, parameters }) =>
    element("digest", { type, hash }, [element("parameters", parameters)]),
  );
  output.xml(element("digests", head, inner));
  return Exit.ok;
}
