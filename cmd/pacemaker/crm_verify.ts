/** crm_verify: checks whether a configuration is valid and usable by the cluster (lib/tools/TOOLS.md "crm_verify"). */

import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { exitOfResult, Rc, resultText } from "../../lib/base/result-code.ts";
import { XmlError } from "../../lib/base/xml/error.ts";
import { parseXmlBytes } from "../../lib/base/xml/parse.ts";
import { writeXml } from "../../lib/base/xml/write.ts";
import { flag, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { resultCodeOf } from "../../lib/client/cib-error.ts";
import { openCib } from "../../lib/client/cib-source.ts";
import { type CibDoc, cibDoc } from "../../lib/pacemaker/cib/document.ts";
import { verifyCluster } from "../../lib/pacemaker/view/cluster-verification.ts";
import {
  schemaLines,
  UNUSABLE,
  type Verification,
  worstLevel,
} from "../../lib/pacemaker/view/verification.ts";
import { xmlInput } from "../../lib/tools/cib/xml-input.ts";
import { clusterInstant } from "../../lib/tools/host/local-time.ts";
import {
  outputOptions,
  PlainError,
  type ToolOutput,
  withOutput,
} from "../../lib/tools/output/tool-output.ts";

/** Exit codes of Pacemaker 1.1.10, on which older scripts rely. */
const CLASSIC_EXITS = { error: 2, warning: 1 } as const;

/** Reads the configuration that the options name. */
async function readConfiguration(given: ParsedOptions, session: Session): Promise<CibDoc> {
  const file = given.value("xml-file");
  if (file !== undefined && !session.exists(file)) {
    throw failed(Rc.unpackError, `${file}: no such file`);
  }
  const input = await xmlInput(given, session).catch(unreadable);
  if (input === undefined) {
    if (given.flag("live-check")) return await liveConfiguration(session);
    throw new CrmError("No input specified: use -L, -x, -X or -p", Exit.error);
  }
  try {
    const root = parseXmlBytes(input.data, input.name, { comments: true });
    if (root.name === "cib") return cibDoc(root);
    const what = `Input is not a CIB (outermost element is <${root.name}> not <cib>)`;
    throw new PlainError(what, Exit.configError);
  } catch (error) {
    return unreadable(error);
  }
}

function unreadable(error: unknown): never {
  throw error instanceof XmlError ? failed(Rc.unpackError, error.message) : error;
}

function failed(rc: number, why: string): CrmError {
  return new CrmError(`Verification failed: ${resultText(rc)} (${why})`, exitOfResult(rc));
}

async function liveConfiguration(session: Session): Promise<CibDoc> {
  try {
    const source = await openCib(session, { readOnly: true });
    try {
      return await source.document();
    } finally {
      source.close();
    }
  } catch (error) {
    const rc = resultCodeOf(error);
    if (rc === undefined) throw error;
    throw failed(rc, (error as Error).message);
  }
}

/** Prints the result as Pacemaker 1.1.10 does. */
function classicResult(
  verification: Verification,
  output: ToolOutput,
  verbosity: number,
  quiet: boolean,
): ToolResult {
  for (const line of schemaLines(verification)) output.error(line);
  if (verbosity > 0) {
    const level = (word: string) => word.padStart(8);
    if (verification.schemaProblems.length > 0) {
      output.error(`${level("error")}: main: \tCIB did not pass DTD/schema validation`);
    }
    for (const { level: word, source, text } of verification.messages) {
      if (word === "error" || word === "warning") {
        output.error(`${level(word)}: ${source}: \t${text}`);
      }
    }
  }
  if (verification.upgraded === undefined) output.error(UNUSABLE);
  const worst = worstLevel(verification);
  if (!quiet && worst === "error") {
    output.error("Errors found during check: config not valid");
    if (verbosity === 0) output.error("  -V may provide more details");
  } else if (!quiet && worst === "warning") {
    output.error("Warnings found during check: config may not be valid");
    if (verbosity === 0) output.error("  Use -V for more details");
  }
  return output.finish(worst === undefined ? Exit.ok : CLASSIC_EXITS[worst]);
}

/** Prints the result as current Pacemaker does. */
function currentResult(
  verification: Verification,
  output: ToolOutput,
  verbosity: number,
  quiet: boolean,
): ToolResult {
  const worst = worstLevel(verification);
  if (verbosity > 0 && verification.blindFaith) {
    output.log("unpack_config \twarning: Blind faith: not fencing unseen nodes");
  }
  for (const line of schemaLines(verification)) {
    if (verbosity > 0 || !output.isData) output.error(line);
  }
  if (verbosity > 0 || output.isData) {
    for (const { level, text } of verification.messages) {
      if (level === "error" || level === "warning") output.error(`${level}: ${text}`);
    }
    if (worst === "error") output.error("error: CIB did not pass schema validation");
  }
  if (verification.upgraded === undefined) output.error(UNUSABLE);
  const detail = verbosity > 0 || output.isData ? "" : " (-V may provide more detail)";
  if (!quiet && worst === "error") output.error(`Configuration invalid${detail}`);
  else if (!quiet && worst === "warning") {
    output.error(`Configuration may need attention${detail}`);
  }
  return output.finish(worst === undefined ? Exit.ok : Exit.configError);
}

async function run(given: ParsedOptions, session: Session): Promise<ToolResult> {
  return withOutput(given, session, async (output) => {
    const doc = await readConfiguration(given, session);
    const copy = given.value("save-xml");
    if (copy !== undefined) await session.writeFile(copy, writeXml(doc.root), 0o600);
    const verification = verifyCluster(doc, clusterInstant(session));
    const quiet = given.flag("quiet");
    const verbosity = quiet ? 0 : given.count("verbose");
    const render =
      verification.form === "classic" && !output.isData ? classicResult : currentResult;
    return render(verification, output, verbosity, quiet);
  });
}

export default defineTool({
  name: "crm_verify",
  summary: "Check a configuration for errors",
  usage: "(-L | -x FILE | -X XML | -p) [OPTION ...]",
  examples: [["crm_verify --live-check -V", "Check the configuration of the running cluster"]],
  options: [
    flag("live-check", "L", "Check the running cluster's configuration", "Input"),
    value("xml-file", "x", "FILE", "Check the configuration in FILE", "Input"),
    value("xml-text", "X", "XML", "Check this configuration", "Input"),
    flag("xml-pipe", "p", "Check the configuration on standard input", "Input"),
    value("save-xml", "S", "FILE", "Save the checked configuration to FILE", "Additional options"),
    {
      key: "quiet",
      long: ["quiet"],
      short: ["q", "Q"],
      kind: "flag",
      help: "Print no result, only set the exit code",
      group: "Additional options",
    },
    ...outputOptions,
  ],
  run,
});
