/** Lab hosts with sshd, on which the commands of crmsh that change hosts can be typed. */
import { hostPath } from "../../lib/features/lab/spec.ts";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { whyNoPackages } from "../packages.ts";

export const whyNoSsh = () => whyNotAsRoot() ?? whyNoPackages(["openssh-server"]);

/** Starts a lab in which root of each host accepts the keys of the hosts in `trusted`, as after ssh-copy-id. */
export async function sshLab(name, trusted, ...words) {
  const lab = Lab.open(`${name}${process.pid}`, ...words);
  const newKey = (path) => `ssh-keygen -q -t ed25519 -N '' -f ${path}`;
  const keys = await Promise.all(
    (trusted ?? lab.hosts).map((host) =>
      lab.must(host, `mkdir -pm700 .ssh; ${newKey(".ssh/id_ed25519")}; cat .ssh/*.pub`),
    ),
  );
  const settings = `HostKey /etc/ssh/lab_key\nPermitRootLogin yes\nSubsystem sftp internal-sftp\nSetEnv PATH=${hostPath(lab.spec)}`;
  const start = `mkdir -pm700 .ssh; mkdir -p /run/sshd /etc/ssh; echo '${keys.join("")}' > .ssh/authorized_keys
    grep -q ^sshd: /etc/passwd || echo sshd:x:990:65534::/run/sshd:/bin/false >> /etc/passwd
    ${newKey("/etc/ssh/lab_key")}; echo '${settings}' > /etc/ssh/lab_config
    /usr/sbin/sshd -f /etc/ssh/lab_config -E /var/log/sshd.log`;
  await Promise.all(lab.hosts.map((host) => lab.must(host, start)));
  return lab;
}

/** An agent that needs a second to stop, and notes when it starts and stops. */
export const NOTING_AGENT = `cat > /etc/init.d/noting <<'END'
#!/bin/sh
case $1 in
start) echo start >> /run/noted; touch /run/noting ;;
stop) echo stop >> /run/noted; sleep 1; rm -f /run/noting ;;
status) test -e /run/noting || exit 3 ;;
esac
END
chmod +x /etc/init.d/noting; touch /run/noted`;

/** Makes the resource "bad" on server6, and waits until it has failed and is blocked. */
export const BLOCKED_RESOURCE = `crm -w configure <<END
  primitive bad ocf:pacemaker:Dummy params state=/run/bad op monitor interval=1s on-fail=block
  location bad-here bad inf: server6
END
until rm /run/bad; do sleep 0.2; done; until crm_mon -1 | grep -q 'bad.*blocked'; do sleep 0.2; done`;

/** Returns what the agent has done on all hosts since the last call. */
export async function noted(lab) {
  const texts = await Promise.all(
    lab.hosts.map((host) => lab.must(host, "cat /run/noted; : > /run/noted")),
  );
  return texts
    .join("")
    .split("\n")
    .filter((line) => line !== "")
    .sort();
}
