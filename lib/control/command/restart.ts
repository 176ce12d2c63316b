/** Restarts resources, and what the cluster stops with them. The configuration is the same afterwards. */

import { CrmError, isRejection } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { idOf, withAttr, type XmlElement } from "../../base/xml/node.ts";
import type { Session } from "../../cli/tool.ts";
import { findObject, lineOf } from "../../crm/objects.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import { appendToSection, cibDoc } from "../../pacemaker/cib/document.ts";
import { banFromNode, banId } from "../../pacemaker/cib/move-constraints.ts";
import { authoredStops, OWN_BAN } from "../../pacemaker/status/own-stops.ts";
import type { ClusterStatus, ResourceState } from "../../pacemaker/status/state.ts";
import { leavesOf } from "../../pacemaker/status/tree.ts";
import { planEdit } from "../../pacemaker/view/edit-plan.ts";
import { changedMeanwhile, DeniedChange } from "../change/commit.ts";
import type { ControlPorts } from "../change/ports.ts";
import { deniedPartText } from "../verbs/members.ts";
import { hasStopped, resourcesNamed, withWholeServices } from "../verbs/named.ts";
import { OwnStop, withWholeStop } from "../verbs/own-stop.ts";
import { requireQuorum } from "./deletion.ts";
import { expectRest, untilRest } from "./settling.ts";
import type { StopRequest } from "./while-stopped.ts";
import { whileStopped } from "./while-stopped.ts";

export interface RestartOptions extends Pick<StopRequest, "limitMs" | "interruptedExit" | "watch"> {
  /** Only the instances of a clone on this node. */
  readonly node?: string | undefined;
}

/** Returns one of these resources, or of their groups and clones, that another command has stopped for a while. */
function stoppedByOther(root: XmlElement, ids: readonly string[]): string | undefined {
  const topOf = (id: string): XmlElement | undefined => lineOf(root, id).at(-1);
  return authoredStops(root).find(
    ({ resource, isMove }) => !isMove && ids.map(topOf).includes(topOf(resource)),
  )?.resource;
}

/** Returns once the resources are allowed to start again. Two restarts at once take turns. @throws CrmError */
export async function restartResources(
  session: Session,
  ports: ControlPorts,
  named: readonly string[],
  options: RestartOptions = {},
): Promise<void> {
  const live = await ports.cib.query();
  const ids = withWholeServices(live.root, ports.cluster.now(), named, "target-role");
  try {
    await restartInTurn(session, ports, live, ids, options);
  } catch (error) {
    const rest = ids.filter((id) => !named.includes(id));
    if (!(error instanceof DeniedChange) || rest.length === 0) throw error;
    await restartInTurn(session, ports, await ports.cib.query(), named, options);
    for (const id of rest) session.warn(`${deniedPartText(id)}\n`);
  }
}

async function restartInTurn(
  session: Session,
  ports: ControlPorts,
  start: CibDoc,
  ids: readonly string[],
  options: RestartOptions,
): Promise<void> {
  let live = start;
  const missing = ({ cib }: ClusterStatus): string | undefined => {
    const id = stoppedByOther(cib.doc.root, ids);
    return id && `another command has stopped ${id} for a while`;
  };
  for (;;) {
    if (stoppedByOther(live.root, ids)) {
      const { limitMs } = options;
      expectRest(await untilRest(session, () => ports.cib.query(), { limitMs, missing }));
      live = await ports.cib.query();
      continue;
    }
    if (await restartOnce(session, ports, live, ids, options)) return;
    live = await ports.cib.query();
    if (!stoppedByOther(live.root, ids)) throw changedMeanwhile();
  }
}

/** A resource on a node. */
interface Copy {
  readonly name: string;
  readonly on: string;
}

const stillActive =
  (copies: readonly Copy[]) =>
  ({ cib, time }: ClusterStatus): readonly string[] =>
    copies
      .filter(({ name, on }) =>
        resourcesNamed(cib.doc, time, name).some((one) => !hasStopped(one, on)),
      )
      .map(({ name }) => name);

/** Without fencing, a node that was cut off takes the copies on the other nodes for stopped. @throws CrmError */
function requireSight(status: ClusterStatus, copies: readonly Copy[]): void {
  // A bundle's own node goes offline with every stop.
  const away = status.nodes.filter(({ online, isRemote }) => !online && !isRemote);
  if (away.some(({ name }) => copies.some(({ on }) => on === name))) requireQuorum(status);
}

/** Returns false if somebody else has changed a target role since `live` was read. @throws CrmError */
async function restartOnce(
  session: Session,
  ports: ControlPorts,
  live: CibDoc,
  ids: readonly string[],
  { node, ...options }: RestartOptions,
): Promise<boolean> {
  const now = ports.cluster.now();
  const active = (doc: CibDoc, id: string): readonly ResourceState[] =>
    resourcesNamed(doc, now, id)
      .flatMap(leavesOf)
      .filter((leaf) => !hasStopped(leaf, node));
  const copies = (leaves: readonly ResourceState[]) =>
    leaves.flatMap(({ name, active: nodes }) => nodes.map((one) => ({ name, on: one.name })));
  const own = ids.flatMap((id) => {
    const managed = active(live, id).filter((leaf) => leaf.managed && !leaf.blocked);
    // The members before it could not stop, and those after it would stop in vain.
    const inTheWay = active(live, id).find(
      (leaf) =>
        !managed.includes(leaf) &&
        managed.some(
          (one) =>
            one.parent === leaf.parent &&
            one.parent?.variant === "group" &&
            one.parent.children.indexOf(one) < one.parent.children.indexOf(leaf),
        ),
    );
    if (managed.length > 0 && inTheWay === undefined) return copies(managed);
    throw new CrmError(
      `the cluster cannot restart ${inTheWay?.name ?? id} now: unmanaged, blocked or in maintenance`,
    );
  });
  // With the usual id, a ban that somebody makes meanwhile would be removed with this one.
  const bans =
    node === undefined
      ? undefined
      : ids.map((resource) =>
          withAttr(
            banFromNode({ resource, node, until: undefined }),
            "id",
            `${banId(resource, node)}${OWN_BAN}`,
          ),
        );
  const known = bans?.map(idOf).find((id) => findObject(live.root, id));
  if (known !== undefined) throw new CrmError(`${known} already bans it from ${node}`, Exit.exists);
  const stopping = bans
    ? appendToSection(live.root, "constraints", ...bans)
    : withWholeStop(live.root, ids, now);
  const plan = planEdit(live, cibDoc(stopping), now);
  if (isRejection(plan)) throw new CrmError(plan.text);
  // Without an order, these stop at their own pace, and an early start would spare the rest of them.
  const others = plan.changes.flatMap(({ kind, resource = "", from = "" }) =>
    kind === "stop" ? { name: resource, on: from } : [],
  );
  return await whileStopped(session, ports, {
    ...options,
    stop: new OwnStop(live.root, stopping),
    watch(status) {
      options.watch?.(status);
      requireSight(status, own);
    },
    running: stillActive(own),
    followers: stillActive(others),
    failedExit: Exit.error,
  });
}
