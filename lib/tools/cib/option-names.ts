/** For tools that send requests to the CIB: setting one name of a cluster option replaces its other names. */
import { attr, child, childrenOf, type XmlElement } from "../../base/xml/node.ts";
import type { CibAnswer, CibSource } from "../../client/cib-source.ts";
import { deleteRequest, setRequest } from "../../pacemaker/cib/attributes.ts";
import { namesOfOption, outdatedPairs } from "../../pacemaker/cib/option-names.ts";
import type { CibRequest } from "../../pacemaker/cib/request.ts";

/** Returns the names of the renamed cluster options in the data of a request. */
function renamedOptions(el: XmlElement, isOption: boolean): readonly string[] {
  if (el.name !== "nvpair") {
    return el.children.flatMap((inner) =>
      renamedOptions(inner, el.name === "cluster_property_set"),
    );
  }
  const name = attr(el, "name") ?? "";
  return isOption && namesOfOption(name).length > 1 ? [name] : [];
}

/** Returns the names of the renamed cluster options that a request sets. pcs sends every change as a patch. */
function optionsSetBy({ op, section, data }: CibRequest): readonly string[] {
  if (data === undefined) return [];
  if (op === "cib_modify" || op === "cib_create")
    return renamedOptions(data, section === "crm_config");
  if (op !== "cib_apply_diff") return [];
  return childrenOf(data, "change")
    .filter((change) => attr(change, "path")?.startsWith("/cib/configuration/crm_config"))
    .flatMap((change) => (child(change, "change-result") ?? change).children)
    .flatMap((changed) => renamedOptions(changed, true));
}

/** Applies a request, and removes the other names of the options that it sets. Returns the first failure, or the request's answer. */
export async function applyWithOneName(source: CibSource, request: CibRequest): Promise<CibAnswer> {
  const answer = await source.apply(request);
  const given = answer.rc === 0 ? optionsSetBy(request) : [];
  if (given.length === 0) return answer;
  const selector = { section: "crm_config" } as const;
  for (const { setId, pair, renamed } of outdatedPairs((await source.document()).root, given)) {
    const next = await source.apply(
      renamed === undefined
        ? deleteRequest(selector, { setId, pair })
        : setRequest(selector, { setId, pair: renamed }, attr(pair, "value") ?? ""),
    );
    if (next.rc !== 0) return next;
  }
  return answer;
}
