/** The text of `quorate check` for a cluster in trouble. On a terminal, it fits one screen. */
import { listText } from "../../base/list-text.ts";
import { visibleText } from "../../base/visible-text.ts";
import type { CheckFinding } from "../../findings/finding.ts";
import { findingText } from "../../findings/text.ts";
import type { Diagnosis, Trouble } from "./trouble.ts";

/** The smallest common terminal, less the command and the next prompt. */
const ROWS = 22;
const MOST_NAMES = 5;
const MOST_FOLLOWERS = 3;
const SEE_ALL = "For all findings in full: quorate check | less\n";

/** Returns the lines that stand between a finding and its reason. */
export type DetailsOf = (trouble: Trouble) => readonly string[];

const cut = (line: string, width: number): string =>
  line.length > width ? `${line.slice(0, width - 1)}…` : line;

const rowsOf = (text: string, columns: number): number =>
  text
    .split("\n")
    .slice(0, -1)
    .reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / columns)), 0);

/** Returns a line for each thing that follows, with all that it is true of. */
function followerLines(followers: readonly CheckFinding[], width: number): readonly string[] {
  const groups = [...Map.groupBy(followers, (one) => one.state ?? one.what)];
  return groups.slice(0, MOST_FOLLOWERS).map(([rest, same]) => {
    const names = same.map(({ subjects: [name = ""] }) => name);
    const { level, what } = same[0]!;
    const text = same.length === 1 ? what : `${listText(names, MOST_NAMES)} are ${rest}`;
    return cut(`With it (${level}): ${text}.`, width);
  });
}

/** Returns all findings in full, the causes first. */
export function wholeText({ troubles, advice }: Diagnosis, detailsOf: DetailsOf): string {
  const first = troubles.flatMap((one) => [
    findingText(one.finding, detailsOf(one)),
    ...one.followers.map((follower) => findingText(follower)),
  ]);
  return [...first, ...advice.map((one) => findingText(one))].join("");
}

/** Returns the first cause in full, the next ones while they fit, and then one line for each finding. */
export function screenText(
  { troubles, advice }: Diagnosis,
  detailsOf: DetailsOf,
  summary: string,
  columns: number,
): string {
  const end = `${summary}${SEE_ALL}`;
  const line = ({ level, what }: CheckFinding): string =>
    `${cut(visibleText(`${level}: ${what}`), columns)}\n`;
  const fullText = (one: Trouble, rows: number): string => {
    const details = detailsOf(one).map((text) => cut(text, rows * columns - 2));
    return findingText(one.finding, [...details, ...followerLines(one.followers, 2 * columns - 2)]);
  };
  let left = ROWS - rowsOf(end, columns);
  const shown: string[] = [];
  const short: CheckFinding[] = [];
  for (const [at, one] of troubles.entries()) {
    const kept = at === 0 ? 0 : Math.min(troubles.length - at - 1, 3) + 1;
    const texts = [6, 3, 2].map((rows) => fullText(one, rows));
    const fitting = texts.find((text) => rowsOf(text, columns) <= left - kept);
    const text = at === 0 ? (fitting ?? texts.at(-1)) : fitting;
    if (text === undefined) short.push(one.finding);
    else {
      shown.push(text);
      left -= rowsOf(text, columns);
    }
  }
  const rest = [...short, ...advice];
  // A trouble keeps its line also on a full screen.
  const room = Math.max(Math.min(short.length, 3), rest.length <= left ? left : left - 1);
  const more = rest.length > room ? `… and ${rest.length - room} more.\n` : "";
  return [...shown, ...rest.slice(0, room).map(line), more, end].join("");
}
