/** No command of any level ignores an argument in silence: with one more word, it does something else, warns, or fails. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { CrmError } from "../../../../lib/base/error.ts";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import { loadText } from "../../../../lib/crm/load.ts";
import { cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { levels } from "../../../../lib/shell/levels/levels.ts";
import { COMPUTING_LIMIT_MS } from "../../../suite/limits.ts";
import { EMPTY } from "../../crm/memory-ports.ts";
import { change, entriesFrom, version } from "../../pacemaker/history/entries.ts";
import { shellOn } from "./typed.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const TEXT = `node a
primitive db Dummy params fake=1 meta priority=1 utilization cpu=1 op monitor interval=10s
primitive web Dummy
primitive spare Dummy
group all web`;
const DOC = cibDoc(loadText(parseXml(EMPTY), TEXT, () => ["heartbeat"], true).root);
const FILES = {
  "/file": "primitive more Dummy",
  "/cib.xml": EMPTY,
  "/etc/corosync/corosync.conf": `totem {\n version: 2\n}
    nodelist {\n node {\n ring0_addr: 192.0.2.1\n name: a\n nodeid: 1\n }\n}`,
  "/usr/share/crmsh/templates/plain": "%name plain\n%generate\nprimitive more Dummy",
  "/usr/share/crmsh/scripts/site/main.yml":
    "version: 2.2\nshortdesc: A site\nactions:\n  - cib: primitive more Dummy",
};

const PLANS = [1, 2].map((number) => ({
  kind: "plan",
  node: "a",
  number,
  cause: "a test",
  steps: [],
  input: `pe-input-${number}.xml`,
}));

/** What stands for a placeholder in a usage. */
const VALUES: Record<string, string[]> = {
  rsc: ["db"],
  id: ["db"],
  group: ["all"],
  node: ["a"],
  name: ["fake"],
  value: ["1"],
  op: ["monitor"],
  operation: ["monitor"],
  interval: ["10s"],
  lifetime: ["PT5M"],
  file: ["/file"],
  class: ["ocf"],
  provider: ["heartbeat"],
  type: ["Dummy"],
  agent: ["Dummy"],
  script: ["site"],
  template: ["plain"],
  config: ["fake"],
  exit: ["0"],
};
const LONGEST = 4;

/** Returns the lists of words that follow the order of a usage. Most are wrong, and fail by themselves. */
function argumentsOf(usage: string): string[][] {
  const words = (usage.match(/<[\w-]+>|[\w-]+/g) ?? []).flatMap((one) =>
    one.startsWith("<") ? (VALUES[one.slice(1, -1)] ?? ["1"]) : one,
  );
  let lists: string[][] = [[]];
  for (const word of words.slice(0, 12))
    lists = [...lists, ...lists.filter(({ length }) => length < LONGEST).map((l) => [...l, word])];
  return [...new Map(lists.map((list) => [list.join(" "), list])).values()];
}

/** What the commands of a level need before they can succeed. */
const PREPARED: Record<string, string[]> = {
  template: ["configure template new fake plain"],
};

/** Commands that no list from their usage satisfies. */
const EXAMPLES = [
  "configure primitive new Dummy",
  "configure location new db 1: a",
  "configure colocation new 1: db all",
  "configure order new Mandatory: db all",
  "configure rsc_ticket new site: db",
  "configure property batch-limit=1",
  "configure rsc_defaults priority=1",
  "configure op_defaults timeout=1s",
  "configure role new read cib",
  "configure user new role:new",
  "configure tag new db",
  "configure group new db",
  "configure clone new db",
  "configure ms new db",
  "configure template new more plain",
  "cib import /cib.xml",
  "corosync add-node 192.0.2.2",
  "configure modgroup all add db",
  "configure assist template web spare",
  "configure assist weak-bond db all",
  "configure cib cibstatus op start db 0 a",
  "corosync link add a=192.0.2.1",
  "corosync link update 1 a=192.0.2.1",
  "sbd device add /dev/sda",
  `script json ["list"]`,
  `configure xml <primitive\tid="new"\tclass="lsb"\ttype="httpd"/>`,
];

/** Returns everything that a command shows or does; undefined if it fails. */
async function effectsOf(words: string[], prepared: string[] = []): Promise<string | undefined> {
  const [shell, memory] = shellOn(DOC, {
    files: FILES,
    running: words[0] === "resource" ? { db: "a" } : {},
  });
  const past = entriesFrom(memory.historian.nowMs - 60_000, change(version(1, "")), ...PLANS);
  const lines = past.map((entry) => `${JSON.stringify(entry)}\n`).join("");
  memory.historian.files.set("/var/lib/pacemaker/history/000001.jsonl", lines);
  for (const { input } of PLANS) memory.files.set(`/var/lib/pacemaker/pengine/${input}`, EMPTY);
  const calls: unknown[] = [];
  const noting =
    (name: string, result?: unknown) =>
    async (...args: unknown[]) => {
      calls.push([name, args]);
      return result;
    };
  memory.answer = (argv) => ({ exit: 0, out: `${argv.join(" ")}\n`, err: "" });
  const { ports } = shell;
  const { setup } = ports;
  ports.agents.exists = () => true;
  Object.assign(ports.shadow, {
    create: noting("create"),
    use: noting("use"),
    remove: noting("remove"),
    read: noting("read", DOC),
  });
  Object.assign(ports.cib, { name: words[0] === "cib" ? "fake" : "live" });
  Object.assign(ports, {
    explain: noting("explain", ""),
    setup: async (options) =>
      Object.assign(await setup(options), { run: noting("run", []), copy: noting("copy", []) }),
  });
  const { readText } = ports.host;
  ports.host.readText = (path) =>
    memory.files.has(path) ? readText(path) : Promise.reject(new CrmError("no such file"));
  for (const line of prepared) await shell.runLine(line);
  if (!(await shell.run(words).catch(() => false)) || memory.err.includes("ERROR"))
    return undefined;
  // The level history shows what it has been told only when it is asked.
  if (words[0] === "history") await shell.run(["history", "session"]);
  const { out, err, commands, setups, files } = memory;
  const xml = writeXml(shell.copy?.root ?? memory.doc.root);
  return JSON.stringify([out, err, commands, setups, [...files], calls, xml]);
}

async function ignoredAfter(words: string[], prepared?: string[]): Promise<string[] | undefined> {
  const plain = await effectsOf(words, prepared);
  if (plain === undefined) return undefined;
  const ignored: string[] = [];
  for (const more of ["--force", "--other", "other"]) {
    // Where it is an option, it matters only if something stands in the way.
    const isOption =
      more === "--force" &&
      ((words.includes("delete") && words[0] === "configure") ||
        words.some((word) => word.endsWith("force")));
    if (!isOption && (await effectsOf([...words, more], prepared)) === plain)
      ignored.push([...words, more].join(" "));
  }
  return ignored;
}

/** These always fail without a terminal, or because Quorate lacks them. */
const ALWAYS_FAIL = {
  configure: ["edit"],
  template: ["edit"],
  cluster: ["geo_init", "geo_join", "geo_init_arbitrator", "crash_test"],
};

const PATHS = {
  top: [],
  cibstatus: ["configure", "cib", "cibstatus"],
  assist: ["configure", "assist"],
  template: ["configure", "template"],
  link: ["corosync", "link"],
};

test.each(Object.keys(levels))("%s", async (level) => {
  const ignored: string[] = [];
  const untried: string[] = [];
  for (const { name, usage, min, max } of levels[level].commands) {
    const head = [...(PATHS[level] ?? [level]), name];
    const examples = EXAMPLES.map((line) => line.split(" ")).filter((words) =>
      head.every((word, at) => word === words[at]),
    );
    const lists = argumentsOf(usage).filter(({ length }) => length >= min && length < max);
    const all = examples.length > 0 ? examples : lists.map((args) => [...head, ...args]);
    const results = [];
    for (const words of all) results.push(await ignoredAfter(words, PREPARED[level]));
    ignored.push(...results.flatMap((one) => one ?? []));
    // The shell itself refuses an argument beyond the last.
    if (min < max && results.every((one) => one === undefined)) untried.push(name);
  }
  expect({ ignored, untried }).toEqual({ ignored: [], untried: ALWAYS_FAIL[level] ?? [] });
});

test.each(["up ..", "quit"])("%s", async (line) => {
  expect(await ignoredAfter(line.split(" "))).toEqual([]);
});
