/** What the daemons of a node use, whichever stack it runs. Each page counts once. */
import { namesIn, textOf } from "../compare/cluster.ts";
import type { Lab } from "../e2e/hosts.ts";
import { cpuSeconds } from "./ring-load.ts";
import { mean, sum } from "./table.ts";

const DAEMONS = "corosync|pacemaker|quorate";

export interface Usage {
  /** The time of the daemons, with their threads that have ended. */
  readonly cpuSeconds: number;
  /** The same with the time of the agents that they have run. */
  readonly withAgentsSeconds: number;
  readonly residentMb: number;
  /** The part of the resident memory that no file backs. */
  readonly privateMb: number;
  /** Private writable mappings, which `vm.overcommit_memory=2` charges in full. */
  readonly reservedMb: number;
}

/** Returns the resident kB of programs and libraries; of a part that several map, the most that one has. */
function fileKb(maps: readonly string[]): number {
  const parts = new Map<string, number>();
  for (const mapping of maps.flatMap((text) => text.split(/^(?=[\da-f]+-[\da-f]+ )/m))) {
    const [, , offset, , inode, path = ""] = mapping.slice(0, mapping.indexOf("\n")).split(/ +/);
    if (!/^\/(?!dev\/|memfd)/.test(path)) continue;
    const kb = field(mapping, "Rss") - field(mapping, "Anonymous");
    parts.set(`${inode} ${offset}`, Math.max(kb, parts.get(`${inode} ${offset}`) ?? 0));
  }
  return sum([...parts.values()]);
}

function field(text: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s*(\\d+)`, "m").exec(text)?.[1] ?? 0);
}

export function daemonUsage(lab: Lab, host: string, names = DAEMONS): Usage {
  const proc = `/proc/${lab.pidOf(host)}/root/proc`;
  const daemons = namesIn(proc)
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => ({ pid: Number(pid), status: textOf(`${proc}/${pid}/status`) }))
    .filter(({ status }) => new RegExp(`^Name:\t(${names})`).test(status));
  if (daemons.length === 0) throw new Error(`${lab.name}: no daemon runs on ${host}`);
  const pids = daemons.map(({ pid }) => pid);
  const texts = (file: string) => pids.map((pid) => textOf(`${proc}/${pid}/${file}`));
  const own = texts("smaps_rollup").map((t) => field(t, "Pss_Anon") + field(t, "Pss_Shmem"));
  return {
    cpuSeconds: sum(cpuSeconds(pids, proc)),
    withAgentsSeconds: sum(cpuSeconds(pids, proc, true)),
    residentMb: (sum(own) + fileKb(texts("smaps"))) / 1024,
    privateMb: sum(own) / 1024,
    reservedMb: sum(daemons.map(({ status }) => field(status, "VmData"))) / 1024,
  };
}

/** Waits, and returns the mean of the nodes. Processor times are those of one second of the wait. */
export async function idleUsage(lab: Lab, seconds: number, names = DAEMONS): Promise<Usage> {
  const sample = () => {
    const all = lab.hosts.map((host) => daemonUsage(lab, host, names));
    return (name: keyof Usage) => mean(all.map((usage) => usage[name]));
  };
  const from = performance.now();
  const before = sample();
  await Bun.sleep(seconds * 1000);
  // A sample of many hosts takes a while itself.
  const passed = (performance.now() - from) / 1000;
  const after = sample();
  const rate = (name: keyof Usage) => (after(name) - before(name)) / passed;
  return {
    cpuSeconds: rate("cpuSeconds"),
    withAgentsSeconds: rate("withAgentsSeconds"),
    residentMb: after("residentMb"),
    privateMb: after("privateMb"),
    reservedMb: after("reservedMb"),
  };
}
