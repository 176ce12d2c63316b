/** `quorate protocol lower` knows all that a configuration can use and the latest release lacks. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { readConfig } from "../../lib/corosync/conf/config.ts";
import { rootRule } from "../../lib/corosync/conf/schema.ts";
import { allSecrets, deleteSecret, writeSecret } from "../../lib/host/secrets.ts";
import { operationMeta, resourceMeta } from "../../lib/pacemaker/cib/meta.ts";
import { clusterOptions } from "../../lib/pacemaker/cib/options.ts";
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

const folder = mkdtempSync(`${tmpdir()}/way-back-`);
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs the program of a tree on a text, for which the word FILE stands. */
function run(tree: string, line: string, text = "", env = {}) {
  const file = `${folder}/input`;
  writeFileSync(file, text);
  const program =
    tree === ROOT ? [process.execPath, `${ROOT}/cmd/main.ts`] : [`${tree}/dist/quorate`];
  const words = line.split(" ").map((word) => (word === "FILE" ? file : word));
  const { exitCode, stdout, stderr } = Bun.spawnSync([...program, ...words], { env });
  return { exit: exitCode, text: `${stdout}${stderr}` };
}

/** Alert agents have no meta-data: their attributes are what they read, and the webhook names its formats. */
function alertAttributes(tree: string, name: string): readonly string[] {
  const source = readFileSync(`${tree}/agents/alerts/${name}.ts`, "utf8");
  const names = source.match(/(?<=\b(?:env\[|lists\()")\w+/g) ?? [];
  if (name !== "webhook") return names;
  const env = {
    CRM_alert_kind: "node",
    CRM_alert_recipient: "http://host.invalid/",
    webhook_format: "?",
  };
  const formats = /use one of (.*)/.exec(run(tree, "agent alert:webhook", "", env).text)[1];
  return [...names, ...withValues("webhook_format", formats.split(", "))];
}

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
    const [kind, name] = key.split(":");
    names.push(kind === "alert" ? `program ${path}` : `agent ${key}`);
    if (kind === "alert")
      names.push(...alertAttributes(tree, name).map((one) => `parameter ${path} ${one}`));
  }
  const { resourceMeta, operationMeta, ALERT_META } = await cib("meta");
  names.push(...ALERT_META.map((name) => `alert ${name}`));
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
    expect(kinds.size).toBe(12);
    const webhook = "parameter /usr/share/pacemaker/alerts/alert_webhook.sh.sample";
    expect(before).toContain(`${webhook} webhook_format=teams`);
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
  () => {
    const release = releaseDirectory(LATEST_RELEASE);
    writeFileSync(
      `${folder}/key`,
      Uint8Array.from({ length: 256 }, (_, at) => at),
      { mode: 0o400 },
    );
    const files = [
      ...["", "vsftype: None", "rrp_mode: passiv", "unknown: 1"].map(totem),
      ...["", "secauth: on", "rrp_mode: active"].map((one) => totem(`transport: udpu\n${one}`)),
      "totem {\nversion: 2\ntransport: udpu\ninterface {\nmember {\nmemberaddr: a\n}\n}\n}\n",
      totem("interface {\nbindnetaddr: 10.0.0.0\n}").replace("nodeid: 1", ""),
      ...["fd00::", "fe80::", "fe80::%eth0", "FE80::6%2"].map(
        (address) =>
          `totem {\nversion: 2\nnodeid: 1\nip_version: ipv6\ninterface {\nbindnetaddr: ${address}\n}\n}\n`,
      ),
      totem("transport: knet").replace("10.0.0.1", "fe80::6%eth0"),
      ...[
        "logging {\nto_logfile: yes\n}\n",
        "amf {\nmode: disable\n}\n",
        quorum,
        "quorum {\n}\n",
        quorum.replace("}", "two_node: 1\n}"),
      ].map((more) => totem("") + more),
      // A file of corosync 1 or 2 encrypts by default, and is refused without its key.
    ].map((text) => text.replace("version: 2\n", `$&keyfile: ${folder}/key\n`));
    const refused = files.map((text) => run(release, "corosync -t -c FILE", text).exit !== 0);
    expect(files.filter((text) => readConfig(text, "f").config === undefined)).toEqual([]);
    expect(files.map((text) => confObstacles(text, "f").length > 0)).toEqual(refused);
  },
  SLOW_MS,
);

/** Ways to write numbers, times, switches, addresses and names. */
const FORMS =
  `0 2 -1 +5 0x10 1.5 1e3 5000 4294967296 INFINITY 50% 30s 2min 1h PT1M on Yes TRUE none a,b
  10.0.0.0 10.0.0.0/24 169.254.0.1 239.1.1.1 fd00::1 [fd00::1] fe80::1 fe80::1%eth0 ff05::1 a.example /a/b "a" ü`.split(
    /\s+/,
  );

test.skipIf(isMissing)(
  "so is each form of each value in corosync.conf",
  async () => {
    // A process for each would take minutes, so this calls the reader of the release's program.
    const old = await import(`${releaseDirectory(LATEST_RELEASE)}/lib/corosync/conf/config.ts`);
    const keys = settingsOf(rootRule).flatMap((one) => /^setting ([^=]+)$/.exec(one)?.[1] ?? []);
    const files = keys.flatMap((key) =>
      FORMS.flatMap((form) => {
        const [name, ...above] = key.split(".").reverse();
        const wrap = (inner, section) => `${section} {\n${inner}\n}`;
        const entry = (sections) => sections.reduce(wrap, `${name}: ${form}`);
        if (above[0] === "node")
          return totem("transport: knet").replace(
            new RegExp(`${name}: .*|(?<=0\\.1)`),
            `\n${entry([])}`,
          );
        if (above.at(-1) !== "totem") return `${totem("")}${entry(above)}\n`;
        const inner = entry(above.slice(0, -1));
        const alone = `totem {\nversion: 2\nnodeid: 1\nip_version: ipv6\n${inner}\n}\n`;
        return [totem(inner), totem(`transport: knet\n${inner}`), alone];
      }),
    );
    const accepted = files.filter((text) => readConfig(text, "f").config !== undefined);
    expect(accepted.length).toBeGreaterThan(1000);
    const isRefused = (text) => old.readConfig(text, "f").config === undefined;
    expect(
      accepted.filter((text) => isRefused(text) !== confObstacles(text, "f").length > 0),
    ).toEqual([]);
  },
  SLOW_MS,
);

test.skipIf(isMissing)(
  "the release takes each form of a value in the CIB that this version takes",
  () => {
    const set = (kind, id, rows, value) =>
      `<${kind} id="${id}">${rows.map(({ name }) => `<nvpair id="${id}-${name}" name="${name}" value='${value}'/>`).join("")}</${kind}>`;
    const cib = (
      value,
    ) => `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
      <crm_config>${set("cluster_property_set", "o", clusterOptions, value)}</crm_config><nodes/>
      <resources><primitive id="r" class="ocf" provider="pacemaker" type="Dummy">${set("meta_attributes", "m", resourceMeta, value)}
        <operations><op id="op" name="monitor" interval="10s">${set("meta_attributes", "p", operationMeta, value)}</op></operations>
      </primitive></resources><constraints/></configuration><status/></cib>`;
    const names = [...clusterOptions, ...resourceMeta, ...operationMeta].map(({ name }) => name);
    const faulted = (tree, value) =>
      new Set(run(tree, "crm_verify -V -x FILE", cib(value)).text.match(/[\w-]+/g)).intersection(
        new Set(names),
      );
    const release = releaseDirectory(LATEST_RELEASE);
    expect(faulted(release, "a,b").size).toBeGreaterThan(10);
    for (const value of FORMS.slice(0, FORMS.indexOf("a,b"))) {
      const obstacles = cibObstacles(parseXml(cib(value))).join();
      const refused = [...faulted(release, value).difference(faulted(ROOT, value))];
      expect([value, refused.filter((name) => !obstacles.includes(name))]).toEqual([value, []]);
    }
  },
  SLOW_MS,
);

test.skipIf(isMissing)(
  "the latest release lists the secrets after some were replaced and deleted",
  async () => {
    const secrets = `${folder}/secrets`;
    for (const value of ["one", "two"]) writeSecret("db", "pin", value, secrets);
    writeSecret("web", "pin", "three", secrets);
    deleteSecret("web", "pin", secrets);
    expect(allSecrets(secrets)).toEqual(["two", "one", "three"]);
    const released = await import(`${releaseDirectory(LATEST_RELEASE)}/lib/host/secrets.ts`);
    expect(released.listSecrets(secrets)).toEqual([{ resource: "db", parameter: "pin" }]);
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
