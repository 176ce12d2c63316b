/** `quorate remove HOST`: takes a node out of the cluster. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { flag } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { onlineNodes } from "../../lib/join/command/cluster-facts.ts";
import { leaveCluster, leftoverWarning, removeNode } from "../../lib/join/command/removal.ts";

export default defineTool({
  name: "remove",
  command: "quorate remove",
  summary: "Take a node out of the cluster",
  usage: "HOST",
  description:
    "The resources of HOST move to the other nodes, and it stops. It no longer has the key of the ring, and can join again later. Nothing is changed if another node does not answer, or if quorum, fencing or a running resource would suffer.",
  examples: [["quorate remove server8", "Take server8 out"]],
  options: [
    flag("force", "f", "Accept these risks, but never that a resource could run twice"),
    flag("this-host", undefined, "Clear this host, which was removed while it was not online"),
  ],
  run: async (given, session) => {
    if (session.user.uid !== 0) {
      throw new CrmError("only root can do this", Exit.insufficientPrivileges);
    }
    if (given.flag("this-host")) {
      await leaveCluster(session);
      return { exit: Exit.ok };
    }
    const [name, ...more] = given.positionals;
    if (name === undefined || more.length > 0) {
      throw new CrmError("name the node to take out", Exit.usage);
    }
    const wasOnline = (await onlineNodes(session)).includes(name);
    await removeNode(session, name, given.flag("force"), (text) => session.print(text));
    if (!wasOnline) session.warn(`warning: ${leftoverWarning(name)}\n`);
    const left = (await onlineNodes(session)).join(", ");
    return { exit: Exit.ok, out: `${name} is no longer in the cluster. Online: ${left}\n` };
  },
});
