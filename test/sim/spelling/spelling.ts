/**
 * Writes a configuration, or a part of one, in another way that means the same. What is drawn for
 * an element depends only on the seed and its id, so a change of the plain configuration is the
 * same change of the spelled one.
 */
import { Prng } from "../../../lib/base/prng.ts";
import {
  attr,
  child,
  childrenOf,
  element,
  idOf,
  withAppended,
  withAttr,
  withChildren,
  type XmlElement,
} from "../../../lib/base/xml/node.ts";
import { ATTRIBUTES, drawName, HARMFUL, PAIRS } from "./values.ts";

const WAYS = ["words", "scores", "rules", "references", "templates", "defaults"] as const;
type Way = (typeof WAYS)[number];

const SETS = /^(cluster_property_set|meta_attributes|instance_attributes|utilization)$/;
/** The clocks of simulated nodes show 1970 or 2017. */
const [PAST, FUTURE] = ["1960-01-01", "2100-01-01"];
/** Defaults that mean the same on each primitive. */
const INHERITED = ["resource-stickiness", "migration-threshold"];

const pairsOf = (id: string, values: Readonly<Record<string, string>>) =>
  Object.entries(values).map(([name, value]) =>
    element("nvpair", { id: `${id}-${name}`, name, value }),
  );

const ruleOf = (id: string, conditions: readonly XmlElement[]) =>
  element("rule", { id: `${id}-rule`, score: "0" }, conditions);

function descendants(node: XmlElement): readonly XmlElement[] {
  return [node, ...node.children.flatMap(descendants)];
}

const hasGuest = (node: XmlElement) =>
  descendants(node).some((one) => attr(one, "name") === "remote-node");

/** Returns the tree with each of these elements replaced by any number of others. */
function replaced(
  node: XmlElement,
  changes: ReadonlyMap<XmlElement, readonly XmlElement[]>,
): XmlElement {
  return withChildren(
    node,
    node.children.flatMap((one) => changes.get(one) ?? replaced(one, changes)),
  );
}

export class Spelling {
  /** A seed uses only some, so that a fault in one does not hide the others. */
  readonly ways: readonly Way[];

  constructor(private readonly seed: number) {
    const prng = this.prngOf("ways");
    const sure = prng.pick(WAYS);
    this.ways = WAYS.filter((way) => prng.chance(0.5) || way === sure);
  }

  private prngOf(key: string): Prng {
    return new Prng(Bun.hash.xxHash32(`${this.seed} ${key}`));
  }

  private uses(way: Way, key: string): boolean {
    return this.ways.includes(way) && this.prngOf(`${way} ${key}`).chance(0.6);
  }

  /** @param node anything that contains parts of a configuration, such as a request */
  of(node: XmlElement): XmlElement {
    if (node.name === "status") return node;
    const whole = node.name === "configuration" ? this.rearranged(node) : node;
    const children = whole.children.flatMap((one) =>
      SETS.test(one.name) ? this.setsOf(one) : this.of(one),
    );
    const spelled = this.withWords(withChildren(whole, children));
    if (node.name === "rsc_location") return this.location(spelled);
    return node.name === "resources" ? this.withTemplates(spelled) : spelled;
  }

  private withWords(node: XmlElement): XmlElement {
    if (!this.ways.includes("words")) return node;
    return [...node.attrs].reduce((changed, [name, value]) => {
      const others = ATTRIBUTES[`${node.name} ${name}`]?.(value);
      const prng = others && this.prngOf(`${idOf(node)} ${name}`);
      return others === undefined ? changed : withAttr(changed, name, prng!.pick(others));
    }, node);
  }

  private dateRule(id: string, isTrue: boolean): XmlElement {
    const date = (attributes: Record<string, string>, ...parts: readonly XmlElement[]) =>
      element("date_expression", { id: `${id}-date`, ...attributes }, parts);
    const years = element("date_spec", { id: `${id}-years`, years: isTrue ? "1960-2099" : "2100" });
    const condition = this.prngOf(id).pick([
      date({ operation: "gt", start: isTrue ? PAST : FUTURE }),
      date({ operation: "lt", end: isTrue ? FUTURE : PAST }),
      date({ operation: "in_range", start: "1950-01-01", end: isTrue ? FUTURE : PAST }),
      date({ operation: "date_spec" }, years),
    ]);
    return ruleOf(id, [condition]);
  }

  /** Returns a set without the pairs that move to sets of their own, and those sets. */
  private setsOf(set: XmlElement): readonly XmlElement[] {
    const rule = child(set, "rule");
    const spelled = set.children.map((pair) => {
      const type = PAIRS[attr(pair, "name") ?? ""];
      if (type === undefined) return [pair];
      const [id, value] = [idOf(pair), attr(pair, "value")!];
      const prng = this.prngOf(id);
      const usesWords = this.ways.includes("words");
      const name = usesWords ? drawName(prng, attr(pair, "name")!) : attr(pair, "name");
      const right = element("nvpair", {
        id,
        name,
        value: usesWords ? prng.pick(type.same(value)) : value,
      });
      const wrong = element("nvpair", { id: `${id}-wrong`, name, value: type.other(value) });
      return rule === undefined ? this.contest(set.name, right, wrong) : [right];
    });
    const isSet = (one: XmlElement) => one.name === set.name;
    const kept = spelled.flat().filter((one) => !isSet(one));
    return [withChildren(set, kept), ...spelled.flat().filter(isSet)];
  }

  /** Returns the right pair, or sets of this kind among which it wins. */
  private contest(kind: string, right: XmlElement, wrong: XmlElement): readonly XmlElement[] {
    const id = idOf(right);
    const set = (part: string, score: string, ...children: readonly XmlElement[]) =>
      element(kind, { id: `${id}-${part}`, score }, children);
    const never = (pair: XmlElement) =>
      set("never", "9", this.dateRule(`${id}-never`, false), pair);
    const contests: Partial<Record<Way, readonly XmlElement[]>> = {
      scores: [set("loses", "1", wrong), set("wins", "2", right)],
      rules: [never(wrong), set("now", "1", this.dateRule(`${id}-now`, true), right)],
      references: [
        // Pacemaker looks for this name before it follows references.
        never(attr(right, "name") === "provides" ? right : withAttr(right, "name", "kept-here")),
        set("refers", "1", element("nvpair", { "id-ref": id, name: attr(right, "name") })),
      ],
    };
    const possible = this.ways.filter((way) => way in contests && this.uses(way, id));
    if (possible.length === 0) return [right];
    const prng = this.prngOf(`contest ${id}`);
    const sets = contests[prng.pick(possible)]!;
    return prng.chance(0.7) ? sets : sets.toReversed();
  }

  /** A node's name is an attribute, too; that of a remote node only once it has a status. */
  private location(constraint: XmlElement): XmlElement {
    const [id, value, score] = ["id", "node", "score"].map((name) => attr(constraint, name));
    if (!value?.startsWith("server") || !this.uses("rules", id!)) return constraint;
    const test = { id: `${id}-test`, attribute: "#uname", operation: "eq", value };
    const rule = element("rule", { id: `${id}-rule`, score }, [element("expression", test)]);
    return withAppended(
      withAttr(withAttr(constraint, "node", undefined), "score", undefined),
      rule,
    );
  }

  /** Moves parts of primitives into templates, which they either inherit from or refer to. */
  private withTemplates(resources: XmlElement): XmlElement {
    const templates: XmlElement[] = [];
    const changes = new Map<XmlElement, readonly XmlElement[]>();
    for (const primitive of descendants(resources)) {
      if (primitive.name !== "primitive" || attr(primitive, "type") === undefined) continue;
      // Pacemaker finds remote and guest nodes before it follows templates and references.
      if (attr(primitive, "type") === "remote" || hasGuest(primitive)) continue;
      const id = idOf(primitive);
      const inherits = this.uses("templates", id);
      if (!inherits && !this.uses("references", id)) continue;
      // The workload changes the parameters of services where the plain configuration has them.
      const stays = ({ name }: XmlElement) =>
        name === "instance_attributes" && attr(primitive, "class") !== "stonith";
      const own = primitive.children.filter(stays);
      const moved = primitive.children
        .filter((one) => !stays(one))
        .map((one) => withAttr(one, "id", attr(one, "id") ?? `${id}-operations`));
      const template = withAttr(withChildren(primitive, moved), "id", `${id}-template`);
      templates.push({ ...template, name: "template" });
      const references = moved.map((one) => element(one.name, { "id-ref": idOf(one) }));
      const changed = inherits
        ? element("primitive", { id, template: idOf(template) }, own)
        : withChildren(primitive, [...own, ...references]);
      changes.set(primitive, [changed]);
    }
    return withChildren(resources, [...templates, ...replaced(resources, changes).children]);
  }

  /** The changes that need the whole configuration. */
  private rearranged(configuration: XmlElement): XmlElement {
    const lacking = ["rsc_defaults", "op_defaults"].filter((name) => !child(configuration, name));
    const whole = withAppended(configuration, ...lacking.map((name) => element(name)));
    const moved = this.ways.includes("defaults") ? lifted(lowered(whole)) : whole;
    return this.ways.includes("rules") ? this.withHarmfulSets(moved) : moved;
  }

  /** Adds sets whose rule is never true. */
  private withHarmfulSets(node: XmlElement): XmlElement {
    const inner = node.children.map((one) => this.withHarmfulSets(one));
    const isResource = /^(primitive|group|clone|rsc_defaults)$/.test(node.name);
    const values = HARMFUL[isResource ? "resource" : node.name];
    const id = `${attr(node, "id") ?? node.name}-harmful`;
    // Pacemaker gives a guest's connection the `is-managed` of its machine, whatever the rule.
    if (node.name === "primitive" && hasGuest(node)) return node;
    if (values === undefined || !this.uses("rules", id)) return withChildren(node, inner);
    const kind = node.name === "crm_config" ? "cluster_property_set" : "meta_attributes";
    const set = element(kind, { id, score: "99" }, [
      this.dateRule(id, false),
      ...pairsOf(id, values),
    ]);
    return withChildren(node, [set, ...inner]);
  }
}

function primitivesOf(configuration: XmlElement): readonly XmlElement[] {
  return descendants(configuration).filter(({ name }) => name === "primitive");
}

/** Moves defaults to each primitive. Not with a guest, whose connection has nowhere to put them. */
function lowered(configuration: XmlElement): XmlElement {
  const pairs = descendants(child(configuration, "rsc_defaults")!).filter((one) =>
    INHERITED.includes(attr(one, "name") ?? ""),
  );
  if (hasGuest(configuration) || pairs.length === 0) return configuration;
  const values = Object.fromEntries(pairs.map((one) => [attr(one, "name"), attr(one, "value")]));
  const changes = new Map<XmlElement, readonly XmlElement[]>(pairs.map((one) => [one, []]));
  for (const primitive of primitivesOf(configuration)) {
    const id = `${idOf(primitive)}-own`;
    const set = element("meta_attributes", { id }, pairsOf(id, values));
    changes.set(primitive, [withAppended(primitive, set)]);
  }
  return replaced(configuration, changes);
}

/** Moves the meta-attributes and timeouts of fence devices and connections into defaults for their agent. */
function lifted(configuration: XmlElement): XmlElement {
  const primitives = primitivesOf(configuration);
  const changes = new Map<XmlElement, readonly XmlElement[]>();
  const added = { rsc_defaults: [] as XmlElement[], op_defaults: [] as XmlElement[] };
  for (const primitive of primitives) {
    const type = attr(primitive, "type") ?? "";
    const isAlone = primitives.every((one) => one === primitive || attr(one, "type") !== type);
    if (!isAlone || !/^(fence_.*|remote)$/.test(type)) continue;
    const rule = (id: string, ...more: readonly XmlElement[]) =>
      ruleOf(id, [element("rsc_expression", { id: `${id}-agent`, type }), ...more]);
    for (const set of childrenOf(primitive, "meta_attributes")) {
      changes.set(set, []);
      added.rsc_defaults.push(withChildren(set, [rule(idOf(set)), ...set.children]));
    }
    for (const op of child(primitive, "operations")?.children ?? []) {
      const [id, timeout] = [`${idOf(op)}-default`, attr(op, "timeout")];
      if (timeout === undefined || attr(op, "name") !== "start") continue;
      changes.set(op, [withAttr(op, "timeout", undefined)]);
      const test = element("op_expression", { id: `${id}-op`, name: "start" });
      const children = [rule(id, test), ...pairsOf(id, { timeout })];
      added.op_defaults.push(element("meta_attributes", { id, score: "50" }, children));
    }
  }
  for (const [name, sets] of Object.entries(added)) {
    const section = child(configuration, name)!;
    changes.set(section, [withAppended(section, ...sets)]);
  }
  return replaced(configuration, changes);
}
