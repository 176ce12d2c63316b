/**
 * `quorate agent ocf:PROVIDER:TYPE ACTION`: runs a built-in resource agent with the parameters in OCF_RESKEY_* and exits with
 * its OCF code. `announce` and `web` are background programs that agents and the lab start.
 */

import { Exit } from "../lib/base/exit.ts";
import { whyNewer } from "../lib/base/formats.ts";
import { agentCall, programsFor } from "./call.ts";
import { announce } from "./ocf/heartbeat/announce.ts";
import type { AttributeSetter, CallMaker } from "./serving.ts";
import { agentKey, builtinAgents, builtinPrograms } from "./table.ts";
import { serveFolder } from "./web.ts";

type Environment = Readonly<Record<string, string | undefined>>;
type Answer = { readonly exit: number; readonly out?: string; readonly err?: string };

export const USAGE = "ocf:PROVIDER:TYPE ACTION | --list";

function callsWith(env: Environment, setAttribute: AttributeSetter): CallMaker {
  return (agent, action) => ({
    ...agentCall(agent.definition, action, env),
    setAttribute: (name, value, delay) => setAttribute(env, name, value, delay),
  });
}

async function runAgent(words: readonly string[], callOf: CallMaker): Promise<Answer> {
  const [name, action, ...rest] = words;
  if (name === "--list") {
    const lines = Object.keys(builtinAgents).map((key) => `ocf:${key}\n`);
    return { exit: Exit.ok, out: lines.join("") };
  }
  if (name === undefined || action === undefined) {
    return { exit: Exit.usage, err: `Usage: quorate agent ${USAGE}\n` };
  }
  if (name === "announce") return { exit: await announce([action, ...rest]) };
  if (name === "web") return { exit: await serveFolder(action, rest[0]) };
  const key = agentKey(name);
  const load = key === undefined ? undefined : builtinAgents[key];
  if (load === undefined) {
    return {
      exit: Exit.notInstalled,
      err: `agent: there is no built-in agent "${name}"; run \`quorate agent --list\` for a list\n`,
    };
  }
  const agent = (await load()).default;
  if (action === "meta-data") return { exit: Exit.ok, out: agent.metadata() };
  if (action === "usage" || action === "help") {
    const actions = agent.definition.actions.map((a) => a.name);
    return { exit: Exit.ok, out: `usage: ${agent.id} {${[...new Set(actions)].join("|")}}\n` };
  }
  return { exit: await agent.perform(callOf(agent, action)) };
}

/**
 * Refuses a job of a newer manager. Such a manager names the format when it starts the process, which then ends at once; so the manager
 * starts the agent in the usual way, and no action fails.
 */
function refusal(format: number): Answer | undefined {
  const why = whyNewer("agentJob", format, "the job");
  if (why === undefined) return undefined;
  return { exit: Exit.error, err: `ocf-exit-reason:${why}. Restart the cluster on this node\n` };
}

/** Runs an agent, a background program, or the job that the manager sends. */
export async function runAgentCommand(
  positionals: readonly string[],
  env: Environment,
  readInput: () => Promise<string>,
  setAttribute: AttributeSetter,
): Promise<Answer> {
  const [name = "", ...args] = positionals;
  const program = await builtinPrograms[name]?.load();
  if (program !== undefined) {
    return await program.default({ args, env, readInput, run: programsFor(env).run });
  }
  const ready = /^--ready=(\d+)$/.exec(name);
  if (ready === null) return await runAgent(positionals, callsWith(env, setAttribute));
  const refused = refusal(Number(ready[1]));
  if (refused !== undefined) return refused;
  await Promise.all(Object.values(builtinAgents).map((load) => load()));
  const { JobServer } = await import("./serving.ts");
  return await new JobServer(runAgent, setAttribute).serve();
}
