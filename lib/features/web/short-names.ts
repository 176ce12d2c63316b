/** What tells the names of nodes from each other, where there is little room. */

const MOST_LETTERS = 3;

/** Returns how many letters all names have in common at their beginning. At least one letter of each remains. */
export function commonLength(names: readonly string[]): number {
  const [first = ""] = names;
  const isCommon = (at: number) =>
    names.every((name) => name[at] === first[at] && at < name.length - 1);
  let length = 0;
  while (names.length > 1 && isCommon(length)) length++;
  return length;
}

/** Returns the part of each name that tells it from the others: "server6" is "6". If no short part does, nodes are numbered. */
export function shortNames(names: readonly string[]): ReadonlyMap<string, string> {
  const common = commonLength(names);
  const ways = [
    names.map((name) => name.slice(common, common + MOST_LETTERS)),
    names.map((name) => name.slice(-MOST_LETTERS)),
  ];
  const found = ways.find((way) => new Set(way).size === names.length);
  return new Map(names.map((name, at) => [name, found?.[at] ?? `#${at + 1}`]));
}
