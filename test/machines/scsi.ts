/** fence_scsi. node3 is the disk array, with Linux's iSCSI target. The node that writes is cut off from the other one, but not from the disk. */
import { check } from "../package/run.ts";
import { boot, checkEnds, isMounted, nodeWhere, settled, startCluster } from "./cluster.ts";
import { eventually, type Guest, say, seconds } from "./guest.ts";
import { followRecipe } from "./recipe.ts";
import type { Site } from "./site.ts";
import { checkRecords, Writer } from "./writer.ts";

const FOLDER = "/srv/data";
const MOUNTS = isMounted(FOLDER, "ext4");
const NAME = "iqn.2000-01.test.quorate";

const TARGET = `targetcli <<END
/backstores/block create disk /dev/vdb
/iscsi create ${NAME}:array
/iscsi/${NAME}:array/tpg1/luns create /backstores/block/disk
/iscsi/${NAME}:array/tpg1/acls create ${NAME}:node1
/iscsi/${NAME}:array/tpg1/acls create ${NAME}:node2
exit
END`;

const INITIATOR = `echo InitiatorName=${NAME}:$HOSTNAME > /etc/iscsi/initiatorname.iscsi
sed -i 's/^node.startup.*/node.startup = automatic/; s/noop_out_timeout.*/noop_out_timeout = 60/' /etc/iscsi/iscsid.conf
systemctl enable --now iscsid
iscsiadm --mode discovery --type sendtargets --portal node3
mkdir -p /etc/systemd/system/resource-agents-deps.target.d
printf '[Unit]\\nRequires=open-iscsi.service\\nAfter=open-iscsi.service\\n' > /etc/systemd/system/resource-agents-deps.target.d/disk.conf
systemctl enable --now open-iscsi`;

async function checkKeys(asked: Guest, expected: number): Promise<void> {
  const keys = await asked.must("sg_persist --no-inquiry --read-keys /dev/sda");
  check(new Set(keys.match(/^ +0x\w+$/gm)).size === expected, `not ${expected} keys:\n${keys}`);
}

export async function scsi(site: Site): Promise<string> {
  await boot(site.guests);
  await site.node3.must(TARGET);
  await site.both(INITIATOR);
  for (const node of site.nodes) await node.until("it has the disk", "test -b /dev/sda");
  await startCluster(site, "");
  await followRecipe(site, "SCSI reservations", (text) =>
    text.replaceAll("/dev/disk/by-id/shared-1", "/dev/sda"),
  );
  const loser = await nodeWhere(site, "the file system is mounted", MOUNTS);
  const heir = site.other(loser);
  await heir.must(`pcs stonith update Disks pcmk_delay_base=${heir.name}:60s`);
  await settled(heir);
  await checkKeys(heir, 2);
  await site.both("sync");
  const first = new Writer(loser, FOLDER, "first");
  await first.progress();

  const since = seconds();
  site.split(true);
  await heir.until("it has mounted the file system", MOUNTS);
  say(`${heir.name} has the file system ${Math.round(seconds() - since)} s after the split`);
  const second = new Writer(heir, FOLDER, "second");
  await second.progress();
  await eventually(
    `the array refuses ${loser.name}`,
    () => loser.said(/reservation conflict/, since).length > 0,
  );
  check(
    first.acknowledged.at(-1)!.at < heir.said(/EXT4-fs \(sda\)/, since)[0]!.at,
    "both nodes have written at once",
  );
  // By now, the loser has tried to fence the other node too.
  await loser.until(
    "its own attempt at fencing has failed",
    "stonith_admin --history '*' --verbose | grep -i failed",
  );
  await checkKeys(heir, 1);

  await loser.power("off");
  site.split(false);
  await loser.power("on");
  await loser.booted();
  await settled(heir);
  await checkKeys(heir, 2);
  await second.stop();
  await heir.must(`pcs node standby ${heir.name} --wait=800`);
  const count = await checkRecords(loser, FOLDER, [first, second]);
  await loser.must("pcs resource disable Files --wait=800; fsck.ext4 -fn /dev/sda");
  checkEnds(site, [loser]);
  return `the node that is cut off is locked out, and let back in after a boot; all ${count} records are there`;
}
