/** How a turn, and the standby that comes with it, are written into the configuration. */

import { isRejection } from "../../base/error.ts";
import { isTrue } from "../../base/truth.ts";
import { attr } from "../../base/xml/node.ts";
import {
  deleteRequest,
  findAttributes,
  setRequest,
  TURN_ATTRIBUTE,
} from "../../pacemaker/cib/attributes.ts";
import { type CibDoc, cibDoc } from "../../pacemaker/cib/document.ts";
import { modify, remove } from "../../pacemaker/cib/edit.ts";
import type { NodeState } from "../../pacemaker/status/state.ts";
import { OWN_STANDBY, type Turn } from "../../pacemaker/status/turns.ts";

/** "begin", "end" and "leave" never touch the standby of somebody else. "leave" makes it ordinary. */
export type StandbyChange = "begin" | "keep" | "end" | "leave";

/** Changes a permanent attribute of a node; undefined stands for none. */
function withAttribute(
  doc: CibDoc,
  { id }: NodeState,
  name: string,
  change: (value: string | undefined) => string | undefined,
): CibDoc {
  const selector = { section: "nodes", nodeId: id, name } as const;
  const [found] = findAttributes(doc.root, selector);
  const before = found && attr(found.pair, "value");
  const value = change(before);
  if (value === before) return doc;
  const result =
    value === undefined
      ? remove(doc.root, deleteRequest(selector, found!))
      : modify(doc.root, setRequest(selector, found, value));
  return isRejection(result) || result.root === undefined ? doc : cibDoc(result.root);
}

export function withTurn(
  doc: CibDoc,
  node: NodeState,
  turn: Turn | undefined,
  standby: StandbyChange,
): CibDoc {
  const marked = withAttribute(doc, node, TURN_ATTRIBUTE, () => turn && JSON.stringify(turn));
  return withAttribute(marked, node, "standby", (value) => {
    if (standby === "begin") return isTrue(value) ? value : OWN_STANDBY;
    if (standby === "keep" || value !== OWN_STANDBY) return value;
    return standby === "leave" ? "on" : undefined;
  });
}
