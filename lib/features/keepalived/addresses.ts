/** The addresses and routes of an instance, as parameters of their agents. */
import { canonicalIp, isIpv6, parseIp } from "../../base/ip-address.ts";
import { table } from "../../base/table.ts";
import type { KeepalivedEntry } from "./blocks.ts";
import { entriesOf } from "./commands.ts";
import type { ImportRemarks } from "./remarks.ts";

export interface FloatingPart {
  readonly entry: KeepalivedEntry;
  readonly agent: "IPaddr2" | "Route";
  /** What identifies it on all hosts. */
  readonly key: string;
  readonly parameters: Readonly<Record<string, string | undefined>>;
}

const OF_ADDRESS = table<string>({
  dev: "nic",
  brd: "broadcast",
  broadcast: "broadcast",
  label: "iflabel",
  preferred_lft: "preferred_lft",
});
const OF_ROUTE = table<string>({
  to: "destination",
  via: "gateway",
  gw: "gateway",
  dev: "device",
  src: "source",
  table: "table",
});

/** Returns the options that the agent has, and all other words. */
function optionsOf(entry: KeepalivedEntry, names: typeof OF_ROUTE) {
  const options = new Map<string, string | undefined>();
  const others: string[] = [];
  const words = entry.words.values();
  for (const word of words) {
    const name = names[word];
    if (name === undefined) others.push(word);
    else options.set(name, words.next().value);
  }
  return { options, others };
}

function addressOf(entry: KeepalivedEntry, nic: string, remarks: ImportRemarks): FloatingPart[] {
  const { options, others } = optionsOf(entry, OF_ADDRESS);
  const [[text = ""], rest] = [entry.words, others.slice(1)];
  const [written = "", length] = text.split("/");
  const bits = 8 * (parseIp(written)?.length ?? 0);
  if (bits === 0 || (bits === 32 && /\b0\d/.test(written))) {
    remarks.add(entry, `${text} is not an address, and is skipped, as in keepalived`, "same");
    return [];
  }
  const read = Number.parseInt(length ?? "", 10);
  const prefix = read >= 0 && read <= bits ? read : bits;
  if (length !== undefined && length !== String(prefix)) {
    remarks.add(entry, `${text} has the prefix ${prefix}, as in keepalived`, "same");
  }
  const [ip, device] = [canonicalIp(written), options.get("nic") ?? nic];
  const label = options.get("iflabel");
  const iflabel = label?.startsWith(`${device}:`) ? label.slice(device.length + 1) : undefined;
  const lost = [...rest, ...(label && !iflabel ? ["label", label] : [])]
    .join(" ")
    .replace(/\bscope global\b|\bnoprefixroute\b/g, "")
    .trim();
  if (lost !== "") remarks.add(entry, `"${lost}" of ${ip} is not carried over`);
  const parameters = {
    ip,
    cidr_netmask: String(prefix),
    nic: device,
    noprefixroute: rest.includes("noprefixroute") ? "true" : undefined,
    ...Object.fromEntries(options),
    iflabel,
  };
  return [{ entry, agent: "IPaddr2", key: ip, parameters }];
}

function routeOf(entry: KeepalivedEntry, remarks: ImportRemarks): FloatingPart[] {
  const { options, others } = optionsOf(entry, OF_ROUTE);
  const destination = options.get("destination") ?? others.shift();
  const isPlain = others.length === 0 && (options.has("gateway") || options.has("device"));
  if (destination === undefined || !isPlain) {
    remarks.add(
      entry,
      `virtual_routes: ${entry.words[0]} is not carried over, for its options`,
      "act",
    );
    return [];
  }
  remarks.add(entry, "virtual_routes: the agent Route is in the package resource-agents", "act");
  // The agent's probe cannot tell the host's own route from one that the cluster has left there.
  const lost = /^default|\/0$/.test(destination) ? "default route" : "route";
  remarks.add(
    entry,
    `virtual_routes: unlike with keepalived, a standby loses this ${lost} even if it is the host's own; in that case, remove the line and import again`,
    "act",
  );
  const family = entry.words.some((word) => isIpv6(word.replace(/\/.*/, ""))) ? "ip6" : "ip4";
  const parameters = { destination, ...Object.fromEntries(options), family };
  return [{ entry, agent: "Route", key: `${destination} ${options.get("table")}`, parameters }];
}

export function floatingParts(
  instance: KeepalivedEntry,
  nic: string,
  remarks: ImportRemarks,
): readonly FloatingPart[] {
  const linesOf = (keyword: string): readonly KeepalivedEntry[] =>
    entriesOf(instance, keyword).flatMap(({ entries }) => entries);
  const announced = linesOf("virtual_ipaddress")
    .flatMap((entry) => addressOf(entry, nic, remarks))
    .filter(({ entry, key }, _, [first]) => {
      if (isIpv6(key) === isIpv6(first?.key ?? "")) return true;
      remarks.add(
        entry,
        `${key} is skipped, as in keepalived: the first has another family`,
        "same",
      );
      return false;
    });
  return [
    ...announced,
    ...linesOf("virtual_ipaddress_excluded").flatMap((entry) => addressOf(entry, nic, remarks)),
    ...linesOf("virtual_routes").flatMap((entry) => routeOf(entry, remarks)),
  ];
}
