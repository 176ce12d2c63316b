/** Monitors with `miss-threshold`, in whole clusters. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { HistoryTally } from "../../../lib/features/web/metrics/tally.ts";
import { parseEntry } from "../../../lib/pacemaker/history/record.ts";
import { sentenceOf } from "../../../lib/pacemaker/history/sentences.ts";
import { configurationMessages } from "../../../lib/pacemaker/view/configuration-checks.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { NO_FENCING } from "./holding.ts";
import { Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const MONITOR = "op monitor interval=10s timeout=5s";
const web = (more = "") => `primitive web ocf:pacemaker:Dummy ${MONITOR} ${more}`;
const open = (text: string, options = {}) =>
  Stage.open(`${NO_FENCING}\n${text}`, { nodes: 1, ...options });

/** The next recurring monitors of web exit with these codes. Returns how many of them ran until it was stopped; 0 if it never was. */
function monitorsUntilStop(stage: Stage, exits: readonly number[]): number {
  let [ran, stoppedAfter] = [0, 0];
  stage.event(() => {
    stage.world.agents.exitOf = ({ resource, action }, usual) => {
      if (resource !== "web" || stoppedAfter > 0) return usual;
      if (action === "stop") stoppedAfter = ran;
      return action === "monitor" ? (exits[ran++] ?? usual) : usual;
    };
  });
  stage.pass(10 * exits.length + 12);
  return stoppedAfter;
}

test("miss-threshold: a monitor fails at the third miss in a row, and a success begins the count anew", () => {
  const stage = open(`${web("op_meta miss-threshold=3")}\nlocation home web 100: server7`, {
    nodes: 3,
  });
  expect(monitorsUntilStop(stage, [1, 1, 0, 1, 1, 0])).toBe(0);
  expect(stage.count("web missed a check on server7 (2 of 3): monitor says error")).toBe(2);
  expect(stage.status("server6")).not.toContain("Failed");
  const histories = ["server6", "server8"].map((host) =>
    stage.recorded(host).filter(({ kind }) => kind === "miss"),
  );
  expect(histories[1].map(({ id }) => id)).toEqual(histories[0].map(({ id }) => id));
  expect(sentenceOf(parseEntry(JSON.stringify(histories[0][0])), String)).toBe(
    "web missed a check on server7 (1 of 3): monitor says error",
  );
  const tally = new HistoryTally();
  tally.add(histories[0], true);
  expect([...tally.misses]).toEqual([["web", 4]]);

  expect(monitorsUntilStop(stage, [1, 1, 1])).toBe(3);
  expect(stage.status("server6")).toContain("Failed");
  expect(monitorsUntilStop(stage, [1, 1])).toBe(0);
});

test.each([
  ["a parameter of the monitor", web("miss-threshold=2"), 2],
  ["its resource", web("meta miss-threshold=2"), 2],
  ["a group", `${web()}\ngroup g web meta miss-threshold=2`, 2],
  ["a clone", `${web()}\nclone c web meta miss-threshold=2`, 2],
  ["op_defaults", `${web()}\nop_defaults miss-threshold=2`, 2],
  ["the monitor first", `${web("miss-threshold=1 meta miss-threshold=3")}`, 1],
  [
    "the resource before op_defaults",
    `${web("meta miss-threshold=2")}\nop_defaults miss-threshold=3`,
    2,
  ],
  ["nowhere", web(), 1],
])("the threshold comes from %s", (_, text, monitors) => {
  expect(monitorsUntilStop(open(text), [1, 1, 1])).toBe(monitors);
});

test.each(["0", "-2", "2.5", "3s", "INFINITY"])(
  "miss-threshold=%s forgives nothing, with a warning",
  (value) => {
    const stage = open(`${web(`op_meta miss-threshold=${value}`)}\nop_defaults miss-threshold=3`);
    expect(monitorsUntilStop(stage, [1])).toBe(1);
    expect(configurationMessages(stage.view("server6").doc.root, "current")).toMatchObject([
      {
        level: "warning",
        text: expect.stringContaining(`miss-threshold '${value}' in web-monitor`),
      },
    ]);
  },
);

test.each([2, 5, 6, 7, 8, 9])("the exit code %d is never forgiven", (exit) => {
  expect(monitorsUntilStop(open(web("miss-threshold=3")), [exit])).toBe(1);
});

test("a primary is forgiven an error, but not that it is a replica", () => {
  const stage = open(`primitive web ocf:pacemaker:Stateful ${MONITOR} role=Promoted miss-threshold=3
    clone c web meta promotable=true
    location primary c rule $role=Promoted 100: defined #uname`);
  expect(monitorsUntilStop(stage, [9, 1])).toBe(0);
  expect(stage.count("missed a check")).toBe(2);
  monitorsUntilStop(stage, [0]);
  expect([stage.count("missed a check"), stage.count("Initiating demote")]).toEqual([0, 1]);
});

test("neither a probe, nor the first monitor after a start, nor one for the role Stopped is forgiven", () => {
  const idle = "op monitor interval=9s role=Stopped meta target-role=Stopped";
  expect(monitorsUntilStop(open(`${web(idle)}\nop_defaults miss-threshold=3`), [1])).toBe(1);
  for (const exits of [[1], [7, 1]]) {
    const stage = open("op_defaults miss-threshold=3");
    stage.configure(web());
    expect(monitorsUntilStop(stage, exits)).toBe(exits.length);
  }
});

test("timeouts are misses", () => {
  const stage = open(web("miss-threshold=3"));
  stage.world.agents.hang(6, "web");
  stage.untilLogged("Initiating stop");
  expect(stage.count("of 3): monitor timed out")).toBe(2);
  expect(stage.when("Initiating stop") - stage.when("(1 of 3)")).toBeCloseTo(30, 0);
});

test.each([
  [web("op_meta miss-threshold=2"), 0],
  [web("meta miss-threshold=2"), 0],
  ["op_defaults miss-threshold=2", 0],
  [web("miss-threshold=2"), 1],
])("a new threshold applies at once, and restarts no resource: %s", (text, monitors) => {
  const stage = open(web());
  stage.configure(text);
  stage.pass(3);
  expect([stage.count("Initiating"), stage.count("Initiating monitor")]).toEqual([
    monitors,
    monitors,
  ]);
  expect(monitorsUntilStop(stage, [1, 1])).toBe(2);
});

test("on a remote node, resources are forgiven, but the loss of the connection is not", () => {
  const far = `primitive far ocf:pacemaker:remote ${MONITOR}\nlocation home web 100: far`;
  const stage = open(`${web()}\n${far}\nop_defaults miss-threshold=3`, { remoteHosts: ["far"] });
  expect(monitorsUntilStop(stage, [1, 1, 1])).toBe(3);
  expect(stage.count("web missed a check on far")).toBe(2);
  stage.event(() => stage.world.remotes.crash(stage.world.remotes.find("far")));
  stage.untilLogged("Result of monitor operation for far");
  expect(stage.count("far missed")).toBe(0);
});
