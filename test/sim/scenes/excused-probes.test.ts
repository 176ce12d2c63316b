/** The probes after a maintenance fail on server8 (lib/pacemaker/manager/decisions/doubts/excused-probes.ts). */
import { expect, setDefaultTimeout, test } from "bun:test";
import { isReleaseMissing } from "../../releases/build.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { installBeside } from "../releases.ts";
import { hang, NO_FENCING } from "./holding.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const DB = `primitive db ocf:pacemaker:Dummy op monitor interval=2s
location home db 100: server7`;
const LED = `primitive p1 ocf:pacemaker:Stateful op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted
clone led p1 meta promotable=true resource-stickiness=100 clone-max=2
location lead led rule role=Promoted 10: defined #uname
location first led role=Promoted 20: server7
location one led 50: server6
location other led 50: server7`;
const CLONE = "primitive c1 ocf:pacemaker:Dummy op monitor interval=2s\nclone all c1";

const hostOf = (run) => run.environment.OCF_RESKEY_CRM_meta_on_node;

/** Begins a maintenance, and ends it after `byHand` with a broken monitor on server8. @param slowMs of the monitors, by node */
function maintain(stage: Stage, id: string, rc: number, byHand = () => {}, slowMs = {}): void {
  const { agents } = stage.world;
  stage.configure("property maintenance-mode=true");
  stage.pass(5);
  byHand();
  stage.pass(5);
  const isMonitor = ({ resource, action }) => resource === id && action === "monitor";
  const before = agents.exitOf;
  agents.exitOf = (run, usual) =>
    isMonitor(run) && hostOf(run) === "server8" ? rc : (before?.(run, usual) ?? usual);
  agents.durationOf = (run, node) => (isMonitor(run) ? slowMs[node] : undefined);
  stage.configure("property maintenance-mode=false");
  stage.pass(1);
}

function move({ world }: Stage, id: string, from: number): void {
  world.agents.die(world.now, from, id);
  world.agents.startByHand(8, id);
}

test("nothing is promoted if that node loses its manager before the second probe", () => {
  const stage = Stage.open(`${NO_FENCING}\n${LED}\nop_defaults timeout=120s`);
  const { agents } = stage.world;
  const switchOver = () => {
    agents.die(stage.world.now, 7, "p1");
    agents.startByHand(7, "p1");
    agents.startByHand(8, "p1", true);
  };
  maintain(stage, "p1", 1, switchOver, { 7: 55_000 });
  agents.durationOf = undefined;
  hang(stage, "server8", 6_000_000);
  stage.pass(100);
  expect(agents.promotedOn("p1")).toEqual([8]);
});

test("that node is asked again before it leaves, although the old place is a guest that stops", () => {
  const guest = "primitive box ocf:pacemaker:Dummy meta remote-node=far";
  const places = "location host box 500: server6\nlocation inside db 500: far";
  const stage = Stage.open(`${DEVICE}\n${guest}\n${DB}\n${places}`, { remoteHosts: ["far"] });
  const byHand = () => {
    move(stage, "db", 500);
    stage.configure(`${guest} target-role=Stopped`);
  };
  maintain(stage, "db", 1, byHand, { 8: 2000 });
  stage.world.terminate(stage.node("server8"));
  stage.pass(30);
  expect(stage.hostsOf("db")).toBe("server7");
});

test.skipIf(isReleaseMissing("failed probes beside the latest release"))(
  "a failed probe is excused beside the latest release, too",
  () => {
    const stage = new Stage({}, 1);
    installBeside(stage.world, ["server7"]);
    stage.start("server6", "server7", "server8");
    stage.pass(6);
    stage.configure(`${DEVICE}\n${DB}`);
    stage.pass(10);
    maintain(stage, "db", 1);
    stage.pass(10);
    expect(stage.hostsOf("db")).toBe("server7");
    expect(stage.status("server6")).not.toMatch(/db probe on server8/);
  },
);

test("an instance that was moved there against a ban is stopped", () => {
  const stage = Stage.open(`${DEVICE}\n${CLONE}\nlocation away all -inf: server8`);
  maintain(stage, "c1", 1, () => move(stage, "c1", 7));
  stage.pass(30);
  expect(stage.hostsOf("c1")).toBe("server6 server7");
});

test.each([
  [
    "a restart",
    (stage: Stage) => {
      stage.world.terminate(stage.node("server7"));
      stage.pass(15);
      stage.start("server7");
      stage.pass(10);
    },
  ],
  [
    "a refresh",
    (stage: Stage) => stage.workload.cleanUp(stage.node("server6"), { name: "server7" }, "c1"),
  ],
])("a moved instance counts although %s has erased its old history", (_, erase) => {
  const places = "location one all 50: server6\nlocation other all 50: server7";
  const stage = Stage.open(`${DEVICE}\n${CLONE} meta clone-max=2\n${places}`);
  maintain(stage, "c1", 1, () => {
    move(stage, "c1", 7);
    erase(stage);
  });
  stage.pass(30);
  expect(stage.hostsOf("c1")).toBe("server6 server7");
});

test("the service stays if that node leaves during its probe", () => {
  const stage = Stage.open(`${DEVICE}\n${DB}`);
  maintain(stage, "db", 6, () => {}, { 8: 3000 });
  stage.world.terminate(stage.node("server8"));
  stage.pass(30);
  expect([stage.hostsOf("db"), stage.node("server8").isUp]).toEqual(["server7", false]);
});

test("a clone stays although a further node lacks its software", () => {
  const stage = Stage.open(DEVICE, { nodes: 4 });
  stage.world.agents.exitOf = (run, usual) =>
    run.resource === "c1" && hostOf(run) === "server9" && run.action === "monitor" ? 5 : usual;
  stage.configure(`${CLONE}\nlocation away all -inf: server8\nlocation bare all -inf: server9`);
  stage.pass(10);
  maintain(stage, "c1", 6);
  stage.pass(30);
  expect(stage.hostsOf("c1")).toBe("server6 server7");
});

test.each([
  ["db", DB, "server7"],
  ["c1", `${CLONE}\nlocation away all -inf: server8`, "server6 server7"],
])("%s stays although its monitor has failed once before", (id, text, hosts) => {
  const stage = Stage.open(`${DEVICE}\n${text.replace("2s", "2s on-fail=ignore")}`);
  stage.world.agents.broken.add(`7 ${id} monitor`);
  stage.pass(3);
  stage.world.agents.broken.clear();
  stage.pass(10);
  maintain(stage, id, 6);
  stage.pass(30);
  expect(stage.hostsOf(id)).toBe(hosts);
});

test("the last instance of a clone stays if a ban leaves it no further node", () => {
  const places = "location away all -inf: server6\nnode 8: server8 attributes standby=on";
  const stage = Stage.open(`${DEVICE}\n${CLONE} meta clone-max=2\n${places}`);
  maintain(stage, "c1", 6);
  stage.pass(30);
  expect(stage.hostsOf("c1")).toBe("server7");
});

test("a moved instance is stopped although its software is gone from its old place", () => {
  const stage = Stage.open(`${DEVICE}\n${CLONE}\nlocation away all -inf: server8`);
  const byHand = () => {
    move(stage, "c1", 7);
    stage.world.agents.exitOf = (run, usual) =>
      run.resource === "c1" && run.action === "monitor" && hostOf(run) === "server7" ? 5 : usual;
  };
  maintain(stage, "c1", 1, byHand, { 6: 500 });
  stage.pass(30);
  expect(stage.hostsOf("c1")).toBe("server6");
});

test("on-fail=stop counts for a service that has died while it was unmanaged", () => {
  const stage = Stage.open(`${DEVICE}\n${DB.replace("2s", "2s on-fail=stop")}`);
  const { agents } = stage.world;
  stage.configure("rsc_defaults is-managed=false");
  stage.pass(5);
  agents.die(stage.world.now, 7, "db");
  stage.pass(5);
  agents.exitOf = (run, usual) =>
    run.resource === "db" && run.action === "monitor" && hostOf(run) === "server8" ? 1 : usual;
  stage.configure("rsc_defaults is-managed=true");
  stage.pass(30);
  expect(stage.hostsOf("db")).toBe("");
});

test.each(["", "on-fail=ignore"])(
  "a service with %p stays if it was restarted by hand since its last monitor",
  (onFail) => {
    const stage = Stage.open(`${DEVICE}\n${DB.replace("2s", `20s ${onFail}`)}`);
    const { agents } = stage.world;
    stage.configure("rsc_defaults is-managed=false");
    stage.pass(5);
    agents.die(stage.world.now, 7, "db");
    stage.pass(25);
    agents.startByHand(7, "db");
    agents.exitOf = (run, usual) =>
      run.resource === "db" && run.action === "monitor" && hostOf(run) === "server8" ? 6 : usual;
    stage.configure("rsc_defaults is-managed=true");
    stage.pass(60);
    expect(stage.hostsOf("db")).toBe("server7");
  },
);

test.failing("An instance that was moved by hand to a banned node can exceed clone-max", () => {
  const places = "location one all 50: server6\nlocation away all -inf: server8";
  const stage = Stage.open(`${DEVICE}\n${CLONE} meta clone-max=2\n${places}`);
  maintain(stage, "c1", 1, () => {
    move(stage, "c1", 7);
    stage.configure("location other all -inf: server7");
    stage.workload.cleanUp(stage.node("server6"), stage.node("server7"), "c1");
  });
  stage.pass(20);
  stage.configure("location other all 50: server7");
  stage.pass(30);
  expect(stage.hostsOf("c1")).toBe("server6 server7");
});

test.failing("A broken agent on a passive node can stop a service when a maintenance ends", () => {
  const stage = Stage.open(
    `${DEVICE}\n${DB}\nlocation never db resource-discovery=never 1: server7`,
  );
  maintain(stage, "db", 6);
  stage.pass(30);
  expect(stage.hostsOf("db")).toBe("server7");
});
