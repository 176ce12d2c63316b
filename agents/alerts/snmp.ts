/** The alert agent that sends an SNMP trap for each event, with net-snmp's `snmptrap`. It uses numbers, so the host needs no MIB. */
import { isTrue } from "../../lib/base/truth.ts";
import { wordsIn } from "../../lib/base/words.ts";
import type { ProgramCall } from "../program.ts";
import { type Alert, checkDelivery, DEADLINE_MS, defineAlert } from "./alert.ts";
import { OBJECTS_OID, TRAP_OBJECTS, TRAPS_OID } from "./mib.ts";

/** HOST-RESOURCES-MIB::hrSystemDate */
const DATE_OID = ".1.3.6.1.2.1.25.1.2";
/** In version 1, this kind of trap says that the sender has defined it. */
const ENTERPRISE_SPECIFIC = "6";

type Settings = ProgramCall["env"];

function isWanted({ kind, desc = "", task = "", rc, target_rc }: Alert, env: Settings): boolean {
  const lists = (name: string, word: string) =>
    (env[name] || "all").split(/[\s,]+/).some((one) => one === "all" || one === word);
  if (kind === "node") return lists("trap_node_states", desc);
  if (kind === "fencing") return lists("trap_fencing_tasks", task);
  if (kind !== "resource") return kind === "attribute" || kind === "service" || kind === "takeover";
  const isRoutine = task === "monitor" && rc === target_rc;
  return lists("trap_resource_tasks", task) && (!isRoutine || isTrue(env["trap_monitor_success"]));
}

/** Returns the local time of the event as the bytes of a DateAndTime (RFC 2579). */
function dateBytes({ timestamp_epoch, timestamp_usec = "0" }: Alert): string {
  const at = timestamp_epoch === undefined ? new Date() : new Date(1000 * Number(timestamp_epoch));
  const day = [at.getFullYear() >> 8, at.getFullYear() & 0xff, at.getMonth() + 1, at.getDate()];
  const time = [at.getHours(), at.getMinutes(), at.getSeconds(), Number(timestamp_usec) / 100_000];
  return Buffer.from([...day, ...time]).toString("hex");
}

/** With one character that is not printable ASCII, snmptrapd shows a whole text as hex bytes. */
function asciiText(text: string): string {
  return text
    .replaceAll("…", "...")
    .replace(/[^ -~\t\n]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

function bindings(alert: Alert, env: Settings): readonly string[] {
  const absent = {
    s: env["trap_ignore_string"] || "n/a",
    i: env["trap_ignore_int32"] || "2147483647",
  };
  const objects = TRAP_OBJECTS.flatMap(([, variable, type], at) => {
    const value = alert[variable] ?? absent[type];
    return [`${OBJECTS_OID}.${at + 1}`, type, variable === "desc" ? asciiText(value) : value];
  });
  const hasDate = isTrue(env["trap_add_hires_timestamp_oid"], true);
  return hasDate ? [...objects, DATE_OID, "x", dateBytes(alert)] : objects;
}

export default defineAlert("the address of an SNMP manager", async (to, alert, { env, run }) => {
  if (!isWanted(alert, env)) return;
  const program = env["trap_binary"] || "snmptrap";
  const version = env["trap_version"] || "2c";
  // An empty word stands for this host's address, or its uptime.
  const trap =
    version === "1" ? [TRAPS_OID, "", ENTERPRISE_SPECIFIC, "1", ""] : ["", `${TRAPS_OID}.1`];
  const argv = [
    program,
    "-v",
    version,
    ...wordsIn(env["trap_options"] ?? ""),
    ...(version === "3" ? [] : ["-c", env["trap_community"] || "public"]),
    // Otherwise, a value that begins with a dash would be an option.
    "--",
    to,
    ...trap,
    ...bindings(alert, env),
  ];
  const folder = env["trap_snmp_persistent_dir"] || "/var/lib/pacemaker/snmp";
  const options = { timeoutMs: DEADLINE_MS, env: { SNMP_PERSISTENT_DIR: folder, MIBS: "" } };
  checkDelivery(program, "snmp (Debian) or net-snmp-utils", await run(argv, options));
});
