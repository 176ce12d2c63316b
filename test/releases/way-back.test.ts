/** `quorate protocol lower` knows all that a configuration can use and the latest release lacks. */
import { expect, test } from "bun:test";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { readConfig } from "../../lib/corosync/conf/config.ts";
import { ADDITIONS, cibObstacles, confObstacles } from "../../lib/tools/corosync/way-back.ts";
import { ROOT } from "../e2e/hosts.ts";
import { isReleaseMissing, LATEST_RELEASE, releaseDirectory } from "./build.ts";

const SLOW_MS = 240_000;
const withValues = (name, values) => [
  name,
  ...(Array.isArray(values) ? values : []).map((value) => `${name}=${value.toLowerCase()}`),
];

const settingsOf = ({ entries, sections = {} }, path = "") => [
  ...Object.entries(entries).flatMap(([key, { rule }]) =>
    withValues(`setting ${path}${key}`, rule.words),
  ),
  ...Object.entries(sections).flatMap(([name, inner]) => settingsOf(inner, `${path}${name}.`)),
];

/** Returns the names of all that a configuration can use, from the tables in a tree. */
async function vocabularyOf(tree: string): Promise<ReadonlySet<string>> {
  const cib = (name) => import(`${tree}/lib/pacemaker/cib/${name}.ts`);
  const names = settingsOf((await import(`${tree}/lib/corosync/conf/schema.ts`)).rootRule);
  const { builtinAgents, builtinPrograms } = await import(`${tree}/agents/table.ts`);
  for (const [key, load] of Object.entries(builtinAgents)) {
    const found = (await load()).default.metadata().matchAll(/<(parameter|action) name="([^"]+)"/g);
    names.push(`agent ocf:${key}`, ...found.map(([, kind, name]) => `${kind} ocf:${key} ${name}`));
  }
  for (const [key, { path }] of Object.entries(builtinPrograms)) {
    names.push(key.startsWith("alert:") ? `program ${path}` : `agent ${key}`);
  }
  const { resourceMeta, operationMeta } = await cib("meta");
  const { clusterOptions } = await cib("options");
  const tables = { option: clusterOptions, meta: resourceMeta, operation: operationMeta };
  for (const [kind, rows] of Object.entries(tables)) {
    names.push(...rows.flatMap(({ name, values }) => withValues(`${kind} ${name}`, values)));
  }
  const { ruleOf } = await cib("elements");
  const elements = new Set(["configuration"]);
  for (const element of elements) {
    const { attrs = new Map(), children = new Map() } = ruleOf(element) ?? {};
    names.push(`element ${element}`);
    for (const [key, { type }] of attrs)
      names.push(...withValues(`attribute ${element} ${key}`, type));
    for (const inner of children.keys()) elements.add(inner);
  }
  const { schemaOf, schemaName } = await cib("schema");
  const schemas = Array.from({ length: 1000 }, (_, number) => schemaName(number));
  names.push(...schemas.filter((name) => schemaOf(name)).map((name) => `schema ${name}`));
  return new Set(names);
}

const totem = (more) => `totem {\nversion: 2\n${more}\n}
nodelist {\nnode {\nnodeid: 1\nring0_addr: 10.0.0.1\n}\n}\n`;
const quorum = "quorum {\nprovider: corosync_votequorum\nauto_tie_breaker_node: x\n}\n";

const isMissing = isReleaseMissing("the way back to the latest release");
test.skipIf(isMissing)(
  "the additions are those between the two versions",
  async () => {
    const [before, now] = await Promise.all(
      [releaseDirectory(LATEST_RELEASE), ROOT].map(vocabularyOf),
    );
    const kinds = new Set([...before].map((name) => name.split(" ")[0]));
    expect(kinds.size).toBe(11);
    const added = now.difference(before);
    // A new agent is an obstacle with any parameter or action.
    const isImplied = (name) =>
      /^(action|parameter) /.test(name) && added.has(`agent ${name.split(" ")[1]}`);
    expect([...ADDITIONS].sort()).toEqual([...added].filter((name) => !isImplied(name)).sort());
  },
  SLOW_MS,
);

test.skipIf(isMissing)(
  "a corosync.conf that this version accepts is an obstacle if the release refuses it",
  async () => {
    const old = await import(`${releaseDirectory(LATEST_RELEASE)}/lib/corosync/conf/config.ts`);
    const files = [
      ...["", "vsftype: None", "rrp_mode: passiv", "unknown: 1"].map(totem),
      ...["", "secauth: on", "rrp_mode: active"].map((one) => totem(`transport: udpu\n${one}`)),
      "totem {\nversion: 2\ntransport: udpu\ninterface {\nmember {\nmemberaddr: a\n}\n}\n}\n",
      totem("interface {\nbindnetaddr: 10.0.0.0\n}").replace("nodeid: 1", ""),
      "totem {\nversion: 2\nnodeid: 1\nip_version: ipv6\ninterface {\nbindnetaddr: fe80::\n}\n}\n",
      ...[
        "logging {\nto_logfile: yes\n}\n",
        "amf {\nmode: disable\n}\n",
        quorum,
        "quorum {\n}\n",
        quorum.replace("}", "two_node: 1\n}"),
      ].map((more) => totem("") + more),
    ];
    const refused = files.map((text) => old.readConfig(text, "f").config === undefined);
    expect(files.filter((text) => readConfig(text, "f").config === undefined)).toEqual([]);
    expect(files.map((text) => confObstacles(text, "f").length > 0)).toEqual(refused);
  },
  SLOW_MS,
);

test("each use of an addition is listed with its command", () => {
  const root = parseXml(`<cib validate-with="pacemaker-4.0"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o1" name="a" value="New"/><nvpair id="o2" name="a" value="old"/></cluster_property_set></crm_config>
    <resources><template id="t" class="ocf" provider="p" type="Old"/>
      <primitive id="it's" class="ocf" provider="p" type="New"/>
      <primitive id="r" template="t"><instance_attributes id="i"><nvpair id="i1" name="b" value="1"/></instance_attributes>
        <meta_attributes id="m"><nvpair id="m1" name="c" value="1"/></meta_attributes>
        <operations><op id="op1" name="d" interval="0"/><op id="op2" name="stop" e="1"/></operations></primitive>
    </resources></configuration></cib>`);
  const additions = [
    "option a=new",
    "agent ocf:p:New",
    "parameter ocf:p:Old b",
    "meta c",
    "action ocf:p:Old d",
    "operation e",
    "schema pacemaker-4.0",
  ];
  const found = cibObstacles(root, additions);
  expect(found.map((line) => line.split(": ")[0])).toEqual(additions);
  expect(found[0]).toEndWith(`cibadmin --delete --xpath '/cib/configuration//nvpair[@id="o1"]'`);
  expect(found[1]).not.toContain(" it's");
  expect(cibObstacles(root, [])).toEqual([]);
  expect(confObstacles(totem("token: 3000"), "f", ["setting totem.token"])).toHaveLength(1);
});

test("a service is removed as a whole, so that no unit stays behind", () => {
  const part = (id) => `<primitive id="${id}" class="ocf" provider="p" type="New">
    <meta_attributes><nvpair name="quorate-service" value="www"/></meta_attributes></primitive>`;
  const root = parseXml(
    `<cib><configuration><resources>${part("a")}${part("b")}</resources></configuration></cib>`,
  );
  expect(cibObstacles(root, ["agent ocf:p:New"])).toEqual([
    "agent ocf:p:New: quorate service remove www",
  ]);
});
