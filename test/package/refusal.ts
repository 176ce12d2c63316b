/** On a host where the program cannot run, the .deb and the archive must say why, and leave a running cluster of the originals alone. */

import { commandsOf } from "../e2e/manual.ts";
import type { Packages } from "./builds.ts";
import { ORIGINALS } from "./debian.ts";
import { installCommand } from "./manual.ts";
import { check } from "./run.ts";
import { INSTALL_MS, onAll, onDebian, settled } from "./stage.ts";

/** What QEMU's kvm64 looks like to the packages. */
export const OLD_PROCESSOR = `sed 's/ sse4_2//' /proc/cpuinfo > /run/cpuinfo && mount --bind /run/cpuinfo /proc/cpuinfo`;

const STATE = `pgrep -ox corosync; pgrep -ox pacemakerd; dpkg-query -W -f '\${Status}\\n' ${ORIGINALS}; ls /usr/local/sbin /usr/lib`;

export async function refusal(packages: Packages): Promise<void> {
  const { folder, current } = packages;
  const unpacked = `mkdir /run/archive && tar -xf ${current.archive} -C /run/archive --strip-components=1 && cd /run/archive`;
  const attempts = [
    commandsOf("migrate", "With packages")[0]!.replace(/\S+\.deb/, current.debian),
    installCommand(current.debian),
    `${unpacked} && ${commandsOf("install", "Install").find((line) => line.startsWith("./"))}`,
  ];
  await onDebian(packages, 1, async (lab) => {
    const host = lab.hosts[0]!;
    await onAll(lab, packages, `apt-get install ${ORIGINALS}`);
    await lab.must(host, "systemctl start corosync pacemaker");
    await settled(lab, host);
    await lab.must(host, OLD_PROCESSOR);
    const before = await lab.must(host, STATE);
    for (const line of attempts) {
      const script = `cd ${folder}; export DEBIAN_FRONTEND=noninteractive; ${line}`;
      const { exit, text } = await lab.sh(host, script, undefined, INSTALL_MS);
      check(exit !== 0 && text.includes("SSE 4.2"), `${line} does not refuse:\n${text}`);
      const after = (await lab.sh(host, STATE)).stdout;
      check(after === before, `${line} has changed the host:\n${before}\n${after}`);
    }
    await lab.must(host, "umount /proc/cpuinfo");
    await onAll(lab, packages, "systemctl stop pacemaker corosync && /run/archive/install");
    await lab.must(host, "/usr/local/sbin/crm --version | grep Quorate");
  });
}
