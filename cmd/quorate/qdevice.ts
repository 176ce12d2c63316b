/** `quorate qdevice HOST`: a host outside the cluster gets a vote, so that two nodes can lose either one. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { flag } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import {
  followQuorumDevice,
  removeQuorumDevice,
  setQuorumDevice,
} from "../../lib/join/command/quorum-device.ts";

export default defineTool({
  name: "qdevice",
  command: "quorate qdevice",
  summary: "Let a host outside the cluster vote",
  usage: "HOST | --remove",
  description: `HOST runs corosync-qnetd and no services of the cluster. Its vote decides which of two nodes continues when they lose each
other. All nodes must be online; services go on. Nothing is changed if quorum or fencing would suffer, and a device that does not vote
is removed again.`,
  examples: [
    ["quorate qdevice witness.example.com", "Use this host as the quorum device"],
    ["quorate qdevice --remove", "Do without it again"],
  ],
  options: [
    flag("remove", undefined, "Remove the quorum device"),
    flag("force", "f", "Continue although quorum or fencing would suffer"),
    { ...flag("this-host", undefined, "Follow corosync.conf on this host"), hidden: true },
  ],
  run: async (given, session) => {
    if (session.user.uid !== 0) {
      throw new CrmError("only root can do this", Exit.insufficientPrivileges);
    }
    if (given.flag("this-host")) {
      const done = (await followQuorumDevice(session)) ? "started" : "stopped";
      return { exit: Exit.ok, out: `corosync-qdevice was ${done}\n` };
    }
    const [host, ...more] = given.positionals;
    if (given.flag("remove") && host === undefined) {
      await removeQuorumDevice(session, given.flag("force"));
      return { exit: Exit.ok, out: "The cluster has no quorum device any more.\n" };
    }
    if (host === undefined || more.length > 0 || given.flag("remove")) {
      throw new CrmError("name the host that runs corosync-qnetd, or use --remove", Exit.usage);
    }
    await setQuorumDevice(session, host, given.flag("force"));
    return { exit: Exit.ok, out: `${host} votes. The cluster can lose any one host.\n` };
  },
});
