/**
 * The process that waits for new hosts that know a token, and makes them nodes. Wrong tokens are logged.
 */

import { CrmError, messageOf } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { inputs } from "../../../base/input-kinds.ts";
import { decodeText } from "../../../base/text-bytes.ts";
import type { Session } from "../../../cli/tool.ts";
import { requireGnutls } from "../../../runtime/ffi/gnutls.ts";
import { openSyslog } from "../../../runtime/syslog.ts";
import {
  decodeInvitationMessage,
  encodeInvitationMessage,
  type InvitationMessage,
  isGuessable,
  readToken,
} from "../invitation.ts";
import type { OpenInvitations } from "../system/open-invitations.ts";
import { ConnectionLost, type SealedConnection, serveSealed } from "../system/sealed-connection.ts";
import { type Admission, prepareAdmission } from "./admission.ts";

/** The TCP port with the number of the ring's UDP port. */
export const INVITATION_PORT = 5405;
export const INVITATION_MINUTES = 30;
/** How long the new host can take to check what it got. */
const READY_MS = 60_000;
const POLL_MS = 100;

/** @throws CrmError that says which package is missing */
export function requireTls(): void {
  try {
    requireGnutls();
  } catch (error) {
    throw new CrmError(messageOf(error), Exit.notInstalled);
  }
}

/** Returns the next message. Rejects with ConnectionLost, or with CrmError if it is from a newer version. */
export async function nextMessage(
  connection: SealedConnection,
  timeoutMs: number,
): Promise<InvitationMessage> {
  const message = decodeInvitationMessage(await connection.receive(timeoutMs));
  if (message?.kind === "newer") {
    throw new CrmError(`${message.reason}. Install the same version on both hosts`, Exit.protocol);
  }
  if (message !== undefined) return message;
  connection.close();
  throw new ConnectionLost("closed", "the other side has another version of Quorate");
}

export function sendMessage(connection: SealedConnection, message: InvitationMessage): void {
  connection.send(encodeInvitationMessage(message));
}

/** Talks with a host that knows the token. Returns its name and admission once it is a node; undefined if it was refused or gave up. */
export async function admitHost(
  session: Session,
  connection: SealedConnection,
  prepare = prepareAdmission,
  opening = nextMessage(connection, READY_MS),
): Promise<{ readonly name: string; readonly admission: Admission } | undefined> {
  try {
    const first = await opening;
    if (first.kind !== "request") return undefined;
    const admission = await prepare(session, first.request);
    sendMessage(connection, { kind: "grant", grant: admission.grant });
    if ((await nextMessage(connection, READY_MS)).kind !== "ready") return undefined;
    await admission.admit();
    sendMessage(connection, { kind: "admitted" });
    return { name: first.request.name, admission };
  } catch (error) {
    if (error instanceof ConnectionLost) return undefined;
    const reason = messageOf(error);
    sendMessage(connection, { kind: "refused", reason });
    return undefined;
  } finally {
    connection.close();
  }
}

/** Reads the token that was made beforehand. @throws CrmError */
export async function tokenInFile(session: Session, file: string): Promise<Uint8Array> {
  const bytes = await (file === "-"
    ? session.readStdin(inputs.value)
    : session.readFile(file, inputs.value));
  const token = readToken(decodeText(bytes));
  if (token !== undefined && !isGuessable(token)) return token;
  const flaw =
    token === undefined
      ? "does not hold a token of 16 letters and digits"
      : "holds a token that could be guessed";
  throw new CrmError(
    `${file} ${flaw}; "quorate invite --new-token" prints a good one`,
    Exit.dataError,
  );
}

function refuse(connection: SealedConnection, reason: string): void {
  sendMessage(connection, { kind: "refused", reason });
  connection.close();
}

/** A host is admitted only when the one before it is online, or has been taken out again. */
export class AdmissionQueue {
  end: Promise<void> = Promise.resolve();
  /** For each host in the queue, whether it gets admitted. */
  private readonly outcomes = new Map<string, Promise<unknown>>();

  constructor(
    private readonly session: Session,
    private readonly invitations: Pick<OpenInvitations, "isOpen" | "use">,
    private readonly log: Pick<ReturnType<typeof openSyslog>, "write">,
    private readonly prepare = prepareAdmission,
  ) {}

  async add(connection: SealedConnection, token: Uint8Array): Promise<void> {
    const opening = nextMessage(connection, READY_MS);
    // admitHost answers what is not a request.
    const first = await opening.catch(() => undefined);
    const name = first?.kind === "request" ? first.request.name : "";
    // A host whose command was interrupted asks again before it starts. In the queue, it would wait for its own start.
    if (this.outcomes.has(name) && (await this.outcomes.get(name)))
      return refuse(
        connection,
        `${name} has just been admitted; if that join has failed, try again in two minutes`,
      );
    const admitted = this.end.then(async () => {
      if (this.invitations.isOpen(token))
        return await admitHost(this.session, connection, this.prepare, opening);
      refuse(connection, "the token has just been used up, or has expired");
      return undefined;
    });
    const outcome = admitted.catch(() => undefined);
    this.outcomes.set(name, outcome);
    this.end = admitted
      .then(async (host) => {
        if (host === undefined) return;
        this.invitations.use(token);
        this.log.write("notice", `invite: ${name} is now a node of this cluster`);
        await host.admission.confirm();
      })
      .catch((error) => this.log.write("warning", `invite: ${messageOf(error)}`))
      .finally(() => {
        if (this.outcomes.get(name) === outcome) this.outcomes.delete(name);
      });
  }
}

/**
 * Admits hosts, one after the other, until no invitation is open. The last one may then still be starting.
 * @param opened is called when the port is open
 * @throws CrmError if it cannot be opened
 */
export async function serveInvitations(
  session: Session,
  { invitations, port, opened }: { invitations: OpenInvitations; port: number; opened: () => void },
): Promise<{ readonly lastJoin: Promise<void> }> {
  const log = openSyslog("quorate", "daemon");
  const queue = new AdmissionQueue(session, invitations, log);
  const server = await serveSealed(port, () => invitations.tokens, {
    refused: (address) => log.write("warning", `invite: a call from ${address} with a wrong token`),
    answer: (connection, token) => void queue.add(connection, token),
  }).catch((error: unknown) => {
    throw new CrmError(`port ${port} cannot be opened: ${messageOf(error)}`);
  });
  opened();
  while (invitations.tokens.length > 0) await session.sleep(POLL_MS);
  server.close();
  return { lastJoin: queue.end.finally(() => log.close()) };
}
