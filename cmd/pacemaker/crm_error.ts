/** The options and help of crm_error. */

import { flag } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { explainCodes } from "../../lib/tools/output/result-codes.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

export default defineTool({
  name: "crm_error",
  summary: "Explain result codes",
  usage: "[-X | -r] [-n] [-l | CODE ...]",
  options: [
    flag("name", "n", "Also show the names of the codes"),
    flag("list", "l", "List all known codes"),
    flag("exit", "X", "CODE is an exit code of a tool"),
    flag("rc", "r", "CODE is a result code of Pacemaker's daemons"),
    ...outputOptions,
  ],
  run: withOutput(explainCodes),
});
