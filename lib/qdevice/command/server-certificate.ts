/** The steps of corosync-qnetd-certutil. Each returns the lines that it prints. */
import { CrmError } from "../../base/error.ts";
import type { ParsedOptions, Session } from "../../cli/tool.ts";
import { SERVER_CERTIFICATES } from "../server/certificate-paths.ts";
import { makeAuthority, signRequest } from "../server/system/authority.ts";
import {
  certificateArgument,
  clusterArgument,
  EXIT_FAILED,
  existingDatabase,
  newDatabase,
} from "./arguments.ts";

const pemFile = SERVER_CERTIFICATES.file;
const folder = SERVER_CERTIFICATES.database;

export async function initialize(
  options: ParsedOptions,
  session: Session,
): Promise<readonly string[]> {
  const database = newDatabase(session, folder);
  if (session.exists(pemFile)) {
    const text = `corosync-qnetd uses ${pemFile}, and would not read a new database. Delete that file if no cluster needs it any more`;
    throw new CrmError(text, EXIT_FAILED);
  }
  const path = await makeAuthority(database, !options.flag("read-only"));
  return [`Creating ${folder}`, "Creating new CA", `QNetd CA certificate is exported as ${path}`];
}

export async function sign(options: ParsedOptions, session: Session): Promise<readonly string[]> {
  const request = certificateArgument(options, session);
  const cluster = clusterArgument(options);
  const path = await signRequest(existingDatabase(session, folder), request, cluster);
  return ["Signing cluster certificate", `Certificate stored in ${path}`];
}
