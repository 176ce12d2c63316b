/** The options and help of corosync-qdevice. */

import { defineTool } from "../../lib/cli/tool.ts";
import { clientDefaults, runClient } from "../../lib/qdevice/command/client.ts";
import {
  daemonOptions,
  settingsOption,
  settingsText,
} from "../../lib/qdevice/command/plain-daemon.ts";

export default defineTool({
  name: "corosync-qdevice",
  summary: "Asks the quorum device for its vote and passes it on to corosync",
  parsing: "getopt",
  misuseOutput: "help",
  usage: "[-f] [-d] [-S NAME=VALUE,...]",
  description: `Runs on every node of a cluster with a section quorum.device in corosync.conf, which has all of its settings. It needs a running corosync, and a host outside the cluster with corosync-qnetd. corosync-qdevice-tool shows whether this node has the vote.

${settingsText(clientDefaults)}`,
  files: [
    [
      clientDefaults.certificate_file,
      "The cluster's certificate (common name: the name of the cluster), its key, and the certificate of the authority. The same on all nodes.",
    ],
    [
      clientDefaults.net_nss_db_dir,
      "Without that file: the same in an NSS database, as corosync-qdevice-net-certutil(8) and the original make it.",
    ],
  ],
  options: [...daemonOptions, settingsOption],
  run: runClient,
});
