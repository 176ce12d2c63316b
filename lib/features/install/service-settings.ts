/**
 * Where the daemons find their environment variables, such as PCMK_debug=yes. The shell and systemd would each read the files by their own
 * rules and skip the rest in silence, so both get them from `quorate settings`.
 */

/** Files of Red Hat and SUSE, and those of Debian. */
const CLUSTER_FILES = ["sysconfig", "default"].flatMap((folder) =>
  ["corosync", "pacemaker"].map((name) => `/etc/${folder}/${name}`),
);

/** Bun reads these before any of our code runs. Set for other programs, they would change or replace ours. */
const BUN_VARIABLES = "BUN_OPTIONS BUN_BE_BUN";

/** Returns the files of a service of the quorum device. */
export function deviceSettingsFiles(name: string): readonly string[] {
  return ["default", "sysconfig"].map((folder) => `/etc/${folder}/${name}`);
}

/**
 * Returns lines for a systemd unit. It reads the files themselves too, which counts if `output` cannot be written.
 * @param output a file in /run that belongs to this unit
 */
export function environmentLines(
  programs: string,
  output: string,
  files: readonly string[] = CLUSTER_FILES,
): string {
  return [
    ...[...files, output].map((path) => `EnvironmentFile=-${path}`),
    `UnsetEnvironment=${BUN_VARIABLES}`,
    `ExecStartPre=-${programs}/quorate settings --output ${output} ${files.join(" ")}`,
  ].join("\n");
}

/** Returns lines for a shell script. */
export function loadSettings(programs: string, files: readonly string[] = CLUSTER_FILES): string {
  return `unset ${BUN_VARIABLES}
for settings in ${files.join(" ")}; do
    [ -r "$settings" ] || continue
    set -a
    eval "$(${programs}/quorate settings "$settings")"
    set +a
done`;
}

/**
 * Lines for a unit that runs agents: what they need starts before it, and stops after it. Agents such as LVM-activate add their own needs to
 * resource-agents-deps.target.
 */
export const AFTER_WHAT_AGENTS_NEED = `Wants=dbus.service resource-agents-deps.target
After=time-sync.target dbus.service rsyslog.service resource-agents-deps.target`;

/**
 * Lines for a unit in whose control group the services of agents live. They outlast the daemon. And if the kernel kills one for lack of
 * memory, the cluster recovers it; by default, systemd would stop the unit, and with it the cluster on this node.
 */
export const SPARING_SERVICES = `KillMode=process
OOMPolicy=continue`;
