/** What a running cluster has that would not survive a change of its manager, with the steps to take instead. */

import { listText } from "../../base/list-text.ts";
import type { Instant } from "../../base/time/instant.ts";
import { attr, mapElements, type XmlElement } from "../../base/xml/node.ts";
import { isSupportedClass, OTHER_CLASS_ADVICE } from "../../pacemaker/cib/classes.ts";
import { type CibDoc, cibDoc, sectionOf, withSection } from "../../pacemaker/cib/document.ts";
import { allowsWatchdog } from "../../pacemaker/cib/watchdog-device.ts";
import { schedule } from "../../pacemaker/scheduler/schedule.ts";
import type { ClusterStatus, ResourceState } from "../../pacemaker/status/state.ts";
import { leavesOf, rootOf, withoutInstance } from "../../pacemaker/status/tree.ts";

/** What counts besides the CIB's status. */
export interface LimitContext {
  /** The process groups of corosync. */
  readonly groups: readonly string[];
  /** The cluster relies on watchdogs. */
  readonly isWatched: boolean;
}

const activeLeaves = ({ resources }: ClusterStatus): readonly ResourceState[] =>
  resources.flatMap(leavesOf).filter(({ active }) => active.length > 0);

const distinct = (names: readonly string[]): readonly string[] => [...new Set(names)];

export function unknownClasses(root: XmlElement): readonly string[] {
  const visit = (node: XmlElement): readonly string[] => {
    const name = /^(primitive|template)$/.test(node.name) ? attr(node, "class") : undefined;
    if (name === undefined || isSupportedClass(name)) return node.children.flatMap(visit);
    return [
      `${attr(node, "id")} has the class ${name}, which Quorate cannot run; ${OTHER_CLASS_ADVICE}`,
    ];
  };
  return (sectionOf(root, "resources")?.children ?? []).flatMap(visit);
}

/** Returns whether a process group of corosync belongs to DLM. */
export function isDlmGroup(name: string): boolean {
  return name.startsWith("dlm:");
}

/** DLM loses its locks with corosync, and the kernel then blocks whatever uses them until the node is reset. */
function dlmLimits(status: ClusterStatus, groups: readonly string[]): readonly string[] {
  const ids = distinct(
    activeLeaves(status)
      .filter(({ config }) => config.kind === "primitive" && config.agent === "controld")
      .map((leaf) => rootOf(leaf).id),
  ).join(" ");
  if (ids === "" && !groups.some(isDlmGroup)) return [];
  const [stop, start] =
    ids === ""
      ? ["unmount what uses it and run `systemctl stop dlm` on all nodes", "start both again"]
      : [
          `run \`crm resource stop ${ids}\` or \`pcs resource disable ${ids}\`, which also stops what depends on it`,
          `run \`crm resource start ${ids}\` or \`pcs resource enable ${ids}\``,
        ];
  return [
    `DLM cannot outlive a restart of corosync, so GFS2 and shared LVM need an interruption: 1. ${stop}; 2. repeat this command; 3. ${start}`,
  ];
}

function watchedRemotes(root: XmlElement, status: ClusterStatus): readonly string[] {
  return status.nodes.flatMap(({ name, kind, online }) =>
    kind === "remote" && online && allowsWatchdog(root, name)
      ? [
          `the watchdog of the remote node ${name} could reset it while no manager is connected: stop the resource ${name}, repeat this command, and start it again`,
        ]
      : [],
  );
}

/** A service that the new manager does not probe for would count as stopped. */
function unprobedServices(doc: CibDoc, status: ClusterStatus, now: Instant): readonly string[] {
  const forget = (node: XmlElement): XmlElement | undefined =>
    node.name === "lrm" ? undefined : node;
  const blank = withSection(doc.root, "status", (all) => all && mapElements(all, forget));
  const probes = new Set(
    schedule(cibDoc(blank), now)
      .graph.synapses.flatMap(({ actions }) => actions)
      .filter(({ operationKey }) => operationKey.endsWith("_monitor_0"))
      .map(({ primitive, node }) => `${withoutInstance(primitive?.id ?? "")} ${node?.name}`),
  );
  return activeLeaves(status)
    .filter(({ fenceDevice, remoteConnection }) => !fenceDevice && !remoteConnection)
    .flatMap(({ name, active }) =>
      active
        .filter((node) => !node.isRemote && !probes.has(`${name} ${node.name}`))
        .map(
          (node) =>
            `${name} runs on ${node.name}, where resource-discovery keeps a new manager from finding it; change that location constraint`,
        ),
    );
}

export function clusterLimits(
  doc: CibDoc,
  status: ClusterStatus,
  { groups, isWatched }: LimitContext,
  now: Instant,
): readonly string[] {
  return [
    ...dlmLimits(status, groups),
    ...(isWatched ? watchedRemotes(doc.root, status) : []),
    ...unprobedServices(doc, status, now),
  ];
}

/** Returns the problem if the new manager would not connect to these nodes again. @param held the state during the hold */
export function unmanagedConnections(held: ClusterStatus): readonly string[] {
  const ids = activeLeaves(held)
    .filter(({ remoteConnection, managed }) => remoteConnection && !managed)
    .map(({ id }) => id);
  return ids.length === 0
    ? []
    : [
        `no manager would connect to ${listText(ids)} again while that is unmanaged or in maintenance; end that first`,
      ];
}
