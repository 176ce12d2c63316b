/** Reads the totem section, and checks that its entries fit together and match the form of the file. */
import { isMulticast } from "../../base/ip-address.ts";
import { type Values, valuesOf } from "./entry.ts";
import type { ConfForm } from "./form.ts";
import { LINKS } from "./nodes.ts";
import { interfaceEntries, totemEntries } from "./schema.ts";
import { merged, sectionLine, sections } from "./sections.ts";
import {
  askedTransport,
  isBeforeCorosync3,
  redundancyOf,
  secondRingAdvice,
  type TransportName,
  transportOf,
} from "./transport.ts";
import { type ConfNode, entryOf, type Problem } from "./tree.ts";

/** One link of the ring, as its interface section describes it. */
export interface InterfaceConfig extends Values<typeof interfaceEntries> {
  readonly line: number;
  readonly link: number;
  readonly mcastport: number;
}

/** How packets are encrypted and authenticated. */
export interface EncryptionConfig {
  readonly cipher: "none" | "aes128" | "aes192" | "aes256";
  readonly hash: "none" | "md5" | "sha1" | "sha256" | "sha384" | "sha512";
  /** Path of the key file; undefined without crypto. */
  readonly keyFile: string | undefined;
  /** Set if a file of corosync 1 or 2 leaves it to their default, which is on. default-encryption.ts has the exception. */
  readonly byDefault?: "on" | "kept-off";
}

type Given = Values<typeof totemEntries>;
export type IpVersion = NonNullable<Given["ip_version"]>;

/** The section's entries by name, with defaults filled in. */
export interface TotemSettings extends Given {
  readonly transport: TransportName;
  /** The transport that the file asks for. It differs if redundant rings have become links of knet. */
  readonly asked: TransportName;
  /** Which address families to resolve a host name to, and in which order they are tried. */
  readonly ip_version: IpVersion;
  /** Interfaces by link number. udp and udpu use only the first. */
  readonly interfaces: readonly [InterfaceConfig, ...InterfaceConfig[]];
  readonly encryption: EncryptionConfig;
}

export const DEFAULT_PORT = 5405;

function readInterfaces(
  file: readonly ConfNode[],
  transport: TransportName,
  problems: Problem[],
): TotemSettings["interfaces"] {
  const totem = merged(file, "totem");
  const all = sections(totem, "interface").map(({ line, children }) => {
    const given = valuesOf(interfaceEntries, children);
    const link = given.ringnumber ?? given.linknumber ?? 0;
    return { ...given, link, line: entryOf(children, "bindnetaddr")?.line ?? line };
  });
  for (const [i, { line }] of sections(totem, "interface").entries()) {
    const link = all[i]?.link;
    if (all.findIndex((other) => other.link === link) !== i) {
      const text = `interface ${link} is defined twice; each needs its own ringnumber`;
      problems.push({ line, severity: "error", text });
    } else if (link !== 0 && transport !== "knet") {
      const text = `interface ${link} is a further ring; ${secondRingAdvice(file)}`;
      problems.push({ line, severity: "error", text });
    }
  }
  const none = { ...valuesOf(interfaceEntries, []), line: all[0]?.line ?? 0 };
  const link = (number: number): InterfaceConfig => {
    const given = all.find((one) => one.link === number) ?? none;
    return { ...given, link: number, mcastport: given.mcastport ?? DEFAULT_PORT + number };
  };
  return [link(0), ...LINKS.slice(1).map(link)];
}

/** Warns where corosync 1 and 2 would do something else. */
function checkOlderSettings(
  totem: readonly ConfNode[],
  { rrp_mode = "none", transport }: TotemSettings,
  problems: Problem[],
): void {
  if (rrp_mode !== "none" && transport !== "knet" && sections(totem, "interface").length < 2) {
    const text = `totem.rrp_mode ${rrp_mode} has no effect: not every node has an address on a second ring`;
    problems.push({ line: entryOf(totem, "rrp_mode")?.line ?? 0, severity: "warning", text });
  }
}

function readEncryption(
  file: readonly ConfNode[],
  given: Given,
  asked: TransportName,
  problems: Problem[],
): EncryptionConfig {
  const totem = merged(file, "totem");
  const error = (key: keyof Given, text: string) => {
    const line = entryOf(totem, key)?.line ?? sectionLine(totem);
    problems.push({ line, severity: "error", text });
  };
  // In corosync 2, the one of the two that is not given is on.
  const isAnyGiven = [given.crypto_cipher, given.crypto_hash].some((one) => one && one !== "none");
  const isOpen = given.secauth === undefined && given.crypto_hash === undefined && !isAnyGiven;
  const isByDefault = isOpen && isBeforeCorosync3(file);
  const isOn = given.secauth ?? (isByDefault || (asked !== "knet" && isAnyGiven));
  const { crypto_cipher: cipher = isOn ? "aes256" : "none" } = given;
  const { crypto_hash: hash = isOn ? "sha256" : "none" } = given;
  if (given.key !== undefined) {
    error("key", "totem.key: a key in this file is not supported; put it in a keyfile");
  }
  if (cipher !== "none" && hash === "none") {
    error("crypto_cipher", `totem.crypto_cipher ${cipher} needs totem.crypto_hash, such as sha256`);
  }
  if (cipher === "3des" && asked !== "knet") {
    const text = "totem.crypto_cipher 3des is no longer secure, so aes256 is used";
    problems.push({ line: entryOf(totem, "crypto_cipher")?.line ?? 0, severity: "warning", text });
    return { cipher: "aes256", hash, keyFile: given.keyfile };
  }
  if (cipher === "3des") {
    error("crypto_cipher", "totem.crypto_cipher 3des is no longer secure; use aes256");
    return { cipher: "none", hash, keyFile: undefined };
  }
  const keyFile = hash === "none" ? undefined : given.keyfile;
  return { cipher, hash, keyFile, ...(isByDefault && { byDefault: "on" }) };
}

function checkMulticast(
  totem: readonly ConfNode[],
  { mcastaddr }: InterfaceConfig,
  problems: Problem[],
): void {
  if (mcastaddr === undefined || isMulticast(mcastaddr)) return;
  const children = sections(totem, "interface")[0]?.children ?? [];
  const line = entryOf(children, "mcastaddr")?.line ?? 0;
  const text = `totem.interface.mcastaddr ${mcastaddr} is not a multicast address (224.0.0.0 to 239.255.255.255, or ff00::/8)`;
  problems.push({ line, severity: "error", text });
}

/** Reads and checks the section; errors are added to `problems`. */
export function readTotem(
  children: readonly ConfNode[],
  form: ConfForm,
  problems: Problem[],
): TotemSettings {
  if (sections(children, "totem").length === 0) {
    const text = "there is no totem section; it needs at least `version: 2` and the interface";
    problems.push({ line: 0, severity: "error", text });
  }
  const totem = merged(children, "totem");
  const given = valuesOf(totemEntries, totem);
  const [asked, transport] = [askedTransport(children), transportOf(children)];
  const interfaces = readInterfaces(children, transport, problems);
  if (transport === "udp") checkMulticast(totem, interfaces[0], problems);
  const ip_version = given.ip_version ?? (asked === "udp" || form === "legacy" ? "ipv4" : "ipv6-4");
  const encryption = readEncryption(children, given, asked, problems);
  const link_mode = redundancyOf(children) ?? given.link_mode;
  const settings = { ...given, transport, asked, link_mode, ip_version, interfaces, encryption };
  checkOlderSettings(totem, settings, problems);
  return settings;
}
