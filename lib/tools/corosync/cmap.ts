/** corosync-cmapctl: reads, writes and watches the configuration map; with the original's output and exit codes. */

import { inputs } from "../../base/input-kinds.ts";
import { decodeText, withoutKeptBytes } from "../../base/text-bytes.ts";
import { lastAction } from "../../cli/options.ts";
import type { ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import { type CmapClient, connectCmap, STATISTICS_MAP } from "../../client/cmap.ts";
import { CorosyncError } from "../../client/corosync.ts";
import { untilTyped } from "../../runtime/terminal.ts";
import type { CmapType, CmapValue } from "../../wire/cmap.ts";
import { CsError } from "../../wire/ipc/cs-error.ts";
import { CmapTrack } from "../../wire/ipc/services-cmap.ts";
import { connectOrFail, errorName, failed, isResult } from "./services.ts";

/** Types as the command line and the output name them. */
const typeNames: Readonly<Record<CmapType, string>> = {
  i8: "i8",
  u8: "u8",
  i16: "i16",
  u16: "u16",
  i32: "i32",
  u32: "u32",
  i64: "i64",
  u64: "u64",
  float: "flt",
  double: "dbl",
  string: "str",
  binary: "bin",
};

const typesByName = new Map(
  Object.entries(typeNames).map(([type, name]) => [name, type as CmapType]),
);

/** Bytes as text; unprintable ones become \xNN. */
function binaryText(bytes: Uint8Array): string {
  return Array.from(bytes, (code) => {
    if (code === 0x5c) return "\\\\";
    const printable = code >= 0x20 && code < 0x7f;
    return printable
      ? String.fromCharCode(code)
      : `\\x${code.toString(16).toUpperCase().padStart(2, "0")}`;
  }).join("");
}

/** A value as text; undefined for a binary one unless `binary` is true. */
export function valueText(item: CmapValue, binary: boolean): string | undefined {
  if (item.type === "float" || item.type === "double") {
    return Number.isFinite(item.value) ? item.value.toFixed(6) : item.value < 0 ? "-inf" : "inf";
  }
  if (item.type !== "binary") return String(item.value);
  return binary ? binaryText(item.value) : undefined;
}

/** How values are printed. */
interface Style {
  /** Print binary values too. */
  readonly binary: boolean;
  /** Print values without their keys. */
  readonly quiet: boolean;
}

/** Differs: without -b, -q prints an empty line for a binary value; the original prints part of `(bin)`. */
function line(key: string, item: CmapValue, { binary, quiet }: Style): string {
  const text = valueText(item, binary);
  if (quiet) return text ?? "";
  const head = `${key} (${typeNames[item.type]})`;
  return text === undefined ? head : `${head} = ${text}`;
}

/**
 * Converts text from the command line to a value; returns an error message if it is not of this type.
 * Differs: trailing characters and numbers out of range are errors; the original reads `0x1f` as 0 and clamps large numbers.
 */
function parseValue(
  type: CmapType,
  word: string,
  bytes: Uint8Array | undefined,
): CmapValue | string {
  if (type === "binary") return { type, value: bytes ?? new Uint8Array() };
  if (type === "string") return { type, value: word };
  const notANumber = `${word} is not valid ${typeNames[type]} type value`;
  if (type === "float" || type === "double") {
    const value = Number(word);
    return word.trim() === "" || Number.isNaN(value) ? notANumber : { type, value };
  }
  if (!/^[+-]?\d/.test(word)) return notANumber;
  const invalid = `${word} is not valid ${typeNames[type]} integer`;
  if (!/^[+-]?\d+$/.test(word)) return invalid;
  const value = BigInt(word.replace(/^\+/, ""));
  const bits = Number(type.slice(1));
  const fits =
    type[0] === "u" ? BigInt.asUintN(bits, value) === value : BigInt.asIntN(bits, value) === value;
  if (!fits) return invalid;
  if (type === "i64" || type === "u64") return { type, value };
  return { type, value: Number(value) };
}

/** Prints all keys with these prefixes. The exit code is 1 if there are none, as in the original. */
async function list(
  cmap: CmapClient,
  prefixes: readonly string[],
  style: Style,
): Promise<ToolResult> {
  let out = "";
  for (const prefix of prefixes) {
    for (const key of await cmap.keys(prefix)) {
      const item = await cmap.get(key);
      if (item !== undefined) out += `${line(key, item, style)}\n`;
    }
  }
  return { exit: out === "" ? 1 : 0, out };
}

/** Runs `act` for each key. Each failure adds a line to stderr and makes the exit code 1. */
async function forEachKey(
  keys: readonly string[],
  act: (key: string) => Promise<string>,
  errorText: (key: string, code: string) => string,
): Promise<ToolResult> {
  let out = "";
  let err = "";
  for (const key of keys) {
    try {
      out += await act(key);
    } catch (error) {
      err += `${errorText(key, errorName(error))}\n`;
    }
  }
  return { exit: err === "" ? 0 : 1, out, err };
}

function getKeys(cmap: CmapClient, keys: readonly string[], style: Style): Promise<ToolResult> {
  return forEachKey(
    keys,
    async (key) => {
      const item = await cmap.get(key);
      if (item === undefined) throw new CorosyncError(key, CsError.notExist);
      return `${line(key, item, style)}\n`;
    },
    (key, code) => `Can't get key ${key}. Error ${code}`,
  );
}

async function readBytes(path: string, session: Session): Promise<Uint8Array | ToolResult> {
  if (path === "-") return session.readStdin(inputs.value);
  if (!session.exists(path)) return failed("Can't open input file: No such file or directory");
  return session.readFile(path, inputs.value);
}

async function setKey(
  cmap: CmapClient,
  key: string,
  typeName: string,
  word: string,
  session: Session,
): Promise<ToolResult> {
  const type = typesByName.get(typeName);
  if (type === undefined) return failed(`Unknown type ${typeName}`);
  const bytes = type === "binary" ? await readBytes(word, session) : undefined;
  if (bytes !== undefined && "exit" in bytes) return bytes;
  const value = parseValue(type, word, bytes);
  if (typeof value === "string") return failed(value);
  try {
    await cmap.set(key, value);
    return { exit: 0 };
  } catch (error) {
    return failed(`Failed to set key ${key}. Error ${errorName(error)}`);
  }
}

/** Applies one line of a settings file: `KEY TYPE VALUE` sets a key, `^KEY` deletes one, `^^PREFIX` all with this prefix. */
async function loadLine(cmap: CmapClient, text: string, session: Session): Promise<ToolResult> {
  const [key = "", type, value] = text.trim().split(/\s+/);
  if (key === "" || key.startsWith("#")) return { exit: 0 };
  // A key that does not exist is not an error here.
  if (key.startsWith("^^")) return { ...(await deletePrefixes(cmap, [key.slice(2)])), exit: 0 };
  if (key.startsWith("^")) return { ...(await deleteKeys(cmap, [key.slice(1)])), exit: 0 };
  if (type === undefined || value === undefined) {
    return failed(`Both type and value for key ${key} are required`);
  }
  return setKey(cmap, key, type, value, session);
}

/** Loads settings from a file, up to the first line that fails. A missing file is reported, but the exit code is 0. */
async function load(cmap: CmapClient, path: string, session: Session): Promise<ToolResult> {
  if (!session.exists(path)) {
    return { exit: 0, err: "Couldn't open file.: No such file or directory\n" };
  }
  const text = withoutKeptBytes(decodeText(await session.readFile(path, inputs.text)));
  let err = "";
  for (const settings of text.split("\n")) {
    const result = await loadLine(cmap, settings, session);
    err += result.err ?? "";
    if (result.exit !== 0) return { exit: result.exit, err };
  }
  return { exit: 0, err };
}

/** Resets counters of the stats map. */
async function clear(cmap: CmapClient, what: string): Promise<ToolResult> {
  const key = `stats.clear.${what}`;
  try {
    await cmap.set(key, { type: "u32", value: 1 });
    return { exit: 0 };
  } catch (error) {
    return failed(`Failed to set key ${key}. Error ${errorName(error)}`);
  }
}

function deleteKeys(cmap: CmapClient, keys: readonly string[]): Promise<ToolResult> {
  return forEachKey(
    keys,
    async (key) => {
      await cmap.delete(key);
      return "";
    },
    (key, code) => `Can't delete key ${key}. Error ${code}`,
  );
}

async function deletePrefixes(cmap: CmapClient, prefixes: readonly string[]): Promise<ToolResult> {
  const keys: string[] = [];
  for (const prefix of prefixes) keys.push(...(await cmap.keys(prefix)));
  return deleteKeys(cmap, keys);
}

const eventNames = new Map<number, string>([
  [CmapTrack.add, "create"],
  [CmapTrack.modify, "modify"],
  [CmapTrack.delete, "delete"],
]);

/** Prints changes until a `q` arrives on stdin, or stdin ends. */
async function watch(
  cmap: CmapClient,
  keys: readonly string[],
  prefix: boolean,
  style: Style,
  session: Session,
): Promise<ToolResult> {
  const all = CmapTrack.add | CmapTrack.modify | CmapTrack.delete;
  for (const key of keys) {
    await cmap.track(key, prefix ? all | CmapTrack.prefix : all, (change) => {
      const item = change.newValue ?? change.oldValue;
      if (item === undefined) return;
      session.print(
        `${eventNames.get(change.event) ?? "unknown"}> ${line(change.key, item, style)}\n`,
      );
    });
  }
  session.print('Type "q" to finish\n');
  await untilTyped("q");
  return { exit: 0 };
}

const CLEARED = ["knet", "totem", "ipc", "schedmiss", "all"];
/** Actions that need at least one key. */
const KEY_ACTIONS = ["set", "get", "delete", "delete-prefix", "track", "track-prefix"];

/** Returns the original's message for wrong arguments; undefined if they are correct. */
function usageError(options: ParsedOptions, action: string | undefined): string | undefined {
  const map = options.value("map");
  if (map !== undefined && !["default", "icmap", "stats"].includes(map)) {
    return "invalid map name, must be 'default', 'icmap' or 'stats'";
  }
  if (options.list("clear").some((what) => !CLEARED.includes(what))) {
    return "argument to -C should be 'knet', 'totem', 'ipc', 'schedmiss' or 'all'";
  }
  const { positionals } = options;
  if (action === undefined || !KEY_ACTIONS.includes(action)) return undefined;
  if (positionals.length === 0) return "Expected key after options";
  if (action === "set" && positionals.length < 3) {
    return "At least 3 parameters are expected for set";
  }
  return undefined;
}

export async function runCmapctl(options: ParsedOptions, session: Session): Promise<ToolResult> {
  const { positionals } = options;
  const style = { binary: options.flag("binary"), quiet: options.flag("quiet") };
  const action = lastAction(options, [...KEY_ACTIONS, "file", "clear"]);
  const problem = usageError(options, action?.key);
  if (problem !== undefined) return failed(problem);
  const cmap = await connectOrFail(
    () => connectCmap(session.ipc),
    (name) => `Failed to initialize the cmap API. Error ${name}`,
  );
  if (isResult(cmap)) return cmap;
  if (options.value("map") === "stats" || options.flag("clear"))
    await cmap.selectMap(STATISTICS_MAP);
  const [key = "", type = "", value = ""] = positionals;
  switch (action?.key) {
    case "file":
      return load(cmap, action.value, session);
    case "clear":
      return clear(cmap, action.value);
    case "set":
      return setKey(cmap, key, type, value, session);
    case "get":
      return getKeys(cmap, positionals, style);
    case "delete":
      return deleteKeys(cmap, positionals);
    case "delete-prefix":
      return deletePrefixes(cmap, positionals);
    case "track":
    case "track-prefix":
      return watch(cmap, positionals, action.key === "track-prefix", style, session);
    default:
      return list(cmap, positionals.length === 0 ? [""] : positionals, style);
  }
}
