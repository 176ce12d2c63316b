/** corosync-qnetd-certutil: makes the authority of a quorum device, and signs the certificates of clusters. pcs and crmsh call it. */
import { CrmError } from "../../lib/base/error.ts";
import { helpText } from "../../lib/cli/help.ts";
import { defineTool, type ParsedOptions, type Session, type Tool } from "../../lib/cli/tool.ts";
import {
  actionResult,
  certificateArgument,
  clusterArgument,
  EXIT_FAILED,
  existingDatabase,
  newDatabase,
} from "../../lib/qdevice/command/arguments.ts";
import { SERVER_CERTIFICATES } from "../../lib/qdevice/server/certificate-paths.ts";
import { makeAuthority, signRequest } from "../../lib/qdevice/server/system/authority.ts";
import { lastAction } from "../../lib/tools/corosync/services.ts";

const { file: pemFile, database: folder } = SERVER_CERTIFICATES;

async function initialize(options: ParsedOptions, session: Session): Promise<readonly string[]> {
  const database = newDatabase(session, folder);
  if (session.exists(pemFile)) {
    const text = `corosync-qnetd uses ${pemFile}, and would not read a new database. Delete that file if no cluster needs it any more`;
    throw new CrmError(text, EXIT_FAILED);
  }
  const path = await makeAuthority(database, !options.flag("read-only"));
  return [`Creating ${folder}`, "Creating new CA", `QNetd CA certificate is exported as ${path}`];
}

async function sign(options: ParsedOptions, session: Session): Promise<readonly string[]> {
  const request = certificateArgument(options, session);
  const cluster = clusterArgument(options);
  const path = await signRequest(existingDatabase(session, folder), request, cluster);
  return ["Signing cluster certificate", `Certificate stored in ${path}`];
}

const tool: Tool = defineTool({
  name: "corosync-qnetd-certutil",
  summary: "Make the certificates of a quorum device's server, and sign those of clusters",
  parsing: "getopt",
  usage: "-i [-G] | -s -c FILE -n CLUSTER",
  description:
    "pcs runs this when it sets up a quorum device. corosync-qdevice-net-certutil(8) lists all steps. Both need certutil and pk12util of NSS.",
  examples: [["corosync-qnetd-certutil -i", "Make the authority and the server's certificate"]],
  files: [[folder, "The NSS database, the authority's certificate, and those that it has signed."]],
  options: [
    {
      key: "init",
      short: ["i"],
      kind: "flag",
      help: "Make the database, with an authority and the server's certificate",
    },
    { key: "sign", short: ["s"], kind: "flag", help: "Sign the request of a cluster" },
    {
      key: "certificate",
      short: ["c"],
      kind: "value",
      value: "FILE",
      help: "With -s: the request",
    },
    {
      key: "cluster",
      short: ["n"],
      kind: "value",
      value: "CLUSTER",
      help: "With -s: the cluster's name",
    },
    {
      key: "read-only",
      short: ["G"],
      kind: "flag",
      help: "With -i: the group can only read the files",
    },
    { key: "help", short: ["h"], long: ["help"], kind: "flag", help: "Show this help and exit" },
  ],
  run: async (options, session) => {
    const action = lastAction(options, ["init", "sign"])?.key;
    if (action === undefined) return { exit: 0, out: helpText(tool) };
    return actionResult(() => (action === "init" ? initialize : sign)(options, session));
  },
});

export default tool;
