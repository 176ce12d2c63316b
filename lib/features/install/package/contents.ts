/**
 * What a package installs: the steps of `quorate install` below /usr, with the accounts and folders also in the formats of systemd,
 * for images whose /etc and /var are made at the first boot.
 */

import { CLUSTER_GROUP, CLUSTER_HOME, CLUSTER_USER, installSteps } from "../layout.ts";
import type { DirectoryStep, InstallStep } from "../steps.ts";
import { DLM_TOOL } from "../tool-links.ts";
import { aptSteps } from "./apt-guard.ts";
import { withStoredAgents } from "./shared-agents.ts";
import { spareUnitSteps } from "./spare-units.ts";
import { UNIT_FOLDER } from "./unit-scripts.ts";

export interface PackageOptions {
  /** The names of the links. */
  readonly tools: readonly string[];
  readonly binary: string;
  readonly format: "debian" | "rpm";
  /** Man pages and completions by their path below /usr/share. */
  readonly documents: Readonly<Record<string, string>>;
}

/** Folders in /usr/share that other packages have too: those of man pages and completions. */
const SHARED = /^\/usr\/share(\/(man|bash-completion|zsh|fish)(\/.*)?)?$/;

/** Returns the folders that belong to the package. */
export function ownFolders(steps: readonly InstallStep[]): readonly DirectoryStep[] {
  const folders = steps.filter(
    (step): step is DirectoryStep =>
      step.kind === "directory" && step.removal !== "never" && !SHARED.test(step.path),
  );
  return [...new Map(folders.map((folder) => [folder.path, folder])).values()];
}

/** Returns the user that owns a folder. */
export function ownerOf(folder: DirectoryStep): string {
  return folder.group !== undefined && folder.removal === "data" ? CLUSTER_USER : "root";
}

/** Returns the folders with data, which stay when the package is removed. */
export function dataFolders(steps: readonly InstallStep[]): readonly DirectoryStep[] {
  return ownFolders(steps).filter(({ removal }) => removal === "data");
}

function accountsFile(): string {
  return `# The accounts of the cluster manager
g ${CLUSTER_GROUP} -
u ${CLUSTER_USER} -:${CLUSTER_GROUP} "Cluster manager" ${CLUSTER_HOME}
`;
}

/** The .deb's tmpfiles.d file for systemd before 252, which rejects the prefix ":". */
export const OLDER_FOLDERS_FILE = "/usr/lib/quorate/tmpfiles-before-252.conf";

/** @param prefix with ":", a folder that exists keeps its mode and owner, as dpkg-statoverride needs */
function foldersFile(steps: readonly InstallStep[], prefix: ":" | ""): string {
  const lines = dataFolders(steps).map((folder) => {
    const rights = [`0${folder.mode.toString(8)}`, ownerOf(folder), folder.group ?? "root"];
    return ["d", folder.path, ...rights.map((right) => prefix + right)].join(" ");
  });
  return `# The directories of the cluster's daemons\n${lines.join("\n")}\n`;
}

/** Returns the target of a link relative to its folder, so that it also leads to the program in an image that is not running. */
function relativeTarget(path: string, target: string): string {
  const from = path.split("/").slice(0, -1);
  const to = target.split("/");
  const common = from.findIndex((name, at) => name !== to[at]);
  const shared = common < 0 ? from.length : common;
  return [...from.slice(shared).map(() => ".."), ...to.slice(shared)].join("/");
}

/** Returns all steps that fill the folder of a package. All paths start with "/"; `stagedSteps` moves them. */
export function packageSteps(options: PackageOptions): readonly InstallStep[] {
  const isDebian = options.format === "debian";
  // DLM's package has a page of this name.
  const documents = Object.entries(options.documents).filter(
    ([path]) => path !== `man/man8/${DLM_TOOL}.8`,
  );
  const steps = installSteps({
    ...options,
    // RPM cannot divert DLM's program, so its scripts make that link (rpm.ts).
    tools: options.tools.filter((name) => isDebian || name !== DLM_TOOL),
    documents: Object.fromEntries(documents),
    init: isDebian ? "both" : "systemd",
    isDiverted: isDebian,
    hasApt: isDebian,
    prefix: "/usr",
    root: "",
    units: UNIT_FOLDER,
  });
  const file = (path: string, text: string): InstallStep => ({
    kind: "file",
    path,
    mode: 0o644,
    text,
  });
  return [
    ...(isDebian ? withStoredAgents(steps) : steps).map((step) =>
      step.kind === "link" ? { ...step, target: relativeTarget(step.path, step.target) } : step,
    ),
    ...(isDebian
      ? [...aptSteps(), ...spareUnitSteps(steps), file(OLDER_FOLDERS_FILE, foldersFile(steps, ""))]
      : []),
    { kind: "directory", path: "/usr/lib/sysusers.d", mode: 0o755, removal: "never" },
    file("/usr/lib/sysusers.d/quorate.conf", accountsFile()),
    { kind: "directory", path: "/usr/lib/tmpfiles.d", mode: 0o755, removal: "never" },
    file("/usr/lib/tmpfiles.d/quorate.conf", foldersFile(steps, isDebian ? ":" : "")),
  ];
}

/** Returns the same steps below the folder `root`, without accounts, which the machine that builds the package does not need. */
export function stagedSteps(steps: readonly InstallStep[], root: string): readonly InstallStep[] {
  return steps.flatMap((step) =>
    step.kind === "group" || step.kind === "user" ? [] : [{ ...step, path: `${root}${step.path}` }],
  );
}
