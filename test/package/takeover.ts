/** The package on hosts that have the originals with sbd, and the programs that people use beside them. */
import { type Lab, until } from "../e2e/hosts.ts";
import { commandsOf } from "../e2e/manual.ts";
import { SharedDisk } from "../e2e/shared-disk.ts";
import type { Packages } from "./builds.ts";
import { type DebianRelease, debianSystem, derivedSystem, ORIGINALS } from "./debian.ts";
import { installCommand } from "./manual.ts";
import { check } from "./run.ts";
import { configure, onAll, onDebian, settled } from "./stage.ts";

/** They must stay installed, and so must what the quorum device and the agents need. */
const COMPANIONS = "pcs dlm-controld booth-pacemaker corosync-notifyd drbd-utils resource-agents";
/** Debian 13 has a package for each; all of them would be 400 more. */
const FENCE_AGENTS = { 12: "fence-agents", 13: "fence-agents-sbd" } as const;

/** Returns a system with all of them. sbd is enabled, as Debian leaves it. */
function systemWithOriginals(release: DebianRelease): string {
  return derivedSystem(
    debianSystem(release),
    "companions",
    `echo force-unsafe-io > /etc/dpkg/dpkg.cfg.d/lab; apt-get update
    apt-get install ${ORIGINALS} sbd corosync-qdevice ${COMPANIONS} ${FENCE_AGENTS[release]}
    systemctl disable corosync pacemaker pcsd pcsd-ruby dlm corosync-notifyd corosync-qdevice`,
  );
}

const DATABASE = "crm -F configure primitive service ocf:pacemaker:Dummy op monitor interval=10s";
const SBD_SETTINGS = "SBD_WATCHDOG_DEV=/dev/watchdog SBD_MOVE_TO_ROOT_CGROUP=no";

/** Cuts the power of the last host, and asks as DLM does. Only the cluster's own fencing may be in the history. */
async function requireFencing(lab: Lab): Promise<void> {
  const [first = ""] = lab.hosts;
  const { name, number } = lab.spec.hosts.at(-1)!;
  const failed = (await lab.must(first, "date +%s")).trim();
  lab.verb("kill", name);
  await lab.must(first, `printf 'node=${number}\\nfail_time=${failed}\\n' | dlm_stonith`, 180_000);
  await lab.must(first, `stonith_admin --history ${name} | grep successful`);
  const count = `stonith_admin --history ${name} --verbose | tail -1`;
  const before = await lab.must(first, count);
  await lab.must(first, `dlm_stonith -n ${number} -t ${failed}`);
  check((await lab.must(first, count)) === before, "dlm_stonith has fenced a second time");
  lab.verb("start", name);
  await settled(lab, first, "service");
}

async function replaceOriginals(lab: Lab, packages: Packages): Promise<void> {
  const [first = ""] = lab.hosts;
  for (const line of commandsOf("migrate", "With packages")) {
    await onAll(lab, packages, line.replace(/\S+\.deb/, `./${packages.current.debian}`));
  }
  await onAll(lab, packages, "apt-get autoremove");
  const names = `${COMPANIONS} libnss3-tools iputils-ping`;
  const states = await lab.must(
    first,
    `dpkg-query -Wf '\${db:Status-Abbrev}\${Package}\\n' ${names}`,
  );
  check(!/^(?!ii )./m.test(states), `packages are gone:\n${states}`);
  await lab.must(
    first,
    "apt-get check && test -x /usr/sbin/fence_sbd && ! ldconfig -p | grep libstonithd",
  );
  await settled(lab, first, "service");
  await lab.must(first, "/proc/$(cat /run/sbd.pid)/exe --version | grep Quorate");
  await lab.must(first, "systemctl is-enabled sbd && systemctl is-active sbd && pcs status");
}

/** Replaces the originals of a cluster that fences through a disk, loses a node, and goes back. */
export async function takeOverWithSbd(packages: Packages, release: DebianRelease): Promise<void> {
  const disk = new SharedDisk();
  const hosts = { count: 2, system: systemWithOriginals(release), bind: [disk.folder] };
  const device = release === 12 ? "external/sbd" : `fence_sbd params devices=${disk.path}`;
  const play = async (lab: Lab) => {
    const [first = ""] = lab.hosts;
    await configure(lab);
    await lab.must(first, `sbd -d ${disk.path} -1 10 -4 20 create`);
    await onAll(
      lab,
      packages,
      `printf '%s\\n' ${SBD_SETTINGS} SBD_DEVICE=${disk.path} >> /etc/default/sbd
      systemctl start corosync pacemaker`,
    );
    await settled(lab, first);
    await lab.must(first, `crm -F configure primitive disk stonith:${device}; ${DATABASE}`);
    await settled(lab, first, "service");
    await replaceOriginals(lab, packages);
    await requireFencing(lab);
    for (const line of commandsOf("migrate", "Go back")) {
      await onAll(lab, packages, line.replace("crmsh", "crmsh sbd"));
    }
    await settled(lab, first, "service");
    await lab.must(first, "systemctl is-active sbd && ! dpkg-divert --list | grep quorate");
    await lab.must(
      first,
      "dpkg --verify dlm-controld pacemaker-resource-agents && test ! -L /usr/sbin/dlm_stonith",
    );
  };
  await onDebian(packages, hosts, play).finally(() => disk.remove());
}

/** Debian enables sbd wherever it is installed. Its links must not keep either kind of corosync from starting. */
export async function passIdleSbd(packages: Packages): Promise<void> {
  await onDebian(packages, { count: 1, system: systemWithOriginals(13) }, async (lab) => {
    await configure(lab);
    await onAll(lab, packages, installCommand(packages.current.debian));
    await onAll(lab, packages, "systemctl is-enabled sbd && systemctl start corosync pacemaker");
    await settled(lab, lab.hosts[0]!);
    for (const line of commandsOf("migrate", "Go back")) await onAll(lab, packages, line);
    await settled(lab, lab.hosts[0]!);
  });
}

/** Watchdogs without a disk, set up as for the originals. The last host is a remote node, and hangs. */
export async function useWatchdogs(packages: Packages): Promise<void> {
  await onDebian(packages, { count: 4, system: debianSystem(13) }, async (lab) => {
    const [first = "", , , far = ""] = lab.hosts;
    const { address } = lab.spec.hosts.at(-1)!;
    await onAll(
      lab,
      packages,
      `${installCommand(packages.current.debian)} && systemctl enable sbd sbd_remote
      printf '%s\\n' ${SBD_SETTINGS} SBD_WATCHDOG_TIMEOUT=10 > /etc/default/sbd
      echo the key of this test > /etc/pacemaker/authkey`,
    );
    await configure(lab, 3);
    const start = (host: string) =>
      `systemctl start ${host === far ? "pacemaker_remote" : "pacemaker"}`;
    await Promise.all(lab.hosts.map((host) => lab.must(host, start(host))));
    const shows = (pattern: string) =>
      until(
        `the cluster shows ${pattern}`,
        240_000,
        async () =>
          (await lab.sh(first, `(crm_mon -1; cibadmin -Q) | grep '${pattern}'`)).exit === 0 ||
          undefined,
        async () => (await lab.sh(first, "crm_mon -1r; quorate check")).text,
      );
    await shows("Online: .*server6 server7 server8");
    await lab.must(
      first,
      `crm configure property stonith-watchdog-timeout=20s
      crm configure primitive ${far} ocf:pacemaker:remote params server=${address} op monitor interval=5s timeout=20s
      ${DATABASE}; crm configure location far service 100: ${far}`,
    );
    await shows(`service.*Started ${far}`);
    await shows('name="#lease" value="[1-9]');
    const boot = () => lab.sh(far, "cat /proc/sys/kernel/random/boot_id; stat -c %Z /proc/1");
    const before = (await boot()).stdout;
    // Nothing but the watchdog can reset it now.
    await lab.must(far, "kill -STOP $(pgrep -f 'serve-[l]ease|pacemaker-[r]emoted')");
    await shows("service.*Started server[678]");
    check(
      (await boot()).stdout !== before,
      "the service runs twice: the remote node was not reset",
    );
  });
}
