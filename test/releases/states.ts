/** Files that a node only has in states which the lab of `record.ts` does not get into. */
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { writeXml } from "../../lib/base/xml/write.ts";
import { Facts } from "./facts.ts";
import { noteOutput } from "./shapes.ts";

/** A change of the ring with all its members. */
export const CHANGE = {
  id: "0123456789abcdef",
  what: "quorate join of n3",
  nodes: ["n1", "n2"],
  before: "totem {\n\tconfig_version: 1\n}\n",
  after: "totem {\n\tconfig_version: 2\n}\n",
  key: "fingerprint",
  removes: "n2",
  adds: "n3",
  awaitsVote: true,
};

const CONFIGURATION = `property stonith-enabled=false
primitive far ocf:pacemaker:remote
primitive up ocf:pacemaker:Dummy
location home up 100: far`;

export const loaderOf = (tree: string) => (path: string) => import(`${tree}/${path}.ts`);

/**
 * Writes the files of a simulated manager of the release in `tree`, while three nodes are at work
 * and `up` runs on the remote node `far`, and the note of an unfinished change of the ring.
 */
export async function recordStates(tree: string, folder: string): Promise<void> {
  const old = loaderOf(tree);
  const { Stage } = await old("test/sim/scenes/stage");
  const { CIB_FOLDER } = await old("lib/simulator/disk");
  const stage = Stage.open(CONFIGURATION, { remoteHosts: ["far"] });
  mkdirSync(folder, { recursive: true });
  for (const [path, data] of stage.node("server6").disk.filesIn(CIB_FOLDER)) {
    if (!/\.raw/.test(path)) writeFileSync(join(folder, basename(path)), data);
  }
  const note = (await old("lib/wire/ring-change")).readRingChange(JSON.stringify(CHANGE), "note");
  if (typeof note === "string") throw new Error(note);
  writeFileSync(join(folder, "corosync.conf.change"), JSON.stringify(note));
  await recordTurns(tree, folder);
}

/** Writes the CIB while server6 has its turn and server7 waits, the note of server7 for its next manager, and where the guard of a unit is. */
async function recordTurns(tree: string, folder: string): Promise<void> {
  const old = loaderOf(tree);
  const { stage, line, reaches } = (await old("test/sim/scenes/maintaining")).open();
  line.start("server6");
  reaches("server6", "working");
  line.start("server7");
  stage.pass(1);
  writeFileSync(join(folder, "turns.xml"), writeXml(stage.view("server8").doc.root));
  writeFileSync(join(folder, "handover"), stage.node("server7").node.handover);
  const { guardPath } = await old("lib/pacemaker/systemd/guard");
  writeFileSync(join(folder, "guard.path"), guardPath("web.service"));
}

/** Returns the state files that the agents of a service have written on its node, with their members. */
export async function observeAgentFiles(tree: string): Promise<Facts> {
  const { serving, CHECKED } = await loaderOf(tree)("test/sim/scenes/serving");
  const { stage, hosts } = serving(CHECKED);
  const facts = new Facts();
  for (const [path, text] of hosts.bootOf(stage.node("server6")).files)
    noteOutput(facts.about(path), text);
  return facts;
}
