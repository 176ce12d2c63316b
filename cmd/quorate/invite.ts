/** `quorate invite`: prints a token with which one more host can join the cluster. */

import { defineCommand, flag, value } from "../../lib/cli/command.ts";
import { INVITATION_PORT } from "../../lib/features/join/command/invitation.ts";

export default defineCommand({
  meta: {
    name: "invite",
    description: "Let one more host join the cluster",
    usage: "[OPTION ...]",
    details:
      "Prints the command to type on the new host. Its token works once and for a limited time. Several invitations can be open.",
    showsProgress: true,
  },
  args: {
    port: value("PORT", `TCP port where the new host calls (default: ${INVITATION_PORT})`, {
      alias: "p",
    }),
    tokenFile: value("FILE", "Invite with the token in this file, from quorate invite --new-token"),
    hosts: value("N", "How many hosts can join with the token (default: 1)"),
    newToken: flag("Only print a token for such a file; this needs no cluster"),
    cancel: flag("Close all invitations of this host"),
    serve: flag("Wait for the hosts", { hidden: true }),
  },
  run: async (args, session) =>
    (await import("../../lib/features/join/command/invite.ts")).runInvitation(args, session),
});
