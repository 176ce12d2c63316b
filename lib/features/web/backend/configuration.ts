/** What the page needs to edit the configuration: its text, its resources, and the agents of this host. */

import { CrmError } from "../../../base/error.ts";
import { isSecretName } from "../../../base/secrets.ts";
import { attr, childrenOf, type XmlElement } from "../../../base/xml/node.ts";
import { currentCib } from "../../../client/cib-source.ts";
import { withPresentFacts } from "../../../control/change/earlier.ts";
import { withoutChange } from "../../../control/change/revert.ts";
import { agentNamed, agentOf, agentText } from "../../../crm/agent-name.ts";
import { offeredParameters } from "../../../crm/agent-page.ts";
import { advisedAction } from "../../../crm/checks/objects.ts";
import { targetWord } from "../../../crm/language/fencing.ts";
import { type ConfigObject, hostNames, listObjects, nodeNames } from "../../../crm/objects.ts";
import type { AgentPort } from "../../../crm/ports.ts";
import { hideSecrets } from "../../../crm/secrets.ts";
import { HostAgents } from "../../../host/agents/agent-port.ts";
import { elementsIn } from "../../../pacemaker/cib/comments.ts";
import { sectionOf } from "../../../pacemaker/cib/document.ts";
import { versionName } from "../../../pacemaker/history/versions.ts";
import type { AgentAction, AgentParameter } from "../../../pacemaker/ocf/metadata.ts";
import type {
  AgentAnswer,
  AgentField,
  ConfigurationAnswer,
  FormChoices,
  Monitoring,
  ServiceForm,
  TargetLevels,
} from "../change/schemas.ts";
import { EarlierVersions } from "./earlier-versions.ts";
import { configurationText, presentText } from "./edited-configuration.ts";
import type { RouteHandler } from "./route-handler.ts";

function monitoring(attributeOf: (name: string) => string | undefined): Monitoring | undefined {
  const [interval, timeout] = ["interval", "timeout"].map(attributeOf);
  if (interval === undefined || Number.parseFloat(interval) === 0) return undefined;
  return { interval, ...(timeout === undefined ? {} : { timeout }) };
}

/** Returns a resource as its form shows it. */
export function serviceOf(root: XmlElement, { id, element: el }: ConfigObject): ServiceForm {
  const agent = agentOf(root, el);
  const pairs = childrenOf(el, "instance_attributes").flatMap((set) => childrenOf(set, "nvpair"));
  const ops = childrenOf(el, "operations").flatMap((all) => childrenOf(all, "op"));
  const monitor = ops.find((op) => attr(op, "name") === "monitor");
  const found = monitor && monitoring((name) => attr(monitor, name));
  return {
    id,
    agent: agent === undefined ? "" : agentText(agent),
    parameters: Object.fromEntries(
      pairs.map((pair) => [attr(pair, "name") ?? "", attr(pair, "value") ?? ""]),
    ),
    ...(found === undefined ? {} : { monitor: found }),
  };
}

/** Returns the fencing levels of each target, in the order in which they are tried. */
function fencingLevels(root: XmlElement): readonly TargetLevels[] {
  const all = elementsIn(sectionOf(root, "fencing-topology"));
  const indexOf = (level: XmlElement) => Number(attr(level, "index"));
  return [...Map.groupBy(all, targetWord)].map(([target, levels]) => ({
    target,
    levels: levels
      .toSorted((a, b) => indexOf(a) - indexOf(b))
      .map((level) => (attr(level, "devices") ?? "").split(",")),
  }));
}

/** Returns what the forms offer. @param shown without secrets */
export function formChoices(shown: XmlElement): FormChoices {
  const all = listObjects(shown).filter(
    ({ kind }) => kind.section === "resources" && kind.word !== "rsc_template",
  );
  const services = all
    .filter(({ kind }) => kind.word === "primitive")
    .map((object) => serviceOf(shown, object));
  const alone = (...words: readonly string[]) =>
    all
      .filter(({ kind, container }) => container === undefined && words.includes(kind.word))
      .map(({ id }) => id);
  return {
    services,
    resources: all.map(({ id }) => id),
    nodes: nodeNames(shown),
    groupable: alone("primitive"),
    clonable: alone("primitive", "group"),
    fenceDevices: services.filter(({ agent }) => agent.startsWith("stonith:")).map(({ id }) => id),
    fenceTargets: hostNames(shown),
    fencingLevels: fencingLevels(shown),
  };
}

/** Returns the configuration without the changes since a version: all of them, or those up to `until`. */
async function undone(
  earlier: EarlierVersions,
  now: XmlElement,
  version: string,
  until: string | undefined,
): Promise<XmlElement> {
  const before = await earlier.root(version);
  return until === undefined
    ? withPresentFacts(before, now)
    : withoutChange(before, await earlier.root(until), now);
}

export const answerConfiguration: RouteHandler = async (context) => {
  const { session, request } = context;
  const live = await currentCib(session);
  const shown = hideSecrets(live.root, live.root);
  const { restore, until } = request.query;
  const earlier = new EarlierVersions(context);
  const wanted =
    restore === undefined ? undefined : await undone(earlier, live.root, restore, until);
  const answer: ConfigurationAnswer = {
    version: versionName(live),
    text: presentText(live),
    ...formChoices(shown),
    ...(wanted === undefined
      ? {}
      : { restored: configurationText(earlier.hide(hideSecrets(wanted, live.root))) }),
  };
  return { status: 200, body: JSON.stringify(answer) };
};

/** Returns the names of all agents of this host, as users type them. */
function agentNames(agents: AgentPort): readonly string[] {
  return agents.classes().flatMap(({ name, providers }) => {
    if (name === "service") return [];
    const groups = providers.length === 0 ? [undefined] : providers;
    return groups.flatMap((provider) =>
      agents.list(name, provider).map((type) => agentText({ standard: name, provider, type })),
    );
  });
}

export const answerAgents: RouteHandler = async ({ session }) => {
  return { status: 200, body: JSON.stringify(agentNames(new HostAgents(session))) };
};

function fieldOf(parameter: AgentParameter): AgentField {
  const { name, required, values, defaultValue, shortDescription, longDescription } = parameter;
  return {
    name,
    about: shortDescription,
    description: longDescription === shortDescription ? "" : longDescription,
    isNeeded: required && (defaultValue ?? "") === "",
    isSecret: isSecretName(name),
    initial: defaultValue ?? "",
    ...(values === undefined ? {} : { choices: values }),
  };
}

const advised = (action: AgentAction | undefined) =>
  action && monitoring((name) => action.attrs.get(name));

export const answerAgent: RouteHandler = async ({ session, request: { names } }) => {
  const agents = new HostAgents(session);
  const { name = "" } = names;
  const agent = agentNamed(name, agents);
  const info = agent && (await agents.info(agent));
  if (info === undefined) throw new CrmError(`no agent ${name} on ${session.hostName}`);
  const monitor = advised(advisedAction(info, "monitor", undefined));
  const answer: AgentAnswer = {
    name,
    about: info.shortDescription,
    description: info.longDescription,
    parameters: offeredParameters(info).map(fieldOf),
    ...(monitor === undefined ? {} : { monitor }),
  };
  return { status: 200, body: JSON.stringify(answer) };
};
