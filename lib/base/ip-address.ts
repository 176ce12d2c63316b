/**
 * Converts IPv4 and IPv6 addresses between bytes and text. Text is in the shortest form (RFC
 * 5952), as the system returns it.
 */

const GROUPS = 8;

function parseIpv4(text: string): readonly number[] | undefined {
  const parts = text.split(".");
  const isRight = parts.length === 4 && parts.every((p) => /^\d{1,3}$/.test(p) && Number(p) <= 255);
  return isRight ? parts.map(Number) : undefined;
}

/** Parses one half of an IPv6 address into 16-bit groups; the last part may be a dotted IPv4 address. */
function parseGroups(half: string): readonly number[] | undefined {
  if (half === "") return [];
  const words = half.split(":");
  const groups: number[] = [];
  for (const [i, word] of words.entries()) {
    const dotted = i === words.length - 1 && word.includes(".") ? parseIpv4(word) : undefined;
    if (dotted !== undefined) {
      groups.push(dotted[0]! * 256 + dotted[1]!, dotted[2]! * 256 + dotted[3]!);
    } else if (/^[0-9a-fA-F]{1,4}$/.test(word)) groups.push(Number.parseInt(word, 16));
    else return undefined;
  }
  return groups;
}

function parseIpv6(text: string): readonly number[] | undefined {
  if (!text.includes(":")) return undefined;
  const halves = text.split("::");
  if (halves.length > 2) return undefined;
  const [head, tail] = [parseGroups(halves[0] ?? ""), parseGroups(halves[1] ?? "")];
  if (head === undefined || tail === undefined) return undefined;
  const missing = GROUPS - head.length - tail.length;
  if (halves.length === 2 ? missing < 1 : missing !== 0) return undefined;
  const groups = [...head, ...Array.from({ length: missing }, () => 0), ...tail];
  return groups.flatMap((group) => [group >> 8, group & 0xff]);
}

/** Returns the 4 or 16 bytes of an address; undefined if the text is not one. A zone (`%eth0`) is not accepted. */
export function parseIp(text: string): Uint8Array | undefined {
  const bytes = parseIpv4(text) ?? parseIpv6(text);
  return bytes === undefined ? undefined : Uint8Array.from(bytes);
}

/** Returns the text form of 4 or 16 bytes. */
export function ipText(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join(".");
  const groups = Array.from({ length: GROUPS }, (_, i) =>
    ((bytes[2 * i]! << 8) | bytes[2 * i + 1]!).toString(16),
  );
  let [start, length] = [0, 1];
  for (let at = 0; at < GROUPS; at++) {
    let end = at;
    while (groups[end] === "0") end++;
    if (end - at > length) [start, length] = [at, end - at];
  }
  if (length === 1) return groups.join(":");
  return `${groups.slice(0, start).join(":")}::${groups.slice(start + length).join(":")}`;
}

/** Returns the shortest spelling of an address, with its zone; any other text unchanged. */
export function canonicalIp(text: string): string {
  const address = withoutZone(text);
  const bytes = parseIp(address);
  return bytes === undefined ? text : ipText(bytes) + text.slice(address.length);
}

/** Returns a link-local address without its zone, the interface in `fe80::1%eth0`; any other text unchanged. */
export function withoutZone(text: string): string {
  const address = text.includes("%") ? /^([^%]+)%[^\s%/]+$/.exec(text)?.[1] : undefined;
  return address !== undefined && isLinkLocal(address) ? address : text;
}

/** True for an address of either family; a link-local one may have a zone. */
export function isNodeAddress(text: string): boolean {
  return parseIp(withoutZone(text)) !== undefined;
}

/**
 * Returns whether an address in its shortest spelling means this one of an interface. A number as the zone is ignored, since the numbers
 * of interfaces change.
 */
export function isAddressOf(
  text: string,
  { address, interfaceName }: { readonly address: string; readonly interfaceName: string },
): boolean {
  return text === `${address}%${interfaceName}` || text.replace(/%\d+$/, "") === address;
}

export function isIpv4(text: string): boolean {
  return parseIpv4(text) !== undefined;
}

export function isIpv6(text: string): boolean {
  return parseIpv6(text) !== undefined;
}

/** True for fe80::/10. Such an address can mean a different host on each interface. */
export function isLinkLocal(text: string): boolean {
  const bytes = parseIp(text);
  return bytes?.length === 16 && bytes[0] === 0xfe && (bytes[1]! & 0xc0) === 0x80;
}

/** True for addresses that only reach the host itself; `text` must be in the shortest spelling. */
export function isLoopback(text: string): boolean {
  return text === "::1" || text.startsWith("127.");
}

/** True for multicast addresses of either family. */
export function isMulticast(text: string): boolean {
  const bytes = parseIp(text);
  if (bytes === undefined) return false;
  return bytes.length === 16 ? bytes[0] === 0xff : bytes[0]! >> 4 === 14;
}

/** True if both addresses are in the same network. False if their families differ or one of them is not an address. */
export function isSameNetwork(a: string, b: string, netmask: string): boolean {
  const [one, other, mask] = [parseIp(a), parseIp(b), parseIp(netmask)];
  if (one === undefined || other === undefined || mask === undefined) return false;
  if (one.length !== other.length || one.length !== mask.length) return false;
  return mask.every((bits, i) => (one[i]! & bits) === (other[i]! & bits));
}

/** Says what an IPv4 address stands for if it is the first or the last of its network, which no host can have. */
export function networkEdge(ip: string, prefix: number): string | undefined {
  const bytes = parseIp(ip);
  if (bytes?.length !== 4 || !(prefix <= 30)) return undefined;
  const size = 2 ** (32 - prefix);
  const host = bytes.reduce((sum, byte) => sum * 256 + byte, 0) % size;
  return host === 0 ? "the network itself" : host === size - 1 ? "its broadcasts" : undefined;
}
