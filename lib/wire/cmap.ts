/** Values of the configuration map, and cmap's message on the ring (lib/corosync/SERVICES.md "cmap"). */
import { FieldReader, FieldWriter } from "./fields.ts";

export type CmapValue =
  | {
      readonly type: "i8" | "u8" | "i16" | "u16" | "i32" | "u32" | "float" | "double";
      readonly value: number;
    }
  | { readonly type: "i64" | "u64"; readonly value: bigint }
  /** `raw` has the bytes of a string that is not UTF-8, so that its client gets them back. */
  | { readonly type: "string"; readonly value: string; readonly raw?: Uint8Array }
  | { readonly type: "binary"; readonly value: Uint8Array };

export type CmapType = CmapValue["type"];

const TYPES: readonly CmapType[] = [
  "i8",
  "u8",
  "i16",
  "u16",
  "i32",
  "u32",
  "i64",
  "u64",
  "float",
  "double",
  "string",
  "binary",
];

const valueSizes: Readonly<Partial<Record<CmapType, number>>> = {
  i8: 1,
  u8: 1,
  i16: 2,
  u16: 2,
  i32: 4,
  u32: 4,
  i64: 8,
  u64: 8,
  float: 4,
  double: 8,
};

/** Returns the type's number on the wire, from 1 (i8) to 12 (binary). */
export function cmapTypeCode(type: CmapType): number {
  return TYPES.indexOf(type) + 1;
}

export function cmapTypeOf(code: number): CmapType | undefined {
  return TYPES[code - 1];
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Returns a value as bytes; a string includes its NUL. */
export function encodeCmapValue(item: CmapValue): Uint8Array {
  if (item.type === "binary") return item.value;
  if (item.type === "string") {
    const text = item.raw ?? encoder.encode(item.value);
    const bytes = new Uint8Array(text.length + 1);
    bytes.set(text);
    return bytes;
  }
  const bytes = new Uint8Array(valueSizes[item.type] ?? 0);
  const view = new DataView(bytes.buffer);
  switch (item.type) {
    case "i8":
      view.setInt8(0, item.value);
      break;
    case "u8":
      view.setUint8(0, item.value);
      break;
    case "i16":
      view.setInt16(0, item.value, true);
      break;
    case "u16":
      view.setUint16(0, item.value, true);
      break;
    case "i32":
      view.setInt32(0, item.value, true);
      break;
    case "u32":
      view.setUint32(0, item.value, true);
      break;
    case "i64":
      view.setBigInt64(0, item.value, true);
      break;
    case "u64":
      view.setBigUint64(0, item.value, true);
      break;
    case "float":
      view.setFloat32(0, item.value, true);
      break;
    case "double":
      view.setFloat64(0, item.value, true);
      break;
  }
  return bytes;
}

/** Returns undefined if the type is unknown or the length is wrong for it. */
export function decodeCmapValue(code: number, bytes: Uint8Array): CmapValue | undefined {
  const type = cmapTypeOf(code);
  if (type === undefined) return undefined;
  const wanted = valueSizes[type];
  if (wanted !== undefined && bytes.length !== wanted) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  switch (type) {
    case "i8":
      return { type, value: view.getInt8(0) };
    case "u8":
      return { type, value: view.getUint8(0) };
    case "i16":
      return { type, value: view.getInt16(0, true) };
    case "u16":
      return { type, value: view.getUint16(0, true) };
    case "i32":
      return { type, value: view.getInt32(0, true) };
    case "u32":
      return { type, value: view.getUint32(0, true) };
    case "i64":
      return { type, value: view.getBigInt64(0, true) };
    case "u64":
      return { type, value: view.getBigUint64(0, true) };
    case "float":
      return { type, value: view.getFloat32(0, true) };
    case "double":
      return { type, value: view.getFloat64(0, true) };
    case "string": {
      const end = bytes.indexOf(0);
      const raw = end < 0 ? bytes : bytes.subarray(0, end);
      const value = decoder.decode(raw);
      return value.includes("\ufffd") ? { type, value, raw: raw.slice() } : { type, value };
    }
    case "binary":
      return { type, value: bytes.slice() };
  }
}

/** True if both values have the same type and content. */
export function sameCmapValue(a: CmapValue, b: CmapValue): boolean {
  if (a.type !== b.type) return false;
  const x = encodeCmapValue(a);
  const y = encodeCmapValue(b);
  return x.length === y.length && x.every((byte, i) => byte === y[i]);
}

/** cmap's message on the ring: the version of the configuration, sent during sync (reason 0) or when it changes (1). */
export interface CmapSyncMessage {
  readonly reason: number;
  /** totem.config_version; undefined if the configuration has none. */
  readonly configVersion: bigint | undefined;
  /** Only from Quorate; see `bootText`. */
  readonly boot?: string | undefined;
}

/** Prefix of the keys with what each node has said about its boot; its id follows. */
export const BOOT_KEYS = "runtime.boots.";

/** The manager sets this key while other nodes would take over from this one without fencing it. */
export const UNFENCED_KEY = "quorate.unfenced_takeover";

/** A host's current boot. */
export interface Boot {
  readonly id: string;
  readonly uptimeMs: number;
}

export function bootText({ id, uptimeMs }: Boot): string {
  return `${Math.ceil(uptimeMs)} ${id}`;
}

export function parseBoot(text: string): Boot | undefined {
  const [, uptime, id] = /^(\d{1,15}) (.{1,200})$/.exec(text) ?? [];
  return id === undefined ? undefined : { id, uptimeMs: Number(uptime) };
}

const KEY = "totem.config_version";
const BOOT_ITEM = "boot";
const ITEM_OFFSET = 48;
const ITEM_HEADER = 280;

/** Returns the complete service message with its request header; service 0, function 0. */
export function encodeCmapSync(message: CmapSyncMessage): Uint8Array {
  const end = ITEM_OFFSET + ITEM_HEADER + (message.configVersion === undefined ? 0 : 8);
  const boot = message.boot && encodeCmapValue({ type: "string", value: message.boot });
  const size = boot ? end + ITEM_HEADER + Math.ceil(boot.length / 8) * 8 : end;
  const w = new FieldWriter(size).i32(0, 0).i32(8, size).u8(16, message.reason).u8(24, 1);
  w.u16(ITEM_OFFSET, KEY.length).text(ITEM_OFFSET + 8, KEY, 256);
  if (message.configVersion !== undefined) {
    w.u8(ITEM_OFFSET + 264, cmapTypeCode("u64"))
      .u64(ITEM_OFFSET + 272, 8)
      .u64(ITEM_OFFSET + ITEM_HEADER, message.configVersion);
  }
  // This item is not counted, so that other programs never read it.
  if (boot) {
    w.u16(end, BOOT_ITEM.length).text(end + 8, BOOT_ITEM, 256);
    w.u8(end + 264, cmapTypeCode("string")).u64(end + 272, boot.length);
    w.raw(end + ITEM_HEADER, boot);
  }
  return w.bytes;
}

/** Returns undefined if the message is not a complete list of items. */
export function decodeCmapSync(message: Uint8Array): CmapSyncMessage | undefined {
  const r = new FieldReader(message);
  if (r.size < ITEM_OFFSET) return undefined;
  let offset = ITEM_OFFSET;
  let configVersion: bigint | undefined;
  let boot: string | undefined;
  for (let left = r.u8(24); left > 0 || r.holds(offset + 8, `${BOOT_ITEM}\0`); left--) {
    if (offset + ITEM_HEADER > r.size) return undefined;
    const length = r.count(offset + 272);
    if (offset + ITEM_HEADER + length > r.size) return undefined;
    const name = r.text(offset + 8, Math.min(r.u16(offset), 256));
    const value = decodeCmapValue(r.u8(offset + 264), r.raw(offset + ITEM_HEADER, length));
    if (name === KEY && value?.type === "u64") configVersion = value.value;
    if (name === BOOT_ITEM && value?.type === "string") boot = value.value;
    offset += ITEM_HEADER + Math.ceil(length / 8) * 8;
  }
  return { reason: r.u8(16), configVersion, ...(boot !== undefined && { boot }) };
}
