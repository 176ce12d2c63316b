/** DLM, lvmlockd and GFS2 on a shared disk. Both nodes write to one folder, and lose their power in turn. */
import { boot, checkEnds, isMounted, POWER_SWITCH, settled, startCluster } from "./cluster.ts";
import { type Guest, say, seconds } from "./guest.ts";
import { followRecipe } from "./recipe.ts";
import type { Site } from "./site.ts";
import { checkRecords, Writer } from "./writer.ts";

const FOLDER = "/srv/data";

export async function gfs2(site: Site, cuts: number): Promise<string> {
  const { node1, node2 } = site;
  const writers: Writer[] = [];
  const current = new Map<Guest, Writer>();
  const startWriter = async (node: Guest): Promise<void> => {
    await node.until("GFS2 is mounted", isMounted(FOLDER, "gfs2"));
    const writer = new Writer(node, FOLDER, `${node.name}.${node.ends.length}`);
    writers.push(writer);
    current.set(node, writer);
    await writer.progress();
  };
  await boot(site.nodes);
  await startCluster(site, POWER_SWITCH);
  await followRecipe(site, "GFS2");
  await Promise.all(site.nodes.map(startWriter));
  await settled(node1);
  const victims: Guest[] = [];
  for (let cut = 1; cut <= cuts; cut++) {
    // The controller is the node that has been there longer, so every third cut hits the other one.
    const last = victims.at(-1) ?? node2;
    const victim = cut % 3 === 0 ? last : site.other(last);
    const survivor = current.get(site.other(victim))!;
    const since = seconds();
    victims.push(victim);
    await victim.power("off");
    await survivor.progress();
    say(
      `cut ${cut}, of ${victim.name}: the other node waited for ${survivor.longestPause(since)} s`,
    );
    await startWriter(victim);
    await settled(victim);
    say(`${victim.name} is back after ${Math.round(seconds() - since)} s`);
    checkEnds(site, victims);
  }
  await Promise.all([...current.values()].map((writer) => writer.stop()));
  const count = await checkRecords(node1, FOLDER, writers);
  await checkRecords(node2, FOLDER, writers);
  await node1.must("pcs resource disable Files --wait=800");
  await node1.must("fsck.gfs2 -n /dev/shared/data");
  checkEnds(site, victims);
  return `${cuts} power cuts, both nodes find all ${count} records, the file system is clean`;
}
