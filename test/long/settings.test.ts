/** Environment variables, and the entries of corosync.conf that concern the machine, on a real host. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync } from "node:fs";
import { allOnline } from "../e2e/cluster.ts";
import { Lab, until, whyNot } from "../e2e/hosts.ts";
import { whyNoWatchdogs } from "../e2e/rights.ts";
import { SharedDisk } from "../e2e/shared-disk.ts";

const skip = whyNot() ?? whyNoWatchdogs();
if (skip !== undefined) console.log(`e2e of settings skipped: ${skip}`);
const lacksOriginal = !existsSync("/usr/sbin/crm_mon");
if (lacksOriginal)
  console.log("skipped: a test of settings, because Debian's crm_mon is not installed");

setDefaultTimeout(150_000);

describe.skipIf(skip !== undefined)("settings of a host", () => {
  const HOST = "server6";
  const OTHER = "CIB_server=127.0.0.1 CIB_port=1234";
  let lab: Lab;
  let disk: SharedDisk;
  const run = (line) => lab.must(HOST, line);
  const shows = (line, text) =>
    until(`${line} shows ${text}`, 30_000, async () =>
      (await lab.sh(HOST, line)).text.includes(text) ? true : undefined,
    );

  async function restartWith(settings) {
    await run(`service corosync stop; mkdir -p /etc/default
      printf '%s\\n' ${settings} > /etc/default/pacemaker; service corosync start`);
    await allOnline(lab, HOST);
  }

  beforeAll(() => {
    disk = new SharedDisk();
    lab = Lab.open(
      `settings${process.pid}`,
      "1",
      "--form=nodelist",
      "--originals",
      "--bind",
      disk.folder,
    );
  });

  test("PCMK_logfile=none writes no log, and a daemon's CIB_server does not reach its agents", async () => {
    await restartWith(`PCMK_logfile=none ${OTHER}`);
    await run(`crm -F configure property stonith-enabled=false
      crm configure primitive mark ocf:pacemaker:Stateful
      crm configure clone marks mark meta promotable=true`);
    await shows("crm_mon -1", "Promoted: [ server6 ]");
    await run("test ! -e /none -a ! -e /var/log/pacemaker/pacemaker.log");
  });

  test("with CIB_server and CIB_port, no tool changes the local cluster", async () => {
    await run("crm_resource --wait; cibadmin -Q > /tmp/cib.xml; crm_shadow -b -f -c copy");
    const before = await run("cibadmin -Q");
    for (const line of [
      "cibadmin -E --force",
      "crm_attribute -n maintenance-mode -v true",
      "crm_resource -r mark --refresh",
      "crm_standby -v on",
      "crm_ticket -t a -g --force",
      "crm_shadow -C copy --force",
      "crm_mon -1",
      "attrd_updater -n a -U 1",
      "stonith_admin --confirm server6",
      "crm configure property maintenance-mode=true",
      "crm resource stop marks",
      "crm node standby",
      "crm cib commit copy",
      "quorate check",
    ]) {
      const { exit, text } = await lab.sh(HOST, `${OTHER} ${line}`);
      expect([line, exit === 0, text]).toEqual([
        line,
        false,
        expect.stringContaining("cannot connect to the cluster named by CIB_server and CIB_port"),
      ]);
    }
    expect(await run("cibadmin -Q")).toBe(before);
    expect(await run(`${OTHER} CIB_file=/tmp/cib.xml cibadmin -Q`)).toStartWith("<cib ");
    expect(await run(`${OTHER} corosync-quorumtool -s`)).toContain("Quorate");
  });

  test("PCMK_node_start_state and COROSYNC_OPTIONS reach the daemons, and check names variables without effect", async () => {
    await run(
      "sed 's/token: .*/token: 4321\\n knet_mtu: 1400/' /etc/corosync/corosync.conf > /tmp/other.conf",
    );
    await run(`service corosync stop
      printf '%s\\n' PCMK_node_start_state=standby 'COROSYNC_OPTIONS="-c /tmp/other.conf"' PCMK_blackbox=yes > /etc/default/pacemaker
      service corosync start`);
    await shows("crm_mon -1", "server6: standby");
    await shows("corosync-cmapctl -g totem.token", "4321");
    await shows("quorate check", "on server6, PCMK_blackbox has no effect");
    await shows("cat /var/log/pacemaker/pacemaker.log", "warning: PCMK_blackbox has no effect");
    await run("crm node online");
  });

  test.skipIf(lacksOriginal)(
    "PCMK_ipc_type and PCMK_ipc_buffer decide how Pacemaker's own tools are connected",
    async () => {
      const sharedKb = async (settings) => {
        await restartWith(settings);
        const sizes =
          await run(`/usr/sbin/crm_mon -d --output-as=xml --output-to=/tmp/status > /dev/null 2>&1
          until [ -s /tmp/status ]; do sleep 0.1; done; rm /tmp/status
          du -k --apparent-size /dev/shm/qb-*/*request-cib_ro-data 2> /dev/null; kill $(pidof crm_mon)`);
        return Number.parseInt(sizes, 10) || 0;
      };
      expect(await sharedKb("PCMK_ipc_buffer=20971520")).toBeGreaterThanOrEqual(20_480);
      expect(await sharedKb("PCMK_ipc_type=shared-mem")).toBeWithin(1, 20_480);
      expect(await sharedKb("PCMK_ipc_type=socket")).toBe(0);
    },
  );

  test("PCMK_fail_fast resets the host if the manager crashes, but not if it is stopped", async () => {
    await restartWith("PCMK_fail_fast=yes PCMK_panic_action=sync-reboot");
    await restartWith("PCMK_fail_fast=yes PCMK_panic_action=sync-reboot");
    expect(lab.verb("log")).not.toContain("sysrq");
    await lab.sh(HOST, "kill -9 $(cat /run/pacemakerd.pid)");
    await until(
      "the host is reset",
      20_000,
      async () => /reboot.*sysrq done/.exec(lab.verb("log"))?.[0],
    );
  });

  test("with SBD_PACEMAKER=no, a healthy cluster does not keep a host without its disk alive; SBD_OPTS names its slot", async () => {
    await until("the host is back", 30_000, () => run("echo up").catch(() => undefined));
    await run(`sbd -d ${disk.path} -1 3 create
      printf '%s\\n' SBD_DEVICE=${disk.path} SBD_PACEMAKER=no 'SBD_OPTS="-n sixth"' > /etc/default/sbd`);
    await restartWith("");
    await shows("sbd list", "sixth");
    const before = lab.verb("log");
    disk.vanish();
    await until("the host is reset", 20_000, async () => lab.verb("log") !== before || undefined);
    expect(lab.verb("log").slice(before.length)).toContain("server6 reboot");
  });

  afterAll(() => {
    lab?.down();
    disk?.remove();
  });
});

describe.skipIf(skip !== undefined)("daemons on their own", () => {
  let lab: Lab;
  let disk: SharedDisk;
  const run = (line, host = "server6") => lab.must(host, line);

  async function startRing({ totem = "", link = "", rest = "" }, host = "server6") {
    const text = `totem {\nversion: 2\nsecauth: off\n${totem}\ninterface {\nbindnetaddr: 172.25.12.0\n${link}\n}\n}
      logging {\nto_logfile: yes\nlogfile: /tmp/ring.log\n}\n${rest}\n`;
    await lab.sh(host, "rm -f /tmp/ring.log; cat > /tmp/ring.conf", text);
    await run("COROSYNC_MAIN_CONFIG_FILE=/tmp/ring.conf corosync", host);
  }

  const stopRing = (host = "server6") =>
    run("kill $(corosync --pid); while corosync --pid; do sleep 0.1; done", host);

  /** Runs corosync with these entries while `line` runs, and returns what that prints. */
  async function withRing(entries, line) {
    await startRing(entries);
    const { text } = await lab.sh("server6", `pid=$(corosync --pid); ${line}`);
    await stopRing();
    return text.trim();
  }

  beforeAll(() => {
    disk = new SharedDisk();
    lab = Lab.open(`daemons${process.pid}`, "2", "--originals", "--bind", disk.folder);
  });

  const SOCKETS = "ss -Huan | awk '{ print $4 }' | sort | xargs";
  const NODE_ID = "corosync-cmapctl -g runtime.votequorum.this_node_id | cut -d= -f2";
  const CLASS = "ps -o cls=,rtprio=,ni= $pid | xargs";
  const AS_NOBODY =
    "setpriv --reuid=65534 --regid=65534 --clear-groups corosync-cmapctl -g totem.version > /dev/null 2>&1; echo $?";
  const SHARED = `sleep 30 2> /dev/null | /usr/sbin/corosync-cmapctl -t totem > /dev/null 2>&1 & client=$!
    for n in $(seq 100); do grep -q 'qb-.*cmap' /proc/$client/maps && break; sleep 0.1; done; sleep 0.5
    grep -oE -m1 '(request|control)-cmap' /proc/$client/maps; kill $client`;
  const system = (entries) => ({ rest: `system {\nmove_to_root_cgroup: no\n${entries}\n}` });

  test.each([
    [
      "bindnetaddr, mcastaddr and mcastport",
      { link: "mcastaddr: 239.1.2.3\nmcastport: 6001" },
      SOCKETS,
      "172.25.12.6:6000 172.25.12.6:6001 239.1.2.3:6001",
    ],
    [
      "cluster_name gives the multicast address",
      { totem: "cluster_name: a" },
      SOCKETS,
      "172.25.12.6:5404 172.25.12.6:5405 239.192.0.97:5405",
    ],
    [
      "broadcast",
      { link: "broadcast: yes" },
      SOCKETS,
      "172.25.12.6:5404 172.25.12.6:5405 255.255.255.255:5405",
    ],
    ["totem.nodeid", { totem: "nodeid: 42" }, NODE_ID, "42"],
    ["a node id from the address", {}, NODE_ID, "2887322630"],
    ["clear_node_high_bit", { totem: "clear_node_high_bit: yes" }, NODE_ID, "739838982"],
    ["sched_rr and priority", system("sched_rr: no\npriority: 5"), CLASS, "TS - 5"],
    ["a stranger is refused", {}, AS_NOBODY, "1"],
    ["uidgid.uid", { rest: "uidgid {\nuid: nobody\n}" }, AS_NOBODY, "0"],
    ["uidgid.gid", { rest: "uidgid {\ngid: nogroup\n}" }, AS_NOBODY, "0"],
    ["shared memory is the usual way", {}, SHARED, "request-cmap"],
    ["qb_ipc_type", system("qb_ipc_type: socket"), SHARED, "control-cmap"],
    ["qb.ipc_type", { rest: "qb {\nipc_type: socket\n}" }, SHARED, "control-cmap"],
  ])("%s", async (_, entries, line, shown) => {
    expect(await withRing(entries, line)).toBe(shown);
  });

  test("ttl is in the multicast packets", async () => {
    const count = `nft 'add table t; add chain t out { type filter hook output priority 0; }; add rule t out ip ttl 7 counter'
      until nft list table t | grep -q 'packets [1-9]' || [ $((n += 1)) = 30 ]; do sleep 0.1; done
      nft list table t | grep -c 'packets [1-9]'; nft delete table t`;
    expect([await withRing({ link: "ttl: 7" }, count), await withRing({}, count)]).toEqual([
      "1",
      "0",
    ]);
  });

  test("downcheck is how soon a lost address is noticed", async () => {
    const noticed = `nic=$(ip -o address show to 172.25.12.6 | cut -d' ' -f2); sleep 1; ip address del 172.25.12.6/24 dev $nic
      sleep 4; grep -c 'interface is down' /tmp/ring.log; ip address add 172.25.12.6/24 dev $nic`;
    const seen = [
      await withRing({}, noticed),
      await withRing({ totem: "downcheck: 600000" }, noticed),
    ];
    expect(seen).toEqual(["1", "0"]);
  });

  test("block_unlisted_ips keeps out a host that is not in the nodelist", async () => {
    const listed = (...ids) =>
      `nodelist {\n${ids.map((id) => `node {\nnodeid: ${id}\nring0_addr: 172.25.12.${id}\n}\n`).join("")}}`;
    const refused = "grep -q '172.25.12.7 .* not in the nodelist' /tmp/ring.log";
    const joined = "corosync-cmapctl runtime.members.7 | grep -q joined";
    const outcome = `for n in $(seq 40); do ${joined} && echo joined && break; ${refused} && echo refused && break; sleep 0.1; done`;
    const meet = (blocks) =>
      withRing(
        { totem: `transport: udp\nblock_unlisted_ips: ${blocks}`, rest: listed(6) },
        outcome,
      );
    await startRing({ totem: "transport: udp", rest: listed(6, 7) }, "server7");
    const seen = [await meet("yes"), await meet("no")];
    await stopRing("server7");
    expect(seen).toEqual(["refused", "joined"]);
  });

  test("move_to_root_cgroup writes to the root group, for which a file stands in", async () => {
    const procs = "/sys/fs/cgroup/cgroup.procs";
    await run(`mount -t tmpfs none /sys/fs/cgroup && : > ${procs}`);
    const moves = (word) =>
      withRing(
        { rest: `system {\nsched_rr: no\nmove_to_root_cgroup: ${word}\n}` },
        `grep -cx $pid ${procs}`,
      );
    expect([await moves("no"), await moves("yes")]).toEqual(["0", "1"]);
  });

  test.each([
    ["sbd", "sbd start; pid=$(cat /run/sbd.pid); sbd stop"],
    ["the keeper of a watchdog", "sbd serve-watchdog < /dev/null & pid=$!; wait"],
    ["the keeper of a lease", "sbd serve-lease < /dev/null & pid=$!; wait"],
  ])("SBD_MOVE_TO_ROOT_CGROUP moves %s, with auto only if realtime is refused", async (_, line) => {
    const procs = "/sys/fs/cgroup/cgroup.procs";
    await run(`mount -t tmpfs none /sys/fs/cgroup; mkdir -p /etc/default
      sbd -d ${disk.path} create`);
    const moves = async (word, prefix = "") => {
      await run(`: > ${procs}
        printf '%s\\n' SBD_DEVICE=${disk.path} SBD_WATCHDOG_DEV=/dev/null SBD_MOVE_TO_ROOT_CGROUP=${word} > /etc/default/sbd`);
      return (await run(`${prefix} sh -ec '${line}; grep -cx $pid ${procs} || :'`)).trim();
    };
    const refused = "prlimit --rtprio=0 setpriv --bounding-set -sys_nice";
    expect([await moves("yes"), await moves("auto")]).toEqual(["1", "0"]);
    expect([await moves("auto", refused), await moves("no", refused)]).toEqual(["1", "0"]);
  });

  test("secauth needs the key in keyfile, and the node has the name of the nodelist", async () => {
    const rest = "nodelist {\nnode {\nnodeid: 6\nname: sixth\nring0_addr: 172.25.12.6\n}\n}";
    const ring = { totem: "transport: knet\nsecauth: on\nkeyfile: /tmp/key", rest };
    await expect(startRing(ring)).rejects.toThrow("/tmp/key");
    await run("corosync-keygen -k /tmp/key");
    expect(await withRing(ring, "corosync-quorumtool -l")).toContain("sixth");
  });

  test("ip_version chooses among the addresses of a name", async () => {
    await run(
      "ip address add fd00::6/64 dev $(ip -o address show to 172.25.12.6 | cut -d' ' -f2) nodad; printf '%s both\\n' fd00::6 172.25.12.6 >> /etc/hosts",
    );
    const rest = "nodelist {\nnode {\nnodeid: 6\nring0_addr: both\n}\n}";
    const bound = (version) =>
      withRing({ totem: `transport: udpu\nip_version: ${version}`, rest }, SOCKETS);
    expect([await bound("ipv4-6"), await bound("ipv6-4")]).toEqual([
      "172.25.12.6:5405",
      "[fd00::6]:5405",
    ]);
  });

  test("IPaddr2 with nodad=false does not take an address that another host has", async () => {
    // Lab hosts boot with the detection turned off.
    await run("sysctl -qw net.ipv6.conf.eth0.accept_dad=1");
    await run("ip address add fd00::99/64 dev eth0 nodad", "server7");
    const exits = (ip, nodad) =>
      run(`export OCF_RESOURCE_INSTANCE=vip OCF_RESKEY_ip=${ip} OCF_RESKEY_nodad=${nodad} OCF_RESKEY_nic=eth0 OCF_RESKEY_cidr_netmask=64
        for action in start monitor stop; do quorate agent ocf:heartbeat:IPaddr2 $action 2> /dev/null; printf $?; done`);
    expect(await exits("fd00::99", false)).toBe("170");
    expect([await exits("fd00::98", false), await exits("fd00::99", true)]).toEqual(["000", "000"]);
  });

  test("PCMK_remote_address and PCMK_remote_port are where pacemaker-remoted listens", async () => {
    const listening =
      await run(`PCMK_remote_address=127.0.0.1 PCMK_remote_port=4000 quorate pacemaker-remoted --background
      ss -Htln | awk '{ print $4 }'; kill $(quorate pacemaker-remoted --pid)`);
    expect(listening.trim()).toBe("127.0.0.1:4000");
  });

  afterAll(() => {
    lab?.down();
    disk?.remove();
  });
});
