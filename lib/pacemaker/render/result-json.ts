/**
 * JSON output of all tools (docs/reference/json.md), built from the elements of their XML output. The type of a member depends only on
 * its name, never on how much data there is, so that a program written for one cluster works with any other.
 */
import { lazy } from "../../base/lazy.ts";
import { exitCode } from "../../base/result-code.ts";
import { CDATA, type XmlElement } from "../../base/xml/node.ts";
import { statusAttributes } from "./status-attributes.ts";

/** Raised when a member changes its meaning or type; new members do not raise it. */
const FORMAT_VERSION = 1;

const wordsOf = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** Elements that can occur only once in their parent. All others become lists, even if there is only one. */
const singleElements = lazy(() =>
  wordsOf(`actions agent-status allocations bans cluster-info cluster_options cluster_status constraints
  content crmd current_dc date dc deprecated digests duration duration_ends end failures features
  fence_history injections last-fenced last_change last_update longdesc md5-sum metadata
  modifications node-info node_attributes node_history nodes nodes_configured now operations output
  overrides pacemakerd parameters patchset period plan reason replaced-with resource-agent
  resource-agent-action resource-settings resource_config resources resources_configured
  revised_cluster_status rule-check shadow shortdesc stack start summary tickets timings transition
  updated utilizations validate version xml xml-patchset`),
);

const TYPED_OUTSIDE_STATUS = `advanced code count execution_code generated others outage-known
  outage-ms quorum remain_stopped running unhealthy`;

/** Attributes that are integers or booleans. Scores stay text, as they can be INFINITY. */
const typedAttributes = lazy(
  () => new Set([...statusAttributes("typed"), ...wordsOf(TYPED_OUTSIDE_STATUS)]),
);

type Json = string | number | boolean | readonly Json[] | { readonly [name: string]: Json };

function typedValue(name: string, text: string): Json {
  if (!typedAttributes().has(name)) return text;
  if (text === "true" || text === "false") return text === "true";
  return /^-?\d{1,15}$/.test(text) ? Number(text) : text;
}

/** Returns the text of an element that has nothing else, otherwise undefined. */
function textOnly(node: XmlElement): string | undefined {
  if (node.attrs.size > 0) return undefined;
  const [only] = node.children;
  if (only !== undefined) return only.name === CDATA ? (only.text ?? "") : undefined;
  return node.text;
}

function jsonOf(node: XmlElement): Json {
  const text = textOnly(node);
  if (text !== undefined) return text;
  const members = [...node.attrs].map(([name, value]) => [name, typedValue(name, value)] as const);
  if (node.text !== undefined) members.push(["text", node.text]);
  return { ...Object.fromEntries(members), ...membersOf(node.children) };
}

function membersOf(children: readonly XmlElement[]): Readonly<Record<string, Json>> {
  const lists = new Map<string, Json[]>();
  for (const node of children) {
    const list = lists.get(node.name) ?? [];
    list.push(jsonOf(node));
    lists.set(node.name, list);
  }
  return Object.fromEntries(
    [...lists].map(([name, list]) => {
      const [only] = list;
      return [name, singleElements().has(name) && only !== undefined ? only : list];
    }),
  );
}

/** Returns the whole output. `request` is the command line as typed. */
export function resultJson(
  request: string,
  content: readonly XmlElement[],
  exit = 0,
  errors: readonly string[] = [],
): string {
  const status = { code: exit, message: exitCode(exit).text, errors };
  const answer = { format: FORMAT_VERSION, request, status, ...membersOf(content) };
  return `${JSON.stringify(answer, undefined, 2)}\n`;
}
