/** crm_failcount: shows how often a resource has failed on a node, and resets the count. */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { addScores, parseScore, type Score, scoreText } from "../../base/score.ts";
import { parseIntervalMs } from "../../base/time/interval.ts";
import { attr } from "../../base/xml/node.ts";
import type { ParsedOptions, ToolResult } from "../../cli/tool.ts";
import type { AttributeSelector } from "../../pacemaker/cib/attributes.ts";
import type { ToolBody, ToolOutput } from "../output/tool-output.ts";
import { withResources } from "../resource/context.ts";
import { cleanUp } from "../resource/history.ts";
import type { AttributeAccess } from "./attribute-access.ts";
import { withAttributes } from "./attribute-access.ts";

/** Returns the part of a fail count's name that names the operation; "" if all operations count. */
function operationSuffix(given: ParsedOptions): string {
  const operation = given.value("operation");
  if (operation === undefined) return "";
  return `#${operation}_${parseIntervalMs(given.value("interval") ?? "0") ?? 0}`;
}

/** Matches the names of a resource's fail counts, for one operation or for all. */
function namePattern(given: ParsedOptions): RegExp {
  const resource = escaped(given.value("resource") ?? "");
  const suffix = operationSuffix(given);
  return new RegExp(`^fail-count-${resource}${suffix === "" ? "(#.*)?" : escaped(suffix)}$`);
}

function escaped(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
}

function query(
  given: ParsedOptions,
  output: ToolOutput,
  access: AttributeAccess,
  selector: AttributeSelector,
): ToolResult {
  let sum: Score = 0;
  for (const { pair } of access.find(selector)) {
    sum = addScores(sum, parseScore(attr(pair, "value") ?? "") ?? 0);
  }
  const value = scoreText(sum);
  const name = `fail-count-${given.value("resource")}${operationSuffix(given)}`;
  output.line(given.flag("quiet") ? value : `scope=status  name=${name} value=${value}`);
  return output.finish(Exit.ok);
}

export const runFailcount: ToolBody = async (given, session, output) => {
  if (given.value("resource") === undefined) {
    throw new CrmError("Must supply a resource ID with -r/--resource", Exit.usage);
  }
  const update = given.value("update");
  if (update !== undefined && update !== "0") {
    throw new CrmError("A fail count can only be set to 0", Exit.usage);
  }
  return await withAttributes(session, async (access) => {
    const node = await access.nodeOf(given.value("node"));
    if (given.flag("delete") || update !== undefined) {
      // The count would reappear if the failed operations stayed in the history.
      const [resource, operation, interval] = ["resource", "operation", "interval"].map((key) =>
        given.value(key),
      );
      const request = { resource, node: node.nodeName, operation, interval };
      return output.finish(
        await withResources({ request, session, output }, (c) => cleanUp(c, true)),
      );
    }
    return query(given, output, access, {
      ...node,
      section: "status",
      pattern: namePattern(given),
    });
  });
};
