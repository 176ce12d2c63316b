/** What the status of a real cluster says about its agents: how long their actions take, and which ones fail. */
import type { Millis } from "../../base/core.ts";
import { parseIntervalMs, parseTimeoutMs } from "../../base/time/interval.ts";
import type { Primitive } from "../../pacemaker/cib/model.ts";
import type { ActionTries } from "../../pacemaker/history/record.ts";
import type { AgentInfo } from "../../pacemaker/ocf/metadata.ts";
import type { GraphPrimitive } from "../../pacemaker/scheduler/graph/model.ts";
import type { DurationOf } from "../../pacemaker/simulate/timetable.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import { withoutInstance } from "../../pacemaker/status/tree.ts";

const ACTIONS = ["start", "stop", "monitor", "promote", "demote", "migrate_to", "migrate_from"];
/** Agents advise timeouts that are about this many times as long as the action usually takes. */
const TIMEOUT_TO_USUAL = 20;

/** Returns the key of an action in `times`. */
export const actionKey = (resource: string, action: string) =>
  `${withoutInstance(resource)} ${action}`;

/** How long actions take, in milliseconds, by `actionKey`. */
export interface ActionTimes {
  readonly times: ReadonlyMap<string, Millis>;
  /** Resources for which the times are only estimated, as the cluster has never started them. */
  readonly estimated: readonly string[];
}

function inGraph({ id, standard, provider, agent }: Primitive): GraphPrimitive {
  return { id, standard, agent, ...(provider !== undefined && { provider }) };
}

/**
 * Returns how long actions take: as long as the longest time that the cluster remembers, or else what the agent's meta-data suggests.
 * @param agentOf returns the meta-data of an agent, if it is known
 */
export function actionTimes(
  primitives: readonly Primitive[],
  past: DurationOf,
  agentOf: (primitive: Primitive) => AgentInfo | undefined,
): ActionTimes {
  const times = new Map<string, Millis>();
  for (const primitive of primitives) {
    const { id } = primitive;
    const info = agentOf(primitive);
    for (const action of ACTIONS) {
      const advised = info?.actions.find(({ name }) => name === action)?.attrs.get("timeout");
      const timeoutMs = parseIntervalMs(advised ?? "");
      const guess = timeoutMs === undefined ? undefined : timeoutMs / TIMEOUT_TO_USUAL;
      const ms = past(inGraph(primitive), action) ?? guess;
      if (ms !== undefined) times.set(actionKey(id, action), ms);
    }
  }
  const estimated = primitives.filter((one) => past(inGraph(one), "start") === undefined);
  return { times, estimated: estimated.map(({ id }) => id) };
}

/**
 * Reads how long services take, as users say it: "db=65s" for its start, "db.stop=90s" for another action.
 * Undefined if it has another form.
 */
export function parseTakes(text: string): readonly [key: string, ms: Millis] | undefined {
  const [, service = "", action = "start", time = ""] =
    /^(.+?)(?:\.(start|stop|monitor|promote|demote))?=(.+)$/.exec(text) ?? [];
  const ms = parseTimeoutMs(time);
  return service === "" || ms === undefined ? undefined : [actionKey(service, action), ms];
}

/** A service that did not start on a node when the cluster last tried. */
export interface KnownFailure {
  readonly node: string;
  readonly resource: string;
  readonly action: string;
}

/** Returns the starts that failed on a node and have not succeeded there since. They will fail again. */
export function knownFailures({ histories }: ClusterStatus): readonly KnownFailure[] {
  return histories.flatMap(({ node, id, operations }) => {
    const last = operations.findLast(({ task }) => task === "start");
    const isFailed = last !== undefined && last.callId >= 0 && last.rc !== 0;
    return isFailed ? [{ node: node.name, resource: withoutInstance(id), action: "start" }] : [];
  });
}

/** An action that fails now and then. */
export interface UnreliableAction extends ActionTries {
  readonly service: string;
  readonly action: string;
}

/** Returns the actions that sometimes failed and sometimes did not. What always fails is known from the status. */
export function unreliableActions(
  services: readonly string[],
  tries: ReadonlyMap<string, ActionTries>,
): readonly UnreliableAction[] {
  return services.flatMap((service) =>
    ACTIONS.flatMap((action) => {
      const { tried, failed } = tries.get(actionKey(service, action)) ?? { tried: 0, failed: 0 };
      return failed > 0 && failed < tried ? [{ service, action, tried, failed }] : [];
    }),
  );
}
