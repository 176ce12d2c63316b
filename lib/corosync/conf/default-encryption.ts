/**
 * The exception to the default of `secauth` in a file of corosync 1 or 2. A node that began to encrypt at its restart would form a ring of
 * its own, and no node can know that all the others have stopped. So a host whose ring last ran in clear text keeps that until the file
 * says otherwise. Only the host's own disk decides (last-encryption.ts), never a datagram.
 */
import type { CorosyncConfig } from "./config.ts";
import { valuesAt } from "./edit.ts";

export const CLEAR_TEXT_STEP =
  "Without secauth, this corosync.conf means encryption. This host stays without it only because its ring last ran so, and a new host would not join. To keep the ring as it is, add secauth: off on all nodes, which needs no restart";

/** Returns the configuration for a host whose ring runs in clear text. */
export function keptInClearText(config: CorosyncConfig): CorosyncConfig {
  if (config.totem.encryption.byDefault === undefined) return config;
  const encryption = {
    cipher: "none",
    hash: "none",
    keyFile: undefined,
    byDefault: "kept-off",
  } as const;
  return { ...config, totem: { ...config.totem, encryption } };
}

/** Returns a warning if a file that says nothing about encryption does something that its owner may not expect. */
export function encryptionNote(
  { totem, children }: CorosyncConfig,
  hasKey: boolean,
): string | undefined {
  const { encryption, secauth, crypto_hash, keyfile } = totem;
  if (encryption.byDefault === "kept-off") {
    return `the ring is not encrypted. ${CLEAR_TEXT_STEP}. To encrypt it, stop all nodes, give them the same key, and add secauth: on`;
  }
  if (encryption.byDefault === "on" && !hasKey) {
    return "totem.secauth is not set, which means on in a file of corosync 1 or 2";
  }
  const namesKnet = valuesAt(children, ["totem", "transport"]).includes("knet");
  const isOpen = secauth === undefined && crypto_hash === undefined && encryption.hash === "none";
  // corosync 2 could run this file too, and would encrypt.
  return isOpen && hasKey && !namesKnet
    ? `the ring is not encrypted, although ${keyfile} exists: totem.secauth is not set, which means off in a file that corosync 3 can run. Set secauth: off, or stop all nodes and set secauth: on`
    : undefined;
}

/**
 * Returns why a node that starts with this configuration would not understand the running ring, and what to do; undefined if both
 * use a key, or neither does.
 */
export function splitAtRestart({ totem }: CorosyncConfig, usesKey: boolean): string | undefined {
  if (usesKey === (totem.encryption.hash !== "none")) return undefined;
  const [now, next, value] = usesKey ? ["with", "without", "on"] : ["without", "with", "off"];
  const isOverruled = totem.crypto_hash !== undefined || totem.crypto_cipher !== undefined;
  const more = isOverruled ? ", and make crypto_cipher and crypto_hash agree" : "";
  const change = totem.transport === "knet" ? "reload the file" : "stop all nodes";
  return `The ring runs ${now} encryption, but corosync would start ${next} it. First set secauth: ${value} in corosync.conf${more}. To change the encryption instead, ${change}`;
}
