/**
 * Debian's cluster with our pacemaker-remoted: two nodes run an address on a third host, which is not a member of their ring. Tools there
 * show the cluster, a lost address returns, a shutdown first moves it away, and a host that is lost is fenced before it runs elsewhere.
 */
import { afterAll, beforeAll, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync } from "node:fs";
import { Lab, until, whyNot } from "../e2e/hosts.ts";

const ORIGINALS = ["/usr/sbin/corosync", "/usr/sbin/pacemakerd", "/usr/sbin/crm_mon"];

function reason(): string | undefined {
  if (process.getuid?.() !== 0) return "the originals need root";
  const absent = ORIGINALS.find((path) => !existsSync(path));
  return absent === undefined ? whyNot() : `${absent} is missing`;
}

const skip = reason();
if (skip !== undefined) console.log(`e2e of remote nodes skipped: ${skip}`);
setDefaultTimeout(60_000);

const NODES = ["server6", "server7"] as const;
/** The remote node has the name of its host, so that the lab's fence agent finds it. */
const REMOTE = "server8";
const ADDRESS = "172.25.12.200";
const OURS = "/opt/quorate/bin";

const RING = `totem {
  version: 2
  cluster_name: lab
  transport: udpu
}
nodelist {
${[6, 7].map((id) => `  node {\n    ring0_addr: 172.25.12.${id}\n    nodeid: ${id}\n    name: server${id}\n  }`).join("\n")}
}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
logging {
  to_logfile: yes
  logfile: /var/log/cluster/corosync.log
  to_syslog: no
}
`;

/** The whole configuration, with a short wait for an election. */
const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-dc" name="dc-deadtime" value="1s"/>
        <nvpair id="options-fencing" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <primitive id="power" class="stonith" type="fence_lab"/>
      <primitive id="${REMOTE}" class="ocf" provider="pacemaker" type="remote">
        <operations><op id="remote-monitor" name="monitor" interval="2s" timeout="5s"/></operations>
      </primitive>
      <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="ip-params">
          <nvpair id="ip-address" name="ip" value="${ADDRESS}"/>
        </instance_attributes>
        <operations><op id="ip-monitor" name="monitor" interval="1s" timeout="10s"/></operations>
      </primitive>
    </resources>
    <constraints><rsc_location id="far" rsc="ip" node="${REMOTE}" score="100"/></constraints>
  </configuration>
  <status/>
</cib>
`;

let lab: Lab;

const state = async () => {
  const log = "tail -n 15 /var/log/pacemaker/pacemaker.log";
  const texts = [lab.sh(NODES[0], "crm_mon -1rf"), lab.sh(REMOTE, log).catch(() => undefined)];
  return (await Promise.all(texts)).map((done) => done?.text ?? "").join("\n");
};

/** Waits until exactly one host has the address, and it is one of these. */
const holder = (hosts: readonly string[]) =>
  until(
    `the address is on ${hosts.join(" or ")}`,
    40_000,
    async () => {
      const [host, other] = await lab.holders(ADDRESS);
      return host !== undefined && other === undefined && hosts.includes(host) ? host : undefined;
    },
    state,
  );

const startRemote = () => lab.must(REMOTE, `${OURS}/pacemaker-remoted --background`);

const setRole = (resource: string, role: string) =>
  lab.must(NODES[0], `crm_resource -r ${resource} --meta -p target-role -v ${role}`);

beforeAll(async () => {
  if (skip !== undefined) return;
  const words = ["--stack", "original", "--form", "nodelist"];
  lab = Lab.open(`re${process.pid}`, "3", ...words);
  const key = `mkdir -p /etc/pacemaker; printf %4000s secret > /etc/pacemaker/authkey`;
  await Promise.all(lab.hosts.map((host) => lab.must(host, key)));
  await startRemote();
  const begin = `install -o hacluster -g haclient -m 600 /dev/stdin /var/lib/pacemaker/cib/cib.xml`;
  const ring = `cat > /etc/corosync/corosync.conf <<'END'\n${RING}END\ncorosync`;
  await Promise.all(
    NODES.map(async (host) => {
      await lab.sh(host, begin, CIB);
      await lab.must(host, `${ring}; sleep 1; setsid pacemakerd < /dev/null > /tmp/log 2>&1 &`);
    }),
  );
});

afterAll(() => {
  lab?.down();
});

const remoteTest = test.skipIf(skip !== undefined);

remoteTest("an address runs on the remote node", async () => {
  expect(await holder([REMOTE])).toBe(REMOTE);
});

remoteTest("tools on the remote node show and change the cluster, Debian's and ours", async () => {
  expect(await lab.must(REMOTE, "crm_node -n")).toBe(`${REMOTE}\n`);
  expect(await lab.must(REMOTE, `${OURS}/crm_node -n`)).toBe(`${REMOTE}\n`);
  for (const program of ["crm_mon", `${OURS}/crm_mon`]) {
    expect(await lab.must(REMOTE, `${program} -1`)).toContain(`RemoteOnline: [ ${REMOTE} ]`);
  }
  await lab.must(REMOTE, `${OURS}/attrd_updater -n colour -U red`);
  // By hand, tools have to find out that this host is called something else in the cluster.
  const renamed = `hostname elsewhere; ${OURS}/crm_standby -v off; hostname ${REMOTE}`;
  await lab.must(REMOTE, renamed);
  expect(await lab.must(NODES[0], "cibadmin -Q -o nodes")).toContain(
    `type="remote" id="${REMOTE}"`,
  );
  const attribute = `attrd_updater -n colour -Q -N ${REMOTE}`;
  expect(await lab.must(NODES[0], attribute)).toContain('value="red"');
});

remoteTest("an address that disappears is noticed and returns", async () => {
  await lab.must(REMOTE, `ip addr del ${ADDRESS}/24 dev eth0`);
  await holder([REMOTE]);
  const count = `crm_failcount -r ip -N ${REMOTE} -G`;
  expect(await lab.must(NODES[0], count)).toContain("value=1");
});

remoteTest("the cluster can stop and start it", async () => {
  await setRole("ip", "Stopped");
  await until("nobody has the address", 20_000, async () =>
    (await lab.holders(ADDRESS)).length === 0 ? true : undefined,
  );
  await setRole("ip", "Started");
  await holder([REMOTE]);
});

remoteTest("when pacemaker-remoted ends, the cluster first moves the address away", async () => {
  const wait = "while kill -0 $pid 2> /dev/null; do sleep 0.05; done; ip -o addr show dev eth0";
  const left = await lab.must(REMOTE, `pid=$(${OURS}/pacemaker-remoted --pid); kill $pid; ${wait}`);
  expect(left).not.toContain(ADDRESS);
  await holder(NODES);
  await startRemote();
  // Pacemaker connects again when it schedules the next time.
  await setRole(REMOTE, "Started");
  await holder([REMOTE]);
});

remoteTest("a remote host that is lost is fenced before another one gets the address", async () => {
  // If the loss interrupts a transition, Pacemaker can keep the address stopped while it tries to connect again.
  await lab.must(NODES[0], "crm_resource --wait");
  lab.verb("kill", REMOTE);
  await holder(NODES);
  expect(lab.verb("log")).toMatch(new RegExp(`(off|reboot) ${REMOTE} power done`));
});
