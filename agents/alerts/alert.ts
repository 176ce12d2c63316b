/** What the alert agents share: the event in their environment (lib/pacemaker/manager/BEHAVIOUR.md "Alerts"), and how they fail. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { type ProgramResult, reasonOf } from "../agent.ts";
import { EXIT_NOT_FOUND } from "../call.ts";
import type { AgentProgram, ProgramCall } from "../program.ts";

const PREFIX = "CRM_alert_";
/** Less than an alert's default timeout, so that the log tells who did not answer. */
export const DEADLINE_MS = 20_000;

/** The variables of an event without their prefix. Empty ones are left out. */
export type Alert = Readonly<Record<string, string | undefined>>;

/** Keeps text on one line, so that it cannot pass for another entry or header. */
export function oneLine(text: string): string {
  return text.replace(/\p{Cc}/gu, (one) =>
    JSON.stringify(one)
      .slice(1, -1)
      .replace(/\p{Cc}/u, "?"),
  );
}

/** Returns the event as a sentence, in the words of the original agents, which users' filters expect. */
export function sentence(alert: Alert): string {
  const {
    kind,
    node = "",
    desc = "",
    task = "",
    rsc = "",
    interval = "0",
    target_rc = "0",
  } = alert;
  if (kind === "node") return `Node '${node}' is now '${desc}'`;
  if (kind === "service" || kind === "takeover") return desc;
  if (kind === "fencing") return `Fencing ${desc}`;
  if (kind === "attribute") {
    const { attribute_name = "", attribute_value = "" } = alert;
    return `Attribute '${attribute_name}' on node '${node}' was updated to '${attribute_value}'`;
  }
  if (kind !== "resource") return `Unhandled ${kind} alert`;
  const operation = interval === "0" ? task : `${task} (${interval})`;
  const target = target_rc === "0" ? "" : ` (target: ${target_rc})`;
  return `Resource operation '${operation}' for '${rsc}' on '${node}': ${desc}${target}`;
}

/** Returns a line for each variable. */
export function variableLines(alert: Alert): string {
  return Object.entries(alert)
    .map(([name, value = ""]) => `${oneLine(`${PREFIX}${name}=${value}`)}\n`)
    .join("");
}

/** Throws unless the program has delivered the alert. @param source where to get the program. */
export function checkDelivery(program: string, source: string, done: ProgramResult): void {
  if (done.exit === 0) return;
  if (done.exit === EXIT_NOT_FOUND)
    throw new CrmError(`${program} cannot be run; install ${source}`);
  throw new CrmError(`${program} has failed: ${done.stderr.trim() || `exit code ${done.exit}`}`);
}

/**
 * Creates an alert agent. Whatever `deliver` throws becomes a line in the cluster's log.
 * @param recipient what the recipient is for this agent.
 */
export function defineAlert(
  recipient: string,
  deliver: (to: string, alert: Alert, call: ProgramCall) => Promise<void> | void,
): AgentProgram {
  const failure = (text: string) => ({ exit: Exit.error, err: `${oneLine(text)}\n` });
  return async (call) => {
    const variables = Object.entries(call.env).filter(
      ([name, value]) => name.startsWith(PREFIX) && value !== "",
    );
    const alert: Alert = Object.fromEntries(
      variables.sort().map(([name, value]) => [name.slice(PREFIX.length), value]),
    );
    const { kind, desc, recipient: to } = alert;
    if (kind === undefined)
      return failure(`${PREFIX}kind is not set: this is an alert agent, which the cluster runs`);
    if (to === undefined) return failure(`The alert needs a recipient: ${recipient}`);
    if (kind === "resource" && desc === "Cancelled") return { exit: Exit.ok };
    try {
      await deliver(to, alert, call);
      return { exit: Exit.ok };
    } catch (error) {
      return failure(`The alert was not delivered: ${reasonOf(error)}`);
    }
  };
}
