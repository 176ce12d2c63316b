/** `quorate adopt`: takes a running cluster over from the original corosync and Pacemaker, or returns it. */

import { appendFileSync } from "node:fs";
import type { AdoptionConfig } from "../../lib/adopt/adoption.ts";
import type { HostFacts, NodeJob, Stack } from "../../lib/adopt/model.ts";
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { flag } from "../../lib/cli/option-makers.ts";
import { defineTool, type ParsedOptions, type Session } from "../../lib/cli/tool.ts";
import { unlessOtherCluster } from "../../lib/client/other-cluster.ts";
import { confPath } from "../../lib/corosync/conf/path.ts";
import type { InstallOptions } from "../../lib/host/install/layout.ts";
import {
  doJob,
  originalObstacles,
  runningPrograms,
} from "../../lib/host/machine/cluster-programs.ts";
import { readInstallOptions } from "../../lib/host/machine/install-options.ts";
import { selfCommand } from "../../lib/runtime/command-line.ts";
import { localTransport } from "../../lib/runtime/ipc-transport.ts";
import { lockPidFile } from "../../lib/runtime/pidfile.ts";
import { startBackground } from "../../lib/runtime/spawn.ts";
import { isTerminal } from "../../lib/runtime/terminal.ts";
import { configurationProblems, storedCib } from "../../lib/tools/adopt/host-files.ts";
import { runAdoption } from "../../lib/tools/adopt/run.ts";
import { ADOPT_PID_FILE, mustStandIn } from "../../lib/tools/adopt/stand-in.ts";
import { pendingChangePath } from "../../lib/wire/ring-change.ts";

const LOG_FILE = "/var/log/quorate-adopt.log";

/** Ignores errors: a closed terminal or a full disk must not stop a change halfway. */
function attempt(write: () => void): void {
  try {
    write();
  } catch {
    // There is nobody to tell.
  }
}

/** Prints to the terminal, and to a file for those who have lost theirs. */
function printerOf(session: Session): (text: string) => void {
  return (text) => {
    const time = new Date(session.now()).toISOString().slice(0, 19).replace("T", " ");
    attempt(() => appendFileSync(LOG_FILE, `${text.replace(/^/gm, `${time} `)}\n`));
    attempt(() => session.print(`${text}\n`));
  };
}

async function factsOf(session: Session, goal: Stack): Promise<HostFacts> {
  const isChanging = session.exists(pendingChangePath(confPath(session.env)));
  const obstacles = [
    ...(goal === "original" ? originalObstacles() : await configurationProblems(session)),
    ...(isChanging && goal === "original"
      ? ["a change of the ring is not finished; see `quorate check`"]
      : []),
  ];
  const { hasBegun, isPaused } = await storedCib(session);
  return { ...runningPrograms(), hasBegun, isPaused, obstacles };
}

/** Rejects unless the cluster leaves the services alone: whoever stops a manager would otherwise stop them. */
async function checkPause(session: Session): Promise<void> {
  if (runningPrograms().manager === undefined || (await storedCib(session)).isPaused) return;
  throw new CrmError("somebody has ended the maintenance mode, so Pacemaker was not stopped");
}

const DISK_MS = 10_000;
const POLL_MS = 100;

async function workOn(job: NodeJob, goal: Stack, layout: InstallOptions, session: Session) {
  if (job === "await-pause") {
    for (let left = DISK_MS; !(await storedCib(session)).isPaused; left -= POLL_MS) {
      if (left <= 0) throw new CrmError("the new configuration did not reach the disk in time");
      await session.sleep(POLL_MS);
    }
    return;
  }
  if (job === "stop-manager" || job === "swap-ring") await checkPause(session);
  await doJob(job, goal, layout);
}

async function adopt(options: ParsedOptions, given: Session): Promise<number> {
  // Polling leaves the event loop free for the other nodes' messages.
  const ipc = unlessOtherCluster(localTransport("polling"), given.env);
  const session: Session = { ...given, ipc };
  const goal: Stack = options.flag("back") ? "original" : "quorate";
  const inspect = () => factsOf(session, goal);
  const [facts, cib] = [await inspect(), await storedCib(session)];
  if (facts.ring === undefined && !facts.hasBegun) {
    throw new CrmError("corosync is not running here; start the cluster first", Exit.notRunning);
  }
  const { documents } = await import("../documents.ts");
  const layout = readInstallOptions(options, session.tools.linked, await documents());
  const config: AdoptionConfig = {
    goal,
    members: cib.members,
    facts,
    answer: options.flag("yes") ? "yes" : undefined,
    isRecovery: options.flag("recover"),
    ...(options.flag("force") && { isForced: true }),
    canAnswer: isTerminal("stdin") && isTerminal("stdout"),
  };
  if (!options.flag("stand-in")) {
    // Without --yes, it can go on with a change, but not begin one.
    const words = ["back", "recover", "force"].flatMap((name) =>
      options.flag(name) ? `--${name}` : [],
    );
    await startBackground([...selfCommand(), "adopt", "--stand-in", ...words]);
  }
  return await runAdoption({
    session,
    config,
    inspect,
    work: (job) => workOn(job, goal, layout, session),
    print: printerOf(session),
  });
}

export default defineTool({
  name: "adopt",
  command: "quorate adopt",
  summary: "Take a running cluster over from corosync and Pacemaker, without stopping its services",
  usage: "[--back] [--yes] [--recover] [--force]",
  description:
    "Run it on every node of the cluster. When all take part, it checks the cluster, says what will happen and asks on the\n" +
    "nodes with a terminal; one answer is enough. The packages of the originals must stay installed: --back starts them again.\n\n" +
    "It goes on by itself if its terminal is lost or it is killed. After a power cut, the services keep running, but the cluster\n" +
    "stays in maintenance mode. Run the command on every node again to go on, or with --back to go back.",
  examples: [
    ["quorate adopt", "Take part in taking this cluster over"],
    ["quorate adopt --back", "Take part in returning it to the originals"],
  ],
  files: [[LOG_FILE, "What the command has printed on this node."]],
  options: [
    flag("back", "b", "Return the cluster to the original corosync and Pacemaker"),
    flag("yes", "y", "Do not ask; one node with this option is enough"),
    flag(
      "recover",
      "r",
      "End the maintenance even if services have stopped or moved meanwhile; the cluster then starts what is missing",
    ),
    flag("force", "f", "Go on although the cluster would then stop, restart or move services"),
    { ...flag("stand-in", undefined, "Go on if the command is killed"), hidden: true },
  ],
  run: async (options, session) => {
    if (session.user.uid !== 0) {
      return { exit: Exit.insufficientPrivileges, err: "adopt: only root can do this\n" };
    }
    if (options.flag("stand-in")) {
      // Whoever started this process waits for a line, and reads nothing more.
      session.print("\n");
      if (!(await mustStandIn(session))) return { exit: Exit.ok };
    }
    const lock = lockPidFile(ADOPT_PID_FILE);
    if (typeof lock === "number") {
      const text = `adopt: this is already running as process ${lock}; ${LOG_FILE} shows how far it is\n`;
      return { exit: Exit.exists, err: text };
    }
    try {
      return {
        exit: await adopt(
          options,
          options.flag("stand-in") ? { ...session, print: () => {} } : session,
        ),
      };
    } finally {
      lock.drop();
    }
  },
});
