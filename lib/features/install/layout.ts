/**
 * The layout of an installation: the binary, a link for each traditional tool, the LSB script or systemd units, rules for log
 * rotation, the example configuration, man pages and completions, and the folders of the daemons with the same permissions as the
 * originals.
 */
import { PROGRAM_FILE, PROGRAM_LINK } from "../../base/platform.ts";
import { agentSteps } from "./agent-files.ts";
import { answerSchema } from "./answer-schema.ts";
import { qdeviceInitScript, qdeviceUnit, qnetdUnit } from "./device-units.ts";
import { exampleConfiguration } from "./example.ts";
import {
  corosyncInitScript,
  corosyncUnit,
  pacemakerInitScript,
  pacemakerUnit,
} from "./init-script.ts";
import { purgeGuardSteps } from "./purge-guard.ts";
import { remoteInitScript, remoteUnit } from "./remote-service.ts";
import { rotationRules } from "./rotation.ts";
import { automaticSbdUnit, sbdUnit } from "./sbd-service.ts";
import type { InstallStep } from "./steps.ts";
import { linkSteps } from "./tool-links.ts";
import { PAM_RULES, WEB_FOLDER, webUnit } from "./web-service.ts";

/** Members of this group can use the manager's IPC and read its files, as with the original. */
export const CLUSTER_GROUP = "haclient";

/** The manager's own user, as with the original; the page asks the cluster as this user. */
export const CLUSTER_USER = "hacluster";
export const CLUSTER_HOME = "/var/lib/pacemaker";

export interface InstallOptions {
  /** The tools go to PREFIX/sbin and the binary to PREFIX/libexec/quorate. */
  readonly prefix: string;
  /** A staging folder that is prepended to every path; "" installs on this machine. */
  readonly root: string;
  readonly init: "systemd" | "sysv" | "both" | "none";
  /** The names of the links. */
  readonly tools: readonly string[];
  /** The binary to install; undefined if the programs are already in place (the lab mounts them into its hosts). */
  readonly binary: string | undefined;
  /** The folder of the programs, if it is not PREFIX/sbin. */
  readonly programs?: string;
  /** Man pages and completions by their path below PREFIX/share. */
  readonly documents?: Readonly<Record<string, string>>;
  /** The folder of the systemd units, if it is not that of the administrator (a package has its own). */
  readonly units?: string;
  /** The originals' packages stay installed, with the files that other shells expect. */
  readonly isBesideOriginals?: boolean;
  /** The package manager moves DLM's own dlm_stonith out of the way. */
  readonly isDiverted?: boolean;
  /** The host has apt, which can purge the originals. */
  readonly hasApt?: boolean;
}

/** The folders of the daemons. */
const folders: readonly {
  readonly path: string;
  readonly mode: number;
  readonly group?: string;
  readonly removal: "empty" | "data";
}[] = [
  { path: "/etc/corosync", mode: 0o755, removal: "empty" },
  { path: "/etc/corosync/qnetd", mode: 0o755, removal: "empty" },
  { path: "/etc/corosync/service.d", mode: 0o755, removal: "empty" },
  { path: "/etc/corosync/uidgid.d", mode: 0o755, removal: "empty" },
  { path: "/etc/pacemaker", mode: 0o750, group: CLUSTER_GROUP, removal: "empty" },
  { path: WEB_FOLDER, mode: 0o700, removal: "data" },
  { path: "/var/lib/corosync", mode: 0o755, removal: "data" },
  { path: "/var/log/cluster", mode: 0o755, removal: "data" },
  { path: "/var/log/corosync", mode: 0o755, removal: "data" },
  { path: "/var/lib/pacemaker", mode: 0o750, group: CLUSTER_GROUP, removal: "data" },
  { path: "/var/lib/pacemaker/cib", mode: 0o750, group: CLUSTER_GROUP, removal: "data" },
  { path: "/var/lib/pacemaker/cores", mode: 0o750, group: CLUSTER_GROUP, removal: "data" },
  { path: "/var/lib/pacemaker/pengine", mode: 0o750, group: CLUSTER_GROUP, removal: "data" },
  { path: "/var/lib/pacemaker/blackbox", mode: 0o750, group: CLUSTER_GROUP, removal: "data" },
  { path: "/var/log/pacemaker", mode: 0o770, group: CLUSTER_GROUP, removal: "data" },
  { path: "/var/log/pacemaker/bundles", mode: 0o770, group: CLUSTER_GROUP, removal: "data" },
];

/** Only with these prefixes does the installation change other folders in /usr, which can be read-only. */
const SYSTEM_PREFIXES = new Set(["/usr", "/usr/local"]);

/** Returns the steps for the schema that pcs expects at the same path as in Pacemaker's packages. */
function schemaSteps(at: (path: string) => string): readonly InstallStep[] {
  const { folder, name, text } = answerSchema;
  return [
    ...["/usr/share/pacemaker", folder].map((path): InstallStep => {
      return { kind: "directory", path: at(path), mode: 0o755, removal: "empty" };
    }),
    { kind: "file", path: at(`${folder}/${name}`), mode: 0o644, text },
  ];
}

/** Returns the steps for files in PREFIX/share, with the folders that they need. */
function documentSteps(share: string, documents: Readonly<Record<string, string>>) {
  const files = Object.entries(documents).map(([path, text]): InstallStep => {
    return { kind: "file", path: `${share}/${path}`, mode: 0o644, text };
  });
  const folders = new Set([share]);
  for (const path of Object.keys(documents)) {
    const parts = path.split("/");
    for (let depth = 1; depth < parts.length; depth++) {
      folders.add(`${share}/${parts.slice(0, depth).join("/")}`);
    }
  }
  const made = [...folders].map((path): InstallStep => {
    return { kind: "directory", path, mode: 0o755, removal: "empty" };
  });
  return [...made, ...files];
}

/** Returns the steps for the rules by which the page checks passwords. */
function loginRules(at: (path: string) => string): readonly InstallStep[] {
  return [
    { kind: "directory", path: at("/etc/pam.d"), mode: 0o755, removal: "never" },
    { kind: "file", path: at("/etc/pam.d/quorate"), mode: 0o644, text: PAM_RULES },
  ];
}

/** Returns the steps for /etc/init.d. A package has scripts only for corosync and the manager. */
function initScriptSteps(
  programs: string,
  isPackage: boolean,
  at: (path: string) => string,
): readonly InstallStep[] {
  const scripts = {
    corosync: corosyncInitScript(programs),
    pacemaker: pacemakerInitScript(programs),
    ...(isPackage
      ? {}
      : {
          "corosync-qdevice": qdeviceInitScript(programs),
          pacemaker_remote: remoteInitScript(programs),
        }),
  };
  return [
    { kind: "directory", path: at("/etc/init.d"), mode: 0o755, removal: "never" },
    ...Object.entries(scripts).map(
      ([name, text]): InstallStep => ({
        kind: "file",
        path: at(`/etc/init.d/${name}`),
        mode: 0o755,
        text,
      }),
    ),
  ];
}

/** Returns the steps that keep needrestart, which Ubuntu runs after each upgrade, from restarting our services. */
function restartExceptions(at: (path: string) => string): readonly InstallStep[] {
  const names =
    "corosync(-qdevice|-qnetd)?|pacemaker(_remote)?|sbd(_remote)?|quorate-sbd|quorate-web";
  const text = `# A restart of these moves services, and on several nodes at once it stops the cluster.
$nrconf{override_rc}{qr(^(${names})(\\.service)?$)} = 0;
`;
  return [
    { kind: "directory", path: at("/etc/needrestart"), mode: 0o755, removal: "empty" },
    { kind: "directory", path: at("/etc/needrestart/conf.d"), mode: 0o755, removal: "empty" },
    { kind: "file", path: at("/etc/needrestart/conf.d/quorate.conf"), mode: 0o644, text },
  ];
}

/** Returns the steps for systemd. */
function unitSteps(
  { programs, folder }: { readonly programs: string; readonly folder: string },
  at: (path: string) => string,
): readonly InstallStep[] {
  const units = {
    "corosync.service": corosyncUnit(programs),
    "pacemaker.service": pacemakerUnit(programs),
    "pacemaker_remote.service": remoteUnit(programs),
    "quorate-sbd.service": automaticSbdUnit(programs),
    "sbd.service": sbdUnit(programs, "sbd"),
    "sbd_remote.service": sbdUnit(programs, "sbd_remote"),
    "corosync-qdevice.service": qdeviceUnit(programs),
    "corosync-qnetd.service": qnetdUnit(programs),
    "quorate-web.service": webUnit(programs),
  };
  return [
    { kind: "directory", path: at(folder), mode: 0o755, removal: "never" },
    ...Object.entries(units).map(
      ([name, text]): InstallStep => ({
        kind: "file",
        path: at(`${folder}/${name}`),
        mode: 0o644,
        text,
      }),
    ),
  ];
}

/** Returns all steps of an installation, in order. */
export function installSteps(options: InstallOptions): readonly InstallStep[] {
  const programs = options.programs ?? `${options.prefix}/sbin`;
  const at = (path: string) => `${options.root}${path}`;
  const steps: InstallStep[] = [
    { kind: "group", name: CLUSTER_GROUP },
    { kind: "user", name: CLUSTER_USER, group: CLUSTER_GROUP, home: CLUSTER_HOME },
  ];
  if (options.binary !== undefined) {
    const target = `${options.prefix}${PROGRAM_LINK}`;
    const file = `${options.prefix}${PROGRAM_FILE}`;
    const up = (path: string): string => path.slice(0, path.lastIndexOf("/"));
    const homes = [up(target), up(up(file)), up(file)];
    const { tools, isDiverted = false } = options;
    const isEverywhere = SYSTEM_PREFIXES.has(options.prefix) && options.isBesideOriginals !== true;
    steps.push(
      ...homes.map(
        (path): InstallStep => ({
          kind: "directory",
          path: at(path),
          mode: 0o755,
          removal: "empty",
        }),
      ),
      { kind: "copy", from: options.binary, path: at(file), mode: 0o755 },
      { kind: "link", path: at(target), target: file },
      ...linkSteps({ tools, programs, target, isEverywhere, isDiverted }, at),
      ...documentSteps(at(`${options.prefix}/share`), options.documents ?? {}),
      ...(isEverywhere ? [...schemaSteps(at), ...agentSteps(target, at)] : []),
    );
    if (options.hasApt && SYSTEM_PREFIXES.has(options.prefix)) {
      steps.push(...purgeGuardSteps(options.prefix, options.units !== undefined, at));
    }
  }
  for (const folder of folders) steps.push({ kind: "directory", ...folder, path: at(folder.path) });
  steps.push(
    {
      kind: "file",
      path: at("/etc/corosync/corosync.conf.example"),
      mode: 0o644,
      text: exampleConfiguration({ network: "192.168.1.0" }),
    },
    { kind: "directory", path: at("/etc/logrotate.d"), mode: 0o755, removal: "never" },
    ...Object.entries(rotationRules(programs)).map(
      ([name, text]): InstallStep => ({
        kind: "file",
        path: at(`/etc/logrotate.d/${name}`),
        mode: 0o644,
        text,
      }),
    ),
  );
  if (options.init === "sysv" || options.init === "both") {
    steps.push(...initScriptSteps(programs, options.units !== undefined, at));
  }
  if (options.init !== "none") steps.push(...restartExceptions(at));
  const hasUnits = options.init === "systemd" || options.init === "both";
  const folder = options.units ?? "/etc/systemd/system";
  steps.push(...loginRules(at), ...(hasUnits ? unitSteps({ programs, folder }, at) : []));
  return steps;
}
