/** The options and help of pacemakerd. */

import { flag, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { startManager, stopManager } from "../../lib/daemon/pacemakerd/start.ts";
import { showFeatures } from "../../lib/tools/manager/daemon-metadata.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

export default defineTool({
  name: "pacemakerd",
  summary: "The cluster resource manager daemon",
  usage: "[-f] [-s]",
  description:
    "Manages the cluster's resources on this node. It is normally started by corosync or by the init system.",
  files: [
    ["/var/lib/pacemaker/cib", "The configuration of the cluster and its earlier versions."],
    ["/var/log/pacemaker/pacemaker.log", "The log, unless corosync's log is used."],
    [
      "/etc/default/pacemaker",
      "Environment variables such as PCMK_debug=yes. On Red Hat and SUSE, it is /etc/sysconfig/pacemaker.",
    ],
  ],
  options: [
    flag("foreground", "f", "Stay in the foreground"),
    flag("standby", "s", "Start this node in standby, so that it runs no resources"),
    flag("features", "F", "Show the version and supported features"),
    { ...value("pid-file", "p", "FILE", "Accepted for compatibility"), hidden: true },
    ...outputOptions,
    flag("shutdown", "S", "Stop the running daemon and its resources, and wait until it exits"),
  ],
  run: (options, session) => {
    if (options.flag("features")) return withOutput(showFeatures)(options, session);
    return options.flag("shutdown") ? stopManager(session) : startManager(options, session);
  },
});
