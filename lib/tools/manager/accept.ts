/** Tells this node's manager to give up a foreign or unusable configuration. */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { exitOfResult, resultText } from "../../base/result-code.ts";
import { attr } from "../../base/xml/node.ts";
import type { CommandArgs } from "../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../cli/tool.ts";
import { connectCib } from "../../client/cib.ts";
import { CIB_ACCEPT } from "../../pacemaker/cib/request.ts";

/** Throws CrmError if the manager refuses. */
export async function acceptConfiguration(
  args: CommandArgs,
  session: Session,
): Promise<ToolResult> {
  if (args._.length > 0) {
    const text = "it takes no arguments: run it on the node that is to give up its configuration";
    throw new CrmError(text, Exit.usage);
  }
  const client = await connectCib(session, "cib_rw");
  try {
    const { rc, data } = await client.call({ op: CIB_ACCEPT });
    if (rc !== 0) throw new CrmError(resultText(rc), exitOfResult(rc));
    const kept = (data?.children ?? []).map((file) => `A copy is kept in ${attr(file, "path")}\n`);
    const out = `This node has given up its configuration, and joins the cluster.\n${kept.join("")}`;
    return { exit: Exit.ok, out };
  } finally {
    client.close();
  }
}
