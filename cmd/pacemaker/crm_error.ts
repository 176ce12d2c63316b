/** crm_error: explains result codes. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import {
  type CodeText,
  exitCode,
  exitNumbers,
  legacyCode,
  legacyNumbers,
  resultCode,
  resultNumbers,
} from "../../lib/base/result-code.ts";
import { element } from "../../lib/base/xml/node.ts";
import { flag } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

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

async function run(given: ParsedOptions, session: Session): Promise<ToolResult> {
  return withOutput(given, session, async (output) => {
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
  });
}

function parseCode(word: string): number {
  if (!/^-?\d+$/.test(word)) throw new CrmError(`'${word}' is not a number`, Exit.usage);
  return Number(word);
}

export default defineTool({
  name: "crm_error",
  summary: "Explain result codes",
  usage: "[-X | -r] [-n] [-l | CODE ...]",
  options: [
    flag("name", "n", "Also show the names of the codes"),
    flag("list", "l", "List all known codes"),
    flag("exit", "X", "CODE is an exit code of a tool"),
    flag("rc", "r", "CODE is a result code of Pacemaker's daemons"),
    ...outputOptions,
  ],
  run,
});
