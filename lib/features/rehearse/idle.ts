/** Services that are of no use before anything has failed: is that so in the real cluster too, or only in the simulation? */
import { listText } from "../../base/list-text.ts";
import type { LocalInstant } from "../../base/time/instant.ts";
import { parseXml } from "../../base/xml/parse.ts";
import { type CibDoc, cibDoc, withSection } from "../../pacemaker/cib/document.ts";
import { inject } from "../../pacemaker/simulate/inject.ts";
import { atRest } from "../../pacemaker/simulate/settle.ts";
import { readStatus } from "../../pacemaker/status/status.ts";
import type { UnknownAttribute } from "./agent-attributes.ts";
import type { Availability } from "./availability.ts";
import { type RunningServices, runningIn } from "./baseline.ts";
import type { ClusterFeatures } from "./features.ts";
import { withAttributesOnAll } from "./node-entries.ts";
import { isIntended, type MissingService, reasonsFor } from "./reasons.ts";

/** A service about which a rehearsal says nothing. */
export interface UnsimulatedService {
  readonly service: string;
  /** A phrase about "it", without a full stop. */
  readonly reason: string;
}

export interface IdleServices {
  /** They do not run, and the scheduler does not run them either. */
  readonly neverStarted: readonly MissingService[];
  /** They run, but without a primary. */
  readonly neverPromoted: readonly MissingService[];
  readonly unsimulated: readonly UnsimulatedService[];
}

/** A cluster in the simulator. */
interface StartedCluster {
  readonly cluster: ClusterFeatures;
  readonly availability: Availability;
  readonly controller: { readonly doc: CibDoc } | undefined;
  readonly instant: LocalInstant;
  readonly hasAgentFailed: boolean;
}

/** Returns why these services do not run at the moment. */
export function missingNow(
  stage: StartedCluster,
  services: readonly string[],
): readonly MissingService[] {
  const { controller, instant } = stage;
  return controller === undefined ? [] : reasonsFor(controller.doc, instant, services);
}

/**
 * Returns what the scheduler runs in the rehearsed configuration once all nodes are online.
 * @param attributes those that all nodes have in addition
 * @param first a node that is alone for a while
 */
function scheduled(
  { cluster, instant }: StartedCluster,
  attributes: readonly UnknownAttribute[],
  first?: string,
): RunningServices {
  const root = withSection(parseXml(cluster.cib, "the rehearsed CIB"), "nodes", (nodes) =>
    nodes === undefined ? nodes : withAttributesOnAll(nodes, attributes),
  );
  const names = cluster.nodes.map(({ name }) => name);
  const atRestWith = (doc: CibDoc, nodesUp: readonly string[]) => {
    const injections = {
      quorum: "true",
      watchdog: undefined,
      operations: [],
      nodesFailed: [],
      nodesUp,
      nodesDown: names.filter((name) => !nodesUp.includes(name)),
      ticketsGranted: cluster.tickets,
      ticketsRevoked: [],
      ticketsStandby: [],
      ticketsActivated: [],
    };
    return atRest(readStatus(inject(doc, injections, instant.now).doc, instant));
  };
  const start = first === undefined ? cibDoc(root) : atRestWith(cibDoc(root), [first]).cib.doc;
  return runningIn(atRestWith(start, names), cluster);
}

const BETTER_INPUT = "rehearse the CIB of the running cluster";
/** How many nodes are tried as the first one. */
const MOST_FIRSTS = 4;

function once<Result>(compute: () => Result): () => Result {
  let result: Result | undefined;
  return () => (result ??= compute());
}

/** Returns a function that says why a service's absence proves nothing; undefined if it does. */
function doubts(
  stage: StartedCluster,
): (missing: MissingService, runs: boolean) => string | undefined {
  const { real, unknown, nodes, promotable } = stage.cluster;
  const asConfigured = once(() => scheduled(stage, []));
  const withUnknown = once(() => scheduled(stage, unknown));
  // Real agents often refuse to start, or give no score, where they could not be promoted. Here, a tie can place them there.
  const isUndecided = !real.hasState && promotable.some((name) => !stage.availability.isUp(name));
  const firsts = isUndecided ? nodes.slice(0, MOST_FIRSTS) : [];
  const inTurn = once(() => firsts.map(({ name }) => scheduled(stage, [], name)));
  return (missing, runs) => {
    const { service, kind, reason } = missing;
    const isIn = ({ running, promoted }: RunningServices) =>
      (runs ? promoted : running).includes(service);
    const why = kind === "unnoticed" ? "" : ` (${reason})`;
    const failure = `${runs ? "promotes" : "runs"} it, but the simulated one does not${why}`;
    if (isIn(real)) return `the real cluster ${failure}`;
    if (!real.hasState && (kind === "maintenance" || kind === "unmanaged")) {
      return "the cluster does not manage it, and without a status nobody knows where it runs";
    }
    // Which service is left without capacity depends on the past, but one is.
    if (isIntended(missing) || missing.isTooLarge || stage.hasAgentFailed) return undefined;
    if (isIn(asConfigured())) return `a cluster with this configuration ${failure}`;
    if (inTurn().some(isIn)) {
      return `it depends on which node starts first, and on the promotion scores of the real agents${why}; ${BETTER_INPUT}`;
    }
    if (unknown.length === 0 || !isIn(withUnknown())) return undefined;
    const names = listText(unknown.map(({ name }) => name));
    const agents = listText([...new Set(unknown.flatMap((one) => one.agents))], 3);
    return `its rules test ${names}, which no node has, but which ${agents} may set; ${BETTER_INPUT}`;
  };
}

/** Sorts the services that cannot be used in a cluster that has just started. */
export function idleServices(stage: StartedCluster): IdleServices {
  const { cluster, availability, controller } = stage;
  const idle = cluster.services.filter((name) => !availability.isUp(name));
  if (controller === undefined) {
    const reason = "the simulated nodes did not form a cluster";
    const unsimulated = idle.map((service) => ({ service, reason }));
    return { neverStarted: [], neverPromoted: [], unsimulated };
  }
  const doubtAbout = doubts(stage);
  const all = missingNow(stage, idle).map((missing) => {
    const runs = [...availability.statesOf(missing.service).values()].includes("started");
    return { missing, runs, doubt: doubtAbout(missing, runs) };
  });
  const certain = all.filter(({ doubt }) => doubt === undefined);
  return {
    neverStarted: certain.flatMap(({ missing, runs }) => (runs ? [] : missing)),
    neverPromoted: certain.flatMap(({ missing, runs }) => (runs ? missing : [])),
    unsimulated: all.flatMap(({ missing: { service }, doubt }) =>
      doubt === undefined ? [] : { service, reason: doubt },
    ),
  };
}
