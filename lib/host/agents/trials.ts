/** Runs the actions of agents that only look, for a command. Built-in agents share a process, as in the manager. */
import type { Primitive } from "../../pacemaker/cib/model.ts";
import { OUR_FEATURE_SET } from "../../pacemaker/cib/schema.ts";
import { agentEnvironment } from "../../pacemaker/manager/node/executor/environment.ts";
import { agentResult } from "../../pacemaker/manager/node/executor/exit-status.ts";
import type { AgentResult } from "../../pacemaker/manager/values/agent-result.ts";
import type { JobDoneEvent, RunEffect } from "../../pacemaker/manager/values/api.ts";
import { metaName } from "../../pacemaker/scheduler/graph/meta.ts";
import type { ResourceState } from "../../pacemaker/status/state.ts";
import { agentDefaults } from "./agent-defaults.ts";
import { AgentRunner } from "./agent-runner.ts";

export const TRIAL_MS = 20_000;

export interface Validation extends AgentResult {
  /** The agent's own exit code, if it has ended by itself. */
  readonly exit: number | undefined;
  /** What the agent has printed, which can have secrets. */
  readonly output: string;
}

export class AgentTrials {
  private readonly waiting: ((event: JobDoneEvent) => void)[] = [];
  private readonly runner: AgentRunner;

  /** @param tools names of our tools that agents can call */
  constructor(tools: readonly string[]) {
    // What an agent complains of here is no failure, and does not belong in the log.
    const env = { ...process.env, PCMK_logfile: "none", PCMK_logfacility: "none" };
    this.runner = new AgentRunner(
      (event) => this.waiting[event.job]?.(event),
      agentDefaults(env, tools),
    );
  }

  run(effect: Omit<RunEffect, "kind" | "job" | "timeoutMs">): Promise<JobDoneEvent> {
    return new Promise((resolve) => {
      const job = this.waiting.push(resolve) - 1;
      this.runner.run({ ...effect, kind: "run", job, timeoutMs: TRIAL_MS });
    });
  }

  /** Asks the OCF agent of a resource whether it could run on this host. */
  async validate(
    { name: resource, meta }: ResourceState,
    { standard, provider, agent }: Primitive,
    parameters: ReadonlyMap<string, string>,
  ): Promise<Validation> {
    const attributes = new Map([
      ...parameters,
      ...[...meta].map(([name, value]) => [metaName(name), value] as const),
      ["CRM_meta_timeout", String(TRIAL_MS)],
      ["crm_feature_set", OUR_FEATURE_SET],
    ]);
    const call = { standard, provider, agent, resource };
    const action = "validate-all";
    const environment = agentEnvironment({ ...call, attributes });
    const end = await this.run({ ...call, action, environment });
    const output = `${end.stdout}${end.stderr}`.trim();
    return { ...agentResult(end, standard, action, agent, TRIAL_MS), exit: end.exit, output };
  }
}
