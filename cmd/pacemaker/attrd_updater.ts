/** The options and help of attrd_updater. */

import { flag, MORE, value } from "../../lib/cli/option-makers.ts";
import { defineTool, type OptionSpec } from "../../lib/cli/tool.ts";
import { runAttrdUpdater } from "../../lib/tools/attributes/attrd-updater.ts";
import { waitOption } from "../../lib/tools/attributes/wait-option.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

const options: readonly OptionSpec[] = [
  value("name", "n", "NAME", "Name of the attribute", "Attribute"),
  value(
    "pattern",
    "P",
    "PATTERN",
    "In a change: all attributes whose names match this regular expression",
    "Attribute",
  ),
  value("update", "U", "VALUE", "Set the value", "Commands"),
  value("update-both", "B", "VALUE", "Set the value and the delay (with --delay)", "Commands"),
  flag("update-delay", "Y", "Set only the delay (with --delay)", "Commands"),
  flag("query", "Q", "Show the value (default)", "Commands"),
  flag("delete", "D", "Delete the attribute", "Commands"),
  flag("refresh", "R", "Write all attributes to the CIB again", "Commands"),
  value(
    "delay",
    "d",
    "TIME",
    "With -B or -Y: wait this long for further changes before writing",
    MORE,
  ),
  value("set", "s", "SET", "Id of the attribute set", MORE),
  value("node", "N", "NODE", "Node to use (default: this one)", MORE),
  flag("all", "A", "With --query: show the values on all nodes", MORE),
  value("lifetime", "l", "LIFETIME", "Accepted for compatibility", MORE),
  flag("private", "p", "Keep a new attribute out of the CIB", MORE),
  flag("utilization", "z", "Use a utilization attribute", MORE),
  waitOption,
  { key: "quiet", long: ["quiet"], short: ["q"], kind: "flag", help: "", hidden: true },
  { key: "old-update", short: ["v"], kind: "value", value: "VALUE", help: "", hidden: true },
  { key: "old-section", short: ["S"], kind: "value", value: "SECTION", help: "", hidden: true },
  ...outputOptions,
];

export default defineTool({
  name: "attrd_updater",
  summary: "Set and query node attributes",
  usage: "-n NAME COMMAND [OPTION ...]",
  description:
    "Uses the running cluster's attribute manager, which also writes most attributes to the CIB's status section.",
  options,
  run: withOutput(runAttrdUpdater),
});
