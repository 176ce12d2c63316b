/** crm_diff: compares two XML documents and prints a patchset, or applies one. */

import { CrmError, isRejection } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { exitOfResult, resultText } from "../../lib/base/result-code.ts";
import { xmlBytes, xmlText } from "../../lib/base/xml/encoding.ts";
import { XmlError } from "../../lib/base/xml/error.ts";
import { COMMENT, type XmlElement } from "../../lib/base/xml/node.ts";
import { parseXmlBytes } from "../../lib/base/xml/parse.ts";
import { applyPatchset, makePatchset, withoutVersions } from "../../lib/base/xml/patch.ts";
import { writeXml } from "../../lib/base/xml/write.ts";
import { flag, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { readInputFile } from "../../lib/client/input-file.ts";
import {
  cdataElement,
  outputOptions,
  type ToolOutput,
  withOutput,
} from "../../lib/tools/output/tool-output.ts";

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
  const patchset = makePatchset(
    noVersion ? withoutVersions(original) : original,
    noVersion ? withoutVersions(next) : next,
    {
      versions: !noVersion && original.name === "cib",
      digest: isCib ? "newer" : undefined,
      attrOrder: !isCib,
    },
  );
  if (patchset === undefined) return output.finish(Exit.ok);
  const text = writeXml(patchset);
  output.raw(text);
  output.xml(cdataElement("patchset", text));
  return output.finish(Exit.error);
}

async function run(given: ParsedOptions, session: Session): Promise<ToolResult> {
  return withOutput(given, session, async (output) => {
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
  });
}

export default defineTool({
  name: "crm_diff",
  summary: "Compare two configurations, or apply a patch",
  usage: "(-o FILE | -O XML) (-n FILE | -N XML | -p FILE) [OPTION ...]",
  options: [
    value("original", "o", "FILE", "Original document (- for standard input)", "Input"),
    value("original-string", "O", "XML", "Original document, as text", "Input"),
    value("new", "n", "FILE", "New document (- for standard input)", "Input"),
    value("new-string", "N", "XML", "New document, as text", "Input"),
    value("patch", "p", "FILE", "Apply this patch to the original document", "Input"),
    flag("stdin", "s", "Read both documents from standard input, one after the other", "Input"),
    flag("cib", "c", "Compare CIBs: include versions and a digest", "Additional options"),
    flag("no-version", "u", "Ignore differences in versions", "Additional options"),
    ...outputOptions,
  ],
  run,
});
