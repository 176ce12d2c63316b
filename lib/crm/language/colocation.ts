/** `colocation ID SCORE: RSC[:ROLE] WITH[:ROLE] [node-attribute=NAME]`, or resource sets. */
import { attr, childrenOf, element } from "../../base/xml/node.ts";
import type { ObjectKind } from "./kind.ts";
import {
  hasSets,
  minimumMembers,
  parseMember,
  parseSets,
  printMember,
  printSetWords,
} from "./resource-set.ts";
import { booleanValue, scoreAttr, scoreWord } from "./score.ts";
import { checkId, syntaxError } from "./syntax.ts";

/** Options, which can appear anywhere among the resources. */
const OPTION = /^(node-attribute|influence)=(.*)$/s;

export const colocation: ObjectKind = {
  word: "colocation",
  aliases: ["collocation"],
  elements: ["rsc_colocation"],
  section: "constraints",
  minWords: 2,
  usage:
    "<id> <score>: <rsc>[:<role>] <with-rsc>[:<role>] ... [node-attribute=<name>] [influence=<bool>]",
  parse(all, context) {
    const [id, scored, ...tail] = all;
    const whole = () => syntaxError("colocation", ["colocation", ...all]);
    const score = /^(.+):$/.exec(scored ?? "");
    if (!score) throw whole();
    const attrs = new Map([["id", checkId(id ?? "")]]);
    attrs.set(...scoreAttr(score[1] ?? ""));
    const words = tail.filter((w) => !OPTION.test(w));
    if (words.length < minimumMembers(context)) throw whole();
    const options = tail
      .map((w) => OPTION.exec(w))
      .filter((found) => found !== null)
      .map(([, name = "", value = ""]): [string, string] => [
        name,
        name === "influence" ? booleanValue(value) : value,
      ]);
    if (hasSets(words, 2)) {
      const sets = parseSets("colocation", words, "role", context);
      return { element: element("rsc_colocation", new Map([...attrs, ...options]), sets) };
    }
    for (const [index, prefix] of ["rsc", "with-rsc"].entries()) {
      const member = parseMember(words[index] ?? "", "role", context);
      attrs.set(prefix, member.id);
      if (member.suffix !== undefined) attrs.set(`${prefix}-role`, member.suffix);
      if (member.instance !== undefined) attrs.set(`${prefix}-instance`, member.instance);
    }
    return { element: element("rsc_colocation", new Map([...attrs, ...options])) };
  },
  print(el, context) {
    const score = attr(el, "score");
    const shown = score === undefined ? attr(el, "score-attribute") : scoreWord(score);
    const head = ["colocation", attr(el, "id"), `${shown ?? "0"}:`];
    const sets = childrenOf(el, "resource_set");
    if (sets.length > 0) head.push(...printSetWords(sets, "role", 2, context));
    else {
      for (const prefix of ["rsc", "with-rsc"]) {
        const suffix = attr(el, `${prefix}-role`) ?? attr(el, `${prefix}-instance`);
        head.push(printMember(attr(el, prefix) ?? "", suffix));
      }
    }
    for (const name of ["node-attribute", "influence"]) {
      const value = attr(el, name);
      if (value !== undefined) head.push(`${name}=${value}`);
    }
    return [head.join(" ")];
  },
};
