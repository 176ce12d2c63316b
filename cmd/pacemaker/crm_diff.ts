/** The options and help of crm_diff. */

import { flag, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { runDiff } from "../../lib/tools/cib/diff.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

export default defineTool({
  name: "crm_diff",
  summary: "Compare two configurations, or apply a patch",
  usage: "(-o FILE | -O XML) (-n FILE | -N XML | -p FILE) [OPTION ...]",
  options: [
    value("original", "o", "FILE", "Original document (- for standard input)", "Input"),
    value("original-string", "O", "XML", "Original document, as text", "Input"),
    value("new", "n", "FILE", "New document (- for standard input)", "Input"),
    value("new-string", "N", "XML", "New document, as text", "Input"),
    value("patch", "p", "FILE", "Apply this patch to the original document", "Input"),
    flag("stdin", "s", "Read both documents from standard input, one after the other", "Input"),
    flag("cib", "c", "Compare CIBs: include versions and a digest", "Additional options"),
    flag("no-version", "u", "Ignore differences in versions", "Additional options"),
    ...outputOptions,
  ],
  run: withOutput(runDiff),
});
