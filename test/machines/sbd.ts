/** sbd on the shared disk, with the emulated watchdog and no power switch. */
import { check } from "../package/run.ts";
import { boot, checkEnds, settled, startCluster } from "./cluster.ts";
import { say, seconds } from "./guest.ts";
import type { Site } from "./site.ts";
import { checkTakeover, nodeWithUnits, UNITS, writeUnits } from "./units.ts";

const WATCHDOG_S = 30;

/** Boots the nodes, and runs the units on a cluster that sbd guards. */
export async function startGuarded(site: Site): Promise<void> {
  await boot(site.nodes);
  await writeUnits(site);
  await site.node1.must(`sbd -d /dev/vdc -1 ${WATCHDOG_S} -4 ${2 * WATCHDOG_S} create`);
  await site.both(
    "printf '%s\\n' SBD_DEVICE=/dev/vdc SBD_WATCHDOG_DEV=/dev/watchdog > /etc/default/sbd; systemctl enable sbd",
  );
  await startCluster(
    site,
    `primitive disk stonith:external/sbd params pcmk_delay_base="node2:40s"\n${UNITS}\nlocation first site 50: node1`,
  );
  await settled(site.node1);
}

export async function sbd(site: Site): Promise<string> {
  const { node1, node2 } = site;
  await startGuarded(site);
  check((await nodeWithUnits(site)) === node1, "the application does not run on node1");

  let since = seconds();
  site.split(true);
  await checkTakeover(site, node1, since);
  say(`after a split, node1 was reset within ${Math.round(node1.ends[0]! - since)} s`);
  site.split(false);
  await settled(node2);
  checkEnds(site, [node1]);

  // It boots within its fencing delay. If sbd ran by then, node1's message would reset it again.
  await node2.must("systemctl disable corosync pacemaker; sync");
  // Nothing but the watchdog can end this node now.
  since = seconds();
  await node2.must("systemctl kill --signal=STOP sbd corosync pacemaker");
  await checkTakeover(site, node2, since);
  say(`with its daemons suspended, node2 was reset within ${Math.round(node2.ends[0]! - since)} s`);
  await node2.booted();
  await node2.must("systemctl start corosync pacemaker");
  await settled(node1);
  checkEnds(site, [node1, node2]);
  return "a message on the disk resets a node, and so does the watchdog, each before the services move";
}
