/**
 * Rules for logrotate. The files have the same names as in the packages of the originals: logrotate does not rotate a log that
 * appears in two files. A single call makes both daemons of a node reopen their logs; a remote node has only one.
 */

/** The logs in our example configuration and in that of Debian. */
const COROSYNC_LOGS = "/var/log/cluster/corosync.log /var/log/corosync/corosync.log";
/** The log of the manager if the configuration has a nodelist. Its folder is writable for a group, so logrotate needs a `su` line. */
const MANAGER_LOGS = "/var/log/pacemaker/pacemaker.log";

function rule(logs: string, programs: string, more: readonly string[] = []): string {
  const lines = [
    "weekly",
    "maxsize 100M",
    "rotate 8",
    "compress",
    "delaycompress",
    "missingok",
    "notifempty",
    "nocreate",
    ...more,
    "sharedscripts",
    "postrotate",
    // Our tools end with 5 where SELinux gives logrotate no executable memory.
    `    ${programs}/corosync-cfgtool -L > /dev/null 2>&1 || [ $? != 5 ] || pkill -HUP -x 'pacemakerd|pacemaker-remot' || :`,
    `    ! pid=$(${programs}/pacemaker-remoted --pid 2> /dev/null) || kill -HUP "$pid"`,
    "endscript",
  ];
  return `# Logs of the cluster's daemons (Quorate)\n${logs} {\n${lines.map((line) => `    ${line}\n`).join("")}}\n`;
}

/** Returns the files for /etc/logrotate.d by name. `programs` is the folder with the links. */
export function rotationRules(programs: string): Readonly<Record<string, string>> {
  return {
    corosync: rule(COROSYNC_LOGS, programs),
    pacemaker: rule(MANAGER_LOGS, programs, ["su root haclient"]),
  };
}
