/** What a node has on its disk, and what a program reads in it. The fixtures refer to these lines, so add to them and change nothing. */
import type { Lab } from "../e2e/hosts.ts";
import { CURL, DISK, HOST, SITE, startWeb, succeeds } from "./cluster.ts";
import { Facts } from "./facts.ts";

/** A copy of the disk of sbd. */
const IMAGE = "/root/sbd.image";
const PLACES = [
  "/etc/corosync",
  "/etc/crm/text-layout",
  "/etc/quorate",
  "/var/lib/corosync",
  "/var/lib/pacemaker",
  "/var/lib/quorate",
  "/root/.config/crm",
  "/root/token",
  IMAGE,
];
const CIBS = "/var/lib/pacemaker/cib";

async function pack(lab: Lab, places: readonly string[]): Promise<Buffer> {
  const line = `tar -cz --sort=name $(ls -d ${places.join(" ")} 2> /dev/null) | base64`;
  return Buffer.from(await lab.must(HOST, line), "base64");
}

export async function unpack(lab: Lab, archive: Buffer): Promise<void> {
  const unpacked = await lab.sh(HOST, "base64 -d | tar -xz -C /", archive.toString("base64"));
  if (unpacked.exit !== 0) throw new Error(unpacked.text);
}

/** Stops the cluster that `live` has started, and returns the files of one node as an archive. */
export async function packStored(lab: Lab): Promise<Buffer> {
  await lab.must(HOST, `rm -f /etc/default/sbd; cat ${DISK} > ${IMAGE}`);
  await Promise.all(lab.hosts.map((host) => lab.must(host, "service corosync stop")));
  return await pack(lab, PLACES);
}

/** The two ways in which a file of corosync 1 encrypts its ring, by the names of their fixtures. Each leaves another mark on the disk. */
export const ENCRYPTIONS = {
  "encrypted-by-default.tar.gz": "",
  "encrypted-by-secauth.tar.gz": "secauth: on",
};

/** Runs corosync with such a file for the first time, and returns its files as an archive. */
export async function packEncrypted(lab: Lab, entry: string): Promise<Buffer> {
  const totem = `version: 2\nnodeid: 6\n${entry}\ninterface {\nbindnetaddr: 172.25.12.0\n}`;
  await lab.must(
    HOST,
    `rm -f /var/lib/corosync/*; echo 'totem {\n${totem}\n}' > /etc/corosync/corosync.conf
    service corosync start`,
  );
  await succeeds(lab, "corosync-cmapctl runtime.members.6.status | grep joined");
  await lab.must(HOST, "service corosync stop");
  return await pack(lab, ["/etc/corosync", "/var/lib/corosync"]);
}

/** Commands that print what was stored. Each line that a release has printed must be printed again. */
const READINGS: readonly string[] = [
  "cibadmin -Q -o configuration | grep -v -e dc-version -e have-watchdog",
  "CIB_shadow=spare cibadmin -Q -o crm_config",
  `for file in ${CIBS}/cib-*.raw; do CIB_file=$file cibadmin -Q | grep -o ' epoch="[0-9]*"' || exit; done`,
  "crm options show | grep -e editor -e sort-elements -e check-mode",
  "crm configure show noted chat",
  "md5sum /etc/corosync/authkey",
  // An installation reads its records and writes them again.
  "quorate install --sysv --prefix /opt/installed > /dev/null && cat /var/lib/quorate/folders",
  "cibsecret get off fake",
  "corosync-cmapctl -g totem.failover runtime.config.totem.token",
  `quorate history --until=2100-01-01 --number=10000 --output-as=raw | grep -Fxf /root/history | cut -c 1-120`,
  "quorate history show 0.3 --xml",
  "printf 'history\\nsession load night\\nsession\\n' | crm",
  "crm_mon -1 --output-as=json | grep -o 'maintain-[a-z]*'",
  `${CURL} ${SITE}/metrics | grep -o '^quorate_standby[^ ]*'`,
  `sbd -d ${DISK} dump`,
  `sbd -d ${DISK} list`,
  "quorate web token list",
  `${CURL} -o /dev/null -w '%{http_code}' ${SITE}/api/configuration`,
];

/** What a node that starts alone has taken from its disk: the number of the ring, the votes, and the rank of its configuration. */
const AFTER_START: readonly string[] = [
  `ring=$(corosync-quorumtool -s | sed -n 's/^Ring ID:.*\\.//p'); test $((0x$ring)) -gt $(cat /root/ring) && echo "the ring goes on"`,
  "corosync-quorumtool -s | grep 'Expected votes'",
  `head -n 1 ${CIBS}/quorate.seq | sed 's/^v[0-9]* //' | cut -d ' ' -f 1`,
  `grep -rE '(warning|error|crit).*(/var/lib|damaged)' /var/log/pacemaker /var/log/cluster || echo "no file is refused"`,
];

/** Tells the recorded history from what the node adds to it afterwards. */
const KEEP_HISTORY = "grep -hs . /var/lib/pacemaker/history/*.jsonl > /root/history || true";

async function read(lab: Lab, first: readonly string[]): Promise<Facts> {
  const facts = new Facts();
  for (const line of [...first, ...READINGS]) {
    const { stdout } = await lab.sh(HOST, line);
    for (const text of stdout.split("\n").filter((one) => one.trim() !== "")) {
      facts.about(line)(text.trim().replace(/\s+/g, " "));
    }
  }
  return facts;
}

/** Asks a node that is running, with its web server, for all that it has stored. */
export async function observeRunning(lab: Lab): Promise<Facts> {
  await lab.must(HOST, KEEP_HISTORY);
  return await read(lab, []);
}

/** Starts a fresh host with the files in an archive, and asks it for all of them. */
export async function observeStored(lab: Lab, archive: Buffer): Promise<Facts> {
  await unpack(lab, archive);
  await lab.must(
    HOST,
    `${KEEP_HISTORY}; od -An -tu8 /var/lib/corosync/ringid_6 > /root/ring
    cat ${IMAGE} > ${DISK} && service corosync start`,
  );
  await succeeds(lab, "crm_mon -1 | grep 'Current DC: server6'");
  await startWeb(lab);
  return await read(lab, AFTER_START);
}
