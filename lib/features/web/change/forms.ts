/**
 * The forms for the usual edits of the configuration. Each produces a command of crm, which the page shows and the server tries on a
 * copy of the configuration. So a form can do nothing that people could not type.
 */
import type { ServiceStatement } from "../../service/statements.ts";
import type { ServiceForm, TargetLevels } from "./schemas.ts";

/** A resource that runs on several nodes. */
export interface CloneForm {
  readonly id: string;
  readonly of: string;
  readonly isPromotable: boolean;
  /** How many instances run; "" for one on each node. */
  readonly most: string;
}

export type ConfigurationForm =
  | ({ readonly kind: "add" } & ServiceForm)
  | ({ readonly kind: "statement" } & ServiceStatement)
  /** An empty value stands for the agent's default. */
  | {
      readonly kind: "parameter";
      readonly id: string;
      readonly name: string;
      readonly value: string;
    }
  | { readonly kind: "prefer"; readonly id: string; readonly node: string }
  | { readonly kind: "together"; readonly id: string; readonly with: string }
  | { readonly kind: "after"; readonly id: string; readonly first: string }
  | { readonly kind: "group"; readonly id: string; readonly members: readonly string[] }
  | ({ readonly kind: "clone" } & CloneForm)
  | { readonly kind: "levels"; readonly id: string; readonly targets: readonly TargetLevels[] }
  | { readonly kind: "role"; readonly id: string; readonly rules: readonly string[] }
  | { readonly kind: "user"; readonly id: string; readonly role: string }
  | { readonly kind: "property"; readonly id: string; readonly value: string }
  | { readonly kind: "remove"; readonly id: string };

/** How much a resource that prefers a node wants to be there: more than to stay where it is, less than its constraints. */
const PREFERENCE = 100;

/** Quotes a word for crm, if necessary. Double quotes with backslashes can contain everything. */
export function quoted(word: string): string {
  if (/^[\w./:,@%+=*?~^-]+$/.test(word)) return word;
  return `"${word.replaceAll(/["\\]/g, "\\$&")}"`;
}

function addCommand(form: ServiceForm): readonly string[] {
  const { id, agent, parameters, monitor } = form;
  const given = Object.entries(parameters).filter(([, value]) => value !== "");
  const timeout = monitor?.timeout === undefined ? [] : [`timeout=${monitor.timeout}`];
  return [
    "configure",
    "primitive",
    id,
    agent,
    ...(given.length === 0 ? [] : ["params", ...given.map(([name, value]) => `${name}=${value}`)]),
    ...(monitor === undefined ? [] : ["op", "monitor", `interval=${monitor.interval}`, ...timeout]),
  ];
}

/** With `interleave`, a restart of one instance leaves alone what depends on those of other nodes. */
function cloneCommand({ id, of, isPromotable, most }: CloneForm): readonly string[] {
  return [
    "configure",
    isPromotable ? "ms" : "clone",
    id,
    of,
    "meta",
    "interleave=true",
    ...(most === "" ? [] : [`clone-max=${most}`]),
  ];
}

/** What crm calls all fencing levels together. */
const TOPOLOGY = "fencing_topology";

const levelWords = (targets: readonly TargetLevels[]) =>
  targets.flatMap(({ target, levels }) => [target, ...levels.map((devices) => devices.join(","))]);

/** Returns the forms that turn some fencing levels into others. crm can only define all of them at once. Empty levels are left out. */
export function levelForms(
  before: readonly TargetLevels[],
  wanted: readonly TargetLevels[],
): readonly ConfigurationForm[] {
  const targets = wanted
    .map(({ target, levels }) => ({ target, levels: levels.filter(({ length }) => length > 0) }))
    .filter(({ levels }) => levels.length > 0);
  if (levelWords(before).join(" ") === levelWords(targets).join(" ")) return [];
  return [
    ...(before.length === 0 ? [] : [{ kind: "remove", id: TOPOLOGY } as const]),
    ...(targets.length === 0 ? [] : [{ kind: "levels", id: TOPOLOGY, targets } as const]),
  ];
}

function wordsOf(form: Exclude<ConfigurationForm, { kind: "statement" }>): readonly string[] {
  const { id } = form;
  switch (form.kind) {
    case "add":
      return addCommand(form);
    case "parameter": {
      const { name, value } = form;
      const change = value === "" ? ["delete", name] : ["set", name, value];
      return ["resource", "param", id, ...change];
    }
    case "prefer": {
      const name = `prefer-${id}-${form.node}`;
      return ["configure", "location", name, id, `${PREFERENCE}:`, form.node];
    }
    case "together":
      return ["configure", "colocation", `${id}-with-${form.with}`, "inf:", id, form.with];
    case "after":
      return ["configure", "order", `${id}-after-${form.first}`, "Mandatory:", form.first, id];
    case "group":
      return ["configure", "group", id, ...form.members];
    case "clone":
      return cloneCommand(form);
    case "levels":
      return ["configure", id, ...levelWords(form.targets)];
    case "role":
      return ["configure", "role", id, ...form.rules];
    case "user":
      return ["configure", "acl_target", id, form.role];
    case "property":
      return ["configure", "property", `${id}=${form.value}`];
    case "remove":
      return ["configure", "delete", id];
  }
}

/** Returns the command that a form stands for, as people type it. */
export function commandOf(form: ConfigurationForm): string {
  if (form.kind === "statement") return `crm configure ${form.text}`;
  return ["crm", ...wordsOf(form).map(quoted)].join(" ");
}
