/**
 * Checks settings whose errors the cluster would silently ignore: cluster options, meta-attributes, operation attributes and
 * defaults. Custom names are allowed in most places, so only likely typos are reported there.
 */
import { didYouMean } from "../../base/nearest.ts";
import { table } from "../../base/table.ts";
import { idleSetting, noEffectTexts, type SettingKind } from "../../base/without-effect.ts";
import { attr, childrenOf, type XmlElement } from "../../base/xml/node.ts";
import {
  ALERT_META,
  MISS_THRESHOLD,
  operationMeta,
  resourceMeta,
} from "../../pacemaker/cib/meta.ts";
import { clusterOption } from "../../pacemaker/cib/options.ts";
import { LEVEL_LIMIT } from "../../pacemaker/cib/protocol-settings.ts";
import { isValidSetting, type Setting } from "../../pacemaker/cib/setting-value.ts";
import { limitProblem } from "../../pacemaker/status/program-texts.ts";
import { agentOf } from "../agent-name.ts";
import type { EditMessage, MessageKind } from "../message.ts";
import { type ConfigObject, isModernCib, listObjects } from "../objects.ts";
import {
  clusterProperties,
  metaAttributes,
  operationAttributes,
  possibleValues,
} from "../settings.ts";

const metaOf = (only: (typeof resourceMeta)[number]["only"]): readonly string[] =>
  resourceMeta.filter((m) => m.only === only).map((m) => m.name);

/** Includes names that older versions of Pacemaker know or that tools write. */
const RESOURCE_META = new Set([...metaOf(undefined), "description", "provides", "restart-type"]);
const GROUP_META = new Set([...metaOf("group"), "container", "ordered", "collocated"]);
const CLONE_META = new Set(
  [...metaOf("clone"), "notify", "ordered"].filter((name) => name !== "promotable"),
);
const PROMOTION_META = new Set([
  "master-max",
  "master-node-max",
  "promoted-max",
  "promoted-node-max",
]);
const DEFAULT_META = new Set([...RESOURCE_META, ...GROUP_META, ...CLONE_META, ...PROMOTION_META]);

const valueExamples: Partial<Readonly<Record<Setting["type"], string>>> = {
  duration: "a time such as 20s or 5min",
  timeout: "a time such as 20s or 5min",
  score: "a number or INFINITY",
  integer: "a number",
  count: "a whole number from 1",
  percentage: "a percentage such as 80%",
};

function warning(id: string, text: string, kind?: MessageKind): EditMessage {
  return { level: "warning", ...(kind && { kind }), text: `${id}: ${text}` };
}

/** Checks the value of a known setting. */
function checkValue(id: string, name: string, value: string, setting: Setting | undefined) {
  if (
    setting === undefined ||
    value === "" ||
    value === "#default" ||
    isValidSetting(setting, value)
  )
    return [];
  const values = possibleValues(setting);
  const expected = values.length > 0 ? values.join(" or ") : valueExamples[setting.type];
  const advice = didYouMean(value, values) || `; expected ${expected}`;
  return [warning(id, `${name} cannot be ${value}${advice}`, "invalid-value")];
}

const metaSetting = (name: string) => resourceMeta.find((m) => m.name === name);
const operationSetting = (name: string) => operationMeta.find((m) => m.name === name);

function pairsOf(el: XmlElement, set: string): readonly (readonly [string, string])[] {
  return childrenOf(el, set).flatMap(ownPairs);
}

function operationsOf(el: XmlElement): readonly XmlElement[] {
  return childrenOf(el, "operations").flatMap((o) => childrenOf(o, "op"));
}

function withoutEffect(
  id: string,
  kind: SettingKind,
  settings: Iterable<readonly [string, string]>,
): readonly EditMessage[] {
  return noEffectTexts(kind, settings).map((text) => ({
    ...warning(id, text),
    isWithoutEffect: true,
  }));
}

const ownPairs = (el: XmlElement): readonly (readonly [string, string])[] =>
  childrenOf(el, "nvpair").map((pair) => [attr(pair, "name") ?? "", attr(pair, "value") ?? ""]);

const setKinds = table<SettingKind>({
  property: "option",
  rsc_defaults: "meta",
  op_defaults: "operation",
});

/** Reports the settings of an object that are accepted without effect. */
function checkEffects(
  root: XmlElement,
  { id, element: el, kind }: ConfigObject,
): readonly EditMessage[] {
  const setKind = setKinds[kind.word];
  if (setKind !== undefined) {
    const limit = ownPairs(el).find(([name]) => name === LEVEL_LIMIT)?.[1];
    const problem = limitProblem(limit ? Number(limit) : undefined);
    const impossible = problem === undefined ? [] : [warning(id, `${LEVEL_LIMIT}: ${problem}`)];
    return [...impossible, ...withoutEffect(id, setKind, ownPairs(el))];
  }
  const isDevice = agentOf(root, el)?.standard === "stonith";
  const ofOperations = operationsOf(el).flatMap((op) => [
    ...op.attrs,
    ...pairsOf(op, "meta_attributes"),
    ...pairsOf(op, "instance_attributes"),
  ]);
  return [
    ...withoutEffect(id, "meta", pairsOf(el, "meta_attributes")),
    ...withoutEffect(id, "operation", ofOperations),
    ...withoutEffect(id, "device", isDevice ? pairsOf(el, "instance_attributes") : []),
  ];
}

/** Reports the attributes of the CIB itself that are accepted without effect. */
export function checkRootEffects(root: XmlElement): readonly EditMessage[] {
  return withoutEffect("cib", "cib", root.attrs);
}

/** Checks the settings of one object of any kind. */
export function checkSettings(root: XmlElement, object: ConfigObject): readonly EditMessage[] {
  return [...checkNamesAndValues(root, object), ...checkEffects(root, object)];
}

function checkNamesAndValues(root: XmlElement, object: ConfigObject): readonly EditMessage[] {
  switch (object.kind.word) {
    case "primitive":
    case "rsc_template":
      return [...checkMeta(root, object), ...checkOperations(object)];
    case "bundle":
    case "group":
    case "clone":
    case "ms":
      return checkMeta(root, object);
    case "property":
    case "rsc_defaults":
    case "op_defaults":
      return checkOptions(object);
    case "alert":
      return checkAlert(object);
    default:
      return [];
  }
}

/** Checks the options of `property`, `rsc_defaults` or `op_defaults`. */
function checkOptions({ id, element: el, kind }: ConfigObject): readonly EditMessage[] {
  return ownPairs(el).flatMap(([name, value]) => {
    switch (kind.word) {
      case "rsc_defaults":
        if (!DEFAULT_META.has(name)) return [unknownName(id, name, metaAttributes)];
        return checkValue(id, name, value, metaSetting(name));
      case "op_defaults":
        if (operationSetting(name) === undefined) {
          return [unknownName(id, name, operationAttributes)];
        }
        return checkValue(id, name, value, operationSetting(name));
      default:
        return checkProperty(id, name, value);
    }
  });
}

function unknownName(id: string, name: string, known: readonly string[]): EditMessage {
  // The name is right, but for another kind of resource.
  if (known.includes(name)) {
    return warning(id, `${name} has no effect on this kind of object`, "unknown-setting");
  }
  const meant = didYouMean(name, known);
  const kind = meant === "" ? "unknown-setting" : "misspelt-setting";
  return warning(id, `unknown attribute '${name}'${meant}`, kind);
}

/** Checks a cluster option. Unknown ones are allowed, since some agents store data there. */
function checkProperty(id: string, name: string, value: string): readonly EditMessage[] {
  const option = clusterOption(name);
  if (option !== undefined) return checkValue(id, name, value, option);
  if (idleSetting("option", name) !== undefined) return [];
  const meant = didYouMean(name, clusterProperties);
  return meant === "" ? [] : [warning(id, `unknown option ${name}${meant}`, "misspelt-setting")];
}

/** Checks the meta-attributes of an alert and its recipients. */
function checkAlert({ id, element: el }: ConfigObject): readonly EditMessage[] {
  return [el, ...childrenOf(el, "recipient")]
    .flatMap((owner) => pairsOf(owner, "meta_attributes"))
    .flatMap(([name, value]) => {
      if (name === "timeout") return checkValue(id, name, value, { type: "timeout" });
      const isMisspelt = !ALERT_META.includes(name) && didYouMean(name, ALERT_META) !== "";
      return isMisspelt ? [unknownName(id, name, ALERT_META)] : [];
    });
}

/** Checks the meta-attributes of a resource. */
function checkMeta(root: XmlElement, object: ConfigObject): readonly EditMessage[] {
  const { id, element: el } = object;
  return pairsOf(el, "meta_attributes").flatMap(([name, value]): readonly EditMessage[] => {
    if (isKnownMeta(root, object, name)) return checkValue(id, name, value, metaSetting(name));
    // Newer crmsh only warns, since custom attributes are allowed.
    if (isModernCib(root)) return [unknownName(id, name, metaAttributes)];
    const meant = metaAttributes.includes(name) ? "" : didYouMean(name, metaAttributes);
    const kind = meant === "" ? "unknown-setting" : "misspelt-setting";
    return [{ level: "error", kind, text: `${id}: attribute ${name} does not exist${meant}` }];
  });
}

/** True if this kind of resource has a meta-attribute of this name. */
function isKnownMeta(root: XmlElement, { kind, container }: ConfigObject, name: string): boolean {
  const cloned = kind.word === "clone" || kind.word === "ms" || container?.name === "clone";
  // The service in a bundle is cloned, once for each replica.
  const isBundled = kind.word === "bundle" || container?.name === "bundle";
  return (
    RESOURCE_META.has(name) ||
    (isBundled && (CLONE_META.has(name) || PROMOTION_META.has(name) || name === "promotable")) ||
    (kind.word === "primitive" && name === "container") ||
    (kind.word === "group" && GROUP_META.has(name)) ||
    (cloned && CLONE_META.has(name)) ||
    (kind.word === "ms" && (CLONE_META.has(name) || PROMOTION_META.has(name))) ||
    // With newer schemas, a promotable resource is a clone instead of an ms.
    (kind.word === "clone" &&
      isModernCib(root) &&
      (name === "promotable" || PROMOTION_META.has(name)))
  );
}

/** Checks the attributes of operations. Those that the cluster does not know are passed to the agent. */
function checkOperations({ id, element: el }: ConfigObject): readonly EditMessage[] {
  return operationsOf(el).flatMap((op) => {
    const where = `${id}: ${attr(op, "name") ?? "op"}`;
    const own = operationMeta.flatMap((setting) => {
      // Schema validation checks these.
      if (setting.type === "select") return [];
      return checkValue(where, setting.name, attr(op, setting.name) ?? "", setting);
    });
    const given = pairsOf(op, "instance_attributes").flatMap(([name]) => {
      if (name === MISS_THRESHOLD) return [];
      const isNear = didYouMean(name, operationAttributes) !== "";
      return isNear ? [unknownName(where, name, operationAttributes)] : [];
    });
    const thresholds = pairsOf(op, "instance_attributes").filter(
      ([name]) => name === MISS_THRESHOLD,
    );
    const inSets = [...thresholds, ...pairsOf(op, "meta_attributes")].flatMap(([name, value]) =>
      checkValue(where, name, value, operationSetting(name)),
    );
    return [...own, ...given, ...inSets];
  });
}

/** Checks the settings of all objects that differ between two configurations. */
export function checkChangedSettings(
  before: XmlElement,
  after: XmlElement,
): readonly EditMessage[] {
  const known = new Set(listObjects(before).map((o) => o.element));
  const changed = listObjects(after).filter((o) => !known.has(o.element));
  return changed.flatMap((object) => checkSettings(after, object));
}
