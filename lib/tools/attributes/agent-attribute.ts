/** Sets a node attribute for a built-in agent, without the start of a program. */
import type { Session } from "../../cli/tool.ts";
import { connectAttributes } from "../../client/attributes.ts";
import { selectedNode } from "./selected-node.ts";

/**
 * Rejects if the cluster has not taken the value.
 * @param env the agent's environment, which names its node
 * @param value undefined deletes the attribute
 */
export async function setAgentAttribute(
  session: Session,
  env: Session["env"],
  name: string,
  value?: string,
  dampening?: string,
): Promise<void> {
  const host = selectedNode(undefined, { env });
  // The environment also marks the change as that of an agent, which no flood holds back.
  const attributes = await connectAttributes({ ...session, env });
  try {
    await attributes.update({
      name,
      ...(value !== undefined && { value }),
      ...(host !== undefined && { host }),
      ...(dampening !== undefined && { dampening, task: "update-both" }),
    });
  } finally {
    attributes.close();
  }
}
