/** Writes resources in crm's language. */

import { shellQuote } from "../../base/shell-quote.ts";

export type PartSettings = Readonly<Record<string, string | undefined>>;

/** One line in crm's language. Its quotes are also right for a shell. */
export interface ServiceStatement {
  readonly id: string;
  readonly text: string;
}

export interface ServicePart {
  readonly id: string;
  readonly agent: string;
  readonly parameters: PartSettings;
  /** Further parameters, by the expression that must be true on a node. */
  readonly byRule?: ReadonlyMap<string, PartSettings>;
  readonly timeout: string;
  readonly stopTimeout?: string | undefined;
  readonly interval?: string;
  readonly meta?: PartSettings;
  /** It starts elsewhere even if it cannot be stopped. */
  readonly mayStay?: boolean | undefined;
}

export function statement(kind: string, id: string, ...rest: readonly string[]): ServiceStatement {
  return { id, text: [kind, id, ...rest].map(shellQuote).join(" ") };
}

export function settingWords(keyword: string, settings: PartSettings): readonly string[] {
  const pairs = Object.entries(settings).flatMap(([name, value]) =>
    value ? `${name}=${value}` : [],
  );
  return pairs.length === 0 ? [] : [keyword, ...pairs];
}

export function primitiveStatement(part: ServicePart): ServiceStatement {
  const { id, agent, parameters, byRule = [], timeout, interval = "10s", meta = {} } = part;
  const withRule = ([rule, own]: readonly [string, PartSettings]): readonly string[] => {
    const [keyword, ...pairs] = settingWords("params", own);
    return keyword === undefined ? [] : [keyword, "rule", ...rule.split(" "), ...pairs];
  };
  return statement(
    "primitive",
    id,
    agent,
    ...settingWords("params", parameters),
    ...[...byRule].flatMap(withRule),
    ...settingWords("meta", meta),
    "op",
    "monitor",
    `interval=${interval}`,
    `timeout=${timeout}`,
    ...Object.entries({ start: timeout, stop: part.stopTimeout ?? timeout }).flatMap(
      ([name, time]) => ["op", name, `timeout=${time}`],
    ),
    ...(part.mayStay ? ["on-fail=ignore"] : []),
  );
}
