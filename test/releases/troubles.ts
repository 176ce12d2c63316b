/** What a node only stores after something has gone wrong. */
import { closeSync, mkdirSync, openSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { writeXml } from "../../lib/base/xml/write.ts";
import { loaderOf } from "./states.ts";

export const SERVICE = { resource: "shop", agent: "ocf:site:shop", paths: [], secrets: [] };
/** The log that this service has open while it is recorded. */
export const SERVICE_LOG = "/tmp/quorate-recorded-service/output.log";
export const HOOK_STATE = "/run/resource-agents/Fitness-www-hook.state";
export const FAILURE = { at: 2000, lines: [{ at: 1500, source: "agent", text: "no database" }] };

/** Writes the evidence of a failed start, and the traces of a running service. */
async function recordEvidence(tree: string, folder: string): Promise<void> {
  const { Collector } = await loaderOf(tree)("lib/host/evidence/collector");
  mkdirSync(dirname(SERVICE_LOG));
  const log = openSync(SERVICE_LOG, "a");
  const env = { ...process.env, QUORATE_RESOURCE: SERVICE.resource };
  const service = Bun.spawn(["sleep", "60"], { env, stdio: ["ignore", log, log] });
  try {
    const failure = { action: "start", since: 1000, until: FAILURE.at, cause: "", hanging: [] };
    await new Collector(folder).perform([
      { do: "trace", service: SERVICE },
      { do: "keep", service: SERVICE, ...failure, printed: FAILURE.lines },
    ]);
  } finally {
    service.kill();
    closeSync(log);
    rmSync(dirname(SERVICE_LOG), { recursive: true });
  }
}

/** Writes the files of the manager of server6 after `web` was taken over from server7, which nobody has fenced. */
async function recordTakeover(tree: string, folder: string): Promise<void> {
  const old = loaderOf(tree);
  const { Stage } = await old("test/sim/scenes/stage");
  const { CIB_FOLDER } = await old("lib/simulator/disk");
  const stage = Stage.open(`property stonith-enabled=false
primitive web ocf:pacemaker:Dummy
location home web 100: server7`);
  stage.world.crash(stage.node("server7"));
  stage.pass(60);
  const claims = stage.node("server6").disk.read(`${CIB_FOLDER}/quorate.claims`);
  writeFileSync(join(folder, "quorate.claims"), claims);
}

/** Writes the CIB while the fencing of server7 fails, which is a member that has failed to stop `web`. */
async function recordFailedFencing(tree: string, folder: string): Promise<void> {
  const { DEVICE, Stage, WEB } = await loaderOf(tree)("test/sim/scenes/stage");
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.world.power.mode = "fails";
  stage.world.agents.broken.add("7 web stop");
  stage.configure("rsc_defaults target-role=Stopped");
  stage.pass(20);
  writeFileSync(join(folder, "failed-fencing.xml"), writeXml(stage.view("server6").doc.root));
}

/** Writes the state file of a hook that fails when it is repeated after a split. */
async function recordFailedHook(tree: string, folder: string): Promise<void> {
  const { serving } = await loaderOf(tree)("test/sim/scenes/serving");
  const { stage, hosts } = serving(
    { hook: "route-here", acceptsSplit: true, needsNoQuorum: true },
    { nodes: 2, isTwoNode: true },
  );
  stage.world.network.partition(new Set([6]), new Set([7]));
  stage.until("server7 takes the route", () => hosts.route === "server7");
  stage.pass(20);
  hosts.hookAnswer = () => "wrong";
  stage.world.crash(stage.node("server7"));
  stage.world.network.heal();
  stage.start("server7");
  stage.pass(30);
  const { files } = hosts.bootOf(stage.node("server6"));
  writeFileSync(join(folder, basename(HOOK_STATE)), files.get(HOOK_STATE));
}

/** Writes the evidence of a failure about which one log is silent, and another source did not answer in time. */
async function recordSilence(tree: string, folder: string): Promise<void> {
  const { LogSearch } = await loaderOf(tree)("lib/host/evidence/search");
  const search = new LogSearch();
  await search.lookIn(SERVICE_LOG, Promise.resolve([]));
  await search.ask("systemd", Promise.resolve(undefined));
  const evidence = { at: FAILURE.at, lines: [], ...search.account(false) };
  writeFileSync(join(folder, "shop%20monitor.json"), JSON.stringify(evidence));
}

/** Returns the history of server6 as its file has it. */
const historyOf = (stage): string =>
  stage
    .recorded("server6")
    .map((entry) => `${JSON.stringify(entry)}\n`)
    .join("");

/** Writes the history of server6 after a probe on server7 has found a second copy of `web`. */
async function recordSecondCopy(tree: string, folder: string): Promise<void> {
  const { Stage } = await loaderOf(tree)("test/sim/scenes/stage");
  const stage = Stage.open(`property stonith-enabled=false
primitive web ocf:pacemaker:Dummy
location home web 100: server6`);
  const other = stage.node("server7");
  // The audit of copies would end the run.
  stage.world.agents.watch.started = () => {};
  stage.world.agents.startByHand(other.id, "web");
  stage.workload.cleanUp(other, other, "web");
  stage.pass(10);
  writeFileSync(join(folder, "history.jsonl"), historyOf(stage));
}

/** Writes the result of a standby check that could not look at server7, where the one before it has found an error. */
async function recordStandbyResult(tree: string, folder: string): Promise<void> {
  const { withEarlier } = await loaderOf(tree)("lib/diagnosis/command/standby-result");
  const result = (at: number, id: string, level: string): object => ({
    at,
    findings: [{ id, level, resource: "web", node: "server7" }],
  });
  const last = result(1000, "standby-cannot-start", "error");
  const kept = withEarlier(result(2000, "standby-unknown", "warning"), last);
  writeFileSync(join(folder, "standby-check.json"), JSON.stringify(kept));
}

/** Writes the claims of server8 while `vm` migrates there from server7. */
async function recordMigration(tree: string, folder: string): Promise<void> {
  const old = loaderOf(tree);
  const { Migrating } = await old("test/sim/scenes/migrating");
  const { CIB_FOLDER } = await old("lib/simulator/disk");
  const nodes = { source: "server7", target: "server8", victim: "server7" };
  const scene = new Migrating({
    ...nodes,
    fault: "is left alone",
    step: "just before the arrival",
  });
  scene.interrupt();
  const claims = scene.stage.node("server8").disk.read(`${CIB_FOLDER}/quorate.claims`);
  mkdirSync(join(folder, "migration"), { recursive: true });
  writeFileSync(join(folder, "migration/quorate.claims"), claims);
}

/**
 * Writes the records of server6 and the CIB while the stop of a timer waits for its job on server7. Before that, the job has outlasted a
 * stop on server6.
 */
async function recordTimer(tree: string, folder: string): Promise<void> {
  const old = loaderOf(tree);
  const { DEVICE, Stage } = await old("test/sim/scenes/stage");
  const { CIB_FOLDER } = await old("lib/simulator/disk");
  const stage = Stage.open(DEVICE, { hasSystemd: true });
  const timer = { periodMs: 200_000, jobMs: 150_000, isPersistent: true };
  for (const { systemd } of stage.world.nodes)
    systemd.timers.definitions.set("nightly.timer", timer);
  stage.configure(`primitive nightly systemd:nightly.timer op monitor interval=10s op stop timeout=100s
location home nightly 100: server6
location next nightly 50: server7`);
  for (const sim of [stage.node("server6"), stage.node("server7")]) {
    stage.until("the job begins", () => sim.systemd.timers.runs.length > 0, 300);
    stage.workload.standby(sim, sim, true);
    stage.pass(20);
  }
  const records = stage.node("server6").disk.read(`${CIB_FOLDER}/quorate.timers`);
  writeFileSync(join(folder, "quorate.timers"), records);
  writeFileSync(join(folder, "waiting-job.xml"), writeXml(stage.view("server6").doc.root));
}

/** Writes the history of server6 after the loss of server8, whose round a suspended manager has delayed. */
async function recordLateLoss(tree: string, folder: string): Promise<void> {
  const { Stage } = await loaderOf(tree)("test/sim/scenes/stage");
  const stage = Stage.open("property stonith-enabled=false");
  stage.world.crash(stage.node("server8"));
  stage.world.stall(stage.node("server7"), 12_000);
  stage.pass(30);
  writeFileSync(join(folder, "late-loss.jsonl"), historyOf(stage));
}

/** Writes the files of the manager of server6 in the middle of `quorate service move`, as a power cut leaves them. */
async function recordInterruptedMove(tree: string, folder: string): Promise<void> {
  const old = loaderOf(tree);
  const { serviceCluster } = await old("test/lib/features/service/command/cluster");
  const { CIB_FOLDER } = await old("lib/simulator/disk");
  const host = serviceCluster(["property stonith-enabled=false"], { nodes: 2 });
  await host.type("service add www --unit worker --stateless --force");
  mkdirSync(join(folder, "move"), { recursive: true });
  host.during("start www-service", () => {
    for (const [path, data] of host.stage.node("server6").disk.filesIn(CIB_FOLDER)) {
      if (!/\.raw/.test(path)) writeFileSync(join(folder, "move", basename(path)), data);
    }
  });
  await host.type("service move www");
}

/** The quorum device's lists after the node 2 was removed from a cluster, and the node 3 was added. */
export const NODE_LISTS = new Map([
  ["web", { nodes: [1, 3], version: 5n, addedAfter: new Map([[3, 4n]]) }],
]);

async function recordNodeLists(tree: string, folder: string): Promise<void> {
  const { NodeListsStore } = await loaderOf(tree)("lib/qdevice/server/system/node-lists-store");
  new NodeListsStore(join(folder, "clusters.json"), console.error).write(NODE_LISTS);
}

/** Writes the secrets of a host after one was replaced, and another one deleted. */
async function recordFormerSecrets(tree: string, folder: string): Promise<void> {
  const { writeSecret, deleteSecret } = await loaderOf(tree)("lib/host/secrets");
  const secrets = join(folder, "secrets");
  rmSync(secrets, { recursive: true, force: true });
  for (const value of ["replaced", "present"]) writeSecret("db", "pin", value, secrets, 1000);
  writeSecret("web", "pin", "deleted", secrets);
  deleteSecret("web", "pin", secrets);
}

const RECORDERS = [
  recordEvidence,
  recordTakeover,
  recordFailedFencing,
  recordFailedHook,
  recordSilence,
  recordSecondCopy,
  recordStandbyResult,
  recordMigration,
  recordTimer,
  recordLateLoss,
  recordInterruptedMove,
  recordNodeLists,
  recordFormerSecrets,
];

/** Writes these files of the release in `tree`. */
export async function recordTroubles(tree: string, folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true });
  for (const record of RECORDERS) await record(tree, folder);
}
