/** What the commands of `crm` that change hosts let a node do (lib/features/setup/SETUP.md). It gets the task over the ring, or through ssh. */
import * as v from "valibot";
import { type Checked, integer, parseJson } from "../base/json.ts";

const line = v.pipe(v.string(), v.regex(/^\P{Cc}*$/u));
const lines = v.array(line);

const managerProcess = v.object({ nodeId: integer, pid: integer });

const setupTask = v.variant("do", [
  // Only answers.
  v.object({ do: v.literal("nothing") }),
  // Whether the cluster starts at boot.
  v.object({ do: v.picklist(["enable", "disable"]) }),
  // Answers at once. When these managers have ended, it stops the cluster on the host, and may start it again.
  v.object({
    do: v.picklist(["follow", "follow-here"]),
    managers: v.array(managerProcess),
    restarts: v.boolean(),
  }),
  // Fails if the host has a cluster. Answers with its name.
  v.object({ do: v.literal("check-fresh"), interfaces: lines, isIpv6: v.boolean() }),
  v.object({
    do: v.literal("join"),
    host: line,
    token: line,
    interfaces: lines,
    force: v.boolean(),
  }),
  // Lets root of that node log in. Answers with the host's own name and key.
  v.object({ do: v.literal("trust"), node: line, key: line }),
  // Exchanges keys with all other nodes.
  v.object({ do: v.literal("trust-all") }),
  v.object({ do: v.literal("distrust"), node: line }),
  // Installs the certificate for the quorum device.
  v.object({ do: v.literal("certificate"), pem: v.string() }),
  // Answers with facts about sbd, its disks and these other ones, and the watchdog (empty: its own).
  v.object({ do: v.literal("sbd-facts"), disks: lines, watchdog: line }),
  // Stores settings of sbd; with no disks, the manager uses the watchdog. Without `disks`, the host keeps its own.
  v.object({
    do: v.literal("sbd-settings"),
    disks: v.exactOptional(lines),
    watchdog: line,
    seconds: integer,
  }),
  v.object({ do: v.literal("sbd-purge") }),
]);

export type ManagerProcess = Checked<typeof managerProcess>;
export type SetupTask = Checked<typeof setupTask>;

/** Returns the task in a text, or why there is none. */
export function readSetupTask(text: string): SetupTask | string {
  const task = parseJson(text);
  if (v.is(setupTask, task)) return task;
  return "its version of Quorate does not know this task. Install the same on all nodes";
}
