/** `quorate join HOST TOKEN`: makes this host a node of an existing cluster, without ssh. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { inputs } from "../../lib/base/input-kinds.ts";
import { flag, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { finishPending, outcomeText } from "../../lib/join/command/change-lead.ts";
import { onlineNodes } from "../../lib/join/command/cluster-facts.ts";
import { INVITATION_PORT } from "../../lib/join/command/invitation.ts";
import { finishJoining, joinCluster, ownRequest } from "../../lib/join/command/new-member.ts";
import { readToken } from "../../lib/join/invitation.ts";
import { doTask } from "../../lib/setup/command/tasks.ts";
import { readSetupTask } from "../../lib/wire/setup-task.ts";
import { invitationPort } from "./invite.ts";

/** The manager starts this again and again, so it need not wait for a database to stop. */
const FINISH_MS = 30_000;

export default defineTool({
  name: "join",
  command: "quorate join",
  summary: "Make this host a node of a cluster",
  usage: "[OPTION ...] HOST TOKEN",
  description: `HOST is a node of the cluster on which "quorate init" or "quorate invite" has printed TOKEN. This host gets the
configuration, the keys and the settings of sbd and the watchdog, and starts, now and at each boot. Nothing is changed if quorum or
fencing would suffer. A host that cannot reach the ring is taken out again.`,
  examples: [["quorate join server6 K7QW-M3XZ-2PRT-9HDV", "Join the cluster of server6"]],
  options: [
    value("address", "a", "ADDRESS,...", "Addresses of this host for the ring, one for each link"),
    value("port", "p", "PORT", `TCP port of the invitation (default: ${INVITATION_PORT})`),
    flag("force", "f", "Accept these risks, but never that a resource could run twice"),
    { ...flag("this-host", undefined, "Continue if the command is interrupted"), hidden: true },
    { ...flag("finish", undefined, "Finish an interrupted change of the ring"), hidden: true },
    { ...flag("task", undefined, "Do the task on stdin, for crm on another host"), hidden: true },
  ],
  run: async (given, session) => {
    if (given.flag("task")) {
      const task = readSetupTask(new TextDecoder().decode(await session.readStdin(inputs.text)));
      if (typeof task === "string") throw new CrmError(task, Exit.protocol);
      return { exit: Exit.ok, out: await doTask(session, task) };
    }
    if (given.flag("finish")) {
      const found = await finishPending(session, FINISH_MS);
      return { exit: Exit.ok, out: found ? `${outcomeText(found.change, found.outcome)}\n` : "" };
    }
    if (given.flag("this-host")) {
      const input = new TextDecoder().decode(await session.readStdin(inputs.value));
      // Whoever started this process waits for a line, and reads nothing more.
      session.print("\n");
      await finishJoining({ ...session, warn: () => {} }, input);
      return { exit: Exit.ok };
    }
    const [host, ...words] = given.positionals;
    if (host === undefined || words.length === 0) {
      const text = 'name a node of the cluster, and the token that "quorate invite" prints there';
      throw new CrmError(text, Exit.usage);
    }
    const token = readToken(words.join(""));
    if (token === undefined) {
      throw new CrmError(
        `'${words.join(" ")}' is not a token; it has 16 letters and digits`,
        Exit.usage,
      );
    }
    const port = invitationPort(given.value("port"));
    const request = ownRequest(session, given.value("address")?.split(","), given.flag("force"));
    await joinCluster(session, request, { host, port, token });
    return { exit: Exit.ok, out: `Online: ${(await onlineNodes(session)).join(", ")}\n` };
  },
});
