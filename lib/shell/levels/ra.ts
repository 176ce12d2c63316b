/** The `ra` level: information about resource agents. */

import { agentNamed, agentText, noSuchAgent } from "../../crm/agent-name.ts";
import { agentPage, columns } from "../../crm/agent-page.ts";
import type { AgentName } from "../../crm/ports.ts";
import { clusterOptions, nameInVersion2 } from "../../pacemaker/cib/options.ts";
import type { AgentInfo } from "../../pacemaker/ocf/metadata.ts";
import { completeAgent } from "./complete-objects.ts";
import type { Command, Level, Shell } from "./shell.ts";

/** Returns the agent for a word. Reports an error and returns undefined if there is none. */
function agentOfWord(shell: Shell, word: string): AgentName | undefined {
  const agent = agentNamed(word, shell.ports.agents);
  if (agent === undefined) {
    const type = word.split(":").at(-1) ?? "";
    const named = { standard: "ocf", provider: undefined, type };
    shell.error(noSuchAgent(named, shell.ports.agents));
  }
  return agent;
}

function propertiesInfo(): AgentInfo {
  const parameters = clusterOptions.map((option) => ({
    name: nameInVersion2(option),
    type: option.type,
    ...(option.values && { values: option.values }),
    required: false,
    unique: false,
    defaultValue: option.default,
    shortDescription: option.help,
    longDescription: "",
  }));
  return {
    name: "cluster",
    shortDescription: "Properties of the cluster",
    longDescription: "",
    parameters,
    actions: [],
  };
}

const classes: Command = {
  name: "classes",
  summary: "list classes and providers",
  usage: "",
  min: 0,
  max: 0,
  async run(shell) {
    const lines = shell.ports.agents
      .classes()
      .map((c) => (c.providers.length === 0 ? c.name : `${c.name} / ${c.providers.join(" ")}`));
    shell.print(lines.join("\n"));
    return true;
  },
};

const list: Command = {
  name: "list",
  summary: "list RA for a class (and provider)",
  usage: "<class> [<provider>]",
  min: 1,
  max: 2,
  async run(shell, [standard = "", provider]) {
    const known = shell.ports.agents.classes().find((c) => c.name === standard);
    if (known === undefined) {
      shell.error(`class ${standard} does not exist`);
      return false;
    }
    if (provider !== undefined && !known.providers.includes(provider)) {
      shell.error(`there is no provider ${provider} for class ${standard}`);
      return false;
    }
    await shell.page(columns(shell.ports.agents.list(standard, provider), shell.terminal.columns));
    return true;
  },
  complete: async (shell, words) => {
    const all = shell.ports.agents.classes();
    if (words.length === 1) return all.map((c) => c.name);
    return all.find((c) => c.name === words[0])?.providers ?? [];
  },
};

const meta: Command = {
  name: "meta",
  aliases: ["info"],
  summary: "show meta data for a RA",
  usage: "[<class>:[<provider>:]]<type> | <type> <class> [<provider>]",
  min: 1,
  max: 3,
  help: 'Shows parameters, operations and recommended timeouts, for example: meta ocf:heartbeat:IPaddr\n"meta cluster" shows the cluster\'s properties.',
  async run(shell, [word = "", standard, provider]) {
    if (word === "cluster" && standard === undefined && !agentNamed(word, shell.ports.agents)) {
      await shell.page(agentPage(propertiesInfo(), word));
      return true;
    }
    const agent =
      standard === undefined ? agentOfWord(shell, word) : { standard, provider, type: word };
    if (agent === undefined) return false;
    const info = await shell.ports.agents.info(agent);
    if (info === undefined) {
      shell.error(
        shell.ports.agents.exists(agent)
          ? `${agentText(agent)}: no meta-data available`
          : noSuchAgent(agent, shell.ports.agents),
      );
      return false;
    }
    await shell.page(agentPage(info, agentText(agent)));
    return true;
  },
  complete: async (shell, words) =>
    words.length === 1 ? completeAgent(shell, words[0] ?? "") : [],
};

const providers: Command = {
  name: "providers",
  summary: "show providers for a RA and a class",
  usage: "<type> [<class>]",
  min: 1,
  max: 2,
  async run(shell, [word = "", standard]) {
    if (standard !== undefined && standard !== "ocf")
      shell.warn(`no providers for class ${standard}`);
    const type = word.split(":").at(-1) ?? "";
    shell.print(shell.ports.agents.providersOf(type).join(" "));
    return true;
  },
  complete: async (shell) => shell.ports.agents.list("ocf", undefined),
};

const validate: Command = {
  name: "validate",
  summary: "validate parameters for a RA",
  usage: "<agent> [<name>=<value>...]",
  min: 1,
  max: Number.POSITIVE_INFINITY,
  async run(shell, [word = "", ...pairs]) {
    const agent = agentOfWord(shell, word);
    if (agent === undefined) return false;
    const parameters = new Map<string, string>();
    for (const pair of pairs) {
      const eq = pair.indexOf("=");
      if (eq < 1) {
        shell.error(`${pair}: expected <name>=<value>`);
        return false;
      }
      parameters.set(pair.slice(0, eq), pair.slice(eq + 1));
    }
    const { exit, text } = await shell.ports.agents.validate(agent, parameters);
    if (text !== "") shell.print(text);
    if (exit !== 0) shell.error(`${agentText(agent)}: validate-all failed with exit code ${exit}`);
    return exit === 0;
  },
};

export const ra: Level = {
  name: "ra",
  title: "Resource agents: which ones are installed, and their parameters.",
  sublevels: [],
  commands: [classes, list, meta, providers, validate],
};
