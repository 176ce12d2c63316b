/** Adds and removes addresses, for all agents. Each function returns the first complaint of `ip`, or "". */
import type { AgentCall } from "../../agent.ts";
import type { HostAddress, InterfaceSettings } from "../heartbeat/address.ts";

export interface AddressAddition extends InterfaceSettings {
  readonly ip: string;
  readonly label?: string | undefined;
  /** Further words for `ip address add`. */
  readonly options?: readonly string[];
}

/** Complaints that mean that nothing had to be done. The words depend on the kernel. */
export const EXISTS = /File exists|address already assigned/i;
const GONE = /Cannot assign requested address|address not found/i;

/** Runs commands of `ip` in one process, each even if another fails. */
export function runIp(
  call: AgentCall,
  commands: readonly (readonly string[])[],
  harmless: RegExp,
): string {
  const [first, second] = commands;
  if (first === undefined) return "";
  const { exit, stderr } = second
    ? call.runSync(
        ["ip", "-force", "-batch", "-"],
        commands.map((words) => `${words.join(" ")}\n`).join(""),
      )
    : call.runSync(["ip", ...first]);
  if (exit === 0) return "";
  const lines = stderr
    .split("\n")
    .filter((line) => line !== "" && !line.startsWith("Command failed"));
  const complaint = lines.find((line) => !harmless.test(line));
  // An `ip` that was killed has a higher code, and may have done only a part.
  return complaint ?? (lines.length > 0 && exit <= 2 ? "" : `ip has ended with ${exit}`);
}

export function addAddresses(call: AgentCall, additions: readonly AddressAddition[]): string {
  const commands = additions.map(({ ip, prefix, broadcast, nic, label, options = [] }) => [
    "address",
    "add",
    `${ip}/${prefix}`,
    ...(broadcast ? ["broadcast", broadcast] : []),
    "dev",
    nic,
    ...(label ? ["label", `${nic}:${label}`] : []),
    ...options,
  ]);
  return runIp(call, commands, EXISTS);
}

/** With the first IPv4 address of a network, the kernel would otherwise delete all later ones, even the host's own. */
function keepOtherAddresses(call: AgentCall, leaving: readonly HostAddress[]): void {
  const first = leaving.filter(
    ({ family, prefix, isSecondary }) => family === 4 && prefix < 32 && !isSecondary,
  );
  for (const nic of new Set(first.map((one) => one.nic))) {
    const setting = `/proc/sys/net/ipv4/conf/${nic}/promote_secondaries`;
    const done = call.runSync(["sh", "-c", 'echo 1 > "$0"', setting]);
    if (done.exit !== 0) call.log(done.stderr.trim());
  }
}

export function removeAddresses(call: AgentCall, leaving: readonly HostAddress[]): string {
  keepOtherAddresses(call, leaving);
  const commands = leaving.map(({ address, prefix, nic }) => [
    "address",
    "del",
    `${address}/${prefix}`,
    "dev",
    nic,
  ]);
  return runIp(call, commands, GONE);
}
