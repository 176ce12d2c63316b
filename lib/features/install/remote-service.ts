/** The service pacemaker_remote, with the name that it has in the packages of the originals: its LSB script and its systemd unit. */
import { NO_START_LIMIT, slowingDown } from "./restart-limits.ts";
import { scriptWords } from "./script-words.ts";
import {
  AFTER_WHAT_AGENTS_NEED,
  environmentLines,
  loadSettings,
  SPARING_SERVICES,
} from "./service-settings.ts";

/**
 * Returns /etc/init.d/pacemaker_remote. `stop` waits until the cluster has stopped the resources of this host. The pid comes from the
 * program itself, since the one in a pid file can belong to another process by now.
 */
export function remoteInitScript(programs: string): string {
  return `#!/bin/sh
### BEGIN INIT INFO
# Provides:          pacemaker_remote
# Required-Start:    $network $remote_fs $syslog
# Required-Stop:     $network $remote_fs $syslog
# Default-Start:     2 3 4 5
# Default-Stop:      0 1 6
# Short-Description: Pacemaker Remote (Quorate)
# Description:       Lets a cluster run resources on this host, which is not one of its nodes.
### END INIT INFO

daemon=${programs}/pacemaker-remoted
pidfile=/run/pacemaker-remoted.pid
PATH=${programs}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export PATH

${loadSettings(programs)}

running() {
    pid=$("$daemon" --pid)
}

start() {
    printf 'Starting Pacemaker Remote: '
    if running || "$daemon" --background < /dev/null; then echo '[  OK  ]'; return 0; fi
    echo '[FAILED]'
    return 1
}

stop() {
    printf 'Stopping Pacemaker Remote and its resources: '
    if running; then
        kill -TERM "$pid"
        while kill -0 "$pid" 2> /dev/null; do sleep 0.2; done
    fi
    # As long as the pid file exists, a daemon that has died is restarted.
    rm -f "$pidfile"
    echo '[  OK  ]'
}

${scriptWords(['if running; then echo "pacemaker-remoted (pid $pid) is running..."; exit 0; fi', `if [ -e "$pidfile" ]; then echo 'pacemaker-remoted dead but pid file exists'; exit 1; fi`, "echo 'pacemaker-remoted is stopped'", "exit 3"])}
`;
}

/**
 * Returns pacemaker_remote.service. A host is either a node or a remote node, so it conflicts with pacemaker.service. When it is stopped,
 * the cluster first stops the resources here, which can take long. If the daemon dies, they keep running and the next one finds them.
 */
export function remoteUnit(programs: string): string {
  return `[Unit]
Description=Pacemaker Remote (Quorate)
Documentation=man:pacemaker-remoted(8)
Wants=network-online.target
After=network-online.target
${AFTER_WHAT_AGENTS_NEED}
Conflicts=pacemaker.service
${NO_START_LIMIT}

[Service]
Type=notify
${environmentLines(programs, "/run/pacemaker_remote.env")}
ExecStart=${programs}/pacemaker-remoted
${SPARING_SERVICES}
TimeoutStopSec=30min
Restart=on-failure
${slowingDown("pacemaker_remote")}
TasksMax=infinity
LimitCORE=infinity

[Install]
WantedBy=multi-user.target
`;
}
