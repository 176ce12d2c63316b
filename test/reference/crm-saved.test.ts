/**
 * A saved configuration is the same after it has been loaded on an empty cluster: our own cases, and the scheduler's inputs.
 */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { COMMENT, element, type XmlElement } from "../../lib/base/xml/node.ts";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { loadText } from "../../lib/crm/load.ts";
import { configurationOf, listObjects } from "../../lib/crm/objects.ts";
import { showText } from "../../lib/crm/show-text.ts";
import { cibDoc, withSection } from "../../lib/pacemaker/cib/document.ts";
import { validateCib } from "../../lib/pacemaker/cib/validate.ts";
import { EMPTY } from "../lib/crm/memory-ports.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { areCasesMissing, CASES, caseFile } from "./data.ts";

/** Elements whose ids people choose. The shell generates all other ids, and they have no meaning. */
const NAMED = new Set(
  "node primitive template group clone master bundle rsc_location rsc_colocation rsc_order rsc_ticket tag acl_role acl_target alert resource_ref obj_ref role".split(
    " ",
  ),
);

/** Values that mean the same as no value. */
const DEFAULTS: Readonly<Record<string, readonly string[]>> = {
  node: ["type=normal", "type=member"],
  rule: ["boolean-op=and"],
  expression: ["type=string"],
  resource_set: ["sequential=true", "require-all=true"],
};

/** Returns the meaning of an element as text, without its position among elements of other names, and without empty parts. */
function meaning(el: XmlElement): string {
  const attrs = [...el.attrs]
    .filter(([name]) => name !== "id" || NAMED.has(el.name))
    .map(([name, value]) => `${name}=${value}`)
    .filter((pair) => !DEFAULTS[el.name]?.includes(pair));
  const parts = el.children.filter((c) => c.name !== COMMENT);
  const inside = parts.map(meaning).filter((text) => text !== "");
  const ordered = parts.toSorted((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
  if (inside.length === 0 && attrs.length === 0) return "";
  return `<${el.name} ${attrs.sort().join(" ")}>${ordered.map(meaning).join("")}</>`;
}

function objects(root: XmlElement): readonly string[] {
  return configurationOf(root)
    .children.flatMap((s) => s.children.map((o) => `${s.name}: ${meaning(o)}`))
    .filter((text) => !text.endsWith(": "))
    .sort();
}

/** Saves `root`, loads the text on an empty cluster, and returns what is wrong; "" if the configuration is the same. */
function lost(root: XmlElement): string {
  const text = showText({ base: cibDoc(root), root }, listObjects(root), true);
  const sections = ["crm_config", "nodes", "resources", "constraints"].map((n) => element(n));
  const empty = element("cib", root.attrs, [
    element("configuration", {}, sections),
    element("status"),
  ]);
  const loaded = loadText(empty, text, () => [], true);
  const errors = loaded.messages.filter((m) => m.level === "error").map((m) => m.text);
  if (errors.length > 0) return errors.join("\n");
  const [before, after] = [objects(root), objects(loaded.root)];
  const difference = [
    ...before.filter((o) => !after.includes(o)).map((o) => `- ${o}`),
    ...after.filter((o) => !before.includes(o)).map((o) => `+ ${o}`),
  ];
  const invalid = validateCib(root).length === 0 ? validateCib(loaded.root) : [];
  return [...difference, ...invalid.map((p) => p.text)].join("\n");
}

/** Configurations that were once changed by saving and loading, one of each kind. */
const OWN: Readonly<Record<string, string>> = {
  "attributes of a node whose id is a number":
    '<nodes><node id="1" uname="node1"><instance_attributes id="nodes-1"><nvpair id="n1" name="standby" value="off"/></instance_attributes></node></nodes>',
  "names that no id can have":
    '<nodes><node id="1" uname="7up"><instance_attributes id="nodes-1"><nvpair id="n1" name="#health-cpu" value="green"/><nvpair id="n2" name="master-db:0" value="5"/></instance_attributes></node></nodes>',
  "a remote node and its resource":
    '<nodes><node id="rem1" type="remote" uname="rem1"/></nodes><resources><primitive id="rem1" class="ocf" provider="pacemaker" type="remote"/></resources>',
  "defaults for one operation":
    '<op_defaults><meta_attributes id="m"><rule id="r" score="INFINITY"><op_expression id="e" name="monitor" interval="10s"/></rule><nvpair id="t" name="timeout" value="8s"/></meta_attributes></op_defaults>',
  "a group whose members come later in the alphabet":
    '<resources><clone id="a"><group id="b"><primitive id="d" class="lsb" type="x"/><primitive id="c" class="lsb" type="x"/></group></clone></resources>',
};

for (const [what, sections] of Object.entries(OWN)) {
  test(`saving and loading keeps ${what}`, () => {
    const parts = parseXml(`<x>${sections}</x>`).children;
    const whole = parts.reduce((r, part) => withSection(r, part.name, () => part), parseXml(EMPTY));
    expect(lost(whole)).toBe("");
  });
}

test.skipIf(areCasesMissing("saving and loading real configurations"))(
  "saving and loading keeps the scheduler's inputs",
  () => {
    const found = CASES.map((name) => [
      name,
      lost(parseXml(readFileSync(caseFile(name), "utf8"), name)),
    ]).filter(([, difference]) => difference !== "");
    expect(found).toEqual([]);
  },
  COMPUTING_LIMIT_MS,
);
