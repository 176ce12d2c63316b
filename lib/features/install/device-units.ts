/** The services of the quorum device: its client for the nodes, and its server for a host outside the clusters. */

import { NO_START_LIMIT, slowingDown } from "./restart-limits.ts";
import { scriptWords } from "./script-words.ts";
import { deviceSettingsFiles, environmentLines, loadSettings } from "./service-settings.ts";

/** Returns the lines that let a service read its options. It can only write to its own directory in /run. */
const settingsOf = (programs: string, name: string): string =>
  environmentLines(programs, `/run/${name}/settings.env`, deviceSettingsFiles(name));

/** Returns corosync-qdevice.service. It stops before corosync does, so that its vote is withdrawn, and starts with it again. */
export function qdeviceUnit(programs: string): string {
  return `[Unit]
Description=Corosync Qdevice daemon (Quorate)
Documentation=man:corosync-qdevice(8)
ConditionKernelCommandLine=!nocluster
Requires=corosync.service
After=corosync.service network-online.target
${NO_START_LIMIT}

[Service]
Type=notify
${settingsOf(programs, "corosync-qdevice")}
ExecStart=${programs}/corosync-qdevice -f $COROSYNC_QDEVICE_OPTIONS
RuntimeDirectory=corosync-qdevice
Restart=on-failure
RestartSec=5s

[Install]
WantedBy=multi-user.target
`;
}

/** Returns /etc/init.d/corosync-qdevice, for hosts without systemd. `programs` is the folder with the links. */
export function qdeviceInitScript(programs: string): string {
  return `#!/bin/sh
### BEGIN INIT INFO
# Provides:          corosync-qdevice
# Required-Start:    $network $remote_fs $syslog corosync
# Required-Stop:     $network $remote_fs $syslog corosync
# Default-Start:     2 3 4 5
# Default-Stop:      0 1 6
# Short-Description: Corosync Qdevice daemon (Quorate)
# Description:       Asks the quorum device for its vote.
### END INIT INFO

daemon=${programs}/corosync-qdevice

${loadSettings(programs, deviceSettingsFiles("corosync-qdevice"))}

running() {
    pid=$("$daemon" --pid)
}

start() {
    running || "$daemon" $COROSYNC_QDEVICE_OPTIONS < /dev/null
}

stop() {
    # After a crash of corosync, it waits to come back with it.
    rm -f /run/corosync-qdevice.follows
    running || return 0
    kill -TERM "$pid"
    while kill -0 "$pid" 2> /dev/null; do sleep 0.1; done
}

${scriptWords(['if running; then echo "corosync-qdevice (pid $pid) is running..."; exit 0; fi', "echo 'corosync-qdevice is stopped'", "exit 3"])}
`;
}

/** Returns corosync-qnetd.service. Strangers can connect to it, so it has hardly any rights. */
export function qnetdUnit(programs: string): string {
  return `[Unit]
Description=Corosync Qdevice Network daemon (Quorate)
Documentation=man:corosync-qnetd(8)
Wants=network-online.target
After=network-online.target
${NO_START_LIMIT}

[Service]
Type=notify
${settingsOf(programs, "corosync-qnetd")}
ExecStart=${programs}/corosync-qnetd -f $COROSYNC_QNETD_OPTIONS
RuntimeDirectory=corosync-qnetd
StateDirectory=corosync/qnetd
Restart=on-failure
RestartSec=1s
${slowingDown("corosync-qnetd")}
# The certificates of the original can belong to its user, coroqnetd.
CapabilityBoundingSet=CAP_DAC_READ_SEARCH
SystemCallFilter=~open_by_handle_at
NoNewPrivileges=yes
PrivateDevices=yes
PrivateTmp=yes
ProtectHome=yes
ProtectSystem=strict
ProtectControlGroups=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX

[Install]
WantedBy=multi-user.target
`;
}
