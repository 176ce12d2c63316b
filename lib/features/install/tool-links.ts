/** Where the tools are linked. pcs, agents and scripts call them by the paths of the originals, wherever Quorate is installed. */
import type { InstallStep } from "./steps.ts";

/** Where crmsh and pcs look for the Pacemaker daemons: on Debian and SUSE, and on the RHEL family. */
const DAEMON_FOLDERS = ["/usr/lib/pacemaker", "/usr/libexec/pacemaker"];

/** It has a namesake in DLM's package, which stays installed; dlm_controld runs the first one in its search path. */
export const DLM_TOOL = "dlm_stonith";
export const DLM_TOOL_FOLDER = "/usr/local/sbin";

/** Returns the paths of a tool in the originals' packages. */
function originalPaths(tool: string): readonly string[] {
  if (tool === DLM_TOOL) return [];
  const isDaemon = tool.startsWith("pacemaker-") && tool !== "pacemaker-remoted";
  if (isDaemon) return DAEMON_FOLDERS.map((folder) => `${folder}/${tool}`);
  const isForUsers = /^corosync-(qnetd|blackbox|xmlproc)/.test(tool);
  return [`/usr/${isForUsers ? "bin" : "sbin"}/${tool}`];
}

interface ToolPlaces {
  readonly tools: readonly string[];
  /** The folder of the programs. */
  readonly programs: string;
  /** The binary. */
  readonly target: string;
  /** Whether to use the originals' paths as well. */
  readonly isEverywhere: boolean;
  /** Whether the package manager moves DLM's program out of the way. */
  readonly isDiverted: boolean;
}

/** Returns the steps for all links, with their folders. */
export function linkSteps(
  { tools, programs, target, isEverywhere, isDiverted }: ToolPlaces,
  at: (path: string) => string,
): readonly InstallStep[] {
  const isAside = (name: string) => name === DLM_TOOL && programs === "/usr/sbin" && !isDiverted;
  const own = ["quorate", ...tools].map(
    (name) => `${isAside(name) ? DLM_TOOL_FOLDER : programs}/${name}`,
  );
  const paths = [...new Set([...own, ...(isEverywhere ? tools.flatMap(originalPaths) : [])])];
  const folders = new Set(paths.map((path) => path.slice(0, path.lastIndexOf("/"))));
  return [
    ...[...folders].map((path): InstallStep => {
      const removal = DAEMON_FOLDERS.includes(path) ? "empty" : "never";
      return { kind: "directory", path: at(path), mode: 0o755, removal };
    }),
    ...paths.map((path): InstallStep => ({ kind: "link", path: at(path), target })),
  ];
}
