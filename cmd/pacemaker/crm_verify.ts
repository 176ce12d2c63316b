/** The options and help of crm_verify. */

import { flag, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { runVerify } from "../../lib/tools/cib/verify.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

export default defineTool({
  name: "crm_verify",
  summary: "Check a configuration for errors",
  usage: "(-L | -x FILE | -X XML | -p) [OPTION ...]",
  examples: [["crm_verify --live-check -V", "Check the configuration of the running cluster"]],
  options: [
    flag("live-check", "L", "Check the running cluster's configuration", "Input"),
    value("xml-file", "x", "FILE", "Check the configuration in FILE", "Input"),
    value("xml-text", "X", "XML", "Check this configuration", "Input"),
    flag("xml-pipe", "p", "Check the configuration on standard input", "Input"),
    value("save-xml", "S", "FILE", "Save the checked configuration to FILE", "Additional options"),
    {
      ...flag("quiet", "q", "Print no result, only set the exit code", "Additional options"),
      short: ["q", "Q"],
    },
    ...outputOptions,
  ],
  run: withOutput(runVerify),
});
