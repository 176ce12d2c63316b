/** `quorate join`, and what the manager and an interrupted command start with its name. */

import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { inputs } from "../../../base/input-kinds.ts";
import { type CommandArgs, succeed } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { addressesOf } from "../../../host/host-health.ts";
import { readToken } from "../invitation.ts";
import { namingLongWait } from "../system/long-wait.ts";
import { finishPending, outcomeText } from "./change-lead.ts";
import { onlineNodes } from "./cluster-facts.ts";
import { tokenInFile } from "./invitation.ts";
import { invitationPort } from "./invite.ts";
import { alreadySo, finishJoining, joinCluster, ownRequest, presentRing } from "./new-member.ts";

type JoinArgs = CommandArgs<
  "address" | "port" | "tokenFile",
  "ifNeeded" | "force" | "thisHost" | "finish"
>;

/** The manager starts this again and again, so it need not wait for a database to stop. */
const FINISH_MS = 30_000;

/** Joins, or does what a hidden option asks for. */
export async function join(args: JoinArgs, session: Session): Promise<ToolResult> {
  if (args.finish) {
    const found = await finishPending(session, FINISH_MS);
    return { exit: Exit.ok, out: found ? `${outcomeText(found.change, found.outcome)}\n` : "" };
  }
  if (args.thisHost) {
    const input = new TextDecoder().decode(await session.readStdin(inputs.value));
    // Whoever started this process waits for a line, and reads nothing more.
    session.print("\n");
    await finishJoining({ ...session, warn: () => {} }, input);
    return { exit: Exit.ok };
  }
  const [host, ...words] = args._;
  if (host === undefined || (words.length === 0) === (args.tokenFile === undefined)) {
    const text = 'name a node of the cluster, and the token that "quorate invite" prints there';
    throw new CrmError(text, Exit.usage);
  }
  const ring = args.ifNeeded ? await presentRing(session) : undefined;
  if (ring !== undefined) {
    const names = [host, ...(await addressesOf(host))];
    const named = ring.nodes.filter(({ name, links }) =>
      [name, ...links].some((one) => names.includes(one ?? "")),
    );
    return await alreadySo(
      session,
      ring,
      args.address?.split(","),
      named.length > 0 ? undefined : `${host} is not one of its nodes`,
      named,
    );
  }
  const token =
    args.tokenFile === undefined
      ? readToken(words.join(""))
      : await tokenInFile(session, args.tokenFile);
  if (token === undefined) {
    throw new CrmError(
      `'${words.join(" ")}' is not a token; it has 16 letters and digits`,
      Exit.usage,
    );
  }
  const port = invitationPort(args.port);
  const request = ownRequest(session, args.address?.split(","), args.force);
  const invitation = { host, port, token, isEarly: args.tokenFile !== undefined };
  await namingLongWait(
    session,
    `Waiting until this host is online in the cluster of ${host}`,
    joinCluster(session, request, invitation),
  );
  return succeed(session, `Online: ${(await onlineNodes(session)).join(", ")}`);
}
