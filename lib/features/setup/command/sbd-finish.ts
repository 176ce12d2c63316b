/** The stand-in of a change of sbd (SETUP.md "Changing sbd"). Nobody reads its output, so it logs what it does. */
import { CrmError, messageOf } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { inputs } from "../../../base/input-kinds.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { type NamedNode, namesText, statusHere } from "../../../control/command/named-nodes.ts";
import { beforeRestart } from "../../../crm/host-services.ts";
import { openSyslog } from "../../../runtime/syslog.ts";
import { serviceHere } from "../../../shell/service-here.ts";
import { endMaintenance, restoreCarried } from "./carry-over.ts";
import { awaitLock, waitUntil } from "./follow.ts";
import { changeServices } from "./node-services.ts";
import type { Setup } from "./nodes.ts";
import { restartWith, setMaintenance } from "./sbd-change.ts";
import { type SbdProgress, STAND_IN_LOCK, STAND_IN_START_MS } from "./sbd-stand-in.ts";
import { Ssh } from "./ssh.ts";

/** What the command had begun goes on for a moment, such as the stop of a daemon. */
const AFTERMATH_MS = 3000;
/** Nodes that were reached over the ring restart by themselves. */
const RETURN_MS = 20_000;
const TRIES = 10;

/** Brings all nodes online, wherever in their restart they are. @throws CrmError */
async function gather(setup: Setup, nodes: readonly NamedNode[]): Promise<void> {
  const { session } = setup;
  let missing = nodes;
  const isWhole = async (): Promise<boolean> => {
    const present = (await statusHere(session))?.nodes.filter((one) => one.online && !one.shutdown);
    missing = nodes.filter(({ name }) => !present?.some((one) => one.name === name));
    return missing.length === 0;
  };
  for (let tries = 0; tries < TRIES; tries++) {
    try {
      if ((await statusHere(session)) === undefined) {
        // The manager can have left without corosync, which then starts no other.
        await beforeRestart(serviceHere(session, "stop"), session, setup.warn);
        await serviceHere(session, "start");
      }
      if (await waitUntil(session, RETURN_MS, isWhole)) return;
      if (!missing.some(({ isHere }) => isHere)) await changeServices(setup, "restart", missing);
    } catch (error) {
      setup.warn(messageOf(error));
      await session.sleep(AFTERMATH_MS);
    }
  }
  // The end of maintenance mode would have these nodes fenced, or their services blocked.
  throw new CrmError(`${namesText(missing)} is not online, so maintenance mode stays on`);
}

async function finish(setup: Setup, { restart, members, remote }: SbdProgress): Promise<void> {
  await setup.session.sleep(AFTERMATH_MS);
  if (restart !== undefined) {
    await gather(setup, restart.nodes);
    try {
      if (members !== undefined) await restoreCarried(setup, members);
      await restartWith(setup, restart);
    } catch (error) {
      setup.warn(`${messageOf(error)}; the change is not finished, and sbd fences no node`);
      await gather(setup, restart.nodes);
    }
  }
  const end = () => setMaintenance(setup, false);
  await (remote === undefined ? end() : endMaintenance(setup, remote, end));
}

/** `quorate join --finish-sbd`: waits until the command has gone, and does what it has left undone. */
export async function finishSbdChange(session: Session): Promise<ToolResult> {
  // The lock ends with this process.
  if (!(await awaitLock(session, STAND_IN_LOCK, STAND_IN_START_MS))) return { exit: Exit.error };
  const lines = new TextDecoder().decode(await session.readStdin(inputs.text)).split("\n");
  const last = lines.at(-2);
  if (last === undefined) return { exit: Exit.ok };
  const progress = JSON.parse(last) as SbdProgress;
  const log = openSyslog("quorate", "daemon");
  const setup: Setup = {
    session: { ...session, print: () => {}, warn: () => {} },
    ssh: new Ssh(session, progress.usesAgent),
    usesAgent: progress.usesAgent,
    force: true,
    info: (text) => log.write("notice", `crm sbd: ${text}`),
    warn: (text) => log.write("warning", `crm sbd: ${text}`),
    confirm: async (_question, otherwise) => otherwise,
  };
  try {
    setup.info("the command has ended early; finishing its change");
    await finish(setup, progress);
    setup.info("maintenance mode has ended");
    return { exit: Exit.ok };
  } catch (error) {
    log.write("error", `crm sbd: ${messageOf(error)}`);
    return { exit: Exit.error };
  } finally {
    log.close();
  }
}
