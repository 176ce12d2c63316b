/** Runs agents with stand-ins for the programs that they call. */
import type { Agent, AgentCall, ProgramResult } from "../../agents/agent.ts";
import { agentCall } from "../../agents/call.ts";
import { selfCommand } from "../../lib/runtime/command-line.ts";

export type Answer = (line: string) => Partial<ProgramResult> | undefined;

/** Returns a `run` that records each command as a line, without the path of our own program. Without an answer, it succeeds. */
export function standIn(answer: Answer): { run: AgentCall["run"]; ran: string[] } {
  const ran: string[] = [];
  const run = async (argv: readonly string[]) => {
    const line = argv.join(" ").replace(`${selfCommand().join(" ")} `, "");
    ran.push(line);
    return { exit: 0, stdout: "", stderr: "", ...answer(line) };
  };
  return { run, ran };
}

export interface Outcome {
  readonly exit: number;
  readonly ran: readonly string[];
  readonly reason: string;
}

export async function act(
  agent: Agent,
  action: string,
  parameters: Readonly<Record<string, string>> = {},
  answer: Answer = () => undefined,
): Promise<Outcome> {
  const env: Record<string, string> = { OCF_RESOURCE_INSTANCE: "r" };
  for (const [name, value] of Object.entries(parameters)) env[`OCF_RESKEY_${name}`] = value;
  const { run, ran } = standIn(answer);
  let reason = "";
  const exit = await agent.perform({
    ...agentCall(agent.definition, action, env),
    run,
    // A change is recorded and answered as the command that has the same effect.
    setAttribute: async (name, value, delay) => {
      const change = delay === undefined ? `-U ${value}` : `-B ${value} -d ${delay}`;
      const words = value === undefined ? `-D -n ${name}` : `-n ${name} ${change}`;
      const { exit, stderr } = await run(["attrd_updater", words]);
      if (exit !== 0) throw new Error(stderr);
    },
    log: () => undefined,
    sleep: () => Bun.sleep(1),
    fail: (code, text) => {
      reason = text;
      return code;
    },
  });
  return { exit, ran, reason };
}
