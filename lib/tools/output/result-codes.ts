/** crm_error: explains result codes. */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import {
  type CodeText,
  exitCode,
  exitNumbers,
  legacyCode,
  legacyNumbers,
  resultCode,
  resultNumbers,
} from "../../base/result-code.ts";
import { element } from "../../base/xml/node.ts";
import type { ParsedOptions } from "../../cli/tool.ts";
import type { ToolBody } from "./tool-output.ts";

interface Namespace {
  readonly describe: (code: number) => CodeText;
  readonly numbers: readonly number[];
}

const CODE_WIDTH = 5;
const NAME_WIDTH = 26;
/** Negative legacy numbers are not listed. */
const FIRST_LISTED_LEGACY = 0;

function namespaceOf(given: ParsedOptions): Namespace {
  if (given.flag("exit")) return { describe: exitCode, numbers: exitNumbers() };
  if (given.flag("rc")) return { describe: resultCode, numbers: resultNumbers() };
  const numbers = legacyNumbers().filter((n) => n >= FIRST_LISTED_LEGACY);
  return { describe: legacyCode, numbers };
}

export const explainCodes: ToolBody = async (given, _session, output) => {
  const { describe, numbers } = namespaceOf(given);
  const withNames = given.flag("name");
  const isList = given.flag("list") || given.positionals.length === 0;
  const codes = isList ? numbers : given.positionals.map(parseCode);
  for (const code of codes) {
    const { name, text } = describe(code);
    const named = withNames ? { name } : {};
    output.xml(element("result-code", { code: String(code), ...named, description: text }));
    if (!isList) output.line(withNames ? `${name} - ${text}` : text);
    else {
      const words = withNames ? `${name.padEnd(NAME_WIDTH)}  ${text}` : text;
      output.line(`${String(code).padStart(CODE_WIDTH)}: ${words}`);
    }
  }
  return output.finish(Exit.ok);
};

function parseCode(word: string): number {
  if (!/^-?\d+$/.test(word)) throw new CrmError(`'${word}' is not a number`, Exit.usage);
  return Number(word);
}
