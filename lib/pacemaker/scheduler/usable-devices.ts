/**
 * Which fence devices a node may use (RULES.md "Fencing"): all that are configured and not banned there, whether they are
 * started or not. The node on which a device is started only determines who monitors it.
 */

import { addScores, type Score } from "../../base/score.ts";
import type { Instant } from "../../base/time/instant.ts";
import { attr, withChild, withChildren, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, cibDoc, withSection } from "../cib/document.ts";
import { parametersOf } from "../status/parameters.ts";
import { parseRole, Role } from "../status/roles.ts";
import { readStatus } from "../status/status.ts";
import { leavesOf } from "../status/tree.ts";
import { unpackConstraints } from "./constraints/unpack.ts";
import type { Node, Rsc } from "./model.ts";
import { openPlan } from "./open-plan.ts";
import { variants } from "./variant/variants.ts";

export interface UsableDevice {
  /** Without an instance number. */
  readonly id: string;
  readonly agent: string;
  /** As evaluated for the node. */
  readonly parameters: ReadonlyMap<string, string>;
  readonly meta: ReadonlyMap<string, string>;
}

/** Returns the score of a resource on a node; undefined if it is not allowed there. */
function scoreOn(rsc: Rsc, node: Node): Score | undefined {
  let score = rsc.allowed.has(node.index) ? 0 : undefined;
  for (let at: Rsc | undefined = rsc; at !== undefined; at = at.parent) {
    for (const location of at.locations) {
      if (location.role !== Role.unknown) continue;
      for (const entry of location.nodes) {
        if (entry.node === node) score = addScores(score ?? 0, entry.score);
      }
    }
  }
  return score;
}

function isDisabled(rsc: Rsc): boolean {
  const role = rsc.meta.get("target-role");
  return role !== undefined && parseRole(role) === Role.stopped;
}

/** Returns whether an element of the section `resources` can contain a fence device, or be its template. */
function mayBeDevice(node: XmlElement): boolean {
  if (node.name === "template" || attr(node, "class") === "stonith") return true;
  return attr(node, "template") !== undefined || node.children.some(mayBeDevice);
}

/** Returns the document without other resources and without histories, which make no difference but take most of the time. */
function withDevicesAlone(doc: CibDoc): CibDoc {
  const withoutHistories = (status: XmlElement | undefined) =>
    status &&
    withChildren(
      status,
      status.children.map((state) => withChild(state, "lrm", () => undefined)),
    );
  const root = withSection(doc.root, "status", withoutHistories);
  return cibDoc(
    withSection(
      root,
      "resources",
      (all) => all && withChildren(all, all.children.filter(mayBeDevice)),
    ),
  );
}

/**
 * Returns the fence devices that a node may use, in the order of the configuration. The document must have the current
 * schema.
 */
export function usableDevices(
  doc: CibDoc,
  now: Instant,
  nodeName: string,
): readonly UsableDevice[] {
  const status = readStatus(withDevicesAlone(doc), now);
  if (!status.fencingPossible) return [];
  const plan = openPlan(status, {}, variants);
  unpackConstraints(plan);
  const node = plan.nodes.find(({ name }) => name === nodeName);
  if (node === undefined) return [];
  const found = new Map<string, UsableDevice>();
  for (const rsc of plan.resources.flatMap((top) => leavesOf(top))) {
    if (!rsc.fenceDevice || rsc.removed || rsc.config.kind !== "primitive") continue;
    const id = rsc.config.id;
    const score = scoreOn(rsc, node);
    if (found.has(id) || isDisabled(rsc) || score === undefined || score < 0) continue;
    const parameters = parametersOf(plan.surroundings, rsc, node);
    found.set(id, { id, agent: rsc.config.agent, parameters, meta: rsc.meta });
  }
  return [...found.values()];
}
