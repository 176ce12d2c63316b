/** Names of agents: as users type them, as the CIB stores them, and as messages show them. */

import { nearest } from "../base/nearest.ts";
import { table } from "../base/table.ts";
import { attr, type XmlElement } from "../base/xml/node.ts";
import { isObsoleteClass, OTHER_CLASS_ADVICE } from "../pacemaker/cib/classes.ts";
import { impliedClass } from "./language/primitive.ts";
import { LanguageError } from "./language/syntax.ts";
import { type ConfigObject, findObject, listObjects } from "./objects.ts";
import type { AgentName, AgentPort } from "./ports.ts";

/** Returns the agent of a primitive or template. A primitive that uses a template has the template's agent. */
export function agentOf(root: XmlElement, el: XmlElement): AgentName | undefined {
  const template = attr(el, "template");
  const owner = template === undefined ? el : findObject(root, template)?.element;
  const standard = owner === undefined ? undefined : attr(owner, "class");
  if (owner === undefined || standard === undefined) return undefined;
  return { standard, provider: attr(owner, "provider"), type: attr(owner, "type") ?? "" };
}

/** Returns the fence devices of a configuration. */
export function fenceDevices(root: XmlElement): readonly ConfigObject[] {
  return listObjects(root).filter(
    ({ kind, element: el }) =>
      kind.word === "primitive" && agentOf(root, el)?.standard === "stonith",
  );
}

/** Formats an agent as `CLASS:PROVIDER:TYPE`. */
export function agentText(agent: AgentName): string {
  return [agent.standard, agent.provider, agent.type].filter((p) => p !== undefined).join(":");
}

/**
 * Parses `ocf:heartbeat:IPaddr`, `lsb:httpd`, `fence_ipmilan`, or the bare type of an ocf agent. If several providers have that
 * type, heartbeat's is used. Returns undefined if no provider has it.
 */
export function agentNamed(
  word: string,
  agents: Pick<AgentPort, "providersOf">,
): AgentName | undefined {
  const parts = word.split(":");
  const type = parts.at(-1) ?? "";
  if (parts.length === 3) return { standard: parts[0] ?? "", provider: parts[1], type };
  const standard = parts.length === 2 ? (parts[0] ?? "") : impliedClass(type);
  if (standard !== "ocf") return { standard, provider: undefined, type };
  const providers = agents.providersOf(type);
  const provider = providers.includes("heartbeat") ? "heartbeat" : providers[0];
  return provider === undefined ? undefined : { standard, provider, type };
}

/** Fence agents that replace the plugins of older configurations. */
const successors = table<string>({
  "external/ec2": "fence_aws",
  "external/ipmi": "fence_ipmilan",
  "external/libvirt": "fence_virsh",
  "external/sbd": "fence_sbd",
  "external/vcenter": "fence_vmware_rest",
});

/** Returns the error for an agent that is not installed on this host. Suggests its successor or the closest name. */
export function noSuchAgent(agent: AgentName, agents: AgentPort): string {
  const { standard, provider, type } = agent;
  if (isObsoleteClass(standard)) {
    return `${agentText(agent)}: no such resource agent; Quorate cannot run the class ${standard}, so ${OTHER_CLASS_ADVICE}`;
  }
  const successor = successors[type];
  // The common prefix does not help to find the closest name.
  const family = /^(external\/|fence_)?/.exec(type)?.[0] ?? "";
  const typed = type.slice(family.length);
  const others = agents.list(standard, provider).filter((name) => name.startsWith(family));
  const bare = others.map((name) => name.slice(family.length));
  const meant =
    nearest(typed, bare) ?? bare.find((name) => typed.length > 2 && name.startsWith(typed));
  const other = meant === undefined ? similarAgent(agent, agents) : `${family}${meant}`;
  const hint = other === undefined ? "" : `; did you mean ${other}?`;
  const advice = successor === undefined ? hint : `; use ${successor} instead`;
  return `${agentText(agent)}: no such resource agent${advice}`;
}

/** Returns the agent of any class and provider that was probably meant. */
function similarAgent(agent: AgentName, agents: AgentPort): string | undefined {
  const all = agents
    .classes()
    .flatMap(({ name: standard, providers }) =>
      (providers.length === 0 ? [undefined] : providers).flatMap((provider) =>
        agents.list(standard, provider).map((type) => ({ standard, provider, type })),
      ),
    );
  const type = nearest(
    agent.type,
    all.map((one) => one.type),
  );
  const names = all.filter((one) => one.type === type).map(agentText);
  return (
    nearest(agentText(agent), names) ??
    names.find((name) => name.startsWith("ocf:")) ??
    names.at(-1)
  );
}

/** Returns what the parser asks about an agent without a provider. It throws LanguageError for a typo. */
export function providerLookup(agents: AgentPort): (type: string) => readonly string[] {
  return (type) => {
    const providers = agents.providersOf(type);
    if (providers.length > 0) return providers;
    const meant = similarAgent({ standard: "ocf", provider: "heartbeat", type }, agents);
    if (meant === undefined) return [];
    throw new LanguageError(`${type}: no such resource agent; did you mean ${meant}?`);
  };
}
