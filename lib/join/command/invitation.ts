/**
 * An open invitation: this process waits for one new host that knows the token, makes it a node, and ends. Wrong tokens are logged.
 */

import { CrmError, messageOf } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import type { Session } from "../../cli/tool.ts";
import { requireGnutls } from "../../runtime/ffi/gnutls.ts";
import { openSyslog } from "../../runtime/syslog.ts";
import {
  decodeInvitationMessage,
  encodeInvitationMessage,
  type InvitationMessage,
} from "../invitation.ts";
import { ConnectionLost, type SealedConnection, serveSealed } from "../system/sealed-connection.ts";
import { type Admission, prepareAdmission } from "./admission.ts";

/** The TCP port with the number of the ring's UDP port. */
export const INVITATION_PORT = 5405;
export const INVITATION_MINUTES = 30;
/** How long the new host can take to check what it got. */
const READY_MS = 60_000;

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
): Promise<{ readonly name: string; readonly admission: Admission } | undefined> {
  try {
    const first = await nextMessage(connection, READY_MS);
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

/**
 * Waits until a host has joined, or the invitation expires.
 * @param opened is called when the port is open
 * @throws CrmError if it cannot be opened
 */
export async function serveInvitation(
  session: Session,
  { token, port, opened }: { token: Uint8Array; port: number; opened: () => void },
): Promise<void> {
  const log = openSyslog("quorate", "daemon");
  let isBusy = false;
  const { promise: finished, resolve: finish } = Promise.withResolvers<Admission>();
  const server = await serveSealed(port, token, {
    refused: (address) => log.write("warning", `invite: a call from ${address} with a wrong token`),
    answer: async (connection) => {
      if (isBusy) {
        sendMessage(connection, { kind: "refused", reason: "another host is joining right now" });
        connection.close();
        return;
      }
      isBusy = true;
      const admitted = await admitHost(session, connection);
      isBusy = false;
      if (admitted === undefined) return;
      log.write("notice", `invite: ${admitted.name} is now a node of this cluster`);
      finish(admitted.admission);
    },
  }).catch((error: unknown) => {
    const text = messageOf(error);
    throw new CrmError(`port ${port} cannot be opened: ${text}`);
  });
  opened();
  const expiry = session.sleep(INVITATION_MINUTES * 60_000);
  const admission = await Promise.race([finished, expiry]);
  server.close();
  log.close();
  await admission?.confirm();
}
