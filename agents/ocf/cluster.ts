/** How agents use the cluster's tools. They are part of this program, so nothing depends on the search path. */
import { CrmError, messageOf } from "../../lib/base/error.ts";
import { selfCommand } from "../../lib/runtime/command-line.ts";
import type { AgentCall, ProgramResult } from "../agent.ts";

type Caller = Pick<AgentCall, "run">;

export function runTool(call: Caller, ...words: readonly string[]): Promise<ProgramResult> {
  return call.run([...selfCommand(), ...words]);
}

/**
 * Returns the first of these cluster options that is set, or the last with `fallback`. Throws if the cluster does not answer.
 * @param names the names of one option, beginning with the one that wins.
 */
export async function clusterOption(
  call: Caller,
  names: readonly string[],
  fallback: string,
): Promise<{ readonly name: string; readonly value: string }> {
  const unset = "(unset)";
  for (const name of names) {
    const query = ["--type=crm_config", `--name=${name}`, "--query", "--quiet"];
    const done = await runTool(call, "crm_attribute", ...query, `--default=${unset}`);
    if (done.exit !== 0) throw new CrmError(`cannot read ${name}: ${done.stderr.trim()}`);
    const value = done.stdout.trim();
    if (value !== unset) return { name, value };
  }
  return { name: names.at(-1) ?? "", value: fallback };
}

/** Sets an attribute of this node, with a dampening if one is given. Throws if the cluster has not taken it. */
export async function setAttribute(
  call: AgentCall,
  name: string,
  value: string,
  delay?: string,
): Promise<void> {
  await call.setAttribute(name, value, delay).catch((error) => {
    throw new CrmError(`cannot set the attribute ${name}: ${messageOf(error)}`);
  });
}

/** Returns an attribute of this node; undefined if it has none, or the cluster does not say. */
export async function nodeAttribute(call: Caller, name: string): Promise<string | undefined> {
  const { stdout } = await runTool(call, "attrd_updater", "-n", name, "-Q");
  return / value="(.*)"\n?$/s.exec(stdout)?.[1];
}

/** Deletes an attribute of this node. A failure is ignored, because a stop that fails gets the node fenced. */
export async function deleteAttribute(call: AgentCall, name: string): Promise<void> {
  await call.setAttribute(name).catch(() => {});
}

/** Returns an attribute of all nodes that have it. */
export async function attributeByNode(
  call: Caller,
  name: string,
): Promise<ReadonlyMap<string, string>> {
  const { stdout } = await runTool(call, "attrd_updater", "-n", name, "-Q", "-A");
  return new Map(
    [...stdout.matchAll(/ host="([^"]*)" value="(.*)"$/gm)].map(([, node = "", value = ""]) => [
      node,
      value,
    ]),
  );
}
