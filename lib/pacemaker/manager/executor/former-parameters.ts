/**
 * A probe has the configured parameters. If those have changed since the start, it can miss what still runs with the former ones, such as
 * an address. So a probe that finds nothing is repeated with them (BEHAVIOUR.md "Running operations").
 *
 * Differs: after a clean-up, the originals forget such a resource, and it runs on.
 */
import type { Millis } from "../../../base/core.ts";
import { Exit } from "../../../base/exit.ts";
import { provesStopped } from "../activity.ts";
import type { Launch } from "../claims/things.ts";
import {
  type AgentOperation,
  effectiveRc,
  type Outcome,
  operationDigest,
} from "../operations/history.ts";
import { type ExecutorCommand, withLaunch } from "./resource.ts";

const textOf = ({ standard, provider, agent, attributes }: Launch): string =>
  [standard, provider, agent, operationDigest(attributes, 0)].join(" ");

/** Returns the probe with the former agent and parameters; undefined if they are the same. */
export function formerProbe(probe: AgentOperation, former: Launch): AgentOperation | undefined {
  return textOf(probe) === textOf(former) ? undefined : withLaunch(probe, former);
}

/** Returns the second probe, if one is due. Both share the timeout of the first. */
export function probeAgain(
  command: ExecutorCommand,
  outcome: Outcome,
  now: Millis,
): ExecutorCommand | undefined {
  const { operation, nextProbe, timeoutMs, startedAt } = command;
  if (nextProbe === undefined || !provesStopped({ ...operation, ...outcome })) return undefined;
  return {
    ...command,
    operation: nextProbe,
    nextProbe: undefined,
    firstProbe: { operation, outcome },
    timeoutMs: Math.max(1, Math.floor(timeoutMs - (now - startedAt))),
  };
}

/** Returns what is reported after the second probe. Only a find counts, because the former parameters may be what made the agent fail. */
export function findOrFirst(
  second: ExecutorCommand,
  first: NonNullable<ExecutorCommand["firstProbe"]>,
  outcome: Outcome,
): readonly [ExecutorCommand, Outcome] {
  const rc = effectiveRc(outcome.rc);
  if (rc === Exit.ok || rc === Exit.promoted) return [second, outcome];
  return [{ ...second, operation: first.operation }, first.outcome];
}
