/** DRBD, ext4, NFS and an address. node3 is a client that writes while the nodes lose their power, and must never see an error. */
import { check } from "../package/run.ts";
import {
  boot,
  checkEnds,
  isMounted,
  nodeWhere,
  POWER_SWITCH,
  settled,
  startCluster,
} from "./cluster.ts";
import { type Guest, say, seconds } from "./guest.ts";
import { followRecipe } from "./recipe.ts";
import type { Site } from "./site.ts";
import { checkRecords, Writer } from "./writer.ts";

const SERVES = isMounted("/srv/data", "ext4");

/** Waits until both copies are current, and DRBD's handler has removed its constraint. */
export async function mirrored(node: Guest): Promise<void> {
  await node.until(
    "both copies are current",
    "[[ $(< /proc/drbd) = *cs:Connected*ds:UpToDate/UpToDate* ]]",
  );
  await node.until(
    "DRBD's constraint is gone",
    "[[ $(cibadmin -Q -o constraints || echo drbd-fence) != *drbd-fence* ]]",
  );
  await settled(node);
}

async function checkCopies(site: Site): Promise<void> {
  const { node1 } = site;
  const blocks = await node1.must("cat /sys/block/drbd1/size");
  await node1.must("pcs resource disable Data-clone --wait=800");
  await site.both("test ! -e /sys/block/drbd1; fsck.ext4 -fn /dev/vdb");
  const sums = await Promise.all(
    site.nodes.map(async ({ disks }) =>
      Bun.hash(
        await Bun.file(disks.own)
          .slice(0, Number(blocks) * 512)
          .bytes(),
      ),
    ),
  );
  check(sums[0] === sums[1], "the two disks have different contents");
}

export async function drbd(site: Site, cuts: number): Promise<string> {
  const client = site.node3;
  await boot(site.guests);
  await startCluster(site, POWER_SWITCH);
  await followRecipe(site, "DRBD and NFS");
  await mirrored(site.node1);
  const server = await nodeWhere(site, "the file system is mounted", SERVES);
  // The client writes as root, which the export takes for nobody.
  await server.must("chown nobody /srv/data/export");
  await client.must("mount -t nfs -o vers=4.2,hard,timeo=50 192.0.2.100:/srv/data/export /mnt");
  const writer = new Writer(client, "/mnt", "client");
  const victims: Guest[] = [];
  for (let cut = 1; cut <= cuts; cut++) {
    await writer.progress();
    const primary = await nodeWhere(site, "the file system is mounted", SERVES);
    // Without its secondary, the primary also has to wait for fencing.
    const victim = cut % 3 === 0 ? site.other(primary) : primary;
    const since = seconds();
    victims.push(victim);
    await victim.power("off");
    await writer.progress();
    say(
      `cut ${cut}, of the ${victim === primary ? "primary" : "secondary"} ${victim.name}: the client waited for ${writer.longestPause(since)} s`,
    );
    await mirrored(site.other(victim));
    say(`${victim.name} is back after ${Math.round(seconds() - since)} s`);
    checkEnds(site, victims);
  }
  await writer.stop();
  await client.must("umount /mnt");
  const count = await checkRecords(
    await nodeWhere(site, "the file system is mounted", SERVES),
    "/srv/data/export",
    [writer],
  );
  await checkCopies(site);
  checkEnds(site, victims);
  return `${cuts} power cuts, all ${count} records are there, both disks are equal and clean`;
}
