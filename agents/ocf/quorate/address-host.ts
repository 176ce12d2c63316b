/** How ocf:quorate:ServiceIPaddr2 changes and announces the addresses of its host. */

import { selfCommand } from "../../../lib/runtime/command-line.ts";
import type { AgentCall } from "../../agent.ts";
import { announceOnce } from "../heartbeat/announce.ts";
import type { ServiceHost } from "./service-host.ts";
import { THIS_HOST } from "./service-host.ts";
import type { Steps } from "./steps.ts";
import { promised } from "./steps.ts";

type IpCommands = readonly (readonly string[])[];

export interface AddressHost extends ServiceHost {
  /** Runs commands of `ip`, each even if another fails. Returns its first complaint. */
  runIp(commands: IpCommands): Steps<string>;
  /** @param later counts and pauses in ms of further announcements, which outlive the action */
  announce(nic: string, addresses: readonly string[], later: readonly string[]): void;
}

async function runIp(call: AgentCall, commands: IpCommands): Promise<string> {
  const [first, second] = commands;
  if (first === undefined) return "";
  const stdin = commands.map((words) => `${words.join(" ")}\n`).join("");
  const done = second
    ? await call.run(["ip", "-force", "-batch", "-"], { stdin })
    : call.runSync(["ip", ...first]);
  return done.stderr.trim().split("\n")[0] ?? "";
}

export const addressHost = (call: AgentCall): AddressHost => ({
  ...THIS_HOST,
  runIp: (commands) => promised(runIp(call, commands)),
  announce: (nic, addresses, later) => {
    try {
      announceOnce(nic, ...addresses);
    } catch (error) {
      call.log(`could not announce ${addresses.join(" ")} on ${nic}: ${String(error)}`);
    }
    if (later.length > 0)
      call.spawnDetached([...selfCommand(), "agent", "announce", nic, addresses.join(), ...later]);
  },
});
