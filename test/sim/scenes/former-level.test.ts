/** Releases 0.1.0 to 0.5.0, and their protocol levels 4 to 8: what was stored opens, and meeting them is safe. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { element } from "../../../lib/base/xml/node.ts";
import { levelFindings } from "../../../lib/findings/protocol.ts";
import { LEVEL_LIMIT, settingSet } from "../../../lib/pacemaker/cib/protocol-settings.ts";
import { readStatus } from "../../../lib/pacemaker/status/status.ts";
import { isReleaseMissing } from "../../releases/build.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { FORMER_RELEASES, install, installFormer } from "../releases.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

// The first test may have to build a release.
setDefaultTimeout(COMPUTING_LIMIT_MS);

const ALL = ["server6", "server7", "server8"];
const THROUGH = {
  4: "leads through 0.2.0, 0.3.0, 0.4.0, 0.5.0 and 0.6.0",
  5: "leads through 0.3.0, 0.4.0, 0.5.0 and 0.6.0",
  6: "leads through 0.4.0, 0.5.0 and 0.6.0",
  7: "leads through 0.5.0 and 0.6.0",
  8: "leads through 0.6.0",
};
const NO_FENCING = "property stonith-enabled=false";

/** Starts hosts with a version, "main" for this one. */
function start(stage, version, ...names) {
  for (const name of names) {
    const sim = stage.node(name);
    if (version === "main") install(sim, "main");
    else if (version === "0.6.0") install(sim, "release");
    else installFormer(sim, version);
    stage.start(name);
  }
  stage.pass(8);
}

function stop(stage, ...names) {
  for (const name of names) {
    stage.world.terminate(stage.node(name));
    stage.until(`${name} has stopped`, () => !stage.node(name).isUp, 60);
    stage.pass(3);
  }
}

function open(version, configuration, names = ALL) {
  const stage = new Stage({ nodes: names.length }, 1);
  start(stage, version, ...names);
  stage.configure(`${configuration}\n${WEB}`);
  stage.untilRuns("web", "server7");
  stage.pass(6);
  return stage;
}

function limitTo(stage, level) {
  const data = element("crm_config", {}, [settingSet(LEVEL_LIMIT, String(level))]);
  stage.workload.request(stage.node("server6"), "cib_modify", "crm_config", data, "");
  stage.pass(3);
}

/** Lets time pass, in which the service must never have two hosts. */
function expectOneCopy(stage, seconds) {
  for (let tenth = 0; tenth < 10 * seconds; tenth++) {
    stage.pass(0.1);
    expect(stage.hostsOf("web")).not.toContain(" ");
  }
}

const levels = (stage) => ALL.map((name) => stage.view(name).context.level);
const skip = isReleaseMissing("scenes with release 0.1.0", FORMER_RELEASES["0.1.0"]);

describe.skipIf(skip)("a cluster that was stopped", () => {
  test.each([
    ["0.1.0", 4, false],
    ["0.1.0", 4, true],
    ["0.2.0", 4, true],
    ["0.2.0", 5, false],
    ["0.3.0", 5, true],
    ["0.3.0", 6, false],
    ["0.4.0", 6, true],
    ["0.4.0", 7, false],
    ["0.5.0", 7, true],
    ["0.5.0", 8, false],
    ["0.6.0", 8, true],
  ])("by %s at level %d, with a limit: %p, opens at level 9", (version, former, isLimited) => {
    const stage = open(version, DEVICE);
    if (isLimited) limitTo(stage, former);
    expect(stage.view("server6").context.level ?? 4).toBe(former);
    stop(stage, ...ALL);
    stage.event(() => start(stage, "main", ...ALL));
    stage.untilRuns("web", "server7");
    stage.pass(40);
    expect(levels(stage)).toEqual([9, 9, 9]);
    expect(stage.history("server6")).toEqual([]);
    expect(stage.status("server6", { detail: true }).includes(THROUGH[former])).toBe(isLimited);
    const found = levelFindings(readStatus(stage.view("server6").doc, 0));
    expect(found.some(({ what }) => what.includes(THROUGH[former]))).toBe(isLimited);
  });
});

describe.skipIf(skip)("a cluster that runs", () => {
  test.each([
    ["0.1.0", 4],
    ["0.2.0", 4],
    ["0.2.0", 5],
    ["0.3.0", 6],
    ["0.4.0", 7],
    ["0.5.0", 7],
    ["0.5.0", 8],
    ["0.6.0", 8],
  ])("with %s at level %d keeps an upgraded node out", (version, level) => {
    const stage = open(version, DEVICE);
    limitTo(stage, level);
    stop(stage, "server8");
    start(stage, "main", "server8");
    expectOneCopy(stage, 60);
    expect(stage.hostsOf("web")).toBe("server7");
    expect(stage.status("server8")).toMatch(
      new RegExp(`server8 stays out .*\n.*${THROUGH[level]}`),
    );
    expect(stage.history("server6")).toEqual([]);
  });
});

describe.skipIf(skip).each([
  ["0.1.0", 4],
  ["0.2.0", 5],
  ["0.3.0", 6],
  ["0.4.0", 7],
  ["0.5.0", 8],
])("a node with %s", (version, level) => {
  test.each([DEVICE, NO_FENCING])("is left out of a cluster that goes on: %s", (fencing) => {
    const stage = open(version, fencing);
    stop(stage, "server8", "server7", "server6");
    start(stage, "main", "server6", "server7");
    stage.untilRuns("web", "server7");
    start(stage, version, "server8");
    expect(stage.status("server6")).toMatch(
      new RegExp(`server8 stays out .*\n.*${THROUGH[level]}`),
    );
    expectOneCopy(stage, 60);
    stage.world.agents.die(stage.world.now, 7, "web");
    stage.untilRuns("web", "server7", 15);
  });
});

describe.skipIf(skip)("a node with 0.1.0", () => {
  test("that serves without quorum holds up a node with a newer configuration", () => {
    const stage = open("0.1.0", `${NO_FENCING} no-quorum-policy=ignore`, ALL.slice(0, 2));
    stop(stage, "server7");
    for (let change = 0; change < 3; change++) stage.workload.mark(stage.node("server6"));
    stage.pass(3);
    stop(stage, "server6");
    start(stage, "0.1.0", "server7");
    stage.untilRuns("web", "server7");
    start(stage, "main", "server6");
    expectOneCopy(stage, 120);
    expect(stage.status("server6")).toContain("until that node is upgraded or stopped");
    stage.world.crash(stage.node("server7"));
    stage.untilRuns("web", "server6");
  });

  test("that has had our votes holds us up if it returns in the middle of its stops", () => {
    const top = "primitive top ocf:pacemaker:Dummy\norder later Mandatory: web top";
    const stage = open("0.1.0", `${DEVICE}\n${top}\ncolocation together inf: top web`);
    stage.world.agents.durationOf = ({ resource, action }) =>
      resource === "top" && action === "stop" ? 15_000 : undefined;
    for (const name of ["server6", "server8"]) {
      stop(stage, name);
      start(stage, "main", name);
    }
    expect(stage.hostsOf("web")).toBe("server7");
    stage.world.network.partition(new Set([7]), new Set([6, 8]));
    stage.until("the others have quorum", () => stage.view("server6").membership.isEstablished);
    stage.pass(0.2);
    stage.world.network.heal();
    expectOneCopy(stage, 120);
    expect(stage.status("server6")).toContain("until that node is upgraded or stopped");
    stage.world.crash(stage.node("server7"));
    start(stage, "main", "server7");
    stage.untilRuns("web", "server7");
  });
});
