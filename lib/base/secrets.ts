/**
 * The one rule for what is secret: the value of a parameter such as `db_pass`, and the part of any text that such a name, a URL or the
 * option of a program marks as a password. Whatever Quorate shows to people has asterisks there.
 */

import { isPlainPath, keysInUrls, type TextRange } from "./url-secrets.ts";

/** What stands for a secret value. */
export const SECRET_MASK = "******";

/** What the configuration has instead of a value that each host keeps in a file (cibsecret). */
export const SECRET_PLACEHOLDER = "lrm://";

const anyOf = (...patterns: readonly string[]): RegExp => new RegExp(patterns.join("|"), "i");

const SECRET_NAME = anyOf(
  "pas+w|pas+ow?rd|psas+w|pas+phrase|passcode|secret|access_key",
  "(?<!by|com|sur|proxy_)pass\\d*$",
  "(pwd?|psk|community|masterauth|erlang_cookie)\\d*$",
  "(api|auth|account|private|shared|encryption|licen[cs]e|application|consumer|master)[_-]?key$",
  "^(key|auth)$",
  "token$",
);

/** These say where a secret is, or how it is used. */
const HARMLESS_NAME = anyOf(
  "(file|script|path|dir|location|command|cmd|method|use_empty)$",
  "[_.-](name|type|length|timeout|prompt|policy|ttl|url)$",
  "^(no|use|ask)[_-]",
);

/** The same names serve for corosync's token, for methods of authentication, for keys of SCSI reservations, and for files with keys. */
const HARMLESS_VALUES: readonly (readonly [name: RegExp, value: RegExp])[] = [
  [/^token$|[_.][rt]x_token$|\.token$/i, /^\d{1,9}$/],
  [
    /^auth$/i,
    /^(none|no|yes|on|off|true|false|\d|md[25]|sha-?\d*|password|straight|oem|plain|basic|digest|cephx|chap|ldap|pam|sasl|krb5?|kerberos|gssapi)$/i,
  ],
  [/^key$/i, /^(0x)?[\da-f]{1,16}$/i],
  [/(key|secret|token|^pwd)$/i, /^@?\/(etc|var|usr|opt|run|srv|root|home)(\/[\w.@-]+)*$/],
];

/** True if the name of a parameter says that its value is secret. */
export const isSecretName = (name: string): boolean =>
  SECRET_NAME.test(name) && !HARMLESS_NAME.test(name);

/** Returns whether the whole value of a parameter is secret. */
export function isSecretParameter(name: string, value: string): boolean {
  if (value === "" || value === SECRET_PLACEHOLDER || !isSecretName(name)) return false;
  return !HARMLESS_VALUES.some(([names, values]) => names.test(name) && values.test(value));
}

/** Says whether a value is secret. Users can add names to those of the rule. */
export type SecretTest = (name: string, value: string) => boolean;

const QUOTED = String.raw`"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'`;
/** A word of a command line. A quote at its end closes a text around the command. */
const WORD = String.raw`(?:${QUOTED})(?:(?![^\s,;&)}\]'"])|\S+)|(?:\\.|\S)*[^\s'"]`;

/** Returns the pattern of an option that has a password only in some programs: elsewhere, -p is a port. */
const optionOf = (programs: string, option: string): string =>
  String.raw`\b(?:${programs})\b[^\n|;&]{0,500}?\s${option}(${WORD})`;

/** The scheme of a header `Authorization` is shown: exported files have `Bearer ******`. */
const SCHEME = "(?:[A-Za-z]+ +)?";
const CREDENTIALS = new RegExp(`^ *${SCHEME}(.+)`, "ds");

/** Passwords that no name announces, in the first group. */
const UNNAMED: readonly RegExp[] = [
  // Many passwords in URLs are not escaped, so they reach to the last @, unless that begins the version of a mask.
  String.raw`://[^\s:/[]*:(?!\d+[/?#]\S*[=/])((?:(?!://|",")\S)+)@(?!sha256:|(?<=\*{6}@)\d+\.\d+(?![\w.]))`,
  String.raw`\bsips?:[^\s:@]+:(\S+)@`,
  String.raw`(?<![\w/])\w+:(?!//)(\S{1,200})@(?:tcp|unix)\(`,
  String.raw`(?:\bjdbc:oracle:\w+:|\b(?:sqlplus|rman target|dgmgrl)(?: -\w+)* )\w+/([^\s@]+)`,
  String.raw`(?:\b[Aa]uthorization: *(?:Basic|[Tt]oken)|\bBearer) +([^\s'"]+)`,
  String.raw`\bwebhook_authorization=(?:["']${SCHEME})?([^\s'"]+)`,
  String.raw`(?<!\S)(?:-[uU]|--(?:proxy-)?user)[ =]['"]?[\w.@\\-]+%(${WORD})`,
  String.raw`(?<!\S)-u ?\w+ (?:-[^\n|;&]{0,200} )?-p(?!\d+\b)(${WORD})`,
  String.raw`(?<!\S)-U ?\w+ (?:-[^\n|;&]{0,200} )?-P ?(${WORD})`,
  String.raw`(?<!\S)-y ?(?:hmac-[\w-]+:)?[\w.-]+:([\w+/=*]{6,}(?:@[\d.]+)?)(?!\S)`,
  String.raw`://hooks\.slack\.com/services/([^\s'"]+)`,
  String.raw`(?<![\w-])(?:requirepass|masterauth) +(?![=:])(${WORD})`,
  String.raw`\b(?:PASSWORD|password|IDENTIFIED BY|identified by) +(${QUOTED})`,
  // nginx quotes a URL without its scheme.
  String.raw`"[\w.-]+:(?!//)([^\s"@]{1,200})@[\w.-]+:\d`,
  String.raw`\bstats auth +[^\s:]+:(${WORD})`,
  "-----BEGIN [A-Z ]*PRIVATE KEY-----([^]*?)(?:-----END|$)",
  optionOf("mysql\\w*|mariadb[\\w-]*", "-p"),
  optionOf("sshpass|fence_\\w+", "-p ?"),
  optionOf("ipmitool", "-P ?"),
  optionOf("redis-cli|valkey-cli", "-a "),
  optionOf("ldap[a-z]+", "-w ?"),
  optionOf("curl", String.raw`(?:-[uU] ?|--(?:proxy-)?user[ =])['"]?[^\s:]+:`),
].map((pattern) => new RegExp(pattern, "dg"));

/** `user/password@host` and `user:password@host` mean that only where a connection is expected. */
const CONNECTION_NAME = /conn|dsn|ur[il]$|proxy|login/i;
const BARE_LOGIN = /^(?!sips?:|mailto:)[\w.-]+[:/](?!\/)(.+)@/d;

/** `name=`, `name = `, `name: `, `"name":`, `name (str) = ` and `--name `. */
const NAMED =
  /(?<![\w.-])(-*)([\w.][\w.-]*)(["']?(?: \(\w+\))?(?:=|[ \t]+=[ \t]*|:[ \t]+)|["']:|[ \t]+(?!-))/g;

const sticky = (pattern: string): RegExp => new RegExp(pattern, "y");
const quotedOr = (pattern: string): RegExp => sticky(`(?:${QUOTED})(?![^\\s,;&])|${pattern}`);

/** A value ends at the character that its name follows: in options of mounts, ODBC strings and queries of URLs. */
const VALUES = new Map([
  [",", quotedOr(String.raw`(?:,,|[^\s,]| (?![-/])(?=[^\s,]*(?:,|$)))+`)],
  [";", quotedOr(String.raw`\{(?:\}\}|[^}\n])*\}|[^;\n]+`)],
  ["&", sticky(String.raw`[^\s&]+`)],
  ["?", sticky(String.raw`[^\s&]+`)],
]);
/** The first of a list, whose separator is not known yet. */
const FIRST_VALUE = sticky(
  String.raw`(?:${QUOTED})(?![^\s,;&)}\]'"])|\S+?(?=[,;&][\w.-]+=)|${WORD}`,
);

function withoutQuotes(text: string, [start, end]: TextRange): TextRange {
  const isQuoted = end - start >= 2 && /^(["']).*\1$/s.test(text.slice(start, end));
  return isQuoted ? [start + 1, end - 1] : [start, end];
}

function namedPlaces(text: string, isSecret: SecretTest): readonly TextRange[] {
  const places: TextRange[] = [];
  for (const { 0: head, 1: dashes, 2: name = "", 3: sign = "", index } of text.matchAll(NAMED)) {
    if (index < (places.at(-1)?.[1] ?? 0)) continue;
    const before = text[index - 1] ?? "";
    const isWord = dashes === "" && sign.trim() === "";
    // Outside of URLs, a "key" is that of an operation or a table.
    const isKey = name === "key" && !/[?&]/.test(before);
    // Logs have "auth:" before any message about a login.
    const isTopic = name === "auth" && sign.includes(":");
    // MySQL says with this whether one was given.
    const isRemark = /^\(using password: (YES|NO)\)/.test(text.slice(index - 7, index + 14));
    // A key in Base64 can end in what looks like a name.
    const isPadding = before === "=" && text.startsWith("==", index + name.length);
    if (isWord || isPadding || isKey || isTopic || isRemark || !isSecret(name, "?")) continue;
    const value = (sign === "=" && VALUES.get(before)) || FIRST_VALUE;
    value.lastIndex = index + head.length;
    if (!value.test(text)) continue;
    const place = withoutQuotes(text, [index + head.length, value.lastIndex]);
    if (isSecret(name, text.slice(...place))) places.push(place);
  }
  return places;
}

/** Returns the places in their order. Those that overlap become one. */
function joined(places: readonly TextRange[]): readonly TextRange[] {
  const all: TextRange[] = [];
  for (const [start, end] of places.toSorted(([a], [b]) => a - b)) {
    const last = all.at(-1);
    if (last === undefined || start > last[1]) all.push([start, end]);
    else all[all.length - 1] = [last[0], Math.max(last[1], end)];
  }
  return all;
}

/** No pattern matches these. Each operation in the status has two, such as `transition-key`. */
const ONLY_NUMBERS = /^[\da-f:;-]+$/;

function passwordPlaces(name: string, value: string, isSecret: SecretTest): readonly TextRange[] {
  if (isSecret(name, value)) return [[0, value.length]];
  // In `Token token=KEY`, the name marks the secret. Base64 can end in what only looks like one.
  const isHeader = name === "webhook_authorization" && value !== "";
  if (isHeader && (value.endsWith("=") || namedPlaces(value, isSecret).length === 0))
    return [CREDENTIALS.exec(value)!.indices![1]!];
  if (!/[\s=:@]/.test(value) || ONLY_NUMBERS.test(value)) return [];
  const logins = CONNECTION_NAME.test(name) ? [BARE_LOGIN.exec(value)] : [];
  const unnamed = [...logins, ...UNNAMED.flatMap((pattern) => [...value.matchAll(pattern)])]
    .map((found) => found?.indices?.[1])
    .flatMap((place) => (place === undefined ? [] : [withoutQuotes(value, place)]));
  return joined([...unnamed, ...namedPlaces(value, isSecret)].filter(([a, b]) => a < b));
}

const maskPlaces = (value: string, places: readonly TextRange[]): string =>
  places.reduceRight(
    (text, [start, end]) => text.slice(0, start) + SECRET_MASK + text.slice(end),
    value,
  );

/** Masks only what a name or a syntax marks as secret, and leaves the keys that are guessed in URLs. */
export const maskPasswords = (name: string, value: string): string =>
  maskPlaces(value, passwordPlaces(name, value, isSecretParameter));

/** After a colon, words that say where the password is: "password: ask the owner". Any other word can be the password. */
const SENTENCE =
  /(?<=\w: +)(?:see|ask|look|use|get|is|in|on|at|from|as|the|not|same|set|stored|kept) +[a-z]+(?![\w:=])/iy;

/** Masks a value for a file that is loaded again: as in displays, except for plain words, which another cluster needs. */
export function maskInFile(name: string, value: string): string {
  const found = passwordPlaces(name, value, isSecretParameter);
  const keys = keysInUrls(name, value, found, SECRET_MASK);
  const passwords = found.filter(([start]) => {
    SENTENCE.lastIndex = start;
    return !(/^(description)?$/.test(name) && SENTENCE.test(value));
  });
  return maskPlaces(
    value,
    joined([...passwords, ...keys.filter((place) => !isPlainPath(name, value, place))]),
  );
}

function placesIn(name: string, value: string, isSecret: SecretTest): readonly TextRange[] {
  const found = passwordPlaces(name, value, isSecret);
  return joined([...found, ...keysInUrls(name, value, found, SECRET_MASK)]);
}

/** Returns the secrets in the value of a parameter: all of it, some parts, or none. */
export function secretsIn(name: string, value: string): readonly string[] {
  return placesIn(name, value, isSecretParameter).map((place) => value.slice(...place));
}

/** Returns the value of a parameter with other texts in place of its secrets. */
export function replaceSecrets(
  name: string,
  value: string,
  replace: (secret: string, index: number) => string,
  isSecret: SecretTest = isSecretParameter,
): string {
  let [text, done] = ["", 0];
  for (const [index, [start, end]] of placesIn(name, value, isSecret).entries()) {
    text += value.slice(done, start) + replace(value.slice(start, end), index);
    done = end;
  }
  return text + value.slice(done);
}

/** Returns the value of a parameter as people may see it. */
export function maskParameter(name: string, value: string, isSecret?: SecretTest): string {
  return replaceSecrets(name, value, () => SECRET_MASK, isSecret);
}

/** Masks the secrets in a message or a log. */
export const maskText = (text: string, isSecret?: SecretTest): string =>
  maskParameter("", text, isSecret);

/** A mask can stand for any value that a user wants to hide. The web UI adds a version to it, and diffs a remark. */
const WHOLE_MASK = /^\*{6}(@\d+\.\d+| \(new\))?$/;

/** Returns whether a value has a mask in place of a secret. */
export function isMasked(name: string, value: string): boolean {
  if (!value.includes(SECRET_MASK)) return false;
  return WHOLE_MASK.test(value) || secretsIn(name, value).some((s) => s.startsWith(SECRET_MASK));
}

/** Shorter secret values are not searched for, as they would match too much other text. */
const MINIMUM_LENGTH = 4;

/** Shorter ones count only as whole words: the password "admin" is not in "cibadmin". */
const DISTINCT_LENGTH = 7;

function withoutValue(text: string, value: string): string {
  if (value.length >= DISTINCT_LENGTH) return text.replaceAll(value, SECRET_MASK);
  const isInWord = (at: number) =>
    /(?<!-)[a-z\d]$/i.test(text.slice(Math.max(0, at - 2), at)) ||
    /[a-z\d]/i.test(text[at + value.length] ?? "");
  return text.replaceAll(value, (_, at: number) => (isInWord(at) ? value : SECRET_MASK));
}

/** Returns the texts in which these secrets can appear, the longest first: one can be the beginning of another. */
export function searchedForms(values: readonly string[]): readonly string[] {
  // Agents print only a part of a value with several lines, and ocf_run joins the words of an output with single spaces.
  const forms = values.flatMap((value) => [
    value,
    value.replace(/\s+/g, " "),
    ...value.split(/[\r\n]+/),
  ]);
  return [...new Set(forms)]
    .filter((value) => value.length >= MINIMUM_LENGTH)
    .sort((a, b) => b.length - a.length);
}

/** Masks secret values wherever they appear in a text. */
export function maskValues(text: string, values: readonly string[]): string {
  return searchedForms(values).reduce(withoutValue, text);
}
