/** The demo on a machine that cannot run a lab: the walkthrough's cluster loses a host in the simulator of `quorate rehearse`. */
import { WALKTHROUGH_CONFIGURATION } from "../../lib/features/lab/configuration.ts";
import { loadClusters } from "../../lib/features/rehearse/command/input.ts";
import { faultNamed } from "../../lib/features/rehearse/faults.ts";
import { replay, type TrialStory } from "../../lib/features/rehearse/replay.ts";
import { Stage } from "../../lib/features/rehearse/stage.ts";
import { storyText } from "../../lib/features/rehearse/text.ts";
import { MemoryHost } from "../lib/support/memory-session.ts";
import { batchCommands } from "./story.ts";
import { stonith } from "./walkthrough/address.ts";
import { colocation, order, webip, webserver } from "./walkthrough/service.ts";
import { FIRST, HOSTS } from "./walkthrough/steps.ts";

const SEED = 1;
/** The result of a start is in the status of all nodes by then. */
const RECORDED_MS = 1000;

/** Returns the lines of `crm configure` that are in force at the end of the walkthrough. */
function configuration(): string {
  const world = { lab: undefined, facts: { vip: FIRST } };
  const typed = [stonith, webip, webserver, colocation, order]
    .flatMap((block) => batchCommands(block, world))
    .flatMap(([, command]) => /^crm configure (.*)/.exec(command)?.[1] ?? []);
  return `${[...HOSTS.map((host) => `node ${host}`), ...typed].join("\n")}\n`;
}

/** The walkthrough's cluster as `quorate rehearse` reads it, by the names of the files. */
export const CLUSTER_FILES = {
  "cluster.crm": configuration(),
  "corosync.conf": WALKTHROUGH_CONFIGURATION,
} as const;

interface Chapter {
  readonly title: string;
  readonly see: string;
  readonly text: string;
}

/** Cuts the power of the host that serves. Throws an error if no other takes over. */
export async function simulatedFailover(): Promise<readonly Chapter[]> {
  const host = new MemoryHost();
  for (const [name, text] of Object.entries(CLUSTER_FILES)) host.files.set(name, text);
  const files = { cib: "cluster.crm", conf: "corosync.conf", takes: [] };
  const { cluster } = (await loadClusters(host.session("rehearse"), files, undefined)).now;
  const [target] = new Stage(cluster, SEED).hostsOf("webserver");
  if (target === undefined) throw new Error("the web server has not started in the simulator");
  const withStatusAt = (at: number): TrialStory =>
    replay(cluster, faultNamed("power"), { fault: "power", target, seed: SEED }, { at });
  const { trial, events, status } = withStatusAt(0);
  if (trial.outages.length === 0 || trial.missing.length > 0 || trial.doubled.length > 0) {
    throw new Error(`the failover went wrong in the simulator:\n${storyText({ events })}`);
  }
  const end = Math.max(...trial.outages.map(({ until }) => until)) + RECORDED_MS;
  return [
    {
      title: "The configuration",
      see: "three hosts, and a web server that runs where its address is",
      text: CLUSTER_FILES["cluster.crm"],
    },
    { title: "The status (crm_mon, quorate explain)", see: `both run on ${target}`, text: status },
    {
      title: "A power cut",
      see: `the others notice that ${target} is gone, and take over`,
      text: storyText({ events: events.filter(({ at }) => at <= end) }),
    },
    {
      title: "The status afterwards",
      see: `${target} is offline, and both run on ${trial.winners["webserver"]}`,
      text: withStatusAt(end).status,
    },
  ];
}
