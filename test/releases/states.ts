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
  await recordServices(tree, join(folder, "services"));
}

/** Its agent is only on lab hosts, so a simulated cluster must have it from the start. */
export const FENCE = "primitive power stonith:fence_lab op monitor interval=60s";
/** These services have each word of the statement `service` between them, and two have no address. */
const SERVICES = `property stonith-enabled=true
${FENCE}
# The shop.
service www address=192.0.2.10/24 address=2001:db8::10 interface=eth0 unit=php unit=nginx check=https://127.0.0.1/ check-status=204 check-host=shop.example check-ca=/etc/ca.pem hook=/bin/claim stateless accept-split without-quorum everywhere
service worker unit=worker check=https://127.0.0.1:8443/ check-insecure
service nightly unit=nightly.timer
location home www 50: server8
`;

/** Writes the export of a cluster with these services, and its configuration. */
async function recordServices(tree: string, folder: string): Promise<void> {
  const { serviceCluster } = await loaderOf(tree)("test/lib/features/service/command/cluster");
  const host = serviceCluster([FENCE]);
  // The audit of copies knows clones only by the names that scenes give them.
  host.stage.world.agents.watch.started = () => {};
  const { exit, err } = await host.type("apply --yes --force -", SERVICES);
  if (exit !== 0) throw new Error(err);
  const configuration = await host.type("cibadmin --query --scope configuration");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "export.crm"), (await host.type("export")).out);
  writeFileSync(join(folder, "configuration.xml"), configuration.out);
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
