/** The steps of corosync-qdevice-net-certutil. Each returns the lines that it prints. */
import { table } from "../../base/table.ts";
import type { ParsedOptions, Session } from "../../cli/tool.ts";
import {
  requestCertificate,
  takeCertificate,
  trustAuthority,
} from "../client/system/node-database.ts";
import { NODE_CERTIFICATES } from "../server/certificate-paths.ts";
import {
  certificateArgument,
  clusterArgument,
  existingDatabase,
  newDatabase,
} from "./arguments.ts";
import { certifyOverSsh } from "./over-ssh.ts";

const folder = NODE_CERTIFICATES.database;

export const nodeActions = table<
  (options: ParsedOptions, session: Session) => Promise<readonly string[]>
>({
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
