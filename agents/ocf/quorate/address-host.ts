/** How ocf:quorate:ServiceIPaddr2 announces the addresses of its host. */

import { selfCommand } from "../../../lib/runtime/command-line.ts";
import type { AgentCall } from "../../agent.ts";
import { announceOnce } from "../heartbeat/announce.ts";
import type { ServiceHost } from "./service-host.ts";
import { THIS_HOST } from "./service-host.ts";

export interface AddressHost extends ServiceHost {
  /** @param later counts and pauses in ms of further announcements, which outlive the action */
  announce(nic: string, addresses: readonly string[], later: readonly string[]): void;
}

export const addressHost = (call: AgentCall): AddressHost => ({
  ...THIS_HOST,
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
