/** What groups, clones and bundles have consisted of. Operations and plans name only their members. */
import { attr, idOf, type XmlElement } from "../../base/xml/node.ts";
import { nvpairValue } from "../cib/attributes.ts";
import { SERVICE_MARK } from "../cib/meta.ts";

const RESOURCES = /^(primitive|group|clone|master|bundle)$/;
const STEP = /\/(primitive|group|clone|master|bundle)\[@id='([^']*)'\]/g;

export interface ResourceName {
  /** The name of its element. */
  readonly kind: string;
  readonly id: string;
}

/** Returns whether a resource is a part of this service, or consists of such parts. */
function isOfService(el: XmlElement, name: string): boolean {
  if (el.name === "primitive") return nvpairValue(el, "meta_attributes", SERVICE_MARK) === name;
  const members = el.children.filter((one) => RESOURCES.test(one.name));
  return members.length > 0 && members.every((one) => isOfService(one, name));
}

/**
 * Returns a resource or a service and all that are in it, as far as a configuration or a patchset tells.
 * @param isInside the element is part of that resource
 */
export function resourcesIn(el: XmlElement, id: string, isInside = false): readonly ResourceName[] {
  const steps = [...(attr(el, "path") ?? "").matchAll(STEP)];
  const all = [
    ...steps.map(([, kind = "", step = ""]) => ({ kind, id: step })),
    ...(RESOURCES.test(el.name) ? [{ kind: el.name, id: idOf(el) }] : []),
  ];
  const isPart = isInside || (RESOURCES.test(el.name) && isOfService(el, id));
  const first = isPart ? 0 : all.findIndex((one) => one.id === id);
  const own = first < 0 ? [] : all.slice(first);
  return [...own, ...el.children.flatMap((inner) => resourcesIn(inner, id, first >= 0))];
}

/** Returns whether a text names one of the resources that the cluster makes for a bundle: a container, its address or its node. */
export function namesBundlePart(text: string, bundle: string): boolean {
  const isPart = (word: string) =>
    word.startsWith(`${bundle}-`) &&
    /^(((podman|docker|rkt)-)?\d+|ip-[\d.a-f_-]+)$/.test(word.slice(bundle.length + 1));
  return text.split(/[^\w.-]+/).some(isPart);
}
