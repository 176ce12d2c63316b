/**
 * Checks a tree against the table in schema.ts: unknown names, wrong values and missing entries, each reported with
 * what is allowed. Other programs write entries of their own into the file, so an unknown name is only a warning.
 */

import { isIpv4, isIpv6, isNodeAddress } from "../../base/ip-address.ts";
import { didYouMean } from "../../base/nearest.ts";
import { table } from "../../base/table.ts";
import { noEffectText } from "../../base/without-effect.ts";
import { meaningOf } from "./descriptions.ts";
import { asksForDefault, type EntryRule, type ValueRule } from "./entry.ts";
import { misspelt, rootRule, type SectionRule } from "./schema.ts";
import type { ConfNode, Entry, Problem, Section } from "./tree.ts";
import { unusedEntries } from "./unused.ts";

function isAddress(text: string): boolean {
  return isIpv4(text) || isIpv6(text);
}

/**
 * Returns whether this is an address or a host name. Anything that looks like an address, such as 300.1.1.1, must be a
 * valid one.
 */
function isHost(text: string): boolean {
  if (isNodeAddress(text)) return true;
  return /^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?\.?$/.test(text) && !/^[\d.]+$/.test(text);
}

/** Returns what is wrong with a value, or undefined. */
function valueError(value: string, rule: ValueRule): string | undefined {
  if (asksForDefault(value, rule)) return undefined;
  if (value === "" && rule.kind !== "text") return "has no value";
  switch (rule.kind) {
    case "text":
      return undefined;
    case "words":
      return rule.words.includes(value)
        ? undefined
        : `is "${value}", but must be ${rule.words.length === 1 ? "" : "one of: "}${rule.words.join(", ")}`;
    case "number": {
      const n = Number(value);
      return /^-?\d+$/.test(value) && n >= rule.min && n <= rule.max
        ? undefined
        : `is "${value}", but must be a whole number from ${rule.min} to ${rule.max}`;
    }
    case "address":
      return isAddress(value) ? undefined : `is "${value}", but must be an IP address`;
    case "host":
      return isHost(value) ? undefined : `is "${value}", but must be an IP address or a host name`;
    case "path":
      return value.startsWith("/") ? undefined : `is "${value}", but must be an absolute path`;
  }
}

/** Returns `Did you mean x?` if a word is similar, otherwise the list of all allowed words. */
function hint(word: string, allowed: readonly string[], what: string): string {
  const suggestion = didYouMean(word, allowed);
  if (suggestion !== "" || allowed.length === 0) return suggestion;
  return `; ${what}: ${allowed.join(", ")}`;
}

/** Returns the rule for an entry whose name the user has chosen, if the section allows that. */
function namedRule({ named }: SectionRule, key: string): EntryRule | undefined {
  const isNamed = named !== undefined && key.length > named.prefix.length;
  return isNamed && key.startsWith(named.prefix) ? named.rule : undefined;
}

/** The configuration map takes only such names. */
const MAP_NAME = /^[\w./:-]+$/;

function unknownName(child: Entry | Section, rule: SectionRule, path: string): Problem {
  const [name, known] =
    child.kind === "entry" ? [child.key, rule.entries] : [child.name, rule.sections ?? {}];
  const { line } = child;
  const where = path === "" ? "at the top level" : `in section ${path}`;
  const what = `unknown ${child.kind} ${name} ${where}`;
  if (rule.isClosed === true || !MAP_NAME.test(name)) {
    return {
      line,
      severity: "error",
      text: `${what}${hint(name, Object.keys(known), "allowed here")}`,
    };
  }
  const meant = didYouMean(name, Object.keys(known));
  const text = `${what} is ignored${meant}`;
  return {
    line,
    severity: "warning",
    text,
    isUnknownName: true,
    ...(meant && { isMisspelt: true }),
  };
}

function checkSection(
  children: readonly ConfNode[],
  rule: SectionRule,
  path: string,
  line: number,
): readonly Problem[] {
  const problems: Problem[] = [];
  const error = (at: number, text: string) => problems.push({ line: at, severity: "error", text });
  const entries = table(rule.entries);
  const sections = table(rule.sections ?? {});
  for (const child of children) {
    if (child.kind === "remark") continue;
    if (child.kind === "entry") {
      const valueRule = entries[child.key] ?? namedRule(rule, child.key);
      if (valueRule === undefined) {
        problems.push(unknownName(child, rule, path));
        continue;
      }
      const wrong = valueError(child.value, valueRule.rule);
      const full = path === "" ? child.key : `${path}.${child.key}`;
      if (wrong === undefined) continue;
      // A number needs its unit; words explain themselves.
      const meaning = valueRule.rule.kind === "number" ? meaningOf(path, child.key) : "";
      error(child.line, `${full} ${wrong}${meaning === "" ? "" : ` (${meaning})`}`);
      continue;
    }
    const correctName = path === "" ? misspelt[child.name] : undefined;
    if (correctName !== undefined) {
      const text = `section ${child.name} is read as ${correctName}`;
      problems.push({ line: child.line, severity: "warning", text });
    }
    const name = correctName ?? child.name;
    const inner = sections[name];
    if (inner === undefined) {
      problems.push(unknownName(child, rule, path));
      continue;
    }
    const innerPath = path === "" ? name : `${path}.${name}`;
    problems.push(...checkSection(child.children, inner, innerPath, child.line));
  }
  for (const key of rule.needs ?? []) {
    if (!children.some((c) => c.kind === "entry" && c.key === key)) {
      error(line, `section ${path} has no entry ${key}`);
    }
  }
  return problems;
}

/** Returns all problems of a file's content, in order of their lines. */
export function checkConf(children: readonly ConfNode[]): readonly Problem[] {
  return checkSection(children, rootRule, "", 0);
}

/**
 * Returns the file without the entries that have a wrong value but no effect, and adds a warning
 * for each to `problems`. What nothing reads must not keep a node from starting.
 */
export function withoutHarmlessErrors(
  file: readonly ConfNode[],
  problems: Problem[],
): readonly ConfNode[] {
  const unused = unusedEntries(file);
  const kept = (children: readonly ConfNode[], rule: SectionRule, path: string): ConfNode[] =>
    children.flatMap((child): readonly ConfNode[] => {
      if (child.kind === "remark") return [child];
      if (child.kind === "section") {
        const name = misspelt[child.name] ?? child.name;
        const inner = table(rule.sections ?? {})[name];
        return [
          inner ? { ...child, children: kept(child.children, inner, `${path}${name}.`) } : child,
        ];
      }
      const entry = table(rule.entries)[child.key];
      const wrong = entry && valueError(child.value, entry.rule);
      const why = wrong && unused(`${path}${child.key}`);
      if (why === undefined) return [child];
      const text = `${path}${child.key} ${wrong}; it is ignored, as it ${why}`;
      problems.push({ line: child.line, severity: "warning", text });
      return [];
    });
  return kept(file, rootRule, "");
}

/** Returns a warning for each entry that has no effect. */
export function entriesWithoutEffect(children: readonly ConfNode[], path = ""): readonly Problem[] {
  return children.flatMap((child): readonly Problem[] => {
    if (child.kind === "remark") return [];
    if (child.kind !== "entry") {
      return entriesWithoutEffect(child.children, `${path}${misspelt[child.name] ?? child.name}.`);
    }
    const text = noEffectText("corosync.conf", `${path}${child.key}`, child.value);
    return text === undefined ? [] : [{ line: child.line, severity: "warning", text }];
  });
}
