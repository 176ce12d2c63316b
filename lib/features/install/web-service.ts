/** What `quorate web` needs on a host: its systemd unit, and the rules for logins. */
import { NO_START_LIMIT } from "./restart-limits.ts";

/** The folder with the key of the page's certificate, and with tokens. */
export const WEB_FOLDER = "/etc/quorate";

/**
 * Returns quorate-web.service. It is off until it is enabled, and does not depend on the cluster, because it also has to tell that the
 * cluster is down. The service gives up root's rights itself wherever it does not need them.
 */
export function webUnit(programs: string): string {
  return `[Unit]
Description=Page and HTTP API of the cluster (Quorate)
Documentation=man:quorate-web(8)
After=network.target
${NO_START_LIMIT}

[Service]
Type=notify
ExecStart=${programs}/quorate web
ExecReload=/bin/kill -HUP $MAINPID
Restart=on-failure
RestartSec=5s
RestartPreventExitStatus=5 64 65 66 78
ProtectSystem=full
ReadWritePaths=-${WEB_FOLDER}
ProtectHome=read-only
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectControlGroups=yes

[Install]
WantedBy=multi-user.target
`;
}

/**
 * /etc/pam.d/quorate. Each distribution has its own names for the rules that all services share, but all have rules for logins on the
 * console, which include them.
 */
export const PAM_RULES = `# Who can log in to the cluster's page (quorate web): the same accounts as on this host's console.
# Besides, they must be in the group haclient.
auth     include  login
account  include  login
`;
