/** Takes the state of replicas out of a file. It was true when the file was saved, and would get the primary of that day promoted. */

import type { XmlElement } from "../../base/xml/node.ts";
import { attr, idOf, withChildren } from "../../base/xml/node.ts";
import { replicaStateTest, writerOfConstraint } from "../../control/change/temporary.ts";
import { referencedIds } from "../../crm/language/show.ts";
import type { Edit, EditMessage } from "../../crm/message.ts";
import { configurationOf, findNode, findObject, nameOf } from "../../crm/objects.ts";
import { sectionOf, withSection } from "../../pacemaker/cib/document.ts";

function hasPair(owner: XmlElement | undefined, pair: XmlElement): boolean {
  const isSame = (other: XmlElement): boolean =>
    ["name", "value"].every((key) => attr(other, key) === attr(pair, key));
  return owner?.children.some((set) => set.children.some(isSame)) === true;
}

/** What a move of the primary leaves behind promotes its node, even if the agent has given that no score. */
function movesPrimary(el: XmlElement): boolean {
  const isPromoted = (one: XmlElement): boolean =>
    /^(promoted|master)$/i.test(attr(one, "role") ?? "");
  return idOf(el).startsWith("cli-prefer-") && [el, ...el.children].some(isPromoted);
}

/** Returns a file's configuration without that state, and a warning for each part of it that the cluster does not have. */
export function withoutReplicaState(file: XmlElement, now: XmlElement): Edit {
  const isState = replicaStateTest(file);
  const shared = referencedIds(configurationOf(file));
  const messages: EditMessage[] = [];
  const warn = (what: string): void => {
    const text = `${what} is not taken from the file: only its agent knows which replica is up to date`;
    messages.push({ level: "warning", text });
  };
  const without = (owner: XmlElement, present: XmlElement | undefined): XmlElement => {
    const sets = owner.children.flatMap((set) => {
      if (set.name === "utilization") return set;
      const state = set.children.filter((pair) => isState(attr(pair, "name") ?? ""));
      if (state.length === 0) return set;
      for (const pair of state.filter((one) => !hasPair(present, one)))
        warn(`${attr(pair, "name")} of ${nameOf(owner) || "the cluster"}`);
      const rest = set.children.filter((pair) => !state.includes(pair));
      return rest.length === 0 && !shared.has(idOf(set)) ? [] : withChildren(set, rest);
    });
    return withChildren(owner, sets);
  };
  const constraint = (el: XmlElement): readonly XmlElement[] => {
    const isFence = writerOfConstraint(idOf(el)) === "agent";
    if (!isFence && !movesPrimary(el)) return [el];
    if (findObject(now, idOf(el)) === undefined)
      warn(`${isFence ? "DRBD's constraint" : "the move"} ${idOf(el)}`);
    return [];
  };
  const node = (el: XmlElement): XmlElement => without(el, findNode(now, nameOf(el)));
  const options = sectionOf(now, "crm_config");
  let root = withSection(file, "crm_config", (all) => all && without(all, options));
  root = withSection(root, "nodes", (all) => all && withChildren(all, all.children.map(node)));
  root = withSection(
    root,
    "constraints",
    (all) => all && withChildren(all, all.children.flatMap(constraint)),
  );
  return { root, messages };
}
