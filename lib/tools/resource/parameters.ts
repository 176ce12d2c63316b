/** crm_resource -p and -d: find out where a value belongs, and change it there (TOOLS.md "Where a parameter goes"). */
import { Errno } from "../../base/errno.ts";
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { resultText } from "../../base/result-code.ts";
import { attr, childrenOf, element, idOf, type XmlElement } from "../../base/xml/node.ts";
import { deniedPartWarnings } from "../../control/verbs/members.ts";
import { CallOption } from "../../pacemaker/cib/operations.ts";
import { stopMarkChanges } from "../../pacemaker/cib/service-stops.ts";
import { switchedWith } from "../../pacemaker/status/services.ts";
import type { ResourceState } from "../../pacemaker/status/state.ts";
import { allResources, topOf } from "../../pacemaker/status/tree.ts";
import { colocationsOf } from "./constraints.ts";
import {
  change,
  configId,
  failure,
  findResource,
  freshStatus,
  type ResourceContext,
  refuseInstance,
  wantedResource,
} from "./context.ts";
import { requireValue } from "./queries.ts";

type Action = "update" | "delete";

function setName(context: ResourceContext): string {
  if (context.request.meta) return "meta_attributes";
  return context.request.utilization ? "utilization" : "instance_attributes";
}

interface Found {
  readonly set: XmlElement;
  readonly pair: XmlElement;
}

/** Returns the nvpairs with this name in a resource's own sets. */
function pairsIn(xml: XmlElement, kind: string, name: string): Found[] {
  return childrenOf(xml, kind).flatMap((set) =>
    childrenOf(set, "nvpair")
      .filter((pair) => attr(pair, "name") === name)
      .map((pair) => ({ set, pair })),
  );
}

function pairsBelow(xml: XmlElement, kind: string, name: string): Found[] {
  const deeper = xml.children.filter((c) => /^(primitive|group|clone|master)$/.test(c.name));
  return [...deeper.flatMap((c) => pairsBelow(c, kind, name)), ...pairsIn(xml, kind, name)];
}

function ownPair(context: ResourceContext, r: ResourceState, name: string): Found | undefined {
  const setId = context.request.setName;
  const pairId = context.request.nvpair;
  return pairsIn(r.config.xml, setName(context), name).find(
    ({ set, pair }) =>
      (setId === undefined || idOf(set) === setId) &&
      (pairId === undefined || idOf(pair) === pairId),
  );
}

/** Returns the children of a resource. Instances of a clone, which share their configuration, count only once. */
function children(resource: ResourceState): ResourceState[] {
  const seen = new Map<string, ResourceState>();
  for (const c of resource.children) if (!seen.has(configId(c))) seen.set(configId(c), c);
  return [...seen.values()];
}

function printUnlessQuiet(context: ResourceContext, text: string): void {
  if (!context.request.quiet) context.output.line(text);
}

/** Returns the resources on which a value is set or deleted. */
function targets(
  context: ResourceContext,
  resource: ResourceState,
  name: string,
  action: Action,
): ResourceState[] {
  if (context.request.force || setName(context) === "instance_attributes") return [resource];
  const has = (r: ResourceState) => ownPair(context, r, name) !== undefined;
  const { parent } = resource;
  if (parent?.variant === "clone" && resource.variant === "primitive" && !has(resource)) {
    const id = configId(resource);
    printUnlessQuiet(
      context,
      `Performing ${action} of '${name}' on '${parent.id}', the parent of '${id}'`,
    );
    return [parent];
  }
  const [only, ...more] = children(resource);
  if (
    resource.variant === "clone" &&
    only?.variant === "primitive" &&
    more.length === 0 &&
    has(only)
  ) {
    const id = configId(only);
    const text = `A value for '${name}' already exists in child '${id}', performing ${action} on that instead of '${resource.id}'`;
    printUnlessQuiet(context, text);
    return [only];
  }
  return [...impliedParts(context, resource, name), resource].flatMap((one) =>
    withDescendants(context, one, has),
  );
}

/** Returns the other resources that are meant if this one has the name of a service. */
function impliedParts(
  { request, status }: ResourceContext,
  resource: ResourceState,
  name: string,
): readonly ResourceState[] {
  return request.meta && !request.setName && !request.nvpair
    ? switchedWith(status, resource.name, name)
    : [];
}

const isDenied = (error: unknown): boolean =>
  error instanceof CrmError && error.exit === Exit.insufficientPrivileges;

/** Changes each target. The rest of a service is left out where the access rules forbid it. */
async function changeEach(
  context: ResourceContext,
  chosen: readonly ResourceState[],
  [name, value]: readonly [string, string],
  write: (target: ResourceState, isImplied: boolean) => Promise<void>,
): Promise<void> {
  const implied = impliedParts(context, wantedResource(context), name);
  const denied: string[] = [];
  for (const target of chosen) {
    const isImplied = implied.includes(topOf(target));
    await write(target, isImplied).catch((error: unknown) => {
      if (!isImplied || !isDenied(error)) throw error;
      denied.push(configId(target));
    });
  }
  if (denied.length === 0) return;
  const status = await freshStatus(context);
  const parts = denied.flatMap((id) => findResource(status, id)?.config.xml ?? []);
  for (const text of deniedPartWarnings(parts, name, value)) context.output.error(text);
}

function withDescendants(
  context: ResourceContext,
  resource: ResourceState,
  has: (r: ResourceState) => boolean,
): ResourceState[] {
  const below = children(resource).flatMap((c) =>
    withDescendants(context, c, has).filter((r) => r !== c || has(c)),
  );
  return [...below, resource];
}

/** --recursive: adds all resources that depend on one of `from` through colocations with positive scores. */
function withDependents(context: ResourceContext, from: readonly ResourceState[]): ResourceState[] {
  const found = new Map(from.map((r) => [configId(r), r]));
  const queue = [...from];
  for (let at = queue.shift(); at !== undefined; at = queue.shift()) {
    for (const c of colocationsOf(context.status, configId(at), "primary")) {
      if (c.dependent === undefined) continue;
      if ((attr(c.xml, "score") ?? "INFINITY").startsWith("-") || found.has(c.dependent)) continue;
      const dependent = allResources(context.status).find((r) => configId(r) === c.dependent);
      if (dependent === undefined) continue;
      found.set(c.dependent, dependent);
      queue.push(dependent);
    }
  }
  return [...found.values()];
}

function warnMultiple(context: ResourceContext, resource: ResourceState, name: string): void {
  if (context.request.nvpair !== undefined || context.request.force) return;
  const all = pairsBelow(topOf(resource).config.xml, setName(context), name);
  if (all.length < 2) return;
  printUnlessQuiet(context, `Multiple attributes match name=${name}`);
  for (const { pair } of all)
    printUnlessQuiet(context, `  Value: ${attr(pair, "value")} \t(id=${idOf(pair)})`);
  printUnlessQuiet(context, "");
}

/** Refuses an instance attribute with the name of a meta-attribute that is set, since that is almost always a mistake. */
function refuseShadowing(context: ResourceContext, resource: ResourceState, name: string): void {
  if (setName(context) !== "instance_attributes" || context.request.force) return;
  const top = topOf(resource);
  const [found] = pairsBelow(top.config.xml, "meta_attributes", name);
  if (found === undefined) return;
  const id = idOf(found.pair);
  context.output.error(
    `WARNING: There is already a meta attribute for '${configId(top)}' called '${name}' (id=${id})`,
  );
  context.output.error(`         Delete '${id}' first or use the force option to override`);
  throw new CrmError(`Error performing operation: ${resultText(Errno.ENOTUNIQ)}`, Exit.multiple);
}

function elementFor(resource: ResourceState, inner: readonly XmlElement[]): XmlElement {
  const xml = resource.config.xml;
  return element(xml.name, { id: idOf(xml) }, inner);
}

async function setElementAttribute(
  context: ResourceContext,
  r: ResourceState,
  name: string,
  value: string,
) {
  await replaceElement(context, r, (attrs) => attrs.set(name, value));
  context.output.line(`Set attribute: name=${name} value=${value}`);
  return Exit.ok;
}

/** -S NAME -v VALUE: the older way to set an attribute of the resource's element. It prints nothing. */
export async function setProperty(context: ResourceContext, name: string): Promise<number> {
  const value = requireValue(context.request.parameterValue, "-v");
  await replaceElement(context, wantedResource(context), (attrs) => attrs.set(name, value));
  return Exit.ok;
}

/** Changes the attributes of a resource's element in the CIB. */
async function replaceElement(
  context: ResourceContext,
  { config: { xml } }: ResourceState,
  edit: (attrs: Map<string, string>) => void,
): Promise<void> {
  const stored = context.status.cib.find(xml.name, idOf(xml)) ?? xml;
  const attrs = new Map(stored.attrs);
  edit(attrs);
  const data = element(xml.name, attrs, stored.children);
  await change(context, { op: "cib_replace", section: "resources", data });
}

/** -p NAME -v VALUE */
export async function setParameter(context: ResourceContext, name: string): Promise<number> {
  const value = requireValue(context.request.parameterValue, "-v");
  const resource = wantedResource(context);
  refuseInstance(context, resource);
  if (context.request.element) return setElementAttribute(context, resource, name, value);
  refuseShadowing(context, resource, name);
  warnMultiple(context, resource, name);
  let chosen = targets(context, resource, name, "update");
  if (context.request.recursive && context.request.meta) {
    chosen = withDependents(context, chosen);
  }
  const rows: XmlElement[] = [];
  await changeEach(context, chosen, [name, value], async (target, isImplied) => {
    rows.push(await setPair(context, target, name, value, isImplied));
  });
  context.output.xml(element("resource-settings", {}, rows));
  return Exit.ok;
}

async function setPair(
  context: ResourceContext,
  target: ResourceState,
  name: string,
  value: string,
  isImplied: boolean,
): Promise<XmlElement> {
  const kind = setName(context);
  const id = configId(target);
  const found = ownPair(context, target, name);
  const setId =
    found === undefined ? (context.request.setName ?? `${id}-${kind}`) : idOf(found.set);
  const pairId =
    found === undefined ? (context.request.nvpair ?? `${setId}-${name}`) : idOf(found.pair);
  const { added, outdated } = stopMarkChanges(target.config.xml, name, value, isImplied);
  const pair = element("nvpair", { id: pairId, name, value });
  const data = elementFor(target, [element(kind, { id: setId }, [pair]), ...added]);
  const options = CallOption.canCreate;
  await change(context, { op: "cib_modify", section: "resources", data, options });
  for (const mark of outdated) {
    await change(context, { op: "cib_delete", section: "resources", data: mark }).catch(
      (error: unknown) => {
        // Access rules may cover nothing but the role.
        if (!isDenied(error)) throw error;
      },
    );
  }
  const set = found === undefined ? ` set=${setId}` : "";
  printUnlessQuiet(context, `Set '${id}' option: id=${pairId}${set} name=${name} value=${value}`);
  const shown = element("nvpair", { id: pairId, value, name });
  return elementFor(target, [element(kind, { id: setId }, [shown])]);
}

/** -d NAME */
export async function deleteParameter(context: ResourceContext, name: string): Promise<number> {
  const resource = wantedResource(context);
  refuseInstance(context, resource);
  if (context.request.element) return deleteElementAttribute(context, resource, name);
  warnMultiple(context, resource, name);
  const chosen = targets(context, resource, name, "delete");
  await changeEach(context, chosen, [name, ""], async (target) => {
    const found = ownPair(context, target, name);
    if (found === undefined) return;
    const data = element("nvpair", { id: idOf(found.pair), name });
    await change(context, { op: "cib_delete", section: "resources", data });
    const set = context.request.setName;
    const where = set === undefined ? "" : ` set=${set}`;
    printUnlessQuiet(
      context,
      `Deleted '${configId(target)}' option: id=${idOf(found.pair)}${where} name=${name}`,
    );
  });
  return Exit.ok;
}

async function deleteElementAttribute(context: ResourceContext, r: ResourceState, name: string) {
  if (/^(id|class|provider|type)$/.test(name)) {
    throw failure(Exit.invalidParameter, `'${name}' of '${configId(r)}' cannot be deleted`);
  }
  await replaceElement(context, r, (attrs) => attrs.delete(name));
  context.output.line(`Deleted attribute: ${name}`);
  return Exit.ok;
}
