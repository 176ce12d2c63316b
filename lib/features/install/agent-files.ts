/** The steps for the scripts that stand for built-in agents at the paths where pcs, cluster-glue and users look for them. */
import { mibText } from "../../../agents/alerts/mib.ts";
import { agentFiles, agentScript } from "../../../agents/files.ts";
import type { InstallStep } from "./steps.ts";

const MIB_FILE = "/usr/share/snmp/mibs/PCMK-MIB.txt";

/** Folders that every system has, or that other steps make and remove. */
const SYSTEM_FOLDER = /^\/usr(\/(lib|sbin|share|share\/pacemaker))?$/;

/** Returns the folders that lead to a file, from the top. */
function foldersOf(path: string): readonly string[] {
  const parts = path.split("/");
  return parts.slice(2).map((_, at) => parts.slice(0, at + 2).join("/"));
}

/** @param binary where the program is on the host; it is below a prefix of the system, so it needs no quotes. */
export function agentSteps(binary: string, at: (path: string) => string): readonly InstallStep[] {
  const files = [...agentFiles()].map(([path, name]) => {
    return { path, mode: 0o755, text: agentScript(binary, name) };
  });
  files.push({ path: MIB_FILE, mode: 0o644, text: mibText() });
  const folders = [...new Set(files.flatMap(({ path }) => foldersOf(path)))];
  return [
    ...folders.map((path): InstallStep => {
      const removal = SYSTEM_FOLDER.test(path) ? "never" : "empty";
      return { kind: "directory", path: at(path), mode: 0o755, removal };
    }),
    ...files.map((file): InstallStep => ({ kind: "file", ...file, path: at(file.path) })),
  ];
}
