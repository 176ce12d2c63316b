/**
 * What happens if a stop fails while another node may take over: the resource's processes are killed, then its agent is asked
 * whether it is still running. The answer decides, not what was killed. In all other cases, a failed stop is left to the
 * administrator.
 */
import type { AgentTraits } from "../../ocf/traits.ts";
import type { EndProcessesEffect, JobDoneEvent, RunEffect } from "../api.ts";
import type { AgentOperation } from "../operations/history.ts";
import { agentRun } from "./environment.ts";
import { agentResult } from "./exit-status.ts";

const MONITOR_MS = 20_000;
const SECOND_COPY = "another node may start a second copy. Stop it by hand, or power off this node";
const NOT_RUNNING = 7;
const NOT_INSTALLED = 5;

interface Case {
  readonly operation: AgentOperation;
  readonly traits: AgentTraits | undefined;
  readonly reason: string;
  readonly then: (isDown: boolean) => void;
  ended: string;
}

export interface LastResortPort {
  newJob(): number;
  effect(effect: EndProcessesEffect | RunEffect): void;
  log(level: "error" | "warning", text: string): void;
}

/** Returns possible PID files of the agent. Some agents have one parameter for the file name and another for its folder. */
function pidFiles(operation: AgentOperation, traits: AgentTraits | undefined): readonly string[] {
  const places = [...(traits?.paths ?? [])].map(
    ([name, byDefault]) => [name, operation.attributes.get(name) ?? byDefault] as const,
  );
  const folders = places.filter(([name]) => /dir/i.test(name)).map(([, path]) => path);
  return places.flatMap(([name, path]) => {
    if (path === "" || !/pid/i.test(name)) return [];
    return path.startsWith("/") ? [path] : folders.map((folder) => `${folder}/${path}`);
  });
}

export class LastResort {
  private readonly port: LastResortPort;
  private readonly ending = new Map<number, Case>();
  private readonly asking = new Map<number, Case>();

  constructor(port: LastResortPort) {
    this.port = port;
  }

  get isIdle(): boolean {
    return this.ending.size === 0 && this.asking.size === 0;
  }

  /** Handles a failed stop; calls `then` with whether the resource is down after all. */
  begin(
    operation: AgentOperation,
    traits: AgentTraits | undefined,
    reason: string,
    then: (isDown: boolean) => void,
  ): void {
    const job = this.port.newJob();
    this.ending.set(job, { operation, traits, reason, then, ended: "" });
    const { resource, standard, agent } = operation;
    const files = pidFiles(operation, traits);
    this.port.effect({ kind: "end-processes", job, resource, standard, agent, pidFiles: files });
  }

  /** Takes the result of a job; returns false if it is not ours. */
  jobDone(event: JobDoneEvent): boolean {
    const ended = this.ending.get(event.job);
    if (ended !== undefined) {
      this.ending.delete(event.job);
      this.ask({ ...ended, ended: event.stdout });
      return true;
    }
    const asked = this.asking.get(event.job);
    if (asked === undefined) return false;
    this.asking.delete(event.job);
    this.judge(asked, event);
    return true;
  }

  private ask(one: Case): void {
    const attributes = new Map(one.operation.attributes);
    attributes.delete("CRM_meta_interval");
    attributes.set("CRM_meta_timeout", String(MONITOR_MS));
    const operation: AgentOperation = { ...one.operation, operation: "monitor", attributes };
    const job = this.port.newJob();
    this.asking.set(job, one);
    this.port.effect(agentRun(operation, one.traits, job, MONITOR_MS));
  }

  private judge({ operation, reason, ended, then }: Case, event: JobDoneEvent): void {
    const { resource, standard, agent } = operation;
    const { rc } = agentResult(event, standard, "monitor", agent, MONITOR_MS);
    const isDown = rc === NOT_RUNNING || rc === NOT_INSTALLED;
    const what = `${resource} did not stop (${reason}); ${ended}`;
    if (isDown) this.port.log("warning", `${what}, and it is down now`);
    else this.port.log("error", `${what}, but it may STILL BE RUNNING here: ${SECOND_COPY}`);
    then(isDown);
  }
}
