/**
 * How the nodes of a cluster and its remote nodes recognize each other: by a key, which is any file that is the same on all of them, or by
 * certificates.
 */
import { isRejection } from "../base/error.ts";
import { limits } from "../base/limits.ts";
import { readWhole } from "./disk.ts";
import type { TlsOptions } from "./ffi/gnutls.ts";
import type { Variables } from "./service-settings.ts";

const DEFAULT_PATH = "/etc/pacemaker/authkey";
const NEEDED_FILES = ["PCMK_ca_file", "PCMK_cert_file", "PCMK_key_file"] as const;
const REVOKED_FILE = "PCMK_crl_file";

export type RemoteCredentials = Pick<TlsOptions, "proof" | "priorities">;

/** Returns where the key is. */
export function remoteKeyPath(env: Variables): string {
  return env["PCMK_authkey_location"] || DEFAULT_PATH;
}

function readFile(path: string, advice: string): Uint8Array | string {
  const data = readWhole(path, limits.remoteKeyBytes);
  if (isRejection(data)) return data.text;
  if (data === undefined) return `${path} is missing. ${advice}`;
  return data.length > 0 ? data : `${path} is empty. ${advice}`;
}

/** Whoever has asked for certificates does not trust the key, so nothing falls back to it. */
function readCertificates(env: Variables, given: string): RemoteCredentials["proof"] | string {
  const read = (name: string): Uint8Array | string => {
    const path = env[name];
    if (path) return readFile(path, `${name} names it`);
    return `${given} is set, but ${name} is not. Certificates need ${NEEDED_FILES.join(", ")}`;
  };
  const authorities = read("PCMK_ca_file");
  if (typeof authorities === "string") return authorities;
  const own = read("PCMK_cert_file");
  if (typeof own === "string") return own;
  const privateKey = read("PCMK_key_file");
  if (typeof privateKey === "string") return privateKey;
  const revoked = env[REVOKED_FILE] ? read(REVOKED_FILE) : undefined;
  return typeof revoked === "string" ? revoked : { authorities, own, privateKey, revoked };
}

/** Reads the certificates if any of their variables is set, otherwise the key. Returns an error for people if something is missing. */
export function readRemoteCredentials(env: Variables): RemoteCredentials | string {
  const given = [...NEEDED_FILES, REVOKED_FILE].find((name) => env[name]);
  const advice = "All nodes of the cluster and its remote nodes need the same file";
  const proof =
    given === undefined ? readFile(remoteKeyPath(env), advice) : readCertificates(env, given);
  if (typeof proof === "string") return proof;
  return { proof, priorities: env["PCMK_tls_priorities"] || undefined };
}
