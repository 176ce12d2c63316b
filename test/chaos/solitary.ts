/**
 * Faults that strike a healthy cluster, one at a time. Some last for good, and the other hosts must recover meanwhile. The others would
 * lose changes in any cluster if a second host failed at the same time.
 */
import { diskOf } from "../../lib/features/lab/boot.ts";
import { status } from "../e2e/cluster.ts";
import { OUTSIDE, until } from "../e2e/hosts.ts";
import { cutPower, type Fault, MANAGER, type Scene } from "./faults.ts";
import { POWER } from "./marks.ts";
import { AGENT_FAULTS } from "./stage.ts";

const RECOVERY_MS = 180_000;
const CONF = "/etc/corosync/corosync.conf";
const STATE = "var/lib/pacemaker var/lib/corosync";

/** Waits until the other hosts run every service, and show where `solo` runs. @param mayKeep the host can keep what it has */
async function othersRecover(scene: Scene, host: string, mayKeep = false): Promise<void> {
  const { lab, checker } = scene;
  const witness = lab.hosts.find((other) => other !== host)!;
  const boot = () => checker.marks.find((m) => m.service === POWER && m.host === host)?.pid;
  const brokenBoot = boot();
  const complaint = async () => {
    const isBroken = !mayKeep && boot() === brokenBoot;
    for (const service of checker.expected.once) {
      const hosts = checker.hostsOf(service).filter((one) => !isBroken || one !== host);
      if (hosts.length === 0) return `${service} runs on no healthy host`;
    }
    return checker.lieIn(await status(lab, witness));
  };
  await until(
    `the others recover while ${host} is broken`,
    RECOVERY_MS,
    async () => ((await complaint()) === undefined ? true : undefined),
    async () => (await complaint()) ?? "they have, just now",
  );
}

/** A fault that hits the host of `solo`. Nothing else is broken, so every step of it has to work. */
function onBusyHost(name: string, act: (scene: Scene, host: string) => Promise<unknown>): Fault {
  return {
    name,
    weight: 1,
    strike: async (scene) => {
      const host = scene.checker.hostsOf("solo")[0] ?? scene.prng.pick(scene.lab.hosts);
      await act(scene, host).catch((error: Error) => scene.violated(error.message));
      return host;
    },
  };
}

/** Sends a signal to every manager that starts on a host, until it is mended. */
function forGood(signal: string): (scene: Scene, host: string) => Promise<void> {
  const flag = `${AGENT_FAULTS}/manager`;
  const loop = `touch ${flag}; while [ -e ${flag} ]; do kill -${signal} ${MANAGER}; sleep 0.05; done`;
  return async (scene, host) => {
    await scene.lab.sh(host, `cat > /run/loop; setsid -f sh /run/loop > /dev/null 2>&1`, loop);
    await othersRecover(scene, host);
  };
}

async function diskHangs(scene: Scene, host: string): Promise<void> {
  const { lab, checker } = scene;
  const calls = "fsync,fdatasync";
  const trace = `strace -f -o /dev/null -e trace=${calls} -e inject=${calls}:delay_enter=600s`;
  await lab.must(host, `setsid -f ${trace} -p ${MANAGER} < /dev/null > /dev/null 2>&1`);
  await Bun.sleep(30_000);
  const solo = checker.marks.find(({ service }) => service === "solo");
  if (solo !== undefined) process.kill(solo.pid, "SIGKILL");
  await Bun.sleep(500);
  await othersRecover(scene, host, true);
}

/** The switch leaves the host running. What runs there no longer counts, as it stands for a host without its storage. */
async function fabricFencing(scene: Scene, host: string): Promise<void> {
  const { lab, checker, undo } = scene;
  const edit = (words: string) => `crm_resource -r power ${words}`;
  const fabric = [
    "-p mode -v record",
    "-p pcmk_reboot_action -v off",
    "-m -p provides -v unfencing",
  ];
  for (const words of ["-m -d provides", "-d mode", "-d pcmk_reboot_action"]) undo.add(edit(words));
  undo.add(`crm node online ${host}`);
  await lab.must(host, `${fabric.map(edit).join(" && ")} && crm_resource --wait`, RECOVERY_MS);
  checker.withoutStorage = host;
  await lab.must(host, `echo 1 > ${AGENT_FAULTS}/stop; crm node standby ${host}`);
  await until("the host is fenced", RECOVERY_MS, async () => {
    const text = await status(lab, lab.hosts.find((other) => other !== host)!);
    return new RegExp(`OFFLINE.*${host}|${host}: OFFLINE`).test(text) ? true : undefined;
  });
  await othersRecover(scene, host);
  await cutPower(scene, host);
  checker.withoutStorage = undefined;
}

/** Runs a line in the root folder of a host that has no power. */
async function onDisk(scene: Scene, host: string, line: string): Promise<void> {
  await cutPower(scene, host);
  await scene.lab.must(OUTSIDE, `cd ${diskOf(scene.lab.spec, host)} && ${line}`);
}

const WIPE = `find ${STATE} -type f -delete`;
const backupOf = ({ folder }: Scene, host: string) => `${folder}/backup-${host}.tar`;

/** Saves the state of all hosts, for a later fault. */
export async function backUp(scene: Scene): Promise<void> {
  for (const host of scene.lab.hosts) {
    // A file that changes meanwhile is part of the fault.
    await scene.lab.sh(host, `tar -C / -cf ${backupOf(scene, host)} ${STATE}`);
  }
}

/**
 * The host is reinstalled, and has been another cluster of one a few times when it gets the real corosync.conf. If its
 * configuration was edited there, it stays out until an administrator gives that up.
 */
async function foreignDisk(scene: Scene, host: string, isEdited: boolean): Promise<void> {
  const { lab, changes } = scene;
  changes.stranger = host;
  const node = `nodelist {\\n node {\\n name: ${host}\\n nodeid: 1\\n ring0_addr: 127.0.0.1\\n }\\n}`;
  const alone =
    `totem {\\n version: 2\\n cluster_name: elsewhere\\n}\\n${node}\\n` +
    "quorum {\\n provider: corosync_votequorum\\n}\\nservice {\\n name: pacemaker\\n ver: 0\\n}\\n";
  const edit = isEdited ? "crm_attribute -n stranger -v $$" : ":";
  const boot = `service corosync start; sleep 2; ${edit}; service corosync stop`;
  const steps = `cd /; ${WIPE}; cp ${CONF} /root/real; printf '${alone}' > ${CONF}; ${boot}; ${boot}; ${boot}`;
  const back = `cp /root/real ${CONF}; service corosync start`;
  await lab.must(host, `service corosync stop; ${steps}; ${back}`, RECOVERY_MS);
  changes.stranger = undefined;
  if (!isEdited) return;
  await othersRecover(scene, host);
  await until("the host stays out", RECOVERY_MS, async () =>
    (await status(lab, host)).includes("quorate accept") ? true : undefined,
  );
  await lab.must(host, "quorate accept");
}

/** Stops the cluster, edits corosync.conf on all hosts, and starts it again. */
async function editRing({ lab }: Scene, script: string): Promise<void> {
  for (const host of lab.hosts) await lab.must(host, "service corosync stop", RECOVERY_MS);
  const start = `sed -i -E '${script}' ${CONF}; service corosync start`;
  await Promise.all(lab.hosts.map((host) => lab.must(host, start)));
}

async function rename(scene: Scene, host: string): Promise<void> {
  await editRing(scene, `s/name: ${host}$/name: renamed/`);
  await until("the cluster works with the new name", RECOVERY_MS, async () => {
    const isOnline = /Online:.*renamed/.test(await status(scene.lab, host));
    return isOnline && scene.checker.missing(scene.lab.hosts) === undefined ? true : undefined;
  });
  await editRing(scene, `s/name: renamed$/name: ${host}/`);
}

/** `solo` dies while `store` needs a minute to start, and has to be back before that is over. */
async function besideSlowStart({ lab, checker }: Scene): Promise<void> {
  const pidOf = (name: string) => checker.marks.find(({ service }) => service === name)?.pid;
  const kill = async (name: string, awaited: string) => {
    const pid = await until(`${name} runs`, RECOVERY_MS, async () => pidOf(name));
    process.kill(pid, "SIGKILL");
    await until(`${awaited} is there`, RECOVERY_MS, async () =>
      pidOf(awaited) === pid ? undefined : pidOf(awaited),
    );
  };
  for (const host of lab.hosts) await lab.must(host, `echo 60 > ${AGENT_FAULTS}/store.start`);
  await kill("store", "store.start");
  await kill("solo", "solo");
  if (pidOf("store.start") === undefined) throw new Error("solo has waited for the start of store");
}

/** Needs the services of slow.ts. */
export const independentRecovery = onBusyHost(
  "service killed beside a slow start",
  besideSlowStart,
);

export const solitaryFaults: readonly Fault[] = [
  onBusyHost("pacemakerd hangs for good", forGood("STOP")),
  onBusyHost("no pacemakerd", forGood("KILL")),
  onBusyHost("disk hangs", diskHangs),
  onBusyHost("fabric fencing", fabricFencing),
  onBusyHost("new disk", (scene, host) => onDisk(scene, host, WIPE)),
  onBusyHost("restored disk", (scene, host) =>
    onDisk(scene, host, `${WIPE} && tar -xf ${backupOf(scene, host)}`),
  ),
  onBusyHost("foreign disk", (scene, host) => foreignDisk(scene, host, false)),
  onBusyHost("foreign configuration", (scene, host) => foreignDisk(scene, host, true)),
  onBusyHost("node renamed", rename),
  // Each id gets a 10 in front, or loses it again.
  onBusyHost("node ids changed", (scene) =>
    editRing(scene, "s/nodeid: 10([0-9]+)/nodeid: \\1/; t; s/nodeid: /&10/"),
  ),
];
