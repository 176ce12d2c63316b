/** Asks a fence device whether it could fence, with queries only. */
import { type AgentTrials, TRIAL_MS } from "../../../host/agents/trials.ts";
import { readAbilities } from "../../../pacemaker/manager/node/fencer/agent.ts";
import { resultOf } from "../../../pacemaker/manager/node/fencer/calls.ts";
import type { Device, FenceAgentAction } from "../../../pacemaker/manager/node/fencer/device.ts";
import { listedHosts } from "../../../pacemaker/manager/node/fencer/reach.ts";
import type { NodeState } from "../../../pacemaker/status/state.ts";
import type { StandbyFacts } from "../../../wire/standby-facts.ts";

const IS_OFF = 2;

/** Asks a device about those of these nodes that it is meant for, one after the other. */
export async function tryFencing(
  trials: AgentTrials,
  device: Device,
  nodes: readonly NodeState[],
): Promise<StandbyFacts["fencing"]> {
  const targets = nodes.filter(({ name }) => device.check !== "static-list" || device.lists(name));
  if (targets.length === 0) return [];
  const { id: resource, agent } = device;
  const call = async (action: FenceAgentAction, target?: string, argument?: string) => {
    const input = device.input(action, target, argument);
    const effect = { standard: "stonith", provider: undefined, agent, resource, action, input };
    const event = await trials.run({ ...effect, environment: {} });
    const result = resultOf(event, agent, TRIAL_MS);
    return { ...result, reason: event.reason || result.reason || `exit code ${result.exit}` };
  };
  const abilities = readAbilities((await call("metadata")).output, agent);
  // The configuration can replace an action by any other, also by one that fences.
  const has = (action: string): boolean =>
    abilities?.actions.has(action) === true && device.wordFor(action) === action;
  const isByList =
    has("list") && (!has("status") || (device.check ?? "dynamic-list") === "dynamic-list");
  const general =
    has("status") && !isByList ? undefined : await call(isByList ? "list" : "monitor");
  const failureFor = async ({ name, online }: NodeState): Promise<string | undefined> => {
    const plug = device.nameOf(name);
    const isListed = general?.isDone && listedHosts(general.output).has(plug.toLowerCase());
    // Like the fencer, this falls back on the status if the list fails.
    if (general?.isDone === false && !has("status")) return `fails: ${general.reason}`;
    if (isByList && general?.isDone && !isListed) return `does not list ${plug}`;
    if (!has("status")) return undefined;
    const { isDone, exit, reason } = await call("status", name, abilities?.hostArgument);
    if (exit === IS_OFF) return online ? `says that ${plug} is off, although it runs` : undefined;
    return isDone ? undefined : `fails for ${plug}: ${reason}`;
  };
  const found = [];
  for (const node of targets) {
    const failure = device.problem(node.name) ?? (await failureFor(node));
    found.push({ device: resource, target: node.name, failure });
  }
  return found;
}
