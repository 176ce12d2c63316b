/** The members of a deleted group keep running. Unless something else ties them, the next move parts a database from its disk. */

import { listText } from "../../base/list-text.ts";
import { isTrue } from "../../base/truth.ts";
import { childrenOf, idOf, type XmlElement } from "../../base/xml/node.ts";
import { findObject, groupsIn } from "../../crm/objects.ts";
import { nvpairValue } from "../../pacemaker/cib/attributes.ts";
import type { ControlPorts, GuardMessage } from "./ports.ts";
import { runningAmong } from "./running.ts";

const membersOf = (group: XmlElement): readonly string[] =>
  childrenOf(group, "primitive").map(idOf);

const keeps = (group: XmlElement, option: "collocated" | "ordered"): boolean =>
  isTrue(nvpairValue(group, "meta_attributes", option), true);

/** Returns whether other groups or mandatory constraints do for these members what their group did. */
async function areTied(
  ports: ControlPorts,
  group: XmlElement,
  members: readonly string[],
  root: XmlElement,
): Promise<boolean> {
  if (groupsIn(root).some((one) => members.every((id) => membersOf(one).includes(id)))) return true;
  const { areTogether = false, areInOrder = false } =
    (await ports.tiesAmong?.(root, members)) ?? {};
  return (areTogether || !keeps(group, "collocated")) && (areInOrder || !keeps(group, "ordered"));
}

/** Returns a message for each deleted group whose members run on untied. */
export async function partedGroups(
  ports: ControlPorts,
  groups: readonly XmlElement[],
  root: XmlElement,
  levelOf: (group: string) => GuardMessage["level"],
): Promise<readonly GuardMessage[]> {
  const found: GuardMessage[] = [];
  for (const group of groups) {
    const id = idOf(group);
    const members = membersOf(group).filter((one) => findObject(root, one) !== undefined);
    if (members.length < 2 || (await areTied(ports, group, members, root))) continue;
    if ((await runningAmong(ports, members)).length === 0) continue;
    const level = levelOf(id);
    const problem = `this deletes the running group ${id}, and nothing else keeps ${listText(members, 5)} on one node and in order`;
    const advice = `To delete the service, stop ${id} and delete it together with its members. To keep it, add another group, or a colocation and an order, in the same change`;
    found.push({ level, object: id, text: level === "error" ? `${problem}. ${advice}` : problem });
  }
  return found;
}
