/**
 * The one list of temporary state: what commands and agents write into a configuration while the
 * cluster runs. `apply` keeps it, `export` leaves it out, an undo keeps what no person has decided,
 * and all other ways to replace a configuration name what they remove of it.
 */

import { table } from "../../base/table.ts";
import { isTrue, parseBoolean } from "../../base/truth.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { attr, childrenOf, idOf, mapElements, withChildren } from "../../base/xml/node.ts";
import { isManagerOption } from "../../crm/merge.ts";
import { configurationOf, findObject } from "../../crm/objects.ts";
import { nvpairValue } from "../../pacemaker/cib/attributes.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";
import { isDrbdFence } from "../../pacemaker/cib/move-constraints.ts";
import { clusterOption } from "../../pacemaker/cib/options.ts";
import { LEVEL_LIMIT, LEVEL_WAIVED } from "../../pacemaker/cib/protocol-settings.ts";
import { testedAttributes } from "../../pacemaker/rules/tested-attributes.ts";
import { isOwnStop } from "../../pacemaker/status/own-stops.ts";

/** Settings that day-to-day commands turn on and off. */
const SWITCHES = table<(value: string) => boolean>({
  "target-role": (value) => value.toLowerCase() === "stopped",
  "is-managed": (value) => parseBoolean(value) === false,
  "is-managed-default": (value) => parseBoolean(value) === false,
  maintenance: isTrue,
  "maintenance-mode": isTrue,
  standby: isTrue,
  "stop-all-resources": isTrue,
});

export const isSwitch = (name: string): boolean => SWITCHES[name] !== undefined;

/** Returns whether a setting keeps services from running, or the cluster from acting. */
export const isProtecting = (name: string, value: string): boolean =>
  SWITCHES[name]?.(value) === true;

/** "cluster": the manager, or a tool on its behalf. "command": an administrator, for a while or for these hosts. */
export type TemporaryWriter = "cluster" | "agent" | "command";

/** Returns who writes a cluster property; undefined if it is part of the design. */
export function writerOfOption(name: string): TemporaryWriter | undefined {
  if (isManagerOption(name) || [LEVEL_LIMIT, LEVEL_WAIVED, "last-lrm-refresh"].includes(name))
    return "cluster";
  if (isSwitch(name) || name === "takeover-delay") return "command";
  // Agents keep their state in properties of their own, such as the position of a replication.
  return clusterOption(name) === undefined ? "agent" : undefined;
}

/** Returns who has made a constraint; undefined if it is part of the design. */
export function writerOfConstraint(id: string): TemporaryWriter | undefined {
  if (isDrbdFence(id)) return "agent";
  return /^cli-(ban|prefer|standby)-/.test(id) ? "command" : undefined;
}

/** The node attributes and properties in which common agents say which replica is the primary, or how new its data is. */
const REPLICA_STATE: readonly RegExp[] = [
  // pgsql
  /-(data-status|xlog-loc|master-baseline|receiver-status)$/,
  // PAF
  /^(lsn_location|cancel_switchover|recover_master)(-|$)/,
  // mysql, mariadb, redis and OVN
  /_(REPL_INFO|REPL_STATUS|master_crashed)$/,
  // galera
  /-(last-committed|safe-to-bootstrap|no-grastate|sync-needed)$/,
  // SAP HANA
  /^lpa_\w{3}_lpt$/,
  /^hana_\w{3}_(clone_state|sync_state|roles|srmode|op_mode|remoteHost|srah|site_.+|glob_(?!filter).+)$/,
  // Db2 and RabbitMQ
  /^(db2hadr_|rmq-node-attr-|rabbit-(master|start-time)$)/,
];

/** Other agents name such state after their resource, with one of these words. */
const STATE_WORD =
  /(^|[-_])(status|state|role|primary|master|promoted|bootstrap|sync|lsn|gtid|seqno|sequence|timeline|position|offset)([-_]|$)/i;

function promotableIds(root: XmlElement): readonly string[] {
  const isPromotable = (el: XmlElement): boolean =>
    el.name === "master" || isTrue(nvpairValue(el, "meta_attributes", "promotable"));
  const idsIn = (el: XmlElement): readonly string[] =>
    el.name === "primitive" ? [idOf(el)] : el.children.flatMap(idsIn);
  return (sectionOf(root, "resources")?.children ?? []).filter(isPromotable).flatMap(idsIn);
}

/** Returns the test of whether a node attribute or a property of this configuration is the state of a replica. */
export function replicaStateTest(root: XmlElement): (name: string) => boolean {
  const promotable = promotableIds(root);
  const tested = new Set(testedAttributes(configurationOf(root)));
  const restOf = (name: string, id: string): string => {
    if (name.startsWith(`${id}-`) || name.startsWith(`${id}_`)) return name.slice(id.length);
    return name.endsWith(`-${id}`) ? name.slice(0, -id.length) : "";
  };
  return (name) => {
    if (REPLICA_STATE.some((pattern) => pattern.test(name))) return true;
    // A promotion score, unless the name is an administrator's own, for a rule.
    const scored = /^master-([^:]+)/.exec(name)?.[1];
    if (scored !== undefined) return !tested.has(name) || findObject(root, scored) !== undefined;
    // Administrators tell mysql the address for the replication in NAME_mysql_master_IP.
    if (/_ip$/i.test(name) || clusterOption(name) !== undefined) return false;
    return promotable.some(
      (id) => name === `${id}-status` || (!tested.has(name) && STATE_WORD.test(restOf(name, id))),
    );
  };
}

/** These agents write the needs of their virtual machine into its utilization. */
export const measuresItself = (resource: XmlElement): boolean =>
  /^(VirtualDomain|Xen)$/.test(attr(resource, "type") ?? "");

/** A set with a rule is part of the design, such as a weekly window for maintenance. */
export const isPlainSet = (set: XmlElement): boolean =>
  set.attrs.has("id") && childrenOf(set, "rule").length === 0;

/** Returns whether a configuration is from the middle of a command that stops something for a while. */
export const hasOwnStop = (el: XmlElement): boolean =>
  isOwnStop(el) || el.children.some(hasOwnStop);

/** Nobody has decided on such a stop, so a saved configuration must not bring it back. */
export function withoutOwnStops(root: XmlElement): XmlElement {
  return mapElements(root, (el) => {
    const rest = el.children.filter((one) => !isOwnStop(one));
    if (rest.length === el.children.length) return el;
    return rest.length === 0 ? [] : withChildren(el, rest);
  });
}
