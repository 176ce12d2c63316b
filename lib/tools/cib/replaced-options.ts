/** Warns of what is lost when a tool replaces, erases or upgrades the configuration. */

import { isRejection } from "../../base/error.ts";
import { element, type XmlElement } from "../../base/xml/node.ts";
import type { CibSource } from "../../client/cib-source.ts";
import { dataOf } from "../../pacemaker/cib/edit.ts";
import { replacedDecisions } from "../../pacemaker/cib/protocol-settings.ts";
import type { CibRequest } from "../../pacemaker/cib/request.ts";
import { upgradeStored } from "../../pacemaker/cib/upgrade.ts";

/** Returns a `<cib>` around an element that holds all cluster options; undefined for any other. */
function asCib(el: XmlElement | undefined): XmlElement | undefined {
  if (el?.name === "crm_config") return asCib(element("configuration", {}, [el]));
  if (el?.name === "configuration") return element("cib", {}, [el]);
  return el?.name === "cib" ? el : undefined;
}

/** Returns the lines to print if a request, which is yet to be sent, succeeds. */
export async function replacementWarnings(
  source: CibSource,
  request: CibRequest,
): Promise<readonly string[]> {
  const { op } = request;
  if (op === "cib_upgrade") {
    const { result } = await source.apply({ op: "cib_query" });
    const upgraded = result && upgradeStored(result);
    if (upgraded === undefined || isRejection(upgraded)) return [];
    return upgraded.notes.map(({ text }) => `warning: ${text}\n`);
  }
  if (op !== "cib_erase" && op !== "cib_replace") return [];
  const data = op === "cib_erase" ? element("cib") : dataOf(request);
  const after = isRejection(data) ? undefined : asCib(data);
  if (after === undefined) return [];
  const before = asCib((await source.apply({ op: "cib_query", section: "crm_config" })).result);
  if (before === undefined) return [];
  return replacedDecisions(before, after).map((text) => `warning: ${text}\n`);
}
