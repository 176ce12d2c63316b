/** The options and help of crm_rule. */

import { flag, list, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { checkRules } from "../../lib/tools/cib/rule.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

export default defineTool({
  name: "crm_rule",
  summary: "Check whether a rule is in effect",
  usage: "-c -r RULE [-d DATE] [-X XML]",
  options: [
    flag("check", "c", "Check whether the rules are in effect", "Commands"),
    list("rule", "r", "RULE", "Id of a rule (can be repeated)", "Selection"),
    value("date", "d", "DATE", "Check for this time (default: now)", "Selection"),
    value("xml-text", "X", "XML", "Use this configuration (- for standard input)", "Input"),
    ...outputOptions,
  ],
  run: withOutput(checkRules),
});
