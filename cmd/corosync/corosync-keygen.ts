/** The options and help of corosync-keygen. */

import { flag } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import {
  DEFAULT_BYTES,
  DEFAULT_FILE,
  DEFAULT_SOURCE,
  generateKey,
  MAXIMUM_BYTES,
  MINIMUM_BYTES,
} from "../../lib/tools/corosync/keygen.ts";

export default defineTool({
  name: "corosync-keygen",
  summary: "Generate corosync's authentication key",
  parsing: "getopt",
  misuseOutput: "Error parsing command line options.\n",
  usage: "[-k FILE] [-s BYTES] [-r DEVICE] [-l]",
  examples: [["corosync-keygen", "Create the key, which all nodes need"]],
  files: [["/etc/corosync/authkey", "The key. Only root can read it."]],
  options: [
    {
      key: "file",
      short: ["k"],
      long: ["key-file"],
      kind: "value",
      value: "FILE",
      help: `Write the key to FILE instead of ${DEFAULT_FILE}`,
    },
    {
      key: "source",
      short: ["r"],
      long: ["random-file"],
      kind: "value",
      value: "DEVICE",
      help: `Source of random data (default: ${DEFAULT_SOURCE})`,
    },
    {
      key: "less-secure",
      short: ["l"],
      long: ["less-secure"],
      kind: "flag",
      help: "Accepted for compatibility: the source never blocks",
    },
    {
      key: "size",
      short: ["s"],
      long: ["size"],
      kind: "value",
      value: "BYTES",
      help: `Length of the key: ${MINIMUM_BYTES} to ${MAXIMUM_BYTES} bytes (default: ${DEFAULT_BYTES})`,
    },
    flag("help", "h", "Show this help and exit"),
  ],
  run: generateKey,
});
