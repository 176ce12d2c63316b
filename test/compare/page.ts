/** Makes docs/reference/differences.md from the list of deliberate differences. */
import { TOPICS } from "./deliberate.ts";

const INTRODUCTION = `# Differences from the originals

Quorate differs from corosync, Pacemaker and sbd on purpose in the ways below. Any other difference in what a cluster does is a bug. [pacemaker.md](pacemaker.md#what-is-missing) says
what is missing, and \`lib/corosync/totem/PROTOCOL.md\` "Differences from corosync" how the ring's protocol differs inside.

<!-- Made from test/compare/page.ts and test/compare/deliberate.ts. -->

## The ten that you will notice first

1. **A killed process or a lost address counts as a failure at once**, not at the next monitor. Unmanage a resource before you kill it by hand.
2. **Without fencing, a takeover waits for \`takeover-delay\`**, so that a node that is only cut off can stop its services.
3. **Without fencing, what a lost node could not stop starts nowhere else**, until the node is back or you confirm that it is off.
4. **A slow operation holds up only what is related to it.** Other resources start and recover meanwhile, so configure each order that you rely on.
5. **A cluster starts its services as soon as all nodes are there**, without waiting for \`dc-deadtime\`.
6. **In a pair without fencing delays, the node with the higher id waits ten seconds** before it fences the other.
7. **The latest change that was made with quorum wins** when copies of the configuration meet. A node with another cluster's configuration stays out.
8. **The configuration is stored in \`quorate.seq\`.** \`cib.xml\` follows a little later.
9. **\`crm\` warns of the mistakes that a change adds**, and \`load\` and \`edit\` delete a running resource only with \`-F\`.
10. **Some status texts differ from those of Pacemaker 2.1.5**, and \`crm_mon\` lists what the cluster waits for under "Held Back".

The tables have the details and the reasons, and all other differences.
`;

export function differencesPage(): string {
  const sections = Object.entries(TOPICS).map(([heading, entries]) => {
    const rows = entries.map(({ what, why }) => `| ${what} | ${why} |\n`);
    return `## ${heading}\n\n| difference | reason |\n|---|---|\n${rows.join("")}`;
  });
  return [INTRODUCTION, ...sections].join("\n");
}
