/** What the agents of a service need from their host. The simulator has hosts of its own (test/sim/service-hosts.ts). */

import { hostLinks } from "../../../lib/runtime/ffi/links.ts";
import type { AgentCall } from "../../agent.ts";
import { readState, removeState, writeState } from "../state-file.ts";
import type { Steps } from "./steps.ts";
import { runSteps } from "./steps.ts";

export interface ServiceHost {
  readonly readState: typeof readState;
  readonly writeState: typeof writeState;
  readonly removeState: typeof removeState;
  readonly links: typeof hostLinks;
}

export const THIS_HOST: ServiceHost = { readState, writeState, removeState, links: hostLinks };

/** Returns the exit code of an action, at once or after its steps. */
export type HostAction<Host> = (call: AgentCall, host: Host) => Steps<number> | number;

/** Returns an action as an agent runs it on a real host. */
export function onHost<Host>(
  hostOf: (call: AgentCall) => Host,
  action: HostAction<Host>,
): (call: AgentCall) => Promise<number> | number {
  return (call) => {
    const steps = action(call, hostOf(call));
    if (typeof steps === "number") return steps;
    return new Promise((done, fail) => runSteps(steps, done, fail));
  };
}
