/** Takes a node out of the cluster: its resources move, it stops, and the others forget it. */

import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import {
  type CommandArgs,
  printLine,
  printWarnings,
  requireRoot,
  succeed,
} from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { cibIfAny } from "../../../client/cib-source.ts";
import { askHosts } from "../../../client/host-exchange.ts";
import { adviceLimits } from "../../../diagnosis/command/absent-nodes.ts";
import type { ConfFile } from "../../../host/conf-file.ts";
import { configOf, readConf } from "../../../host/conf-file.ts";
import { setEarlierStateAside } from "../../../host/earlier-state.ts";
import { forgetSecrets } from "../../../host/forget-secrets.ts";
import { clusterInstant } from "../../../host/local-time.ts";
import { nodesNamed, orError } from "../../../host/named-nodes.ts";
import { statusAt } from "../../../pacemaker/status/status.ts";
import { nodeFs } from "../../../runtime/engine/builtin.ts";
import { isClusterRunning, lockPidFile } from "../../../runtime/pidfile.ts";
import { remoteKeyPath } from "../../../runtime/remote-key.ts";
import { serviceVariables } from "../../../runtime/service-settings.ts";
import { serviceHere } from "../../../shell/service-here.ts";
import { localName } from "../../../tools/host/local-name.ts";
import { pendingChangePath, stagedKeyPath } from "../../../wire/ring-change.ts";
import type { SetupTask } from "../../../wire/setup-task.ts";
import { finishPending, outcomeText } from "./change-lead.ts";
import { acceptRisks, unfencedPairRisks } from "./change-risks.ts";
import { clusterFacts, onlineNodes } from "./cluster-facts.ts";
import { withoutHost } from "./node-changes.ts";
import { switchClient } from "./quorum-device.ts";
import { otherRisks, type Removal, secondCopyRisk } from "./removal-risks.ts";
import { EARLIER_MS, makeChange, newChange, nodeNames, surveyNodes } from "./ring-configuration.ts";
import { distrustNodes } from "./ssh-keys.ts";

const LEAVING_PID_FILE = "/run/quorate-leave.pid";

/** Collects what decides whether a node can go. */
async function inspect(session: Session, file: ConfFile, name: string): Promise<Removal> {
  const remaining = (await nodeNames(session, configOf(file))).filter((other) => other !== name);
  const answers = await askHosts(session, { ask: "configuration" }, remaining);
  const silent = remaining.filter((other) => !answers.some(({ node }) => node === other));
  const { quorum } = configOf({ ...file, text: withoutHost(file, name) });
  const willBeTwoNode = quorum?.two_node === true;
  return { ...(await clusterFacts(session)), name, remaining, silent, willBeTwoNode };
}

/**
 * Returns the warning about a host that was not there when it was removed. Quorate's quorum device gives it no vote, but a node cannot
 * tell which program the device runs.
 */
export function leftoverWarning(name: string, file: ConfFile): string {
  const risk =
    configOf(file).quorum?.device === undefined
      ? "If it starts, it may get a quorum of its own and run the services too"
      : "The quorum device gives it no vote, unless that runs the original corosync-qnetd";
  return `${name} was not online, and still has the cluster's files and keys. ${risk}. Run "quorate remove --this-host" there`;
}

/**
 * Takes a node out, or refuses before anything is changed.
 * @param force accepts all risks but a second copy of a service
 * @param say receives what is going on
 * @param refusesUnfencedPair otherwise, that risk is only a warning
 * @throws CrmError
 */
export async function removeNode(
  session: Session,
  name: string,
  force: boolean,
  say: (text: string) => void,
  refusesUnfencedPair = false,
): Promise<void> {
  const earlier = await finishPending(session, EARLIER_MS);
  if (earlier?.outcome.kind === "done" && earlier.change.removes === name) return;
  if (earlier?.outcome.kind === "waiting") {
    // The removal of a node is the way out of a change that waits for it.
    const { nodes, adds, removes } = earlier.change;
    const isGone = nodes.includes(name) && !(await onlineNodes(session)).includes(name);
    if (!isGone && name !== adds && name !== removes) {
      throw new CrmError(outcomeText(earlier.change, earlier.outcome), Exit.tempFail);
    }
  }
  const file = await readConf(session);
  const { nodes } = configOf(file);
  if (name === (await localName(session))) {
    const text =
      nodes.length === 1
        ? `${name} is the only node of its cluster. "crm cluster stop" stops it`
        : `${name} is this host; run "quorate remove ${name}" on another node`;
    throw new CrmError(text, Exit.usage);
  }
  if (!nodes.some((node) => node.name === name)) {
    const known = nodes.map((node) => node.name ?? node.address).join(", ");
    throw new CrmError(
      `there is no node ${name} in ${file.path}; it has ${known || "none"}`,
      Exit.noHost,
    );
  }
  const removal = await inspect(session, file, name);
  const survey = await surveyNodes(session, file, [name, ...removal.silent]);
  const seen = await adviceLimits(session, statusAt(removal.doc.root, removal.now));
  const copy = secondCopyRisk(removal, seen);
  if (copy !== undefined) throw new CrmError(copy, Exit.unsafe);
  const pair = removal.willBeTwoNode ? unfencedPairRisks(removal) : [];
  const risks = [...otherRisks(removal), ...survey.risks];
  const exit = removal.silent.length > 0 ? Exit.unavailable : Exit.unsafe;
  const words = { refused: `${name} was not removed`, anyway: "removes it" };
  const isAccepted = force || (risks.length === 0 && !refusesUnfencedPair);
  printWarnings(session, acceptRisks([...risks, ...pair], isAccepted, words, exit));
  if ((await onlineNodes(session)).includes(name)) say(`${name} moves its resources and stops.`);
  const after = withoutHost(file, name);
  const change = newChange(survey, { what: `quorate remove ${name}`, after, removes: name });
  await makeChange(session, change, { replaces: earlier?.change.id });
  if (!distrustNodes(name)) return;
  const task = JSON.stringify({ do: "distrust", node: name } satisfies SetupTask);
  const answers = await askHosts(session, { ask: "setup", task });
  for (const { node, text } of answers.filter(({ ok }) => !ok)) {
    printWarnings(
      session,
      `warning: root of ${name} may still log in to ${node} with ssh: ${text}\n`,
    );
  }
}

/**
 * Stops the cluster on this host and makes it a host without a cluster. Its files are kept beside the old ones, without their secrets.
 * @throws CrmError
 */
export async function leaveCluster(session: Session, isLast = false): Promise<void> {
  const lock = lockPidFile(LEAVING_PID_FILE);
  // A manager that takes the lead asks again.
  if (typeof lock === "number") return;
  const file = await readConf(session);
  if (configOf(file).quorum?.device !== undefined) await switchClient(session, false);
  // This fails for a service that was never enabled. Without its files, it cannot start at boot anyway.
  const disabled = await orError(serviceHere(session, "disable"));
  if (disabled instanceof CrmError) session.warn(`${disabled.message}\n`);
  await serviceHere(session, "stop");
  nodeFs().renameSync(file.path, `${file.path}.left`);
  const { keyfile } = configOf(file).totem;
  for (const path of [keyfile, stagedKeyPath(keyfile), pendingChangePath(file.path)]) {
    nodeFs().rmSync(path, { force: true });
  }
  const aside = setEarlierStateAside(session.now());
  distrustNodes();
  // The last node has the only copy of the secrets.
  if (!isLast) {
    forgetSecrets(aside);
    // With it, this host could still run agents as root on all remote nodes.
    nodeFs().rmSync(remoteKeyPath(serviceVariables("pacemaker")), { force: true });
  }
  lock.drop();
}

/** `quorate remove --this-host`. @throws CrmError */
async function clearThisHost(session: Session, force: boolean): Promise<ToolResult> {
  const { nodes } = configOf(await readConf(session));
  // A host that has just been removed can list only the other one.
  const isLast = nodes.length === 1 && (await nodesNamed(session))[0]!.isHere;
  const doc = force ? undefined : await cibIfAny(session);
  if (doc !== undefined) {
    const [name, online] = [await localName(session), await onlineNodes(session)];
    if (online.includes(name) && online.length > 1) {
      const copy = secondCopyRisk({ doc, now: clusterInstant(session), name, silent: [] });
      if (copy !== undefined) throw new CrmError(copy, Exit.unsafe);
      printWarnings(
        session,
        `warning: the other nodes still count on ${name}; run "quorate remove ${name}" on one of them\n`,
      );
    }
  } else if (!force && isClusterRunning()) {
    printWarnings(
      session,
      "warning: Pacemaker does not answer here, so its resources may stay active on this host. Stop them by hand, or they can run twice\n",
    );
  }
  await leaveCluster(session, isLast);
  return succeed(session, "This host is no longer in a cluster.");
}

/** `quorate remove`. */
export async function remove(
  args: CommandArgs<never, "force" | "thisHost">,
  session: Session,
): Promise<ToolResult> {
  requireRoot(session);
  if (args.thisHost) return await clearThisHost(session, args.force);
  const [name, ...more] = args._;
  if (name === undefined || more.length > 0) {
    throw new CrmError("name the node to take out", Exit.usage);
  }
  const wasOnline = (await onlineNodes(session)).includes(name);
  await removeNode(session, name, args.force, (text) => printLine(session, "start", text), true);
  if (!wasOnline)
    printWarnings(session, `warning: ${leftoverWarning(name, await readConf(session))}\n`);
  const left = (await onlineNodes(session)).join(", ");
  return succeed(session, `${name} is no longer in the cluster. Online: ${left}`);
}
