/** Where corosync.conf is. */

export const DEFAULT_CONF_PATH = "/etc/corosync/corosync.conf";

/** Returns the path of the file that corosync reads. As in the original, the environment can name another one. */
export function confPath(env: Readonly<Record<string, string | undefined>>): string {
  return env["COROSYNC_MAIN_CONFIG_FILE"] ?? DEFAULT_CONF_PATH;
}

export const missingConfText = (path: string): string =>
  `${path} does not exist; "quorate join" adds this host to a cluster, and "quorate init" creates one. To write it by hand, copy ${DEFAULT_CONF_PATH}.example`;
