/** The ids and settings that services had with 0.3.0. Queries still answer them; changes do not. */

import { DEFAULT_FALL } from "../../base/fitness.ts";
import { memoized } from "../../base/memoized.ts";
import { findById } from "../../base/xml/index.ts";
import { attr, idOf, type XmlElement } from "../../base/xml/node.ts";
import { nvpairValue } from "./attributes.ts";
import { sectionOf } from "./document.ts";
import { MISS_THRESHOLD, SERVICE_MARK, STATELESS } from "./meta.ts";
import type { ServiceAddress } from "./service-agents.ts";
import { addressesIn, FITNESS_AGENT } from "./service-agents.ts";

export interface PresentPart {
  readonly id: string;
  /** The one of its addresses that the former id stood for. */
  readonly address?: ServiceAddress;
}

type Renaming = readonly [former: string, present: PresentPart];

const parameterOf = (el: XmlElement, name: string): string | undefined =>
  nvpairValue(el, "instance_attributes", name);

const isCheck = (el: XmlElement): boolean =>
  ["class", "provider", "type"].map((key) => attr(el, key)).join(":") === FITNESS_AGENT &&
  parameterOf(el, "url") !== undefined;

function renamingsIn(el: XmlElement): readonly Renaming[] {
  if (el.name !== "primitive") return el.children.flatMap(renamingsIn);
  const [id, service] = [idOf(el), nvpairValue(el, "meta_attributes", SERVICE_MARK)];
  if (service === undefined) return [];
  // A check without a unit had a group of its own, on the node with the addresses.
  if (isCheck(el) && nvpairValue(el, "meta_attributes", STATELESS))
    return [[`${service}-units`, { id: service }]];
  const instance = attr(el, "type") === "Hook" && /^(.*)-(master|leaves)$/.exec(id)?.[1];
  if (instance) return [[`${instance}-hooks`, { id }]];
  const further = new Map([["further_addresses", parameterOf(el, "further_addresses") ?? ""]]);
  return addressesIn(further).map((address, at) => [`${id}-${at + 2}`, { id, address }]);
}

const inSection = memoized((resources: XmlElement): ReadonlyMap<string, PresentPart> => {
  const isMeant = ([former, { id }]: Renaming): boolean =>
    findById(resources, former) === undefined && findById(resources, id) !== undefined;
  // Of the hooks, the first one answers.
  return new Map(renamingsIn(resources).filter(isMeant).reverse());
});

/** Returns what answers for each former id that no resource has. */
export function formerIds(root: XmlElement): ReadonlyMap<string, PresentPart> {
  const resources = sectionOf(root, "resources");
  return resources === undefined ? new Map() : inSection(resources);
}

/** Returns the id of the resource that answers a query for this one. */
export const presentId = (root: XmlElement, id: string): string =>
  formerIds(root).get(id)?.id ?? id;

/** Returns the parameters in which a former resource differs from the one that answers for it. */
export function formerParameters(
  root: XmlElement,
  id: string,
): ReadonlyMap<string, string | undefined> {
  const address = formerIds(root).get(id)?.address;
  return new Map(address && Object.entries({ ip: address.ip, cidr_netmask: address.prefix }));
}

/** Returns the answer for a meta-attribute that a resource no longer has. */
export function formerMeta(resource: XmlElement, name: string): string | undefined {
  if (name !== MISS_THRESHOLD || !isCheck(resource)) return undefined;
  return parameterOf(resource, "fall") ?? DEFAULT_FALL;
}
