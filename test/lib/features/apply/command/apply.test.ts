/** The steps of `quorate apply` on a running cluster (docs/reference/configuration.md "Apply a file"). */
import { describe, expect, test } from "bun:test";
import { dummy, SimulatedHost, UNFENCED } from "../../../support/simulated-host.ts";

const [DB, WEB, MAIL] = ["db", "web", "mail"].map((id) => dummy(id));
const open = (lines = [DB, WEB], nodes = 1) => new SimulatedHost([UNFENCED, ...lines], { nodes });
const apply = (host: SimulatedHost, lines: readonly string[], options = "--yes") =>
  host.type(`apply ${options} -`, [UNFENCED, ...lines].join("\n"));

describe("nothing is changed", () => {
  const host = open();

  test.each([
    ["--yes", 0, "Nothing differs", [WEB, DB]],
    ["--check", 0, "Nothing differs", [DB, WEB]],
    ["--check", 1, "/run/web", [DB, dummy("web", "params state=/run/web")]],
    ["--check --yes", 1, "primitive db", [WEB]],
    ["--check --output-as=json", 1, '"changed": true', [WEB]],
    ["--output-as=json", 64, "give --yes", [WEB]],
    ["--yes --timeout=0", 64, "--timeout needs a time", [WEB]],
    ["--yes other.crm", 64, "give one file", [WEB]],
    ["--yes --force", 2, "has errors", [WEB, "primitiv db"]],
    ["--yes", 107, "give --force", []],
    ["--yes", 2, "--force ignores them", [DB, WEB, "primitive x ocf:pacemaker:Missing"]],
    ["--yes", 2, "--force ignores them", [DB, WEB, 'primitive ip IPaddr2 params ip=""']],
  ])("with %s: %i, %s", async (options, code, text, lines) => {
    const before = await host.configuration();
    const { exit, out, err } = await apply(host, lines, options);
    expect([exit, out + err]).toEqual([code, expect.stringContaining(text)]);
    expect([await host.configuration(), host.actions]).toEqual([before, []]);
  });
});

test.each([
  ["a new resource starts", [DB], [DB, WEB], ["start web"]],
  ["one that leaves is stopped", [DB, WEB], [WEB], ["stop db"]],
  ["its group runs on", [DB, WEB, "group g db web"], [WEB, "group g web"], ["stop db"]],
  ["what was ordered after it runs on", [DB, WEB, "order o Mandatory: db web"], [WEB], ["stop db"]],
  [
    "all leave, in their order",
    [DB, WEB, "order o Mandatory: db web"],
    [],
    ["stop web", "stop db"],
  ],
  [
    "an unmanaged one that does not run can leave",
    [dummy("db", "meta is-managed=false"), WEB],
    [WEB],
    [],
  ],
  [
    "a member that restarts anyway stops first",
    [DB, WEB, "group g db web"],
    [dummy("web", "params state=/run/web"), "group g web"],
    ["stop web", "stop db", "start web"],
  ],
  ["errors can be forced", [DB], [DB, "primitive ip IPaddr2"], ["start ip"]],
])("%s, and a second run changes nothing", async (_, before, after, actions) => {
  const host = open(before);
  const run = async () => JSON.parse((await apply(host, after, "-yf --output-as=json")).out);
  expect(await run()).toMatchObject({ changed: true, status: { code: 0 } });
  host.stage.pass(2);
  expect(await run()).toMatchObject({ changed: false, status: { code: 0 } });
  expect(host.actions).toEqual(actions);
});

test("a renamed service starts only when its slow stop is over", async () => {
  const host = open();
  host.durations.set("stop db", 8);
  expect((await apply(host, [MAIL, WEB])).exit).toBe(0);
  expect([host.stage.hostsOf("db"), host.running()]).toEqual(["", "mail web"]);
});

const meanwhile = (line: string) => (host: SimulatedHost) =>
  host.during("stop db", () => host.stage.configure(line));

test.each([
  ["the stop fails", 124, (host) => host.fail("stop", "db")],
  ["the stop takes too long", 124, (host) => host.durations.set("stop db", 12)],
  ["somebody starts it", 103, meanwhile(dummy("db", "meta target-role=Started"))],
  ["somebody changes something else", 103, meanwhile("location l web 5: server6")],
])("if %s, nothing is deleted, and the stop is taken back", async (_, code, prepare) => {
  const host = open();
  prepare(host);
  const { exit, err } = await apply(host, [MAIL, WEB], "--yes --timeout=8s");
  expect([exit, err]).toEqual([code, expect.stringContaining("the stop is taken back")]);
  expect(await host.configuration()).not.toMatch(/stopped|mail/i);
  expect(host.running(10)).toBe("db web");
});

test("what an agent writes while it stops is no conflict, and stays", async () => {
  const host = open();
  meanwhile("node 6: server6 attributes position=17")(host);
  expect((await apply(host, [WEB])).exit).toBe(0);
  expect(await host.configuration()).toMatch(/position="?17/);
});

test.each([
  dummy("db", "meta is-managed=false"),
  "property maintenance-mode=true",
  "node 6: server6 attributes maintenance=on",
])("a resource that runs cannot leave, even by force, with %s", async (line) => {
  const host = open();
  host.stage.configure(line);
  host.stage.pass(1);
  const before = await host.configuration();
  expect((await apply(host, [WEB], "--yes --force")).exit).toBe(113);
  expect(await host.configuration()).toBe(before);
});

test("without quorum, a change needs --force, and no resource is deleted", async () => {
  const host = open([DB, WEB], 2);
  host.loseOthers();
  host.stage.pass(5);
  const version = () => host.stage.view("server6").doc.root.attrs.get("epoch");
  const before = version();
  expect((await apply(host, [DB, WEB, MAIL])).exit).toBe(106);
  expect((await apply(host, [DB, WEB, MAIL], "--check")).exit).toBe(1);
  expect((await apply(host, [WEB], "--yes --force")).exit).toBe(106);
  expect(version()).toBe(before);
  expect((await apply(host, [DB, WEB, MAIL], "--yes --force")).exit).toBe(0);
});

test("a resource that looks stopped because quorum was lost meanwhile is not deleted", async () => {
  const host = open([DB, WEB, "location l db 5: server6"], 2);
  host.during("stop db", () => host.loseOthers());
  expect((await apply(host, [WEB])).exit).toBe(106);
  expect(await host.configuration()).toContain("primitive db");
});

test("with --wait, a service that does not start is an error, also in a second run", async () => {
  const host = open([DB]);
  host.fail("start", "web");
  for (const changed of [true, false]) {
    const { out } = await apply(host, [DB, WEB], "--yes --wait --output-as=json");
    expect(JSON.parse(out)).toMatchObject({
      changed,
      status: { code: 7, errors: [expect.stringMatching(/web did not come up:.*start/s)] },
    });
  }
});

test.each([
  ["a slow start", [DB, dummy("web", "op start interval=0 timeout=300s")], 0, "db web"],
  ["a service that may run nowhere", [DB, "location l db -inf: server6"], 7, ""],
  [
    "one that follows a stopped one",
    [DB, dummy("web", "meta target-role=Stopped"), "group g web db"],
    0,
    "",
  ],
  ["one without its ticket", [DB, "rsc_ticket t site: db"], 0, ""],
])("--wait with %s", async (_, lines, exit, running) => {
  const host = open([DB]);
  host.durations.set("start web", 150);
  expect([(await apply(host, lines, "--yes --wait")).exit, host.running(0)]).toEqual([
    exit,
    running,
  ]);
  expect((await apply(host, lines, "--yes --wait")).exit).toBe(exit);
});

test("a file that was saved during a restart stops nothing", async () => {
  const host = open([DB]);
  await apply(host, [dummy("db", "meta target-role=StoppeD")]);
  expect(host.running()).toBe("db");
});

test("a stopped resource without parameters stays stopped under a new name", async () => {
  const host = open([dummy("db", "meta target-role=Stopped"), WEB]);
  expect([(await apply(host, [MAIL, WEB])).exit, host.running()]).toEqual([0, "web"]);
});

test.each([
  "meta priority=3 # target-role=Stopped",
  "meta priority=3 \\\n#priority=1 target-role=Stopped",
  "params fake=1 #state=/x",
  "op stop interval=0 #timeout=1 on-fail=block",
])("%j is refused, even by force", async (words) => {
  const { exit, err } = await apply(open([DB]), [dummy("db", words)], "--yes --force");
  expect([exit, err]).toEqual([2, expect.stringContaining("a comment needs a line of its own")]);
});

test.each([
  { change: "the first comment", stored: [DB, WEB], file: ["# data", DB, WEB] },
  { change: "a second comment", stored: ["# data", DB, WEB], file: ["# data", DB, "# shop", WEB] },
  { change: "other words", stored: ["# data", DB, WEB], file: ["# orders", DB, WEB] },
  { change: "a moved comment", stored: ["# data", DB, WEB], file: [DB, "# data", WEB] },
  { change: "a deleted comment", stored: ["# data", DB, WEB], file: [DB, WEB] },
])("with $change a file still matches, and only --yes stores that", async ({ stored, file }) => {
  const host = open();
  const exported = async () => (await host.type("export")).out;
  expect((await apply(host, stored)).exit).toBe(0);
  const before = await exported();
  for (const options of ["--check", "--check --yes", "--wait"]) {
    expect(await apply(host, file, options)).toMatchObject({
      exit: 0,
      out: expect.stringContaining("Nothing differs"),
      err: expect.stringContaining("only comments differ"),
    });
  }
  expect((await apply(host, [...file, MAIL], "--check")).exit).toBe(1);
  expect(await exported()).toBe(before);

  const stores = await apply(host, file, "--yes --output-as=json");
  expect(JSON.parse(stores.out)).toMatchObject({ changed: false, diff: [], warnings: [] });
  const comments = (await exported()).split("\n").filter((line) => line.startsWith("#"));
  expect(comments).toEqual(file.filter((line) => line.startsWith("#")));
  expect(await exported()).not.toBe(before);
  expect(await apply(host, file, "--check")).toMatchObject({ exit: 0, err: "" });
  expect(host.actions).toEqual([]);
});

test("a user who may only read is warned that comments are not stored", async () => {
  const rules = ["property enable-acl=true", "role all read xpath:/cib", "acl_target anna all"];
  const host = open([DB, ...rules]);
  host.env.CIB_user = "anna";
  expect(await apply(host, ["# data", DB, ...rules])).toMatchObject({
    exit: 0,
    err: expect.stringContaining("they were not stored"),
  });
});

test.each([
  "group g db web",
  "order o Mandatory: db web",
  "colocation c inf: db web",
  "rsc_ticket t T: db",
  "fencing_topology db",
  "acl_target anna all",
])("a comment after %j is named", async (line) => {
  const { exit, err } = await apply(open(), [DB, WEB, `${line} # in this order`]);
  expect([exit, err]).toEqual([2, expect.stringContaining("a comment needs a line of its own")]);
});

test("a comment after a tag loads, and its file then matches", async () => {
  const [host, file] = [open(), [DB, WEB, "tag shop db web # both"]];
  expect((await apply(host, file)).exit).toBe(0);
  expect((await apply(host, file, "--check")).exit).toBe(0);
  expect(await host.configuration()).toContain("tag shop db web");
});

test("the status names the client of the last change in one word", async () => {
  const host = open();
  expect((await host.type("cibadmin -Q")).out).toMatch(/update-client="\S+"/);
  await apply(host, [DB, WEB, MAIL]);
  expect((await host.type("crm_mon -1")).out).toMatch(/ via quorate-apply on server6\n/);
  expect((await host.type("cibadmin -Q")).out).toContain('update-client="quorate-apply"');
});

test("an export names its masks, and no force gets them into another cluster", async () => {
  const [source, other] = [open(), open([DB, WEB, MAIL])];
  await apply(source, [dummy("db", "params passwd=hunter2"), "# was: token=sesame", WEB]);
  const { out, err } = await source.type("export");
  expect(err).toEndWith("fill in: passwd of db and a comment of web\n");
  expect((await other.type("export")).err).toBe("");
  for (const options of ["--yes", "--yes --force", "--check --force"]) {
    const refusal = await other.type(`apply ${options} -`, out);
    expect([refusal.exit, refusal.err]).toEqual([2, expect.stringContaining("the real value")]);
    expect(refusal.err).not.toContain("--force");
  }
  expect(other.actions).toEqual([]);
});

test("an export masks the key in a URL that an alert has as an attribute", async () => {
  const host = open([
    DB,
    "alert page /bin/true attributes url=https://example.org/Zx81HqT0pW3kLm9Q",
  ]);
  const { out, err } = await host.type("export");
  expect(out).toContain("https://example.org/******");
  expect(err).toEndWith("fill in: url of page\n");
  expect((await host.type("apply --check -", out)).exit).toBe(0);
});

test("an export has neither temporary state nor passwords, and changes nothing", async () => {
  const host = open([dummy("db", "params passwd=hunter2 meta priority=3"), WEB]);
  await host.crm("resource stop web\nresource ban db server6\nnode standby\nmaintenance on");
  const { out } = await host.type("export");
  expect(out).toContain('priority="3"');
  expect(out).not.toMatch(/hunter2|target-role|cli-ban|standby|maintenance|dc-version|^node/m);
  expect((await host.type("apply --check -", out)).out).toBe("Nothing differs.\n");
});

test("two resources that swap their addresses both stop before either starts", async () => {
  const address = (id, last) =>
    `primitive ${id} ocf:heartbeat:IPaddr2 params ip=192.0.2.${last} op monitor interval=10s`;
  const host = open([address("a", 1), address("b", 2)]);
  host.durations.set("stop a", 12);
  host.during("start b", () =>
    host.actions.push(`b starts after ${host.stage.count("Result of stop")} stops`),
  );
  await apply(host, [address("a", 2), address("b", 1)]);
  expect([host.running(), host.actions]).toEqual([
    "a b",
    expect.arrayContaining(["b starts after 2 stops"]),
  ]);
});

test("a rename during a refresh waits for the probe, and then for the stop", async () => {
  const host = open([DB, WEB]);
  for (const action of ["monitor db", "stop db"]) host.durations.set(action, 5);
  host.during("start mail", () =>
    host.actions.push(`mail starts after ${host.stage.count("Result of stop")} stop`),
  );
  await host.crm("resource refresh db");
  await apply(host, [MAIL, WEB]);
  expect([host.running(20), host.actions]).toEqual([
    "mail web",
    expect.arrayContaining(["mail starts after 1 stop"]),
  ]);
});

describe("the keys of webhooks", () => {
  const URLS = [
    "https://ntfy.example.org/Sesame",
    "https://ntfy.example.org/Sesame2",
    "https://chat.example.org/v1/spaces/Sesame/messages?key=Sesame&token=Sesame",
    "https://flow.example.org:443/workflows/Sesame/invoke?sv=1.0&sig=Sesame",
  ];
  const alert = (urls: readonly string[]) =>
    `alert chat /bin/true ${urls.map((url) => `to "${url}"`).join(" ")}`;
  const host = open([alert(URLS)]);

  test("are not exported, and stay when the file is applied", async () => {
    const { out } = await host.type("export");
    const applied = await host.type("apply --yes -", out.replace("/bin/true", "/bin/echo"));
    expect([applied.exit, out + applied.out]).toEqual([0, expect.not.stringContaining("Sesame")]);
    const stored = (await host.configuration()).replaceAll("&amp;", "&");
    for (const url of URLS) expect(stored).toContain(url);
  });

  test.each([
    ["their URLs", "NAME attributes token=NAME", "NAME attributes token=******"],
    ["their settings", "NAME attributes room=NAME", "****** attributes room=NAME"],
  ])("stay with recipients that %s tell apart", async (_, real, masked) => {
    const line = (form: string, ...names: readonly string[]): string =>
      `alert chat /bin/true ${names.map((name) => `to { https://h/${form.replaceAll("NAME", name)} }`).join(" ")}`;
    const own = open([line(real, "anna", "ben", "carl")]);
    expect(await apply(own, [line(masked, "carl", "anna")])).toMatchObject({ exit: 0 });
    expect((await own.configuration()).match(/anna|ben|carl/g)?.join()).toBe("carl,carl,anna,anna");
  });

  test("are not guessed if one of two that look alike is deleted", async () => {
    const { err } = await apply(host, [alert(["https://ntfy.example.org/******"])]);
    expect(err).toContain("enter the real value");
  });
});
