/** The options and help of sbd. */

import { defineTool } from "../../lib/cli/tool.ts";
import { sbdOptions } from "../../lib/sbd/command/options.ts";
import { runSbd, SBD_COMMANDS } from "../../lib/sbd/command/run.ts";

export default defineTool({
  name: "sbd",
  summary: "Fence nodes through shared disks",
  parsing: "getopt",
  usage: `[-d PATH]… ${SBD_COMMANDS}`,
  description:
    "Every node looks for messages on one to three disks that all nodes share. A node that is told to reset does so, and one\n" +
    "that can no longer look is reset by its watchdog.\n\n" +
    "  create              Overwrite the disks with new, empty slots\n" +
    "  dump                Show the timeouts\n" +
    "  list                Show the nodes and their messages\n" +
    "  allocate NODE       Give a node a slot; nodes also do this themselves when they start\n" +
    "  message NODE WHAT   Send test, reset, off, exit, crashdump, or clear to remove a message\n" +
    "  watch               Start the daemon, and wait until the cluster may start\n" +
    "  start               The same with SBD_OPTS, if SBD_DEVICE is set. The cluster's services do this\n" +
    "  stop                Stop the daemon. The cluster must not be running\n" +
    "  query-watchdog      Show the watchdogs of this machine\n" +
    "  test-watchdog       Find out whether the watchdog resets this machine\n\n" +
    "The settings in /etc/default/sbd are:\n\n" +
    "  SBD_DEVICE          The disks, separated by semicolons\n" +
    "  SBD_PACEMAKER       no = reset without the disks even if the cluster is healthy (yes)\n" +
    "  SBD_STARTMODE       clean = do not start while a fencing message is waiting (always)\n" +
    "  SBD_DELAY_START     yes, or seconds: let the cluster start later, when fencing is over (no)\n" +
    "  SBD_WATCHDOG_DEV    The watchdog; /dev/null = none (/dev/watchdog)\n" +
    "  SBD_TIMEOUT_ACTION  What to do if the watchdog does not reset the machine (flush,reboot)\n" +
    "  SBD_MOVE_TO_ROOT_CGROUP  Leave the control group of the service: yes, no, or if it forbids realtime (auto)\n" +
    "  SBD_OPTS            Options for watch",
  arguments: [SBD_COMMANDS, "NODE", "test|reset|off|exit|crashdump|clear"],
  examples: [
    ["sbd -d /dev/disk/by-id/ID create", "Prepare a disk; all data on it is lost"],
    ["sbd message server7 test", "Test whether server7 reads its messages"],
    [
      "sbd message server7 clear",
      "Let server7 start after it was fenced, with SBD_STARTMODE=clean",
    ],
  ],
  files: [
    ["/etc/default/sbd", "The settings. On Red Hat and SUSE, it is /etc/sysconfig/sbd."],
    ["/run/sbd.pid", "The process id of the daemon."],
  ],
  options: sbdOptions,
  run: runSbd,
});
