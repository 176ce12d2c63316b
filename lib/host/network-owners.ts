/** Asks the programs that configure this host's interfaces whether they leave the cluster's addresses alone (docs/install.md). */

import { basename } from "node:path";
import { isTrue } from "../base/truth.ts";
import { wordsIn } from "../base/words.ts";
import { hasSystemd } from "../runtime/systemd.ts";
import type { AskedAddress, HostHealth, LackingNetworkSettings } from "../wire/host-health.ts";
import { interfacesAround, programOutput } from "./service-facts.ts";

type Lack = Omit<LackingNetworkSettings, "nic"> | undefined;

/** A program that is missing, or whose daemon does not run, owns no interface. */
const answerOf = (...argv: readonly string[]): Promise<string> =>
  programOutput(["env", "LC_ALL=C", ...argv]).catch(() => "");

/** Returns the last value of a key, which is the one that counts. */
const settingIn = (text: string, key: string): string | undefined =>
  [...text.matchAll(new RegExp(`^[ \\t]*${key}[ \\t]*=(.*)`, "gm"))].at(-1)?.[1]?.trim();

/** A device list of NetworkManager.conf(5). An entry that goes by something else than the name is taken to match. */
function isListed(list: string, nic: string): boolean {
  const entries = list
    .split(/[,;]/)
    .map((one) => one.trim().replace(/interface-name:[~=]?/, ""))
    .filter(Boolean);
  const names = (entry: string): boolean => new Bun.Glob(entry).match(nic);
  const excepted = entries.flatMap((one) => /^except:(.*)/.exec(one)?.[1] ?? []);
  const others = entries.filter((one) => !one.startsWith("except:"));
  if (entries.length === 0 || excepted.some(names)) return false;
  return others.length === 0 || others.some((one) => one.includes(":") || names(one));
}

/** @param configuration as `NetworkManager --print-config` prints it, the section that wins first */
export function ignoresCarrier(configuration: string, nic: string, type: string): boolean {
  const sections = configuration.split(/^(?=\[)/m);
  const [ofDevice] = sections
    .filter(
      (one) => one.startsWith("[device") && isListed(settingIn(one, "match-device") ?? "*", nic),
    )
    .flatMap((one) => settingIn(one, "ignore-carrier") ?? []);
  if (ofDevice !== undefined) return isTrue(ofDevice);
  const main = sections.find((one) => one.startsWith("[main]")) ?? "";
  return (
    isListed(settingIn(main, "ignore-carrier") ?? "", nic) ||
    ["bond", "bridge", "team"].includes(type)
  );
}

async function ofNetworkManager(nic: string): Promise<Lack> {
  const device = await answerOf("nmcli", "-g", "GENERAL.TYPE,GENERAL.STATE", "device", "show", nic);
  const [type = "", state = ""] = device.split("\n");
  if (!/\((connected|unavailable)\)/.test(state)) return undefined;
  const isSet = ignoresCarrier(await answerOf("NetworkManager", "--print-config"), nic, type);
  return isSet ? undefined : { owner: "NetworkManager", settings: ["ignore-carrier"] };
}

/**
 * @param configuration a .network file with its drop-ins
 * @param mustKeep some address is not put back. Others do better without KeepConfiguration, with which
 * `networkctl reconfigure` puts the host's own address behind them.
 */
export function lackingInNetworkd(configuration: string, mustKeep: boolean): readonly string[] {
  const keep = settingIn(configuration, "KeepConfiguration") ?? "";
  const ignore =
    settingIn(configuration, "IgnoreCarrierLoss") ??
    settingIn(configuration, "ConfigureWithoutCarrier") ??
    "";
  return [
    ...(!mustKeep || keep === "static" || isTrue(keep) ? [] : ["KeepConfiguration=static"]),
    ...(ignore === "infinity" || isTrue(ignore) ? [] : ["IgnoreCarrierLoss=yes"]),
  ];
}

async function ofNetworkd(nic: string, mustKeep: boolean): Promise<Lack> {
  // networkctl would start the daemon.
  if (!hasSystemd() || !(await answerOf("systemctl", "is-active", "systemd-networkd")))
    return undefined;
  const status = await answerOf("networkctl", "status", "--full", "--lines=0", nic);
  const file = basename(/Network File: (\/.*\.network)/.exec(status)?.[1] ?? "");
  if (file === "") return undefined;
  const settings = lackingInNetworkd(
    await answerOf("systemd-analyze", "cat-config", `systemd/network/${file}`),
    mustKeep,
  );
  return settings.length === 0 ? undefined : { owner: "networkd", file, settings };
}

async function ofIfupdown(nic: string): Promise<Lack> {
  const isIn = async (kind: string): Promise<boolean> =>
    wordsIn(await answerOf("ifquery", "--list", `--allow=${kind}`)).includes(nic);
  const isLate = (await isIn("hotplug")) && !(await isIn("auto"));
  return isLate ? { owner: "ifupdown", settings: [`auto ${nic}`] } : undefined;
}

/** Returns what the owners of the interfaces for these addresses lack, and which are cut off. */
export async function interfaceFacts(
  addresses: readonly AskedAddress[],
): Promise<Pick<HostHealth, "networks" | "cutOff">> {
  if (addresses.length === 0) return { networks: [] };
  const interfaces = await interfacesAround(addresses.flatMap(({ ip, nic }) => (nic ? [] : ip)));
  const links = interfaces.sources.links();
  const byNic = Map.groupBy(addresses, ({ ip, nic }) =>
    nic ? links.named(nic)?.name : interfaces.interfaceOf(ip),
  );
  const found: LackingNetworkSettings[] = [];
  for (const [nic, some] of byNic) {
    if (nic === undefined) continue;
    const mustKeep = some.some(({ isPutBack }) => !isPutBack);
    const lacks = await Promise.all([
      ofNetworkManager(nic),
      ofNetworkd(nic, mustKeep),
      ofIfupdown(nic),
    ]);
    found.push(...lacks.flatMap((lack) => (lack ? { nic, ...lack } : [])));
  }
  const cutOff = [...byNic].flatMap(([nic, some]) => {
    const reason = nic && links.whyCutOff(nic);
    if (!nic || !reason) return [];
    return some.map(({ ip }) => ({ ip, nic, reason, isUp: links.named(nic)?.isUp === true }));
  });
  return { networks: found, ...(cutOff.length > 0 && { cutOff }) };
}
