/**
 * Actions shared by IPaddr and IPaddr2: manage one address on one interface of this host with `ip` of iproute2.
 * Differs: if no interface on this node fits, start returns "not installed" (5) instead of "not configured" (6), so
 * that the cluster can try another node.
 */
import { Exit } from "../../../lib/base/exit.ts";
import { selfCommand } from "../../../lib/runtime/command-line.ts";
import type { AgentAction, AgentCall } from "../../agent.ts";
import { EXIT_NOT_FOUND } from "../../call.ts";
import { addAddresses, EXISTS, removeAddresses, runIp } from "../network/changes.ts";
import type { HostInterfaces } from "../network/interfaces.ts";
import { hostAddresses, interfacesWith } from "../network/listing.ts";
import { readState, removeState, statePath, writeState } from "../state-file.ts";
import {
  familyOf,
  findAddress,
  type HostAddress,
  type InterfaceSettings,
  placeAddress,
} from "./address.ts";
import {
  type AddressParameters,
  ipOf,
  LOOPBACK,
  nicOf,
  readParameters,
} from "./address-parameters.ts";

/** How often to announce the address, from the agent's own parameters. */
export interface AnnounceOptions {
  readonly count: number;
  readonly intervalMs: number;
  /** The action does not wait for any but the first. */
  readonly isBackground: boolean;
}

export interface AddressAgentTraits {
  readonly announce: (call: AgentCall) => AnnounceOptions;
  /** Additional arguments for `ip address add`. */
  readonly addOptions: (call: AgentCall) => readonly string[];
}

/** How often to look whether IPv6 has finished its check for duplicates, and how many times. */
const DETECTION_MS = 100;
const DETECTION_LOOKS = 100;
const CARRIER_LOOK_MS = 1000;
/** The exit code of `arping -D` if another host answers. */
const ARPING_ANSWERED = 1;

const addressState = (call: AgentCall) => statePath(call, "IPaddr");
/** With `lvs_support`: holds the address that was taken from the loopback interface. */
const loopbackState = (call: AgentCall) => `${addressState(call)}.lo`;

/** Records the address that this resource has here, so that it is found even if the parameters no longer name it. */
function remember(call: AgentCall, ip: string, nic: string): void {
  const text = `${ip} ${nic}`;
  try {
    if (readState(addressState(call)) !== text) writeState(addressState(call), text);
  } catch (error) {
    // A full /run must not take the address away.
    call.log(`could not record the address: ${String(error)}`);
  }
}

/** Returns the recorded address if the host has it. Another valid address in `ip` means that it may belong to another resource. */
function rememberedAddress(call: AgentCall, all: readonly HostAddress[]): HostAddress | undefined {
  const [ip = "", nic] = readState(addressState(call))?.split(" ") ?? [];
  const given = ipOf(call);
  return given === ip || familyOf(given) === undefined ? findAddress(all, ip, nic) : undefined;
}

/**
 * Returns the addresses without a copy of ours on the loopback interface, as real servers behind a load balancer have one. It counts only if
 * no other interface is meant.
 */
function withoutLoopbackCopy(call: AgentCall, all: readonly HostAddress[]): readonly HostAddress[] {
  const copy = findAddress(all, ipOf(call), LOOPBACK);
  if (copy === undefined || nicOf(call) === LOOPBACK) return all;
  const others = all.filter((one) => one !== copy);
  const place = placeAddress(others, copy.address, {})?.nic ?? LOOPBACK;
  return call.flag("lvs_support") || place !== LOOPBACK ? others : all;
}

async function announceAddress(
  call: AgentCall,
  { count, intervalMs, isBackground }: AnnounceOptions,
  nic: string,
  ip: string,
): Promise<void> {
  if (count < 1) return;
  // Loaded here because most actions do not need it, and a start only once the address has been added.
  const { announce, announceOnce } = await import("./announce.ts");
  try {
    announceOnce(nic, ip);
  } catch (error) {
    call.log(`could not announce ${ip} on ${nic}: ${String(error)}`);
    return;
  }
  const rest = [nic, ip, String(count - 1), String(intervalMs)];
  if (!isBackground) await announce(rest);
  else if (count > 1) call.spawnDetached([...selfCommand(), "agent", "announce", ...rest]);
}

/** Returns the exit code for what `ip` has said about a change. */
const exitAfter = (call: AgentCall, what: string, complaint: string): number =>
  complaint === "" ? Exit.ok : call.fail(Exit.error, `could not ${what}: ${complaint}`);

function remove(call: AgentCall, leaving: HostAddress): number {
  const what = `remove ${leaving.address} from ${leaving.nic}`;
  return exitAfter(call, what, removeAddresses(call, [leaving]));
}

/**
 * Returns why the address must wait for its interface. Pacemaker's agent also serves an interface
 * that has no owner and no carrier, so this one waits only where NetworkManager does.
 */
function whyWaiting(call: AgentCall, interfaces: HostInterfaces, nic: string): string | undefined {
  const why = interfaces.sources.links().named(nic)?.isUp ? interfaces.whyGivenUp(nic) : undefined;
  if (why === undefined) return undefined;
  const { stdout } = call.runSync([
    "timeout",
    "3",
    "nmcli",
    "-g",
    "GENERAL.STATE",
    "device",
    "show",
    nic,
  ]);
  return stdout.includes("(unavailable)") ? `${ipOf(call)} is not added while ${why}` : undefined;
}

/** Runs the command in a parameter. The address has moved by then, so a failure is only logged. */
async function runScript(call: AgentCall, name: string): Promise<void> {
  if (!call.isSet(name)) return;
  const done = await call.run(["sh", "-c", call.parameter(name)]);
  if (done.exit !== 0) call.log(`${name} exited with ${done.exit}: ${done.stderr.trim()}`);
}

/** Adds or deletes the label that keeps an IPv6 address from being chosen as a source. */
function labelForLvs(call: AgentCall, verb: "add" | "del"): number {
  const ip = ipOf(call);
  if (!call.flag("lvs_ipv6_addrlabel") || familyOf(ip) !== 6) return Exit.ok;
  const words = [
    "addrlabel",
    verb,
    "prefix",
    ip,
    "label",
    call.parameter("lvs_ipv6_addrlabel_value"),
  ];
  const complaint = runIp(call, [words], verb === "add" ? EXISTS : /No such/);
  return exitAfter(call, `${verb} the label of ${ip}`, complaint);
}

/** With `run_arping`, asks whether another host has the address. */
function checkUnused(call: AgentCall, ip: string, nic: string): number {
  if (!call.flag("run_arping") || familyOf(ip) !== 4) return Exit.ok;
  const { exit, stderr } = call.runSync([
    "arping",
    "-D",
    "-q",
    "-c",
    "2",
    "-w",
    "3",
    "-I",
    nic,
    ip,
  ]);
  if (exit === 0) return Exit.ok;
  if (exit === ARPING_ANSWERED) return call.fail(Exit.error, `another host has ${ip}`);
  const code = exit === EXIT_NOT_FOUND ? Exit.notInstalled : Exit.error;
  return call.fail(code, `run_arping needs arping of iputils: ${stderr.trim()}`);
}

const detectsDuplicates = (call: AgentCall) => call.isSet("nodad") && !call.flag("nodad");

/** With `nodad=false`, waits until IPv6 has found that no other host has the address. */
async function awaitDetection(call: AgentCall, ip: string, nic: string): Promise<number> {
  if (!detectsDuplicates(call) || familyOf(ip) !== 6) return Exit.ok;
  for (let look = 0; look < DETECTION_LOOKS; look++) {
    const all = hostAddresses(call);
    if (typeof all === "number") return all;
    const found = findAddress(all, ip, nic);
    if (found?.doubt === undefined) return Exit.ok;
    if (found.doubt === "duplicate") {
      // The kernel keeps the unusable address, and a probe would take it for the running resource.
      remove(call, found);
      return call.fail(Exit.error, `another host has ${ip}`);
    }
    await call.sleep(DETECTION_MS);
  }
  return call.fail(Exit.error, `${ip} is still tentative on ${nic}: is the link up?`);
}

function takeFromLoopback(
  call: AgentCall,
  all: readonly HostAddress[],
  ip: string,
  nic: string,
): number {
  const copy = findAddress(all, ip, LOOPBACK);
  if (!call.flag("lvs_support") || copy === undefined || nic === LOOPBACK) return Exit.ok;
  writeState(loopbackState(call), `${copy.address}/${copy.prefix}`);
  return remove(call, copy);
}

function returnToLoopback(call: AgentCall): void {
  const address = readState(loopbackState(call));
  if (address === undefined) return;
  const [ip = "", prefix] = address.split("/");
  const copy = { ip, prefix: Number(prefix), nic: LOOPBACK, broadcast: undefined };
  if (exitAfter(call, `return ${address} to ${LOOPBACK}`, addAddresses(call, [copy])) === Exit.ok)
    removeState(loopbackState(call));
}

async function start(call: AgentCall, traits: AddressAgentTraits, waitedMs = 0): Promise<number> {
  const want = readParameters(call);
  if (typeof want === "number") return want;
  const all = hostAddresses(call);
  if (typeof all === "number") return all;
  const { ip } = want;
  const interfaces = interfacesWith(call, withoutLoopbackCopy(call, all));
  const found = interfaces.find(ip, want.nic);
  if (found !== undefined) {
    remember(call, ip, found.nic);
    return Exit.ok;
  }
  const settings = interfaces.placeOf(want);
  if (settings === undefined) {
    return call.fail(
      Exit.notInstalled,
      `no interface of this node has an address in the network of ${ip}; set nic and cidr_netmask`,
    );
  }
  const { nic } = settings;
  const waiting = whyWaiting(call, interfaces, nic);
  if (waiting !== undefined) {
    if (waitedMs >= (call.timeoutMs ?? 0) / 2) return call.fail(Exit.error, waiting);
    await call.sleep(CARRIER_LOOK_MS);
    return await start(call, traits, waitedMs + CARRIER_LOOK_MS);
  }
  remember(call, ip, nic);
  const failure =
    checkUnused(call, ip, nic) ||
    takeFromLoopback(call, all, ip, nic) ||
    labelForLvs(call, "add") ||
    add(call, traits, want, settings);
  if (failure !== Exit.ok) return failure;
  call.runSync(["ip", "link", "set", nic, "up"]);
  const detected = await awaitDetection(call, ip, nic);
  if (detected !== Exit.ok) return detected;
  await announceAddress(call, traits.announce(call), nic, ip);
  await runScript(call, "local_start_script");
  return Exit.ok;
}

function add(
  call: AgentCall,
  traits: AddressAgentTraits,
  want: AddressParameters,
  settings: InterfaceSettings,
): number {
  const { ip, label } = want;
  const nodad = familyOf(ip) === 6 && !detectsDuplicates(call) ? ["nodad"] : [];
  const addition = { ...settings, ip, label, options: [...nodad, ...traits.addOptions(call)] };
  return exitAfter(call, `add ${ip} to ${settings.nic}`, addAddresses(call, [addition]));
}

/** Returns the resource's address on this host, undefined if it is not here, or an exit code. Invalid parameters do not matter. */
function presentAddress(call: AgentCall): HostAddress | undefined | number {
  const ip = ipOf(call);
  const isRemembered = readState(addressState(call)) !== undefined;
  if (familyOf(ip) === undefined && !isRemembered) return undefined;
  const all = hostAddresses(call);
  if (typeof all !== "number") {
    const interfaces = interfacesWith(call, withoutLoopbackCopy(call, all));
    return interfaces.find(ip, nicOf(call)) ?? rememberedAddress(call, all);
  }
  // Without a usable `ip`, no start can have added the address.
  return all === Exit.notInstalled && !isRemembered ? undefined : all;
}

async function stop(call: AgentCall): Promise<number> {
  const found = presentAddress(call);
  if (typeof found === "number") return found;
  if (found !== undefined) {
    const removed = remove(call, found);
    if (removed !== Exit.ok) return removed;
    if (call.flag("flush_routes")) call.runSync(["ip", "route", "flush", "cache"]);
    await runScript(call, "local_stop_script");
  }
  // The address is gone, so the stop has succeeded, whatever becomes of these.
  labelForLvs(call, "del");
  returnToLoopback(call);
  removeState(addressState(call));
  return Exit.ok;
}

/** While the address waits for its interface, a restart would not bring it back. */
function exitWithoutAddress(call: AgentCall): number {
  const nic = nicOf(call);
  if (call.isProbe || nic === undefined || readState(addressState(call)) === undefined)
    return Exit.notRunning;
  const all = hostAddresses(call);
  if (typeof all === "number") return all;
  const interfaces = interfacesWith(call, all);
  const why = whyWaiting(call, interfaces, interfaces.realName(nic));
  return why === undefined ? Exit.notRunning : call.fail(Exit.degraded, why);
}

async function monitor(call: AgentCall, traits: AddressAgentTraits): Promise<number> {
  const found = presentAddress(call);
  if (typeof found === "number") return found;
  if (found === undefined) return exitWithoutAddress(call);
  remember(call, found.address, found.nic);
  const count = call.isProbe || found.family === 6 ? 0 : call.number("arp_count_refresh");
  await announceAddress(call, { ...traits.announce(call), count }, found.nic, found.address);
  return Exit.ok;
}

function validate(call: AgentCall): number {
  const want = readParameters(call);
  return typeof want === "number" ? want : Exit.ok;
}

/** Returns the actions of an address agent. */
export function addressActions(traits: AddressAgentTraits): readonly AgentAction[] {
  return [
    { name: "start", timeoutS: 20, run: (call) => start(call, traits) },
    { name: "stop", timeoutS: 20, run: stop },
    { name: "status", timeoutS: 20, intervalS: 10, run: (call) => monitor(call, traits) },
    { name: "monitor", timeoutS: 20, intervalS: 10, run: (call) => monitor(call, traits) },
    { name: "validate-all", timeoutS: 20, run: validate },
  ];
}
