/** What releases have stored after something went wrong is still understood (test/releases/README.md). */
import { describe, expect, test } from "bun:test";
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { attr } from "../../lib/base/xml/node.ts";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { writeXml } from "../../lib/base/xml/write.ts";
import { verdictOn } from "../../lib/diagnosis/command/standby-result.ts";
import { nodeTimes } from "../../lib/features/web/history/nodes.ts";
import { Collector } from "../../lib/host/evidence/collector.ts";
import { allSecrets, secretTime } from "../../lib/host/secrets.ts";
import { cibDoc } from "../../lib/pacemaker/cib/document.ts";
import { parseEntry } from "../../lib/pacemaker/history/record.ts";
import { readClaims } from "../../lib/pacemaker/manager/replication/claims/claims-file.ts";
import { nodeClaims } from "../../lib/pacemaker/manager/replication/claims/node-claims.ts";
import { readTimers } from "../../lib/pacemaker/manager/values/timers-file.ts";
import { holdsOf, kindOf } from "../../lib/pacemaker/status/holds.ts";
import { readStatus } from "../../lib/pacemaker/status/status.ts";
import { timerRecords } from "../../lib/pacemaker/status/timers.ts";
import { NodeListsStore } from "../../lib/qdevice/server/system/node-lists-store.ts";
import { CIB_FOLDER } from "../../lib/simulator/disk.ts";
import { isStandbyResult } from "../../lib/wire/standby-facts.ts";
import { healthOn, serving } from "../sim/scenes/serving.ts";
import { Stage } from "../sim/scenes/stage.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { RELEASES } from "./build.ts";
import { fixture } from "./facts.ts";
import { FAILURE, HOOK_STATE, NODE_LISTS, SERVICE, SERVICE_LOG } from "./troubles.ts";

/** Reads a saved CIB as of the time when it was written. */
function savedStatus(text: string) {
  const root = parseXml(text);
  return readStatus(cibDoc(root), Date.parse(`${attr(root, "cib-last-written")} UTC`) / 1000);
}

const withTroubles = RELEASES.filter((commit) => existsSync(fixture(commit, "troubles")));

describe.each(withTroubles)("what %s has stored in trouble", (commit) => {
  const folder = fixture(commit, "troubles");
  const stored = (name: string): string => readFileSync(join(folder, name), "utf8");

  test("the evidence of a failure is shown", async () => {
    const wanted = [{ resource: SERVICE.resource, actions: ["start"] }];
    const results = await new Collector(folder).perform([{ do: "tell", wanted }]);
    expect(results).toMatchObject([{ found: [FAILURE] }]);
  });

  test("the log of a service is found by its traces", async () => {
    const own = mkdtempSync(join(tmpdir(), "quorate-traces-"));
    try {
      const [name, log] = ["shop%20traces.json", join(own, "output.log")];
      writeFileSync(join(own, name), stored(name).replace(SERVICE_LOG, log));
      writeFileSync(log, "error: the disk is full\n");
      const results = await new Collector(own).perform([{ do: "tell", wanted: [SERVICE] }]);
      expect(JSON.stringify(results)).toContain("the disk is full");
    } finally {
      rmSync(own, { recursive: true });
    }
  });

  test("the claims on a node whose resource was taken over are read", () => {
    const { claims, errors } = readClaims(folder, readFileSync, { cib: {}, quorateSeq: 0 });
    expect(errors).toEqual([]);
    const lost = nodeClaims(claims.nodes.find(({ uname }) => uname === "server7"));
    expect([[...lost.claims.keys()], [...lost.takenOver]]).toEqual([["web"], ["web"]]);
  });

  test("the failed fencing of a member gets the advice for one", () => {
    const hold = holdsOf(savedStatus(stored("failed-fencing.xml"))).find(
      ({ reason }) => reason === "fencing",
    );
    expect([hold.nodes, kindOf(hold).advice]).toEqual([["server7"], "repair the device"]);
  });

  test(
    "a hook that has failed is reported, and tried again when that is due",
    () => {
      const { stage, hosts } = serving({ hook: "route-here" });
      const { files } = hosts.bootOf(stage.node(hosts.route));
      // Another occasion would repeat the hook at once.
      const { occasion } = JSON.parse(files.get(HOOK_STATE));
      const state = JSON.parse(stored("Fitness-www-hook.state"));
      files.set(HOOK_STATE, JSON.stringify({ ...state, occasion }));
      hosts.hookRuns.length = 0;
      const health = () => healthOn(stage, "server6");
      stage.until("it is reported", () => health().condition === "degraded", 60);
      expect([health().cause, hosts.hookRuns]).toEqual([
        "the hook fails when it is repeated: the answer is wrong",
        [],
      ]);
      stage.until("it has succeeded", () => health().condition === "healthy", 120);
      expect(hosts.hookRuns).toHaveLength(1);
    },
    COMPUTING_LIMIT_MS,
  );
});

const withDoubts = withTroubles.filter((commit) =>
  existsSync(fixture(commit, "troubles/migration")),
);

describe.each(withDoubts)(
  "what %s has stored about things that it could not be sure of",
  (commit) => {
    const folder = fixture(commit, "troubles");
    const stored = (name: string): string => readFileSync(join(folder, name), "utf8");

    test("evidence without a line says where the host has looked, and what was late", async () => {
      const wanted = [{ resource: SERVICE.resource, actions: ["monitor"] }];
      const results = await new Collector(folder).perform([{ do: "tell", wanted }]);
      expect(results).toMatchObject([{ found: [{ searched: [SERVICE_LOG], late: ["systemd"] }] }]);
    });

    test("the history names the nodes on which a plan has found copies", () => {
      const entries = stored("history.jsonl").trimEnd().split("\n").map(parseEntry);
      expect(entries).not.toContain(undefined);
      const copies = entries.flatMap((one) =>
        one?.kind === "plan" ? (one.facts?.copies ?? []) : [],
      );
      expect(copies).toEqual([{ resource: "web", nodes: ["server6", "server7"] }]);
    });

    test("a standby check that could not look at a node keeps the verdict before it", () => {
      const result = JSON.parse(stored("standby-check.json"));
      expect(isStandbyResult(result)).toBe(true);
      expect(verdictOn(result, "web", "server7")?.errors).toEqual(["standby-cannot-start"]);
    });

    test("the target of a migration still expects its resource", () => {
      const state = { cib: {}, quorateSeq: 0 };
      const { claims, errors } = readClaims(`${folder}/migration`, readFileSync, state);
      expect(errors).toEqual([]);
      const target = claims.nodes.find(({ uname }) => uname === "server8");
      expect(target.arrivals).toMatchObject([{ resource: "vm", source: "server7" }]);
    });
  },
);

const withTimers = withTroubles.filter((commit) =>
  existsSync(fixture(commit, "troubles/quorate.timers")),
);

describe.each(withTimers)("what %s has stored about things that have ended", (commit) => {
  const folder = fixture(commit, "troubles");
  const stored = (name: string): string => readFileSync(join(folder, name), "utf8");
  const TIMER = {
    unit: "nightly.timer",
    node: "server7",
    running: "nightly.service",
    unfinished: { job: "nightly.service", node: "server6" },
  };

  test("the record of a timer is read with all its members", () => {
    const timers = JSON.parse(stored("quorate.timers").slice("v1".length));
    expect(timers).toMatchObject([TIMER]);
    expect(readTimers(folder, readFileSync)).toEqual({ timers, errors: [] });
  });

  test("a saved status has the timer, and the stop that waits for its job", () => {
    const status = savedStatus(stored("waiting-job.xml"));
    expect(timerRecords(status.nodes)).toMatchObject([TIMER]);
    expect(holdsOf(status)).toMatchObject([
      { reason: "job", nodes: ["server7"], resources: ["nightly"], job: "nightly.service" },
    ]);
  });

  test("a node that was lost before a long round counts as silent from its beginning", () => {
    const lines = stored("late-loss.jsonl").trimEnd().split("\n");
    const { at, lateMs } = lines.map((line) => JSON.parse(line)).find((one) => one.lateMs > 0);
    const present = new Map([["server8", "silent"]]);
    const times = nodeTimes(lines.map(parseEntry), present, at + 60_000, (id) => id);
    expect(times.get("server8").at(-1)).toMatchObject({ from: at - lateMs });
  });

  test(
    "the constraint of a move goes when the cluster starts without its command",
    () => {
      expect(stored("move/cib.xml")).toMatch(/id="cli-prefer-www-by-6\./);
      const stage = new Stage({ nodes: 2 }, 1);
      for (const name of readdirSync(`${folder}/move`)) {
        const data = readFileSync(`${folder}/move/${name}`);
        stage.node("server6").disk.persist(`${CIB_FOLDER}/${name}`, data);
      }
      stage.start("server6", "server7");
      // The constraint would expire by itself later.
      stage.until("www runs", () => stage.hostsOf("www-service") !== "", 30);
      expect(writeXml(stage.view("server6").doc.root)).not.toContain("cli-prefer");
    },
    COMPUTING_LIMIT_MS,
  );

  test("the quorum device knows the nodes of each cluster", () => {
    const store = new NodeListsStore(join(folder, "clusters.json"), console.error);
    expect(store.read()).toEqual(NODE_LISTS);
  });

  test("secrets that were replaced or deleted are still masked", () => {
    // Only their owner may read secrets, and the checkout can be another user's.
    const own = mkdtempSync(join(tmpdir(), "quorate-secrets-"));
    try {
      cpSync(join(folder, "secrets"), own, { recursive: true });
      expect(allSecrets(own)).toEqual(["present", "replaced", "deleted"]);
      expect(secretTime("db", "pin", own)).toBe(1000);
    } finally {
      rmSync(own, { recursive: true });
    }
  });
});
