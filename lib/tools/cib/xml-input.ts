/** Reads the XML that options of a tool supply: -x FILE, otherwise -X TEXT, otherwise -p for standard input. */
import { xmlBytes } from "../../base/xml/encoding.ts";
import type { ParsedOptions, Session } from "../../cli/tool.ts";
import { readInputFile } from "../../client/input-file.ts";

export interface XmlInput {
  readonly data: Uint8Array;
  /** What error messages call the input. */
  readonly name: string;
}

/** Returns the input; undefined if none of the options was given. Rejects if the file cannot be read. */
export async function xmlInput(
  given: ParsedOptions,
  session: Session,
): Promise<XmlInput | undefined> {
  const file = given.value("xml-file");
  if (file !== undefined) return { data: await readInputFile(session, file), name: file };
  const text = given.value("xml-text");
  if (text !== undefined) return { data: xmlBytes(text), name: "input string" };
  if (!given.flag("xml-pipe")) return undefined;
  return { data: await readInputFile(session, "-"), name: "STDIN" };
}
