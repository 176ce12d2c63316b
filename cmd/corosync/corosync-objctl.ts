/** The options and help of corosync-objctl. */
import { flag, letter } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { runObjctl } from "../../lib/tools/corosync/objctl.ts";

export default defineTool({
  name: "corosync-objctl",
  summary: "List corosync's configuration map, with the keys of corosync 1",
  parsing: "getopt",
  usage: "[-a] [-b] [PREFIX ...]",
  description: "It only reads. To change or watch keys, use corosync-cmapctl.",
  examples: [["corosync-objctl | grep members", "Show the members of the ring"]],
  options: [
    letter("all", "a", "Show all keys, which is the default"),
    letter("binary", "b", "Show binary values"),
    flag("help", "h", "Show this help and exit"),
  ],
  run: runObjctl,
});
