/** corosync-qdevice-net-certutil: gets a node the certificate with which its cluster uses a quorum device. pcs and crmsh call it. */
import { table } from "../../lib/base/table.ts";
import { helpText } from "../../lib/cli/help.ts";
import { defineTool, type ParsedOptions, type Session, type Tool } from "../../lib/cli/tool.ts";
import {
  requestCertificate,
  takeCertificate,
  trustAuthority,
} from "../../lib/qdevice/client/system/node-database.ts";
import {
  actionResult,
  certificateArgument,
  clusterArgument,
  existingDatabase,
  newDatabase,
} from "../../lib/qdevice/command/arguments.ts";
import { certifyOverSsh } from "../../lib/qdevice/command/over-ssh.ts";
import {
  AUTHORITY_FILE,
  clusterFile,
  KEY_FILE,
  NODE_CERTIFICATES,
  REQUEST_FILE,
} from "../../lib/qdevice/server/certificate-paths.ts";
import { lastAction } from "../../lib/tools/corosync/services.ts";

const NAME = "corosync-qdevice-net-certutil";
const { database: folder } = NODE_CERTIFICATES;

const actions = table<(options: ParsedOptions, session: Session) => Promise<readonly string[]>>({
  init: async (options, session) => {
    const authority = certificateArgument(options, session);
    const old = await trustAuthority(newDatabase(session, folder), authority);
    const moved = old === undefined ? [] : [`The former certificate is now ${old}`];
    return [`Creating ${folder}`, "Importing CA", ...moved];
  },
  request: async (options, session) => {
    const cluster = clusterArgument(options);
    const path = await requestCertificate(existingDatabase(session, folder), cluster);
    return ["Creating new certificate request", `Certificate request stored in ${path}`];
  },
  signed: async (options, session) => {
    const certificate = certificateArgument(options, session);
    const path = await takeCertificate(existingDatabase(session, folder), certificate);
    return ["Importing signed cluster certificate", `Certificate stored in ${path}`];
  },
  shared: async (options, session) => {
    const file = certificateArgument(options, session);
    await existingDatabase(session, folder).pk12util(["-i", file]);
    return ["Importing cluster certificate and key"];
  },
  quick: (options, session) =>
    certifyOverSsh(session, clusterArgument(options), options.positionals),
});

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
  files: [[folder, "The NSS database, the request, and the certificate for the other nodes."]],
  options: [
    {
      key: "init",
      short: ["i"],
      kind: "flag",
      help: "Make the database, which trusts the authority in FILE",
    },
    {
      key: "request",
      short: ["r"],
      kind: "flag",
      help: "Make a key, and a request for the server to sign",
    },
    {
      key: "signed",
      short: ["M"],
      kind: "flag",
      help: "Take the signed certificate, and write it with its key for the other nodes",
    },
    {
      key: "shared",
      short: ["m"],
      kind: "flag",
      help: "Take the certificate and key that -M has written",
    },
    {
      key: "quick",
      short: ["Q"],
      kind: "flag",
      help: "Do all steps on the server and the nodes, over ssh",
    },
    {
      key: "certificate",
      short: ["c"],
      kind: "value",
      value: "FILE",
      help: "The file for -i, -M or -m",
    },
    {
      key: "cluster",
      short: ["n"],
      kind: "value",
      value: "CLUSTER",
      help: "The cluster's name, as in totem.cluster_name",
    },
    { key: "help", short: ["h"], long: ["help"], kind: "flag", help: "Show this help and exit" },
  ],
  run: async (options, session) => {
    const action = actions[lastAction(options, Object.keys(actions))?.key ?? ""];
    if (action === undefined) return { exit: 0, out: helpText(tool) };
    return actionResult(() => action(options, session));
  },
});

export default tool;
