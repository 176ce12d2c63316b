/** The `options` level: user preferences. */

import { CrmError } from "../../base/error.ts";
import { LAYOUT_FILE, layoutNamed, TEXT_LAYOUTS } from "../../base/text-layout.ts";
import {
  choicesOf,
  defaultOptions,
  type OptionName,
  optionNames,
  optionsPath,
  optionsText,
  type UserOptions,
  withOption,
} from "../../crm/options.ts";
import { requireOwnFormat } from "./own-files.ts";
import type { Command, Level, Shell } from "./shell.ts";

const summaries: Readonly<Record<OptionName, string>> = {
  "skill-level": "set skill level",
  editor: "set preferred editor program",
  pager: "set preferred pager program",
  user: "set the cluster user",
  output: "set output type",
  colorscheme: "set colors for output",
  "check-frequency": "when to run semantic checks",
  "check-mode": "how to treat semantic errors",
  "sort-elements": "sort CIB elements",
  wait: "wait for the cluster after each change",
  "add-quotes": "add quotes around parameters containing spaces",
  "manage-children": "how to handle attributes of child resources",
  "obscure-pattern": "names whose values are hidden",
};

function optionCommand(name: OptionName): Command {
  return {
    name,
    summary: summaries[name],
    usage: choicesOf(name).length > 0 ? `{${choicesOf(name).join("|")}}` : "<value>",
    min: 1,
    max: 1,
    async run(shell, [value = ""]) {
      const next = withOption(shell.options, name, value);
      if (typeof next === "string") {
        shell.error(next);
        return false;
      }
      await usePreferences(shell, next);
      return true;
    },
    complete: async () => choicesOf(name),
  };
}

async function usePreferences(shell: Shell, next: UserOptions): Promise<void> {
  shell.options = next;
  // A single command or a script ends soon, so the preferences are saved immediately.
  if (!shell.prompts && !shell.readingPreferences) await savePreferences(shell);
}

async function savePreferences(shell: Shell): Promise<void> {
  const path = optionsPath(shell.ports.host.env);
  await requireOwnFormat(shell, "preferences", path);
  await shell.ports.host.writeText(path, optionsText(shell.options));
}

/** @throws CrmError */
function optionNamed(given: string): OptionName {
  // Newer crmsh adds a section: core.editor.
  const name = optionNames.find((n) => n === given.replace(/^\w+\./, "").replaceAll("_", "-"));
  if (name !== undefined) return name;
  throw new CrmError(`there is no option ${given}; "options show" lists them`);
}

const plain: readonly Command[] = [
  {
    name: "show",
    aliases: ["list"],
    summary: "show the current preferences",
    usage: "[all|<name>]",
    min: 0,
    max: 1,
    async run(shell, [given = "all"]) {
      const names = given === "all" ? optionNames : [optionNamed(given)];
      shell.print(names.map((name) => `${name} "${shell.options[name]}"`).join("\n"));
      return true;
    },
    complete: async () => ["all", ...optionNames],
  },
  {
    name: "set",
    summary: "set one of the preferences",
    usage: "<name> <value>",
    min: 2,
    max: 2,
    run: (shell, [given = "", value = ""]) => optionCommand(optionNamed(given)).run(shell, [value]),
    complete: async (_shell, words) => (words.length === 1 ? optionNames : []),
  },
  {
    name: "reset",
    summary: "restore the default preferences",
    usage: "",
    min: 0,
    max: 0,
    async run(shell) {
      await usePreferences(shell, defaultOptions);
      return true;
    },
  },
  {
    name: "save",
    summary: "save the preferences to the rc file",
    usage: "",
    min: 0,
    max: 0,
    async run(shell) {
      await savePreferences(shell);
      return true;
    },
  },
];

const textLayout: Command = {
  name: "text-layout",
  summary: "choose the text of show and save for this host",
  usage: `[${TEXT_LAYOUTS.join("|")}]`,
  min: 0,
  max: 1,
  help: `
Shows or sets the version of crmsh whose text "configure show", "save", "edit" and "filter" print. The
default is 1.2.6, which quotes every value. Roles and cookbooks that were written for a newer crmsh need
4.4.1. The setting applies to all users of this host, and is stored in ${LAYOUT_FILE}.`,
  async run(shell, [given]) {
    if (given === undefined) {
      shell.print(shell.layout);
      return true;
    }
    const layout = layoutNamed(given);
    if (layout === undefined) return shell.usage(this);
    await shell.ports.host.writeText(LAYOUT_FILE, `${layout}\n`, 0o644);
    shell.layout = layout;
    return true;
  },
  complete: async () => TEXT_LAYOUTS,
};

export const options: Level = {
  name: "options",
  title: "User preferences.",
  sublevels: [],
  commands: [...optionNames.map(optionCommand), textLayout, ...plain],
};
