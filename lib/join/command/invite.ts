/** Opens an invitation in the background, and tells what to type on the next host. */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { inputs } from "../../base/input-kinds.ts";
import { type CommandArgs, requireRoot } from "../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../cli/tool.ts";
import { selfCommand } from "../../runtime/command-line.ts";
import { entropyBytes } from "../../runtime/entropy.ts";
import { lockPidFile, pidOfDaemon, signalDaemon } from "../../runtime/pidfile.ts";
import { startBackground } from "../../runtime/spawn.ts";
import { readToken, TOKEN_BYTES, tokenText } from "../invitation.ts";
import { INVITATION_MINUTES, INVITATION_PORT, requireTls, serveInvitation } from "./invitation.ts";

const INVITATION_PID_FILE = "/run/quorate-invitation.pid";
/** What the process in the background prints when the port is open. */
const OPENED = "open";

/** Ends the invitation that is open on this host, since a new one replaces it. */
async function closeEarlier(session: Session): Promise<void> {
  signalDaemon(INVITATION_PID_FILE, "SIGTERM");
  while (pidOfDaemon(INVITATION_PID_FILE) !== undefined) await session.sleep(20);
}

/** Opens an invitation. Returns the text with the command for the next host. @throws CrmError */
export async function invite(session: Session, port = INVITATION_PORT): Promise<string> {
  requireRoot(session);
  requireTls();
  await closeEarlier(session);
  const token = tokenText(entropyBytes(TOKEN_BYTES));
  const argv = [...selfCommand(), "invite", "--serve", `--port=${port}`];
  const answer = await startBackground(argv, token);
  if (answer !== OPENED) {
    throw new CrmError(answer || "the invitation could not be opened", Exit.unavailable);
  }
  session.progress?.("success", `The invitation is open on TCP port ${port}`);
  const option = port === INVITATION_PORT ? "" : ` --port=${port}`;
  return `To add a host, install Quorate there and run, within ${INVITATION_MINUTES} minutes:

  quorate join ${session.hostName} ${token}${option}

The token works once; "quorate invite" prints the next one.
`;
}

/** Returns the TCP port in an option. @throws CrmError */
export function invitationPort(text: string | undefined): number {
  const port = Number(text ?? INVITATION_PORT);
  if (Number.isInteger(port) && port > 0 && port < 65_536) return port;
  throw new CrmError(`--port needs a port from 1 to 65535, not '${text}'`, Exit.usage);
}

/** `quorate invite`, and its process in the background. */
export async function runInvitation(
  args: CommandArgs<"port", "serve">,
  session: Session,
): Promise<ToolResult> {
  const port = invitationPort(args.port);
  if (!args.serve) return { exit: Exit.ok, out: await invite(session, port) };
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
}
