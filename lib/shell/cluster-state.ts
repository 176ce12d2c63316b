/** What the shell derives from a CIB with its status: the output of `crm_mon -1` and `resource status`, and locations. */

import type { Instant } from "../base/time/instant.ts";
import type { CibDoc } from "../pacemaker/cib/document.ts";
import { classicSimpleStatus } from "../pacemaker/render/classic.ts";
import { currentSimpleStatus } from "../pacemaker/render/current.ts";
import { clusterText } from "../pacemaker/render/status-text.ts";
import {
  locationsOf as placesOfState,
  type ResourceLocation,
} from "../pacemaker/status/locations.ts";
import type { ResourceState } from "../pacemaker/status/state.ts";
import { readStatus } from "../pacemaker/status/status.ts";
import { clusterView } from "../pacemaker/view/cluster-builder.ts";
import { type Display, defaultDisplay } from "../pacemaker/view/display.ts";
import { localTime } from "../tools/host/local-time.ts";

function text(doc: CibDoc, now: Instant, show: Display): string {
  return clusterText(clusterView(readStatus(doc, now)), show, localTime);
}

/** Returns the output of crm_mon -1. */
export function statusText(doc: CibDoc, now: Instant): string {
  return text(doc, now, defaultDisplay);
}

/** Returns the output of crm_resource -L. */
export function resourceListText(doc: CibDoc, now: Instant): string {
  const show = { ...defaultDisplay, inactive: true, summary: false, nodes: false };
  const list = text(doc, now, { ...show, times: false, failures: false });
  // In Pacemaker 1.1.10, this list has no title and no names of nodes.
  return `${list.replace(/^\n+/, "").trimEnd()}\n`
    .replace(/^Full list of resources:\n+/, "")
    .replace(/(\):\t(?:Started|Master|Slave)) [^\n[]*$/gm, "$1 ");
}

/** Returns all resources, including members and instances. */
function flat(resources: readonly ResourceState[]): readonly ResourceState[] {
  return resources.flatMap((r) => [r, ...flat(r.children)]);
}

/** A command can ask about thousands of resources, and reading the status takes much longer than each answer. */
const resourcesByName = new WeakMap<CibDoc, ReadonlyMap<string, readonly ResourceState[]>>();

export function resourcesNamed(doc: CibDoc, now: Instant, id: string): readonly ResourceState[] {
  const known = resourcesByName.get(doc);
  if (known !== undefined) return known.get(id) ?? [];
  const byName = new Map<string, readonly ResourceState[]>();
  for (const resource of flat(readStatus(doc, now).resources)) {
    for (const name of new Set([resource.name, resource.id])) {
      byName.set(name, [...(byName.get(name) ?? []), resource]);
    }
  }
  resourcesByName.set(doc, byName);
  return byName.get(id) ?? [];
}

/** Returns the nodes on which the resource, or a member of it, is active. */
export function locationsOfResource(
  doc: CibDoc,
  now: Instant,
  id: string,
): readonly ResourceLocation[] {
  const found = new Map<string, ResourceLocation>();
  const named = resourcesNamed(doc, now, id);
  for (const { node, promoted } of named.flatMap(placesOfState)) {
    found.set(node, { node, promoted: promoted || found.get(node)?.promoted === true });
  }
  return [...found.values()];
}

/** Returns the names of the nodes that are online. */
export function onlineNodes(doc: CibDoc, now: Instant): readonly string[] {
  return readStatus(doc, now)
    .nodes.filter((n) => n.online)
    .map((n) => n.name);
}

export function simpleStatus(doc: CibDoc, now: Instant): ReturnType<typeof currentSimpleStatus> {
  const view = clusterView(readStatus(doc, now));
  return view.form === "classic" ? classicSimpleStatus(view) : currentSimpleStatus(view);
}
