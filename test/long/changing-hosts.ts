/** What the tests of `quorate join`, `remove`, `rekey` and `qdevice` do on lab hosts. */

export const CONF = "/etc/corosync/corosync.conf";
export const KEY = "/etc/corosync/authkey";
export const NOTE = `${CONF}.change`;
export const CLOSE_RING_PORT =
  "nft 'add table inet f; add chain inet f in { type filter hook input priority 0; }; add rule inet f in udp dport 5405 drop'";
export const SLOW_MS = 200_000;

/** Returns the command that joins through a new invitation of this member. */
export async function joinLine(lab, member) {
  return /quorate join \S+ \S+/.exec(await lab.must(member, "quorate invite"))[0];
}

/** Runs a command, and kills it as soon as a condition holds. Fails if it has ended by then. */
export function interrupt(lab, host, line, condition) {
  const wait = `until ${condition} || ! kill -0 $!; do :; done`;
  return lab.must(host, `touch /run/before; ${line} > /dev/null 2>&1 & ${wait}; kill -KILL $!`);
}

/** Waits until these hosts are the cluster, have no change left, and use the files on their disks. Returns the digests of these. */
export async function settled(lab, hosts, limitMs) {
  for (const host of hosts) {
    const online = `crm_mon -1 | grep -q ' Online: . ${hosts.join(" ")} .$'`;
    await lab.until(host, `test ! -e ${NOTE} -a ! -e ${KEY}.next && ${online}`, limitMs);
  }
  const { stdout } = await lab.sh(hosts[0], "quorate check");
  if (/^\w+: .*(does not use|key file|not finished|differs)/m.test(stdout)) throw new Error(stdout);
  const sums = new Set(
    await Promise.all(hosts.map((host) => lab.must(host, `md5sum ${CONF} ${KEY}`))),
  );
  if (sums.size > 1) throw new Error(`the files differ:\n${[...sums].join("")}`);
  return [...sums][0];
}
