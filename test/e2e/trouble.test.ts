/**
 * Problems other than network faults: no daemon, a user without permission, an invalid corosync.conf, a full disk. Each is
 * reported clearly; nothing crashes, hangs or is left half done.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { allOnline, startNodes, status } from "./cluster.ts";
import { Lab, until, whyNotAsRoot } from "./hosts.ts";
import { installTalkativeAgents, watchProcesses } from "./talkative-agents.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`skipped: e2e/trouble.test.ts: ${skip}`);
setDefaultTimeout(90_000);

const READERS = [
  "crm_mon -1",
  "crm status",
  "crm configure show",
  "cibadmin -Q",
  "crm_verify -L",
  "crm_node -l",
  "crm_resource -L",
  "corosync-cfgtool -s",
  "corosync-quorumtool -s",
  "corosync-cmapctl",
];

/** What a crash in our own code would print. */
const CRASH = /\bat .*:\d+:\d+|TypeError|ReferenceError|undefined is not|panic/;

const FOLDER = "/var/lib/pacemaker/cib";
/** Moves the CIB's folder to its own disk, which is small enough to fill up quickly. */
const SMALL_DISK =
  `service corosync stop > /dev/null; cp -a ${FOLDER} /root/cib; ` +
  `mount -t tmpfs -o size=512k,mode=750 small ${FOLDER}; cp -a /root/cib/. ${FOLDER}; service corosync start`;
const FILL = `dd if=/dev/zero of=${FOLDER}/fill bs=1k`;

describe.skipIf(skip !== undefined)("trouble", () => {
  let lab: Lab;

  beforeAll(() => {
    lab = Lab.open(`trouble${process.pid}`);
  });

  test("without a daemon, every tool reports an error", async () => {
    const answers = await Promise.all(
      READERS.map(async (line) => [line, await lab.sh("server6", `timeout 20 ${line}`)] as const),
    );
    for (const [line, done] of answers) {
      expect({ line, failed: done.exit !== 0 && done.exit !== 124 }).toEqual({
        line,
        failed: true,
      });
      expect({ line, said: done.stderr.trim() !== "" }).toEqual({ line, said: true });
      expect(done.text).not.toMatch(CRASH);
    }
  });

  test("an error in corosync.conf is reported with file and line, and nothing is started", async () => {
    const edit =
      "cd /etc/corosync; cp corosync.conf good; sed 's/version: 2 /version: 3 /' good > corosync.conf";
    const done = await lab.sh("server6", `${edit}; service corosync start; mv good corosync.conf`);
    expect(done.text).toMatch(/\/etc\/corosync\/corosync\.conf:\d+/);
    expect(done.text).toContain("[FAILED]");
    expect((await lab.sh("server6", "pgrep -f '[/ ]corosync( |$)'")).exit).toBe(1);
  });

  test("with a stale pid file, the daemon starts, and the unrelated process with that pid is left alone", async () => {
    const stranger = "setsid sleep 60 & stranger=$!; echo $stranger > /run/corosync.pid";
    const done = await lab.sh(
      "server6",
      `${stranger}; service corosync stop; echo $stranger > /run/corosync.pid; service corosync start; kill $stranger`,
    );
    expect(done).toMatchObject({ exit: 0, stdout: expect.stringContaining("is stopped\n") });
    expect(await lab.must("server6", "service corosync status")).toContain("is running...");
    await lab.must("server6", "corosync-cfgtool -s");
  });

  test("without a carrier or an address, corosync starts, reports what it is waiting for, and joins later", async () => {
    lab.verb("cut", "server7");
    const address = "172.25.12.8/24 brd 172.25.12.255 dev eth0";
    await lab.must("server8", `ip addr del ${address}`);
    await startNodes(lab, ["server7", "server8"]);
    const status = await lab.must("server8", "service corosync status");
    expect(status).toMatch(
      /is running.*bindnetaddr 172\.25\.12\.0; interfaces that are up have none. Waiting for it/s,
    );
    lab.verb("mend", "server7");
    await lab.must("server8", `ip addr add ${address}`);
    await allOnline(lab, "server7");
  });

  test("an ordinary user cannot start, read or change anything", async () => {
    const user = "setpriv --reuid 65534 --regid 65534 --clear-groups timeout 20";
    const words = [
      ...READERS,
      "crm configure property a=b",
      "corosync-keygen",
      "corosync",
      "pacemakerd",
    ];
    for (const line of words) {
      const done = await lab.sh("server6", `${user} ${line}`);
      expect({ line, failed: done.exit !== 0 && done.exit !== 124 }).toEqual({
        line,
        failed: true,
      });
      expect(done.text).not.toMatch(CRASH);
    }
    expect(await lab.must("server6", "cibadmin -Q")).not.toContain('name="a"');
  });

  test("users can read the status exactly as long as they are members of haclient", async () => {
    const look = async (tool: string) => (await lab.sh("server6", `su mary -c '${tool}'`)).exit;
    const tools = ["crm_mon -1", "corosync-cpgtool"];
    await lab.must("server6", "useradd mary");
    for (const tool of tools) expect(await look(tool)).not.toBe(0);
    await lab.must("server6", "usermod -aG haclient mary");
    for (const tool of tools) expect(await look(tool)).toBe(0);
    await lab.must("server6", "gpasswd -d mary haclient");
    for (const tool of tools) expect(await look(tool)).not.toBe(0);
  });

  test("a user with read-only permission cannot change anything or stop a daemon with any tool", async () => {
    const rules =
      '<configuration><acls><acl_role id="ro"><acl_permission id="p" kind="read" xpath="/cib"/></acl_role>' +
      '<acl_target id="reader"><role id="ro"/></acl_target></acls></configuration>';
    await lab.must("server6", "useradd -g haclient reader");
    await lab.must("server6", `cibadmin -M -o configuration -X '${rules}'`);
    await lab.must("server6", "crm_attribute -t crm_config -n enable-acl -v true");
    const user = "setpriv --reuid reader --regid haclient --clear-groups timeout 20";
    const words = [
      "attrd_updater -n shutdown -U 1",
      "crm_attribute -l reboot -n a -v 1",
      "crm_attribute -t crm_config -n a -v 1",
      "crm_resource --cleanup",
      "crm_resource --refresh",
      "stonith_admin --reboot server7",
      "corosync-cfgtool -H",
    ];
    expect((await lab.sh("server6", `${user} crm_mon -1`)).exit).toBe(0);
    for (const line of words) {
      const done = await lab.sh("server6", `${user} ${line}`);
      expect({ line, exit: done.exit }).toEqual({ line, exit: line.startsWith("coro") ? 1 : 4 });
    }
    expect(await lab.must("server6", "cibadmin -Q")).not.toMatch(/name="(shutdown|a)"/);
    await lab.must("server6", "crm_attribute -t crm_config -n enable-acl -D");
  });

  test("passwords appear in no log, status, report or process list, even if an agent prints them", async () => {
    await installTalkativeAgents(lab);
    const stop = watchProcesses(lab, "Sesame");
    const typed = [
      "crm configure primitive good ocf:pacemaker:talker password=Sesame1",
      "crm configure primitive bad ocf:pacemaker:talker password=Sesame2 fail=1",
      "crm configure primitive power stonith:fence_talker passwd=Sesame3",
      "crm_resource --wait",
      "crm_resource -r bad -p password -v Sesame4",
      "cibsecret -C set good password Sesame5",
      "crm resource param good set password lrm://",
      "crm_resource --wait",
    ];
    await lab.must("server6", "crm configure property stonith-enabled=false");
    // The ring is not encrypted, so each host stores the secret itself, and crm refuses to send one.
    const refused = "crm resource secret bad set password Sesame6";
    for (const line of typed) {
      const hosts = line.startsWith("cibsecret") ? lab.hosts : ["server6"];
      for (const host of hosts) await lab.must(host, line);
    }
    expect((await lab.sh("server6", refused)).text).toContain("Nothing was changed");
    await lab.sh("server6", "stonith_admin --reboot server8");
    const seen = await stop();
    // What a user types is in the process list; nothing else may repeat it.
    expect(seen.filter((line) => ![...typed, refused].some((t) => line.endsWith(t)))).toEqual([]);
    expect(seen.length).toBeGreaterThan(0);

    const logs = "/var/log/cluster/corosync.log";
    for (const host of lab.hosts) {
      expect(await lab.must(host, `cat ${logs}`)).toContain("error output [ login with ******");
    }
    const status = await lab.must("server6", "crm_mon -1rfn; crm_mon -1 --output-as=xml");
    expect(status).toContain("****** was refused");
    const shown = await lab.must(
      "server6",
      "crm configure show; crm configure show xml; stonith_admin -H '*' -V; crm_resource --why -r bad",
    );
    expect(status + shown).not.toContain("Sesame");
    await lab.must(
      "server6",
      "crm_report -f '1 hour ago' /tmp/all; tar -C /tmp -xf /tmp/all.tar.*",
    );
    const everywhere = await Promise.all(
      lab.hosts.map((host) => lab.sh(host, "grep -ral Sesame /var/log /run /tmp/all")),
    );
    expect(everywhere.map((found) => found.stdout).join("")).toBe("");
    await lab.must("server6", "crm -F configure delete good bad power");
  });

  test("Ctrl-C ends what waits for the cluster: the prompt returns, and no process is left", async () => {
    // Its start lasts until the test lets it end.
    const script = `#!/bin/sh
case $1 in
start) touch /run/tardy.begun; until [ -e /run/tardy.go ]; do sleep 1; done; touch /run/tardy ;;
stop) rm -f /run/tardy ;;
status) [ -e /run/tardy ] || exit 3 ;;
esac`;
    for (const host of lab.hosts)
      await lab.sh(host, "cat > /etc/init.d/tardy; chmod 755 /etc/init.d/tardy", script);
    await lab.must("server6", "crm configure primitive tardy lsb:tardy op start timeout=300s");
    await lab.until("server6", "test -e /run/tardy.begun");
    const [bash, shell] = [/\$ $/, /crm\(live\)resource# $/];
    const person = lab.talk("server6", "env", "PS1=$ ", "bash", "--norc", "--noprofile", "-i");
    await person.expect(bash);
    await person.type("crm -w resource", shell);
    const interrupt = async (line: string, prompt: RegExp, hasBegun: string) => {
      person.press(`${line}\r`);
      await lab.until("server6", hasBegun);
      await Bun.sleep(700);
      expect(person.screen()).not.toMatch(prompt);
      person.press("\x03");
      return await person.expect(prompt);
    };
    for (const [line, hasBegun] of [
      ["move tardy server7", "cibadmin -Q | grep cli-prefer-tardy"],
      ["stop tardy", "crm configure show tardy | grep Stopped"],
    ]) {
      expect(await interrupt(line, shell, hasBegun)).toContain("interrupted");
    }
    // What was requested before Ctrl-C is still done.
    expect(await person.type("meta tardy show target-role", shell)).toContain("Stopped");
    await person.type("quit", bash);
    for (const line of ["crm_resource --wait", "crm_mon"]) {
      await interrupt(line, bash, `pgrep -fx "${line}"`);
      expect(await person.type("echo $?", bash)).toBe("130\n");
    }
    const left = "ps -eo stat,args | grep -E '^Z|crm(_mon|_resource)?( |$)' | grep -v grep";
    expect((await lab.sh("server6", left)).stdout).toBe("");
    person.press("exit\r");
    await person.ended();
    for (const host of lab.hosts) await lab.must(host, "touch /run/tardy.go");
    await lab.must("server6", "crm_resource --wait; crm configure delete tardy");
  });

  test("starting corosync again does not start a second daemon", async () => {
    const pid = await lab.must("server6", "cat /run/corosync.pid");
    const second = await lab.sh("server6", "corosync");
    expect(second.exit).not.toBe(0);
    expect((await lab.must("server6", "service corosync start")).trim()).toContain("[  OK  ]");
    expect(await lab.must("server6", "cat /run/corosync.pid")).toBe(pid);
  });

  test("after log rotation both daemons write to the new file, whichever of them is notified", async () => {
    const log = "/var/log/cluster/corosync.log";
    const logs =
      "for d in corosync pacemakerd; do readlink /proc/$(cat /run/$d.pid)/fd/* | grep cluster/; done";
    const requests = ["corosync-cfgtool -L", "kill -HUP $(cat /run/corosync.pid)"];
    for (const request of [...requests, "kill -HUP $(cat /run/pacemakerd.pid)"]) {
      await lab.must("server6", `mv ${log} ${log}.1; ${request}`);
      await until(`both follow ${request}`, 5000, async () =>
        (await lab.must("server6", logs)) === `${log}\n${log}\n` ? true : undefined,
      );
    }
  });

  test("the signals that make the originals log more do not stop our daemons", async () => {
    const pids = "cat /run/corosync.pid /run/pacemakerd.pid";
    const before = await lab.must("server6", pids);
    // An odd number of USR1 signals would leave debug logging on.
    for (const signal of ["USR1", "USR2", "TRAP", "USR1"]) {
      await lab.must("server6", `kill -${signal} $(${pids}) && sleep 0.1`);
    }
    expect(await lab.must("server6", `kill -0 $(${pids}) && ${pids}`)).toBe(before);
  });

  test("with one full disk, changes succeed; its node reports the problem and catches up when there is space", async () => {
    await lab.must("server7", SMALL_DISK);
    await allOnline(lab, "server7");
    await lab.sh("server7", FILL);
    for (const [host, seconds] of [
      ["server6", 61],
      ["server7", 62],
      ["server8", 63],
    ] as const) {
      await lab.must(host, `timeout 20 crm configure property cluster-delay=${seconds}s`);
    }
    const log = await lab.must("server7", "cat /var/log/cluster/corosync.log");
    expect(log).toMatch(/ERROR: .*\/var\/lib\/pacemaker\/cib\/.*ENOSPC.*Free some space/);
    const check = await lab.sh("server7", "quorate check --quiet hosts");
    expect(check.stdout).toContain(`error: only 0 MiB left for ${FOLDER} on server7\n`);
    expect(check.exit).toBe(2);
    expect(await status(lab, "server7")).toContain("Online: [ server6 server7 server8 ]");
    // What was acknowledged is in this file; cib.xml follows within a second.
    expect(await lab.must("server8", `cat ${FOLDER}/quorate.seq`)).toContain("63s");
    const isOnDisk = (host: string) =>
      until(`${host} has it on disk`, 10_000, async () =>
        (await lab.must(host, `cat ${FOLDER}/cib.xml`)).includes("63s") ? true : undefined,
      );
    await isOnDisk("server8");
    await lab.must("server7", `rm ${FOLDER}/fill`);
    await isOnDisk("server7");
  });

  test("with two of three disks full, a change succeeds with a warning, and reaches them when there is space", async () => {
    await lab.must("server8", SMALL_DISK);
    await allOnline(lab, "server8");
    for (const host of ["server7", "server8"]) await lab.sh(host, FILL);
    for (const seconds of [71, 72]) {
      const line = `timeout 20 crm configure property cluster-delay=${seconds}s`;
      const warned = await lab.sh("server6", line);
      expect(warned.exit).toBe(0);
      expect(warned.stderr).toMatch(/not saved on server7 and server8, .*ENOSPC/);
    }
    for (const host of ["server7", "server8"]) await lab.must(host, `rm ${FOLDER}/fill`);
    await until("the change goes through", 20_000, async () => {
      const done = await lab.sh("server6", "timeout 20 crm configure property cluster-delay=62s");
      return done.exit === 0 ? true : undefined;
    });
    for (const host of lab.hosts) {
      await until(`${host} has it on disk`, 10_000, async () => {
        const text = await lab.must(host, `cat ${FOLDER}/cib.xml`);
        return text.includes("62s") ? true : undefined;
      });
    }
  });

  test("a damaged CIB is replaced from its backup or from other nodes, and the log reports it", async () => {
    await lab.must("server8", `service corosync stop > /dev/null; echo '<cib' > ${FOLDER}/cib.xml`);
    await startNodes(lab, ["server8"]);
    await allOnline(lab, "server8");
    expect(await lab.must("server8", "cibadmin -Q")).toContain("62s");
    expect(await lab.must("server8", "grep ERROR /var/log/cluster/corosync.log")).toContain(
      "cib.xml",
    );
  });

  test("after `cibadmin -E`, each node publishes its status again at once", async () => {
    await lab.must("server6", "cibadmin -E --force");
    await until("all nodes have published their status", 3000, async () => {
      const text = await lab.must("server6", "cibadmin -Q -o status");
      return lab.hosts.every((host) => text.includes(`<lrm id="${host}">`)) ? true : undefined;
    });
    expect(await status(lab, "server7")).toContain("Online: [ server6 server7 server8 ]");
  });

  afterAll(() => {
    if (process.env["KEEP_LAB"] === undefined) lab?.down();
  });
});
