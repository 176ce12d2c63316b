/** The options of crm_attribute, some of which crm_master shares. */
import type { OptionSpec } from "../../cli/tool.ts";
import { outputOptions } from "../output/tool-output.ts";
import { waitOption } from "./wait-option.ts";

function flag(
  key: string,
  long: readonly string[],
  short: readonly string[],
  help: string,
  group: string,
): OptionSpec {
  return { key, long, short, kind: "flag", help, group };
}

function value(
  key: string,
  long: readonly string[],
  short: readonly string[],
  word: string,
  help: string,
  group: string,
): OptionSpec {
  return { key, long, short, kind: "value", value: word, help, group };
}

export const attributeOptions: readonly OptionSpec[] = [
  flag(
    "all",
    ["all"],
    ["a"],
    "With --list-options: include advanced and deprecated options",
    "Selection",
  ),
  value("id", ["id", "attr-id"], ["i"], "XMLID", "Id of the attribute's nvpair", "Selection"),
  value(
    "name",
    ["name", "attr-name"],
    ["n"],
    "NAME",
    "Name of the attribute or option",
    "Selection",
  ),
  value(
    "pattern",
    ["pattern"],
    ["P"],
    "PATTERN",
    "All attributes whose names match this regular expression",
    "Selection",
  ),
  {
    key: "promotion",
    long: ["promotion"],
    short: ["p"],
    kind: "optional",
    value: "RESOURCE",
    help: "The promotion score of this resource on the node",
    group: "Selection",
  },
  value("set-name", ["set-name"], ["s"], "SET", "Id of the attribute set", "Selection"),
  value(
    "list-options",
    ["list-options"],
    ["L"],
    "TYPE",
    "List the available options; TYPE is cluster",
    "Commands",
  ),
  flag("delete", ["delete"], ["D"], "Delete the attribute", "Commands"),
  flag("query", ["query", "get-value"], ["G"], "Print the value (default)", "Commands"),
  value("update", ["update", "attr-value"], ["v"], "VALUE", "Set the value", "Commands"),
  value(
    "default",
    ["default"],
    ["d"],
    "VALUE",
    "With --query: print this if there is no value",
    "Additional options",
  ),
  value(
    "lifetime",
    ["lifetime"],
    ["l"],
    "reboot|forever",
    "How long a node attribute lasts: until the node restarts, or forever",
    "Additional options",
  ),
  value(
    "node",
    ["node", "node-uname"],
    ["N", "U"],
    "NODE",
    "Node to use (default: this one)",
    "Additional options",
  ),
  value(
    "type",
    ["type"],
    ["t"],
    "SECTION",
    "Section of the CIB that holds the attribute",
    "Additional options",
  ),
  {
    key: "score",
    long: ["score"],
    kind: "flag",
    help: "Accepted for compatibility: value++ and value+=N are always expanded",
    group: "Additional options",
  },
  waitOption,
  flag("utilization", ["utilization"], ["z"], "Use a utilization attribute", "Additional options"),
  flag("quiet", ["quiet"], ["q", "Q"], "Print only the value", "Additional options"),
  ...outputOptions,
];
