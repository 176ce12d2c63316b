/** What the daemons of a node cost while a cluster of three with one address does nothing. */
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { LAB, ORIGINALS, requirePackages } from "../packages.ts";
import { holder, online } from "./address.ts";
import { type Contender, columns, openLab } from "./contenders.ts";
import { idleUsage, type Usage } from "./daemons.ts";
import { type Measure, printTable } from "./table.ts";

const SETTLE_MS = 30_000;
const IDLE_S = 60;

/** Returns the mean of the nodes; the processor time is that of an idle second. */
async function measure(stack: Contender): Promise<Usage> {
  const words = ["--form", "nodelist", "--transport", "knet", "--secauth"];
  const lab = openLab(stack, `idle-${stack}`, ...words);
  try {
    const begin = "service corosync start; pgrep pacemakerd || service pacemaker start";
    await Promise.all(lab.hosts.map((host) => lab.must(host, begin)));
    await online(lab);
    await lab.must(
      lab.hosts[0]!,
      `crm configure property stonith-enabled=false
      crm configure primitive vip IPaddr2 params ip=${VIRTUAL_ADDRESS} op monitor interval=10s`,
    );
    await holder(lab);
    await Bun.sleep(SETTLE_MS);
    return await idleUsage(lab, IDLE_S);
  } finally {
    lab.down();
  }
}

export async function run(): Promise<void> {
  await requirePackages([...LAB, ...ORIGINALS]);
  const [original, release, quorate] = await Promise.all([
    measure("original"),
    measure("release"),
    measure("quorate"),
  ]);
  const row = (what: string, name: keyof Usage, unit: Measure["unit"], factor = 1): Measure => ({
    what,
    unit,
    ...columns((who) => ({ original, release, quorate })[who][name] * factor),
  });
  printTable([
    { ...row("processor time in a second", "cpuSeconds", "ms", 1000), goal: 1 },
    row("the same with the agent", "withAgentsSeconds", "ms", 1000),
    { ...row("resident memory", "residentMb", "MB"), goal: 1 },
    row("the part of it that no file backs", "privateMb", "MB"),
    { ...row("reserved memory", "reservedMb", "MB"), limit: 1024 },
  ]);
}
