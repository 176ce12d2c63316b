/** The options and help of corosync-cmapctl. */
import { flag, letter } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { runCmapctl } from "../../lib/tools/corosync/cmap.ts";

export default defineTool({
  name: "corosync-cmapctl",
  summary: "Read and change corosync's configuration map",
  parsing: "getopt",
  usage:
    "[-b] [-q] [-m MAP] [PREFIX ...] | {-g|-d|-D|-t|-T} KEY ... | -s KEY TYPE VALUE | -p FILE | -C WHAT",
  description:
    "TYPE is i8, u8, i16, u16, i32, u32, i64, u64, flt, dbl, str or bin. For bin, VALUE is a file, or - for stdin.",
  examples: [
    ["corosync-cmapctl totem", "Show all settings of the ring"],
    ["corosync-cmapctl -m stats", "Show statistics"],
  ],
  options: [
    letter("binary", "b", "Show binary values"),
    letter("map", "m", "Map to use: icmap (default) or stats", "MAP"),
    letter("set", "s", "Set a key"),
    letter("delete", "d", "Delete keys"),
    letter("delete-prefix", "D", "Delete all keys with a prefix"),
    letter("get", "g", "Show only these keys"),
    letter("quiet", "q", "Show values without their keys"),
    letter("track", "t", "Watch keys for changes"),
    letter("track-prefix", "T", "Watch all keys with a prefix"),
    letter("file", "p", "Load settings from FILE", "FILE"),
    letter("clear", "C", "Reset statistics: knet, ipc, totem, schedmiss or all", "WHAT"),
    flag("help", "h", "Show this help and exit"),
  ],
  run: runCmapctl,
});
