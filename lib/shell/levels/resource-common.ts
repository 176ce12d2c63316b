/** Shared by the commands that work on resources. */
import { isTrue } from "../../base/truth.ts";
import { idOf, type XmlElement } from "../../base/xml/node.ts";
import { isProtecting } from "../../control/change/temporary.ts";
import type { Dissenter } from "../../control/verbs/members.ts";
import { dissentersOf } from "../../control/verbs/members.ts";
import { agentOf } from "../../crm/agent-name.ts";
import { LanguageError } from "../../crm/language/syntax.ts";
import { noSuchResource } from "../../crm/missing.ts";
import { type ConfigObject, findObject, listObjects } from "../../crm/objects.ts";
import { nvpairValue } from "../../pacemaker/cib/attributes.ts";
import { mentions, SERVICE_MARK } from "../../pacemaker/cib/meta.ts";
import { OWN_STOP } from "../../pacemaker/status/roles.ts";
import type { AttributeTarget } from "./attributes.ts";
import { setAttribute } from "./attributes.ts";
import type { Shell } from "./shell.ts";

/** Returns the resource or template with this id. @throws LanguageError */
export function resourceNamed(root: XmlElement, id: string): ConfigObject {
  const found = findObject(root, id);
  if (found === undefined || found.kind.section !== "resources") {
    throw new LanguageError(noSuchResource(root, id));
  }
  return found;
}

/** True for clones whose instances can be promoted. */
export function isPromotable(container: XmlElement): boolean {
  const value = nvpairValue(container, "meta_attributes", "promotable");
  return container.name === "master" || isTrue(value);
}

/** Returns the meta-attributes that control a resource. For a cloned resource these are the ones of the clone. */
export function metaAttributesOf(id: string): AttributeTarget {
  return {
    owner: (root) => {
      const { element: el, container } = resourceNamed(root, id);
      return container === undefined || container.name === "group" ? el : container;
    },
    setName: "meta_attributes",
    setId: (owner) => `${idOf(owner)}-meta_attributes`,
  };
}

/** Returns the ids of all resources, for completion. */
export async function completeResources(shell: Shell): Promise<readonly string[]> {
  const { root } = await shell.ports.cib.query();
  return listObjects(root)
    .filter((o) => o.kind.section === "resources")
    .map((o) => o.id);
}

/** Waits until the cluster is idle, if requested by -w or the preferences. */
export async function settleIfWanted(shell: Shell): Promise<void> {
  if (shell.switches.wait || shell.options.wait === "yes") await shell.ports.cluster.settle();
}

/** Returns whether a member gives up its own setting. Without anybody to ask, it does if the whole is to be held back. */
async function overrides(
  shell: Shell,
  { id, value }: Dissenter,
  name: string,
  wanted: string,
): Promise<boolean> {
  const rule = shell.options["manage-children"];
  if (rule === "always" || value === OWN_STOP) return true;
  const question = `Do you want to override '${name}' for child resource ${id}? `;
  if (rule === "ask" && (await shell.confirm(question, isProtecting(name, wanted)))) return true;
  if (rule === "ask")
    shell.warn(
      `${id} keeps its own ${name}=${value}; "resource meta ${id} delete ${name}" removes it`,
    );
  return false;
}

/** Most resources are no service, and their commands need not read the status. */
export async function withServices(
  shell: Shell,
  root: XmlElement,
  ids: readonly string[],
  attribute: string,
): Promise<readonly string[]> {
  if (!ids.some((id) => mentions(resourceNamed(root, id).element, SERVICE_MARK))) return ids;
  const { withWholeServices } = await import("../../control/verbs/named.ts");
  return withWholeServices(root, shell.ports.cluster.now(), ids, attribute);
}

/** Starts, stops, manages or unmanages resources with their members. */
export async function switchResources(
  shell: Shell,
  named: readonly string[],
  name: string,
  value: string,
): Promise<boolean> {
  const { root } = await shell.ports.cib.queryConfiguration();
  const ids = await withServices(shell, root, named, name);
  const targets = ids.map((id) => ({
    ...metaAttributesOf(id),
    // Nothing else shows that a node can no longer be fenced.
    isChecked: agentOf(root, resourceNamed(root, id).element)?.standard === "stonith",
    isImplied: !named.includes(id),
    overridden: [] as string[],
  }));
  for (const { owner, overridden } of targets) {
    for (const member of dissentersOf(owner(root), name, value)) {
      if (ids.includes(member.id) || (await overrides(shell, member, name, value)))
        overridden.push(member.id);
    }
  }
  const isDone = await setAttribute(shell, targets, name, value);
  if (isDone) await settleIfWanted(shell);
  return isDone;
}
