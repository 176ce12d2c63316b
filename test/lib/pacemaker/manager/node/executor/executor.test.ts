/** The rules of lib/pacemaker/manager/BEHAVIOUR.md "Running operations", "Meta-data" and "Clean-up". */
import { describe, expect, test } from "bun:test";
import { attr } from "../../../../../../lib/base/xml/node.ts";
import { historyIn } from "../../../../../../lib/pacemaker/manager/values/status-section.ts";
import { DB, instruction } from "../../member.ts";
import { Bench, given, UNIT } from "./bench.ts";

const WEB = { resource: "web" };

describe("operations", () => {
  test.each([
    { intervalMs: 10_000, endsAt: 1300, nextAt: 11_000 },
    { intervalMs: 10_000, endsAt: 1999, nextAt: 11_000 },
    { intervalMs: 10_000, endsAt: 2000, nextAt: 12_000 },
    { intervalMs: 9000, endsAt: 1300, nextAt: 10_300 },
  ])("a monitor runs with the others of its second, but never late: %j", (row) => {
    const bench = new Bench().play("start=0");
    bench.wait(row.endsAt - bench.context.now).play("monitor=0", { intervalMs: row.intervalMs });
    const before = bench.runs.length;
    expect(bench.wait(row.nextAt - row.endsAt - 1).runs).toHaveLength(before);
    expect(bench.wait(1).runs).toHaveLength(before + 1);
  });

  test("of one resource wait for each other, those of another do not", () => {
    const bench = new Bench().play("start promote notify").play("probe=7", WEB);
    const { executor } = bench;
    expect([bench.ran, executor.inFlight, executor.isIdle]).toEqual([
      "start monitor",
      ["start", "promote", "notify"],
      false,
    ]);
    bench.end(0, { job: bench.runs[0].job }).end(0).end(1);
    expect([bench.reported, bench.acks]).toEqual([
      "monitor=7 start=0 promote=0",
      [["notify", 1, 0]],
    ]);
    expect([executor.inFlight, executor.isIdle, executor.runningResources]).toEqual([
      [],
      true,
      ["db"],
    ]);
  });

  test("wait behind a start delay, which counts as time in the queue", () => {
    const bench = new Bench()
      .wait(1000)
      .play("start", given({ CRM_meta_start_delay: "3000" }), "fence");
    expect(bench.wait(1000).play("promote").wait(1999).ran).toBe("");
    const changed = bench.wait(1).context.epoch();
    bench
      .wait(2600)
      .end(1, { execMs: 2600.4, cause: "no disk", stderr: "ocf-exit-reason:broken\n" })
      .end(0);
    expect(bench.results).toMatchObject([
      {
        callId: 1,
        changed,
        execMs: 2600,
        queueMs: 3000,
        cause: "no disk",
        exitReason: "broken",
        onFail: "fence",
      },
      { callId: 2, queueMs: 4600 },
    ]);
  });

  test.each([
    ["start", { db_last_0: "start=193" }],
    ["start=0 notify", { db_last_0: "start=0" }],
    ["monitor=0 stop=0", { db_last_0: "stop=0", db_monitor_10000: "monitor=0" }],
    ["monitor stop", { db_last_0: "stop=193" }],
    ["monitor=0 migrate_to=0 stop=0 probe=7", { db_last_0: "monitor=7" }],
    ["start=1 stop=0 probe=7", { db_last_0: "monitor=7", db_last_failure_0: "start=1" }],
    ["start=0 monitor=0 probe", { db_last_0: "monitor=193", db_monitor_10000: "monitor=0" }],
    ["migrate_to=0 stop=0 start=0", { db_last_0: "start=0", db_migrate_to_0: "migrate_to=0" }],
  ])("%s leave the history %j", (words, entries) => {
    expect(new Bench().play(words).entries).toEqual(entries);
  });

  test.each([
    ["promote=0 reload=0", "promote=0"],
    ["probe=8 reload-agent=0", "promote=0"],
    ["promote=0 demote=timeout reload=0", "promote=0"],
    ["probe=0 reload=0", "start=0"],
    ["promote=1 reload=0", "start=0"],
    ["promote=0 reload=1", "start=1"],
    ["promote=0 demote=0 reload=0", "start=0"],
    ["promote=0 start=0 reload=0", "start=0"],
    ["promote=0 stop=0 probe=0 reload=0", "start=0"],
    ["promote=0 reload=timeout", "monitor=1"],
  ])("%s end with a record of %s", (words, last) => {
    expect(new Bench().play(words).entries.db_last_0).toBe(last);
  });

  test.each([
    ["reload=0", "new"],
    ["reload-agent=0", "new"],
    ["probe=0", "new"],
    ["migrate_from=0", "new"],
    ["start=1", "new"],
    ["reload=1", "old"],
    ["reload-agent=1", "old"],
    ["promote=0", "old"],
  ])("after %s with new parameters, a stop gets the %s ones", (word, port) => {
    const bench = new Bench()
      .play("start=0", given({ port: "old" }))
      .play(word, given({ port: "new" }));
    bench.play("stop", given({ port: "newest", crm_feature_set: "3.19.0" }));
    expect(bench.runs.at(-1).environment).toMatchObject({
      OCF_RESKEY_port: port,
      OCF_RESKEY_crm_feature_set: "3.19.0",
    });
  });

  test.each(["notify", "migrate_to"])(
    "%s does not make a stopped resource count as running",
    (word) => {
      expect(new Bench().play(`stop=0 ${word}=0`).executor.runningResources).toEqual([]);
    },
  );

  test.each([
    ["stop=0", "500"],
    ["stop=1", "0"],
  ])("%s with a shutdown lock records the lock %s, and a start ends it", (word, lock) => {
    const bench = new Bench();
    const lockOf = ({ executor }: Bench) => attr(historyIn(executor.lrm, "db"), "shutdown-lock");
    expect([
      lockOf(bench.play(word, { shutdownLock: 500 })),
      lockOf(bench.play("start=0")),
    ]).toEqual([lock, "0"]);
  });

  test("that were interrupted fail the first probe, and no later one", () => {
    const bench = new Bench(DB, undefined, new Map([["db", "start"]])).play("probe stop=0 probe=7");
    expect([bench.ran, bench.reported]).toEqual(["stop monitor", "monitor=1 stop=0 monitor=7"]);
  });

  test.each([
    ["probe", "systemd", `${DB} meta is-managed=false`, undefined, true],
    ["monitor", "service", `${DB}; state a maintenance`, undefined, true],
    ["monitor", "systemd", `${DB}; state a maintenance`, "far", undefined],
    ["monitor", "systemd", DB, undefined, undefined],
    ["monitor", "lsb", `${DB} meta is-managed=false`, undefined, undefined],
    ["stop", "systemd", `${DB} meta is-managed=false`, undefined, undefined],
  ])(
    "%s of %s with %s, on %p, is told that it is unmanaged: %p",
    (word, standard, lines, remote, isTold) => {
      expect(new Bench(lines, remote).play(word, { standard }).runs[0].isUnmanaged).toBe(isTold);
    },
  );

  test("fail when the connection to their node ends, and its monitors end, but no other timers", () => {
    const bench = new Bench(DB, "far").play("monitor=0", UNIT);
    bench.metaData = undefined;
    bench.play("start=0 promote", WEB).context.after("other", 60_000);
    bench.executor.close();
    bench.end(0, { job: bench.metaDataRuns[0].job }).wait(20_000);
    expect(bench.acks).toEqual([
      ["start", 1, 4],
      ["promote", 1, 4],
    ]);
    expect([bench.ran, bench.reported, bench.context.isSet("other")]).toEqual([
      "status start promote",
      "monitor=0",
      true,
    ]);
  });

  test("are not forgotten when an older history comes back from the CIB", () => {
    const bench = new Bench().play("stop=0");
    const { lrm } = bench.executor;
    bench.play("start=0").executor.published(lrm);
    expect(bench.entries).toEqual({ db_last_0: "start=0" });
  });
});

describe("a recurring monitor", () => {
  test("with a long start delay holds up no other operation, and runs in its time", () => {
    const nightly = given({ CRM_meta_interval: "10000", CRM_meta_start_delay: "3600000" });
    const bench = new Bench().play("monitor", nightly).play("notify=0");
    expect([bench.wait(3_599_999).ran, bench.wait(1).ran]).toEqual(["notify", "notify monitor"]);
  });

  test("runs again one interval after its end, without its start delay", () => {
    const bench = new Bench()
      .play("monitor", given({ CRM_meta_start_delay: "500" }))
      .wait(4000)
      .end(0);
    expect([bench.wait(9999).ran, bench.wait(1).ran]).toEqual(["monitor", "monitor monitor"]);
  });

  test("reports only changes, and on-fail=ignore spares only its first result from being counted", () => {
    const bench = new Bench().play("monitor=0", {}, "ignore");
    for (const exit of [0, 7, 7, 1]) bench.wait(10_000).end(exit);
    bench.wait(10_000).end(1, { timedOut: true });
    expect(bench.results).toMatchObject([
      { rc: 0, onFail: "ignore", execMs: 5 },
      { rc: 7, onFail: "", execMs: 0, queueMs: 0 },
      { rc: 1, status: 0, onFail: "" },
      { rc: 1, status: 2, onFail: "" },
    ]);
  });

  test.each([
    ["stop", ""],
    ["promote", ""],
    ["reload", ""],
    ["notify", "monitor"],
    ["probe", "monitor"],
  ])("after a %s is followed by %p", (word, next) => {
    expect(new Bench().play(`monitor=0 ${word}=0`).wait(10_000).runs[2]?.action ?? "").toBe(next);
  });

  test("ends with a probe that finds nothing", () => {
    expect(new Bench().play("monitor=0 probe=7").wait(10_000).runs.length).toBe(2);
  });

  test("is killed for a stop, and its plan learns that it has no result", () => {
    const bench = new Bench().play("monitor stop").end(1).end(0);
    expect([bench.killed, bench.acks, bench.reported]).toEqual([
      ["monitor"],
      [["monitor", 0, 1]],
      "stop=0",
    ]);
    expect(bench.sent("history-deleted")).toMatchObject([
      { entry: "db_monitor_10000", key: "monitor" },
    ]);
  });

  test("replaces one of the same interval, but not one of another", () => {
    const bench = new Bench()
      .play("monitor=0", { intervalMs: 3000 })
      .play("monitor")
      .play("monitor", { key: "new" });
    bench.end(1).end(0).wait(3000).end(7);
    expect(bench.results).toMatchObject([
      { intervalMs: 3000 },
      { key: "new", rc: 0 },
      { intervalMs: 3000, rc: 7 },
    ]);
  });

  test.each([
    ["60000", ["monitor"]],
    ["60001", []],
  ])("with a start delay of %s ms has plans wait for %j", (delay, keys) => {
    const bench = new Bench().play(
      "monitor",
      given({ CRM_meta_interval: "10000", CRM_meta_start_delay: delay }),
    );
    expect(bench.executor.inFlight).toEqual(keys);
  });

  test.each([
    ["start=0", 1, []],
    ["monitor=0", 1, []],
    ["start monitor", 1, []],
    ["monitor", 0, ["monitor"]],
  ])(
    "that is cancelled after %s has %i confirmations at once, and one in the end",
    (words, atOnce, killed) => {
      const bench = new Bench(DB, "far").play(words);
      bench.executor.cancel("db", "monitor", 10_000, "k");
      expect([bench.sent("history-deleted").length, bench.killed]).toEqual([atOnce, killed]);
      bench.end(0).wait(20_000);
      expect(bench.sent("history-deleted")).toEqual([
        {
          kind: "history-deleted",
          node: "far",
          resource: "db",
          entry: "db_monitor_10000",
          key: "k",
        },
      ]);
      expect([bench.runs.length, bench.entries.db_monitor_10000]).toEqual([1, undefined]);
    },
  );

  test("that still fails after its failure was cleared reports again, at once only once in an interval", () => {
    const bench = new Bench().play("monitor=0", { intervalMs: 60_000 }).play("monitor=7");
    const runsAfterClearing = () => {
      bench.executor.forgetFailure("db");
      expect(bench.entries.db_last_failure_0).toBeUndefined();
      return bench.end(7).runs.length;
    };
    expect([runsAfterClearing(), runsAfterClearing()]).toEqual([3, 3]);
    bench.wait(10_000).end(7);
    expect([runsAfterClearing(), bench.reported]).toEqual([
      5,
      `monitor=0${" monitor=7".repeat(4)}`,
    ]);
  });

  test.each([
    ["start=0 monitor=0", "start monitor monitor", "start=0 monitor=0 monitor=1"],
    ["start=0 monitor", "start monitor", "start=0 monitor=1"],
    ["start=0", "start", "start=0 asyncmon=1"],
    ["stop=0", "stop", "stop=0"],
  ])("decides about trouble if there is one: %s", (words, ...expected) => {
    const bench = new Bench().play(words);
    bench.executor.onTrouble("db", "gone");
    expect([bench.end(1).ran, bench.reported]).toEqual(expected);
  });
});

test("a failure that no agent has reported belongs to no plan, and is the latest call", () => {
  const bench = new Bench().play("start=0").play("monitor=0", { agent: "Other" });
  bench.executor.markFailed("db", "gone");
  const key = expect.stringMatching(/^0:-1:0:/);
  expect(bench.play("stop=0").results.slice(2)).toMatchObject([
    {
      operation: "asyncmon",
      agent: "Other",
      intervalMs: 0,
      rc: 1,
      status: 0,
      exitReason: "gone",
      callId: 3,
      key,
    },
    { callId: 4 },
  ]);
});

describe("a clean-up", () => {
  test.each([
    ["db", { web_last_0: "start=0" }, ["web"]],
    ["", {}, []],
  ])("of %p ends monitors, and leaves %j", (id, entries, running) => {
    const bench = new Bench().play("start=0 monitor=0").play("start=0", WEB);
    bench.executor.forget(id, "k");
    expect([bench.entries, bench.executor.runningResources]).toEqual([entries, running]);
    expect([bench.wait(20_000).runs.length, bench.publications]).toEqual([3, 0]);
    expect(bench.sent("history-deleted")).toEqual([
      { kind: "history-deleted", resource: id, entry: "", key: "k" },
    ]);
  });

  test.each([
    ["start", "0", { db_last_0: "start=193" }, 1],
    ["start", "500", { db_last_0: "start=193" }, 1],
    ["notify", "0", {}, 0],
  ])("keeps an unfinished %s with a delay of %s ms", (word, delay, entries, publications) => {
    const bench = new Bench().play(word, given({ CRM_meta_start_delay: delay }));
    bench.executor.forget("db");
    expect([bench.entries, bench.publications, bench.executor.inFlight]).toEqual([
      entries,
      publications,
      [word],
    ]);
  });
});

describe("when other nodes will take over", () => {
  const urgent = (words: string) => Object.assign(new Bench().play(words), { mustStop: true });

  test.each([
    ["start promote", "stop", "", ["start"], ["start", "promote"]],
    ["promote", "demote", "", ["promote"], ["promote"]],
    ["demote notify", "stop", "", [], ["notify"]],
    ["start", "promote", "", [], []],
    ["start", "start", "", [], []],
    ["start promote", "notify", "demote", [], ["promote"]],
    ["start notify", "notify", "stop", ["start"], ["start"]],
    ["start", "notify", "start", [], []],
  ])("%s, then %s %s: kills %j and cancels %j", (before, next, announced, killed, cancelled) => {
    const bench = urgent(before).play(next, {
      key: "new",
      ...given({ CRM_meta_notify_operation: announced }),
    });
    expect([bench.killed, bench.acks]).toEqual([killed, cancelled.map((key) => [key, 0, 1])]);
    expect(bench.executor.inFlight).toEqual([
      ...before.split(" ").filter((key) => !cancelled.includes(key)),
      "new",
    ]);
  });

  test("and only then, a stop overtakes a start", () => {
    expect(new Bench().play("start stop").end(0).end(0).reported).toBe("start=0 stop=0");
  });

  test("a stop in progress goes on, and reports to the new plan", () => {
    const bench = urgent("stop").play("stop=0", { key: "new" });
    expect([bench.ran, bench.acks, bench.results]).toMatchObject([
      "stop",
      [["stop", 0, 1]],
      [{ key: "new" }],
    ]);
  });

  test.each([
    ["that has crossed its success is not run", 0, true, "stop"],
    ["that has crossed its failure is run", 1, true, "stop stop"],
    ["after its result is run, since a migration may have left something", 0, false, "stop stop"],
  ])("a second stop %s", (_, exit, isCrossed, ran) => {
    const bench = new Bench().play("stop");
    const pending = historyIn(bench.executor.lrm, "db");
    const ended = historyIn(bench.end(exit).executor.lrm, "db");
    const again = instruction("stop", { key: "new" });
    bench.executor.accept(again, 30_000, "", undefined, isCrossed ? pending : ended);
    expect(bench.ran).toBe(ran);
    if (ran === "stop") expect(bench.results.at(-1)).toMatchObject({ key: "new", rc: 0 });
  });

  test("a migration that gives way does not stay pending", () => {
    expect(urgent("migrate_from=0 migrate_to").play("stop").entries).toEqual({
      db_migrate_from_0: "migrate_from=0",
      db_last_0: "stop=193",
    });
  });

  test.each([
    ["start=0 monitor=0", [], "start=0", "start monitor"],
    ["start=0 monitor", ["monitor"], "start=0", "start monitor"],
    ["start=0 monitor=7", [], undefined, "start monitor"],
    ["start=0 monitor probe", ["monitor"], undefined, "start monitor"],
    ["start promote", ["start"], undefined, "start"],
    ["stop start", [], undefined, "stop"],
    ["demote", [], undefined, "demote"],
  ])("aborting after %s kills %j, and leaves %p known", (words, ...expected) => {
    const bench = new Bench().play(words);
    bench.executor.abortOperations();
    expect([
      [...new Set(bench.killed)],
      bench.entries.db_last_0,
      bench.end(0).wait(20_000).ran,
    ]).toEqual(expected);
  });
});

describe("killing the processes of a resource", () => {
  const STATELESS = `${DB} meta stateless=true`;
  test.each([
    ["stop=1", { mustStop: true }, 1],
    ["stop=0", { mustStop: true }, 0],
    ["demote=timeout", { mustStop: true }, 1],
    ["demote=1", { mustStop: true }, 0],
    ["start=timeout", { mustStop: true }, 0],
    ["stop=1", { mustStop: true, onFail: "block" }, 1],
    ["stop=1", {}, 0],
    ["stop=1", { lines: STATELESS }, 1],
    ["stop=1", { lines: STATELESS, onFail: "block" }, 0],
    ["stop=1", { lines: STATELESS, remote: "far" }, 0],
  ])("follows %s with %j %i times", (word, { lines, remote, mustStop, onFail }, times) => {
    const bench = Object.assign(new Bench(lines, remote), { mustStop }).play(word, {}, onFail);
    expect([bench.effects("end-processes").length, bench.results.length]).toEqual([
      times,
      1 - times,
    ]);
  });

  const DOWN = [{ rc: 0, status: 0, exitReason: "" }, "and it is down now"];
  const UP = [
    { rc: 1, status: 2 },
    "but it may STILL BE RUNNING here: another node may start a second copy. Stop it by hand, or power off this node",
  ];
  test.each([
    ["ocf", 7, ...DOWN],
    ["ocf", 5, ...DOWN],
    ["lsb", 3, ...DOWN],
    ["ocf", 0, ...UP],
    ["ocf", 1, ...UP],
  ])("leaves the verdict to a monitor: %s exits with %i", (standard, exit, result, words) => {
    const bench = Object.assign(new Bench(), { mustStop: true }).play("stop=timeout", { standard });
    bench.end(0, { job: bench.effects("end-processes")[0].job, stdout: "killed 2" });
    const { job, action, timeoutMs } = bench.effects("run").at(-1);
    expect([action, timeoutMs]).toEqual([standard === "ocf" ? "monitor" : "status", 20_000]);
    expect(bench.end(exit, { job }).results).toMatchObject([result]);
    expect(bench.log).toBe(
      `db did not stop (Resource agent did not complete within 30s); killed 2, ${words}`,
    );
  });

  test.each([
    [{}, ["/run/db.pid"]],
    [{ rundir: "/srv" }, ["/srv/db.pid"]],
    [{ PidFile: "/own.pid" }, ["/own.pid"]],
    [{ PidFile: "" }, []],
  ])("with %j looks into %j", (parameters, files) => {
    const metaData = `<resource-agent name="Dummy"><parameters>
      <parameter name="PidFile"><content default="db.pid"/></parameter>
      <parameter name="rundir"><content default="/run"/></parameter></parameters></resource-agent>`;
    const bench = Object.assign(new Bench(), { mustStop: true, metaData }).play(
      "start=0 stop=1",
      given(parameters),
    );
    expect(bench.effects("end-processes")).toMatchObject([{ resource: "db", pidFiles: files }]);
  });
});

describe("meta-data", () => {
  test.each([
    ["start", {}, 599_999, 1],
    ["start", {}, 600_000, 2],
    ["monitor", {}, 600_000, 1],
    ["probe", { agent: "Other" }, 0, 2],
    ["probe", { provider: "other" }, 0, 2],
    ["stop", { agent: "Other" }, 0, 1],
    ["start", UNIT, 0, 1],
  ])("for a probe and a %s of %j after %i ms is read %i times", (word, agent, ms, times) => {
    expect(
      new Bench().wait(1000).play("probe=7").wait(ms).play(word, agent).metaDataRuns,
    ).toHaveLength(times);
  });

  test("holds back the first results until it is read, even in vain", () => {
    const bench = Object.assign(new Bench(), { metaData: undefined }).play(
      "probe=7 start=0",
      {},
      "block",
    );
    expect([bench.reported, bench.executor.inFlight, bench.metaDataRuns.length]).toEqual([
      "",
      ["probe", "start"],
      1,
    ]);
    bench.end(1, { job: bench.metaDataRuns[0].job });
    expect([bench.reported, bench.executor.inFlight, bench.results[1].onFail]).toEqual([
      "monitor=7 start=0",
      [],
      "block",
    ]);
  });

  test.each([
    [1, "reload"],
    [0, "reload-agent"],
  ])(
    "that is read again holds back nothing; after exit code %i, the agent gets %s",
    (exit, action) => {
      const bench = new Bench();
      const stdout = bench.metaData;
      bench.metaData =
        '<resource-agent name="Dummy"><actions><action name="reload"/></actions></resource-agent>';
      bench.play("probe=7").wait(600_000).metaData = undefined;
      expect(bench.play("start=0").reported).toBe("monitor=7 start=0");
      expect(
        bench.end(exit, { job: bench.metaDataRuns[1].job, stdout }).play("reload-agent").ran,
      ).toBe(`monitor start ${action}`);
    },
  );
});
