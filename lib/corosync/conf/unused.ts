/** Decides which entries nothing reads, in any file or with this one's transport and switches. */
import { idleSetting } from "../../base/without-effect.ts";
import { valuesOf } from "./entry.ts";
import { hasNodelist, usesMembers } from "./nodes.ts";
import { loggingEntries, quorumEntries } from "./schema.ts";
import { merged, sections } from "./sections.ts";
import { askedTransport, isBeforeCorosync3 } from "./transport.ts";
import { type ConfNode, entryOf } from "./tree.ts";

type Row = readonly [applies: boolean, paths: RegExp, condition: string];

/** Returns whether a switch is on in `logging` or for a subsystem. */
function logsTo(
  children: readonly ConfNode[],
  key: "to_logfile" | "to_file" | "to_syslog",
): boolean {
  const logging = merged(children, "logging");
  const subsystems = sections(logging, "logger_subsys").map((one) => [...logging, ...one.children]);
  return [logging, ...subsystems].some((one) => valuesOf(loggingEntries, one)[key] === true);
}

function unusedRows(children: readonly ConfNode[]): readonly Row[] {
  const totem = merged(children, "totem");
  const transport = askedTransport(children);
  const withTransport = `with the transport ${transport}`;
  const quorum = valuesOf(quorumEntries, merged(children, "quorum"));
  const compression = entryOf(totem, "knet_compression_model")?.value ?? "none";
  const hasNodes = hasNodelist(children);
  const unset = isBeforeCorosync3(children) && !entryOf(totem, "secauth") ? "on" : "off";
  const hasKey = ["secauth", "crypto_cipher", "crypto_hash"].some(
    (key) => !/^(off|no|none)$/.test(entryOf(totem, key)?.value ?? unset),
  );
  const hasLogfile = logsTo(children, "to_logfile") || logsTo(children, "to_file");
  return [
    [transport === "knet", /^totem\.(rrp_mode|clear_node_high_bit)$/, withTransport],
    [transport !== "knet", /^totem\.(link_mode|(interface\.)?knet_\w+)$/, withTransport],
    [transport !== "knet" && !hasKey, /^totem\.keyfile$/, "without secauth"],
    [!usesMembers(children), /^totem\.interface\.member\./, "except with udpu and no nodelist"],
    [transport !== "udp", /^totem\.interface\.(mcastaddr|broadcast|ttl)$/, withTransport],
    [compression === "none", /^totem\.knet_compression_(level|threshold)$/, "without compression"],
    [hasNodes, /^(quorum\.votes|totem\.interface\.bindnetaddr)$/, "with a nodelist"],
    [!quorum.last_man_standing, /^quorum\.last_man_standing_window$/, "without last_man_standing"],
    [!hasLogfile, /^logging\.(logger_subsys\.)?logfile(_priority)?$/, "without to_logfile"],
    [!logsTo(children, "to_syslog"), /^logging\.(logger_subsys\.)?syslog_/, "without to_syslog"],
  ];
}

/** Returns a test that says "has no effect …" for the path of such an entry, else undefined. */
export function unusedEntries(children: readonly ConfNode[]): (path: string) => string | undefined {
  return (path) => {
    if (idleSetting("corosync.conf", path) !== undefined) return "has no effect";
    const row = unusedRows(children).find(([applies, paths]) => applies && paths.test(path));
    return row && `has no effect ${row[2]}`;
  };
}
