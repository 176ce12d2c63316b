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

/** Writes these files of the release in `tree`. */
export async function recordTroubles(tree: string, folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true });
  for (const record of [recordEvidence, recordTakeover, recordFailedFencing, recordFailedHook])
    await record(tree, folder);
}
