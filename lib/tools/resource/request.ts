/** What a command of crm_resource works on, and how. The members are named after the tool's options. */
import type { ParsedOptions } from "../../cli/tool.ts";

const SWITCHES = [
  "force",
  "quiet",
  "meta",
  "utilization",
  "element",
  "recursive",
  "promoted",
  "expired",
] as const;
const VALUES = {
  resource: "resource",
  node: "node",
  operation: "operation",
  interval: "interval",
  lifetime: "lifetime",
  timeout: "timeout",
  setName: "set-name",
  nvpair: "nvpair",
  parameterValue: "parameter-value",
  resourceType: "resource-type",
  class: "class",
  provider: "provider",
  agent: "agent",
} as const;

export type ResourceRequest = { readonly [Name in (typeof SWITCHES)[number]]?: boolean } & {
  readonly [Name in keyof typeof VALUES]?: string | undefined;
} & {
  /** NAME=VALUE words from --option, and from the arguments. */
  readonly parameters?: readonly string[];
  readonly overrides?: readonly string[];
  readonly verbosity?: number;
  readonly isXml?: boolean;
};

export function resourceRequest(given: ParsedOptions): ResourceRequest {
  return {
    ...Object.fromEntries(SWITCHES.map((name) => [name, given.flag(name)])),
    ...Object.fromEntries(Object.entries(VALUES).map(([name, key]) => [name, given.value(key)])),
    parameters: given.list("option"),
    overrides: given.positionals,
    verbosity: given.count("verbose"),
    isXml: given.value("output-as") === "xml",
  };
}
