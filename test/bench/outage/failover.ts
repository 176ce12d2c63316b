/** A power cut with `quorate failover 3s` and `2s`, beside keepalived. It hits whoever has the address. */
import { VIRTUAL_ADDRESS } from "../../../lib/features/lab/spec.ts";
import { FAILOVER_S, LAYOUTS, whole, withFailoverLab } from "../../long/failover-hosts.ts";
import { programOf } from "../contenders.ts";
import { idleUsage } from "../daemons.ts";
import { type Measure, onlyOurs } from "../table.ts";
import { Client, installService, spreadMean } from "./client.ts";
import { playKeepalived } from "./faults.ts";
import type { Options } from "./options.ts";
import { allEnded, inDirectory } from "./scratch.ts";

const FAULT = "power cut";
const IDLE_S = 20;

/** `advertS` is keepalived's interval in the same row. */
const CASES = [
  ...LAYOUTS.map((layout) => ({ ...layout, failoverS: FAILOVER_S, advertS: 1 })),
  { ...LAYOUTS[0], failoverS: 2, advertS: 0.1 },
];

function play(
  { nodes, failoverS }: (typeof CASES)[number],
  directory: string,
  { build, turns }: Options,
) {
  const { program, words } = installService(directory);
  const serve = `setsid -f ${program} ${words} > /dev/null 2>&1`;
  return withFailoverLab(
    nodes,
    async (lab) => {
      for (const host of nodes) await lab.must(host, serve);
      const idle =
        nodes.length === lab.hosts.length ? await idleUsage(lab, IDLE_S, "corosync") : undefined;
      const client = new Client(lab, VIRTUAL_ADDRESS);
      let longest = 0;
      const mean = await spreadMean(turns, 1, async () => {
        const lost = await client.server();
        const seconds = await client.outage((host) => lab.power("off", host), true);
        await lab.power("on", lost);
        await lab.must(lost, serve);
        // These hosts start only corosync at boot.
        if (nodes.length === 2) await lab.until(lost, "service corosync-qdevice start");
        await whole(lab, nodes);
        longest = Math.max(longest, seconds);
        return seconds;
      });
      return { mean, longest, idle };
    },
    { program: programOf(build), words: ["--bind", directory], failoverS },
  );
}

export async function failover(options: Options): Promise<readonly Measure[]> {
  const { stacks, turns } = options;
  const intervals = stacks.includes("original")
    ? [...new Set(CASES.map((one) => one.advertS))]
    : [];
  const theirs = await allEnded(
    intervals.map((advertS) => inDirectory((one) => playKeepalived(one, turns, [FAULT], advertS))),
  );
  const ours = await allEnded(CASES.map((each) => inDirectory((one) => play(each, one, options))));
  return CASES.flatMap(({ title, failoverS, advertS }, at): Measure[] => {
    const { mean, longest, idle } = ours[at]!;
    const what = `${FAULT}, failover ${failoverS}s, ${title}, beside advert_int ${advertS}`;
    const original = theirs[intervals.indexOf(advertS)]?.get(FAULT);
    const rows: Measure[] = [
      { what, unit: "s", original, ours: mean, goal: 1 },
      { ...onlyOurs("the longest", "s", longest), limit: failoverS },
    ];
    if (idle) rows.push(onlyOurs("an idle second of corosync", "ms", 1000 * idle.cpuSeconds));
    return rows;
  });
}
