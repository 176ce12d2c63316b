/**
 * The certificates of the quorum device: one PEM file with a certificate, its key, and the certificate of the authority that
 * signed both ends. Without that file, the same comes from the originals' NSS database.
 */

import { createPrivateKey, X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContext, type TLSSocket } from "node:tls";
import { CrmError, messageOf } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { inputs } from "../../base/input-kinds.ts";
import type { Session } from "../../cli/tool.ts";
import { readTextFile } from "../../runtime/disk.ts";
import { type CertificatePaths, NssDatabase } from "../../runtime/nss-database.ts";

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]+-----END [A-Z ]*PRIVATE KEY-----/;

/** Returns undefined unless the text has what is needed. */
function contextOf(pem: string, needsOwn: boolean): SecureContext | undefined {
  const key = PRIVATE_KEY.exec(pem)?.[0];
  const certificates = [...new Set(pem.match(CERTIFICATE))];
  const own = key === undefined ? undefined : certificates.find((one) => isPair(one, key));
  const ca = certificates.filter((one) => one !== own);
  if (ca.length === 0) return undefined;
  if (key !== undefined && own !== undefined) return createSecureContext({ key, cert: own, ca });
  return needsOwn ? undefined : createSecureContext({ ca });
}

/**
 * Returns what TLS needs, from the file or else from the database; undefined if neither has it.
 * @param needsOwn a node's database may have only the authority, for a server that asks for no certificate
 * @param warn hears why a database is not used. It may be a leftover of the originals, so it does not keep the daemon from starting.
 * @throws CrmError if the file has not what is needed
 */
export async function readIdentity(
  session: Session,
  paths: CertificatePaths,
  needsOwn: boolean,
  warn: (text: string) => void,
): Promise<SecureContext | undefined> {
  const text = readTextFile(paths.file, inputs.value);
  if (text !== undefined) {
    const context = contextOf(text, true);
    if (context !== undefined) return context;
    const needed =
      "a certificate, its key without a password, and the certificate of the authority";
    throw new CrmError(`${paths.file} must contain ${needed}, as PEM`, Exit.dataError);
  }
  const database = new NssDatabase(session, paths.database);
  let why = `it lacks the authority, or "${paths.nickname}" with its key`;
  try {
    if (!database.exists()) return undefined;
    const context = contextOf(await database.readPem(paths.nickname), needsOwn);
    if (context !== undefined) return context;
  } catch (error) {
    why = messageOf(error);
  }
  warn(`The certificates in ${paths.database} cannot be used: ${why}`);
  return undefined;
}

function isPair(certificate: string, key: string): boolean {
  try {
    return new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}

/** Returns the common name of the peer's certificate; undefined if it has none that our authority signed. */
export function peerName(socket: TLSSocket): string | undefined {
  // An expired certificate still proves who it is, and a cluster must not stop because a date has passed.
  const isKnown = socket.authorized || String(socket.authorizationError) === "CERT_HAS_EXPIRED";
  const name = isKnown ? socket.getPeerCertificate().subject?.CN : undefined;
  return Array.isArray(name) ? name[0] : name;
}
