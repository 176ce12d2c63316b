/**
 * What the meta-data of agents says about them (BEHAVIOUR.md "Meta-data"). It is read at an agent's first operation, and again at
 * a start if it is outdated. Differs: it is read in parallel with the operation, not before it, so no start has to wait; only the
 * history entry of the first operation does.
 */
import type { Millis } from "../../../base/core.ts";
import { CrmError } from "../../../base/error.ts";
import { type AgentTraits, readTraits } from "../../ocf/traits.ts";
import type { JobDoneEvent, RunEffect } from "../api.ts";
import type { AgentOperation } from "../operations/history.ts";
import { agentRun } from "./environment.ts";

const TIMEOUT_MS = 10_000;
/** Meta-data older than this is read again, since an agent can be updated while the node runs. */
const STALE_MS = 10 * 60 * 1000;

interface Known {
  readonly traits: AgentTraits | undefined;
  readonly at: Millis;
}

function agentName(operation: AgentOperation): string {
  return `${operation.standard}:${operation.provider ?? ""}:${operation.agent}`;
}

export class AgentMetadata {
  private readonly known = new Map<string, Known>();
  private readonly asked = new Map<number, string>();
  private readonly port: { newJob(): number; effect(effect: RunEffect): void };

  constructor(port: { newJob(): number; effect(effect: RunEffect): void }) {
    this.port = port;
  }

  /** Reads the meta-data of an operation's agent if it is missing or outdated. */
  want(now: Millis, operation: AgentOperation): void {
    if (operation.standard !== "ocf" || operation.operation === "stop") return;
    const name = agentName(operation);
    const known = this.known.get(name);
    const isStale = known !== undefined && now - known.at >= STALE_MS;
    if (known !== undefined && !(operation.operation === "start" && isStale)) return;
    if ([...this.asked.values()].includes(name)) return;
    const job = this.port.newJob();
    this.asked.set(job, name);
    const query = { ...operation, operation: "meta-data", attributes: new Map<string, string>() };
    this.port.effect(agentRun(query, undefined, job, TIMEOUT_MS));
  }

  /** Takes the result of a job; returns false if it is not ours. */
  jobDone(now: Millis, event: JobDoneEvent): boolean {
    const name = this.asked.get(event.job);
    if (name === undefined) return false;
    this.asked.delete(event.job);
    const former = this.known.get(name)?.traits;
    const traits = event.exit === 0 ? tryTraits(event.stdout, name) : undefined;
    this.known.set(name, { traits: traits ?? former, at: now });
    return true;
  }

  /** Returns whether the agent's meta-data is being read for the first time. */
  isAwaited(operation: AgentOperation): boolean {
    const name = agentName(operation);
    return !this.known.has(name) && [...this.asked.values()].includes(name);
  }

  of(operation: AgentOperation): AgentTraits | undefined {
    return this.known.get(agentName(operation))?.traits;
  }
}

function tryTraits(text: string, name: string): AgentTraits | undefined {
  try {
    return readTraits(text, name);
  } catch (error) {
    if (error instanceof CrmError) return undefined;
    throw error;
  }
}
