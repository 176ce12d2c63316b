/** corosync-qnetd-certutil: makes the authority of a quorum device, and signs the certificates of clusters. pcs and crmsh call it. */

import { helpText } from "../../lib/cli/help.ts";
import { flag, letter } from "../../lib/cli/option-makers.ts";
import { lastAction } from "../../lib/cli/options.ts";
import { defineTool, type Tool } from "../../lib/cli/tool.ts";
import { actionResult } from "../../lib/qdevice/command/arguments.ts";
import { initialize, sign } from "../../lib/qdevice/command/server-certificate.ts";
import { SERVER_CERTIFICATES } from "../../lib/qdevice/server/certificate-paths.ts";

const tool: Tool = defineTool({
  name: "corosync-qnetd-certutil",
  summary: "Make the certificates of a quorum device's server, and sign those of clusters",
  parsing: "getopt",
  usage: "-i [-G] | -s -c FILE -n CLUSTER",
  description:
    "pcs runs this when it sets up a quorum device. corosync-qdevice-net-certutil(8) lists all steps. Both need certutil and pk12util of NSS.",
  examples: [["corosync-qnetd-certutil -i", "Make the authority and the server's certificate"]],
  files: [
    [
      SERVER_CERTIFICATES.database,
      "The NSS database, the authority's certificate, and those that it has signed.",
    ],
  ],
  options: [
    letter("init", "i", "Make the database, with an authority and the server's certificate"),
    letter("sign", "s", "Sign the request of a cluster"),
    letter("certificate", "c", "With -s: the request", "FILE"),
    letter("cluster", "n", "With -s: the cluster's name", "CLUSTER"),
    letter("read-only", "G", "With -i: the group can only read the files"),
    flag("help", "h", "Show this help and exit"),
  ],
  run: async (options, session) => {
    const action = lastAction(options, ["init", "sign"])?.key;
    if (action === undefined) return { exit: 0, out: helpText(tool) };
    return actionResult(() => (action === "init" ? initialize : sign)(options, session));
  },
});

export default tool;
