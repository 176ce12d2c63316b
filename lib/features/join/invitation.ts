/**
 * What a new host and a member of the cluster say to each other before the host has the key of the ring: the invitation's token, and
 * messages, as JSON over a connection that the token protects (lib/runtime/tls-channel.ts).
 */
import * as v from "valibot";
import { formatOfJson, whyNewer } from "../../base/formats.ts";
import { type Checked, integer, parseJson, tableOf, texts } from "../../base/json.ts";

/** Crockford's alphabet: letters and digits that people do not confuse. */
const ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const BITS = 5;
export const TOKEN_BYTES = 10;
const GROUP = /.{4}(?=.)/g;

/** Returns the token as people type it, for example "K7QW-M3XZ-2PRT-9HDV". */
export function tokenText(token: Uint8Array): string {
  const bits = [...token].map((byte) => byte.toString(2).padStart(8, "0")).join("");
  const letters = bits.match(/.{5}/g)?.map((five) => ALPHABET[Number.parseInt(five, 2)]) ?? [];
  return letters.join("").replace(GROUP, "$&-");
}

/** Reads a token, also in small letters, without dashes, or with O for 0 and I or L for 1. Undefined if it cannot be one. */
export function readToken(text: string): Uint8Array | undefined {
  const typed = text.toUpperCase().replace(/[\s-]/g, "").replace(/O/g, "0").replace(/[IL]/g, "1");
  const numbers = [...typed].map((letter) => ALPHABET.indexOf(letter));
  if (numbers.includes(-1) || numbers.length * BITS !== TOKEN_BYTES * 8) return undefined;
  const bits = numbers.map((number) => number.toString(2).padStart(BITS, "0")).join("");
  return Uint8Array.from(bits.match(/.{8}/g) ?? [], (byte) => Number.parseInt(byte, 2));
}

const text = v.string();
const maybeFlag = v.exactOptional(v.boolean());

/** An address of a host, with the mask of its network. */
const hostNetwork = v.object({ address: text, netmask: text });

/** The new host introduces itself. */
const joinRequest = v.object({
  name: text,
  /** The addresses that it can use for the ring. */
  networks: v.array(hostNetwork),
  /** If the administrator has chosen the addresses, one for each link. */
  chosen: v.exactOptional(texts),
  /** The administrator accepts all risks but a second copy of a service. */
  force: maybeFlag,
  /** Two nodes with only watchdogs get a warning, as in crmsh, instead of a refusal. */
  expectsMore: maybeFlag,
  /** Its version, and the protocol levels that it speaks. */
  program: v.object({ version: text, lowest: integer, highest: integer }),
});

/** Variables by name, as in /etc/default. */
const serviceSettings = tableOf(text, v.pipe(text, v.regex(/^SBD_\w+$/)));

/** What a node needs outside corosync.conf and the CIB. A part is missing if the member has none. */
const hostSettings = v.object({
  /** The settings of sbd, and for each of its disks the line of the header that identifies it. */
  sbd: v.exactOptional(v.object({ variables: serviceSettings, disks: texts })),
  /** The settings with which the manager feeds a watchdog. */
  watchdog: v.exactOptional(serviceSettings),
  /** The key of remote nodes, in base64. */
  remoteKey: v.exactOptional(text),
  /** The certificate for the quorum device, in base64. */
  deviceCertificate: v.exactOptional(text),
});

/** A parameter that is kept out of the configuration. */
const sharedSecret = v.object({ resource: text, parameter: text, value: text });

/** What the new host needs. */
const joinGrant = v.object({
  configuration: text,
  /** The key of the ring, in base64. */
  key: text,
  secrets: v.array(sharedSecret),
  settings: v.exactOptional(hostSettings),
  /** Risks that were accepted, as text for the terminal. */
  warnings: v.exactOptional(text),
});

const invitationMessage = v.variant("kind", [
  v.object({ kind: v.literal("request"), request: joinRequest }),
  v.object({ kind: v.literal("grant"), grant: joinGrant }),
  // The new host can use the grant.
  v.object({ kind: v.literal("ready") }),
  // All members know the new host, which can start now.
  v.object({ kind: v.literal("admitted") }),
  v.object({ kind: v.literal("refused"), reason: text }),
]);

export type HostNetwork = Checked<typeof hostNetwork>;
export type JoinRequest = Checked<typeof joinRequest>;
export type ServiceSettings = Checked<typeof serviceSettings>;
export type HostSettings = Checked<typeof hostSettings>;
export type JoinGrant = Checked<typeof joinGrant>;
export type InvitationMessage =
  | Checked<typeof invitationMessage>
  /** Never sent: stands for a message of a newer version, and says why it cannot be read. */
  | { readonly kind: "newer"; readonly reason: string };

/** Returns undefined for anything that is not such a message. */
export function decodeInvitationMessage(data: Uint8Array): InvitationMessage | undefined {
  const parsed = parseJson(data);
  const newer = whyNewer("invitation", formatOfJson(parsed), "a message about the invitation");
  if (newer !== undefined) return { kind: "newer", reason: newer };
  return v.is(invitationMessage, parsed) ? parsed : undefined;
}

export function encodeInvitationMessage(message: InvitationMessage): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(message));
}

/** The token in the manual and in the help texts. */
const EXAMPLE = "K7QW-M3XZ-2PRT-9HDV";

/** Returns whether a person has evidently made a token up. */
export function isGuessable(token: Uint8Array): boolean {
  const letters = tokenText(token).replaceAll("-", "");
  const numbers = [...letters].map((letter) => ALPHABET.indexOf(letter));
  const steps = numbers.slice(1).map((number, at) => number - numbers[at]!);
  const hasPattern =
    new Set(numbers).size < 7 || new Set(steps).size < 7 || /(.{5}).*\1/.test(letters);
  return hasPattern || /^[\dA-F]+$/.test(letters) || tokenText(token) === EXAMPLE;
}
