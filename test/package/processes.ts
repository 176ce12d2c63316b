/** An upgrade by the manual must reach every process: also the web service, the quorum device, its server and a remote node. */
import { type Lab, until } from "../e2e/hosts.ts";
import { commandsOf } from "../e2e/manual.ts";
import type { Packages } from "./builds.ts";
import { installCommand } from "./manual.ts";
import { check } from "./run.ts";
import { configure, INSTALL_MS, onAll, onDebian } from "./stage.ts";

/** Prints the command line of each process whose program is gone. */
const REPLACED = `for exe in $(find /proc/[0-9]*/exe -lname '*(deleted)' 2> /dev/null); do tr '\\0' ' ' < \${exe%exe}cmdline; echo; done`;

async function eventually(lab: Lab, host: string, test: string): Promise<void> {
  await until(
    `${host}: ${test}`,
    120_000,
    async () => (await lab.sh(host, test)).exit === 0 || undefined,
    async () => (await lab.sh(host, `${REPLACED}; crm_mon -1r; quorate check`)).text,
  );
}

export async function upgradeAllProcesses(packages: Packages): Promise<void> {
  await onDebian(packages, 3, async (lab) => {
    const [first = "", second = "", far = ""] = lab.hosts;
    const nodes = [first, second];
    const { address } = lab.spec.hosts.at(-1)!;
    const key = "echo the key of this test > /etc/pacemaker/authkey";
    await onAll(lab, packages, `${installCommand(packages.released.debian)} && ${key}`);
    await configure(lab, 2);
    await lab.must(
      far,
      `echo 'COROSYNC_QNETD_OPTIONS="-s off"' > /etc/default/corosync-qnetd
      systemctl start corosync-qnetd pacemaker_remote`,
    );
    const device = `device {\\n model: net\\n votes: 1\\n net {\\n host: ${address}\\n tls: off\\n algorithm: ffsplit\\n }\\n }`;
    const start = `sed -i 's/two_node: 1/${device}/' /etc/corosync/corosync.conf
      systemctl start corosync pacemaker corosync-qdevice quorate-web`;
    await Promise.all(nodes.map((host) => lab.must(host, start)));
    await eventually(lab, first, `crm_mon -1 | grep 'Online: . ${first} ${second} '`);
    await lab.must(
      first,
      `crm configure property stonith-enabled=false
      crm configure primitive ${far} ocf:pacemaker:remote params server=${address} op monitor interval=5s timeout=20s`,
    );
    const isWhole = `crm_mon -1 | grep 'RemoteOnline: . ${far}' && corosync-quorumtool | grep 'Total votes: *3'`;
    await eventually(lab, first, isWhole);

    await onAll(lab, packages, installCommand(packages.current.debian));
    const said = (await lab.sh(first, "quorate check")).text.replaceAll(/\s+/g, " ");
    check(/still runs in corosync, .*quorate-web/.test(said), `check does not name them:\n${said}`);
    const [restart = ""] = commandsOf("upgrade", "Node by node");
    for (const host of nodes) await lab.must(host, restart, INSTALL_MS);
    for (const line of commandsOf("upgrade", "Other hosts")) await lab.must(far, line, INSTALL_MS);
    for (const host of lab.hosts) await eventually(lab, host, `test -z "$(${REPLACED})"`);
    await eventually(lab, first, isWhole);
    await eventually(lab, first, "systemctl is-active quorate-web");
    await lab.must(first, "! quorate check | grep 'last installation'");
  });
}
