/**
 * Secrets in the configuration: `show` prints asterisks instead of the value. If such text is loaded again (a saved `show`, edited
 * text), the asterisks stand for the current value.
 */

import { typedMatches } from "../base/pattern.ts";
import {
  isMasked,
  maskInFile,
  maskParameter,
  maskPasswords,
  replaceSecrets,
  SECRET_MASK,
  secretsIn,
} from "../base/secrets.ts";
import {
  attr,
  COMMENT,
  childrenOf,
  element,
  idOf,
  mapElements,
  withAttr,
  withChildren,
  type XmlElement,
} from "../base/xml/node.ts";
import {
  hasMasks,
  type MaskedValue,
  maskComment,
  maskElement,
  maskedValuesOf,
  maskTree,
  parameterName,
} from "../base/xml/secrets.ts";
import { withoutComments } from "../pacemaker/cib/comments.ts";
import { withSection } from "../pacemaker/cib/document.ts";
import { configurationDifference } from "./difference.ts";
import { RESOURCE_ELEMENTS } from "./language/group.ts";
import { configurationOf, findObject, listObjects } from "./objects.ts";

/** What a diff shows in place of a secret that has changed. */
export const NEW_SECRET = `${SECRET_MASK} (new)`;

/** Splits the patterns of a preference, which are separated by spaces or `|`. */
export function patternsOf(text: string): readonly string[] {
  return text.split(/[\s|]+/).filter((pattern) => pattern !== "");
}

const commentInFile = (text: string): string => maskComment(text, maskInFile);

/** Masks the parameters whose names match a pattern (`*` and `?` as in file names) and secrets in comments, but nothing else: scripts read `show`. */
export function maskNames(root: XmlElement, patterns: readonly string[]): XmlElement {
  const names = patterns.map((pattern) =>
    pattern
      .replace(/[.+^${}()|[\]\\]/g, "\\$&")
      .replaceAll("*", ".*")
      .replaceAll("?", "."),
  );
  const isHidden = (name: string) => names.some((one) => typedMatches(`^${one}$`, [name]).size > 0);
  const masksComments = patterns.some((pattern) => pattern !== UNMASKED);
  return mapElements(masksComments ? withCommentTexts(root, commentInFile) : root, (el) => {
    const value = el.name === "nvpair" ? attr(el, "value") : undefined;
    if (value === undefined || value === NEW_SECRET) return el;
    return isHidden(attr(el, "name") ?? "") ? withAttr(el, "value", SECRET_MASK) : el;
  });
}

/** The value of the preference `obscure-pattern` with which the shell masks nothing. */
export const UNMASKED = "none";

/** Masks all secrets, and the names of the preference `obscure-pattern`. */
export function maskAsPreferred(root: XmlElement, preference: string): XmlElement {
  return preference === UNMASKED ? root : maskNames(maskTree(root), patternsOf(preference));
}

/** Returns the values that have a mask. Members of a group or clone are objects of their own. */
export function maskedParameters(el: XmlElement): readonly MaskedValue[] {
  const inner = el.children.filter(({ name }) => !RESOURCE_ELEMENTS.has(name));
  return [...maskedValuesOf(el), ...inner.flatMap(maskedParameters)];
}

/** A value that can be secret, with what identifies it across versions of the document. Ids do not: text in crm syntax has none. */
interface Slot {
  readonly element: XmlElement;
  readonly attribute: string;
  readonly name: string;
  readonly value: string;
  /** Its object, and the names of what it is in. */
  readonly path: string;
  /** The same with what tells sets, operations and recipients apart. */
  readonly exactPath: string;
}

/** Returns the attributes of an element and its rules, as far as people see them. */
function signatureOf(el: XmlElement): string {
  const attrs = [...el.attrs].filter(([key]) => key !== "id");
  const shown = attrs
    .map(([key, value]) => `${key}=${maskParameter(parameterName(el, key), value)}`)
    .sort();
  const rules = el.children.filter(({ name }) => name === "rule" || el.name === "rule");
  return `${el.name}(${[...shown, ...rules.map(signatureOf)].join(" ")})`;
}

const withSettings = (el: XmlElement): string =>
  [signatureOf(el), ...el.children.map(withSettings).sort()].join(" ");

/** Webhooks at one provider look alike with their masks. These tell them apart, the surest first. */
const RECIPIENT_TRAITS: readonly ((el: XmlElement) => string)[] = [
  (el) => attr(el, "value") ?? "",
  (el) => maskPasswords(el.name, attr(el, "value") ?? ""),
  withSettings,
  signatureOf,
];

/** Returns the position that each recipient of an alert has in `known`, as far as that is clear. */
function recipientPositions(alert: XmlElement, known: XmlElement): ReadonlyMap<XmlElement, number> {
  const before = findObject(known, idOf(alert))?.element;
  const old = before ? childrenOf(before, "recipient") : [];
  const positions = new Map<XmlElement, number>();
  for (const trait of RECIPIENT_TRAITS) {
    const taken = new Set(positions.values());
    const free = [...old.keys()].filter((at) => !taken.has(at));
    const open = childrenOf(alert, "recipient").filter((one) => !positions.has(one));
    const byTrait = Map.groupBy(open, trait);
    for (const [key, alike] of Map.groupBy(free, (at) => trait(old[at]!))) {
      const given = byTrait.get(key) ?? [];
      // If one is deleted, nothing says which.
      if (given.length < alike.length) continue;
      for (const [index, at] of alike.entries()) positions.set(given[index]!, at);
    }
  }
  return positions;
}

function slotsOf(root: XmlElement, known: XmlElement): readonly Slot[] {
  const slots: Slot[] = [];
  const counts = new Map<string, number>();
  const visit = (element: XmlElement, path: string, exact: string): void => {
    for (const [attribute, value] of element.attrs) {
      const name = parameterName(element, attribute);
      const isPair = element.name === "nvpair" && attribute === "value";
      if (!isPair && !isMasked(name, value) && secretsIn(name, value).length === 0) continue;
      const count = (counts.get(`${exact} ${name}`) ?? 0) + 1;
      counts.set(`${exact} ${name}`, count);
      const exactPath = `${exact} ${name} ${count}`;
      slots.push({ element, attribute, name, value, path: `${path} ${name}`, exactPath });
    }
    const positions = element.name === "alert" ? recipientPositions(element, known) : undefined;
    for (const inner of element.children) {
      if (RESOURCE_ELEMENTS.has(inner.name)) continue;
      const step = inner.name === "nvpair" ? "" : (positions?.get(inner) ?? signatureOf(inner));
      visit(inner, `${path} ${inner.name}`, `${exact} ${step}`);
    }
  };
  for (const { id, kind, element } of listObjects(root)) {
    visit(element, `${kind.word} ${id}`, `${kind.word} ${id}`);
  }
  return slots;
}

/**
 * Returns `root` with other values for its parameters, and for whatever else has a secret.
 * @param change gets the value at the same place in `known`; undefined if there is none, or several that differ
 */
export function withValuesFrom(
  root: XmlElement,
  known: XmlElement,
  change: (name: string, value: string, known: string | undefined) => string,
): XmlElement {
  const old = slotsOf(known, known);
  const exact = new Map(old.map(({ exactPath, value }) => [exactPath, value]));
  const similar = Map.groupBy(old, ({ path }) => path);
  const changed = new Map<XmlElement, (readonly [string, string])[]>();
  for (const slot of root === known ? old : slotsOf(root, known)) {
    const { element, attribute, name, value, path, exactPath } = slot;
    const [only, other] = new Set(similar.get(path)?.map((one) => one.value));
    const counterpart = exact.get(exactPath) ?? (other === undefined ? only : undefined);
    const next = change(name, value, counterpart);
    if (next !== value) changed.set(element, [...(changed.get(element) ?? []), [attribute, next]]);
  }
  const edit = (el: XmlElement): XmlElement =>
    (changed.get(el) ?? []).reduce(
      (now, [key, value]) => withAttr(now, key, value),
      withChildren(el, el.children.map(edit)),
    );
  return changed.size === 0 ? root : edit(root);
}

/** Returns a value with the secrets of `known` in place of its masks. The rest of it can have been edited. */
export function unmasked(name: string, value: string, known: string, mask = SECRET_MASK): string {
  if (value === mask) return known;
  const secrets = secretsIn(name, known);
  if (secretsIn(name, value).length !== secrets.length) return value;
  const next = replaceSecrets(name, value, (one, at) => (one === mask ? secrets[at]! : one));
  // An edit must not move a secret to where it would be shown.
  return maskParameter(name, next) === maskParameter(name, value) ? next : value;
}

/** @param change gets the id of the object too */
function withCommentTexts(
  root: XmlElement,
  change: (text: string, owner: string) => string,
): XmlElement {
  if (withoutComments(root) === root) return root;
  const changed = (el: XmlElement, parent?: XmlElement): XmlElement => {
    const text = el.name === COMMENT ? change(el.text ?? "", idOf(parent ?? el)) : el.text;
    return text === el.text ? el : element(COMMENT, {}, [], text);
  };
  return withSection(root, "configuration", (all) => all && mapElements(all, changed));
}

interface Comment {
  readonly text: string;
  readonly owner: string;
}

function commentsIn(root: XmlElement): readonly Comment[] {
  const all: Comment[] = [];
  withCommentTexts(root, (text, owner) => {
    all.push({ text, owner });
    return text;
  });
  return all;
}

/** A comment can be a line with a password that somebody has turned off. It gets that back if nothing else in it was changed. */
function withCommentsUnmasked(before: XmlElement, edited: XmlElement): XmlElement {
  const secret = commentsIn(before).flatMap((one) =>
    [...new Set([maskParameter, maskInFile, maskPasswords].map((by) => maskComment(one.text, by)))]
      .filter((masked) => masked.includes(SECRET_MASK))
      .map((masked) => ({ ...one, masked })),
  );
  if (secret.length === 0) return edited;
  const byMask = Map.groupBy(secret, ({ masked }) => masked);
  const unused = Map.groupBy(secret.toReversed(), ({ owner, masked }) => `${owner} ${masked}`);
  return withCommentTexts(edited, (text, owner) => {
    const own = unused.get(`${owner} ${text}`)?.pop();
    if (own !== undefined) return own.text;
    // A comment that has moved to another object can be told only if no other one looks like it.
    const [only, other] = new Set(byMask.get(text)?.map((one) => one.text));
    return (other === undefined ? only : undefined) ?? text;
  });
}

/**
 * Returns `edited` with each mask replaced by the value from `before`.
 * @param mask stands for these values
 */
export function restoreSecrets(
  before: XmlElement,
  edited: XmlElement,
  mask = SECRET_MASK,
): XmlElement {
  const root = withCommentsUnmasked(before, edited);
  if (!hasMasks(configurationOf(root))) return root;
  return withValuesFrom(root, before, (name, value, known) =>
    known === undefined ? value : unmasked(name, value, known, mask),
  );
}

/**
 * Returns `root` with a mask in place of each secret that `known` has too, so that `restoreSecrets` finds it there.
 * @param other what to write for the other secrets; undefined leaves them
 */
export function hideSecrets(
  root: XmlElement,
  known: XmlElement,
  mask = SECRET_MASK,
  other?: string,
): XmlElement {
  const comments = new Set(commentsIn(known).map(({ text }) => text));
  const hidden = withCommentTexts(root, (text) =>
    other !== undefined || comments.has(text) ? maskComment(text) : text,
  );
  return withValuesFrom(hidden, known, (name, value, old = "") => {
    const [own, secrets] = [secretsIn(name, value), secretsIn(name, old)];
    const isKnown = (at: number) => own.length === secrets.length && own[at] === secrets[at];
    return replaceSecrets(name, value, (secret, at) => (isKnown(at) ? mask : (other ?? secret)));
  });
}

/** Returns `root` with masks for a file that is loaded again. A URL among the attributes of an alert is no check's, but a receiver's. */
export function hideInFile(root: XmlElement): XmlElement {
  const maskPair = (el: XmlElement): XmlElement => (el.name === "nvpair" ? maskElement(el) : el);
  const hidden = withSection(
    withCommentTexts(root, commentInFile),
    "alerts",
    (all) => all && mapElements(all, maskPair),
  );
  return withValuesFrom(hidden, hidden, maskInFile);
}

/**
 * Returns the diff of two configurations without their secrets. It says which of them have changed.
 * @param preference `obscure-pattern`
 */
export function maskedDifference(
  from: XmlElement,
  to: XmlElement,
  preference = "",
): readonly string[] {
  if (preference === UNMASKED) return configurationDifference(from, to);
  const marked = withValuesFrom(to, from, (name, value, old = "") => {
    const secrets = secretsIn(name, old);
    return replaceSecrets(name, value, (secret, at) =>
      // Nobody knows what a mask in a report has stood for.
      [undefined, secret, SECRET_MASK].includes(secrets[at]) || secret === SECRET_MASK
        ? SECRET_MASK
        : NEW_SECRET,
    );
  });
  const after = maskNames(
    withCommentTexts(marked, (text) => maskComment(text)),
    patternsOf(preference),
  );
  return configurationDifference(maskAsPreferred(from, preference), after);
}
