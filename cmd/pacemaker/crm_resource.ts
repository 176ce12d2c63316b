/** crm_resource: queries and manages resources (lib/tools/TOOLS.md "crm_resource"); the commands are in lib/tools/resource. */

import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { flag, list, MORE, optional, value } from "../../lib/cli/option-makers.ts";
import { defineTool, type OptionSpec } from "../../lib/cli/tool.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";
import { runResource } from "../../lib/tools/resource/commands.ts";

const QUERIES = "Queries";
const COMMANDS = "Commands";
const LOCATIONS = "Locations";
const ADVANCED = "Advanced commands";
const options: readonly OptionSpec[] = [
  flag("list", "L", "List all resources and their state (default)", QUERIES),
  flag("list-raw", "l", "List the ids of all primitives and clone instances", QUERIES),
  flag("list-cts", "c", "Accepted for compatibility: same as --list-raw", QUERIES),
  flag("list-operations", "O", "List operations since the last stop", QUERIES),
  flag("list-all-operations", "o", "List all recorded operations", QUERIES),
  flag("query-xml", "q", "Show the XML of a resource, with its template applied", QUERIES),
  flag("query-xml-raw", "w", "Show the XML of a resource as configured", QUERIES),
  value("get-parameter", "g", "NAME", "Show the value of a parameter", QUERIES),
  { ...value("get-property", "G", "NAME", "See --get-parameter --element", QUERIES), hidden: true },
  flag("locate", "W", "Show where a resource is running", QUERIES),
  flag("constraints", "a", "Show the constraints of a resource", QUERIES),
  flag("stack", "A", "Like --constraints, but follow colocations", QUERIES),
  flag("list-standards", undefined, "List the agent standards on this host", QUERIES),
  flag("list-ocf-providers", undefined, "List the providers of OCF agents", QUERIES),
  value("list-agents", undefined, "STD[:PROVIDER]", "List the agents of a standard", QUERIES),
  value("list-ocf-alternatives", undefined, "TYPE", "List the providers of an OCF agent", QUERIES),
  value(
    "list-options",
    undefined,
    "primitive|fencing",
    "List the options that all resources of this kind have",
    QUERIES,
  ),
  value(
    "show-metadata",
    undefined,
    "SPEC",
    "Show the metadata of an agent such as ocf:heartbeat:IPaddr",
    QUERIES,
  ),
  flag("why", "Y", "Show why resources are not running", QUERIES),
  flag("cleanup", "C", "Clear failures and check the current state again", COMMANDS),
  flag("refresh", "R", "Clear the whole history and check the current state again", COMMANDS),
  optional("validate", undefined, "LEVEL", "Have the agent check its parameters", COMMANDS),
  value("set-parameter", "p", "NAME", "Set a parameter (with -v)", COMMANDS),
  value("delete-parameter", "d", "NAME", "Delete a parameter", COMMANDS),
  {
    ...value("set-property", "S", "NAME", "See --set-parameter --element", COMMANDS),
    hidden: true,
  },
  flag("move", "M", "Move a resource to --node, or away from its current node", LOCATIONS),
  flag("ban", "B", "Ban a resource from --node, or from its current node", LOCATIONS),
  flag("clear", "U", "Remove the constraints that --move and --ban created", LOCATIONS),
  flag("expired", "e", "With --clear: remove only expired constraints", LOCATIONS),
  value("lifetime", "u", "DURATION", "How long --move or --ban lasts, such as PT1H", LOCATIONS),
  {
    key: "promoted",
    long: ["promoted", "master"],
    kind: "flag",
    help: "Limit --move or --ban to the promoted role",
    group: LOCATIONS,
  },
  flag("delete", "D", "Delete a resource from the configuration (with -t)", ADVANCED),
  optional(
    "force-check",
    undefined,
    "LEVEL",
    "Check a resource on this host, bypassing the cluster",
    ADVANCED,
  ),
  flag("force-start", undefined, "Start a resource on this host, bypassing the cluster", ADVANCED),
  flag("force-stop", undefined, "Stop a resource on this host, bypassing the cluster", ADVANCED),
  flag(
    "force-promote",
    undefined,
    "Promote a resource on this host, bypassing the cluster",
    ADVANCED,
  ),
  flag(
    "force-demote",
    undefined,
    "Demote a resource on this host, bypassing the cluster",
    ADVANCED,
  ),
  value("class", undefined, "STANDARD", "Standard of the agent to run (without -r)", MORE),
  value("agent", undefined, "TYPE", "The agent to run (without -r)", MORE),
  value("provider", undefined, "NAME", "Provider of the agent to run (without -r)", MORE),
  list("option", undefined, "NAME=VALUE", "Override a parameter of the agent to run", MORE),
  flag("digests", undefined, "Show the parameter digests of an operation on --node", ADVANCED),
  flag("fail", "F", "Treat a resource as failed on --node", ADVANCED),
  flag("restart", undefined, "Stop a resource and start it again", ADVANCED),
  flag("wait", undefined, "Wait until the cluster has settled", ADVANCED),
  value("node", "N", "NODE", "Node to use", MORE),
  {
    ...value("host-uname", "H", "NODE", "Same as --node", MORE),
    key: "node",
    hidden: true,
  },
  flag("recursive", undefined, "With --meta: also change colocated resources", MORE),
  value("resource-type", "t", "TYPE", "With --delete: primitive, group, clone, ...", MORE),
  value("parameter-value", "v", "VALUE", "Value to set", MORE),
  flag("meta", "m", "Use a meta-attribute instead of a parameter", MORE),
  flag("utilization", "z", "Use a utilization attribute instead of a parameter", MORE),
  flag("element", undefined, "Use an attribute of the resource's XML element", MORE),
  value("operation", "n", "NAME", "With --cleanup or --digests: the operation", MORE),
  value("interval", "I", "TIME", "Interval of that operation", MORE),
  value("set-name", "s", "ID", "Id of the attribute set to use", MORE),
  value("nvpair", "i", "ID", "Id of the nvpair to use", MORE),
  value("timeout", "T", "TIME", "How long to wait, or to let an agent run", MORE),
  flag("all", undefined, "With --list-options: include advanced options", MORE),
  flag("force", "f", "Proceed even if it is unsafe", MORE),
  flag("quiet", "Q", "Print only the values", MORE),
  value("resource", "r", "RESOURCE", "Id of the resource", MORE),
  value("xml-file", "x", "FILE", "Use the CIB in FILE instead of the running cluster's", MORE),
  ...outputOptions,
];

export default defineTool({
  name: "crm_resource",
  summary: "Query and manage resources",
  usage: "[COMMAND] [OPTION ...]",
  examples: [
    ["crm_resource --locate --resource=webip", "Show where a resource is running"],
    [
      "crm_resource --move --resource=webip --node=node2 --lifetime=PT1H",
      "Move a resource to another node for an hour",
    ],
    [
      "crm_resource --cleanup --resource=webip",
      "Clear the failures of a resource, so that the cluster tries again",
    ],
  ],
  options,
  run: async (given, session) => {
    // Like an error of the option parser, this is reported as text in every output format.
    if (!["primitive", "fencing"].includes(given.value("list-options") ?? "primitive")) {
      throw new CrmError("Error parsing option --list-options", Exit.usage);
    }
    return await withOutput(runResource)(given, session);
  },
});
