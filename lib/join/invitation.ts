/**
 * What a new host and a member of the cluster say to each other before the host has the key of the ring: the invitation's token, and
 * messages, as JSON over a connection that the token protects (lib/runtime/tls-channel.ts).
 */
import { formatOfJson, whyNewer } from "../base/formats.ts";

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

/** An address of a host, with the mask of its network. */
export interface HostNetwork {
  readonly address: string;
  readonly netmask: string;
}

/** The new host introduces itself. */
export interface JoinRequest {
  readonly name: string;
  /** The addresses that it can use for the ring. */
  readonly networks: readonly HostNetwork[];
  /** If the administrator has chosen the addresses, one for each link. */
  readonly chosen?: readonly string[];
  /** It takes `HostSettings` over, which 0.1.0 does not. */
  readonly takesSettings?: boolean;
  /** The administrator accepts all risks but a second copy of a service. */
  readonly force?: boolean;
  /** Two nodes with only watchdogs get a warning, as in crmsh, instead of a refusal. */
  readonly expectsMore?: boolean;
}

/** Variables by name, as in /etc/default. */
export type ServiceSettings = Readonly<Record<string, string>>;

/** What a node needs outside corosync.conf and the CIB. A part is missing if the member has none. */
export interface HostSettings {
  /** The settings of sbd, and for each of its disks the line of the header that identifies it. */
  readonly sbd?: { readonly variables: ServiceSettings; readonly disks: readonly string[] };
  /** The settings with which the manager feeds a watchdog. */
  readonly watchdog?: ServiceSettings;
  /** The key of remote nodes, in base64. */
  readonly remoteKey?: string;
  /** The certificate for the quorum device, in base64. */
  readonly deviceCertificate?: string;
}

/** A parameter that is kept out of the configuration. */
export interface SharedSecret {
  readonly resource: string;
  readonly parameter: string;
  readonly value: string;
}

/** What the new host needs. */
export interface JoinGrant {
  readonly configuration: string;
  /** The key of the ring, in base64. */
  readonly key: string;
  readonly secrets: readonly SharedSecret[];
  readonly settings?: HostSettings;
  /** Risks that were accepted, as text for the terminal. */
  readonly warnings?: string;
}

export type InvitationMessage =
  | { readonly kind: "request"; readonly request: JoinRequest }
  | { readonly kind: "grant"; readonly grant: JoinGrant }
  /** The new host can use the grant. */
  | { readonly kind: "ready" }
  /** All members know the new host, which can start now. */
  | { readonly kind: "admitted" }
  | { readonly kind: "refused"; readonly reason: string }
  /** Never sent: stands for a message of a newer version, and says why it cannot be read. */
  | { readonly kind: "newer"; readonly reason: string };

type Fields = Readonly<Record<string, unknown>>;
const fieldsOf = (value: unknown): Fields =>
  typeof value === "object" && value !== null ? (value as Fields) : {};
const isText = (value: unknown): value is string => typeof value === "string";
const listOf = (value: unknown, isRight: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(isRight);
const isOptional = (value: unknown, isRight: (item: unknown) => boolean): boolean =>
  value === undefined || isRight(value);

const isNetwork = (value: unknown) => {
  const { address, netmask } = fieldsOf(value);
  return isText(address) && isText(netmask);
};
const isSecret = (value: unknown) => {
  const { resource, parameter, value: text } = fieldsOf(value);
  return isText(resource) && isText(parameter) && isText(text);
};

const areTexts = (value: unknown): boolean => listOf(value, isText);
const areVariables = (value: unknown): boolean =>
  value === fieldsOf(value) &&
  Object.entries(fieldsOf(value)).every(([name, text]) => /^SBD_\w+$/.test(name) && isText(text));

function areSettings(value: unknown): boolean {
  const { sbd, watchdog, remoteKey, deviceCertificate } = fieldsOf(value);
  const { variables, disks } = fieldsOf(sbd);
  return (
    value === fieldsOf(value) &&
    (sbd === undefined || (areVariables(variables) && areTexts(disks))) &&
    isOptional(watchdog, areVariables) &&
    [remoteKey, deviceCertificate].every((file) => isOptional(file, isText))
  );
}

function isRequest({ name, networks, chosen }: Fields): boolean {
  return isText(name) && listOf(networks, isNetwork) && isOptional(chosen, areTexts);
}

function isGrant({ configuration, key, secrets, settings, warnings }: Fields): boolean {
  return (
    isText(configuration) &&
    isText(key) &&
    listOf(secrets, isSecret) &&
    isOptional(settings, areSettings) &&
    isOptional(warnings, isText)
  );
}

/** Returns undefined for anything that is not such a message. */
export function decodeInvitationMessage(data: Uint8Array): InvitationMessage | undefined {
  let parsed: unknown;
  try {
    parsed = JSON.parse(new TextDecoder().decode(data));
  } catch {
    return undefined;
  }
  const newer = whyNewer("invitation", formatOfJson(parsed), "a message about the invitation");
  if (newer !== undefined) return { kind: "newer", reason: newer };
  const { kind, request, grant, reason } = fieldsOf(parsed);
  const isValid =
    kind === "ready" ||
    kind === "admitted" ||
    (kind === "refused" && isText(reason)) ||
    (kind === "request" && isRequest(fieldsOf(request))) ||
    (kind === "grant" && isGrant(fieldsOf(grant)));
  return isValid ? (parsed as InvitationMessage) : undefined;
}

export function encodeInvitationMessage(message: InvitationMessage): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(message));
}
