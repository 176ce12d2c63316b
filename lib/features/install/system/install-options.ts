/** The options that `quorate install` and `quorate uninstall` share. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { CommandArgs } from "../../../cli/own-commands.ts";
import type { Toolbox } from "../../../cli/tool.ts";
import type { InstallOptions } from "../layout.ts";
import { APT_SETTINGS } from "../purge-guard.ts";
import { ownBinary } from "./own-binary.ts";

export type InstallArgs = Partial<CommandArgs<"prefix" | "root", "systemd" | "sysv">>;

/** Returns the kind of service files: as requested, otherwise both for a package and the right one for this machine. */
function initKind(
  { systemd = false, sysv = false }: InstallArgs,
  root: string,
): InstallOptions["init"] {
  if (systemd !== sysv) return systemd ? "systemd" : "sysv";
  if (systemd || root !== "") return "both";
  return existsSync("/run/systemd/system") ? "systemd" : "sysv";
}

/** Converts the options to a layout. */
export async function readInstallOptions(
  args: InstallArgs,
  tools: Toolbox,
): Promise<InstallOptions> {
  const folder = resolve(args.root ?? "/");
  const root = folder === "/" ? "" : folder;
  return {
    prefix: resolve(args.prefix ?? "/usr/local"),
    root,
    init: initKind(args, root),
    tools: tools.linked,
    documents: await tools.documents(),
    binary: ownBinary(),
    hasApt: existsSync(`${root}${APT_SETTINGS}`),
  };
}
