/** `quorate history` on the files of a host. */
import { describe, expect, test } from "bun:test";
import history from "../../../cmd/quorate/history.ts";
import { writeXml } from "../../../lib/base/xml/write.ts";
import { parseOptions } from "../../../lib/cli/options.ts";
import type { Session } from "../../../lib/cli/tool.ts";
import type { HistoryEntry } from "../../../lib/pacemaker/history/record.ts";
import { MemoryRing } from "../../lib/client/memory-ring.ts";
import {
  change,
  entriesFrom,
  type Facts,
  operation,
  primitive,
  version,
} from "../../lib/pacemaker/history/entries.ts";
import { MemoryHost } from "../../lib/support/memory-session.ts";

const FOLDER = "/var/lib/pacemaker/history";
const SECOND = 1000;
const versions = [80, 81, 82].map((port, i) => version(i + 1, primitive("web", port)));
const [first, second, third] = versions;

/** A host on which each list of entries is a file of the history, oldest first. */
function hostWith(...files: readonly (readonly HistoryEntry[])[]): MemoryHost {
  const host = new MemoryHost();
  files.forEach((entries, i) => {
    const text = entries.map((entry) => `${JSON.stringify(entry)}\n`).join("");
    host.files.set(`${FOLDER}/00000${i + 1}.jsonl`, text);
  });
  return host;
}

/** One minute before now. */
const began = new MemoryHost().nowMs - 60 * SECOND;
const past = entriesFrom(
  began,
  change(first!),
  operation({}),
  change(second!, first),
  operation({ resource: "db", operation: "monitor", intervalMs: 1, rc: 7 }),
  change(third!, second),
);
/** The last version is repeated at the beginning of the next file. */
const later = [
  { ...past[4]!, ...change(third!) } as HistoryEntry,
  { ...past[1]!, id: "1.8/1#9", at: began + 9 * SECOND },
];

const textsOf = (out: string) =>
  out
    .trimEnd()
    .split("\n")
    .map((line) => line.slice(9));

describe("log", () => {
  const host = hostWith(past, later);
  const log = async (...words: readonly string[]) => {
    const { exit, out, err } = await host.run(history, ...words);
    expect([exit, err]).toEqual([0, ""]);
    return textsOf(out);
  };
  const changes = [
    "0.1)",
    "0.2): web: port=81, passwd=******",
    "0.3): web: port=82, passwd=******",
  ].map((text) => `root on server6 changed the configuration with cibadmin (${text}`);
  const started = "web started on server7";
  const failed = "db failed on server7: monitor says not running";

  test("shows all files, the newest entry last, and what files repeat only once", async () => {
    expect(await log()).toEqual([changes[0]!, started, changes[1]!, failed, changes[2]!, started]);
    expect(await log("log", "-n", "2")).toEqual([changes[2]!, started]);
  });
  test("selects by resource, kind and time", async () => {
    expect(await log("-r", "db")).toEqual([failed]);
    expect(await log("-k", "operation", "-n", "1")).toEqual([started]);
    const [from, to] = [2, 3].map((s) => `@${began / SECOND + s}`);
    expect(await log("--since", from!, "--until", to!)).toEqual([changes[1]!, failed]);
    const { out } = await host.run(history, "--resource", "nosuch");
    expect(out).toBe("Nothing is recorded about this.\n");
  });
  test("JSON has every field and the sentence, but no configurations", async () => {
    const { out } = await host.run(history, "--output-as=json", "-k", "configuration");
    const rows = JSON.parse(out) as readonly HistoryEntry[];
    expect(rows.map((row) => row.kind === "configuration" && row.version)).toEqual([
      "0.1",
      "0.2",
      "0.3",
    ]);
    expect(rows[1]).toMatchObject({ user: "root", text: changes[1] });
    expect(out).not.toContain("geheim");
  });
  test("what cannot be read is counted, and a clock that was set back is named", async () => {
    const entries = [...past.slice(0, 2), { ...past[3]!, id: "x", at: began - 3600 * SECOND }];
    const damaged = hostWith(entries);
    const path = `${FOLDER}/000001.jsonl`;
    damaged.files.set(path, `\n${damaged.files.get(path)}{"kind":"quorum","isQuo\n`);
    const { out, err } = await damaged.run(history);
    expect(out.trimEnd().split("\n")).toHaveLength(3);
    expect(err).toContain("history: entries that cannot be read were skipped: 1\n");
    expect(err).toMatch(/history: the clock was set back from \S+ \S+ to \S+ \S+, so events/);
  });
  test("raw prints the recorded lines of some spans, as other hosts ask for them", async () => {
    const spans = [0, 3].map((s) => `${began + s * SECOND}-${began + (s + 1) * SECOND}`).join(",");
    const { out } = await host.run(history, "--output-as=raw", `--spans=${spans}`, "-n", "99");
    const ids = out
      .trimEnd()
      .split("\n")
      .map((line) => (JSON.parse(line) as HistoryEntry).id);
    // The last change needs the version before it.
    expect(ids).toEqual(["0", "1", "2", "3", "4"].map((n) => `1.8/1#${n}`));
    expect((await host.run(history, "--output-as=raw", "--spans=x")).exit).toBe(64);
  });
  test("other users, hosts without a history, and wrong words get a clear error", async () => {
    const user = { uid: 1000, gid: 1000, name: "anna" };
    const session = { ...host.session("history"), user };
    const asked = history.run(parseOptions(history.options, []), session);
    await expect(asked).rejects.toThrow("only root and hacluster can read the history");
    expect((await new MemoryHost().run(history)).err).toContain("this host has no history yet");
    for (const words of [
      ["-k", "x"],
      ["-n", "0"],
      ["undo"],
      ["--output-as=xml"],
      ["--since", "soon"],
    ]) {
      expect([words, (await host.run(history, ...words)).exit]).toEqual([words, 64]);
    }
  });
});

describe("versions", () => {
  const host = hostWith(past, later);
  test("show prints a version in crm syntax or as XML, without passwords unless root asks", async () => {
    const { out } = await host.run(history, "show", "0.2");
    expect(out).toContain('params port="81" passwd="******"');
    expect((await host.run(history, "show", "0.2", "--xml")).out).toContain(
      'name="passwd" value="******"',
    );
    expect((await host.run(history, "show", "0.2", "--xml", "--show-secrets")).out).toBe(
      writeXml(second!.root).replace(/ *<status\/>\n/, ""),
    );
    expect((await host.run(history, "show", "0.9")).err).toContain(
      "version 0.9: it is not recorded",
    );
  });
  test("diff marks the lines that differ", async () => {
    expect((await host.run(history, "diff", "0.1", "0.3")).out).toBe(
      [
        " primitive web ocf:heartbeat:apache \\",
        '-\tparams port="80" passwd="******"',
        '+\tparams port="82" passwd="****** (new)"\n',
      ].join("\n"),
    );
  });
  test("diff --words tells the same in words", async () => {
    expect((await host.run(history, "diff", "0.1", "0.3", "--words")).out).toBe(
      "web: port=82 (was 80), passwd=****** (was ******)\n",
    );
  });
  test("restore --exact is a new change with the old contents", async () => {
    host.env["CIB_file"] = "/cib.xml";
    host.files.set("/cib.xml", writeXml(third!.root));
    const { out, exit } = await host.run(history, "restore", "0.1", "--exact");
    expect(exit).toBe(0);
    expect(out).toContain('+\tparams port="80"');
    expect(out).toEndWith("The configuration is that of version 0.1 again.\n");
    expect(host.files.get("/cib.xml")).toBe(
      writeXml(first!.root).replace('epoch="1"', 'epoch="4"'),
    );
  });
  test("restore leaves secrets and says so, shows its plan, and does not ask", async () => {
    host.env["CIB_file"] = "/cib.xml";
    host.files.set("/cib.xml", writeXml(third!.root));
    const { out } = await host.run(history, "restore", "0.1");
    expect(out).toContain("Left as it is: passwords and other secrets (--with secrets");
    expect(out).toContain("Nothing will stop, start or move");
    expect(host.files.get("/cib.xml")).toMatch(/value="80".*value="geheim82"/s);
    expect((await host.run(history, "restore", "0.1")).out).toContain("Nothing to do");
    expect((await host.run(history, "restore", "0.1", "--with=all")).exit).toBe(64);
    await host.run(history, "restore", "0.1", "--with=secrets");
    expect(host.files.get("/cib.xml")).toContain("geheim80");
  });
  test("revert takes one change back, unless a later one has touched the same", async () => {
    host.env["CIB_file"] = "/cib.xml";
    const later = version(4, primitive("web", 82) + primitive("shop", 90));
    host.files.set("/cib.xml", writeXml(later.root));
    expect((await host.run(history, "revert", "0.2")).err).toContain("was changed again since");
    expect((await host.run(history, "revert", "0.3")).out).toEndWith("Change 0.3 is reverted.\n");
    expect(host.files.get("/cib.xml")).toBe(
      writeXml(version(5, primitive("web", 81) + primitive("shop", 90)).root),
    );
  });
  test.each(["--yes", "-y", "--force"])("revert and restore take %s", async (option) => {
    host.env["CIB_file"] = "/cib.xml";
    host.files.set("/cib.xml", writeXml(version(3, primitive("web", 82)).root));
    expect((await host.run(history, "revert", "0.3", option)).out).toEndWith("is reverted.\n");
    expect((await host.run(history, "restore", "0.1", option)).exit).toBe(0);
  });
  test("restore is refused if somebody has changed the configuration meanwhile", async () => {
    host.env["CIB_file"] = "/cib.xml";
    host.files.set("/cib.xml", writeXml(second!.root));
    const session = host.session("history");
    const readFile: Session["readFile"] = async (path) => {
      const data = await session.readFile(path);
      if (path === "/cib.xml") host.files.set(path, writeXml(third!.root));
      return data;
    };
    const options = parseOptions(history.options, ["restore", "0.1"]);
    const done = history.run(options, { ...session, readFile });
    await expect(done).rejects.toThrow("it was 0.2 and is now 0.3. Nothing was restored");
    await done.catch(() => {});
    expect(host.files.get("/cib.xml")).toBe(writeXml(third!.root));
  });
});

describe("a node that was away", () => {
  const start = { kind: "node", node: "node1", event: "started" } as const;
  const own = [
    ...past.slice(0, 2),
    { ...start, id: "a", at: began + 20 * SECOND },
    { kind: "quorum", isQuorate: true, id: "b", at: began + 21 * SECOND } as const,
  ];
  const missed = { ...past[3]!, id: "c", at: began + 10 * SECOND };

  test("gets what happened meanwhile from other hosts", async () => {
    const ring = new MemoryRing();
    let asked: unknown;
    ring.addHost(2, "server7", (question) => {
      asked ??= question;
      const text = [past[1]!, missed].map((entry) => `${JSON.stringify(entry)}\n`).join("");
      return { ok: true, text };
    });
    const session = { ...hostWith(own).session("history"), ipc: ring.from(1), sleep: Bun.sleep };
    const { out = "", err } = await history.run(parseOptions(history.options, []), session);
    expect(err).toBe("");
    expect(textsOf(out)).toEqual([
      "root on server6 changed the configuration with cibadmin (0.1)",
      "web started on server7",
      "db failed on server7: monitor says not running",
      "node1: the cluster manager started",
      "the cluster has quorum",
    ]);
    expect(asked).toMatchObject({
      spans: [{ from: began - 59 * SECOND, to: began + 21 * SECOND }],
    });
  });
  test("names the time that may be missing if it cannot ask them", async () => {
    const { out, err } = await hostWith(own).run(history);
    expect(out.trimEnd().split("\n")).toHaveLength(4);
    expect(err).toMatch(
      /^history: events on other hosts may be missing, because this host was stopped or without quorum from \S+ \S+ to \S+ \S+: no connection to cmap\n$/,
    );
    // A question about a later time does not need them.
    const since = `@${began / SECOND + 22}`;
    expect((await hostWith(own).run(history, "--since", since)).err).toBe("");
  });
});

test("a plan is shown with its cause, its steps, what happened, and its input", async () => {
  const facts = { node: "server6", number: 12 };
  const plans = entriesFrom(
    began,
    {
      kind: "plan",
      ...facts,
      cause: "x",
      steps: ["Start  web ( server7 )"],
      input: "pe-input-5.xml",
    },
    operation({}),
    { kind: "plan-end", ...facts, isComplete: true, durationMs: 10 },
    operation({ resource: "db" }),
  );
  const host = hostWith(plans);
  const { out } = await host.run(history, "plan", "12");
  expect(out.split("\n").map((line) => line.replace(/\d\d:\d\d:\d\d/, "T"))).toEqual([
    expect.stringMatching(/^Plan 12, made by server6 at \S+ T, caused by x:$/),
    "  Start  web ( server7 )",
    "What happened:",
    "  T web started on server7",
    "  T plan 12 was carried out in 0.0 s",
    "To replay it on server6: crm_simulate -S -x /var/lib/pacemaker/pengine/pe-input-5.xml",
    "",
  ]);
  expect((await host.run(history, "plan", "7")).err).toContain("there is no plan 7");
});

describe("the log does not mislead", () => {
  const told = async (facts: readonly Facts<HistoryEntry>[], ...words: readonly string[]) => {
    const { out } = await hostWith(entriesFrom(began, ...facts)).run(history, ...words);
    return out
      .trimEnd()
      .split("\n")
      .map((line) => line.slice("12:00:00 ".length));
  };

  test("a probe fails only if it cannot tell the state", async () => {
    const probes = [0, 8, 190, 1].map((rc) =>
      operation({ operation: "monitor", rc, expectedRc: 7 }),
    );
    expect(await told(probes)).toEqual([
      "web was found running on server7",
      "web was found promoted on server7",
      "web was found running on server7",
      "web failed on server7: monitor says error",
    ]);
  });

  test("a group, a clone and a bundle stand for their members, also for former ones", async () => {
    const clone = (members: string) =>
      `<clone id="all"><group id="site">${members}</group></clone>`;
    const bundle = `<bundle id="box"><podman image="i"/>${primitive("inner", 1)}</bundle>`;
    const docs = [clone(primitive("web", 1)), clone(primitive("ip", 1)), ""].map((resources, at) =>
      version(at + 1, resources + bundle + primitive("box-office", 1)),
    );
    const names = [
      "web:0",
      "ip",
      "inner",
      "box-podman-0",
      "box-0",
      "box-ip-10.0.0.1",
      "box-office",
    ];
    const facts = [
      ...docs.map((doc, at) => change(doc, docs[at - 1])),
      ...names.map((resource) => operation({ resource })),
    ];
    const about = async (id: string) =>
      (await told(facts, "-k", "operation", "-r", id)).map((line) => line.split(" ")[0]);
    expect(await about("site")).toEqual(["web:0", "ip"]);
    expect(await about("all")).toEqual(["web:0", "ip"]);
    expect(await about("ip")).toEqual(["ip"]);
    expect(await about("box")).toEqual(names.slice(2, -1));
  });

  test("unfencing and the controller's reasons have plain words", async () => {
    const facts: readonly Facts<HistoryEntry>[] = [
      { kind: "fencing", target: "a", action: "on", isDone: true, delegate: "b", client: "crmd" },
      {
        kind: "plan-end",
        node: "b",
        number: 3,
        isComplete: false,
        durationMs: 0,
        reason: "Event failed",
      },
    ];
    expect(await told(facts)).toEqual([
      "a was unfenced by b for crmd",
      "plan 3 was given up after 0.0 s: an unexpected result of an action",
    ]);
  });

  test("another order of attributes is no difference", async () => {
    const turned = primitive("web", 80).replace(
      /(id="web-params-port") (name="port" value="80")/,
      "$2 $1",
    );
    const host = hostWith(entriesFrom(began, change(first!), change(version(2, turned), first)));
    expect((await host.run(history, "diff", "0.1", "0.2", "--words")).out).toBe("");
    expect((await host.run(history)).out).not.toMatch(/name=|id=/);
  });
});
