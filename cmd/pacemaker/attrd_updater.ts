/** attrd_updater: sets and queries node attributes through the attribute manager. */
import { Errno } from "../../lib/base/errno.ts";
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { exitOfResult, resultText } from "../../lib/base/result-code.ts";
import { table } from "../../lib/base/table.ts";
import { element } from "../../lib/base/xml/node.ts";
import { flag, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type OptionSpec,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { type AttributeRequest, connectAttributes } from "../../lib/client/attributes.ts";
import { selectedNode } from "../../lib/tools/attributes/selected-node.ts";
import { syncPoint, waitOption } from "../../lib/tools/attributes/wait-option.ts";
import { localName } from "../../lib/tools/host/local-name.ts";
import { daemonResult } from "../../lib/tools/manager/daemon-connection.ts";
import { outputOptions, type ToolOutput, withOutput } from "../../lib/tools/output/tool-output.ts";

const options: readonly OptionSpec[] = [
  value("name", "n", "NAME", "Name of the attribute", "Attribute"),
  value(
    "pattern",
    "P",
    "PATTERN",
    "In a change: all attributes whose names match this regular expression",
    "Attribute",
  ),
  value("update", "U", "VALUE", "Set the value", "Commands"),
  value("update-both", "B", "VALUE", "Set the value and the delay (with --delay)", "Commands"),
  flag("update-delay", "Y", "Set only the delay (with --delay)", "Commands"),
  flag("query", "Q", "Show the value (default)", "Commands"),
  flag("delete", "D", "Delete the attribute", "Commands"),
  flag("refresh", "R", "Write all attributes to the CIB again", "Commands"),
  value(
    "delay",
    "d",
    "TIME",
    "Wait this long for further changes before writing to the CIB",
    "Additional options",
  ),
  value("set", "s", "SET", "Id of the attribute set", "Additional options"),
  value("node", "N", "NODE", "Node to use (default: this one)", "Additional options"),
  flag("all", "A", "With --query: show the values on all nodes", "Additional options"),
  value("lifetime", "l", "LIFETIME", "Accepted for compatibility", "Additional options"),
  flag("private", "p", "Keep a new attribute out of the CIB", "Additional options"),
  flag("utilization", "z", "Use a utilization attribute", "Additional options"),
  waitOption,
  { key: "quiet", long: ["quiet"], short: ["q"], kind: "flag", help: "", hidden: true },
  { key: "old-update", short: ["v"], kind: "value", value: "VALUE", help: "", hidden: true },
  { key: "old-section", short: ["S"], kind: "value", value: "SECTION", help: "", hidden: true },
  ...outputOptions,
];

type Command = "update" | "update-both" | "update-delay" | "query" | "delete" | "refresh";

const commandsByOption = table<Command>({
  update: "update",
  "old-update": "update",
  "update-both": "update-both",
  "update-delay": "update-delay",
  query: "query",
  delete: "delete",
  refresh: "refresh",
});

/** Valid lifetimes, the same as in crm_attribute. */
const LIFETIMES = ["reboot", "forever", "status", "nodes"];

interface Request {
  readonly command: Command;
  readonly value: string | undefined;
  readonly sync: AttributeRequest["sync"];
}

function usage(text: string): CrmError {
  return new CrmError(text, Exit.usage);
}

/** Checks the options before anything is sent. If several commands are given, the last one counts. */
function readRequest(given: ParsedOptions): Request {
  for (const key of ["lifetime", "old-section"]) {
    const word = given.value(key);
    if (word !== undefined && !LIFETIMES.includes(word)) {
      throw usage(`Unknown value for --lifetime: ${word}`);
    }
  }
  const sync = syncPoint(given);
  const last = given.order.findLast((option) => commandsByOption[option.key] !== undefined);
  const command = last === undefined ? "query" : commandsByOption[last.key]!;
  const takesValue = command === "update" || command === "update-both";
  const named = given.value("name") !== undefined;
  const patterned = given.value("pattern") !== undefined;
  if (named && patterned)
    throw usage("Error: --name and --pattern cannot be used at the same time");
  if (patterned && (command === "query" || command === "refresh")) {
    throw usage("Error: pattern can only be used with delete or update");
  }
  if (!named && !patterned && command !== "refresh") {
    throw usage("Command requires --name or --pattern argument");
  }
  return { command, value: takesValue ? last?.value : undefined, sync };
}

async function query(
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
): Promise<ToolResult> {
  const name = given.value("name")!;
  const attributes = await connect(session);
  try {
    const node = given.flag("all")
      ? undefined
      : (selectedNode(given, session) ?? (await localName(session)));
    const values = await attributes.query(name, node);
    for (const { host, value } of values) {
      output.line(`name="${name}" host="${host}" value="${value}"`);
      output.xml(element("attribute", { name, value, host }));
    }
    return output.finish(Exit.ok);
  } catch (error) {
    const rc = daemonResult(error);
    if (rc === undefined) throw error;
    const isUnknown = rc === Errno.ENXIO;
    const text = `Could not query value of ${name}: ${isUnknown ? "attribute does not exist" : resultText(rc)}`;
    throw new CrmError(text, isUnknown ? Exit.configError : exitOfResult(rc));
  } finally {
    attributes.close();
  }
}

async function connect(session: Session) {
  try {
    return await connectAttributes(session);
  } catch (error) {
    const rc = daemonResult(error);
    if (rc === undefined) throw error;
    throw new CrmError(`Could not connect to attrd: ${resultText(rc)}`, exitOfResult(rc));
  }
}

function defined<T extends object>(fields: { [K in keyof T]: T[K] | undefined }): T {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T;
}

function updateOf(given: ParsedOptions, request: Request, session: Session): AttributeRequest {
  return defined<AttributeRequest>({
    name: given.value("name"),
    pattern: given.value("pattern"),
    value: request.value,
    host: selectedNode(given, session),
    dampening: given.value("delay"),
    set: given.value("set"),
    section: given.flag("utilization") ? "utilization" : undefined,
    isPrivate: given.flag("private"),
    task: request.command === "delete" ? "update" : (request.command as "update"),
    sync: request.sync,
  });
}

async function run(
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
): Promise<ToolResult> {
  const request = readRequest(given);
  if (request.command === "query") return query(given, session, output);
  const name = given.value("name") ?? given.value("pattern") ?? "";
  if (request.command.startsWith("update-") && given.value("delay") === undefined) {
    const letter = request.command === "update-both" ? "B" : "Y";
    output.error(`Warning: '${letter}' command given without required --delay`);
  }
  try {
    const attributes = await connectAttributes(session);
    try {
      if (request.command === "refresh") await attributes.refresh();
      else await attributes.update(updateOf(given, request, session));
    } finally {
      attributes.close();
    }
  } catch (error) {
    const rc = daemonResult(error);
    if (rc === undefined) throw error;
    const update = `update ${name}=${request.value ?? ""}`;
    const what = request.command === "refresh" ? "refresh" : update;
    throw new CrmError(`Could not ${what}: ${resultText(rc)} (${rc})`, exitOfResult(rc));
  }
  return output.finish(Exit.ok);
}

export default defineTool({
  name: "attrd_updater",
  summary: "Set and query node attributes",
  usage: "-n NAME COMMAND [OPTION ...]",
  description:
    "Uses the running cluster's attribute manager, which also writes most attributes to the CIB's status section.",
  options,
  run: (given, session) => withOutput(given, session, (output) => run(given, session, output)),
});
