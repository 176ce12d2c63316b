/**
 * Compares a cluster with Debian's originals: three identical hosts, the same corosync.conf (nodelist, udpu) and the same
 * address. It measures what users and services have to wait for.
 */
import { join } from "node:path";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { Lab, ROOT, until } from "../e2e/hosts.ts";
import { LAB, ORIGINALS, offerPackages } from "../packages.ts";
import { arrival, holder, online } from "./address.ts";
import type { ChangedSection, ChangeResult } from "./change-load.ts";
import { median, printTable } from "./table.ts";

const STANDBY_TURNS = 3;
/** Number of clients on one host that make changes at the same time, and for how long. */
const CLIENTS = 16;
const LOAD_SECONDS = 5;
/** A flood that outlasts a failover. */
const FAILOVER_LOAD_SECONDS = 20;
const CATCH_UP_MS = 30_000;
const seconds = (from: number) => (performance.now() - from) / 1000;

interface Flood {
  readonly perSecond: number;
  /** Seconds from its end until the slowest host has shown the last changes, unless they were erased. */
  readonly lag: number | undefined;
}

interface Figures {
  readonly start: number;
  readonly configurationChanges: Flood;
  readonly statusChanges: Flood;
  readonly standby: number;
  readonly powerCut: number;
  readonly floodedPowerCut: number | undefined;
}

async function flood(
  lab: Lab,
  host: string,
  section: ChangedSection,
  forSeconds: number,
): Promise<ChangeResult> {
  const bun = join(ROOT, "node_modules/.bin/bun");
  const program = join(import.meta.dir, "change-load.ts");
  const words = [shellQuote(bun), shellQuote(program), section, CLIENTS, forSeconds];
  return JSON.parse(await lab.must(host, words.join(" ")));
}

/**
 * Returns the acknowledged changes per second for the clients of one host, in the second of two rounds: daemons run for months, and
 * ours compile their code while they work. Afterwards it checks that every host has the last
 * change of each client.
 */
async function changesPerSecond(lab: Lab, section: ChangedSection): Promise<Flood> {
  await flood(lab, lab.hosts[0]!, section, LOAD_SECONDS);
  const result = await flood(lab, lab.hosts[0]!, section, LOAD_SECONDS);
  // A change is acknowledged before the slowest host has applied it.
  const from = performance.now();
  let isErased = false;
  const caughtUp = lab.hosts.map(async (host) => {
    await until(
      `${lab.name}: ${host} has the last changes of ${section}`,
      CATCH_UP_MS,
      async () => {
        const text = await lab.must(host, `cibadmin -Q -l -o ${section}`);
        const hasAll = Object.entries(result.last).every(([name, value]) => {
          const kept = new RegExp(`<nvpair [^>]*name="${name}"[^>]*value="(\\d+)"`).exec(text)?.[1];
          // Pacemaker sometimes erases a node's attributes some time after it has joined. That is no reason to measure nothing.
          const isGone = kept === undefined && lab.name === "bench-original";
          isErased ||= isGone;
          return kept === value || isGone;
        });
        return hasAll || undefined;
      },
    );
  });
  await Promise.all(caughtUp);
  return { perSecond: result.perSecond, lag: isErased ? undefined : seconds(from) };
}

/**
 * Returns the seconds from a power cut of the address's host until another has it.
 * @param begin starts the cluster on that host again
 */
async function powerCutTime(lab: Lab, begin: string, isFlooded: boolean): Promise<number> {
  const lost = await holder(lab);
  const writer = lab.hosts.find((host) => host !== lost)!;
  const load = isFlooded
    ? Promise.allSettled([flood(lab, writer, "status", FAILOVER_LOAD_SECONDS)])
    : [];
  await Bun.sleep(2000);
  const from = performance.now();
  lab.verb("kill", lost);
  await holder(lab, (host) => host !== lost);
  const taken = seconds(from);
  const [outcome] = await load;
  if (outcome?.status === "rejected") throw outcome.reason;
  lab.verb("start", lost);
  await lab.must(lost, begin);
  await online(lab);
  return taken;
}

/** Returns the median time in seconds from the command that puts the holder into standby until its address is on another host. */
async function standbyTime(lab: Lab): Promise<number> {
  const runs: number[] = [];
  for (let turn = 0; turn < STANDBY_TURNS; turn++) {
    const was = await holder(lab);
    const others = lab.hosts.filter((host) => host !== was);
    const arrived = Promise.any(others.map((host) => arrival(lab, host)));
    await Bun.sleep(500);
    const from = await lab.must(was, `echo $EPOCHREALTIME; crm_standby -N ${was} -v on >&2`);
    runs.push((await arrived) - Number(from));
    await lab.must(was, `crm_standby -N ${was} -D`);
    await Bun.sleep(3000);
  }
  return median(runs);
}

async function measure(stack: "quorate" | "original"): Promise<Figures> {
  const words = ["--stack", stack, "--transport", "udpu", "--bind", ROOT];
  const lab = Lab.open(`bench-${stack}`, ...words);
  try {
    const from = performance.now();
    const begin =
      stack === "original"
        ? "service corosync start && service pacemaker start"
        : "service corosync start";
    await Promise.all(lab.hosts.map((host) => lab.must(host, begin)));
    await online(lab);
    const start = seconds(from);
    const first = lab.hosts[0]!;
    // The original does not give the lost host time to stop its resources, so ours must not do so here, either.
    const rest = stack === "quorate" ? " takeover-delay=0" : "";
    await lab.must(first, `crm configure property stonith-enabled=false${rest}`);
    await lab.must(
      first,
      `crm configure primitive vip ocf:heartbeat:IPaddr2 params ip=${VIRTUAL_ADDRESS} op monitor interval=10s`,
    );
    await holder(lab);
    const standby = await standbyTime(lab);
    const powerCut = await powerCutTime(lab, begin, false);
    const configurationChanges = await changesPerSecond(lab, "crm_config");
    const statusChanges = await changesPerSecond(lab, "status");
    return {
      start,
      configurationChanges,
      statusChanges,
      standby,
      powerCut,
      floodedPowerCut: stack === "quorate" ? await powerCutTime(lab, begin, true) : undefined,
    };
  } finally {
    lab.down();
  }
}

export async function run(): Promise<void> {
  await offerPackages([...LAB, ...ORIGINALS]);
  const original = Bun.which("pacemakerd") === null ? undefined : await measure("original");
  const ours = await measure("quorate");
  printTable([
    {
      what: "first start of three nodes, all online",
      unit: "s",
      original: original?.start,
      ours: ours.start,
      limit: 5,
    },
    {
      what: `configuration changes, ${CLIENTS} clients of one host`,
      unit: "/s",
      original: original?.configurationChanges.perSecond,
      ours: ours.configurationChanges.perSecond,
      atLeast: 1,
    },
    {
      what: `status changes, ${CLIENTS} clients of one host`,
      unit: "/s",
      original: original?.statusChanges.perSecond,
      ours: ours.statusChanges.perSecond,
      floor: 1000,
    },
    {
      what: "after these status changes, the slowest host has caught up",
      unit: "s",
      original: original?.statusChanges.lag,
      ours: ours.statusChanges.lag,
      limit: 0.3,
    },
    {
      what: "standby, address on the next host",
      unit: "s",
      original: original?.standby,
      ours: ours.standby,
      goal: 0.5,
    },
    {
      what: "kill -9 of a host, address on another",
      unit: "s",
      original: original?.powerCut,
      ours: ours.powerCut,
      goal: 1,
    },
    {
      what: "the same during a flood of status changes, compared with none",
      unit: "times",
      original: undefined,
      ours: ours.floodedPowerCut && ours.floodedPowerCut / ours.powerCut,
      limit: 1.2,
    },
  ]);
}
