/** attrd_updater: sets and queries node attributes through the attribute manager. */

import { Errno } from "../../base/errno.ts";
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { typedMatches } from "../../base/pattern.ts";
import { exitOfResult, resultText } from "../../base/result-code.ts";
import { table } from "../../base/table.ts";
import { element } from "../../base/xml/node.ts";
import type { ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import { type AttributeRequest, connectAttributes } from "../../client/attributes.ts";
import { localName } from "../host/local-name.ts";
import { daemonResult } from "../manager/daemon-connection.ts";
import type { ToolBody, ToolOutput } from "../output/tool-output.ts";
import { selectedNode } from "./selected-node.ts";
import { syncPoint } from "./wait-option.ts";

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

export function usage(text: string): CrmError {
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
  if (patterned) typedMatches(given.value("pattern") ?? "", []);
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
      : (selectedNode(given.value("node"), session) ?? (await localName(session)));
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
    host: selectedNode(given.value("node"), session),
    dampening: given.value("delay"),
    set: given.value("set"),
    section: given.flag("utilization") ? "utilization" : undefined,
    isPrivate: given.flag("private"),
    task: request.command === "delete" ? "update" : (request.command as "update"),
    sync: request.sync,
  });
}

export const runAttrdUpdater: ToolBody = async (given, session, output) => {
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
};
