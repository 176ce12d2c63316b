/** `quorate apply` on real hosts: stops that work, fail and hang, other people's changes, and access rules. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { Exit } from "../../lib/base/exit.ts";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`e2e of quorate apply skipped: ${skip}`);
setDefaultTimeout(90_000);

/** Logs its starts and stops. A stop first runs /run/stop-RESOURCE, if there is one. */
const AGENT = `#!/bin/sh
me=$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent name="Logged" version="1"><parameters><parameter name="pin"/></parameters><actions/></resource-agent>' ;;
start) touch /run/$me.on; echo start $me >> /run/actions ;;
stop) [ ! -f /run/stop-$me ] || sh /run/stop-$me || exit 1; rm -f /run/$me.on; echo stop $me >> /run/actions ;;
monitor) [ -f /run/$me.on ] || exit 7 ;;
esac`;

const AS_ANNA = "setpriv --reuid anna --regid anna --init-groups";
const fileOf = (members: string, ...more: readonly string[]) =>
  [
    "property stonith-enabled=false",
    ...members.split(" ").map((id) => `primitive ${id} ocf:test:Logged`),
    `group g ${members}`,
    ...more,
  ].join("\n");

describe.skipIf(skip !== undefined)("quorate apply", () => {
  let lab: Lab;
  const run = (line: string) => lab.must("server6", line);
  const apply = (options: string, text: string, as = "") =>
    lab.sh("server6", `echo $$ > /run/apply.pid; exec ${as} quorate apply ${options} -`, text);
  const shown = () => run("crm configure show");
  /** Returns what the agents have done since the last call. */
  const actions = async () =>
    (await run("crm_resource --wait --timeout=30s; cat /run/actions; : > /run/actions"))
      .trim()
      .split("\n")
      .join();
  const reset = async () => {
    await run("rm -f /run/stop-*; crm resource cleanup");
    expect(await apply("--yes", fileOf("a b c"))).toMatchObject({ exit: 0 });
    await actions();
  };

  beforeAll(async () => {
    lab = Lab.open(`apply${process.pid}`, "1", "--bare");
    const file = "/usr/lib/ocf/resource.d/test/Logged";
    await lab.sh("server6", `mkdir -p $(dirname ${file}); cat > ${file}; chmod +x ${file}`, AGENT);
    await run("quorate init --name shop; useradd -M -G haclient anna; touch /run/actions");
    await reset();
  });
  afterAll(() => lab?.down());

  test("changes nothing with --check, without anybody to ask, or for a wrong file", async () => {
    const before = await run("cibadmin -Q -o configuration");
    const exits = [
      await apply("--check", fileOf("a b c")),
      await apply("--check", await run("cibadmin -Q")),
      await apply("--check", await run("cibadmin -Q -o configuration")),
      await apply("--check --yes", fileOf("a b")),
      await apply("", fileOf("a b")),
      await apply("--yes", ""),
      await apply("--yes", fileOf("a")),
      await apply("--yes", fileOf("a b", "primitiv c")),
      await apply("--yes", fileOf("a b", "primitive c ocf:test:Missing")),
      await apply("--yes", fileOf("a b c", "primitive ip IPaddr2 params ip= cidr_netmask=24")),
    ].map(({ exit }) => exit);
    expect(exits).toEqual([0, 0, 0, 1, 64, 107, 107, 2, 2, 2]);
    expect(await run("cibadmin -Q -o configuration")).toBe(before);
  });

  test("stops only what leaves, before its successor starts, while agents write", async () => {
    await run("echo crm_attribute -N server6 -n position -v 7 > /run/stop-b");
    const text = fileOf("a c", "primitive d ocf:test:Logged");
    const json = async () => JSON.parse((await apply("--yes --output-as=json", text)).text);
    const first = await json();
    expect(first).toMatchObject({ changed: true, status: { code: 0, errors: [] } });
    expect(first.plan.change).toContainEqual(
      expect.objectContaining({ kind: "stop", resource: "b" }),
    );
    expect(await actions()).toBe("stop b,start d");
    expect(await shown()).toContain('position="7"');
    expect(await json()).toMatchObject({ changed: false, diff: [] });
    await reset();
  });

  test.each([
    ["fails", "exit 1", "", "b did not stop"],
    ["hangs", "sleep 5", "--timeout 1s", "b did not stop"],
    ["outlasts the terminal", "kill -HUP $(cat /run/apply.pid); sleep 3", "", "interrupted"],
    ["meets another change", "crm_attribute -n batch-limit -v 9", "", "somebody has changed"],
  ])("deletes nothing if a stop %s", async (_, script, options, why) => {
    const resources = () => run("cibadmin -Q -o resources");
    const before = await resources();
    await run(`echo '${script}' > /run/stop-b`);
    const { exit, text } = await apply(`--yes ${options}`, fileOf("a c"));
    expect(text).toMatch(new RegExp(`${why}.*Nothing was deleted, and the stop is taken back`));
    expect(exit).toBeGreaterThan(1);
    expect(await resources()).toBe(before);
    await reset();
    await run("test -f /run/b.on");
  });

  test("keeps what somebody sets while a stop hangs", async () => {
    await run("echo 'crm resource unmanage b; sleep 5' > /run/stop-b");
    expect((await apply("--yes --timeout 3s", fileOf("a c"))).text).toContain("taken back");
    expect(await shown()).toMatch(/primitive b \S+ \\\s+meta is-managed="false"\n/);
    await run("crm resource meta b delete is-managed");
    await reset();
  });

  test.each([
    ["crm resource start b", /primitive b \S+ \\\s+meta target-role="?Started"?\n/],
    ["crm resource meta b delete target-role", /primitive b \S+\n/],
  ])("gives way at once if somebody answers its stop with %s", async (answer, kept) => {
    await run(`echo '${answer}; sleep 2' > /run/stop-b`);
    const { exit, text } = await apply("--yes --timeout 1h", fileOf("a c"));
    expect(text).toMatch(/somebody has changed.*Nothing was deleted, and the stop is taken back/);
    expect(exit).toBe(103);
    expect(await shown()).toMatch(kept);
    await run("crm resource meta b delete target-role");
    await reset();
    await run("test -f /run/b.on");
  });

  test.each([
    ["resource unmanage g", "resource manage g"],
    ["maintenance on", "maintenance off"],
    ["node maintenance server6", "node ready server6"],
  ])("deletes nothing that runs after crm %s", async (on, off) => {
    await run(`crm ${on}`);
    const { exit, text } = await apply("--yes --force", fileOf("a c"));
    expect([exit, text]).toEqual([113, expect.stringContaining("cannot stop b")]);
    await run(`crm ${off}`);
  });

  test("keeps a stashed secret, and shows none", async () => {
    await run("cibsecret set a pin 4711");
    expect(await apply("--check", fileOf("a b c"))).toMatchObject({ exit: 0 });
    const { text } = await apply("--check", fileOf("a b c").replace("Logged", "Logged pin=4711"));
    expect(text).toContain("overwrites pin of a");
    expect(text).not.toContain("4711");
  });

  test("gives users no more than their access rules do", async () => {
    const withRole = async (rights: string) => {
      const rules = ["property enable-acl=true", `role r ${rights}`, "acl_target anna r"];
      expect(await apply("--yes", fileOf("a b c", ...rules))).toMatchObject({ exit: 0 });
      await actions();
      expect(await apply("--check", fileOf("a b c", ...rules), AS_ANNA)).toMatchObject({ exit: 0 });
      return await apply("--yes", fileOf("a c", ...rules), AS_ANNA);
    };
    expect((await withRole("read xpath:/cib")).text).toMatch(/denied|permission/i);
    expect((await withRole("write xpath:/cib deny xpath://status")).text).toContain(
      "cannot read the status",
    );
    await run("crm resource meta b set quorate-service one");
    const removal = await lab.sh("server6", `${AS_ANNA} quorate service remove one`);
    expect([removal.exit, removal.text]).toEqual([4, expect.stringContaining("cannot read")]);
    expect(await actions()).toBe("");
    expect(await withRole("write xpath:/cib")).toMatchObject({ exit: 0 });
    expect(await actions()).toBe("stop b");
  });

  test("without quorum, it changes only if forced, and deletes nothing", async () => {
    await run("crm resource meta a set quorate-service one");
    await run("sed -i '/^quorum/a expected_votes: 3' /etc/corosync/corosync.conf");
    await run("corosync-cfgtool -R");
    await lab.until("server6", "crm_mon -1 | grep 'WITHOUT quorum'");
    const more = fileOf("a c", "property batch-limit=7");
    expect(await apply("--yes", more)).toMatchObject({ exit: Exit.quorum });
    expect((await apply("--check", more)).text).toMatch(/WARNING: .*with quorum/);
    expect(await apply("--yes --force", fileOf("a"))).toMatchObject({ exit: Exit.quorum });
    expect((await lab.sh("server6", "quorate service remove one")).exit).toBe(Exit.quorum);
    const forced = JSON.parse((await apply("--yes --force --output-as=json", more)).text);
    expect(forced.warnings).toContainEqual(expect.stringMatching(/^changed without quorum/));
  });
});
