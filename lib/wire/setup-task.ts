/** What the commands of `crm` that change hosts let a node do (lib/setup/SETUP.md). It gets the task over the ring, or through ssh. */

/** A manager's process. */
export interface ManagerProcess {
  readonly nodeId: number;
  readonly pid: number;
}

export type SetupTask =
  /** Only answers. */
  | { readonly do: "nothing" }
  /** Whether the cluster starts at boot. */
  | { readonly do: "enable" | "disable" }
  /** Answers at once. When these managers have ended, it stops the cluster on the host, and may start it again. */
  | {
      readonly do: "follow" | "follow-here";
      readonly managers: readonly ManagerProcess[];
      readonly restarts: boolean;
    }
  /** Fails if the host has a cluster. Answers with its name. */
  | { readonly do: "check-fresh"; readonly interfaces: readonly string[]; readonly isIpv6: boolean }
  | {
      readonly do: "join";
      readonly host: string;
      readonly token: string;
      readonly interfaces: readonly string[];
      readonly force: boolean;
    }
  /** Lets root of that node log in. Answers with the host's own name and key. */
  | { readonly do: "trust"; readonly node: string; readonly key: string }
  /** Exchanges keys with all other nodes. */
  | { readonly do: "trust-all" }
  | { readonly do: "distrust"; readonly node: string }
  /** Installs the certificate for the quorum device. */
  | { readonly do: "certificate"; readonly pem: string }
  /** Answers with facts about sbd, its disks and these other ones, and the watchdog (empty: its own). */
  | { readonly do: "sbd-facts"; readonly disks: readonly string[]; readonly watchdog: string }
  /** Stores settings of sbd; with no disks, the manager uses the watchdog. Without `disks`, the host keeps its own. */
  | {
      readonly do: "sbd-settings";
      readonly disks?: readonly string[];
      readonly watchdog: string;
      readonly seconds: number;
    }
  | { readonly do: "sbd-purge" };

type Fields = Readonly<Record<string, unknown>>;
const fieldsOf = (value: unknown): Fields =>
  typeof value === "object" && value !== null ? (value as Fields) : {};
const isLine = (value: unknown): boolean => typeof value === "string" && !/\p{Cc}/u.test(value);
const areLines = (value: unknown): boolean => Array.isArray(value) && value.every(isLine);
const isFlag = (value: unknown): boolean => typeof value === "boolean";
const isProcess = ({ nodeId, pid }: Fields): boolean => [nodeId, pid].every(Number.isSafeInteger);

function isWhole(task: Fields): boolean {
  const { managers, interfaces, node, disks, watchdog } = task;
  switch (task["do"]) {
    case "nothing":
    case "enable":
    case "disable":
    case "trust-all":
    case "sbd-purge":
      return true;
    case "follow":
    case "follow-here":
      return (
        Array.isArray(managers) &&
        managers.map(fieldsOf).every(isProcess) &&
        isFlag(task["restarts"])
      );
    case "check-fresh":
      return areLines(interfaces) && isFlag(task["isIpv6"]);
    case "join":
      return (
        areLines([task["host"], task["token"]]) && areLines(interfaces) && isFlag(task["force"])
      );
    case "trust":
      return areLines([node, task["key"]]);
    case "distrust":
      return isLine(node);
    case "certificate":
      return typeof task["pem"] === "string";
    case "sbd-facts":
      return areLines(disks) && isLine(watchdog);
    case "sbd-settings":
      return areLines(disks ?? []) && isLine(watchdog) && Number.isSafeInteger(task["seconds"]);
    default:
      return false;
  }
}

/** Returns the task in a text, or why there is none. */
export function readSetupTask(text: string): SetupTask | string {
  const unknown = "its version of Quorate does not know this task. Install the same on all nodes";
  try {
    const task: unknown = JSON.parse(text);
    return isWhole(fieldsOf(task)) ? (task as SetupTask) : unknown;
  } catch {
    return unknown;
  }
}
