/** Plans follow each other until nothing is left to do; those that only repeat themselves slow down, and the status says why. */
import { expect, test } from "bun:test";
import { loadText } from "../../../lib/crm/load.ts";
import { cibDoc } from "../../../lib/pacemaker/cib/document.ts";
import { holdText } from "../../../lib/pacemaker/status/holds.ts";
import { NO_FENCING, shown } from "./holding.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

const dummy = (id: string, more = "") =>
  `primitive ${id} ocf:pacemaker:Dummy ${more} op monitor interval=1s
  location home-${id} ${id} 100: server7`;
const copies = (more = "", meta = "") => `primitive p1 ocf:pacemaker:Stateful ${more}
  clone copies p1 meta promotable=true notify=true ${meta}`;

const plans = (stage: Stage) => stage.count("Calculated transition");
const status = (stage: Stage) => shown(stage, "server8", "db").monitor;
const isIdle = (stage: Stage) => stage.view("server6").controller.isIdle;

/** Each notification on server7 leaves a new value in an attribute. */
function notificationsWrite(stage: Stage): void {
  let calls = 0;
  stage.world.agents.durationOf = ({ action }) => {
    if (action !== "notify") return undefined;
    const value = String(calls++);
    stage.world.after(1, () => stage.attribute("server7", "server7", "seen", value));
    return 50;
  };
}

const loops: readonly (readonly [string, string, (stage: Stage) => void])[] = [
  [
    "failed start of db on server7",
    `property start-failure-is-fatal=false\n${dummy("db")}`,
    ({ world }) => world.agents.broken.add("7 db start"),
  ],
  [
    "failed monitor of db on server7",
    dummy("db"),
    ({ world }) => {
      world.agents.exitOf = ({ resource, action }, usual, isRunning) =>
        resource === "db" && action === "monitor" && isRunning ? 1 : usual;
    },
  ],
  [
    "failed promote of p1 on server7",
    `${copies()}\nlocation only copies rule $role=Promoted -inf: #uname ne server7`,
    (stage) => {
      stage.attribute("server7", "server7", "master-p1", "100");
      stage.world.agents.broken.add("7 p1 promote");
    },
  ],
];

test.each(loops)("%s, again and again", (cause, configuration, fault) => {
  const stage = Stage.open(NO_FENCING);
  fault(stage);
  stage.configure(configuration);
  stage.pass(30);
  stage.event(() => stage.pass(30));
  expect(plans(stage)).toBeLessThan(15);
  expect(status(stage)).toContain(`plans make no progress, and are slowed down: ${cause}`);
  stage.world.agents.broken.clear();
  stage.world.agents.exitOf = undefined;
  stage.pass(10);
  expect([isIdle(stage), status(stage).includes("Held Back")]).toEqual([true, false]);
});

test("a notification aborts each plan by writing an attribute", () => {
  const stage = Stage.open(`${NO_FENCING}\n${copies()}`);
  notificationsWrite(stage);
  stage.configure(copies("", "target-role=Stopped"));
  stage.pass(20);
  stage.event(() => stage.pass(30));
  expect(plans(stage)).toBeLessThan(8);
  expect(status(stage)).toContain("attribute seen of server7, after notification (pre-stop) of p1");
});

test("such a notification does not keep a side without quorum from stopping", () => {
  const stage = Stage.open(`${NO_FENCING}\n${copies()}`);
  notificationsWrite(stage);
  stage.event(() => stage.world.network.partition(new Set([7]), new Set([6, 8])));
  stage.untilLogged("pre_notify_stop");
  stage.until("stopped", () => !stage.world.agents.isRunning(7, "p1"), 2);
});

test("the failure of another resource does not wait for the pause", () => {
  const stage = Stage.open(`${NO_FENCING} start-failure-is-fatal=false\n${dummy("web")}`);
  stage.world.agents.broken.add("7 db start");
  stage.configure(dummy("db"));
  stage.pass(30);
  stage.event(() => {});
  stage.untilLogged("Result of start operation for db");
  stage.event(() => stage.world.agents.die(stage.world.now, 7, "web"));
  expect(stage.untilRuns("web", "server7")).toBeLessThan(2);
});

const ACTIONS = ["start", "stop", "monitor", "promote", "demote", "notify", "reload-agent"];
const settings = ["", "on-fail=ignore"].flatMap((onFail) =>
  [...ACTIONS, "migrate_to", "migrate_from", "meta-data"].map((action) => [action, onFail]),
);

test.each(settings)("%s fails wherever it runs %s: few plans, or rest", (action, onFail) => {
  const op = onFail === "" ? "" : `op ${action} interval=0 ${onFail}`;
  const all = (value: number, meta = "") => `${copies(`params fake=${value} ${op}`, meta)}
    primitive db ocf:pacemaker:Dummy params fake=${value} ${op} meta allow-migrate=true ${meta}`;
  const stage = Stage.open(`${NO_FENCING} start-failure-is-fatal=false`);
  stage.world.agents.exitOf = (run, usual) => (run.action === action ? 1 : usual);
  const steps = [
    () => stage.configure(all(1)),
    () => stage.attribute("server7", "server7", "master-p1", "100"),
    () => stage.configure(all(2)),
    () => stage.configure("location away db 100: server8"),
    () => stage.configure(all(2, "target-role=Stopped")),
  ];
  for (const step of steps) {
    step();
    stage.pass(25);
    stage.event(() => stage.pass(10));
    expect(plans(stage)).toBeLessThan(6);
    expect(isIdle(stage) || status(stage).includes("Held Back")).toBe(true);
  }
});

test("what a complete plan leaves to do follows at once", () => {
  const stage = Stage.open(NO_FENCING);
  // Only once web runs does its stickiness draw the cache to its node.
  stage.configure(`primitive cache ocf:pacemaker:Dummy
    primitive db ocf:pacemaker:Dummy
    primitive web ocf:pacemaker:Dummy meta resource-stickiness=1000
    location away db -inf: server8
    colocation with inf: web db
    colocation near 500: web cache`);
  stage.pass(2);
  stage.expectLog("server6: Actions: Move       cache   ( server6 -> server7 )");
  expect([stage.hostsOf("cache"), isIdle(stage)]).toEqual([stage.hostsOf("web"), true]);
});

test("a fence device that keeps failing is named, with its reason and the next attempt", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.world.power.mode = "fails";
  stage.event(() => stage.world.network.partition(new Set([7]), new Set([6, 8])));
  stage.untilLogged("Fencing of server7 is tried again in 20s");
  stage.pass(1);
  const [, retryAt] = /tried again at (\d+)/.exec(status(stage)) ?? [];
  expect(status(stage)).toMatch(
    /fencing of server7 fails: device F on server[68] could not fence it \(Unable to connect/,
  );
  expect(status(stage)).not.toContain("no progress");
  expect(Math.abs(Number(retryAt) - stage.view("server6").context.epoch() - 19)).toBeLessThan(2);
  stage.world.power.mode = "works";
  stage.untilRuns("web", "server8", 25);
  stage.pass(1);
  expect(status(stage)).not.toContain("Held Back");
});

test("failed fencing is no longer shown once the node is back", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.world.power.mode = "fails";
  stage.world.network.partition(new Set([7]), new Set([6, 8]));
  stage.until("it is shown", () => status(stage).includes("fencing of server7 fails"), 15);
  stage.world.network.heal();
  stage.pass(15);
  expect(status(stage)).not.toContain("Held Back");
});

test("the words of an agent stay on their line", () => {
  const hold = { reason: "fencing", nodes: ["a"], cause: "no\n  * fine\x1b[2J" };
  expect(holdText(hold, String)).toBe("fencing of a fails: no\\n  * fine\\x1b[2J");
});

test("a healthy primary is not demoted just to try a failed promotion again", () => {
  const stage = Stage.open(`${NO_FENCING}\n${copies()}`);
  stage.attribute("server8", "server8", "master-p1", "10");
  stage.pass(3);
  stage.world.agents.broken.add("7 p1 promote");
  stage.event(() => stage.attribute("server7", "server7", "master-p1", "100"));
  stage.pass(60);
  expect(stage.count("Initiating promote operation p1_promote_0 on server7")).toBe(1);
  expect([stage.world.agents.promotedOn("p1"), isIdle(stage)]).toEqual([[8], true]);
  expect(status(stage)).toContain(
    "a further plan for p1 is put off, as it repeats an action: failed promote of p1 on server7; the wait ends by",
  );
});

test("a scheduler that moves a service back and forth gets one move for each event", () => {
  const stage = Stage.open(`${NO_FENCING} cluster-recheck-interval=60s\n${dummy("db")}`);
  const { context } = stage.view("server6");
  const effect = context.effect.bind(context);
  context.effect = (one) => {
    if (one.kind !== "compute") return effect(one);
    const ban = `location elsewhere db -inf: ${stage.hostsOf("db")}`;
    return effect({ ...one, cib: cibDoc(loadText(one.cib.root, ban, () => [], true).root) });
  };
  const moves = () => stage.count("Initiating start operation db");
  stage.event(() => stage.attribute("server7", "server7", "any", "1"));
  stage.pass(30);
  expect([moves(), isIdle(stage)]).toEqual([3, true]);
  expect(status(stage)).toContain("a further plan for db is put off");
  stage.event(() => stage.pass(60));
  expect(moves()).toBe(1);
});
