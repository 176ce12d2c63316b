import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Agent, AgentCall } from "../../agents/agent.ts";
import { agentCall } from "../../agents/call.ts";

export const scratch = mkdtempSync(join(tmpdir(), "agents-"));
export const stateFile = join(scratch, "state");

const ROUTES = JSON.stringify([{ dst: "172.25.12.0/24", dev: "eth0" }]);

/** Returns a call with simulated programs, the commands it ran and the reasons it gave for failures. */
export function fakeCall(
  agent: Agent,
  action: string,
  parameters: Readonly<Record<string, string>>,
  answer: (argv: readonly string[]) => { exit: number; stdout?: string; stderr?: string },
): { readonly call: AgentCall; readonly ran: string[]; readonly reasons: string[] } {
  const env: Record<string, string> = { OCF_RESOURCE_INSTANCE: "vip", OCF_RESKEY_state: stateFile };
  for (const [name, value] of Object.entries(parameters)) env[`OCF_RESKEY_${name}`] = value;
  const ran: string[] = [];
  const reasons: string[] = [];
  const answered = (argv: readonly string[]) => {
    ran.push(argv.join(" "));
    if (argv.includes("match")) return { exit: 0, stdout: ROUTES, stderr: "" };
    return { stdout: "", stderr: "", ...answer(argv) };
  };
  const call: AgentCall = {
    ...agentCall(agent.definition, action, env),
    log: () => undefined,
    fail: (exit, reason) => {
      reasons.push(reason);
      return exit;
    },
    runSync: answered,
    run: async (argv) => answered(argv),
    setAttribute: async (...update) => void ran.push(`set ${update.join(" ")}`),
    spawnDetached: () => 0,
  };
  return { call, ran, reasons };
}
