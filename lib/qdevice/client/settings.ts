/** Reads what corosync-qdevice needs from the keys of corosync's configuration map, which has the entries of corosync.conf. */
import { type DeviceConfig, readDevice } from "../../corosync/conf/device.ts";
import { heuristicPrefix } from "../../corosync/conf/schema.ts";
import type { ConfNode } from "../../corosync/conf/tree.ts";
import type { QdeviceSettings } from "./api.ts";

const DEVICE = "quorum.device.";

const entry = (key: string, value: string): ConfNode => ({
  kind: "entry",
  line: 0,
  comment: "",
  key,
  value,
});

/** Returns the section `device` as it was in the file. */
function deviceSection(keys: ReadonlyMap<string, string>): readonly ConfNode[] {
  const own: ConfNode[] = [];
  const inner = new Map<string, ConfNode[]>();
  for (const [key, value] of keys) {
    if (!key.startsWith(DEVICE)) continue;
    const [first = "", second] = key.slice(DEVICE.length).split(".", 2);
    if (second === undefined) own.push(entry(first, value));
    else inner.set(first, [...(inner.get(first) ?? []), entry(second, value)]);
  }
  const sections = [...inner].map(
    ([name, children]): ConfNode => ({
      kind: "section",
      line: 0,
      comment: "",
      endComment: "",
      name,
      children,
    }),
  );
  return [...own, ...sections];
}

/** Returns the device from the keys `quorum.device.*`; undefined if there is none. */
export function readDeviceKeys(keys: ReadonlyMap<string, string>): DeviceConfig | undefined {
  return readDevice(deviceSection(keys));
}

/** Returns the prefixes of all keys that `readSettings` uses. */
export const settingsPrefixes = [
  DEVICE,
  "nodelist.node.",
  "totem.cluster_name",
  "totem.config_version",
] as const;

export const NO_DEVICE = "corosync.conf has no quorum.device.model";

/** Returns the settings, or what is missing. */
export function readSettings(
  keys: ReadonlyMap<string, string>,
  nodeId: number,
): QdeviceSettings | string {
  const device = readDeviceKeys(keys);
  const clusterName = keys.get("totem.cluster_name") ?? "";
  const configured = [...keys].flatMap(([key, value]) =>
    /^nodelist\.node\.\d+\.nodeid$/.test(key) ? [Number(value)] : [],
  );
  if (device === undefined) return NO_DEVICE;
  if (device.host === undefined) {
    return "Qdevice net daemon address is not defined (quorum.device.net.host)";
  }
  if (clusterName === "") return "corosync.conf has no totem.cluster_name";
  if (!configured.includes(nodeId)) return `node ${nodeId} is not in the nodelist`;
  const hasOneVote = device.votes === 1;
  if (device.algorithm === "ffsplit" && !hasOneVote) {
    return "50:50 split algorithm works only if quorum.device.votes configuration key is set to 1!";
  }
  const bad = device.heuristics.commands.find(({ line }) => !line.startsWith("/"));
  if (bad !== undefined) return `${heuristicPrefix}${bad.name} must begin with an absolute path`;
  const version = keys.get("totem.config_version") ?? "";
  const versioned = /^[1-9]\d*$/.test(version) && { configVersion: BigInt(version) };
  return { nodeId, clusterName, configured, device, ...versioned };
}
