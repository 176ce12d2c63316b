/** Finds out whether this host could run a new service (lib/wire/service-facts.ts). */
import { createSocket } from "node:dgram";
import {
  familyOf,
  findAddress,
  placeAddress,
  readAddresses,
  readNetworks,
} from "../../agents/ocf/heartbeat/address.ts";
import { isInfiniBand } from "../../agents/ocf/heartbeat/announce.ts";
import { ALIVE_STATUSES } from "../base/fitness.ts";
import { wordsIn } from "../base/words.ts";
import { sleepMs } from "../runtime/clock.ts";
import { selfCommand } from "../runtime/command-line.ts";
import { networkState } from "../runtime/ffi/interfaces.ts";
import { runProgram } from "../runtime/spawn.ts";
import { hasSystemd } from "../runtime/systemd.ts";
import type {
  AddressFacts,
  ServiceFacts,
  ServiceQuestion,
  UnitFacts,
} from "../wire/service-facts.ts";

const PROGRAM_MS = 5000;
/** Long enough for the kernel to ask a second time. */
const NEIGHBOUR_MS = 1200;
const DISCARD_PORT = 9;

async function output(...argv: readonly string[]): Promise<string> {
  const { exit, stdout, stderr, timedOut } = await runProgram({ argv, timeoutMs: PROGRAM_MS }).done;
  if (timedOut) throw new Error(`${argv[0]} hangs there`);
  if (exit !== 0) throw new Error(`${argv[0]} has failed there: ${stderr.trim()}`);
  return stdout;
}

async function propertiesOf(unit: string, names: string): Promise<(name: string) => string> {
  const text = hasSystemd()
    ? await output("systemctl", "show", `--property=${names}`, "--", unit)
    : "";
  return (name) => new RegExp(`^${name}=(.*)`, "m").exec(text)?.[1] ?? "";
}

export async function unitFacts(unit: string): Promise<UnitFacts> {
  const value = await propertiesOf(
    unit,
    "Id,Type,ExecStart,LoadState,UnitFileState,ActiveState,ConsistsOf,Wants,Requires,TriggeredBy",
  );
  const names = (name: string): readonly string[] =>
    wordsIn(value(name).replaceAll('"', "").replaceAll("\\\\", "\\"));
  const pulled = [...names("Wants"), ...names("Requires")];
  // A unit such as nfs-server.service does its work in the kernel, and has helpers with other names.
  const runsNothing = /path=\S*\/true /.test(value("ExecStart")) || value("ExecStart") === "";
  const isPart = (one: string): boolean =>
    one.startsWith(value("Id").replace(/\.service$/, "@")) ||
    (runsNothing && one.endsWith(".service") && pulled.includes(one));
  const standsFor = value("Type") === "oneshot" ? names("ConsistsOf").filter(isPart) : [];
  const triggers: string[] = [];
  for (const trigger of names("TriggeredBy")) {
    const own = await propertiesOf(trigger, "UnitFileState,ActiveState");
    const isBroughtAlong = pulled.includes(trigger) && value("ActiveState") === "active";
    if (own("UnitFileState") === "enabled" || (own("ActiveState") === "active" && !isBroughtAlong))
      triggers.push(trigger);
  }
  return {
    load: value("LoadState"),
    file: value("UnitFileState"),
    active: value("ActiveState"),
    ...(![unit, ""].includes(value("Id")) && { aliasOf: value("Id") }),
    ...(standsFor.length > 0 && { standsFor }),
    ...(triggers.length > 0 && { triggers: triggers.sort() }),
  };
}

/** Lets the kernel look for the owner of an address. No firewall hides it from that, unlike a ping. */
async function neighbourWith(ip: string, nic: string): Promise<string | undefined> {
  await output("ip", "neigh", "flush", "to", ip, "dev", nic);
  const socket = createSocket(familyOf(ip) === 6 ? "udp6" : "udp4").on("error", () => {});
  socket.send("\n", DISCARD_PORT, ip, () => {});
  await sleepMs(NEIGHBOUR_MS);
  socket.close();
  const entry = await output("ip", "neigh", "show", "to", ip, "dev", nic, "nud", "reachable");
  return /lladdr (\S+)/.exec(entry)?.[1];
}

/** Returns where an address would go on this host. It sends nothing. */
export async function addressLocation(ip: string): Promise<AddressFacts> {
  const all = readAddresses(await output("ip", "-json", "address", "show"));
  const routes = await output("ip", `-${familyOf(ip)}`, "-json", "route", "show", "match", ip);
  const found = placeAddress(all, ip, {}, readNetworks(routes || "[]"));
  const isOwn = findAddress(all, ip, undefined) !== undefined;
  if (found === undefined) return { isOwn };
  return { network: { nic: found.nic, prefix: found.prefix }, isOwn };
}

async function addressFacts(ip: string): Promise<AddressFacts> {
  const place = await addressLocation(ip);
  const neighbour = place.network && !place.isOwn && (await neighbourWith(ip, place.network.nic));
  return { ...place, ...(neighbour && { neighbour }) };
}

/** The agent runs in a process of its own, as it will later. */
async function whyCheckFails(check: {
  readonly url?: string | undefined;
}): Promise<readonly string[]> {
  const parameters = {
    ...(check.url?.startsWith("http") && { status: ALIVE_STATUSES }),
    ...check,
    state: "/dev/null",
    CRM_meta_timeout: `${PROGRAM_MS}`,
  };
  const env = Object.fromEntries(
    Object.entries(parameters).map(([name, value = ""]) => [`OCF_RESKEY_${name}`, value]),
  );
  const argv = [...selfCommand(), "agent", "ocf:quorate:HealthCheck", "start"];
  const { exit, stderr } = await runProgram({ argv, env, timeoutMs: PROGRAM_MS }).done;
  return exit === 0 ? [] : [/ocf-exit-reason:(.*)/.exec(stderr)?.[1] ?? "it has not ended"];
}

export async function serviceFacts(question: ServiceQuestion): Promise<ServiceFacts> {
  const { nic, program, checks = [] } = question;
  const [units, addresses, failed] = await Promise.all([
    Promise.all(question.units.map(unitFacts)),
    Promise.all(question.addresses.map(addressFacts)),
    Promise.all(checks.map(whyCheckFails)),
  ]);
  const nics = nic ? [nic] : addresses.flatMap(({ network }) => network?.nic ?? []);
  const infiniBand = [...new Set(nics)].filter(isInfiniBand);
  return {
    units,
    addresses,
    failedChecks: failed.flat(),
    ...(infiniBand.length > 0 && { infiniBand }),
    ...(nic && { hasNic: networkState().up.has(nic) }),
    ...(program && { hasProgram: Bun.which(program) !== null }),
  };
}
