/** The table of lib/pacemaker/manager/BEHAVIOUR.md "Doubts": when each one arises, and what ends it. */
import { describe, expect, test } from "bun:test";
import { parseXml } from "../../../../../../lib/base/xml/parse.ts";
import { parseInstruction } from "../../../../../../lib/pacemaker/manager/members/operations/instructions.ts";
import { DB, instruction, Member, node } from "../../member.ts";

function watching(lines = DB) {
  const member = new Member(lines).meet("abc");
  const { doubts } = member;
  const all = ({ overdue = "", isUrgent = false, mustStop = false } = {}): string =>
    doubts
      .all(new Map(overdue ? [[overdue, 1]] : []), isUrgent, mustStop)
      .map((one) => `${one.cause} ${one.resource}@${one.node.uname}`)
      .join(", ");
  return { member, doubts, all };
}

const LOST = "history-lost db@a";

describe("lost histories", () => {
  test.each([
    ["", LOST],
    ["monitor=pending", LOST],
    ["monitor=7", ""],
    ["start=0", ""],
    [undefined, ""],
  ])("the history %p gives %p", (history, expected) => {
    const { member, all } = watching();
    member.history("a", history);
    expect(all()).toBe(expected);
  });

  test.each([
    ["a connected host", "a", undefined, "history-lost db@r"],
    ["a guest", undefined, "vm", "history-lost db@r"],
    ["a host that nobody is connected to", undefined, undefined, ""],
  ])("on %s", (_, host, container, expected) => {
    const { member, all } = watching();
    member.remote("r", host, container).history("r", "");
    expect(all()).toBe(expected);
  });

  test.each([
    ["start=0", "db", LOST],
    ["start=0", "", LOST],
    ["start=0", "other", LOST],
    ["monitor=1", "other", LOST],
    ["stop=pending", "db", LOST],
    ["start=1", "db", LOST],
    ["monitor=0", "db", LOST],
    ["", "db", LOST],
    ["migrate_from=0 stop=1", "db", LOST],
    ["monitor=7", "db", ""],
    ["stop=0", "db", ""],
    // That is how an agent looks that cannot work on the node.
    ["monitor=1", "db", ""],
    ["stop=1", "db", ""],
  ])("after %p, a clean-up of %p gives %p", (history, cleaned, expected) => {
    const { member, doubts, all } = watching();
    member.history("a", history);
    doubts.cleanUp(cleaned, node("a"));
    member.history("a", undefined);
    doubts.claims.historyDeleted(node("a"), cleaned);
    expect(all()).toBe(expected);
  });

  test("a clean-up that the node has not carried out ends no claim", () => {
    const { member, doubts } = watching();
    member.history("a", "stop=1");
    doubts.cleanUp("db", node("a"));
    expect(doubts.isClaimed("db", "a")).toBe(true);
  });

  test.each([
    ["a probe there", LOST, (d) => d.instructed(instruction("monitor"), node("a"))],
    ["its answer", "", (_, m) => m.history("a", "monitor=7").history("a", undefined)],
    ["a round", LOST, (_, m) => m.meet("abc")],
    ["a reboot", "", (_, m) => m.meet("abc", { says: { a: { life: "second" } } })],
    ["a probe elsewhere", LOST, (d) => d.instructed(instruction("monitor"), node("b"))],
    ["a notification", LOST, (d) => d.instructed(instruction("notify"), node("a"))],
    ["a monitor", LOST, (d) => d.instructed(instruction("monitor", { intervalMs: 1 }), node("a"))],
    ["a second clean-up", LOST, (d) => d.cleanUp("db", node("a"))],
    ["the node being off", "", (d) => d.claims.nodeIsOff(node("a"))],
    ["another node being off", LOST, (d) => d.claims.nodeIsOff(node("b"))],
  ])("after a clean-up, %s leaves %p", (_, expected, happen) => {
    const { member, doubts, all } = watching(`${DB}; run db a`);
    doubts.cleanUp("db", node("a"));
    member.history("a", undefined);
    happen(doubts, member);
    expect(all()).toBe(expected);
  });
});

describe("missing results", () => {
  test.each([
    ["start=pending", "start", "overdue db@a"],
    ["start=pending", "stop", ""],
    ["start=0", "start", ""],
  ])("%s, with %s given up: %p", (history, overdue, expected) => {
    const { member, all } = watching();
    member.history("a", history);
    expect(all({ overdue })).toBe(expected);
  });

  const plan = (...operations: string[]) => ({
    synapses: operations.map((operation) => ({
      actions: [
        {
          kind: "rsc_op",
          operation,
          operationKey: `db_${operation}_0`,
          attributes: new Map([["CRM_meta_op_target_rc", "7"]]),
        },
      ],
    })),
  });
  const PROBES = plan("monitor");

  // Each step is a plan, whether its side must stop in time, and the milliseconds that follow.
  test.each([
    ["before half a token timeout", false, [[PROBES, true, 499]]],
    ["after half a token timeout", true, [[PROBES, true, 500]]],
    ["if nobody takes over", false, [[PROBES, false, 500]]],
    ["if the plan has none", false, [[plan("stop"), true, 500]]],
    [
      "although another plan has come",
      true,
      [
        [PROBES, true, 400],
        [PROBES, true, 100],
      ],
    ],
    [
      "in the next plan",
      true,
      [
        [PROBES, true, 500],
        [PROBES, true, 0],
      ],
    ],
    [
      "after an empty plan",
      false,
      [
        [PROBES, true, 500],
        [plan(), true, 0],
      ],
    ],
    [
      "once quorum is back",
      false,
      [
        [PROBES, true, 400],
        [PROBES, false, 100],
      ],
    ],
  ])("a probe is slow %s: %p", (_, isSlow, steps) => {
    const { member, doubts, all } = watching();
    member.history("a", "monitor=pending").history("b", "start=pending");
    for (const [graph, isUrgent, ms] of steps) {
      doubts.planned(graph, isUrgent);
      member.wait(ms);
    }
    expect(all({ isUrgent: true })).toBe(isSlow ? `${LOST}, slow-probe db@a` : LOST);
    expect(all()).toBe(LOST);
    if (isSlow) expect(member.triggers).toEqual(["Slow probe"]);
  });
});

describe("a migration from c to b", () => {
  const [OPEN, OVER] = ["migration-open db@b", "migration-over db@b"];
  const result = (operation: string, rc = 0) => ({ ...instruction(operation), rc, status: 0 });

  function migrating(source: string | undefined, lines = "") {
    const made = watching(`${DB}; ${lines}`);
    const attributes = new Map([["CRM_meta_migrate_target", "b"]]);
    made.doubts.instructed(instruction("migrate_to", { attributes }), node("c"));
    made.member.history("c", source);
    return made;
  }

  test.each([
    ["start=0 migrate_to=pending", "monitor=7", ""],
    ["start=0 migrate_to=0", "monitor=7", OPEN],
    ["start=0 migrate_to=timeout", "monitor=7", OPEN],
    ["start=0 migrate_to=0", "monitor=0", ""],
    ["start=0 migrate_to=0", undefined, OVER],
    ["start=0 migrate_to=timeout", undefined, ""],
    ["migrate_to=timeout stop=pending", "monitor=7", ""],
    ["migrate_to=timeout stop=0", "monitor=7", OVER],
    [undefined, "monitor=7", OVER],
  ])("%p on the source and %p on the target give %p", (source, target, expected) => {
    const { member, all } = migrating(source);
    member.history("b", target);
    expect(all()).toBe(expected);
  });

  test.each([
    ["state c unclean", OVER],
    ["state b unclean; op db_monitor_0@b=7", OVER],
    ["state b offline", ""],
  ])("after migrate_to, %s gives %p", (lines, expected) => {
    expect(migrating("start=0 migrate_to=0", lines).all()).toBe(expected);
  });

  test("if the source is lost, the target is probed when that is presumed down, or all must stop", () => {
    const { member, all } = migrating("start=0 migrate_to=pending", "state c unclean");
    member.meet("ab");
    expect([all(), all({ mustStop: true })]).toEqual(["", OVER]);
    member.wait(member.standings.missed[0].until);
    expect(all()).toBe(OVER);
  });

  test.each([
    ["migrate_from", "b", "pending", {}, ""],
    ["monitor", "b", "0", {}, ""],
    ["stop", "b", "0", {}, ""],
    ["monitor", "b", "pending", {}, OPEN],
    ["monitor", "b", "timeout", {}, OPEN],
    ["monitor", "b", "0", { intervalMs: 1 }, OPEN],
    ["monitor", "b", "0", { resource: "other" }, OPEN],
    ["notify", "b", "0", {}, OPEN],
    ["monitor", "a", "0", {}, OPEN],
  ])(
    "the result of %s on %s, begun at migrate_to=%s with %j, leaves %p",
    (task, on, state, more, expected) => {
      const { member, doubts, all } = migrating(`start=0 migrate_to=${state}`);
      doubts.instructed(instruction(task, more), node(on));
      member.history("c", "start=0 migrate_to=0");
      expect([all(), doubts.migrations.isAnyUnasked]).toEqual([OPEN, expected === OPEN]);
      doubts.migrations.ended(on, result(task));
      expect(all()).toBe(expected);
    },
  );

  test.each([
    ["c", 0, true],
    ["c", 1, false],
    ["a", 0, false],
  ])("a stop on %s with the code %i asks for a probe: %p", (on, rc, expected) => {
    const { doubts } = migrating("start=0 migrate_to=timeout");
    expect(doubts.migrations.ended(on, result("stop", rc))).toBe(expected);
  });

  test.each([
    ["start=0 migrate_to=0", OPEN],
    ["migrate_to=0 stop=0", ""],
  ])("a member that has missed it reads %p as %p", (source, expected) => {
    const { member, doubts, all } = watching();
    member.history("c", source);
    doubts.migrations.learn();
    expect(all()).toBe(expected);
  });
});

describe("deleted resources", () => {
  function started() {
    const made = watching(`${DB}; run db b`);
    for (const name of "bc") {
      const attributes = new Map([["state", `/run/${name}`]]);
      made.doubts.instructed(instruction("start", { attributes }), node(name));
    }
    made.member.history("c", "stop=0");
    return { ...made, send: () => made.doubts.deleted.send(made.member.context.doc) };
  }

  test.each([
    ["its history is lost", [2], (m) => m.configure("").history("b", "")],
    ["its history shows it", [], (m) => m.configure("").history("b", "start=0")],
    ["it has no history", [2], (m) => m.configure("").history("b", undefined)],
    ["it had stopped", [], (m) => m.history("b", "stop=0").configure("")],
    ["it is still configured", [], (m) => m.history("b", "")],
    ["its node is away", [], (m) => m.configure("").history("b", "").meet("ac")],
  ])("if %s, the controller probes on %j", (_, expected, change) => {
    const { member, send } = started();
    change(member);
    expect(send()).toBe(expected.length > 0);
    expect(member.sent("order").map(({ to }) => to)).toEqual(expected);
  });

  test("after a clean-up, one probe has the parameters of that node, and the plan waits for it", () => {
    const { member, doubts, send } = started();
    doubts.cleanUp("db", node("b"));
    expect(send()).toBe(false);
    member.configure("");
    expect([send(), send()]).toEqual([true, true]);
    expect(member.sent("order")).toMatchObject([{ body: expect.stringContaining('"/run/b"') }]);
    doubts.deleted.delivered(member.sent("order")[0].key);
    member.history("b", "monitor=pending");
    expect(send()).toBe(false);
  });

  test("a probe that was lost with its membership is sent again", () => {
    const { member, doubts, send } = started();
    member.configure("").history("b", "");
    send();
    doubts.deleted.reset();
    send();
    expect(member.sent("order")).toHaveLength(2);
  });

  test.each([
    ["start=0", true],
    ["stop=0", false],
  ])("with %s on b, it is remembered when c deletes its history: %p", (history, expected) => {
    const { member, doubts, send } = started();
    member.configure("").history("b", history);
    doubts.instructed(instruction("delete"), node("c"));
    member.history("b", "");
    expect(send()).toBe(expected);
    expect(member.log.includes("on b: check there, and stop it by hand")).toBe(!expected);
  });

  test.each([
    ["set maintenance-mode=true", "start=0", ""],
    ["state b maintenance", "start=0", ""],
    ["set stop-orphan-resources=false", "start=0", ""],
    ["", "migrate_from=0 stop=1", ""],
    // The cluster is about to stop it.
    ["", "start=0", "history-lost db@b"],
    ["", "stop=pending", "history-lost db@b"],
  ])("with %p, a clean-up after the deletion and %p leaves %p", (lines, history, expected) => {
    const { member, doubts, send, all } = started();
    member.configure(lines).history("b", history);
    doubts.cleanUp("db", node("b"));
    member.history("b", undefined);
    doubts.claims.historyDeleted(node("b"), "db");
    expect([send(), all()]).toEqual([expected !== "", expected]);
  });
});

describe("migrations", () => {
  const to = (target: string, more = {}) =>
    instruction("migrate_to", {
      attributes: new Map([["CRM_meta_migrate_target", target]]),
      ...more,
    });

  test.each([
    ["c", to("b"), ["db@b"]],
    ["c", to("a"), ["db@b", "db@a"]],
    ["a", to("b"), ["db@b", "db@b"]],
    ["c", to("b", { resource: "vm" }), ["db@b", "vm@b"]],
    ["c", to("b", { resource: "r", agent: "remote" }), ["db@b"]],
  ])("after that of db from c to b, one from %s, row %#", (source, second, expected) => {
    const { doubts, all } = watching();
    doubts.instructed(to("b"), node("c"));
    doubts.instructed(second, node(source));
    expect(all().match(/\S+@\w/g)).toEqual(expected);
  });

  test.each([
    ["start=0", ""],
    ["stop=0", "migration-over db@b"],
  ])("from a guest whose machine has %s: %p", (history, expected) => {
    const { member, doubts, all } = watching();
    member
      .remote("r", undefined, "vm")
      .history("r", "start=0 migrate_to=pending")
      .history("a", history, "vm");
    doubts.instructed(to("b"), node("r"));
    const stop = (on: string, resource: string) =>
      doubts.migrations.ended(on, instruction("stop", { resource, rc: 0, status: 0 }));
    expect([all(), stop("a", "vm"), stop("r", "other")]).toEqual([expected, true, false]);
  });

  test.each([
    ["c", "r", "a", undefined, "migration-over db@r"],
    ["c", "r", undefined, "monitor=7", "migration-over db@r"],
    ["c", "r", undefined, undefined, ""],
    ["r", "b", undefined, "", "history-lost db@r"],
  ])(
    "from %s to %s, where r is connected to %p and has %p: %p",
    (source, target, host, history, expected) => {
      const { member, doubts, all } = watching();
      member.remote("r", host);
      if (history !== undefined) member.history("r", history);
      doubts.instructed(to(target), node(source));
      expect(all()).toBe(expected);
    },
  );
});

test("a deleted resource is probed through the connection, like its last probe elsewhere", () => {
  const { member, doubts } = watching("");
  for (const [task, ip] of [
    ["start", "first"],
    ["monitor", "last"],
    ["stop", "other"],
  ]) {
    const attributes = new Map(
      Object.entries({ ip, CRM_meta_timeout: "9", CRM_meta_on_fail: "fence" }),
    );
    doubts.instructed(instruction(task, { attributes }), node("c"));
  }
  member.history("c", "stop=0");
  doubts.deleted.send(member.remote("r", "b").history("r", "").context.doc);
  const [order] = member.sent("order");
  const { operation } = parseInstruction(parseXml(order.body), order.key, "b");
  expect([order, operation]).toMatchObject([
    { to: 2, node: "r" },
    { operation: "monitor", provider: "pacemaker", agent: "Dummy", targetRc: 7 },
  ]);
  expect(Object.fromEntries(operation.attributes)).toEqual({
    ip: "last",
    CRM_meta_timeout: "9",
    CRM_meta_on_node: "r",
    CRM_meta_on_node_uuid: "r",
    CRM_meta_op_target_rc: "7",
  });
});
