/** A resource that migrates never runs on two nodes. `test/long/migrations.test.ts` plays every fault at every step. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { isReleaseMissing } from "../../releases/build.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { installBeside } from "../releases.ts";
import { shown } from "./holding.ts";
import { FAULTS, Migrating } from "./migrating.ts";
import { DEVICE } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const USUAL = {
  source: "server7",
  target: "server8",
  victim: "server7",
  wanted: "server6",
  fault: "loses its power",
  step: "after the arrival",
  isFencing: true,
};
const TARGET = { victim: "server8", wanted: "server7", step: "early in migrate_to" };
const UNHURT = { fault: "is left alone", step: "early in migrate_to" };
const BLIND = "location blind vm resource-discovery=never 0: server8";

function interrupted(differences, prepare?) {
  const scene = new Migrating({ ...USUAL, ...differences }, prepare);
  scene.interrupt();
  return scene;
}

function expectOnce(scene: Migrating, host: string): void {
  expect({ ...scene.finish(), twice: scene.twice }).toEqual({
    hosts: [host],
    shown: [host],
    twice: [],
  });
}

test.each([
  ["the source is fenced", {}],
  ["the source is the controller", { source: "server6", victim: "server6", wanted: "server7" }],
  ["the source boots again at once", { fault: "boots again at once" }],
  ["the source loses its manager", { fault: "loses its manager", step: "just before the arrival" }],
  ["the source is cut off without fencing", { fault: "is cut off", isFencing: false }],
  ["the source is a remote node", { source: "far", victim: "far" }],
  ["the source is a guest", { source: "guest", victim: "guest", wanted: "server7" }],
  [
    "the target is a remote node, and loses its member",
    { target: "far", victim: "server6", wanted: "server7" },
  ],
  [
    "the source is a guest that is lost in migrate_from",
    {
      source: "guest",
      victim: "guest",
      step: "in migrate_from",
      wanted: "server8",
      isFencing: false,
    },
  ],
  ["the target is never probed", { more: BLIND, fault: "boots again at once" }],
  ["no node is probed", { more: "property enable-startup-probes=false", ...UNHURT }],
  ["the target probes while it is alone", { ...TARGET, fault: "boots again alone" }],
  [
    "the target is cut off without fencing",
    { victim: "server8", fault: "is cut off", isFencing: false },
  ],
  ["the target has the entries of an earlier migration", { ...UNHURT, isRepeated: true }],
])("one copy: %s", (_, differences) => {
  expectOnce(interrupted(differences), { ...USUAL, ...differences }.wanted);
});

test("what has arrived stays up if its source boots again", () => {
  const scene = interrupted({ fault: "boots again at once", wanted: undefined, more: BLIND });
  expectOnce(scene, "server8");
  expect(scene.stage.count("Initiating stop operation vm")).toBe(0);
});

test("a migration goes on after its plan was aborted, without a probe", () => {
  const scene = interrupted({ ...UNHURT, wanted: undefined, isRepeated: true });
  scene.stage.configure("property cluster-recheck-interval=10min");
  expectOnce(scene, "server8");
  const counts = ["migrate_from operation vm", "vm_monitor_0 on"].map((text) =>
    scene.stage.count(text),
  );
  expect(counts).toEqual([1, 0]);
});

test("a migration to a remote node goes on after its plan was aborted", () => {
  const scene = interrupted({ ...UNHURT, target: "far", wanted: undefined });
  scene.stage.configure("property cluster-recheck-interval=10min");
  expectOnce(scene, "far");
  expect(scene.stage.count("Initiating migrate_from operation vm")).toBe(1);
});

test.each([
  ["returns", 30, (scene) => scene.finish()],
  ["never returns", 600, (scene) => scene.stage.pass(70)],
])("what arrives from a paused source after the takeover is found, if that %s", (_, pause, end) => {
  const scene = interrupted({ fault: "is cut off", step: "early in migrate_to", isFencing: false });
  scene.stage.world.freezeCorosync(scene.stage.node("server7"), 1000 * pause);
  scene.stage.world.stall(scene.stage.node("server7"), 1000 * pause);
  scene.stage.until("it has arrived", () => scene.hosts.join() === "server6,server8");
  end(scene);
  expect(scene.hosts).toEqual(["server6"]);
});

test("a migration that outlasts its agent's timeout is stopped on the source before the target is believed", () => {
  const scene = new Migrating({ ...USUAL, ...UNHURT });
  scene.stage.configure(
    "primitive vm ocf:pacemaker:Dummy meta allow-migrate=true op migrate_to interval=0 timeout=23500ms",
  );
  scene.stage.pass(5);
  scene.interrupt();
  expectOnce(scene, "server6");
  scene.stage.expectLog(`server7: Result of stop operation for vm on server7: ok {any}
    server8: Result of probe operation for vm on server8: not running {any}
    server6: Initiating start operation vm_start_0 on server6 {any}`);
});

test("without fencing, a resource waits for a remote target that is out of reach, and the status says so", () => {
  const scene = interrupted({
    target: "far",
    victim: "far",
    fault: "is cut off",
    isFencing: false,
  });
  scene.stage.pass(40);
  expect(scene.hosts).toEqual(["far"]);
  expect(shown(scene.stage, "server6", "vm").monitor).toContain("vm may be running on far");
  expectOnce(scene, "server6");
});

test.each(["is left alone", "boots again at once"])(
  "deleted while it migrates, it stops on its target if the source %s",
  (fault) => {
    const scene = interrupted({ fault: "is left alone", isRepeated: true });
    scene.stage.replace(DEVICE);
    scene.stage.pass(0.3);
    FAULTS[fault](scene.stage, "server7");
    expect(scene.finish().hosts).toEqual([]);
  },
);

test("a migration that was ended for lack of quorum is not shown as going on", () => {
  const fault = { fault: "is cut off for 8 s", step: "early in migrate_to", isFencing: false };
  expectOnce(interrupted(fault), "server6");
});

describe.skipIf(isReleaseMissing("migrations beside the latest release"))(
  "beside the latest release",
  () => {
    test.each(["server7", "server8"])("on %s, the controller probes the target", (name) => {
      const scene = interrupted({ fault: "boots again at once" }, (stage) =>
        installBeside(stage.world, [name]),
      );
      expectOnce(scene, "server6");
    });
  },
);
