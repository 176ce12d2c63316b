/** The options and help of corosync-cpgtool. */
import { flag, letter } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { showGroups } from "../../lib/tools/corosync/cpg.ts";

export default defineTool({
  name: "corosync-cpgtool",
  summary: "Show process groups and their members",
  parsing: "getopt",
  usage: "[-d DELIMITER] [-e] [-n]",
  options: [
    letter("delimiter", "d", "Print plain columns, separated by TEXT", "TEXT"),
    letter("raw", "e", "Do not escape unprintable characters in names"),
    letter("names", "n", "Show only the names of the groups"),
    flag("help", "h", "Show this help and exit"),
  ],
  run: (options, session) =>
    showGroups(session, options.flag("raw"), options.flag("names"), options.value("delimiter")),
});
