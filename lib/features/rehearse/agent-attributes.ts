/** Finds out which of the attributes that a configuration tests are set by its agents, and to what, where the status does not say. */
import { parseScore } from "../../base/score.ts";
import { attr, type XmlElement } from "../../base/xml/node.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";
import {
  type AttributeValues,
  attributeSetters,
  KNOWN_PROVIDERS,
  measuredAttributes,
} from "../../pacemaker/ocf/known-attributes.ts";
import { evaluateCondition } from "../../pacemaker/rules/rule.ts";
import { contextOf } from "../../pacemaker/status/nvsets.ts";
import { parametersOf } from "../../pacemaker/status/parameters.ts";
import { fitnessAttribute } from "../../pacemaker/status/services.ts";
import type { ClusterStatus, ResourceState } from "../../pacemaker/status/state.ts";
import { configuredLeaves, hasAgent } from "./services.ts";

/** An attribute that a simulated agent sets. */
export interface PlayedAttribute extends AttributeValues {
  readonly service: string;
  /** Nodes for which the status says what the agent reports, even if that is nothing. */
  readonly knownOn: readonly string[];
}

/** An attribute that no node has, while agents that nobody knows have yet to run. */
export interface UnknownAttribute {
  readonly name: string;
  /** What its rules would like best. */
  readonly value: string;
  /** The resources with these agents. */
  readonly agents: readonly string[];
}

export interface AgentAttributes {
  readonly played: readonly PlayedAttribute[];
  readonly unknown: readonly UnknownAttribute[];
}

/** Where the configuration looks at an attribute. */
interface AttributeUse {
  readonly name: string;
  readonly xml: XmlElement;
  /** It is part of a rule that keeps resources away. */
  readonly repels: boolean;
}

function usesIn(xml: XmlElement, isRepelling: boolean): readonly AttributeUse[] {
  const score = xml.name === "rule" ? parseScore(attr(xml, "score") ?? "0") : undefined;
  const repels = isRepelling || (score ?? 0) < 0;
  const names = ["attribute", "score-attribute", "node-attribute"].flatMap(
    (key) => attr(xml, key) ?? [],
  );
  return [
    ...names.map((name) => ({ name, xml, repels })),
    ...xml.children.flatMap((inner) => usesIn(inner, repels)),
  ];
}

/** Returns the value of an attribute with which most of its rules let resources run. */
function bestValue(uses: readonly AttributeUse[], { time }: ClusterStatus): string {
  const compared = uses.flatMap(({ xml }) => attr(xml, "value") ?? []);
  const numbers = compared.map(Number).filter(Number.isFinite);
  const near = numbers.flatMap((number) => [number + 1, number - 1]).map(String);
  const usual = uses.some(({ name }) => name.startsWith("#health")) ? ["green", "0"] : ["1"];
  const pleased = (value: string) =>
    uses.filter(({ xml, repels }) => {
      const result = evaluateCondition(xml, { ...time, nodeAttribute: () => value });
      return xml.name === "expression" && result?.passes !== repels;
    }).length;
  return [...usual, ...compared, ...near].reduce((a, b) => (pleased(b) > pleased(a) ? b : a));
}

/** Parameters by which agents are commonly told which attribute to set. */
const NAMING = /^name$|attr/i;

/** Returns what a resource's agent sets, of the attributes with these uses. */
function valuesOf(
  leaf: ResourceState,
  uses: ReadonlyMap<string, readonly AttributeUse[]>,
  status: ClusterStatus,
): readonly AttributeValues[] {
  const agent = leaf.config.kind === "primitive" ? leaf.config.agent : "";
  const parameters = parametersOf(contextOf(status), leaf, undefined);
  const known = attributeSetters[agent]?.((name) => parameters.get(name) || undefined, leaf.name);
  if (known !== undefined) return known.filter(({ name }) => uses.has(name));
  const named = [...parameters].flatMap(([name, value]) => (NAMING.test(name) ? value : []));
  return [...uses]
    .filter(([name]) => named.includes(name) || measuredAttributes[agent]?.test(name))
    .map(([name, all]) => ({ name, started: bestValue(all, status) }));
}

function isForeign({ config }: ResourceState): boolean {
  if (config.kind !== "primitive" || config.standard !== "ocf") return false;
  return !KNOWN_PROVIDERS.includes(config.provider ?? "") && !(config.agent in attributeSetters);
}

export function agentAttributes(status: ClusterStatus): AgentAttributes {
  const { root } = status.cib.doc;
  const all = usesIn(sectionOf(root, "constraints") ?? root, false);
  const uses = Map.groupBy(all, ({ name }) => name);
  if (uses.size === 0) return { played: [], unknown: [] };
  const resources = [...Map.groupBy(configuredLeaves(status).filter(hasAgent), ({ name }) => name)];
  const played = resources.flatMap(([service, instances]) =>
    instances.slice(0, 1).flatMap((first) =>
      valuesOf(first, uses, status).map((values) => {
        const known = status.nodes.filter(
          (node) =>
            node.attributes.has(values.name) ||
            // Fitness publishes only some seconds after its start.
            (!fitnessAttribute(first) && instances.some(({ active }) => active.includes(node))),
        );
        const knownOn = values.stopped === undefined ? known.map(({ name }) => name) : [];
        return { ...values, service, knownOn };
      }),
    ),
  );
  const agents = resources.flatMap(([name, instances]) =>
    instances.every((leaf) => isForeign(leaf) && leaf.active.length === 0) ? name : [],
  );
  const isUnknown = (name: string) =>
    agents.length > 0 &&
    !/^#(?!health)/.test(name) &&
    !played.some((one) => one.name === name) &&
    !status.nodes.some(({ attributes }) => attributes.has(name));
  const unknown = [...uses]
    .filter(([name]) => isUnknown(name))
    .map(([name, its]) => ({ name, value: bestValue(its, status), agents }));
  return { played, unknown };
}
