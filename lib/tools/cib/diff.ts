/** crm_diff: compares two XML documents and prints a patchset, or applies one. */

import { CrmError, isRejection } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { exitOfResult, resultText } from "../../base/result-code.ts";
import { xmlBytes, xmlText } from "../../base/xml/encoding.ts";
import { XmlError } from "../../base/xml/error.ts";
import { COMMENT, type XmlElement } from "../../base/xml/node.ts";
import { parseXmlBytes } from "../../base/xml/parse.ts";
import { applyPatchset, makePatchset, withVersionsOf } from "../../base/xml/patch.ts";
import { writeXml } from "../../base/xml/write.ts";
import type { ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import { readInputFile } from "../../client/input-file.ts";
import { cdataElement, type ToolBody, type ToolOutput } from "../output/tool-output.ts";

type Role = "original" | "new" | "patch";

/** Reads a document from a string, from a file, or from standard input if the file is "-". */
async function read(
  given: ParsedOptions,
  session: Session,
  role: Role,
): Promise<XmlElement | undefined> {
  const text = given.value(`${role}-string`);
  const file = given.value(role);
  if (text === undefined && file === undefined) return undefined;
  try {
    const data = text === undefined ? await readInputFile(session, file ?? "") : xmlBytes(text);
    return parseXmlBytes(data, file ?? "string", { comments: true });
  } catch (error) {
    if (!(error instanceof XmlError)) throw error;
    throw new CrmError(`Failed to parse ${role} XML: ${error.message}`, Exit.dataError);
  }
}

/** Reads both documents from standard input. */
async function readBoth(session: Session): Promise<readonly [XmlElement, XmlElement]> {
  const name = "standard input";
  let documents: readonly XmlElement[];
  try {
    const text = xmlText(await readInputFile(session, "-"), name).replace(/<\?xml[^>]*\?>/g, "");
    documents = parseXmlBytes(xmlBytes(`<both>${text}</both>`), name, { comments: true }).children;
  } catch (error) {
    if (!(error instanceof XmlError)) throw error;
    throw new CrmError(`Failed to parse the input: ${error.message}`, Exit.dataError);
  }
  const [original, next] = documents.filter(({ name }) => name !== COMMENT);
  if (original !== undefined && next !== undefined) return [original, next];
  throw new CrmError("--stdin expects two documents, one after the other", Exit.dataError);
}

function applyPatch(output: ToolOutput, original: XmlElement, patch: XmlElement): ToolResult {
  const result = applyPatchset(original, patch);
  if (isRejection(result)) {
    const text = `Could not apply patch: ${resultText(result.rc)}`;
    return output.finish(exitOfResult(result.rc), text);
  }
  const text = writeXml(result);
  output.raw(text);
  output.xml(cdataElement("updated", text));
  return output.finish(Exit.ok);
}

function compare(
  given: ParsedOptions,
  output: ToolOutput,
  original: XmlElement,
  next: XmlElement,
): ToolResult {
  if (original.name !== next.name) {
    const text = `Cannot compare <${original.name}> with <${next.name}>`;
    return output.finish(Exit.dataError, text);
  }
  const noVersion = given.flag("no-version");
  const isCib = given.flag("cib");
  const patchset = makePatchset(original, noVersion ? withVersionsOf(original, next) : next, {
    versions: !noVersion && original.name === "cib",
    digest: isCib ? "newer" : undefined,
    attrOrder: !isCib,
  });
  if (patchset === undefined) return output.finish(Exit.ok);
  const text = writeXml(patchset);
  output.raw(text);
  output.xml(cdataElement("patchset", text));
  return output.finish(Exit.error);
}

export const runDiff: ToolBody = async (given, session, output) => {
  const noVersion = given.flag("no-version");
  if (noVersion && given.flag("cib")) {
    return output.finish(Exit.usage, "-u/--no-version incompatible with -c/--cib");
  }
  if (given.flag("stdin")) return compare(given, output, ...(await readBoth(session)));
  if (given.value("original") === undefined && given.value("original-string") === undefined) {
    const text = "Either --original or --original-string must be specified";
    return output.finish(Exit.usage, text);
  }
  const others = ["new", "new-string", "patch"];
  if (others.every((key) => given.value(key) === undefined)) {
    const text = "Either --new, --new-string, or --patch must be specified";
    return output.finish(Exit.usage, text);
  }
  if (noVersion && given.value("patch") !== undefined) {
    output.error("Warning: -u/--no-version ignored with -p/--patch");
  }
  const original = await read(given, session, "original");
  const patch = await read(given, session, "patch");
  if (original === undefined) throw new CrmError("No original document given", Exit.usage);
  if (patch !== undefined) return applyPatch(output, original, patch);
  const next = await read(given, session, "new");
  if (next === undefined) throw new CrmError("No new document given", Exit.usage);
  return compare(given, output, original, next);
};
