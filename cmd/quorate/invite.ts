/** `quorate invite`: prints a token with which one more host can join the cluster. */

import { defineCommand, flag, value } from "../../lib/cli/command.ts";
import { INVITATION_PORT } from "../../lib/join/command/invitation.ts";

export default defineCommand({
  meta: {
    name: "invite",
    description: "Let one more host join the cluster",
    usage: "[--port PORT]",
    details:
      "Prints the command to type on the new host. Its token works once and for a limited time. A new invitation replaces the last one.",
    showsProgress: true,
  },
  args: {
    port: value("PORT", `TCP port where the new host calls (default: ${INVITATION_PORT})`, {
      alias: "p",
    }),
    serve: flag("Wait for the host, with the token on stdin", { hidden: true }),
  },
  run: async (args, session) =>
    (await import("../../lib/join/command/invite.ts")).runInvitation(args, session),
});
