/** Prepares a power cut with fencing, and reads how long the power switch of the lab took. */

import { NEW_CLUSTER_TIMERS } from "../../lib/corosync/conf/new-cluster.ts";
import type { PowerAction } from "../../lib/features/lab/fence-agent.ts";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { type Lab, until } from "../e2e/hosts.ts";
import { holder } from "./address.ts";

/** In milliseconds. With corosync 3's default, both stacks would wait three times as long, whatever the manager does. */
const TOKEN_MS = 1000;
const LIMIT_MS = 60_000;

export type Timers = Partial<Record<keyof typeof NEW_CLUSTER_TIMERS, number>>;

/** Returns when the switch first did this with a host after `from`, in seconds since 1970, and how long it took. */
export function switched(action: PowerAction, host: string, from: number, log: string) {
  const time = (outcome: string) =>
    log
      .split("\n")
      .filter((line) => line.endsWith(` ${action} ${host} power ${outcome}`))
      .map((line) => Date.parse(line.split(" ")[0]!) / 1000)
      .find((at) => at >= from);
  const [asked, done] = [time("asked"), time("done")];
  if (asked === undefined || done === undefined)
    throw new Error(`no ${action} of ${host}:\n${log}`);
  return { at: asked, seconds: done - asked };
}

export function controllerOf(lab: Lab): Promise<string> {
  return until("a controller", LIMIT_MS, async () => {
    const text = (await lab.sh(lab.hosts[0]!, "crm_mon -1")).stdout;
    return /Current DC: (server\d+)/.exec(text)?.[1];
  });
}

/** Moves the address away from the controller's host if necessary. Returns the host that has it. */
export async function besideController(lab: Lab): Promise<string> {
  const controller = await controllerOf(lab);
  const now = await holder(lab);
  if (now !== controller) return now;
  const other = lab.hosts.find((host) => host !== controller)!;
  await lab.must(controller, `crm_resource --resource vip --move --node ${other}`);
  await holder(lab, (host) => host === other);
  await lab.must(controller, "crm_resource --resource vip --clear");
  return other;
}

/** Replaces the lab's timers in the files of all hosts. A timer that is not given gets corosync's default. */
export async function writeTimers(lab: Lab, timers: Timers): Promise<void> {
  const names = Object.keys(NEW_CLUSTER_TIMERS).join("|");
  const lines = Object.entries(timers).map(([name, value]) => `\\n    ${name}: ${value}`);
  const line = `sed -Ei '/^ *(${names}):/d; s/^totem \\{/&${lines.join("")}/' /etc/corosync/corosync.conf`;
  await Promise.all(lab.hosts.map((host) => lab.must(host, line)));
}

/** Configures the short token timeout, a fence device and the address. */
export async function fenceAddress(lab: Lab): Promise<void> {
  await writeTimers(lab, { token: TOKEN_MS });
  const first = lab.hosts[0]!;
  await lab.must(first, "corosync-cfgtool -R");
  await lab.must(first, "crm configure rsc_defaults resource-stickiness=100");
  await lab.must(first, "crm configure primitive power stonith:fence_lab");
  await lab.must(
    first,
    `crm configure primitive vip ocf:heartbeat:IPaddr2 params ip=${VIRTUAL_ADDRESS} op monitor interval=10s`,
  );
}
