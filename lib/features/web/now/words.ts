/** Small words for sentences about the cluster. */

import { listText } from "../../../base/list-text.ts";
import { isAway, nodeWord } from "../node-text.ts";
import type { NodeRow } from "./snapshot-schema.ts";

const NUMBERS = [
  "no",
  "one",
  "two",
  "three",
  "four",
  "five",
  "six",
  "seven",
  "eight",
  "nine",
  "ten",
  "eleven",
  "twelve",
];

/** Returns a small number as a word. */
export const numberWord = (count: number): string => NUMBERS[count] ?? String(count);

/** Returns a text with a capital at its beginning. */
export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Words that begin phrases about obstacles, and messages of tools. All others are names. */
const ORDINARY =
  /^(an?|after|another|cannot|could|enough|fencing|invalid|its?|no|nobody|not|nothing|only|the|there|this|ticket|unknown|with|you) /;

/** Makes a phrase begin like a sentence. Names keep their first letter. */
export const capitalised = (phrase: string): string =>
  ORDINARY.test(phrase) ? capital(phrase) : phrase;

/** Begins a sentence. Names stay as they are: "server7 joined", "Two nodes joined". */
export const opening = (text: string): string =>
  NUMBERS.includes(text.split(" ", 1)[0] ?? "") ? capital(text) : text;

/** Returns "web is", "web and db are" or "6 services are". @param kind what they are, in the plural */
export function subject(names: readonly string[], kind: string, most = 3): string {
  if (names.length > most) return `${numberWord(names.length)} ${kind} are`;
  return `${listText(names)} ${names.length === 1 ? "is" : "are"}`;
}

/** Returns "server6 is lost and server7 is offline"; "" if no node is away. */
export function awayText(nodes: readonly NodeRow[]): string {
  const away = nodes.filter(({ condition }) => isAway(condition));
  const texts = [...Map.groupBy(away, nodeWord)].map(([word, some]) => {
    const names = some.map(({ id }) => id);
    return `${subject(names, "nodes")} ${word}`;
  });
  return listText(texts);
}

/** Names in a sentence have at most so many letters together. */
const SPOKEN_LETTERS = 60;

/** Returns how many of these names a sentence has room for: at least one, and fewer than `most` if they are long. */
export function spokenCount(names: readonly string[], most: number): number {
  let count = Math.min(most, names.length);
  while (count > 1 && names.slice(0, count).join("").length > SPOKEN_LETTERS) count--;
  return count;
}
