/** cibadmin: queries and edits the cluster configuration (lib/tools/TOOLS.md "cibadmin"). */

import { Errno } from "../../base/errno.ts";
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { exitOfResult, Rc, resultText } from "../../base/result-code.ts";
import { table } from "../../base/table.ts";
import { onDiskDigest, versionedDigest } from "../../base/xml/digest.ts";
import { XmlError } from "../../base/xml/error.ts";
import { attr, childrenOf, element, type XmlElement } from "../../base/xml/node.ts";
import { parseXmlBytes } from "../../base/xml/parse.ts";
import { writeXml } from "../../base/xml/write.ts";
import { helpText } from "../../cli/help.ts";
import { lastAction } from "../../cli/options.ts";
import type { ParsedOptions, Session, Tool, ToolResult } from "../../cli/tool.ts";
import { resultCodeOf } from "../../client/cib-error.ts";
import { type CibAnswer, openCib } from "../../client/cib-source.ts";
import { isExempt } from "../../pacemaker/cib/acl.ts";
import { sectionPaths } from "../../pacemaker/cib/elements.ts";
import { CallOption, type CibOperation, emptyCib } from "../../pacemaker/cib/operations.ts";
import type { CibRequest } from "../../pacemaker/cib/request.ts";
import { schemaOf } from "../../pacemaker/cib/schema.ts";
import { problemText, validateCib } from "../../pacemaker/cib/validate.ts";
import type { ToolOutput } from "../output/tool-output.ts";
import { applyWithOneName } from "./option-names.ts";
import { replacementWarnings } from "./replaced-options.ts";
import { type AccessForm, renderAccess } from "./show-access.ts";
import { xmlInput } from "./xml-input.ts";

const DANGEROUS =
  "The supplied command is considered dangerous. To prevent accidental destruction of the " +
  "cluster, the --force flag is required in order to proceed.";

export const DEFAULT_SECONDS = 30;

/** The commands and their operations on the CIB. */
const operations = table<CibOperation>({
  query: "cib_query",
  upgrade: "cib_upgrade",
  erase: "cib_erase",
  bump: "cib_bump",
  create: "cib_create",
  modify: "cib_modify",
  patch: "cib_apply_diff",
  replace: "cib_replace",
  delete: "cib_delete",
  "delete-all": "cib_delete",
});

const otherCommands: ReadonlySet<string> = new Set(["empty", "md5-sum", "md5-sum-versioned"]);
const commandsWithData: ReadonlySet<string> = new Set([
  "create",
  "modify",
  "patch",
  "replace",
  "md5-sum",
  "md5-sum-versioned",
]);
const unsafeCommands: ReadonlySet<string> = new Set(["upgrade", "erase", "delete-all"]);

/** Returns the last command given, which is the one that counts. */
function commandOf(given: ParsedOptions): string {
  const last = given.order.findLast(
    ({ key }) => operations[key] !== undefined || otherCommands.has(key),
  );
  return last?.key ?? "query";
}

/** Reads the element that the options supply. */
async function readData(given: ParsedOptions, session: Session): Promise<XmlElement | undefined> {
  const input = await xmlInput(given, session);
  if (input === undefined) return undefined;
  const { data, name } = input;
  try {
    return parseXmlBytes(data, name, { comments: true });
  } catch (error) {
    if (!(error instanceof XmlError)) throw error;
    const place = error.line === undefined ? "" : ` (line ${error.line})`;
    const text = `Couldn't parse input from ${name}: ${error.reason}${place}`;
    throw new CrmError(text, Exit.configError);
  }
}

export async function runCibadmin(
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
  tool: Tool,
): Promise<ToolResult> {
  if (given.positionals.length > 0) {
    const words = given.positionals.join(" ");
    output.error(`${session.program}: non-option ARGV-elements: ${words}`);
    if (!output.isData) output.error(`\n${helpText(tool).trimEnd()}`);
    return output.finish(Exit.usage);
  }
  const name = commandOf(given);
  if (unsafeCommands.has(name) && !given.flag("force"))
    return output.finish(Exit.unsafe, DANGEROUS);
  const timeoutMs = timeoutOf(given, output);
  if (name === "empty") return printEmpty(given, output);
  const form = accessForm(given, session, name);
  const data = await readData(given, session);
  const needsTarget = name === "delete" || name === "delete-all";
  if (data === undefined && commandsWithData.has(name)) {
    const text = "The supplied command requires input via --xml-file, --xml-text, or --xml-pipe";
    return output.finish(Exit.usage, text);
  }
  if (needsTarget && data === undefined && given.value("xpath") === undefined) {
    const text =
      "The supplied command requires either --xpath or input via --xml-file, --xml-text, or --xml-pipe";
    return output.finish(Exit.usage, text);
  }
  if (name === "md5-sum" || name === "md5-sum-versioned") {
    const { hex: digest } = name === "md5-sum" ? onDiskDigest(data!) : versionedDigest(data!);
    output.line(digest);
    output.xml(element("md5-sum", { digest }));
    return output.finish(Exit.ok);
  }
  return apply(given, session, output, { name, data, form, timeoutMs });
}

/** Returns how long to wait for an answer. */
function timeoutOf(given: ParsedOptions, output: ToolOutput): number {
  const seconds = Number.parseInt(given.value("timeout") ?? `${DEFAULT_SECONDS}`, 10);
  if (seconds > 0) return seconds * 1000;
  output.error(`Timeout must be positive, defaulting to ${DEFAULT_SECONDS}`);
  return DEFAULT_SECONDS * 1000;
}

function printEmpty(given: ParsedOptions, output: ToolOutput): ToolResult {
  const schema = given.value("empty");
  if (schema !== undefined && schema !== "" && schemaOf(schema) === undefined) {
    return output.finish(Exit.usage, `unknown schema '${schema}'`);
  }
  const { root } = emptyCib(schema === undefined || schema === "" ? {} : { schema });
  output.document(writeXml(root));
  return output.finish(Exit.ok);
}

/** Returns the form that --show-access asks for; undefined without it. */
function accessForm(given: ParsedOptions, session: Session, name: string): AccessForm | undefined {
  const wanted = given.value("show-access");
  if (wanted === undefined || name !== "query") return undefined;
  if (given.value("user") === undefined) {
    throw new CrmError("-U/--user is required with -S/--show-access", Exit.usage);
  }
  switch (wanted) {
    case "color":
    case "text":
    case "namespace":
      return wanted;
    case "":
    case "auto":
      return session.columns === undefined ? "text" : "color";
    default:
      throw new CrmError(`Invalid value '${wanted}' for option '--show-access'`, Exit.usage);
  }
}

/** Returns the section or XPath to which the operation is limited. If there are several, the last one counts. */
function scopeOf(
  given: ParsedOptions,
  output: ToolOutput,
): { readonly section: string | undefined; readonly isXPath: boolean } {
  const last = lastAction(given, ["scope", "xpath"]);
  if (last === undefined) return { section: undefined, isXPath: false };
  if (last.key === "xpath") return { section: last.value, isXPath: true };
  if (sectionPaths().has(last.value)) return { section: last.value, isXPath: false };
  output.error(
    `Invalid value '${last.value}' for '--scope'. Operation will apply to the entire CIB`,
  );
  return { section: undefined, isXPath: false };
}

function callOptions(given: ParsedOptions, name: string, isXPath: boolean): number {
  let bits = 0;
  if (isXPath) bits |= CallOption.xpath;
  if (given.flag("node-path") && isXPath) bits |= CallOption.xpathAddress;
  if (given.flag("no-children")) bits |= CallOption.noChildren;
  if (given.flag("allow-create")) bits |= CallOption.canCreate;
  if (given.flag("local")) bits |= CallOption.scopeLocal;
  if (name === "delete-all") bits |= CallOption.multiple;
  return bits;
}

interface Task {
  readonly name: string;
  readonly data: XmlElement | undefined;
  readonly form: AccessForm | undefined;
  readonly timeoutMs: number;
}

async function apply(
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
  { name, data, form, timeoutMs }: Task,
): Promise<ToolResult> {
  const { section, isXPath } = scopeOf(given, output);
  const user = given.value("user");
  let source: Awaited<ReturnType<typeof openCib>>;
  try {
    const asUser = form === undefined ? user : undefined;
    source = await openCib(session, { user: asUser, readOnly: name === "query", timeoutMs });
  } catch (error) {
    const rc = resultCodeOf(error);
    if (rc === undefined) throw error;
    return output.finish(
      exitOfResult(rc),
      `Could not connect to the CIB API: ${resultText(rc)} (${(error as Error).message})`,
    );
  }
  try {
    const request: CibRequest = {
      op: operations[name] ?? "cib_query",
      section,
      data,
      options: callOptions(given, name, isXPath),
    };
    const warnings = await replacementWarnings(source, request);
    const answer = await applyWithOneName(source, request);
    if (answer.rc !== 0) return failed(output, name, answer);
    for (const line of warnings) session.warn(line);
    if (answer.result !== undefined) show(given, output, answer.result, user ?? "", form);
    return output.finish(Exit.ok);
  } finally {
    source.close();
  }
}

function failed(output: ToolOutput, name: string, answer: CibAnswer): ToolResult {
  if (name === "upgrade" && answer.rc === Rc.schemaUnchanged) {
    output.line("Upgrade unnecessary: Schema is already the latest available");
    return output.finish(Exit.ok);
  }
  // Report each problem before the result.
  if (answer.rc === Rc.schemaValidation && answer.result !== undefined) {
    for (const problem of validateCib(answer.result, "exact")) output.log(problemText(problem));
  }
  if (answer.rc === Errno.EINVAL && answer.why !== undefined)
    output.error(`cibadmin: ${answer.why}`);
  if (answer.result !== undefined) output.document(writeXml(answer.result));
  return output.finish(exitOfResult(answer.rc), `CIB API call failed: ${resultText(answer.rc)}`);
}

function show(
  given: ParsedOptions,
  output: ToolOutput,
  result: XmlElement,
  user: string,
  form: AccessForm | undefined,
): void {
  if (form !== undefined) {
    if (isExempt(user)) {
      throw new CrmError(
        `Could not evaluate ACLs for ${user}: ${resultText(Rc.already)}`,
        exitOfResult(Rc.already),
      );
    }
    output.document(renderAccess(result, user, form));
    return;
  }
  if (given.flag("node-path") && given.value("xpath") !== undefined) {
    const paths = result.name === "xpath-query" ? childrenOf(result, "xpath-query-path") : [result];
    output.document(paths.map((path) => `${attr(path, "id") ?? ""}\n`).join(""));
    return;
  }
  output.document(writeXml(result));
}
