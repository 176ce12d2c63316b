/** Planted passwords and awkward text on real hosts: an agent prints them, and every output of Quorate's own is searched for them. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { routes } from "../../lib/features/web/routes.ts";
import { Lab, until, whyNotAsRoot } from "../e2e/hosts.ts";
import { LEAK, PLANTED, planted } from "../lib/support/planted.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`the secrets are skipped: ${skip}`);
setDefaultTimeout(120_000);

/** Tells its parameters to everybody, and app1 fails with them as its reason. */
const AGENT = `#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE.state
case $1 in
meta-data) echo '<resource-agent name="Chatty" version="1"><parameters/><actions/></resource-agent>' ;;
start) env | grep ^OCF_RESKEY >&2
  [ $OCF_RESOURCE_INSTANCE = app0 ] && exec touch $state
  printf 'ocf-exit-reason:\\033[2J\\302\\233 no login with %s at %s\\n' "$OCF_RESKEY_db_pass" "$OCF_RESKEY_url" >&2; exit 1 ;;
stop) rm -f $state ;;
monitor) [ -f $state ] || exit 7 ;;
esac`;

const AS_ANNA = "setpriv --reuid anna --regid anna --init-groups";

describe.skipIf(skip !== undefined)("planted passwords", () => {
  let lab: Lab;
  let [older, newer] = ["", ""];
  const run = (line: string) => lab.must("server6", line);
  const everything = async (line: string) => (await lab.sh("server6", line)).text;
  const currentVersion = async () => `0.${/ epoch="(\d+)"/.exec(await run("cibadmin -Q"))?.[1]}`;

  async function plant(seed: number): Promise<string> {
    const { resources, attributes, alerts } = planted(seed);
    const nodes = `<nodes><node id="1" uname="server6">${attributes}</node></nodes>`;
    const text = `<configuration>${nodes}<resources>${resources}</resources>${alerts}</configuration>`;
    expect(await lab.sh("server6", "cibadmin --modify --xml-pipe", text)).toMatchObject({
      exit: 0,
    });
    await run("crm_resource --wait --timeout=30s");
    return await currentVersion();
  }

  beforeAll(async () => {
    lab = Lab.open(`secrets${process.pid}`, "2", "--bare");
    const file = "/usr/lib/ocf/resource.d/test/Chatty";
    for (const host of lab.hosts) {
      await lab.sh(host, `mkdir -p $(dirname ${file}); cat > ${file}; chmod +x ${file}`, AGENT);
    }
    const token = /join \S+ (\S+)/.exec(await run("quorate init --name shop"))?.[1];
    await run("crm configure property stonith-enabled=false; useradd -M -G haclient anna");
    await lab.must("server7", `quorate join server6 ${token}`);
    await run(`crm configure primitive vault ocf:pacemaker:Dummy params fake=${PLANTED}Pin`);
    older = await plant(7);
    await run("cibsecret stash app1 token");
    await run("cibsecret stash vault fake");
    newer = await plant(8);
    await run("crm resource cleanup; crm_resource --wait --timeout=30s");
  });
  afterAll(() => lab?.down());

  test("the tools and the log show none", async () => {
    const history = [
      "",
      "-r site",
      `show ${older}`,
      `show ${older} --xml`,
      `diff ${older}`,
      "plan 2",
    ];
    const commands = [
      ...history.flatMap((words) => ["", AS_ANNA].map((as) => `${as} quorate history ${words}`)),
      ...["app0", "app1", "site"].map((id) => `quorate explain ${id}`),
      ...["log", "transition", "resource site", "show live"].map((words) => `crm history ${words}`),
      "printf 'configure\\nset app1.db_pass Sesame9\\nplan\\n' | crm",
      "quorate check",
      "cat /var/log/pacemaker/pacemaker.log",
      "quorate rehearse --minutes=1",
      "quorate rehearse --minutes=1 --output-as=html",
    ];
    const leaks = [];
    for (const command of commands) {
      const text = await everything(command);
      expect(`${command}: ${text}`).not.toMatch(/unrecognized option|[Uu]sage:|: $/);
      const found = LEAK.exec(text)?.[0];
      if (found !== undefined) leaks.push([command, found]);
    }
    expect(leaks).toEqual([]);
  });

  test("nor do JSON and a report have any", async () => {
    const commands = [
      "crm_report -d /tmp/report && grep -r '' /tmp/report",
      ...["history", "check", "explain app1"].map((tool) => `quorate ${tool} --output-as=json`),
      "quorate history --output-as=raw",
    ];
    for (const command of commands) {
      const text = await everything(command);
      expect([command, text.includes("app1")]).toEqual([command, true]);
      expect([command, /.{0,200}Sesame.{0,60}/.exec(text)?.[0]]).toEqual([command, undefined]);
    }
    expect(await run(`quorate history -S /tmp/report show ${newer}`)).toContain("@db/shop");
  });

  test("no route of the API has any", async () => {
    const token = /\S{20,}/.exec(await run("quorate web token add test"))?.[0];
    await run("setsid quorate web > /var/log/web.out 2>&1 < /dev/null &");
    const curl = `curl --noproxy '*' -sk -m 3 -H 'Authorization: Bearer ${token}' https://server6:7630`;
    await until("the web UI answers", 30_000, async () =>
      (await everything(`${curl}/api/state`)).includes("app0") ? true : undefined,
    );
    const paths = Object.values(routes).flatMap(({ method, path }) =>
      method === "GET"
        ? [
            path
              .replace(":version", older)
              .replace("nodes/:name", "nodes/server6")
              .replace(/:\w+/, "app1"),
          ]
        : [],
    );
    const queries = [
      `/api/history/difference?from=${older}`,
      `/api/configuration?restore=${older}`,
    ];
    const post = (path: string, body: object) =>
      `${path} -H 'Content-Type: application/json' -d '${JSON.stringify(body)}'`;
    const posts = [
      post("/api/plan", { commands: ["crm configure set app1.note b"] }),
      post("/api/preview", { command: "crm resource stop site" }),
      post("/api/preview", { command: "crm resource param app1 show db_pass" }),
    ];
    const answers = [];
    for (const path of [...paths, ...queries, ...posts]) {
      answers.push([path, await everything(`${curl}${path}`)] as const);
    }
    const leaks = answers.flatMap(([path, text]) => {
      const found = /.{0,200}Sesame.{0,60}/.exec(text);
      return found === null ? [] : [[path, found[0]]];
    });
    expect(leaks).toEqual([]);
    expect(answers.filter(([, text]) => text.includes("******")).length).toBeGreaterThan(5);
  });

  test("a member of haclient reads the history, unless access rules hide something", async () => {
    expect(await run(`${AS_ANNA} quorate history -r site -n 500`)).toContain("app0 started");
    expect(
      (await lab.sh("server6", `${AS_ANNA} quorate history show ${older} --show-secrets`)).exit,
    ).toBe(4);
    await run("crm configure role all read xpath:/cib; crm configure acl_target anna all");
    await run("crm configure property enable-acl=true");
    expect(await run(`${AS_ANNA} quorate history -n 500`)).toContain("app0 started");
    await run("crm -F configure delete anna");
    expect(await everything(`${AS_ANNA} quorate history`)).toContain("access rules limit");
  });

  test("no tool can store a mask", async () => {
    const before = await currentVersion();
    for (const command of [
      "cibadmin --replace --scope configuration --xml-text \"$(sed -n '/<configuration/,/<.configuration/p' /tmp/report/server6/cib.xml)\"",
      "crm_resource -r app1 --set-parameter db_pass --parameter-value '******'",
      "crm resource param app1 set url 'postgres://app:******@db/x'",
      "crm -F configure primitive other ocf:test:Chatty params db_pass='******'",
      "crm_attribute -N server6 -n password -v '******'",
      "cibsecret set app1 pin '******'",
    ]) {
      const { exit, text } = await lab.sh("server6", command);
      expect([command, exit !== 0, /asterisks/.test(text)]).toEqual([command, true, true]);
    }
    await run("crm configure save /tmp/saved && crm -F configure load replace /tmp/saved");
    expect(await currentVersion()).toBe(before);
  });

  test("a removed host keeps none", async () => {
    const search = `grep -rl ${PLANTED} /var /etc/corosync /run; find /var/lib/pacemaker/pengine -type f`;
    expect((await lab.sh("server7", search)).text).toContain("lrm/secrets");
    await run("quorate remove --force server7");
    await until("server7 has left", 60_000, async () =>
      (
        await lab.sh(
          "server7",
          "test -e /etc/corosync/corosync.conf.left -a ! -e /run/quorate-leave.pid",
        )
      ).exit === 0
        ? true
        : undefined,
    );
    expect((await lab.sh("server7", search)).text).toBe("");
    expect(await lab.must("server7", "cat /var/lib/pacemaker/cib/earlier-*/cib.xml")).toContain(
      "app0",
    );
  });

  test("the last host keeps the only copy", async () => {
    await run("quorate remove --this-host");
    expect(await lab.must("server6", `grep -rl ${PLANTED} /var/lib/pacemaker`)).toContain(
      "secrets",
    );
  });
});
