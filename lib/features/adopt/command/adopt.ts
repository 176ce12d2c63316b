/** `quorate adopt` on this node: finds out what runs here, and does the jobs of the change. */

import { CrmError, messageOf } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { type CommandArgs, requireRoot } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { unlessOtherCluster } from "../../../client/other-cluster.ts";
import { confPath } from "../../../corosync/conf/path.ts";
import { bootIdentity } from "../../../runtime/boot-identity.ts";
import { localTransport } from "../../../runtime/ipc/transport.ts";
import { isTerminal } from "../../../runtime/terminal.ts";
import { pendingChangePath } from "../../../wire/ring-change.ts";
import type { InstallOptions } from "../../install/layout.ts";
import { readInstallOptions } from "../../install/system/install-options.ts";
import type { AdoptionConfig } from "../adoption.ts";
import {
  type AdoptionIntent,
  type HostFacts,
  type NodeJob,
  otherStack,
  type Stack,
} from "../model.ts";
import {
  installAtBoot,
  isInstalledAtBoot,
  removeAtBoot,
  STAND_IN_PROGRAM,
} from "../system/adopt-at-boot.ts";
import { doJob, originalObstacles, runningPrograms } from "../system/cluster-programs.ts";
import { printerOf } from "../system/log.ts";
import { forgetRunning, ringConfiguration, storedCib, untilStored } from "./host-files.ts";
import { runAdoption } from "./run.ts";
import { type AdoptingNode, runCommand, runStandIn } from "./stand-in.ts";
import { TicketKeeper } from "./ticket-keeper.ts";
import { trialProblems } from "./trials.ts";

type AdoptArgs = CommandArgs<"standIn", "back" | "yes" | "recover" | "force">;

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

async function workOn(
  job: NodeJob,
  goal: Stack,
  layout: InstallOptions,
  session: Session,
  tickets: TicketKeeper,
) {
  if (job === "await-pause") return await untilStored(session, ({ isPaused }) => isPaused);
  const stopsManager = job === "stop-manager" || job === "swap-ring";
  if (stopsManager) await checkPause(session);
  const hasDevice = (await ringConfiguration(session)).config?.quorum?.device !== undefined;
  if (stopsManager && runningPrograms().manager !== undefined)
    await tickets.during(() => doJob("stop-manager", goal, layout, hasDevice));
  await doJob(job, goal, layout, hasDevice).catch(async (error: unknown) => {
    if (job !== "start-ring" || !(await storedCib(session)).isPaused) throw error;
    // A power cut during the installation can leave a service that lacks some of its files.
    await doJob("swap-ring", goal, layout, hasDevice);
  });
  if (stopsManager) forgetRunning();
}

function intentOf(args: AdoptArgs, session: Session): AdoptionIntent {
  return {
    goal: args.back ? "original" : "quorate",
    isRecovery: args.recover,
    isForced: args.force,
    givenAt: Number(args.standIn ?? Math.floor(session.now())),
  };
}

async function nodeOf(args: AdoptArgs, given: Session, isStandIn: boolean): Promise<AdoptingNode> {
  // Polling leaves the event loop free for the other nodes' messages.
  const ipc = unlessOtherCluster(localTransport("polling"), given.env);
  const session: Session = { ...given, ipc, ...(isStandIn && { print: () => {} }) };
  const layout = await readInstallOptions({}, session.tools);
  const tickets = new TicketKeeper(session);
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
      const inspect = async () => ({
        ...(await factsOf(session, intent.goal)),
        revoked: tickets.revoked,
      });
      const config: AdoptionConfig = {
        ...intent,
        members: (await storedCib(session)).members,
        facts: await inspect(),
        answer: args.yes ? "yes" : undefined,
        canAnswer: isTerminal("stdin") && isTerminal("stdout"),
        isStandIn,
      };
      const work = (job: NodeJob) => workOn(job, intent.goal, layout, session, tickets);
      return await runAdoption({ session, config, inspect, work, print });
    },
  };
}

/** Runs the command, or its stand-in. */
export async function adopt(args: AdoptArgs, session: Session): Promise<ToolResult> {
  requireRoot(session);
  const isStandIn = args.standIn !== undefined;
  const node = await nodeOf(args, session, isStandIn);
  const intent = intentOf(args, session);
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
}
