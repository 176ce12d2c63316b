/** The steps of lib/pacemaker/manager/BEHAVIOUR.md "Stopping without the scheduler", and what each waits for. */

import { expect, test } from "bun:test";
import { StopPlan } from "../../../../../../lib/pacemaker/manager/decisions/controller/stop-plan.ts";
import { Stopping } from "../../../../../../lib/pacemaker/manager/decisions/controller/stopping.ts";
import { EarlierCibs } from "../../../../../../lib/pacemaker/manager/replication/earlier-cibs.ts";
import { DB, FENCING, node } from "../../member.ts";
import { Peer } from "../../node/fencer/fencers.ts";

/** Returns the actions on a and b; "<" separates those that have to wait. */
function stages({ context }: Peer, mode = "must-stop", doubts = []): string {
  const depths = new Map<number, number>();
  const all: string[][] = [];
  for (const { actions, inputs } of new StopPlan(context, doubts, [..."ab"].map(node), mode)
    .synapses) {
    const [{ id, operation, primitive, node: where, router }] = actions;
    const depth = Math.max(0, ...inputs.map((one) => depths.get(one.id)));
    depths.set(id, where ? depth + 1 : depth);
    if (where)
      all[depth] = [
        ...(all[depth] ?? []),
        `${operation} ${primitive?.id ?? ""}@${where.name}${router ? ` via ${router}` : ""}`,
      ];
  }
  return all.map((stage) => stage.join(", ")).join(" < ");
}

const PROMOTABLE = "; clone dbs db meta promotable=true";
const DEMOTES = `${PROMOTABLE}; set no-quorum-policy=demote`;
const BOTH = "demote db@a < stop db@a";

test.each([
  [`${PROMOTABLE}; run db b`, "promote=pending", "must-stop", `${BOTH}, stop db@b`],
  [PROMOTABLE, "demote=pending", "must-stop", BOTH],
  [PROMOTABLE, "monitor=9", "must-stop", BOTH],
  [PROMOTABLE, "monitor=191", "must-stop", BOTH],
  [PROMOTABLE, "stop=pending", "must-stop", "stop db@a"],
  [PROMOTABLE, "demote=0", "must-stop", "stop db@a"],
  [DEMOTES, "demote=0", "must-stop", ""],
  [DEMOTES, "", "must-stop", "stop db@a"],
  [DEMOTES, "promote=0", "alone", BOTH],
  ["; set no-quorum-policy=demote", "promote=0", "must-stop", "stop db@a"],
  ["meta requires=nothing", "start=1", "alone", "stop db@a"],
  ["", "stop=1", "normal", "do_shutdown @b"],
  ["", "start=0", "normal", "stop db@a < do_shutdown @a, do_shutdown @b"],
  ["; removed x lsb:x a; removed y lsb:y b", "stop=0", "alone", "stop y@b < stop x@a"],
])("db %p after %p, in the mode %s: %p", (lines, history, mode, expected) => {
  expect(stages(new Peer(`${DB} ${lines}`).history("a", history), mode)).toBe(expected);
});

test.each([
  ["a", "start=0", "must-stop", "stop db@r via a < stop r@a"],
  ["c", "start=0", "must-stop", ""],
  ["a", "stop=1", "normal", "stop r@a < do_shutdown @b"],
])("a remote node on %s has %s, in the mode %s: %p", (host, history, mode, expected) => {
  const member = new Peer(`${DB}; primitive r ocf:pacemaker:remote; run r ${host}`);
  expect(stages(member.remote("r", host).history("r", history), mode)).toBe(expected);
});

test.each([
  [DB, undefined, "stop db@a"],
  [DB, "stop=0", ""],
  ["", "", ""],
])("a doubt on a, with %p and the history %p: %p", (lines, history, expected) => {
  expect(
    stages(new Peer(lines).history("a", history), "alone", [{ node: node("a"), resource: "db" }]),
  ).toBe(expected);
});

test("a stop has the parameters of its node, its timeout and its instance", () => {
  const { context } = new Peer(
    `${DB} params rule #uname eq b state=/b op stop timeout=7s; clone dbs db meta globally-unique=true; run db:1 b`,
  );
  const [stop] = new StopPlan(context, [], [node("b")], "alone").synapses[0].actions;
  expect(stop).toMatchObject({
    operationKey: "db:1_stop_0",
    primitive: { id: "db:1", standard: "ocf", provider: "pacemaker", agent: "Dummy" },
  });
  expect(Object.fromEntries(stop.attributes)).toMatchObject({
    state: "/b",
    CRM_meta_timeout: "7000",
    CRM_meta_clone: "1",
    CRM_meta_on_node: "b",
    CRM_meta_globally_unique: "true",
  });
});

test("a node that stops by itself hurries in spite of fencing, and gives up after eight plans", () => {
  const { context, membership, standings } = new Peer(`${FENCING}; run F a`).meet("a");
  const stopping = new Stopping(
    context,
    membership,
    standings,
    new EarlierCibs(context, membership),
  );
  stopping.setAlone(true);
  expect(stopping.patience(false)).toBe(500);
  expect(Array.from({ length: 9 }, () => stopping.stops([]).length).indexOf(0)).toBe(8);
  stopping.setAlone(false);
  expect(stopping.mode).toBe("normal");
});

test.each([
  [false, false, false],
  [true, false, true],
  [false, true, true],
])(
  "a manager that never had quorum, after another (%p) or a find (%p), hurries its probes: %p",
  (hasPredecessor, mayRunTwice, expected) => {
    const { context, membership, standings } = new Peer("", { hasPredecessor }).meet("a", {
      quorate: false,
    });
    expect(
      Object.assign(
        new Stopping(context, membership, standings, new EarlierCibs(context, membership)),
        { mayRunTwice },
      ).isProbingUrgent,
    ).toBe(expected);
  },
);
