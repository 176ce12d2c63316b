/** The name of this host's node, which need not be the host's own name. */
import type { Session } from "../../cli/tool.ts";
import { connectController } from "../../client/controller.ts";

/** Returns the name that the manager uses for this node. */
export async function localName(session: Session): Promise<string> {
  const controller = await connectController(session);
  try {
    return (await controller.nodeInfo())?.name ?? session.hostName;
  } finally {
    controller.close();
  }
}
