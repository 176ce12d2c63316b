/**
 * Compares the output of a program with the text in the walkthrough. Empty lines and the amount of white space do not matter,
 * and `{name}` in the expected text stands for a part that varies.
 */

/** What each placeholder matches. */
const PLACEHOLDERS: Readonly<Record<string, string>> = {
  date: "[A-Z][a-z]{2} [A-Z][a-z]{2} \\d{1,2} \\d\\d:\\d\\d:\\d\\d \\d{4}",
  time: "\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d(?:Z| [+-]\\d\\d:\\d\\d)",
  node: "server[678]",
  client: "[a-z_]+",
  version: "\\S+",
  any: ".*",
  clock: "\\d\\d:\\d\\d:\\d\\d",
  number: "\\d+",
};

function squeezed(text: string): readonly string[] {
  return text
    .split("\n")
    .map((line) => line.replaceAll(/\s+/g, " ").trim())
    .filter((line) => line !== "");
}

function pattern(line: string): RegExp {
  const parts = line.split(/(\{[a-z]+(?::\w+)?\})/);
  const source = parts.map((part) => {
    const placeholder = /^\{([a-z]+)(?::(\w+))?\}$/.exec(part);
    if (placeholder === null) return part.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&");
    const inner = PLACEHOLDERS[placeholder[1]!] ?? ".*";
    return placeholder[2] === undefined ? `(?:${inner})` : `(?<${placeholder[2]}>${inner})`;
  });
  return new RegExp(`^${source.join("")}$`);
}

export interface Comparison {
  /** The first line that differs, and the whole output; undefined if the texts match. */
  readonly difference: string | undefined;
  /** Values of the named placeholders: `{node:vip}` sets `vip`. */
  readonly found: Readonly<Record<string, string>>;
}

/** Compares whole texts, line by line. */
export function compare(actual: string, expected: string): Comparison {
  const got = squeezed(actual);
  const want = squeezed(expected);
  const found: Record<string, string> = {};
  for (let at = 0; at < Math.max(got.length, want.length); at++) {
    const match = want[at] === undefined ? null : pattern(want[at]!).exec(got[at] ?? "");
    if (match === null || got[at] === undefined) {
      const difference =
        `line ${at + 1}: expected ${JSON.stringify(want[at] ?? "(nothing)")}, ` +
        `got ${JSON.stringify(got[at] ?? "(nothing)")}\n--- whole output:\n${actual}`;
      return { difference, found };
    }
    Object.assign(found, match.groups ?? {});
  }
  return { difference: undefined, found };
}

/**
 * Returns a check that all lines of `expected` occur in this order; other lines may come between them.
 * @param found gets the values of the named placeholders
 */
export function listsInOrder(
  expected: string,
  found: Record<string, string> = {},
): (actual: string) => string | undefined {
  const wanted = squeezed(expected);
  return (actual) => {
    const lines = squeezed(actual);
    let at = 0;
    for (const line of wanted) {
      const next = lines.findIndex((l, index) => index >= at && pattern(line).test(l));
      if (next < 0) return `no line ${JSON.stringify(line)} where it should be in\n${actual}`;
      Object.assign(found, pattern(line).exec(lines[next])?.groups);
      at = next + 1;
    }
    return undefined;
  };
}
