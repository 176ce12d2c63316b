/** What all scenes do with the cluster, which usually consists of node1 and node2. */
import { check } from "../package/run.ts";
import { eventually, type Guest, say } from "./guest.ts";
import type { Site } from "./site.ts";

/** As pcs writes it, with a token for emulated processors: it has much time, and rests early. */
const corosyncConf = (members: readonly Guest[]): string => `totem {
    version: 2
    cluster_name: mycluster
    transport: knet
    token: 20000
    seqno_unchanged_const: 2
    crypto_cipher: aes256
    crypto_hash: sha256
}

nodelist {
${members.map(({ name, number }) => `    node {\n        ring0_addr: ${name}\n        name: ${name}\n        nodeid: ${number}\n    }`).join("\n")}
}

quorum {
    provider: corosync_votequorum
    two_node: ${Number(members.length === 2)}
}

logging {
    to_syslog: yes
}`;

/** Guests always have a high load, and that would let them run only one agent at a time. */
export const FOR_SLOW_HOSTS = `property load-threshold=5000% stonith-timeout=240s dc-deadtime=120s
op_defaults timeout=240s
rsc_defaults resource-stickiness=100`;

export const POWER_SWITCH =
  'primitive power stonith:fence_machines params pcmk_host_list="node1 node2"';

export async function boot(guests: readonly Guest[]): Promise<void> {
  for (const guest of guests) await guest.power("on");
  await Promise.all(guests.map((guest) => guest.booted()));
  say(`${guests.map(({ name }) => name).join(", ")}: booted`);
}

/** Starts the cluster, also at each boot. @param configuration in the language of crm */
export async function startCluster(
  site: Site,
  configuration: string,
  members: readonly Guest[] = site.nodes,
): Promise<void> {
  const onAll = (script: string) => Promise.all(members.map((node) => node.must(script)));
  await onAll(`cat > /etc/corosync/corosync.conf <<END\n${corosyncConf(members)}\nEND
(umask 077; printf %0256d 1 > /etc/corosync/authkey)
systemctl enable --now corosync pacemaker`);
  await allOnline(site.node1, members.length);
  await site.node1.must(`crm configure <<'END'\n${FOR_SLOW_HOSTS}\n${configuration}\ncommit\nEND`);
  await onAll("sync");
  say("the cluster runs");
}

export function allOnline(asked: Guest, count = 2): Promise<void> {
  const script = `crm_mon -1 | grep -E '\\* Online: \\[( node.){${count}} \\]'`;
  return asked.until("all nodes are online", script);
}

/** Waits until nothing is left to do. Throws an error if an operation has failed. */
export async function settled(asked: Guest, count = 2): Promise<void> {
  await allOnline(asked, count);
  const status = await asked.must("crm_resource --wait --timeout 800s; crm_mon -1r");
  check(!/Failed|FAILED|UNCLEAN/.test(status), `something has failed:\n${status}`);
}

/** Returns a script that succeeds if a file system of this type is mounted on a folder. It starts no program, which takes a guest long. */
export const isMounted = (folder: string, type: string): string =>
  `[[ $(< /proc/mounts) = *" ${folder} ${type} "* ]]`;

/** Waits until a script succeeds on a node, and returns that node. Throws an error if it does on both. */
export async function nodeWhere(site: Site, what: string, script: string): Promise<Guest> {
  let found: Guest[] = [];
  await eventually(what, async () => {
    const answers = await Promise.all(site.nodes.map((node) => node.succeeds(script)));
    found = site.nodes.filter((_, at) => answers[at]);
    return found.length > 0;
  });
  check(found.length === 1, `${what} on both nodes`);
  return found[0]!;
}

/** Throws an error unless each node has gone down exactly as often as it is listed. */
export function checkEnds(site: Site, expected: readonly Guest[]): void {
  for (const node of site.guests) {
    const count = expected.filter((other) => other === node).length;
    check(
      node.ends.length === count,
      `${node.name} went down ${node.ends.length} times instead of ${count}`,
    );
  }
}
