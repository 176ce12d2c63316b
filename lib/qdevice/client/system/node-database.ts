/** The steps by which the NSS database of a node gets the authority and the cluster's certificate. */

import { existsSync, renameSync } from "node:fs";
import { AUTHORITY, type NssDatabase, subjectOf } from "../../../runtime/nss-database.ts";
import { KEY_FILE, NODE_CERTIFICATES, REQUEST_FILE } from "../../server/certificate-paths.ts";

const { file: pemFile, nickname } = NODE_CERTIFICATES;

/** Makes the database. Returns the new name of a PEM file that would otherwise be used instead of it. */
export async function trustAuthority(
  database: NssDatabase,
  certificate: string,
): Promise<string | undefined> {
  await database.create(async () => {
    await database.certutil(["-A", "-n", AUTHORITY, "-t", "CT,c,c", "-i", certificate]);
  });
  await database.share(true);
  if (!existsSync(pemFile)) return undefined;
  renameSync(pemFile, `${pemFile}.old`);
  return `${pemFile}.old`;
}

/** Makes a key, and returns the path of the request for its certificate. */
export function requestCertificate(database: NssDatabase, cluster: string): Promise<string> {
  return database.makeFile(REQUEST_FILE, 0o640, (path) =>
    database.withNewKey(["-R", "-s", subjectOf(cluster), "-o", path]),
  );
}

/** Takes the answer to the request. Returns the path of the file for the other nodes. */
export async function takeCertificate(database: NssDatabase, certificate: string): Promise<string> {
  await database.certutil(["-A", "-n", nickname, "-t", ",,", "-i", certificate]);
  return database.makeFile(KEY_FILE, 0o600, (path) =>
    database.pk12util(["-o", path, "-n", nickname]),
  );
}
