/**
 * Times the commands of the guide with 3 and with 100 services, beside the latest release: `npm run bench guide -- [small] [large]`.
 * Both clusters run at the same time and take turns, as the machine's speed changes from minute to minute.
 */
import { messageOf } from "../../lib/base/error.ts";
import { serviceStatements } from "../../lib/features/service/resources.ts";
import type { Lab } from "../e2e/hosts.ts";
import { LAB, offerPackages } from "../packages.ts";
import { online } from "./address.ts";
import { openLab } from "./contenders.ts";
import { type Measure, median, printTable } from "./table.ts";

export const PARTS = { small: 3, large: 100 } as const;

const LIMIT_MS = 600_000;
/** No figure may be a fifth worse than the release's. */
const GOAL = 1.2;

interface Command {
  readonly text: string;
  /** Takes its change back. */
  readonly undo?: string;
  readonly rounds?: number;
  /** It reports findings with its exit code. */
  readonly mayFail?: boolean;
}

const CLEAR = "crm resource clear s0";
const EXTRA = "--address 172.25.12.220";

const READING: readonly Command[] = [
  ...[
    "crm status",
    "crm_mon -1A",
    "crm configure show",
    "crm configure save /tmp/backup.crm",
    "crm ra info IPaddr2",
    "crm ra list stonith",
    "crm corosync link show",
    "crm_verify -L -V",
    "crm_simulate -L -S --node-fail server8",
    "corosync-quorumtool -s",
    "stonith_admin --list server7",
    "quorate service list",
    "quorate explain s0",
    "quorate explain s0 server8",
    "quorate export",
    "quorate history --since 1h",
    "quorate history --kind configuration",
    "quorate failover",
    "quorate protocol",
    `quorate service set s0 --add ${EXTRA} --dry-run`,
  ].map((text) => ({ text })),
  { text: "quorate status", mayFail: true },
  { text: "quorate check", mayFail: true },
  { text: "quorate check standby", mayFail: true },
  { text: "crm_report --from 1h /tmp/report", undo: "rm -rf /tmp/report*", rounds: 1 },
];

const CHANGING: readonly Command[] = [
  { text: "crm configure primitive extra Dummy", undo: "crm -F configure delete extra" },
  { text: "crm configure location home s0 100: server7", undo: "crm configure delete home" },
  { text: "crm resource meta s0 set priority 5", undo: "crm resource meta s0 delete priority" },
  { text: "crm resource stop s0", undo: "crm resource start s0" },
  { text: "crm resource ban s0 server7", undo: CLEAR },
  { text: "crm resource restart s0" },
  { text: "crm resource cleanup s0" },
  { text: "crm maintenance on", undo: "crm maintenance off", rounds: 1 },
  { text: "crm node standby server8", undo: "crm node online server8", rounds: 1 },
  { text: `quorate service add extra ${EXTRA} --stateless`, undo: "quorate service remove extra" },
  {
    text: `quorate service set s0 --add ${EXTRA}`,
    undo: `quorate service set s0 --remove ${EXTRA}`,
  },
  { text: "quorate service stop s0", undo: "quorate service start s0" },
  { text: "quorate service restart s0" },
  { text: "quorate service move s0" },
  { text: "quorate service test s0", rounds: 1 },
  { text: "quorate apply --yes /tmp/backup.crm" },
  { text: "quorate rekey", rounds: 1 },
  { text: "quorate failover 30s", rounds: 1 },
  { text: "quorate maintain -- true", rounds: 1 },
];

function configuration(count: number): string {
  const statements = Array.from({ length: count }, (_, at) =>
    serviceStatements({
      name: `s${at}`,
      addresses: [{ ip: `172.25.12.${100 + at}` }],
      units: [],
      checks: [],
      isStateless: true,
    }),
  );
  const device = "primitive power stonith:fence_lab op monitor interval=60s";
  return [device, ...statements.flat().map(({ text }) => text), ""].join("\n");
}

async function prepare(lab: Lab, count: number): Promise<void> {
  await online(lab);
  const first = lab.hosts[0]!;
  const load = await lab.sh(
    first,
    "crm -F configure load update -",
    configuration(count),
    LIMIT_MS,
  );
  if (load.exit !== 0) throw new Error(load.text);
  await lab.must(first, "crm_resource --wait", LIMIT_MS);
}

/** Returns the seconds by the host's own clock, so that the time to enter the host does not count. */
async function once(lab: Lab, { text, undo, mayFail }: Command): Promise<number> {
  const run = `${text} > /dev/null ${mayFail ? "" : "|| exit"}`;
  const wait = undo === undefined ? "" : `crm_resource --wait && ${undo} > /dev/null &&`;
  const line = `from=$EPOCHREALTIME; ${run}; echo $from $EPOCHREALTIME; ${wait} crm_resource --wait`;
  const [from, to] = (await lab.must(lab.hosts[0]!, line, LIMIT_MS)).split(/\s/).map(Number);
  return to! - from!;
}

async function compare(release: Lab, ours: Lab, command: Command): Promise<Measure> {
  const [before, now]: [number[], number[]] = [[], []];
  for (let round = 0; round < (command.rounds ?? 3); round++) {
    before.push(await once(release, command));
    now.push(await once(ours, command));
  }
  return {
    what: command.text,
    unit: "s",
    original: undefined,
    release: median(before),
    ours: median(now),
    goal: GOAL,
  };
}

async function measure(count: number): Promise<void> {
  const words = ["3", "--form", "nodelist", "--transport", "knet", "--secauth", "--autostart"];
  const labs: Lab[] = [];
  const rows: Measure[] = [];
  try {
    for (const who of ["release", "quorate"] as const)
      labs.push(openLab(who, `guide-${who}${process.pid}`, ...words));
    for (const lab of labs) await prepare(lab, count);
    for (const command of [...READING, ...CHANGING]) {
      // A command that fails must not cost the figures of the others.
      await compare(labs[0]!, labs[1]!, command).then(
        (row) => {
          console.error(`${row.what}: ${row.ours?.toFixed(2)} s`);
          rows.push(row);
        },
        (error) => console.error(messageOf(error)),
      );
    }
  } finally {
    for (const lab of labs) lab.down();
    console.log(`${count} services`);
    printTable(rows);
  }
}

export async function run(words: readonly string[]): Promise<void> {
  const unknown = words.find((word) => !Object.hasOwn(PARTS, word));
  if (unknown !== undefined) {
    console.error(`bench: guide has no part ${unknown}; it has ${Object.keys(PARTS).join(", ")}`);
    process.exit(64);
  }
  await offerPackages(LAB);
  for (const [name, count] of Object.entries(PARTS))
    if (words.length === 0 || words.includes(name)) await measure(count);
}
