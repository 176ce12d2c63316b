/** The processor time of the scheduler and of `quorate check`, beside the latest release. */
import { dirname, join } from "node:path";
import { requirePackages } from "../packages.ts";
import { programOf } from "./contenders.ts";
import { generateCib } from "./generate-cib.ts";
import { inDirectory } from "./outage/scratch.ts";
import { measured } from "./process-cost.ts";
import { type Measure, printTable } from "./table.ts";

const NODES = 8;
/** The check finds errors, because no generated clone is promoted, or no service runs. */
const ERRORS_FOUND = 2;

const builds = (tool: string): readonly string[] =>
  [programOf("quorate"), programOf("release")].map((program) => join(dirname(program), tool));

function row(what: string, goal: number, costs: ReturnType<typeof measured>): Measure {
  const [ours, release, original] = costs.map((cost) => cost && 1000 * cost.seconds);
  return { what, unit: "ms", original, release, ours, goal };
}

/** Returns a cluster in which no service runs, because each is colocated with a disk that is banned from the only node. */
function withBannedDisks(services: number): string {
  const each = (text: (at: number) => string): string =>
    Array.from({ length: services }, (_, at) => text(at)).join("\n");
  const agent = 'class="ocf" provider="pacemaker" type="Dummy"';
  const resources = each(
    (at) => `<primitive id="app${at}" ${agent}/><primitive id="disk${at}" ${agent}/>`,
  );
  const constraints = each(
    (at) => `<rsc_colocation id="with${at}" score="INFINITY" rsc="app${at}" with-rsc="disk${at}"/>
      <rsc_location id="ban${at}" score="-INFINITY" rsc="disk${at}" node="node001"/>`,
  );
  return generateCib({ nodes: 1, resources: 0 }, true)
    .replace("<resources>", `<resources>${resources}`)
    .replace("<constraints>", `<constraints>${constraints}`);
}

export async function run(): Promise<void> {
  await requirePackages(["pacemaker-cli-utils"]);
  await inDirectory(async (directory) => {
    const file = join(directory, "cib.xml");
    const rows: Measure[] = [];
    for (const isRunning of [false, true]) {
      await Bun.write(file, generateCib({ nodes: NODES, resources: 200 }, isRunning));
      const programs = [...builds("crm_simulate"), "/usr/sbin/crm_simulate"];
      const costs = measured(programs, ["-x", file, "-Q", "-G", join(directory, "graph.xml")]);
      rows.push(row(`crm_simulate, 200 resources ${isRunning ? "run" : "start"}`, 0.8, costs));
    }
    for (const [what, goal, cib] of [
      ["2,000 resources", 1.2, generateCib({ nodes: NODES, resources: 2000 }, true)],
      ["300 services that lack their disks", 1.2, withBannedDisks(300)],
    ] as const) {
      await Bun.write(file, cib);
      const costs = measured(builds("quorate"), ["check", "--xml-file", file], ERRORS_FOUND);
      rows.push(row(`quorate check, ${what}`, goal, costs));
    }
    printTable(rows);
  });
}
