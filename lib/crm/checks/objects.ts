/**
 * The shell's own checks before a commit (SHELL.md "Checks before a commit"): agents and their parameters, recommended timeouts,
 * meta-attributes, and references of constraints and fencing levels. Errors prevent a commit; warnings do not.
 */

import { isRejection } from "../../base/error.ts";
import { didYouMean } from "../../base/nearest.ts";
import type { Instant } from "../../base/time/instant.ts";
import { parseIntervalMs } from "../../base/time/interval.ts";
import { parseDateTime } from "../../base/time/iso8601.ts";
import { isTrue } from "../../base/truth.ts";
import { attr, childrenOf, idOf, type XmlElement } from "../../base/xml/node.ts";
import { nvpairValue } from "../../pacemaker/cib/attributes.ts";
import { STATELESS } from "../../pacemaker/cib/meta.ts";
import type { AgentInfo } from "../../pacemaker/ocf/metadata.ts";
import { optionsIn } from "../../pacemaker/status/option-values.ts";
import { mayBeCutShort } from "../../pacemaker/status/stateless.ts";
import { agentOf, agentText, noSuchAgent } from "../agent-name.ts";
import { offeredParameters } from "../agent-page.ts";
import { RESOURCE_ELEMENTS } from "../language/group.ts";
import type { EditMessage, MessageKind } from "../message.ts";
import { allNodeNames, type ConfigObject, findObject, listObjects, nodeNames } from "../objects.ts";
import type { AgentName, AgentPort } from "../ports.ts";
import { maskedParameters } from "../secrets.ts";
import { checkDeviceValues, checkTopology } from "./fencing.ts";
import { checkSettings } from "./settings.ts";

/** Accepted for every fence device although not in its meta-data: meta-attributes that older configurations have as parameters. */
const OLD_DEVICE_PARAMETERS: ReadonlySet<string> = new Set([
  "provides",
  "priority",
  "stonith-timeout",
]);

/** Checks the settings of one object and what it refers to. */
export async function checkObject(
  root: XmlElement,
  object: ConfigObject,
  agents: AgentPort,
  now: Instant,
): Promise<readonly EditMessage[]> {
  return [
    ...checkSettings(root, object),
    ...(await checkReferences(root, object, agents, now)),
    ...checkMasks(object),
    ...checkDates(object.id, object.element),
  ];
}

/** The scheduler passes over a date that it cannot read. Members are checked as objects of their own. */
function checkDates(id: string, el: XmlElement): readonly EditMessage[] {
  if (el.name !== "date_expression") {
    const parts = el.children.filter(({ name }) => !RESOURCE_ELEMENTS.has(name));
    return parts.flatMap((part) => checkDates(id, part));
  }
  return ["start", "end"]
    .flatMap((name) => attr(el, name) ?? [])
    .filter((date) => isRejection(parseDateTime(date, { now: 0, offset: 0 })))
    .map((date) => ({
      level: "warning",
      text: `${id}: ${date} is not a valid date, so this condition is never met`,
    }));
}

/** A mask must never be written in place of a password. */
function checkMasks({ id, element: el }: ConfigObject): readonly EditMessage[] {
  return maskedParameters(el).map(({ name }) => ({
    level: "error",
    text: `${id}: the value of ${name === "recipient" ? "a recipient" : name} is hidden by asterisks, as in the output of "show"; enter the real value`,
  }));
}

async function checkReferences(
  root: XmlElement,
  object: ConfigObject,
  agents: AgentPort,
  now: Instant,
): Promise<readonly EditMessage[]> {
  switch (object.kind.word) {
    case "primitive":
    case "rsc_template":
      return await checkAgent(root, object, agents);
    case "group":
    case "clone":
    case "ms":
      return checkContainer(object);
    case "location":
    case "colocation":
    case "order":
    case "rsc_ticket":
      return checkConstraint(root, object, now);
    case "fencing_topology":
      return checkTopology(root, object.element);
    case "role":
    case "user":
      return checkRights(object);
    default:
      return [];
  }
}

async function checkAgent(
  root: XmlElement,
  object: ConfigObject,
  agents: AgentPort,
): Promise<readonly EditMessage[]> {
  const { id, element: el } = object;
  const template = attr(el, "template");
  if (template !== undefined && findObject(root, template)?.kind.word !== "rsc_template") {
    return [{ level: "error", text: `${template}: no such resource template` }];
  }
  const agent = agentOf(root, el);
  if (agent === undefined) return [{ level: "error", text: `${id}: no resource agent given` }];
  const info = await agents.info(agent);
  if (info === undefined) {
    if (!agents.exists(agent)) return [{ level: "error", text: noSuchAgent(agent, agents) }];
    const text = `${id}: ${agentText(agent)} has no valid meta-data, so parameters and operations are not checked`;
    return agent.standard === "ocf" ? [{ level: "warning", kind: "no-meta-data", text }] : [];
  }
  const inherited = template === undefined ? undefined : findObject(root, template)?.element;
  return [
    ...checkParameters(root, object, inherited, info, agent),
    ...checkOperations(id, el, info),
  ];
}

function pairsOf(el: XmlElement | undefined, setName: string): readonly XmlElement[] {
  if (el === undefined) return [];
  return childrenOf(el, setName).flatMap((set) => childrenOf(set, "nvpair"));
}

/** Returns required parameters without a default that are missing under both their new and their old name. */
function missingParameters(info: AgentInfo, given: ReadonlySet<string>): readonly string[] {
  return offeredParameters(info)
    .filter(({ required, defaultValue }) => required && (defaultValue ?? "") === "")
    .filter(({ name, obsoletes }) => !given.has(name) && !given.has(obsoletes ?? ""))
    .map(({ name }) => name);
}

/** Checks one parameter of a resource. */
function checkParameter(
  info: AgentInfo,
  agent: AgentName,
  pair: XmlElement,
): EditMessage | undefined {
  const name = attr(pair, "name") ?? "";
  const value = attr(pair, "value") ?? "";
  const known = info.parameters.find((p) => p.name === name);
  const isDevice = agent.standard === "stonith";
  if (known?.values !== undefined && value !== "" && !known.values.includes(value)) {
    return {
      level: "warning",
      kind: "invalid-value",
      text: `${name} must be ${known.values.join(" or ")}, not ${value}`,
    };
  }
  if (known !== undefined || name === "" || /^(trace_ra|trace_file|CRM_meta_.*)$/.test(name)) {
    return undefined;
  }
  if (isDevice && OLD_DEVICE_PARAMETERS.has(name)) return undefined;
  const names = offeredParameters(info).map((p) => p.name);
  // The fencer ignores unknown pcmk_ parameters, but an agent may fail because of an unknown one.
  const level = isDevice && name.startsWith("pcmk_") ? "warning" : "error";
  return {
    level,
    kind: "unknown-parameter",
    text: `parameter ${name} does not exist${didYouMean(name, names)}`,
  };
}

function checkParameters(
  root: XmlElement,
  { id, element: el, kind }: ConfigObject,
  inherited: XmlElement | undefined,
  info: AgentInfo,
  agent: AgentName,
): readonly EditMessage[] {
  // Agents of other classes do not have parameters in their meta-data.
  if (agent.standard !== "ocf" && agent.standard !== "stonith") return [];
  const messages: EditMessage[] = [];
  const own = pairsOf(el, "instance_attributes");
  const hasReference = childrenOf(el, "instance_attributes").some(
    (s) => attr(s, "id-ref") !== undefined,
  );
  const pairs = [...own, ...pairsOf(inherited, "instance_attributes")];
  const namesOf = (all: readonly XmlElement[]) => new Set(all.map((p) => attr(p, "name") ?? ""));
  const absent = missingParameters(info, namesOf(pairs));
  const filled = namesOf(pairs.filter((p) => attr(p, "value") || attr(p, "id-ref")));
  const complete = !hasReference && kind.word !== "rsc_template";
  for (const name of complete ? missingParameters(info, filled) : []) {
    const isEmpty = !absent.includes(name);
    messages.push({
      level: isEmpty ? "warning" : "error",
      kind: "missing-parameter",
      text: `required parameter ${name} ${isEmpty ? "is empty" : "not defined"}`,
    });
  }
  for (const pair of own) {
    const found = checkParameter(info, agent, pair);
    if (found !== undefined) messages.push(found);
  }
  if (agent.standard === "stonith") messages.push(...checkDeviceValues(root, own));
  return messages.map((message) => ({ ...message, text: `${id}: ${message.text}` }));
}

function checkOperations(id: string, el: XmlElement, info: AgentInfo): readonly EditMessage[] {
  const messages: EditMessage[] = [];
  const warn = (kind: MessageKind, text: string) =>
    messages.push({ level: "warning", kind, text: `${id}: ${text}` });
  const ops = childrenOf(el, "operations").flatMap((o) => childrenOf(o, "op"));
  const isStateless = isTrue(nvpairValue(el, "meta_attributes", STATELESS));
  for (const op of ops) {
    const name = attr(op, "name") ?? "";
    const role = attr(op, "role");
    const advised = advisedAction(info, name, role);
    if (advised === undefined) {
      if (info.actions.length === 0) continue;
      const shown = role === undefined ? name : `${name}_${role}`;
      const others = info.actions.map((a) => a.name).filter((other) => other !== name);
      warn(
        advisedAction(info, name, undefined) === undefined ? "unknown-action" : "unadvertised-role",
        `action ${shown} not advertised in meta-data, it may not be supported by the RA${didYouMean(name, others)}`,
      );
      continue;
    }
    const interval = attr(op, "interval") ?? "0";
    if ((name === "start" || name === "stop") && (parseIntervalMs(interval) ?? 0) !== 0) {
      warn("invalid-value", `Specified interval for ${name} is ${interval}, it must be 0`);
    }
    const timeout = attr(op, "timeout");
    const least = advised.attrs.get("timeout");
    if (timeout === undefined || least === undefined) continue;
    if (name === "stop" && mayBeCutShort(isStateless, attr(op, "on-fail"))) continue;
    const [mine, theirs] = [parseIntervalMs(timeout), parseIntervalMs(least)];
    if (mine !== undefined && theirs !== undefined && mine < theirs) {
      const text = `${id}: specified timeout ${timeout} for ${name} is smaller than the advised ${least}`;
      messages.push({ level: "warning", text, isShortTimeout: true });
    }
  }
  return messages;
}

/** Returns the action in the meta-data that applies to an operation: it has the same name and, if given, the same role. */
export function advisedAction(
  info: AgentInfo,
  name: string,
  role: string | undefined,
): AgentInfo["actions"][number] | undefined {
  const named = info.actions.filter((a) => a.name === name);
  if (role === undefined) return named[0];
  return named.find((a) => currentRole(a.attrs.get("role")) === currentRole(role));
}

/** Returns the current name of a role, since agents and configurations can use old names (Master, Slave). */
function currentRole(role: string | undefined): string | undefined {
  if (role === "Master") return "Promoted";
  return role === "Slave" ? "Unpromoted" : role;
}

function checkContainer({ id, element: el, kind }: ConfigObject): readonly EditMessage[] {
  const members = el.children.filter((c) => RESOURCE_ELEMENTS.has(c.name));
  const wrong = members.find(
    (c) => c.name !== "primitive" && !(kind.word !== "group" && c.name === "group"),
  );
  if (members.length === 0)
    return [{ level: "error", text: `${id}: this ${kind.word} contains no resource` }];
  if (wrong === undefined) return [];
  const allowed = kind.word === "group" ? "primitives" : "a primitive or a group";
  return [
    {
      level: "error",
      text: `${id}: a ${kind.word} can only contain ${allowed}; ${idOf(wrong)} is a ${wrong.name}`,
    },
  ];
}

const constrainableIds = new WeakMap<XmlElement, ReadonlySet<string>>();

/** Returns the ids that constraints can refer to: resources, templates and tags. */
function constrainable(root: XmlElement): ReadonlySet<string> {
  const known = constrainableIds.get(root);
  if (known !== undefined) return known;
  const named = listObjects(root).filter(
    ({ kind }) => kind.section === "resources" || kind.section === "tags",
  );
  const ids = new Set(named.map((o) => o.id));
  constrainableIds.set(root, ids);
  return ids;
}

function checkConstraint(
  root: XmlElement,
  { id, element: el }: ConfigObject,
  now: Instant,
): readonly EditMessage[] {
  const messages: EditMessage[] = [];
  const resources = constrainable(root);
  const named = ["rsc", "with-rsc", "first", "then"].map((name) => attr(el, name));
  const members = childrenOf(el, "resource_set").flatMap((s) => s.children.map(idOf));
  for (const rsc of [...named, ...members]) {
    if (rsc === undefined) continue;
    const container = findObject(root, rsc)?.container;
    if (!resources.has(rsc)) {
      messages.push({
        level: "error",
        kind: "unknown-resource",
        text: `${id}: resource ${rsc} does not exist`,
      });
    } else if (container?.name === "group") {
      const text = `${id}: ${rsc} is in the group ${idOf(container)}; use the group instead`;
      messages.push({ level: "warning", kind: "group-member", text });
    }
  }
  if (attr(el, "loss-policy") === "fence" && !optionsIn(root, now).options.fencingEnabled) {
    const text = `${id}: loss-policy=fence needs fencing, which is disabled (stonith-enabled)`;
    messages.push({ level: "error", text });
  }
  const nodes = allNodeNames(root);
  // A configuration from a guide has no nodes yet.
  const mentioned = nodeNames(root).length === 0 ? [] : [attr(el, "node"), ...ruleNodes(el)];
  for (const node of mentioned) {
    if (node === undefined || nodes.has(node.toLowerCase())) continue;
    messages.push({
      level: "warning",
      kind: "unknown-node",
      text: `${id}: referenced node ${node} does not exist`,
    });
  }
  return messages;
}

/** Returns the node names that rules compare `#uname` with. */
function ruleNodes(el: XmlElement): readonly (string | undefined)[] {
  return el.children.flatMap((c) => [
    ...(c.name === "expression" && attr(c, "attribute") === "#uname" ? [attr(c, "value")] : []),
    ...ruleNodes(c),
  ]);
}

/** Checks that each ACL permission has an xpath, reference or tag; an attribute alone is not enough. */
function checkRights({ id, element: el }: ConfigObject): readonly EditMessage[] {
  const named = ["xpath", "ref", "reference", "tag", "object-type"];
  const vague = el.children.filter(
    (right) => right.attrs.has("attribute") && !named.some((name) => right.attrs.has(name)),
  );
  return vague.map((right) => ({
    level: "error",
    text: `${id}: ${right.name} attribute:${attr(right, "attribute")} needs xpath:, ref: or tag:`,
  }));
}
