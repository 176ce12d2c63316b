/** The options that `quorate install` and `quorate uninstall` share. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { OptionSpec, ParsedOptions } from "../../cli/tool.ts";
import type { InstallOptions } from "../layout.ts";
import { ownBinary } from "./own-binary.ts";

export const INSTALL_OPTIONS: readonly OptionSpec[] = [
  {
    key: "prefix",
    long: ["prefix"],
    kind: "value",
    value: "DIR",
    help: "The tools are in DIR/sbin (default: /usr/local); everything else is in /etc and /var",
  },
  {
    key: "root",
    long: ["root"],
    kind: "value",
    value: "DIR",
    help: "Use DIR as the root directory, for building a package; nothing outside it is changed",
  },
  { key: "systemd", long: ["systemd"], kind: "flag", help: "Use systemd units" },
  { key: "sysv", long: ["sysv"], kind: "flag", help: "Use scripts in /etc/init.d" },
];

/** Returns the kind of service files: as requested, otherwise both for a package and the right one for this machine. */
function initKind(options: ParsedOptions, root: string): InstallOptions["init"] {
  const systemd = options.flag("systemd");
  const sysv = options.flag("sysv");
  if (systemd !== sysv) return systemd ? "systemd" : "sysv";
  if (systemd || root !== "") return "both";
  return existsSync("/run/systemd/system") ? "systemd" : "sysv";
}

/** Converts the options to a layout. @param tools the tools that get a link @param documents man pages and completions */
export function readInstallOptions(
  options: ParsedOptions,
  tools: readonly string[],
  documents: Readonly<Record<string, string>>,
): InstallOptions {
  const folder = resolve(options.value("root") ?? "/");
  const root = folder === "/" ? "" : folder;
  return {
    prefix: resolve(options.value("prefix") ?? "/usr/local"),
    root,
    init: initKind(options, root),
    tools,
    documents,
    binary: ownBinary(),
  };
}
