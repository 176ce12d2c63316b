/** The options and help of cibadmin. */

import { flag, MORE, optional, value } from "../../lib/cli/option-makers.ts";
import { defineTool, type OptionSpec, type Tool } from "../../lib/cli/tool.ts";
import { sectionPaths } from "../../lib/pacemaker/cib/elements.ts";
import { DEFAULT_SECONDS, runCibadmin } from "../../lib/tools/cib/cibadmin.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

const command = (key: string, short: string, help: string) => flag(key, short, help, "Commands");

const options: readonly OptionSpec[] = [
  command("upgrade", "u", "Upgrade the configuration to the latest schema"),
  command("query", "Q", "Show the configuration, or part of it (default)"),
  command("erase", "E", "Erase the entire configuration"),
  command("bump", "B", "Increase the configuration's epoch by one"),
  command("create", "C", "Add an element; fails if it already exists"),
  command("modify", "M", "Merge changes into an existing element (see --allow-create)"),
  command("patch", "P", "Apply a patch created by crm_diff"),
  command("replace", "R", "Replace an element and everything below it"),
  command("delete", "D", "Delete the first element with this name and these attributes"),
  command("delete-all", "d", "With --xpath: delete all matching elements"),
  optional("empty", "a", "SCHEMA", "Print an empty configuration", "Commands"),
  command("md5-sum", "5", "Print the digest of a configuration as stored on disk"),
  command("md5-sum-versioned", "6", "Print a digest that ignores who last changed it, and when"),
  optional(
    "show-access",
    "S",
    "FORM",
    "With --query and --user: show what that user can access (color, text, namespace or auto)",
    "Commands",
  ),
  value("xml-text", "X", "XML", "The element to use, as text", "Input"),
  value("xml-file", "x", "FILE", "Read the element from FILE", "Input"),
  flag("xml-pipe", "p", "Read the element from standard input", "Input"),
  flag("force", "f", "Proceed even if it is dangerous", MORE),
  value(
    "timeout",
    "t",
    "SECONDS",
    `How long to wait for the cluster (default: ${DEFAULT_SECONDS})`,
    MORE,
  ),
  value("user", "U", "USER", "Use the permissions of this user (root only)", MORE),
  {
    key: "scope",
    long: ["scope"],
    short: ["o"],
    kind: "value",
    value: "SECTION",
    choices: [...sectionPaths().keys()],
    help: `Use only this section: ${[...sectionPaths().keys()].filter((s) => s !== "cib").join(", ")}`,
    group: MORE,
  },
  value("xpath", "A", "XPATH", "Use only what matches this XPath expression", MORE),
  flag(
    "score",
    undefined,
    "Accepted for compatibility: --modify always expands name++ and name+=N",
    MORE,
  ),
  flag("allow-create", "c", "With --modify: create elements that do not exist", MORE),
  flag("no-children", "n", "With --query: leave out child elements", MORE),
  flag("node-path", "e", "With --xpath: print the paths of all matches", MORE),
  flag("sync-call", "s", "Accepted for compatibility: calls are always synchronous", MORE),
  flag("local", "l", "With --query: ask only this node", MORE),
  {
    key: "node",
    long: ["node"],
    short: ["N"],
    kind: "value",
    value: "NODE",
    help: "Accepted for compatibility: changes always apply to all nodes",
    group: MORE,
    hidden: true,
  },
  ...outputOptions,
];

const tool: Tool = defineTool({
  name: "cibadmin",
  summary: "Query and edit the cluster configuration",
  usage: "COMMAND [OPTION ...]",
  description:
    "Works on the running cluster, or on the file in CIB_file or the shadow copy in CIB_shadow if that variable is set.",
  examples: [
    ["cibadmin --query", "Show the whole CIB"],
    ["cibadmin --query --scope=resources", "Show only the resources"],
  ],
  options,
  run: withOutput((...all) => runCibadmin(...all, tool)),
});

export default tool;
