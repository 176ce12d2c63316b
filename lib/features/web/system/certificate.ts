/** The page's certificate: the administrator's own, or one that is made at the first start. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import type { Session } from "../../../cli/tool.ts";
import type { WebIdentity } from "../messages.ts";
import { readSettings, settingsPath, writeSettings } from "./settings-folder.ts";

/** The administrator's own files. */
export interface CertificateFiles {
  readonly certificate: string;
  readonly key: string;
}

/** Nobody renews it, and browsers ask whether to trust it anyway. */
const DAYS = 3650;
const MAKE_MS = 30_000;
/** What a session returns for a program that does not exist. */
const EXIT_NOT_FOUND = 127;

/** Makes a key and a certificate for it. @throws CrmError if that is not possible */
async function makeIdentity(session: Session): Promise<WebIdentity> {
  const host = /^[\w.-]{1,64}$/.test(session.hostName) ? session.hostName : "localhost";
  const { exit, stdout, stderr } = await session.runProgram(
    [
      "openssl",
      "req",
      "-x509",
      "-newkey",
      "ec",
      "-pkeyopt",
      "ec_paramgen_curve:prime256v1",
      "-nodes",
      "-keyout",
      "-",
      "-out",
      "-",
      "-days",
      String(DAYS),
      "-subj",
      `/CN=${host}`,
      "-addext",
      `subjectAltName=DNS:${host},DNS:localhost,IP:127.0.0.1`,
    ],
    { timeoutMs: MAKE_MS },
  );
  const key = /-----BEGIN PRIVATE KEY-----[^-]+-----END PRIVATE KEY-----\n/.exec(stdout)?.[0];
  const cert = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n/.exec(stdout)?.[0];
  if (exit === 0 && key !== undefined && cert !== undefined) return { key, cert };
  const why =
    exit === EXIT_NOT_FOUND
      ? "openssl is not installed"
      : `openssl ended with ${exit}: ${stderr.trim()}`;
  throw new CrmError(
    `no certificate could be made, because ${why}. Install openssl, or use your own files with --certificate and --key`,
    Exit.notInstalled,
  );
}

/** Returns a certificate and its key, if they belong together. @throws CrmError */
function checked({ certificate, key }: CertificateFiles): WebIdentity {
  const [cert, keyText] = [certificate, key].map((path) => {
    const text = readSettings(path);
    if (text === undefined) throw new CrmError(`${path} does not exist`, Exit.noInput);
    return text;
  });
  const identity = { cert: cert ?? "", key: keyText ?? "" };
  let doMatch = false;
  try {
    doMatch = new X509Certificate(identity.cert).checkPrivateKey(createPrivateKey(identity.key));
  } catch {
    const text = `${certificate} and ${key} must contain a certificate and its key, as PEM and without a password`;
    throw new CrmError(text, Exit.dataError);
  }
  if (doMatch) return identity;
  throw new CrmError(`${key} is not the key of ${certificate}`, Exit.dataError);
}

/** Returns the certificate in these files, or our own, which is made if there is none. @throws CrmError */
export async function loadIdentity(
  session: Session,
  files: CertificateFiles | undefined,
): Promise<WebIdentity> {
  if (files !== undefined) return checked(files);
  const own = {
    certificate: settingsPath("web-certificate.pem"),
    key: settingsPath("web-key.pem"),
  };
  if (readSettings(own.key) === undefined || readSettings(own.certificate) === undefined) {
    const made = await makeIdentity(session);
    writeSettings(own.key, made.key);
    writeSettings(own.certificate, made.cert);
  }
  return checked(own);
}

/** Returns what browsers show of a certificate, to compare. */
export function fingerprint({ cert }: WebIdentity): string {
  return new X509Certificate(cert).fingerprint256;
}
