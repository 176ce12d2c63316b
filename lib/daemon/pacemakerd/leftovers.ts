/**
 * Stops what a previous manager left running on a host whose corosync does not return. Nothing else on this host would
 * stop it, while the other nodes take it over. The stored configuration says what may be running, and which node this
 * host was; unmanaged resources are not touched.
 */

import { attr, childrenOf, idOf } from "../../base/xml/node.ts";
import { parseXml } from "../../base/xml/parse.ts";
import type { Session } from "../../cli/tool.ts";
import type { ManagerLog } from "../../host/manager-log.ts";
import { CIB_FOLDER } from "../../host/stored-cib.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";
import { markedNodeName } from "../../runtime/resources-mark.ts";
import { IpcError, type IpcTransport } from "../../wire/ipc/transport.ts";
import { runManager } from "./manager.ts";
import type { NodeIdentity } from "./ring-link.ts";

const NOBODY: IpcTransport = {
  connect: () => Promise.reject(new IpcError("refused", "corosync is not running")),
};

/** Returns which node of the cluster this host was; undefined if it never was one. */
async function formerPlace(session: Session): Promise<NodeIdentity | undefined> {
  const path = `${CIB_FOLDER}/cib.xml`;
  const nodeName = markedNodeName() ?? session.hostName;
  try {
    const text = new TextDecoder().decode(await session.readFile(path));
    const nodes = sectionOf(parseXml(text, path), "nodes");
    const all = nodes === undefined ? [] : childrenOf(nodes, "node");
    const own = all.find((node) => attr(node, "uname") === nodeName);
    if (own === undefined) return undefined;
    const number = Number(idOf(own));
    return {
      nodeId: Number.isSafeInteger(number) ? number : 1,
      nodeName,
      form: Number.isSafeInteger(number) ? "nodelist" : "legacy",
      clusterName: undefined,
      ringTimers: { tokenMs: 1000, consensusMs: 1200, holdMs: 180, joinMs: 50 },
    };
  } catch {
    return undefined;
  }
}

/** Finds out what is running here and stops it. */
export async function stopLeftovers(session: Session, log: ManagerLog): Promise<void> {
  const place = await formerPlace(session);
  if (place === undefined) return;
  const options = {
    ipc: NOBODY,
    place,
    log,
    env: session.env,
    tools: session.tools.linked,
    onReady: () => {},
  };
  // It always ends with the error that corosync is not running, which we know.
  await runManager(options).catch(() => {});
}
