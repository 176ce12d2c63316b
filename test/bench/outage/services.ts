/** What the services of `quorate service` cost a pair of nodes. Each has an address and a check. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../e2e/hosts.ts";
import { joinLine } from "../../long/changing-hosts.ts";
import { type Contender, columns, openLab } from "../contenders.ts";
import { idleUsage, type Usage } from "../daemons.ts";
import type { Measure } from "../table.ts";
import { installService, PORT } from "./client.ts";
import { tenfold } from "./load.ts";
import type { Options } from "./options.ts";
import { allEnded, inDirectory } from "./scratch.ts";

const FIRST = "server6";
const SETTLE_MS = 20_000;
const IDLE_S = 40;
const APPLY_LIMIT_S = 300;
/** The exit code of `timeout`. */
const TIMED_OUT = 124;

const nameOf = (at: number): string => `site${at}`;
const addressOf = (at: number): string => `172.25.12.${100 + at}`;
const addLine = (at: number): string =>
  `quorate service add ${nameOf(at)} --address ${addressOf(at)} --check http://127.0.0.1:${PORT}/ --stateless --accept-split`;

function withPair<T>(who: Contender, work: (lab: Lab) => Promise<T>): Promise<T> {
  return inDirectory(async (directory) => {
    const { program, words } = installService(directory);
    writeFileSync(join(directory, "status"), "200");
    const lab = openLab(who, `pair-${who}${process.pid}`, "2", "--bare", "--bind", directory);
    try {
      for (const host of lab.hosts)
        await lab.must(host, `setsid -f ${program} ${words} ${directory}/status > /dev/null 2>&1`);
      await lab.must(FIRST, "quorate init --name web");
      await lab.must("server7", await joinLine(lab, FIRST));
      return await work(lab);
    } finally {
      lab.down();
    }
  });
}

function idleServices(who: Contender, count: number): Promise<Usage> {
  return withPair(who, async (lab) => {
    for (let at = 0; at < count; at++) await lab.must(FIRST, addLine(at));
    await Bun.sleep(SETTLE_MS);
    return await idleUsage(lab, IDLE_S);
  });
}

export async function services({ stacks }: Options): Promise<readonly Measure[]> {
  const builds: readonly Contender[] = stacks.filter((who) => who !== "original");
  const rows: Measure[] = [];
  for (const { count, goal } of [
    { count: 1, goal: 0.6 },
    { count: 10, goal: 0.25 },
  ]) {
    const usages = await allEnded(builds.map((who) => idleServices(who, count)));
    const of = (figure: (usage: Usage) => number) =>
      columns((who) => usages.map(figure)[builds.indexOf(who)]);
    const what = `idle services: ${count}; processor time of daemons and agents in a second`;
    rows.push(
      { what, unit: "ms", ...of((usage) => 1000 * usage.withAgentsSeconds), goal },
      { what: "memory that no file backs", unit: "MB", ...of((usage) => usage.privateMb) },
    );
  }
  return rows;
}

/** Returns the seconds for adding copies of one service; Infinity if that does not end in time. */
function applySeconds(who: Contender, count: number): Promise<number> {
  return withPair(who, async (lab) => {
    // The hosts of a lab all see the load of this machine, and would hold their actions back.
    await lab.must(FIRST, "crm_attribute --name load-threshold --update 10000%");
    await lab.must(FIRST, addLine(0));
    const exported = await lab.must(FIRST, "quorate export");
    const model = exported
      .split(/^(?=\S)/m)
      .filter((text) => text.includes(nameOf(0)))
      .join("");
    const copies = Array.from({ length: count }, (_, at) =>
      model.replaceAll(nameOf(0), nameOf(at + 1)).replaceAll(addressOf(0), addressOf(at + 1)),
    );
    await lab.sh(FIRST, "cat > all.crm", [exported, ...copies].join("\n"));
    const from = performance.now();
    const line = `timeout ${APPLY_LIMIT_S} quorate apply all.crm --yes --wait`;
    const { exit, text } = await lab.sh(FIRST, line, undefined, 2000 * APPLY_LIMIT_S);
    if (exit === TIMED_OUT) return Infinity;
    if (exit !== 0) throw new Error(`${lab.name}: ${line}\n${text.slice(-2000)}`);
    return (performance.now() - from) / 1000;
  });
}

export function apply({ stacks }: Options): Promise<readonly Measure[]> {
  return tenfold(stacks, 10, `services: apply --wait, given ${APPLY_LIMIT_S} s`, applySeconds);
}
