/**
 * Finds errors in a configuration that its schema cannot detect, such as duplicate operations and invalid values. Messages
 * depend on the form of text. The status is never looked at.
 */

import { parseIntervalMs } from "../../base/time/interval.ts";
import { isTrue } from "../../base/truth.ts";
import { attr, child, childrenOf, type XmlElement } from "../../base/xml/node.ts";
import { sectionOf } from "../cib/document.ts";
import { MISS_THRESHOLD } from "../cib/meta.ts";
import { clusterOption } from "../cib/options.ts";
import { configuredPatterns } from "../cib/patterns.ts";
import { isValidSetting, parseCount } from "../cib/setting-value.ts";
import type { ScheduleMessage } from "../scheduler/api.ts";
import type { TextForm } from "./cluster.ts";

/** Returns all errors in document order. */
export function configurationMessages(
  root: XmlElement,
  form: TextForm,
): readonly ScheduleMessage[] {
  const configuration = sectionOf(root, "configuration");
  if (configuration === undefined) return [];
  const resources = child(configuration, "resources");
  const found = optionMessages(child(configuration, "crm_config"), form);
  for (const resource of resources?.children ?? []) found.push(...resourceMessages(resource, form));
  return [...found, ...missThresholdMessages(configuration), ...patternMessages(root)];
}

function patternMessages(root: XmlElement): readonly ScheduleMessage[] {
  return configuredPatterns(root).flatMap(({ id, attribute, text, problem }) => {
    if (problem === undefined) return [];
    const why = `'${id}' because ${attribute} has invalid value '${text}'`;
    return attribute === "rsc-pattern"
      ? error("unpack_simple_location", `Ignoring constraint ${why}`)
      : error("fencing_topology", `Ignoring fencing level ${why}`);
  });
}

/** It can stand in resources, operations and their defaults. */
function missThresholdMessages(el: XmlElement): readonly ScheduleMessage[] {
  if (el.name !== "nvpair") return el.children.flatMap(missThresholdMessages);
  const value = attr(el, "value") ?? "";
  const isValid = value === "#default" || parseCount(value) !== undefined;
  if (attr(el, "name") !== MISS_THRESHOLD || isValid) return [];
  const text = `Forgiving no miss because ${MISS_THRESHOLD} '${value}' in ${attr(el, "id")} is not a whole number from 1`;
  return [{ level: "warning", source: "miss_threshold", text }];
}

function error(source: string, text: string): ScheduleMessage {
  return { level: "error", source, text };
}

/** Finds invalid values of cluster options, which are replaced with the default. */
function optionMessages(options: XmlElement | undefined, form: TextForm): ScheduleMessage[] {
  const found: ScheduleMessage[] = [];
  for (const set of options?.children ?? []) {
    for (const pair of childrenOf(set, "nvpair")) {
      const name = attr(pair, "name") ?? "";
      const value = attr(pair, "value") ?? "";
      const option = clusterOption(name);
      // Pacemaker accepts any text as a timeout, and an error would refuse the configuration. crm warns of it.
      if (option === undefined || option.type === "timeout") continue;
      if (isValidSetting(option, value)) continue;
      const text =
        form === "classic"
          ? `No value specified for cluster preference: ${name}`
          : `Using default value for cluster option '${name}' because '${value}' is invalid`;
      found.push(
        form === "classic"
          ? { level: "warning", source: "process_pe_message", text }
          : error("cluster_option_value", text),
      );
    }
  }
  return found;
}

function resourceMessages(resource: XmlElement, form: TextForm): readonly ScheduleMessage[] {
  const found: ScheduleMessage[] = [];
  if (resource.name === "clone" && isPromotable(resource)) {
    found.push(...promotableMessages(resource));
  }
  found.push(...targetRoleMessages(resource, form));
  const operations = child(resource, "operations");
  if (operations !== undefined) found.push(...operationMessages(operations, form));
  for (const member of resource.children) {
    if (/^(primitive|group)$/.test(member.name)) found.push(...resourceMessages(member, form));
  }
  return found;
}

/** Finds promotable clones whose agent is not of class ocf and so cannot be promoted. */
function promotableMessages(clone: XmlElement): readonly ScheduleMessage[] {
  const members = clone.children.flatMap((c) => (c.name === "group" ? c.children : [c]));
  const wrong = members.find((m) => m.name === "primitive" && !canBePromoted(m));
  if (wrong === undefined) return [];
  const id = `${attr(wrong, "id") ?? ""}:0`;
  const kind = attr(wrong, "class") ?? "";
  return [
    error(
      "native_unpack",
      `Resource ${id} is of type ${kind} and therefore cannot be used as a promotable clone resource`,
    ),
    error(
      "unpack_resources",
      `Ignoring <clone> resource '${attr(clone, "id") ?? ""}' because configuration is invalid`,
    ),
  ];
}

function canBePromoted(primitive: XmlElement): boolean {
  return attr(primitive, "template") !== undefined || attr(primitive, "class") === "ocf";
}

function isPromotable(clone: XmlElement): boolean {
  return metaValues(clone, "promotable").some((value) => isTrue(value));
}

/** Returns the values of a meta-attribute in sets without a rule. */
function metaValues(resource: XmlElement, name: string): readonly string[] {
  return childrenOf(resource, "meta_attributes")
    .filter((set) => child(set, "rule") === undefined)
    .flatMap((set) => childrenOf(set, "nvpair"))
    .filter((pair) => attr(pair, "name") === name)
    .map((pair) => attr(pair, "value") ?? "");
}

const ROLES = /^(started|stopped|promoted|unpromoted|master|slave|default|#default)$/i;

function targetRoleMessages(resource: XmlElement, form: TextForm): readonly ScheduleMessage[] {
  const id = attr(resource, "id") ?? "";
  return metaValues(resource, "target-role")
    .filter((role) => !ROLES.test(role))
    .map((role) =>
      error(
        "get_target_role",
        form === "classic"
          ? `${id}: Unknown value for target-role: ${role}`
          : `Ignoring 'target-role' for ${id} because '${role}' is not valid`,
      ),
    );
}

/** Finds recurring operations with the same name and interval, which the cluster cannot tell apart. */
function operationMessages(operations: XmlElement, form: TextForm): readonly ScheduleMessage[] {
  const found: ScheduleMessage[] = [];
  const seen = new Map<string, string>();
  for (const op of childrenOf(operations, "op")) {
    const name = attr(op, "name") ?? "";
    const id = attr(op, "id") ?? "";
    if (form === "classic" && name === "stop" && attr(op, "on-fail") === "standby") {
      const text = `on-fail=standby is not allowed for stop actions: ${id}`;
      found.push(error("unpack_operation_on_fail", text));
    }
    const interval = parseIntervalMs(attr(op, "interval") ?? "0") ?? 0;
    if (interval === 0) continue;
    const key = `${name} ${interval}`;
    const other = seen.get(key);
    if (other === undefined) seen.set(key, id);
    else found.push(...duplicateMessages(id, other, form));
  }
  return found;
}

function duplicateMessages(id: string, other: string, form: TextForm): readonly ScheduleMessage[] {
  if (form === "classic") {
    const advice = "Do not use the same (name, interval) combination more than once per resource";
    return [
      error("is_op_dup", `Operation ${id} is a duplicate of ${other}`),
      error("is_op_dup", advice),
    ];
  }
  const advice = "(do not use same name and interval combination more than once per resource)";
  return [error("is_op_dup", `Operation ${id} is duplicate of ${other} ${advice}`)];
}
