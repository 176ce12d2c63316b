/** The `template` level below configure: creates configurations from templates of the crmsh package. */

import { providerLookup } from "../../crm/agent-name.ts";
import { erase } from "../../crm/edit.ts";
import { LanguageError } from "../../crm/language/syntax.ts";
import { loadText } from "../../crm/load.ts";
import {
  generate,
  makeConfiguration,
  readTemplate,
  type Template,
} from "../../crm/template-file.ts";
import { applyLoaded } from "./configure-files.ts";
import type { Command, Level, Shell } from "./shell.ts";

const TEMPLATES = "/usr/share/crmsh/templates";
const MODE = 0o600;

/** The name of the open configuration. */
const openNames = new WeakMap<Shell, string>();

function folderOf({ ports }: Shell): string {
  const { env } = ports.host;
  return `${env["XDG_CONFIG_HOME"] ?? `${env["HOME"] ?? ""}/.config`}/crm/crmconf`;
}

const configurations = (shell: Shell) => shell.ports.system.names(folderOf(shell));
const templates = (shell: Shell) => shell.ports.system.names(TEMPLATES);

/** Returns the file of the given configuration or of the open one. @throws LanguageError */
function fileOf(shell: Shell, given: string | undefined): string {
  const name = given ?? openNames.get(shell);
  if (name === undefined) throw new LanguageError("no configuration is open; specify one");
  if (!configurations(shell).includes(name))
    throw new LanguageError(`${name}: no such configuration`);
  return `${folderOf(shell)}/${name}`;
}

/** Returns the templates and those they depend on, dependencies first. @throws LanguageError */
async function withDependencies(
  shell: Shell,
  names: readonly string[],
): Promise<readonly Template[]> {
  const found = new Map<string, Template>();
  const visit = async (name: string, above: readonly string[]): Promise<void> => {
    if (found.has(name) || above.includes(name)) return;
    if (!templates(shell).includes(name)) {
      throw new LanguageError(`${name}: no such template in ${TEMPLATES}`);
    }
    const template = readTemplate(await shell.ports.host.readText(`${TEMPLATES}/${name}`), name);
    for (const needed of template.needs) await visit(needed, [...above, name]);
    found.set(name, template);
  };
  for (const name of names) await visit(name, []);
  return [...found.values()];
}

/** Returns an unused name for a configuration. */
function freeName(shell: Shell, template: string): string {
  const taken = configurations(shell);
  let number = 0;
  while (taken.includes(`${template}-${number}`)) number++;
  return `${template}-${number}`;
}

const fresh: Command = {
  name: "new",
  summary: "create a configuration from templates",
  usage: "[<config>] <template>... [params <name>=<value>...]",
  min: 1,
  max: Number.POSITIVE_INFINITY,
  help: "For example: new web apache. Then fill in the values with edit, and use apply.",
  async run(shell, words) {
    const at = words.indexOf("params");
    const names = at < 0 ? words : words.slice(0, at);
    const pairs = at < 0 ? [] : words.slice(at + 1).map((w) => w.split(/=(.*)/s, 2));
    const [first = "", ...others] = names;
    const name = others.length === 0 ? freeName(shell, first) : first;
    if (!/^[\w.-]+$/.test(name) || pairs.some((p) => p.length < 2)) return shell.usage(this);
    if (configurations(shell).includes(name)) {
      shell.error(`${name} already exists; "delete ${name}" removes it`);
      return false;
    }
    const used = await withDependencies(shell, others.length === 0 ? [first] : others);
    const values = new Map(pairs.map(([key = "", value = ""]) => [key, value]));
    const text = makeConfiguration(name, used, values);
    await shell.ports.system.replace(`${folderOf(shell)}/${name}`, text, MODE);
    openNames.set(shell, name);
    shell.info(`created ${name} from ${used.map((t) => t.name).join(", ")}`);
    return true;
  },
  complete: async (shell) => templates(shell),
};

const load: Command = {
  name: "load",
  summary: "open a configuration",
  usage: "<config>",
  min: 1,
  max: 1,
  async run(shell, [name = ""]) {
    fileOf(shell, name);
    openNames.set(shell, name);
    return true;
  },
  complete: async (shell) => configurations(shell),
};

const edit: Command = {
  name: "edit",
  summary: "edit a configuration",
  usage: "[<config>]",
  min: 0,
  max: 1,
  async run(shell, [name]) {
    const file = fileOf(shell, name);
    if (!shell.interactive) {
      shell.error(`edit needs a terminal; the file is ${file}`);
      return false;
    }
    const { host, system } = shell.ports;
    const text = await host.edit(await host.readText(file), ".crm", shell.options.editor);
    if (text === undefined) return false;
    await system.replace(file, text, MODE);
    return true;
  },
  complete: async (shell) => configurations(shell),
};

const show: Command = {
  name: "show",
  summary: "show the commands that a configuration generates",
  usage: "[<config>]",
  min: 0,
  max: 1,
  async run(shell, [name]) {
    shell.print(generate(await shell.ports.host.readText(fileOf(shell, name))));
    return true;
  },
  complete: async (shell) => configurations(shell),
};

const apply: Command = {
  name: "apply",
  changes: "working copy",
  summary: "add the objects to the working copy",
  usage: "[update|replace] [<config>]",
  min: 0,
  max: 2,
  help: `
Runs the generated commands on the configuration that is being edited; commit writes it to the cluster.
With replace, everything else except the nodes is removed. That is refused if it would remove a running
resource, unless you use crm -F or the cluster stays in maintenance mode.`,
  async run(shell, words) {
    const mode = ["update", "replace"].includes(words[0] ?? "") ? words[0] : undefined;
    const [name, more] = words.slice(mode === undefined ? 0 : 1);
    shell.ignore([more]);
    const file = fileOf(shell, name);
    const text = generate(await shell.ports.host.readText(file));
    const copy = await shell.workingCopy();
    const start = mode === "replace" ? erase(copy.root, false) : copy.root;
    const loaded = loadText(start, text, providerLookup(shell.ports.agents), true);
    return await applyLoaded(shell, copy, loaded);
  },
  complete: async (shell) => ["update", "replace", ...configurations(shell)],
};

const remove: Command = {
  name: "delete",
  summary: "delete a configuration",
  usage: "<config> [force]",
  min: 1,
  max: 2,
  help: "Objects that were already applied are kept.",
  async run(shell, [name = "", more]) {
    if (more !== "force") shell.ignore([more]);
    await shell.ports.system.remove(fileOf(shell, name));
    if (openNames.get(shell) === name) openNames.delete(shell);
    return true;
  },
  complete: async (shell) => configurations(shell),
};

const list: Command = {
  name: "list",
  summary: "list configurations or templates",
  usage: "[templates|configs]",
  min: 0,
  max: 1,
  async run(shell, [which]) {
    if (which !== undefined && !["templates", "configs"].includes(which)) return shell.usage(this);
    if (which !== "configs") shell.print(`Templates:\n${templates(shell).join(" ")}`.trimEnd());
    if (which !== "templates") {
      shell.print(`Configurations:\n${configurations(shell).join(" ")}`.trimEnd());
    }
    return true;
  },
  complete: async () => ["templates", "configs"],
};

export const template: Level = {
  name: "template",
  title: "Configurations from templates: create one, fill in its values, apply it.",
  sublevels: [],
  commands: [fresh, load, edit, remove, list, show, apply],
};
