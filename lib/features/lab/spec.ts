/**
 * The specification of a lab: its hosts, their addresses, programs and configuration. The default is the cluster of the walkthrough
 * (test/e2e/walkthrough.ts): server6, server7 and server8 with the addresses 172.25.12.6 to .8.
 */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";

export interface LabHost {
  readonly name: string;
  readonly address: string;
  readonly mac: string;
  /** The last number of the address, which is also the node id in the nodelist form. */
  readonly number: number;
}

export interface LabSpec {
  /** Several labs can run at the same time; each has its own network. */
  readonly name: string;
  readonly hosts: readonly LabHost[];
  /** Whose programs come first in the PATH of the hosts, and whose agents they use. */
  readonly stack: "quorate" | "original";
  /** legacy = the walkthrough's corosync.conf; nodelist = corosync 3's. */
  readonly form: "legacy" | "nodelist";
  readonly transport: "udp" | "udpu" | "knet";
  /** Whether the ring is encrypted with the lab's key; only with knet. */
  readonly secauth: boolean;
  /** Whether hosts with our programs also have the machine's own cluster programs, for tests that run both. */
  readonly originals: boolean;
  /** True for hosts without corosync.conf and key, as at the start of the walkthrough. */
  readonly bare: boolean;
  /** A folder with a whole system, with which each host starts; undefined if the hosts use the machine's programs. */
  readonly root: string | undefined;
  /** A directory whose files the lab sees in /usr, in addition to those of the machine. */
  readonly usr: string | undefined;
  /** Whether the hosts start the cluster whenever they boot. */
  readonly autostart: boolean;
  /** The folder with the binary `quorate`, which is mounted on the hosts as BINARY_FOLDER. They see a new build immediately. */
  readonly binaryFolder: string | undefined;
  /** The names of the links in PROGRAMS. */
  readonly tools: readonly string[];
  /** The resource agents in the binary, as "PROVIDER:TYPE". */
  readonly builtinAgents: readonly string[];
  /** Additional folders of the machine that the hosts share, under the same path. */
  readonly binds: readonly string[];
  /** The folder of the lab on the machine. */
  readonly home: string;
  /** True if an ordinary user runs the lab: then there is only one user id inside, and device nodes cannot be created. */
  readonly unprivileged: boolean;
}

/** The folders of the binary and of its links on the hosts. */
export const BINARY_FOLDER = "/opt/quorate/lib";
export const PROGRAMS = "/opt/quorate/bin";

/** Devices with which a host can reset itself, but not the machine. The first one also replaces /proc/sysrq-trigger, if there is one. */
export const standInDevices = { sysrq: "/dev/sysrq-trigger", watchdog: "/dev/watchdog" } as const;

/** The socket of the lab's power switch on the hosts. It works even if their network does not. */
export const SWITCH_SOCKET = "/dev/lab/socket";

/** The script that a host runs when it boots, if it exists. */
export const BOOT_SCRIPT = "/etc/rc.local";

/** Returns the PATH on a host: our programs come first, unless the lab runs the originals. */
export function hostPath(spec: Pick<LabSpec, "stack">): string {
  const system = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/lab/bin";
  return spec.stack === "quorate" ? `${PROGRAMS}:${system}` : system;
}

/** The network of the walkthrough. */
export const labNetwork = { prefix: "172.25.12", bits: 24, broadcast: "172.25.12.255" } as const;

/** The lab's own address on the bridge. In the walkthrough, it belongs to the machine with the packages. */
export const OUTSIDE_ADDRESS = `${labNetwork.prefix}.250`;

/** The virtual address of the walkthrough. */
export const VIRTUAL_ADDRESS = `${labNetwork.prefix}.200`;

/** The maximum number of hosts: twice the recommended size of a cluster, and their addresses do not collide with virtual ones. */
const MAX_HOSTS = 64;

/** MAC addresses from the walkthrough, by host number. */
const walkthroughMacs: Readonly<Record<number, string>> = {
  6: "52:54:00:0b:8f:1f",
  8: "52:54:00:3e:fb:19",
};

/** Returns the hosts server6, server7, … @throws CrmError */
export function labHosts(count: number): readonly LabHost[] {
  if (!Number.isInteger(count) || count < 1 || count > MAX_HOSTS) {
    throw new CrmError(`a lab can have 1 to ${MAX_HOSTS} hosts, not ${count}`, Exit.usage);
  }
  return Array.from({ length: count }, (_, at) => {
    const number = 6 + at;
    const hex = number.toString(16).padStart(2, "0");
    return {
      name: `server${number}`,
      address: `${labNetwork.prefix}.${number}`,
      mac: walkthroughMacs[number] ?? `52:54:00:ac:19:${hex}`,
      number,
    };
  });
}

/** Folders that cannot be shared, because a host could use them to reset the machine. */
const OWN_FOLDERS = ["/dev", "/proc", "/sys"];

/** Returns the folders if all of them can be shared with the machine. @throws CrmError */
export function sharedFolders(paths: readonly string[]): readonly string[] {
  for (const path of paths) {
    const own = OWN_FOLDERS.find((folder) => path === folder || path.startsWith(`${folder}/`));
    if (path === "/" || own !== undefined) {
      throw new CrmError(`--bind ${path}: each host has its own ${own ?? "root"}`, Exit.usage);
    }
  }
  return paths;
}

/** Returns the host with this name. @throws CrmError that lists the existing names */
export function hostNamed(spec: Pick<LabSpec, "hosts">, name: string): LabHost {
  const found = spec.hosts.find((h) => h.name === name);
  if (found !== undefined) return found;
  const names = spec.hosts.map((h) => h.name).join(", ");
  throw new CrmError(`there is no host "${name}" in this lab; it has ${names}`, Exit.noHost);
}
