/** Opens an invitation in the background, and tells what to type on the next host. */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import type { Session } from "../../cli/tool.ts";
import { selfCommand } from "../../runtime/command-line.ts";
import { entropyBytes } from "../../runtime/entropy.ts";
import { pidOfDaemon, signalDaemon } from "../../runtime/pidfile.ts";
import { startBackground } from "../../runtime/spawn.ts";
import { TOKEN_BYTES, tokenText } from "../invitation.ts";
import { INVITATION_MINUTES, INVITATION_PORT, requireTls } from "./invitation.ts";

export const INVITATION_PID_FILE = "/run/quorate-invitation.pid";
/** What the process in the background prints when the port is open. */
export const OPENED = "open";

/** Ends the invitation that is open on this host, since a new one replaces it. */
async function closeEarlier(session: Session): Promise<void> {
  signalDaemon(INVITATION_PID_FILE, "SIGTERM");
  while (pidOfDaemon(INVITATION_PID_FILE) !== undefined) await session.sleep(20);
}

/** Opens an invitation. Returns the text with the command for the next host. @throws CrmError */
export async function invite(session: Session, port = INVITATION_PORT): Promise<string> {
  if (session.user.uid !== 0) {
    throw new CrmError("only root can do this", Exit.insufficientPrivileges);
  }
  requireTls();
  await closeEarlier(session);
  const token = tokenText(entropyBytes(TOKEN_BYTES));
  const argv = [...selfCommand(), "invite", "--serve", `--port=${port}`];
  const answer = await startBackground(argv, token);
  if (answer !== OPENED) {
    throw new CrmError(answer || "the invitation could not be opened", Exit.unavailable);
  }
  const option = port === INVITATION_PORT ? "" : ` --port=${port}`;
  return `To add a host, install Quorate there and run, within ${INVITATION_MINUTES} minutes:

  quorate join ${session.hostName} ${token}${option}

The token works once; "quorate invite" prints the next one.
`;
}
