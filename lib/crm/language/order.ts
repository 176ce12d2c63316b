/** `order ID KIND|SCORE: FIRST[:ACTION] THEN[:ACTION] [symmetrical=BOOL]`, or resource sets. */
import { attr, childrenOf, element, type XmlElement } from "../../base/xml/node.ts";
import type { ObjectKind } from "./kind.ts";
import {
  hasSets,
  minimumMembers,
  parseMember,
  parseSets,
  printMember,
  printSetWords,
} from "./resource-set.ts";
import { booleanValue, orderKind, scoreOfWord, scoreWord } from "./score.ts";
import { checkId, isModern, type PrintContext, syntaxError } from "./syntax.ts";

/**
 * Returns the word before the colon. Newer schemas store `inf:`, `mandatory:` and `Mandatory:` in the same way; the layout of
 * crmsh 1.2.6 shows that as `inf:`.
 */
function strengthWord(el: XmlElement, context: PrintContext): string | undefined {
  const [kind, score] = [attr(el, "kind"), attr(el, "score")];
  if (kind === undefined) return score === undefined ? undefined : scoreWord(score);
  return kind === "Mandatory" && isModern(context) && context.layout === "1.2.6" ? "inf" : kind;
}

export const order: ObjectKind = {
  word: "order",
  elements: ["rsc_order"],
  section: "constraints",
  minWords: 2,
  usage: "<id> {<kind>|<score>}: <first>[:<action>] <then>[:<action>] ... [symmetrical=<bool>]",
  parse(all, context) {
    const whole = () => syntaxError("order", ["order", ...all]);
    const attrs = new Map([["id", checkId(all[0] ?? "")]]);
    let tail = all.slice(1);
    const scored = /^(.+):$/.exec(tail[0] ?? "");
    if (scored) {
      const word = scored[1] ?? "";
      // As in crmsh 1.2.6, `mandatory:` is a score (stored as INFINITY) and `Mandatory:` a kind.
      const score = scoreOfWord(word);
      const kind = score === undefined ? orderKind(word, true) : undefined;
      if (kind !== undefined) attrs.set("kind", kind);
      else if (score !== undefined && isModern(context)) {
        // Scores of orders are deprecated in newer schemas, so the equivalent kind is stored.
        attrs.set("kind", Number(score) === 0 ? "Optional" : "Mandatory");
      } else if (score !== undefined) attrs.set("score", score);
      else throw whole();
      tail = tail.slice(1);
    } else if (!isModern(context)) throw whole();
    const symmetrical = tail.find((w) => w.startsWith("symmetrical="));
    const words = tail.filter((w) => w !== symmetrical);
    if (words.length < minimumMembers(context)) throw whole();
    const last: readonly [string, string][] =
      symmetrical === undefined
        ? []
        : [["symmetrical", booleanValue(symmetrical.slice("symmetrical=".length))]];
    if (hasSets(words, 2)) {
      const sets = parseSets("order", words, "action", context);
      return { element: element("rsc_order", new Map([...attrs, ...last]), sets) };
    }
    for (const [index, prefix] of ["first", "then"].entries()) {
      const member = parseMember(words[index] ?? "", "action", context);
      attrs.set(prefix, member.id);
      if (member.suffix !== undefined) attrs.set(`${prefix}-action`, member.suffix);
      if (member.instance !== undefined) attrs.set(`${prefix}-instance`, member.instance);
    }
    return { element: element("rsc_order", new Map([...attrs, ...last])) };
  },
  print(el, context) {
    const strength = strengthWord(el, context);
    const head = ["order", attr(el, "id")];
    if (strength !== undefined) head.push(`${strength}:`);
    const sets = childrenOf(el, "resource_set");
    if (sets.length > 0) head.push(...printSetWords(sets, "action", 2, context));
    else {
      for (const prefix of ["first", "then"]) {
        const suffix = attr(el, `${prefix}-action`) ?? attr(el, `${prefix}-instance`);
        head.push(printMember(attr(el, prefix) ?? "", suffix));
      }
    }
    const symmetrical = attr(el, "symmetrical");
    if (symmetrical !== undefined) head.push(`symmetrical=${symmetrical}`);
    return [head.join(" ")];
  },
};
