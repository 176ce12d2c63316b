/**
 * What the controller carries out of a plan (lib/pacemaker/manager/BEHAVIOUR.md "What the scheduler gets",
 * "Holds"), and what without one ("Stopping without the scheduler").
 */

import { describe, expect, test } from "bun:test";
import {
  type SchedulingFacts,
  schedulerInput,
} from "../../../../../../lib/pacemaker/manager/decisions/controller/input.ts";
import {
  Permit,
  withSafeSequence,
} from "../../../../../../lib/pacemaker/manager/decisions/controller/permitted.ts";
import { Stopping } from "../../../../../../lib/pacemaker/manager/decisions/controller/stopping.ts";
import { EarlierCibs } from "../../../../../../lib/pacemaker/manager/replication/earlier-cibs.ts";
import type {
  GraphAction,
  Synapse,
  TransitionGraph,
} from "../../../../../../lib/pacemaker/scheduler/graph/model.ts";
import { schedule } from "../../../../../../lib/pacemaker/scheduler/schedule.ts";
import { NOW } from "../../../scheduler/support.ts";
import { DB, FENCING, Member, node, STATELESS } from "../../member.ts";

const APP = "primitive app ocf:pacemaker:Dummy";
const FENCED = `${FENCING}; run F a; location f F inf: a`;
const whole = (lines: string) =>
  new Member(`${DB}; defaults resource-stickiness=1; ${lines}`).meet("abc");

function planOf(
  { context, standings }: Member,
  more: Partial<SchedulingFacts> = {},
): TransitionGraph {
  const facts = {
    settings: context.settings,
    controllerId: "a",
    quorate: true,
    hasWatchdog: false,
  };
  const { all, deferred } = standings;
  return schedule(
    schedulerInput(context.doc, { ...facts, standings: all, deferred, ...more }).cib,
    NOW,
  ).graph;
}

const nameOf = ({ operation, primitive, node }: GraphAction) =>
  `${operation} ${primitive?.id ?? ""}@${node.name}`;
const namesIn = (synapses: readonly Synapse[]) =>
  synapses
    .flatMap(({ actions }) => actions)
    .filter(({ kind }) => kind !== "pseudo_event")
    .map(nameOf);
const text = ({ synapses }: TransitionGraph) => namesIn(synapses).sort().join(", ");

const LOST = "run db c; state c unclean";
const IP = `${FENCED}; run db a; ${STATELESS}; run ip c; state c unclean`;
const SUICIDE = `${FENCED}; run db a; state b offline; state c offline; set no-quorum-policy=suicide`;

test.each([
  [LOST, {}, "start db@a"],
  [`${LOST}; ${APP}; run app b`, { isFrozen: true }, ""],
  [`${LOST}; set no-quorum-policy=ignore`, { isFrozen: true }, ""],
  [IP, { awaitsTakeover: true }, "stonith @c"],
  [IP, {}, "start ip@b, stonith @c"],
  ["run db a", { quorate: false }, "stop db@a"],
  ["run db a; set no-quorum-policy=freeze", { quorate: false, mode: "alone" }, "stop db@a"],
  [SUICIDE, { quorate: false }, "stop F@a, stop db@a"],
  [SUICIDE, { quorate: false, mayFenceItself: true }, "stonith @a"],
  [
    `${FENCED}; location l db 5: c; location m db 1: b`,
    { beingFenced: [node("c")] },
    "start db@b, stonith @c",
  ],
])("%s, with %j: %p", (lines, facts, expected) => {
  expect(text(planOf(whole(lines), facts))).toBe(expected);
});

test.each([
  ["", {}, ""],
  ["", { quorate: false, mode: "must-stop" }, "stop db@b"],
  ["state b shutdown", {}, "do_shutdown @b, stop db@b"],
])(
  "what may run on c, without a manager, stops on b only if it must, with %p %j: %p",
  (lines, facts, expected) => {
    const member = whole(`run db b; run db c; state c pending; ${lines}`).meet("ab", {
      ring: "abc",
    });
    expect(text(planOf(member.wait(20_000), facts))).toBe(expected);
  },
);

describe("the part that holds permit", () => {
  const MOVE = "run db a; state a standby";
  const NEW = `${MOVE}; state c offline; ${APP}; unprobed app`;
  const PROBES = "monitor app@a, monitor app@b";

  test.each([
    [MOVE, "nothing", false, "start db@b, stop db@a"],
    [MOVE, "starts", false, "stop db@a"],
    [
      "clone dbs db meta promotable=true clone-max=1; run db a; transient a master-db=5",
      "starts",
      false,
      "",
    ],
    [`run db a; ${APP} op monitor interval=10s`, "starts", false, ""],
    [MOVE, "all-but-probes", false, ""],
    [NEW, "all-but-probes", false, PROBES],
    [NEW, "nothing", false, PROBES],
    [`${FENCED}; ${LOST}; ${APP}`, "all-but-fencing", true, "stonith @c"],
    [`${FENCED}; ${LOST}`, "all-but-probes", true, ""],
  ])("%s, with %s blocked and only fencing (%p): %p", (lines, blocks, onlyFences, expected) => {
    const member = whole(lines);
    const [permit, holds] = [new Permit(member.context, member.membership), [{ blocks }]];
    expect(
      text(permit.firstPart(permit.starts(planOf(member), holds), holds, false, onlyFences)),
    ).toBe(expected);
    expect(permit.lacksStarts).toBe(blocks === "starts");
  });

  test("probes that have changed nothing hold up the rest only once in a membership", () => {
    const member = whole(NEW);
    const permit = new Permit(member.context, member.membership);
    const next = () => text(permit.firstPart(planOf(member), [], false, false));
    expect([next(), next()]).toEqual([PROBES, text(planOf(member))]);
    permit.reset();
    expect(next()).toBe(PROBES);
  });

  test("a node leaves only after its probes", () => {
    const { synapses } = withSafeSequence(planOf(whole("unprobed db; state b shutdown")));
    const leave = synapses.find(({ actions }) => actions[0].operation === "do_shutdown");
    expect(leave.inputs.map(nameOf)).toEqual(["monitor db@b"]);
  });
});

describe("without the scheduler", () => {
  function stopping(lines: string, quorate: boolean, history = "start=0"): Stopping {
    const { context, membership, standings } = whole(lines)
      .history("a", history)
      .meet("a", { quorate });
    return new Stopping(context, membership, standings, new EarlierCibs(context, membership));
  }

  test.each([
    ["", false, "must-stop", 0, 500],
    ["set no-quorum-policy=demote", false, "must-stop", 0, 500],
    [FENCING, false, "must-stop", 0, 10_000],
    [`${FENCING}; ${STATELESS}; run ip a`, false, "must-stop", 0, 500],
    ["set no-quorum-policy=freeze", false, "normal", Infinity, Infinity],
    ["set no-quorum-policy=ignore", false, "normal", Infinity, Infinity],
    ["", true, "normal", Infinity, Infinity],
    ["state a shutdown", true, "normal", 30_000, 30_000],
  ])(
    "%p with quorum (%p) is %s; stops wait %p ms if it fails, and %p if it is silent",
    (lines, quorate, ...expected) => {
      const made = stopping(lines, quorate);
      expect([made.mode, made.patience(true), made.patience(false)]).toEqual(expected);
      expect(made.isProbingUrgent).toBe(expected[2] === 500);
    },
  );

  const PROMOTABLE = "clone dbs db meta promotable=true";
  const FREE = `${APP} meta requires=nothing; run app a`;

  test.each([
    ["", "start=pending", false, "stop db@a"],
    ["", "", false, "stop db@a"],
    ["", "stop=0", false, ""],
    ["state a maintenance", "start=0", false, ""],
    [`${APP}; run app a; group g app db`, "start=0", false, "stop db@a, stop app@a"],
    [FREE, "start=0", false, "stop db@a"],
    [`${FREE}; order o Mandatory: db app`, "start=0", false, "stop app@a, stop db@a"],
    [PROMOTABLE, "promote=0", false, "demote db@a, stop db@a"],
    [`${PROMOTABLE}; set no-quorum-policy=demote`, "monitor=8", false, "demote db@a"],
    [`${PROMOTABLE}; set no-quorum-policy=demote`, "demote=1", false, "stop db@a"],
    ["state a shutdown", "start=0", true, "stop db@a, do_shutdown @a"],
    ["state a shutdown", "stop=1", true, ""],
  ])("%p, after %p, with quorum (%p): %p", (lines, history, quorate, expected) => {
    expect(namesIn(stopping(lines, quorate, history).stops([])).join(", ")).toBe(expected);
  });

  test("the target of a migration stops what its probe has not found", () => {
    const doubts = [{ cause: "migration-over", node: node("a"), resource: "db" }];
    expect(namesIn(stopping("", false, "monitor=7").stops(doubts))).toEqual(["stop db@a"]);
  });
});

describe("orders that the controller changes", () => {
  const action = (id: number, operation: string, name = "a", resource = "db") => ({
    id,
    operation,
    kind: "rsc_op",
    node: { id: name, name },
    primitive: { id: resource },
    attributes: new Map(),
  });
  const step = (own, ...inputs) => ({ actions: [own], inputs });
  const CLEAR = action(1, "clear_failcount");

  test.each([
    ["its stop", step(action(2, "stop")), ["stop db@a"]],
    ["a stop elsewhere", step(action(2, "stop", "b")), []],
    ["that of another resource", step(action(2, "stop", "a", "app")), []],
    ["a start", step(action(2, "start")), []],
    ["a stop that waits for it", step(action(2, "stop"), CLEAR), []],
  ])("the clearing of a failure, and %s", (_, other, expected) => {
    expect(
      withSafeSequence({ synapses: [step(CLEAR), other] }).synapses[0].inputs.map(nameOf),
    ).toEqual(expected);
  });

  test("a start that has to wait is not announced, and the log says once for whom", () => {
    const member = whole("clone dbs db meta notify=true; run db a").wait(500);
    const permit = new Permit(member.context, member.membership);
    const holds = [{ blocks: "starts", until: 20_000, shown: { nodes: ["b", "c"] } }];
    expect([1, 2].map(() => permit.starts(planOf(member), holds).synapses)).toEqual([[], []]);
    expect(member.log).toBe(
      "Waiting up to 20 s (dc-deadtime) for b c before starting resources that may be running there",
    );
  });

  test.each([
    [[], ""],
    [[action(3, "stop")], "monitor db@a"],
  ])("if unfencing follows %j, %p does without it", (before, expected) => {
    const member = whole("unprobed db");
    const probe = planOf(member)
      .synapses.flatMap(({ actions }) => actions)
      .find((one) => nameOf(one) === "monitor db@a");
    const unfencing = {
      ...action(99, "stonith"),
      attributes: new Map([["CRM_meta_stonith_action", "on"]]),
    };
    const graph = { synapses: [step(unfencing, ...before), step(probe, unfencing)] };
    const part = new Permit(member.context, member.membership).firstPart(
      graph,
      [{ blocks: "all-but-probes" }],
      false,
      false,
    );
    expect([text(part), part.synapses.flatMap(({ inputs }) => inputs)]).toEqual([expected, []]);
  });
});
