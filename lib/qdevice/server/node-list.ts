/**
 * The newest list of nodes that the server has seen of a cluster (PROTOCOL.md "Removed nodes"). A host that was removed while it was off
 * still has the cluster's files, and with the vote it would fence the real nodes and start their services.
 */
import { type ConnectedNode, isSameList } from "./choose.ts";

export interface NodeList {
  readonly nodes: readonly number[];
  /** `totem.config_version`; undefined if the file has none, or the client does not send it. */
  readonly version: bigint | undefined;
  /** For each node that was added, the last version without it. A host with its id and an older file is an earlier owner of the id. */
  readonly addedAfter: ReadonlyMap<number, bigint>;
}

/** What a node has said about its corosync.conf and its ring. */
export interface ReportingNode extends Pick<ConnectedNode, "nodeId" | "configured" | "members"> {
  readonly configVersion: bigint | undefined;
}

export function isListed({ nodes, addedAfter }: NodeList, node: ReportingNode): boolean {
  const { nodeId, configVersion } = node;
  const isEarlier = configVersion !== undefined && configVersion < (addedAfter.get(nodeId) ?? 0n);
  return nodes.includes(nodeId) && !isEarlier;
}

/** Returns the list that follows another one. */
function successor(
  list: NodeList | undefined,
  { configured: nodes, configVersion: version }: ReportingNode,
): NodeList {
  const addedAfter = nodes.flatMap((id) => {
    const after = list?.nodes.includes(id) ? list.addedAfter.get(id) : list?.version;
    return after === undefined || after > (version ?? after) ? [] : [[id, after] as const];
  });
  return { nodes, version, addedAfter: new Map(addedAfter) };
}

/**
 * Returns the newest list after a node has reported its corosync.conf.
 * @param before the nodes that it had reported until now in this connection
 */
export function afterConfiguration(
  list: NodeList | undefined,
  node: ReportingNode,
  before: readonly number[],
): NodeList {
  if (list === undefined) return successor(list, node);
  const [ours, theirs] = [list.version, node.configVersion];
  if (ours !== undefined && theirs !== undefined && ours !== theirs) {
    return theirs > ours ? successor(list, node) : list;
  }
  // The versions do not tell, but what follows the newest list on a node that has it is newer still.
  const isChange = isSameList(before, list.nodes) && !isSameList(before, node.configured);
  return isChange && isListed(list, node) ? successor(list, node) : list;
}

/**
 * Returns the newest list after the connected nodes have changed. If all nodes of a corosync.conf are on one ring, one of them is listed,
 * and no listed node is elsewhere, they are the cluster, whatever their version: it was rebuilt, or changed while the server was away.
 */
export function afterMeeting(list: NodeList, connected: readonly ReportingNode[]): NodeList {
  const listed = connected.filter((node) => isListed(list, node));
  const ids = listed[0]?.configured ?? [];
  const whole = connected.filter(
    ({ configured, members }) => isSameList(configured, ids) && isSameList(members, ids),
  );
  if (ids.length === 0 || whole.length < ids.length) return list;
  if (!listed.every((node) => whole.includes(node))) return list;
  const newest = whole.reduce((a, b) =>
    (b.configVersion ?? 0n) > (a.configVersion ?? 0n) ? b : a,
  );
  const isKnown = isSameList(ids, list.nodes) && newest.configVersion === list.version;
  return isKnown ? list : successor(list, newest);
}
