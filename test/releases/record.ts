/** `bun test/releases/record.ts COMMIT`, as root: records the fixtures of the latest release, by building and running it. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { writeXml } from "../../lib/base/xml/write.ts";
import { sectionOf } from "../../lib/pacemaker/cib/document.ts";
import { LATEST_RELEASE, releaseDirectory, releaseProgram } from "./build.ts";
import { install, live, observeCluster, withLab } from "./cluster.ts";
import { type Facts, fixture } from "./facts.ts";
import { observeIds } from "./ids.ts";
import { observeInvocations, SAMPLE } from "./invocations.ts";
import { observeAgentFiles, recordStates } from "./states.ts";
import { ENCRYPTIONS, observeStored, packEncrypted, packStored } from "./stored.ts";
import { observeTables } from "./tables.ts";
import { recordTroubles } from "./troubles.ts";

/** Answers of a cluster depend on timing; only what all runs have shown is promised. */
const RUNS = 3;

const wanted = process.argv[2];
const commit = LATEST_RELEASE;
if (wanted === undefined || !commit.startsWith(wanted)) {
  console.error("Name the last commit in RELEASES, in test/releases/build.ts.");
  process.exit(64);
}
const tree = releaseDirectory(commit);
const program = releaseProgram(commit);
const path = (name: string) => fixture(commit, name);
const shared = (all: readonly Facts[]) => all.reduce((one, other) => one.sharedWith(other));

/** Writes a configuration as `quorate adopt` leaves it in the middle of a change. A whole change would need the originals. */
async function recordPause(): Promise<void> {
  const old = (name: string) => import(`${tree}/lib/${name}.ts`);
  const { pause } = await old("features/adopt/pause");
  const { keptAttributes } = await old("control/kept-attributes");
  const { statusOf } = await old("features/adopt/checks");
  const { runningServices } = await old("features/adopt/running");
  const root = parseXml(readFileSync(SAMPLE, "utf8"));
  const record = {
    services: runningServices(statusOf(root, 0)),
    attributes: keptAttributes(root),
  };
  writeFileSync(path("paused.xml"), writeXml(sectionOf(pause(root, record), "crm_config")));
}

mkdirSync(dirname(path("tables.txt")), { recursive: true });
(await observeTables(tree)).write(path("tables.txt"));
observeInvocations(tree).write(path("invocations.txt"));
await recordPause();
(await observeIds(tree)).write(path("ids.txt"));
await recordStates(tree, path("states"));
await recordTroubles(tree, path("troubles"));
(await observeAgentFiles(tree)).write(path("agent-files.txt"));

await withLab(1, async (lab) => {
  await install(lab, lab.hosts[0], program);
  for (const [name, entry] of Object.entries(ENCRYPTIONS))
    writeFileSync(path(name), await packEncrypted(lab, entry));
});

const answers: Facts[] = [];
for (let run = 0; run < RUNS; run++) {
  await withLab(2, async (lab) => {
    for (const host of lab.hosts) await install(lab, host, program);
    await live(lab);
    answers.push(await observeCluster(lab));
    writeFileSync(path("stored.tar.gz"), await packStored(lab));
  });
}
shared(answers).write(path("cluster.txt"));

const readings: Facts[] = [];
for (let run = 0; run < RUNS; run++) {
  await withLab(1, async (lab) => {
    await install(lab, lab.hosts[0], program);
    readings.push(await observeStored(lab, readFileSync(path("stored.tar.gz"))));
  });
}
shared(readings).write(path("stored.txt"));
console.log(`Recorded in ${dirname(path("tables.txt"))}. Read the files before you commit them.`);
