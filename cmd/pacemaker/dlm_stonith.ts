/** The options and help of dlm_stonith. */

import { Exit } from "../../lib/base/exit.ts";
import { value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { ensureFenced, failureOf } from "../../lib/tools/fencing/dlm.ts";

export default defineTool({
  name: "dlm_stonith",
  summary: "Have a node fenced for DLM",
  parsing: "getopt",
  usage: "[-n ID [-t TIME]]",
  description:
    "dlm_controld runs this when a node has failed, and releases its locks once it has succeeded. Without options, it reads\n" +
    "the lines node=ID and fail_time=TIME from standard input.",
  examples: [["dlm_stonith -n 2 -t 1767225600", "Fence node 2, unless that has been done since"]],
  options: [
    value("node", "n", "ID", "The node's id in corosync"),
    value("fail_time", "t", "TIME", "When it failed, in seconds since 1970"),
  ],
  run: async (given, session) => {
    await ensureFenced(await failureOf(given, session), session);
    return { exit: Exit.ok };
  },
});
