/** A power cut with `quorate failover 3s`, beside keepalived. It hits whoever has the address. */
import { VIRTUAL_ADDRESS } from "../../../lib/lab/spec.ts";
import { FAILOVER_S, LAYOUTS, whole, withFailoverLab } from "../../long/failover-hosts.ts";
import type { Measure } from "../table.ts";
import { Client, installService, spreadMean } from "./client.ts";
import { playKeepalived } from "./faults.ts";
import type { Options } from "./options.ts";
import { allEnded, inDirectory } from "./scratch.ts";

const FAULT = "power cut";

/** Returns the mean and the longest outage, in seconds. */
function play(nodes: readonly string[], directory: string, turns: number): Promise<number[]> {
  const { program, words } = installService(directory);
  const serve = `setsid -f ${program} ${words} > /dev/null 2>&1`;
  return withFailoverLab(
    nodes,
    async (lab) => {
      for (const host of nodes) await lab.must(host, serve);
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
      return [mean, longest];
    },
    "--bind",
    directory,
  );
}

export async function failover({ stacks, turns }: Options): Promise<readonly Measure[]> {
  const theirs = stacks.includes("original")
    ? await inDirectory((one) => playKeepalived(one, turns, FAULT))
    : undefined;
  const ours = await allEnded(
    LAYOUTS.map(({ nodes }) => inDirectory((one) => play(nodes, one, turns))),
  );
  return LAYOUTS.flatMap(({ title }, at): Measure[] => {
    const [mean, longest] = ours[at]!;
    const what = `${FAULT}, failover ${FAILOVER_S}s, ${title}`;
    return [
      {
        what: `${what}, beside keepalived`,
        unit: "s",
        original: theirs?.get(FAULT),
        ours: mean,
        goal: 1,
      },
      {
        what: `${what}, the longest`,
        unit: "s",
        original: undefined,
        ours: longest,
        limit: FAILOVER_S,
      },
    ];
  });
}
