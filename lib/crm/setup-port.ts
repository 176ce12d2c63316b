/** How the shell changes hosts: their services, corosync.conf, sbd. lib/features/setup/command implements it. All methods throw CrmError. */
import type { ServiceVerb } from "../base/service-command.ts";

/** How a command deals with its user. */
export interface Conduct {
  /** Accept risks, but never that a service could run twice. */
  readonly force: boolean;
  /** ssh may take keys from an agent. */
  readonly usesAgent: boolean;
  info(text: string): void;
  warn(text: string): void;
  /** Asks; the answer is `otherwise` if there is nobody to ask. */
  confirm(question: string, otherwise: boolean): Promise<boolean>;
}

/** Seconds. */
export type SbdTimeouts = Partial<Record<"watchdog" | "allocate" | "loop" | "msgwait", number>>;

export interface SbdSetupRequest {
  /** `init` without devices: only watchdogs. */
  readonly kind: "init" | "configure" | "add" | "remove";
  readonly devices: readonly string[];
  /** A device, or the name of its driver. */
  readonly watchdog?: string | undefined;
  readonly timeouts?: SbdTimeouts;
}

export interface DeviceSetupRequest {
  /** [USER@]HOST */
  readonly login: string;
  /** Entries of the section `net`, and of `heuristics`. */
  readonly net: Readonly<Record<string, string>>;
  readonly heuristics: Readonly<Record<string, string>>;
}

/** A new cluster, or with `stage` one part of it. */
export interface ClusterSetupRequest {
  readonly stage: "ssh" | "corosync" | "cluster" | "sbd" | "admin" | "qdevice" | undefined;
  readonly name: string;
  /** Names or addresses, one for each link. */
  readonly interfaces: readonly string[];
  readonly isIpv6: boolean;
  /** The UDP ports of the first links. */
  readonly ports: readonly number[];
  readonly needsTwoLinks: boolean;
  /** [USER@]HOST of further nodes. */
  readonly logins: readonly string[];
  readonly sbd: SbdSetupRequest | undefined;
  readonly device: DeviceSetupRequest | undefined;
  readonly adminAddress: string | undefined;
}

export interface LinkSetupRequest {
  readonly kind: "add" | "update" | "remove";
  /** Undefined: the first free one. */
  readonly link: number | undefined;
  /** By the name of the node. */
  readonly addresses: ReadonlyMap<string, string>;
  /** An empty value removes the option. */
  readonly options: ReadonlyMap<string, string>;
}

export type SbdSection = "disk_metadata" | "sysconfig" | "property";

/** How a command has ended on a node. */
export interface NodeResult {
  readonly node: string;
  readonly exit: number;
  readonly out: string;
  readonly err: string;
}

/** The default settings for a new cluster on this host. */
export interface SetupDefaults {
  readonly addresses: readonly string[];
  /** Those of SBD_DEVICE. */
  readonly disks: readonly string[];
}

export interface SetupPort {
  defaults(isIpv6: boolean): SetupDefaults;
  /** Fails if this host belongs to a cluster. */
  checkFresh(): Promise<void>;
  init(request: ClusterSetupRequest): Promise<void>;
  /** @param watchdog a device or a driver, in place of the one that the other nodes use */
  join(login: string, interfaces: readonly string[], watchdog?: string): Promise<void>;
  /** Lets root on this host and on these log in to each other. */
  trust(logins: readonly string[]): Promise<void>;
  /** @param word a name or an address */
  remove(word: string): Promise<void>;
  removeDevice(): Promise<void>;
  /** Returns what the server of the quorum device says about this cluster. */
  deviceStatus(): Promise<string>;
  /** Fails if stopping the cluster on this host would get it fenced. */
  checkStop(): Promise<void>;
  /** @param nodes all if there are none */
  services(verb: ServiceVerb | "restart", nodes: readonly string[]): Promise<void>;
  /** Runs a shell command as root, over ssh. @param nodes all if there are none */
  run(line: string, nodes: readonly string[]): Promise<readonly NodeResult[]>;
  /** Copies a file to the same path on other nodes. @param nodes all if there are none */
  copy(path: string, nodes: readonly string[]): Promise<readonly NodeResult[]>;
  /** Gives all nodes the name. Returns false, having changed nothing, if the ring does not reach them all. */
  rename(name: string): Promise<boolean>;
  changeLink(request: LinkSetupRequest): Promise<void>;
  changeSbd(request: SbdSetupRequest): Promise<void>;
  purgeSbd(): Promise<void>;
  sbdSettings(section: SbdSection): Promise<string>;
  sbdStatus(): Promise<{ readonly text: string; readonly problems: readonly string[] }>;
}
