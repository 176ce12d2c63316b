/** --wait of the tools that set attributes: when the attribute manager answers. */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { value } from "../../cli/option-makers.ts";
import type { ParsedOptions } from "../../cli/tool.ts";
import type { AttributeRequest } from "../../client/attributes.ts";

export const waitOption = value(
  "wait",
  "W",
  "no|local|cluster",
  "When to return: at once, or when this node or all nodes have the value",
  "Additional options",
);

/** Returns the point that --wait names; undefined if the tool should not wait. Throws CrmError for any other word. */
export function syncPoint(given: ParsedOptions): AttributeRequest["sync"] {
  const word = given.value("wait");
  if (word === undefined || word === "no") return undefined;
  if (word === "local" || word === "cluster") return word;
  throw new CrmError("--wait= must be one of 'no', 'local', 'cluster'", Exit.usage);
}
