/** Carries out a task on this host. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { inputs } from "../../../base/input-kinds.ts";
import { isIpv4, isIpv6 } from "../../../base/ip-address.ts";
import { requireRoot } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { askHosts } from "../../../client/host-exchange.ts";
import { interfaceAddresses } from "../../../runtime/ffi/interfaces.ts";
import { serviceHere } from "../../../shell/service-here.ts";
import { localName } from "../../../tools/host/local-name.ts";
import { readSetupTask, type SetupTask } from "../../../wire/setup-task.ts";
import { onlineNodes } from "../../join/command/cluster-facts.ts";
import { installSettings } from "../../join/command/host-settings.ts";
import { INVITATION_PORT } from "../../join/command/invitation.ts";
import { joinCluster, ownRequest, requireNoCluster } from "../../join/command/new-member.ts";
import { distrustNodes, ownKey, trustNode } from "../../join/command/ssh-keys.ts";
import { readToken } from "../../join/invitation.ts";
import { followHere, followInBackground } from "./follow.ts";
import { chosenAddresses } from "./interfaces.ts";
import { purgeSbdSettings, sbdFacts, storeSbdSettings, switchSbdUnit } from "./sbd-host.ts";

/** Returns the task that lets root of this host log in to another. @throws CrmError */
export async function trustTask(session: Session): Promise<SetupTask> {
  return { do: "trust", node: session.hostName, key: await ownKey(session) };
}

/** Takes the answer to that task. @throws CrmError */
export function trustAnswer(text: string): void {
  const [node = "", ...key] = text.trim().split(" ");
  trustNode(node, key.join(" "));
}

async function trustAll(session: Session): Promise<void> {
  const task = JSON.stringify(await trustTask(session));
  const answers = await askHosts(session, { ask: "setup", task });
  for (const { ok, text } of answers) if (ok) trustAnswer(text);
  const failed = answers.find(({ ok }) => !ok);
  if (failed !== undefined) throw new CrmError(`${failed.node}: ${failed.text}`);
  const answered = [await localName(session), ...answers.map(({ node }) => node)];
  const silent = (await onlineNodes(session)).find((name) => !answered.includes(name));
  if (silent !== undefined) throw new CrmError(`${silent} does not answer; is its Quorate older?`);
}

/** Makes this host a node. @throws CrmError */
export async function joinHere(
  session: Session,
  task: SetupTask & { do: "join" },
  watchdog?: string,
): Promise<void> {
  const token = readToken(task.token);
  if (token === undefined) throw new CrmError(`${task.host} has not sent a token`);
  // `init -N` names its own address on the ring.
  const wantsIpv6 = isIpv6(task.host) && !task.interfaces.some(isIpv4);
  const chosen =
    task.interfaces.length > 0
      ? chosenAddresses(interfaceAddresses(), task.interfaces, wantsIpv6)
      : undefined;
  const request = { ...ownRequest(session, chosen, task.force), expectsMore: true };
  const invitation = { host: task.host, port: INVITATION_PORT, token, watchdog };
  await joinCluster({ ...session, print: () => {} }, request, invitation);
}

/** Returns the answer, if the task has one. @throws CrmError */
async function carryOut(session: Session, task: SetupTask): Promise<unknown> {
  switch (task.do) {
    case "nothing":
      return "";
    case "enable":
    case "disable":
      return await serviceHere(session, task.do);
    case "follow":
      return await followInBackground(task);
    case "follow-here":
      return await followHere(session, task);
    case "check-fresh":
      await requireNoCluster(session);
      chosenAddresses(interfaceAddresses(), task.interfaces, task.isIpv6);
      return session.hostName;
    case "join":
      return await joinHere(session, task);
    case "trust": {
      const key = await ownKey(session);
      trustNode(task.node, task.key);
      return `${session.hostName} ${key}`;
    }
    case "trust-all":
      return await trustAll(session);
    case "distrust":
      return distrustNodes(task.node);
    case "certificate":
      return installSettings(session, {
        deviceCertificate: Buffer.from(task.pem).toString("base64"),
      });
    case "sbd-facts":
      return JSON.stringify(await sbdFacts(session, task.disks, task.watchdog));
    case "sbd-settings":
      storeSbdSettings(session, task.disks, task.watchdog, task.seconds);
      return await switchSbdUnit(session, "enable");
    case "sbd-purge":
      purgeSbdSettings(session);
      return await switchSbdUnit(session, "disable");
  }
}

/** Returns the text of the answer. @throws CrmError */
export async function doTask(session: Session, task: SetupTask): Promise<string> {
  requireRoot(session);
  const answer = await carryOut(session, task);
  return typeof answer === "string" ? answer : "";
}

/** `quorate join --task`, which crm on another host runs. */
export async function doTaskOnStdin(session: Session): Promise<ToolResult> {
  const task = readSetupTask(new TextDecoder().decode(await session.readStdin(inputs.text)));
  if (typeof task === "string") throw new CrmError(task, Exit.protocol);
  return { exit: Exit.ok, out: await doTask(session, task) };
}
