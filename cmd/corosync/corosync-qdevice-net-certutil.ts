/** corosync-qdevice-net-certutil: gets a node the certificate with which its cluster uses a quorum device. pcs and crmsh call it. */

import { helpText } from "../../lib/cli/help.ts";
import { flag, letter } from "../../lib/cli/option-makers.ts";
import { lastAction } from "../../lib/cli/options.ts";
import { defineTool, type Tool } from "../../lib/cli/tool.ts";
import { actionResult } from "../../lib/qdevice/command/arguments.ts";
import { nodeActions } from "../../lib/qdevice/command/node-certificate.ts";
import {
  AUTHORITY_FILE,
  clusterFile,
  KEY_FILE,
  NODE_CERTIFICATES,
  REQUEST_FILE,
} from "../../lib/qdevice/server/certificate-paths.ts";

const NAME = "corosync-qdevice-net-certutil";
const tool: Tool = defineTool({
  name: NAME,
  summary: "Get the certificate with which a cluster uses its quorum device",
  parsing: "getopt",
  usage: "-i|-M|-m -c FILE | -r -n CLUSTER | -Q -n CLUSTER SERVER NODE...",
  description: `pcs runs this when it adds a quorum device. Each step says where its result is; copy that to the host of the next one:
    server:       corosync-qnetd-certutil -i
    all nodes:    ${NAME} -i -c ${AUTHORITY_FILE}
    first node:   ${NAME} -r -n web
    server:       corosync-qnetd-certutil -s -n web -c ${REQUEST_FILE}
    first node:   ${NAME} -M -c ${clusterFile("web")}
    other nodes:  ${NAME} -m -c ${KEY_FILE}`,
  examples: [
    [
      `${NAME} -Q -n web arbiter node1 node2`,
      "Do all steps over ssh, as root; it needs keys or an agent, and asks for no password",
    ],
  ],
  files: [
    [
      NODE_CERTIFICATES.database,
      "The NSS database, the request, and the certificate for the other nodes.",
    ],
  ],
  options: [
    letter("init", "i", "Make the database, which trusts the authority in FILE"),
    letter("request", "r", "Make a key, and a request for the server to sign"),
    letter(
      "signed",
      "M",
      "Take the signed certificate, and write it with its key for the other nodes",
    ),
    letter("shared", "m", "Take the certificate and key that -M has written"),
    letter("quick", "Q", "Do all steps on the server and the nodes, over ssh"),
    letter("certificate", "c", "The file for -i, -M or -m", "FILE"),
    letter("cluster", "n", "The cluster's name, as in totem.cluster_name", "CLUSTER"),
    flag("help", "h", "Show this help and exit"),
  ],
  run: async (options, session) => {
    const action = nodeActions[lastAction(options, Object.keys(nodeActions))?.key ?? ""];
    if (action === undefined) return { exit: 0, out: helpText(tool) };
    return actionResult(() => action(options, session));
  },
});

export default tool;
