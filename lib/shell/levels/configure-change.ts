/** Commands that change existing objects: delete, rename, modgroup, default-timeouts, erase, upgrade. */

import { isRejection } from "../../base/error.ts";
import { parseIntervalMs } from "../../base/time/interval.ts";
import {
  attr,
  childrenOf,
  element,
  replaceElement,
  withAttr,
  type XmlElement,
} from "../../base/xml/node.ts";
import { stillRunningText } from "../../control/change/dropped.ts";
import { droppedProtections } from "../../control/change/protections.ts";
import { heldByRunning, runningAmong } from "../../control/change/running.ts";
import { agentOf } from "../../crm/agent-name.ts";
import { advisedAction } from "../../crm/checks/objects.ts";
import { addOperation, erase, idInUse, modifyGroup } from "../../crm/edit.ts";
import { RESOURCE_ELEMENTS } from "../../crm/language/group.ts";
import { AlreadyDone, checkId, LanguageError } from "../../crm/language/syntax.ts";
import {
  findObject,
  isModernCib,
  listObjects,
  schemaVersionOf,
  withObject,
} from "../../crm/objects.ts";
import { deleteObjects, renameObject } from "../../crm/references.ts";
import { isIdInUse } from "../../crm/used-ids.ts";
import { upgradeStored } from "../../pacemaker/cib/upgrade.ts";
import { completeIds } from "./complete-objects.ts";
import { applyEdit } from "./configure-objects.ts";
import type { Command } from "./shell.ts";

const remove: Command = {
  name: "delete",
  changes: "working copy",
  aliases: ["rm"],
  summary: "delete CIB objects",
  usage: "[--force] <id> [<id>...]",
  min: 1,
  max: Number.POSITIVE_INFINITY,
  help: `
Deletes objects by id. Constraints on a deleted resource are deleted as well, or shortened if they also
apply to other resources. The members of a deleted group or clone are kept. Running resources must be
stopped first; it waits for one that is still stopping. A running group can be deleted if the same commit
ties its members together again, by another group or by a colocation and an order.`,
  async run(shell, words) {
    const { root } = await shell.workingCopy();
    const modern = isModernCib(root);
    const ids = modern ? words.filter((w) => w !== "--force" && w !== "-f") : words;
    const force = shell.switches.force || ids.length < words.length;
    const held = new Map(
      force || !shell.ports.cib.live ? [] : await heldByRunning(shell.ports, root, ids),
    );
    if (force) for (const id of ids) shell.forcedDeletions.add(id);
    // The commit judges a group, since its members can be grouped again until then. But if another object is refused, the user has not
    // meant the members to run on.
    const groups = [...held.keys()].map((id) => findObject(root, id));
    if (groups.every((one) => one?.kind.word === "group" && one.container === undefined))
      held.clear();
    for (const [id, resource] of held) shell.error(stillRunningText(resource, id));
    const change = deleteObjects(
      root,
      ids.filter((id) => !held.has(id)),
    );
    applyEdit(shell, change);
    // The objects that are absent have been reported.
    if (!change.ok && held.size === 0) throw new AlreadyDone();
    return held.size === 0;
  },
  complete: (shell) => completeIds(shell, []),
};

const rename: Command = {
  name: "rename",
  changes: "working copy",
  summary: "rename a CIB object",
  usage: "<old-id> <new-id>",
  min: 2,
  max: 2,
  help: "Changes the id of an object and all references to it. Nodes and running resources cannot be renamed.",
  async run(shell, [from = "", to = ""]) {
    const { base, root } = await shell.workingCopy();
    const found = findObject(root, from);
    if (found === undefined) {
      const isRenamed = findObject(root, to) !== undefined;
      throw new (isRenamed ? AlreadyDone : LanguageError)(`object ${from} does not exist`);
    }
    checkId(to);
    if (isIdInUse(root, to)) {
      const error = idInUse(root, found.kind, to);
      // A second run has defined the object again under its first name, and would commit it as a second copy.
      throw findObject(base.root, from) ? error : new LanguageError(...error.lines);
    }
    if (found.kind.word === "node" || found.kind.word === "fencing_topology") {
      throw new LanguageError(`a ${found.kind.word} cannot be renamed`);
    }
    if ((await runningAmong(shell.ports, [from])).length > 0) {
      throw new LanguageError(`resource ${from} is running, can't rename it`);
    }
    applyEdit(shell, renameObject(root, found, to));
    return true;
  },
  complete: (shell, words) => (words.length === 1 ? completeIds(shell, []) : Promise.resolve([])),
};

const modgroup: Command = {
  name: "modgroup",
  changes: "working copy",
  summary: "modify group",
  usage: "<group> {add <rsc> [{after|before} <rsc>] | remove <rsc>}",
  min: 3,
  max: 5,
  async run(shell, [id = "", verb = "", member = "", side, of]) {
    const { root } = await shell.workingCopy();
    if (side !== undefined && ((side !== "after" && side !== "before") || of === undefined)) {
      return shell.usage(this);
    }
    if (verb === "remove") shell.ignore([side, of]);
    const where =
      side === undefined || of === undefined ? undefined : { side: side as "after", of };
    applyEdit(shell, modifyGroup(root, id, verb, member, where));
    return true;
  },
  complete: async (shell, words) => {
    if (words.length === 2) return ["add", "remove"];
    if (words.length === 4) return ["after", "before"];
    return await completeIds(shell, []);
  },
};

function isShorter(timeout: string | undefined, advised: string): boolean {
  if (timeout === undefined) return true;
  return (parseIntervalMs(timeout) ?? 0) < (parseIntervalMs(advised) ?? 0);
}

/**
 * Applies the timeouts that the agent recommends: to operations with a shorter timeout or none, and to missing start, stop, promote
 * and demote operations, which are added.
 */
function withAdvisedTimeouts(
  root: XmlElement,
  id: string,
  advised: (name: string, role: string | undefined) => string | undefined,
): XmlElement {
  let next = root;
  const ops = () => {
    const el = findObject(next, id)?.element;
    return el === undefined ? [] : childrenOf(el, "operations").flatMap((o) => childrenOf(o, "op"));
  };
  for (const op of ops()) {
    const timeout = advised(attr(op, "name") ?? "", attr(op, "role"));
    if (timeout !== undefined && isShorter(attr(op, "timeout"), timeout)) {
      next = replaceElement(next, op, withAttr(op, "timeout", timeout));
    }
  }
  for (const name of ["start", "stop", "promote", "demote"]) {
    const timeout = advised(name, undefined);
    const owner = findObject(next, id)?.element;
    if (owner === undefined || timeout === undefined) continue;
    if (ops().some((op) => attr(op, "name") === name)) continue;
    next = addOperation(next, owner, element("op", { name, timeout, interval: "0" }));
  }
  return next;
}

const defaultTimeouts: Command = {
  name: "default-timeouts",
  changes: "working copy",
  summary: "set timeouts for operations to minimums from the meta-data",
  usage: "<id> [<id>...]",
  min: 1,
  max: Number.POSITIVE_INFINITY,
  async run(shell, ids) {
    let { root } = await shell.workingCopy();
    let ok = true;
    for (const id of ids) {
      const found = findObject(root, id);
      // Groups and clones have no agent.
      if (found?.element.children.some((c) => RESOURCE_ELEMENTS.has(c.name))) continue;
      const agent = found === undefined ? undefined : agentOf(root, found.element);
      const info = agent === undefined ? undefined : await shell.ports.agents.info(agent);
      if (info === undefined) {
        shell.error(
          found === undefined ? `object ${id} does not exist` : `${id}: its agent has no meta-data`,
        );
        ok = false;
        continue;
      }
      root = withAdvisedTimeouts(root, id, (name, role) => {
        const action = advisedAction(info, name, role) ?? advisedAction(info, name, undefined);
        return action?.attrs.get("timeout");
      });
    }
    applyEdit(shell, { root, messages: [] });
    return ok;
  },
  complete: (shell) => completeIds(shell, []),
};

const eraseAll: Command = {
  name: "erase",
  changes: "working copy",
  summary: "erase the CIB",
  usage: "[nodes]",
  min: 0,
  max: 1,
  help: "Removes everything except the nodes from the working copy. With nodes, removes only the nodes.",
  async run(shell, [word]) {
    if (word !== undefined && word !== "nodes") {
      shell.error(`syntax: erase ${word}`);
      return false;
    }
    const { root } = await shell.workingCopy();
    const resources = listObjects(root).filter((o) => o.kind.section === "resources");
    const running = await runningAmong(
      shell.ports,
      resources.map((o) => o.id),
    );
    if (running.length > 0 && word !== "nodes" && !shell.switches.force) {
      throw new LanguageError(`resources are running: ${running.join(" ")}; stop them first`);
    }
    const erased = erase(root, word === "nodes");
    applyEdit(shell, { root: erased, messages: droppedProtections(root, erased) });
    return true;
  },
  complete: async () => ["nodes"],
};

const upgrade: Command = {
  name: "upgrade",
  changes: "working copy",
  summary: "upgrade the CIB to version 1.0",
  usage: "[force]",
  min: 0,
  max: 1,
  help: "With force, a CIB of version 1.0 or later is upgraded to the newest schema.",
  async run(shell, [word]) {
    if (word !== undefined && word !== "force") return shell.usage(this);
    const { root } = await shell.workingCopy();
    if (schemaVersionOf(root) >= 100 && word === undefined) return true;
    const upgraded = upgradeStored(root);
    if (isRejection(upgraded)) throw new LanguageError(upgraded.text);
    const messages = upgraded.notes.map(({ text }) => ({ level: "warning", text }) as const);
    applyEdit(shell, { root: upgraded.root, messages });
    return true;
  },
};

/** Sets the attribute at a path of the form `id.attr`, `id.op.attr` or `id.op.interval.attr`. @throws LanguageError */
function setValue(root: XmlElement, path: string, value: string): XmlElement {
  // An id can contain dots, and the longest one counts.
  const ids = [...path.matchAll(/\./g)].map(({ index }) => path.slice(0, index));
  const owner = ids.flatMap((id) => findObject(root, id) ?? []).at(-1);
  const parts = owner === undefined ? [] : path.slice(owner.id.length + 1).split(".");
  const name = parts.at(-1);
  if (owner === undefined || name === undefined) throw new LanguageError(`${path}: no such object`);
  const withValue = (el: XmlElement, attribute: string) => {
    const changed = replaceElement(owner.element, el, withAttr(el, attribute, value));
    return withObject(root, owner.element, changed);
  };
  if (parts.length === 1) {
    for (const set of [owner.element, ...owner.element.children]) {
      const pair = set.children.find((p) => p.name === "nvpair" && attr(p, "name") === name);
      if (pair !== undefined) return withValue(pair, "value");
    }
    throw new LanguageError(`${owner.id} has no attribute ${name}`);
  }
  const ops = childrenOf(owner.element, "operations").flatMap((o) => childrenOf(o, "op"));
  const [opName, interval = ""] = parts;
  const hasInterval = (op: XmlElement): boolean =>
    parseIntervalMs(interval) !== undefined &&
    parseIntervalMs(attr(op, "interval") ?? "0") === parseIntervalMs(interval);
  const found = ops.filter(
    (op) => attr(op, "name") === opName && (parts.length === 2 || hasInterval(op)),
  );
  const [op, ...more] = found;
  if (op === undefined || more.length > 0) {
    throw new LanguageError(`${path}: matches ${found.length} operations`);
  }
  return withValue(op, name);
}

const set: Command = {
  name: "set",
  changes: "working copy",
  summary: "set an attribute value",
  usage: "<id>.[<op>.[<interval>.]]<attribute> <value>",
  min: 2,
  max: 2,
  async run(shell, [path = "", value = ""]) {
    const { root } = await shell.workingCopy();
    if (!isModernCib(root)) {
      shell.error(`syntax: set ${path} ${value}`);
      return false;
    }
    applyEdit(shell, { root: setValue(root, path, value), messages: [] });
    return true;
  },
};

export const changeCommands: readonly Command[] = [
  remove,
  rename,
  modgroup,
  defaultTimeouts,
  eraseAll,
  upgrade,
  set,
];
