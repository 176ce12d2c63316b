/**
 * crm_resource --restart: sets a resource's target-role to Stopped, waits until it has stopped, and restores the
 * previous configuration, even if the resource does not stop in time or the user presses Ctrl-C. With --node, only a clone's
 * instance on that node restarts: a temporary ban stops it.
 */
import { CrmError, Interrupted } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { attr, childrenOf, element, idOf } from "../../base/xml/node.ts";
import { CallOption } from "../../pacemaker/cib/operations.ts";
import { locationsOf } from "../../pacemaker/status/locations.ts";
import type { ResourceState } from "../../pacemaker/status/state.ts";
import { rootOf } from "../../pacemaker/status/tree.ts";
import { Interruption } from "../../runtime/typing/interruption.ts";
import { hasStopped } from "../manager/settling.ts";
import {
  change,
  configId,
  findResource,
  freshStatus,
  type ResourceContext,
  refuseInstance,
  wantedNode,
  wantedResource,
} from "./context.ts";
import { waitSettled } from "./history.ts";
import { banTemporarily } from "./relocate.ts";

const ROLE = "target-role";
/** The exit code that shells report for a program ended by Ctrl-C. */
const EXIT_INTERRUPTED = 130;

interface RolePair {
  readonly set: string;
  readonly id: string;
  /** The configured value; undefined if there is no such nvpair. */
  readonly value: string | undefined;
}

function rolePair(resource: ResourceState): RolePair {
  const { xml } = resource.config;
  for (const set of childrenOf(xml, "meta_attributes")) {
    const pair = childrenOf(set, "nvpair").find((p) => attr(p, "name") === ROLE);
    if (pair !== undefined) return { set: idOf(set), id: idOf(pair), value: attr(pair, "value") };
  }
  const [first] = childrenOf(xml, "meta_attributes");
  const set = first === undefined ? `${configId(resource)}-meta_attributes` : idOf(first);
  return { set, id: `${set}-${ROLE}`, value: undefined };
}

async function setRole(
  context: ResourceContext,
  resource: ResourceState,
  pair: RolePair,
  value: string,
): Promise<void> {
  const { xml } = resource.config;
  const inner = element("nvpair", { id: pair.id, name: ROLE, value });
  const data = element(xml.name, { id: idOf(xml) }, [
    element("meta_attributes", { id: pair.set }, [inner]),
  ]);
  const options = CallOption.canCreate;
  await change(context, { op: "cib_modify", section: "resources", data, options });
}

async function restoreRole(
  context: ResourceContext,
  resource: ResourceState,
  pair: RolePair,
): Promise<void> {
  if (pair.value !== undefined) return setRole(context, resource, pair, pair.value);
  const data = element("nvpair", { id: pair.id, name: ROLE });
  await change(context, { op: "cib_delete", section: "resources", data });
}

/** Stops the whole resource by its target-role. Returns a function that restores the role. */
async function stopTemporarily(
  context: ResourceContext,
  resource: ResourceState,
): Promise<() => Promise<void>> {
  const pair = rolePair(resource);
  await setRole(context, resource, pair, "Stopped");
  return () => restoreRole(context, resource, pair);
}

/** Returns whether the resource runs on the node, or, without a node, anywhere. */
function runsOn(resource: ResourceState | undefined, node: string | undefined): boolean {
  const places = resource === undefined ? [] : locationsOf(resource);
  return node === undefined ? places.length > 0 : places.some((place) => place.node === node);
}

export async function restart(context: ResourceContext): Promise<number> {
  const asked = wantedResource(context);
  refuseInstance(context, asked);
  const node = wantedNode(context)?.name;
  if (context.source.kind !== "live") {
    throw new CrmError("--restart needs a running cluster, not a CIB file", Exit.unimplemented);
  }
  const resource = context.request.force ? asked : rootOf(asked);
  const id = configId(resource);
  if (!runsOn(resource, node)) {
    const where = node === undefined ? "anywhere" : `on ${node}`;
    throw new CrmError(`${id} is not running ${where} and so cannot be restarted`, Exit.noSuch);
  }
  const instanceNode = resource.variant === "clone" ? node : undefined;
  const restore =
    instanceNode === undefined
      ? await stopTemporarily(context, resource)
      : await banTemporarily(context, resource, instanceNode);
  const isRunning = async () => runsOn(findResource(await freshStatus(context), id), instanceNode);
  const isDown = async (): Promise<boolean> => {
    const now = findResource(await freshStatus(context), id);
    return now === undefined || hasStopped(now, instanceNode);
  };
  const interruption = new Interruption();
  const interruptible = { ...context, session: interruption.session(context.session) };
  let isStopped = false;
  try {
    await interruption.during(() => waitSettled(interruptible, isDown));
    isStopped = !(await isRunning());
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    throw new CrmError(`interrupted; ${id} can start again`, EXIT_INTERRUPTED);
  } finally {
    await restore();
  }
  await waitSettled(context);
  if (!isStopped) {
    const text = `${id} did not stop; its configuration has been restored`;
    throw new CrmError(text, Exit.error);
  }
  if (!(await isRunning())) throw new CrmError(`${id} did not start again`, Exit.error);
  context.output.line(`Restarted ${id}`);
  return Exit.ok;
}
