/** `quorate adopt`: takes a running cluster over from the original corosync and Pacemaker, or returns it. */

import { appendFileSync } from "node:fs";
import type { AdoptionConfig } from "../../lib/adopt/adoption.ts";
import {
  forgetRemoteNodes,
  ringConfiguration,
  storedCib,
} from "../../lib/adopt/command/host-files.ts";
import { runAdoption } from "../../lib/adopt/command/run.ts";
import { type AdoptingNode, runCommand, runStandIn } from "../../lib/adopt/command/stand-in.ts";
import { trialProblems } from "../../lib/adopt/command/trials.ts";
import {
  type AdoptionIntent,
  type HostFacts,
  type NodeJob,
  otherStack,
  type Stack,
} from "../../lib/adopt/model.ts";
import {
  installAtBoot,
  isInstalledAtBoot,
  removeAtBoot,
  STAND_IN_PROGRAM,
} from "../../lib/adopt/system/adopt-at-boot.ts";
import {
  doJob,
  originalObstacles,
  runningPrograms,
} from "../../lib/adopt/system/cluster-programs.ts";
import { CrmError, messageOf } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { flag, value } from "../../lib/cli/option-makers.ts";
import { defineTool, type ParsedOptions, type Session } from "../../lib/cli/tool.ts";
import { unlessOtherCluster } from "../../lib/client/other-cluster.ts";
import { confPath } from "../../lib/corosync/conf/path.ts";
import type { InstallOptions } from "../../lib/install/layout.ts";
import { readInstallOptions } from "../../lib/install/system/install-options.ts";
import { ADOPT_LOG_FILE } from "../../lib/pacemaker/cib/adoption-mark.ts";
import { bootIdentity } from "../../lib/runtime/boot-identity.ts";
import { localTransport } from "../../lib/runtime/ipc/transport.ts";
import { isTerminal } from "../../lib/runtime/terminal.ts";
import { pendingChangePath } from "../../lib/wire/ring-change.ts";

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
    attempt(() => appendFileSync(ADOPT_LOG_FILE, `${text.replace(/^/gm, `${time} `)}\n`));
    attempt(() => session.print(`${text}\n`));
  };
}

async function factsOf(session: Session, goal: Stack): Promise<HostFacts> {
  const isChanging = session.exists(pendingChangePath(confPath(session.env)));
  const { config, errors } = await ringConfiguration(session);
  const obstacles = [
    ...(goal === "original" ? originalObstacles() : errors),
    ...(isChanging && goal === "original"
      ? ["a change of the ring is not finished; see `quorate check`"]
      : []),
  ];
  const { hasBegun, isPaused } = await storedCib(session);
  const running = runningPrograms();
  // Once the change has begun, it must be able to end.
  if (obstacles.length === 0 && !hasBegun && running.manager === otherStack(goal)) {
    obstacles.push(
      ...(await trialProblems(session, goal, config).catch((error: unknown) => [messageOf(error)])),
    );
  }
  return { ...running, hasBegun, isPaused, obstacles, bootId: bootIdentity() };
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
  const stopsManager = job === "stop-manager" || job === "swap-ring";
  if (stopsManager) await checkPause(session);
  const hasDevice = (await ringConfiguration(session)).config?.quorum?.device !== undefined;
  await doJob(job, goal, layout, hasDevice).catch(async (error: unknown) => {
    if (job !== "start-ring" || !(await storedCib(session)).isPaused) throw error;
    // A power cut during the installation can leave a service that lacks some of its files.
    await doJob("swap-ring", goal, layout, hasDevice);
  });
  if (stopsManager) forgetRemoteNodes();
}

function intentOf(options: ParsedOptions, session: Session): AdoptionIntent {
  return {
    goal: options.flag("back") ? "original" : "quorate",
    isRecovery: options.flag("recover"),
    isForced: options.flag("force"),
    givenAt: Number(options.value("stand-in") ?? Math.floor(session.now())),
  };
}

async function nodeOf(
  options: ParsedOptions,
  given: Session,
  isStandIn: boolean,
): Promise<AdoptingNode> {
  // Polling leaves the event loop free for the other nodes' messages.
  const ipc = unlessOtherCluster(localTransport("polling"), given.env);
  const session: Session = { ...given, ipc, ...(isStandIn && { print: () => {} }) };
  const { documents } = await import("../documents.ts");
  const layout = readInstallOptions(options, session.tools.linked, await documents());
  return {
    session,
    print: printerOf(session),
    atBoot: {
      program: STAND_IN_PROGRAM,
      isInstalled: isInstalledAtBoot,
      install: installAtBoot,
      remove: removeAtBoot,
    },
    takePart: async (intent, print) => {
      const inspect = () => factsOf(session, intent.goal);
      const config: AdoptionConfig = {
        ...intent,
        members: (await storedCib(session)).members,
        facts: await inspect(),
        answer: options.flag("yes") ? "yes" : undefined,
        canAnswer: isTerminal("stdin") && isTerminal("stdout"),
        isStandIn,
      };
      const work = (job: NodeJob) => workOn(job, intent.goal, layout, session);
      return await runAdoption({ session, config, inspect, work, print });
    },
  };
}

export default defineTool({
  name: "adopt",
  command: "quorate adopt",
  summary: "Take a running cluster over from corosync and Pacemaker, without stopping its services",
  usage: "[--back] [--yes] [--recover] [--force]",
  description:
    "Run it on every node of the cluster. When all take part, it checks the cluster, says what will happen and asks on the\n" +
    "nodes with a terminal; one answer is enough. The packages of the originals must stay installed: --back starts them again.\n\n" +
    "If its terminal is lost, it is killed or nodes are rebooted, it continues in the background as soon as all nodes are up. Until then,\n" +
    "the cluster stays in maintenance mode. A new command, with or without --back, takes over from the one in the background.",
  examples: [
    ["quorate adopt", "Take part in taking this cluster over"],
    ["quorate adopt --back", "Take part in returning it to the originals"],
  ],
  files: [
    [ADOPT_LOG_FILE, "What the command has printed on this node, also in the background."],
    [
      STAND_IN_PROGRAM,
      "The copy that the service quorate-adopt runs at boot, until the change is over.",
    ],
  ],
  options: [
    flag("back", "b", "Return the cluster to the original corosync and Pacemaker"),
    flag("yes", "y", "Do not ask; one node with this option is enough"),
    flag(
      "recover",
      "r",
      "End the maintenance even if services have stopped or moved on nodes that were not rebooted; the cluster then starts what is stopped",
    ),
    flag("force", "f", "Continue although the cluster would then stop, restart or move services"),
    {
      ...value("stand-in", undefined, "TIME", "Continue for the command of that time"),
      hidden: true,
    },
  ],
  run: async (options, session) => {
    if (session.user.uid !== 0) {
      return { exit: Exit.insufficientPrivileges, err: "adopt: only root can do this\n" };
    }
    const isStandIn = options.value("stand-in") !== undefined;
    const node = await nodeOf(options, session, isStandIn);
    const intent = intentOf(options, session);
    if (isStandIn) {
      // Whoever started this process waits for a line, and reads nothing more.
      await runStandIn(node, intent, () => session.print("\n"));
      return { exit: Exit.ok };
    }
    const facts = await factsOf(node.session, intent.goal);
    if (facts.ring === undefined && !facts.hasBegun) {
      throw new CrmError("corosync is not running here; start the cluster first", Exit.notRunning);
    }
    return { exit: await runCommand(node, intent) };
  },
});
