/** Each fix of a second copy, taken back. `bun test/sim/small/mutants.ts NAME` prints the cases that fail, up to the expected one. */
import { type Edit, plant } from "../mutant.ts";

export interface TakenBack extends Edit {
  readonly name: string;
  readonly also?: Edit;
  /** The start to search from. The patterns for its events only save time. */
  readonly where: readonly [start: string, first: RegExp, later?: RegExp];
  /** For a fault that only shows with the defaults of corosync. */
  readonly timers?: "old";
  readonly violation: RegExp;
}

const edit = (file: string, from: string, to: string): Edit => ({
  file: `pacemaker/manager/${file}.ts`,
  from,
  to,
});

const NO_SURPLUS_STOP = edit(
  "decisions/controller/second-copies",
  "if (!context.options.takesOverUnfenced) return undefined;",
  "return undefined;",
);

export const TAKEN_BACK: readonly TakenBack[] = [
  {
    name: "a renamed resource waits for the stop of the old one",
    ...edit(
      "decisions/doubts/doubts",
      "this.replacements.waitingIn(graph)",
      "{ starts: [], probes: new Set() }",
    ),
    where: ["fenced", /^refresh/, /^rename/],
    violation: /the database is on/,
  },
  {
    name: "a renamed resource inherits the claim of a lost node",
    ...edit("decisions/doubts/replacements", "if (claimed.length === 0) return [];", "return [];"),
    where: ["unmanaged-holder-cut-off-in-refresh", /^rename/, /^manage$/],
    violation: /the database is on/,
  },
  {
    name: "claims outlast the managers that have seen them",
    ...edit(
      "replication/claims/claims",
      "statements.flatMap(([, { claims }]) => claims ?? [])",
      "[]",
    ),
    also: edit(
      "replication/claims/claims-file",
      "if (this.isReplaced) context.effect",
      "if (false) context.effect",
    ),
    where: ["unmanaged-holder-cut-off", /^manager6/, /^manager8/],
    violation: /the database is on/,
  },
  {
    name: "the target of a migration stays in doubt",
    ...edit("decisions/doubts/migrations", 'isProofWeak: end === "presumed"', "isProofWeak: false"),
    where: ["migration-from-hanging-source", /^cut7/],
    violation: /the machine stays on/,
  },
  {
    name: "a start waits for the lost target of a migration",
    ...edit("decisions/doubts/doubts", ", ...this.migrations.onLostTargets", ""),
    where: ["migration-under-way", /^manager8/, /^cut8@/],
    timers: "old",
    violation: /the machine is on/,
  },
  {
    name: "the target of a migration remembers it",
    ...edit("replication/claims/claims", "(own.arrivals ?? [])", "[]"),
    where: ["migration-under-way", /^cut8/, /^manager8@/],
    violation: /the machine stays on/,
  },
  {
    name: "a surplus copy that is only claimed stops at once",
    ...edit("decisions/doubts/doubts", "return isSingle &&", "return false &&"),
    where: ["slow-start-in-split", /^repair/, /^manager7@/],
    violation: /the address stays on/,
  },
  {
    name: "so does a copy of a machine that migrates between other nodes",
    ...edit("decisions/doubts/doubts", "this.migrations.isOpenAt(resource, uname)", "true"),
    where: ["migration-under-way", /^refresh/, /^longpause7@/],
    violation: /the machine stays on/,
  },
  {
    name: "a stop of the cluster waits for what a dead manager has left",
    file: "corosync/supervisor.ts",
    from: "if (this.manager.needsStop()) {",
    to: "if (false) {",
    where: ["readme", /^stop7/, /^manager7@/],
    violation: /the (address|unit) stays on/,
  },
  {
    name: "what a node in maintenance has left running starts nowhere else",
    ...edit(
      "replication/claims/kept",
      "!isLeftAlone(settings, id);",
      '!isLeftAlone(settings, id, "server7");',
    ),
    also: edit(
      "decisions/doubts/out-of-reach",
      "settings.primitive(one)?.managed !== false",
      "!settings.isUnmanaged(one, uname)",
    ),
    where: ["ordered", /^maintenance7/, /^stop7$/],
    violation: /the database is on/,
  },
  {
    name: "a ring of one does not interrupt the stops",
    ...edit("replication/isolation", "event.members.length === 1", "false"),
    where: ["replicated", /^cut6to7/, /^$/],
    timers: "old",
    violation: /the address is on/,
  },
  {
    name: "a restarted manager without quorum does not wait for a ring",
    ...edit("replication/isolation", " && !isHurried", ""),
    where: ["replicated", /^manager7/, /^cut6to7@/],
    violation: /the primary stays on/,
  },
  {
    name: "the hook is repeated",
    ...edit(
      "node/executor/hook-repeats",
      "const { name, at, standings } = round;",
      'return ""; const { name, at, standings } = round;',
    ),
    where: ["pair", /^cut7$/, /^off/],
    violation: /the provider routes/,
  },
  {
    name: "the hook is repeated while a node is missing",
    ...edit(
      "node/executor/hook-repeats",
      "const minutes = (now - at) / MINUTE_MS;",
      'return ""; const minutes = 0;',
    ),
    where: ["pair", /^cut7$/, /^off/],
    violation: /the provider routes/,
  },
  {
    name: "the default delay covers a link that fails",
    ...edit("../status/takeover-delay", "?? otherSideMs(timers)", "?? timers.tokenMs"),
    where: ["default-timers", /^cut7and8/],
    timers: "old",
    violation: /the database is on/,
  },
  {
    name: "the delay covers a chain of addresses",
    ...edit(
      "../status/takeover-delay",
      "Math.max(grouped, longestChain(status, names))",
      "grouped",
    ),
    where: ["chained-addresses", /^cut7$/],
    violation: /the address ip\d is on/,
  },
  {
    name: "a surplus copy stops at once after a pause",
    ...NO_SURPLUS_STOP,
    where: ["slow-start", /^longpause7/],
    violation: /the address stays on/,
  },
  {
    name: "a surplus copy stops at once after a split",
    ...NO_SURPLUS_STOP,
    where: ["slow-start-in-split", /^repair/],
    violation: /the address stays on/,
  },
  {
    name: "a manager outlasts the stops of its units",
    ...edit("node/executor/slow-stops", "this.overdue.length > 0 ? then : undefined", "undefined"),
    also: edit(
      "node/executor/executor",
      "port.run({ ...run, isHurried: true }, end, marked)",
      "[port.run(run, end, marked), this.slowStops.queued(job)]",
    ),
    where: ["draining", /^stop7/],
    violation: /the unit stays on/,
  },
  {
    name: "an order waits for the real end of a stop",
    ...edit(
      "decisions/controller/stopping-units",
      "if (units.length === 0) return false;",
      "return false;",
    ),
    where: ["draining-after-database", /^standby7/],
    violation: /under the unit/,
  },
  {
    name: "the units of a service keep their order",
    ...edit("node/executor/slow-stops", "this.overdue.filter(needsIt)", "[]"),
    where: ["draining-after-unit", /^standby7/],
    violation: /under the unit/,
  },
  {
    name: "a stop on purpose is not done before its end",
    ...edit("values/settings", "isStoppedOnPurpose(this.configured.status, primitive)", "false"),
    also: edit(
      "../status/holds",
      "for (const { name, ...end } of stopping)",
      "for (const name of [])",
    ),
    where: ["draining", /^disable/],
    violation: /shows the stop as done/,
  },
  {
    name: "a lack of quorum stops only what needs it",
    ...edit(
      "decisions/controller/stop-plan",
      'if (leaf.requires === "nothing") return undefined;',
      'if (leaf.requires === "nothing" && !leaf.name.endsWith("-service")) return undefined;',
    ),
    where: ["alone-with-slow-plans", /^refresh/],
    violation: /needlessly/,
  },
  {
    name: "the stop of a restart ends with its author",
    ...edit("wiring/replica", "this.abandonedStops.consider();", ""),
    where: ["fenced", /^restart/, /^off7/],
    violation: /the database is not recovered/,
  },
  {
    name: "the forecast counts the vote of a quorum device only where it is given",
    file: "diagnosis/forecast/votes.ts",
    from: "!withoutDevice.includes(name)",
    to: "true",
    where: ["device", /^cutdevice/, /^off7/],
    violation: /a wrong forecast/,
  },
  {
    name: "a start without quorum waits for that of an earlier plan",
    ...edit(
      "decisions/controller/transition",
      "(isUrgent && waitsForEarlierStart(",
      "(false && waitsForEarlierStart(",
    ),
    where: ["alone-in-slow-start", /^standby6/],
    violation: /is sent again|overlaps with the start/,
  },
  {
    name: "a lost node does not keep what an unmanaged resource is ordered after",
    file: "pacemaker/status/dependencies.ts",
    from: "const waits = nearBlocked.has(dependent)",
    to: "const waits = true",
    where: ["ordered", /^unmanage-app/, /^cut7$/],
    violation: /the database is not recovered/,
  },
  {
    name: "a resource is probed when it is managed again",
    ...edit("decisions/doubts/doubts", "...unconfirmed,", ""),
    where: ["fenced", /^maintenance$/, /^byhand$/],
    violation: /the database is on server7 and server8/,
  },
  {
    name: "a node that leaves in maintenance is probed first",
    ...edit("decisions/doubts/unmanaged", " || asksToShutDown(this.context.doc, node.id)", ""),
    where: ["moved-by-hand-in-maintenance", /^stop8/, /^manage$/],
    violation: /the database is on server7 and server8/,
  },
  {
    name: "a lost node is judged by the changes that it has confirmed",
    ...edit("wiring/replica", "this.earlier.of(nodeId)", "[]"),
    where: ["readme-in-maintenance7", /^cut7$/, /^manage@/],
    violation: /the address is on/,
  },
  {
    name: "a clean-up ends no claim before its node has heard of it",
    ...edit(
      "decisions/doubts/doubts",
      "else if (isGivenUp) this.claims.end(node, id)",
      "else if (ends) this.claims.end(node, id)",
    ),
    where: ["blocked-by-failed-stop", /^cut7$/, /^refresh/],
    violation: /the database (is|stays) on/,
  },
];

async function hunt({ where, timers, violation }: TakenBack): Promise<void> {
  // The clusters read it when they are loaded.
  if (timers !== undefined) process.env["TIMERS"] = timers;
  const { JUDGES } = await import("./judges/all.ts");
  const { search } = await import("./search.ts");
  const { startNamed } = await import("./starts.ts");
  const [start, first, later] = where;
  const outcomes = search([startNamed(start)], { judges: JUDGES }, { depth: 2, first, later });
  for await (const { words, failure } of outcomes) {
    if (failure === undefined) continue;
    console.log(`${start}, ${words.join(" ")}: ${failure}`);
    if (violation.test(failure)) return;
  }
}

if (import.meta.main) {
  const wanted = TAKEN_BACK.find(({ name }) => name === process.argv[2]);
  plant(wanted);
  await hunt(wanted);
}
