/** The options and help of crm_shadow. */

import { flag, MORE, value } from "../../lib/cli/option-makers.ts";
import { defineTool, type OptionSpec } from "../../lib/cli/tool.ts";
import { runShadow, shadowCommands } from "../../lib/tools/cib/shadow.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

const commandOptions = Object.entries(shadowCommands).map(
  ([key, { short, help, name }]): OptionSpec => ({
    key,
    long: [key],
    short: [short],
    help,
    group: name === "none" ? "Queries" : "Commands",
    ...(name === "none" ? { kind: "flag" } : { kind: "value", value: "NAME" }),
  }),
);

export default defineTool({
  name: "crm_shadow",
  summary: "Prepare changes in a copy of the configuration",
  usage: "COMMAND [OPTION ...]",
  description:
    "A shadow copy is active while CIB_shadow is set to its name: all tools then work on it instead of the cluster.",
  examples: [
    ["crm_shadow --batch --create=test", "Create a copy of the configuration"],
    ["crm_shadow --commit=test --force", "Apply the copy to the cluster"],
  ],
  options: [
    ...commandOptions,
    flag("force", "f", "Proceed even if something will be overwritten or deleted", MORE),
    flag("batch", "b", "Accepted for compatibility: no shell is ever started", MORE),
    flag("all", "a", "With --commit: replace the whole CIB, including status", MORE),
    value("validate-with", "v", "SCHEMA", "With --create-empty: the schema to use", MORE),
    ...outputOptions,
  ],
  run: withOutput(runShadow),
});
