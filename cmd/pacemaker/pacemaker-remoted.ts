/** The options and help of pacemaker-remoted. */

import { count, flag, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { REMOTED_PORT, startRemoted } from "../../lib/daemon/remoted/start.ts";

export default defineTool({
  name: "pacemaker-remoted",
  summary: "Lets a cluster run resources on this host, which is not one of its nodes",
  usage: "[-p PORT] [-l FILE] [--background]",
  description: `A remote node of a cluster needs no corosync: a node of the cluster connects to this daemon. It works with clusters of Quorate and of Pacemaker.

Copy /etc/pacemaker/authkey from a node of the cluster, or create it and copy it to all nodes and remote nodes:
    dd if=/dev/urandom of=/etc/pacemaker/authkey bs=4096 count=1

Then start the service pacemaker_remote here, and configure the remote node in the cluster:
    crm configure primitive far1 ocf:pacemaker:remote params server=192.168.1.30 op monitor interval=10s`,
  files: [
    ["/etc/pacemaker/authkey", "The key that the cluster and its remote nodes share."],
    [
      "/etc/default/pacemaker",
      `Environment variables: PCMK_remote_port (default: ${REMOTED_PORT}), PCMK_remote_address (default: all addresses), PCMK_authkey_location, PCMK_tls_priorities (a priority string of GnuTLS). With PCMK_ca_file, PCMK_cert_file, PCMK_key_file and optionally PCMK_crl_file, certificates take the place of the key. On Red Hat and SUSE, it is /etc/sysconfig/pacemaker.`,
    ],
    ["/var/log/pacemaker/pacemaker.log", "The log."],
  ],
  options: [
    value("port", "p", "PORT", `TCP port to listen on (default: ${REMOTED_PORT})`),
    value("logfile", "l", "FILE", "Write the log to this file"),
    count("verbose", "V", "Log more details"),
    flag("background", undefined, "Start in the background, and return when it is ready"),
    flag("pid", undefined, "Print the daemon's process id and exit, with 3 if it is stopped"),
  ],
  run: startRemoted,
});
