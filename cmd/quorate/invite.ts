/** `quorate invite`: prints a token with which one more host can join the cluster. */

import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { inputs } from "../../lib/base/input-kinds.ts";
import { flag, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { INVITATION_PORT, serveInvitation } from "../../lib/join/command/invitation.ts";
import { INVITATION_PID_FILE, invite, OPENED } from "../../lib/join/command/invite.ts";
import { readToken } from "../../lib/join/invitation.ts";
import { lockPidFile } from "../../lib/runtime/pidfile.ts";

/** Returns the TCP port in an option. @throws CrmError */
export function invitationPort(text: string | undefined): number {
  const port = Number(text ?? INVITATION_PORT);
  if (Number.isInteger(port) && port > 0 && port < 65_536) return port;
  throw new CrmError(`--port needs a port from 1 to 65535, not '${text}'`, Exit.usage);
}

export default defineTool({
  name: "invite",
  command: "quorate invite",
  summary: "Let one more host join the cluster",
  usage: "[--port PORT]",
  description:
    "Prints the command to type on the new host. Its token works once and for a limited time. A new invitation replaces the last one.",
  options: [
    value("port", "p", "PORT", `TCP port where the new host calls (default: ${INVITATION_PORT})`),
    { ...flag("serve", undefined, "Wait for the host, with the token on stdin"), hidden: true },
  ],
  run: async (given, session) => {
    const port = invitationPort(given.value("port"));
    if (!given.flag("serve")) return { exit: Exit.ok, out: await invite(session, port) };
    const token = readToken(new TextDecoder().decode(await session.readStdin(inputs.value)));
    if (token === undefined) throw new CrmError("there is no token on stdin", Exit.usage);
    const pidFile = lockPidFile(INVITATION_PID_FILE);
    // Another `quorate invite` was a moment faster.
    if (typeof pidFile === "number") return { exit: Exit.exists };
    try {
      await serveInvitation(session, { token, port, opened: () => session.print(`${OPENED}\n`) });
    } catch (error) {
      if (!(error instanceof CrmError)) throw error;
      // Whoever started this process reads its first line.
      return { exit: error.exit, out: `${error.message}\n` };
    } finally {
      pidFile.drop();
    }
    return { exit: Exit.ok };
  },
});
