/**
 * Makes certificates for the quorum device with openssl: an authority, the server's own, and one for each cluster, which all of its
 * nodes share. Existing ones are kept, so that clusters that already use them go on.
 */

import { dirname } from "node:path";
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import type { Session } from "../../../cli/tool.ts";
import { makeFolder } from "../../../runtime/disk.ts";
import {
  AUTHORITY,
  type CertificatePaths,
  certificateProgram,
  NssDatabase,
  withPrivateFolder,
} from "../../../runtime/nss-database.ts";
import { SERVER_NAME } from "../certificate-paths.ts";

/** Nobody renews them, and both ends accept expired ones anyway. */
const DAYS = "36500";
const KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", "-"];

function openssl(session: Session, args: readonly string[], stdin = ""): Promise<string> {
  return certificateProgram(session, ["openssl", ...args], stdin);
}

/** Returns a key and a certificate that the authority has signed, followed by the authority's certificate. */
async function sign(session: Session, authority: string, name: string): Promise<string> {
  const subject = `/CN=${name.replaceAll(/[\\/+=]/g, "\\$&")}`;
  const request = await openssl(session, ["req", "-new", ...KEY, "-out", "-", "-subj", subject]);
  const signing = ["-CA", authority, "-CAkey", authority, "-set_serial", `0x${randomSerial()}`];
  const args = ["x509", "-req", "-sha256", "-days", DAYS, ...signing];
  const certificate = await openssl(session, args, request);
  const key = request.slice(0, request.indexOf("-----BEGIN CERTIFICATE REQUEST"));
  // Only the authority's certificate goes to the nodes, never its key.
  return `${key}${certificate}${await openssl(session, ["x509", "-in", authority])}`;
}

function randomSerial(): string {
  return Buffer.from(crypto.getRandomValues(new Uint8Array(8))).toString("hex");
}

/**
 * Returns the certificate for a cluster. Makes the authority and the server's certificate first, if there are none.
 * @throws CrmError if openssl fails or a file cannot be written
 */
export async function makeCertificate(
  session: Session,
  { file: serverFile, database: folder }: CertificatePaths,
  cluster: string,
): Promise<string> {
  const database = new NssDatabase(session, folder);
  // A new authority would shut out the clusters that use the one in the database.
  if (!session.exists(serverFile) && database.exists()) {
    return withPrivateFolder(async (folder) => {
      const copy = `${folder}/authority.pem`;
      await session.writeFile(copy, await database.readPem(AUTHORITY), 0o600);
      return sign(session, copy, cluster);
    });
  }
  const authority = `${dirname(serverFile)}/authority.pem`;
  makeFolder(dirname(serverFile));
  if (!session.exists(authority)) {
    if (session.exists(serverFile)) {
      throw new CrmError(
        `${serverFile} was made elsewhere, so its authority must also make those of the clusters`,
        Exit.error,
      );
    }
    const args = ["req", "-x509", ...KEY, "-out", "-", "-days", DAYS, "-subj", "/CN=QNet CA"];
    await session.writeFile(authority, await openssl(session, args), 0o600);
  }
  if (!session.exists(serverFile)) {
    await session.writeFile(serverFile, await sign(session, authority, SERVER_NAME), 0o600);
  }
  return sign(session, authority, cluster);
}
