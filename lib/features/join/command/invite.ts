/** Opens an invitation in the background, and tells what to type on the next host. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { lazy } from "../../../base/lazy.ts";
import {
  type CommandArgs,
  printWarnings,
  requireRoot,
  succeed,
} from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { selfCommand } from "../../../runtime/command-line.ts";
import { entropyBytes } from "../../../runtime/entropy.ts";
import { lockPidFile } from "../../../runtime/pidfile.ts";
import { startBackground } from "../../../runtime/spawn.ts";
import { isGuessable, TOKEN_BYTES, tokenText } from "../invitation.ts";
import { OpenInvitations } from "../system/open-invitations.ts";
import {
  INVITATION_MINUTES,
  INVITATION_PORT,
  requireTls,
  serveInvitations,
  tokenInFile,
} from "./invitation.ts";

const FOLDER = "/run/quorate-invitations";
const pidFileOf = (port: number): string => `${FOLDER}-${port}.pid`;
const invitationsAt = (port: number): OpenInvitations => new OpenInvitations(`${FOLDER}/${port}`);
/** What the process in the background prints when the port is open. */
const OPENED = "open";
const MOST_HOSTS = 31;

function newToken(): Uint8Array {
  const token = entropyBytes(TOKEN_BYTES);
  return isGuessable(token) ? newToken() : token;
}

export interface InvitationTerms {
  /** It was made beforehand, and is not printed. */
  readonly token?: Uint8Array | undefined;
  readonly hosts?: number;
}

/** Reads `--token-file` and `--hosts`. @throws CrmError */
export async function invitationTerms(
  session: Session,
  { tokenFile, hosts = "1" }: CommandArgs<"tokenFile" | "hosts">,
): Promise<InvitationTerms> {
  if (!/^[1-9]\d*$/.test(hosts) || Number(hosts) > MOST_HOSTS) {
    throw new CrmError(
      `--hosts needs a number from 1 to ${MOST_HOSTS}, not '${hosts}'`,
      Exit.usage,
    );
  }
  return {
    token: tokenFile === undefined ? undefined : await tokenInFile(session, tokenFile),
    hosts: Number(hosts),
  };
}

/** Whoever invites again in order to end a token that has leaked must learn that it still works. */
async function warnOfOthers(session: Session): Promise<void> {
  const ports = await session.listFolder(FOLDER);
  const others = ports.flatMap((port) => invitationsAt(Number(port)).tokens).length - 1;
  if (others < 1) return;
  const what = others === 1 ? "1 other invitation is" : `${others} other invitations are`;
  printWarnings(
    session,
    `warning: ${what} still open on this host; "quorate invite --cancel" ends all\n`,
  );
}

/** Opens an invitation. Returns the text with the command for the next host. @throws CrmError */
export async function invite(
  session: Session,
  port = INVITATION_PORT,
  terms: InvitationTerms = {},
): Promise<string> {
  requireRoot(session);
  requireTls();
  const { token = newToken(), hosts = 1 } = terms;
  invitationsAt(port).open(token, hosts, INVITATION_MINUTES);
  const answer = await startBackground(
    [...selfCommand(), "invite", "--serve", `--port=${port}`],
    "",
  );
  if (answer !== OPENED) {
    invitationsAt(port).cancel();
    throw new CrmError(answer || "the invitation could not be opened", Exit.unavailable);
  }
  session.progress?.("success", `The invitation is open on TCP port ${port}`);
  await warnOfOthers(session);
  const option = port === INVITATION_PORT ? "" : ` --port=${port}`;
  return `To add a host, install Quorate there and run, within ${INVITATION_MINUTES} minutes:

  quorate join ${session.hostName} ${terms.token ? "--token-file FILE" : tokenText(token)}${option}

The token works ${hosts === 1 ? "once" : `for ${hosts} hosts`}; "quorate invite" prints the next one.
`;
}

/** Returns the TCP port in an option. @throws CrmError */
export function invitationPort(text: string | undefined): number {
  const port = Number(text ?? INVITATION_PORT);
  if (Number.isInteger(port) && port > 0 && port < 65_536) return port;
  throw new CrmError(`--port needs a port from 1 to 65535, not '${text}'`, Exit.usage);
}

/** Whoever started this process reads its first line. */
async function serve(session: Session, port: number): Promise<ToolResult> {
  const invitations = invitationsAt(port);
  const opened = lazy(() => session.print(`${OPENED}\n`));
  const joins: Promise<void>[] = [];
  // A token may have come while the port was being closed.
  do {
    const pidFile = lockPidFile(pidFileOf(port));
    if (typeof pidFile === "number") break;
    try {
      joins.push((await serveInvitations(session, { invitations, port, opened })).lastJoin);
    } catch (error) {
      if (!(error instanceof CrmError)) throw error;
      return { exit: error.exit, out: `${error.message}\n` };
    } finally {
      pidFile.drop();
    }
  } while (invitations.tokens.length > 0);
  opened();
  await Promise.all(joins);
  return { exit: Exit.ok };
}

/** `quorate invite`, and its process in the background. */
export async function runInvitation(
  args: CommandArgs<"port" | "tokenFile" | "hosts", "serve" | "newToken" | "cancel">,
  session: Session,
): Promise<ToolResult> {
  const port = invitationPort(args.port);
  if (args.serve) return await serve(session, port);
  if (args.newToken) return { exit: Exit.ok, out: `${tokenText(newToken())}\n` };
  if (!args.cancel)
    return {
      exit: Exit.ok,
      out: await invite(session, port, await invitationTerms(session, args)),
    };
  requireRoot(session);
  new OpenInvitations(FOLDER).cancel();
  return succeed(session, "No invitation is open on this host any more.");
}
