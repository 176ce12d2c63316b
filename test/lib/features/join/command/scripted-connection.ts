import {
  decodeInvitationMessage,
  encodeInvitationMessage,
} from "../../../../../lib/features/join/invitation.ts";
import { ConnectionLost } from "../../../../../lib/features/join/system/sealed-connection.ts";

/** A connection on which these messages arrive before it breaks. `steps` gets the kinds of those that are sent. */
export function scriptedConnection(messages: readonly object[], steps: string[]) {
  const left = [...messages];
  return {
    send: (data: Uint8Array) => steps.push(decodeInvitationMessage(data).kind),
    close: () => steps.push("close"),
    async receive(): Promise<Uint8Array> {
      const next = left.shift() ?? new ConnectionLost("closed", "closed");
      if (next instanceof Error) throw next;
      return encodeInvitationMessage(next);
    },
  };
}
