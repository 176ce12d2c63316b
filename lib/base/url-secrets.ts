/** The part of the rule in secrets.ts for keys in http and https URLs that no name announces. */

/** Where a secret is in a text. */
export type TextRange = readonly [start: number, end: number];

const URL_IN_TEXT = /\bhttps?:\/\/(?:(?!,https?:)[^\s'"`<>|;()\\])+/gi;
const WEBHOOK_NAME = /recipient$|webhook/i;
const WEBHOOK_URL = /[/.](web)?hooks?[/.]/i;
/** A webhook's path is shown as far as it has only words that every such service uses. */
const USUAL_PATH =
  /^(?:\/+(?:(?:web)?hooks?|api|v\d+|services|alerts?|events?|notify|health(?:z|check)?|readyz?|livez?|ping|metrics|status|cluster|pacemaker)(?![^/]))*\/*/i;
const KEY_NAME = /^(k|sig|signature)$/i;
/** It stands for a secret that another rule has found, so that a masked URL is divided as the real one. */
const FOUND = "\0";

const HEXADECIMAL = /^[\da-f]{8}[\da-f-]{8,}$/i;
/** A collection, the version of an API, or the name of an id: `/zones/`, `/v3/`, `?id=`. */
const BEFORE_ID =
  /(?:s(?<!keys|tokens|secrets|pings|heartbeats)\/|\/v[\d.]+\/|id(?<!(?:app|sess|session|\bs)_?id)=)$/i;
const CHANGE = /[a-z](?=\d|[A-Z](?![a-z]{3}))|[A-Z](?=\d)|\d(?=[A-Za-z])/g;

/** Generated keys change often between digits, small letters and capitals. Words and versions do not. */
function looksRandom(text: string): boolean {
  const plain = text.replace(/%\w\w/g, "%");
  return (
    text.length >= 10 && /[a-z\d]{8}|[A-Z]/.test(plain) && (plain.match(CHANGE)?.length ?? 0) > 3
  );
}

function placesInUrl(url: string, isWebhook: boolean, mask: string): readonly TextRange[] {
  const places: TextRange[] = [];
  const judge = (start: number, text: string, isKey = false): void => {
    // In a command, `$` begins a variable that has the key.
    if (text === "" || text.includes(FOUND) || text.startsWith("$")) return;
    const isId =
      !isWebhook && HEXADECIMAL.test(text) && BEFORE_ID.test(url.slice(places.at(-1)?.[1], start));
    if (isKey || text.startsWith(mask) || (!isId && looksRandom(text)))
      places.push([start, start + text.length]);
  };
  const [, origin = "", path = "", query = ""] = /^(\w+:\/\/[^/?#]*)([^?#]*)([^#]*)/.exec(url)!;
  judge(origin.indexOf("/") + 2, /\/\/([^:]*)(?::.*)?@/.exec(origin)?.[1] ?? "");
  const shown = USUAL_PATH.exec(path)![0].length;
  if (isWebhook) judge(origin.length + shown, path.slice(shown), true);
  else for (const step of path.matchAll(/[^/]+/g)) judge(origin.length + step.index, step[0]);
  for (const pair of query.matchAll(/([?&](?:([\w.-]+)=(?=[^=&]))?)([^&]*)/g)) {
    const [, head = "", name = "", value = ""] = pair;
    const start = origin.length + path.length + pair.index + head.length;
    judge(start, value, KEY_NAME.test(name) || (isWebhook && value.length >= 8));
  }
  return places;
}

/**
 * Returns the places of keys in the URLs of a value.
 * @param found the places of its other secrets, in their order
 */
export function keysInUrls(
  name: string,
  value: string,
  found: readonly TextRange[],
  mask: string,
): readonly TextRange[] {
  if (!value.includes("://")) return [];
  const blanked = found.map(
    ([start, end], at) => value.slice(found[at - 1]?.[1], start) + FOUND.repeat(end - start),
  );
  const rest = blanked.join("") + value.slice(found.at(-1)?.[1]);
  return [...rest.matchAll(URL_IN_TEXT)].flatMap(({ 0: url, index }) =>
    placesInUrl(url, WEBHOOK_NAME.test(name) || WEBHOOK_URL.test(url), mask).map(
      ([start, end]): TextRange => [index + start, index + end],
    ),
  );
}

const CHECK_NAME = /^(status\d*|test)?url$/;
const LOCAL_URL = /^:\/\/(localhost|127\.[\d.]+|\[::1\])[:/]/;
/** What follows these is a key, unless a check has only words there. */
const BEFORE_KEY =
  /\b(?:(?:web)?hooks?[/.]|(?:push|ping|heartbeats?|integrations?|(?:api)?keys?|secrets?|tokens?)\/)|-ping\./i;
const ONLY_WORDS = /^(?:(?:[A-Z]?[a-z]{1,15}(?:\d[a-z]?)?)?(?:[-_./]|$))*$/;
const WORD = "(?:[A-Z][a-z]?|[a-z]{0,2})[aeiou](?:[a-z]?[a-z]?[aeiou])*[a-z]{0,3}";
const NUMBERS = String.raw`(?:[A-Zv]?\d+[A-Z]?|[-_.])*`;
/** The name of an application, with one long word and its numbers: `B2BPortalV2`, `shop2024Q3v2`. */
const NAME_WITH_NUMBERS = new RegExp(
  `^(?=.{1,15}$)${NUMBERS}(?=[A-Za-z][a-z]{3})${WORD}${NUMBERS}$`,
);

/** Returns whether a place from `keysInUrls` is a part of a path that has words, and no key. */
export function isPlainPath(name: string, value: string, [start, end]: TextRange): boolean {
  const head = value.slice(value.lastIndexOf("://", start), start);
  const text = value.slice(start, end);
  if (WEBHOOK_NAME.test(name) || !/^:\/\/[^/?]*\/[^?]*$/.test(head)) return false;
  const sign = BEFORE_KEY.exec(head + text);
  if (sign === null) return NAME_WITH_NUMBERS.test(text);
  const isCheck = CHECK_NAME.test(name) || LOCAL_URL.test(head);
  return isCheck && ONLY_WORDS.test((head + text).slice(sign.index + sign[0].length));
}
