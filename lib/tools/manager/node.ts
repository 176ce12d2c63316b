/** crm_node: shows the cluster's nodes, or removes one. */
import { Errno } from "../../base/errno.ts";
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { exitOfResult, resultText } from "../../base/result-code.ts";
import { compareNames, mergeSort } from "../../base/sorting.ts";
import { element } from "../../base/xml/node.ts";
import { helpText } from "../../cli/help.ts";
import type { ParsedOptions, Session, Tool, ToolResult } from "../../cli/tool.ts";
import { connectAttributes } from "../../client/attributes.ts";
import { connectCib } from "../../client/cib.ts";
import { type ControllerNode, connectController } from "../../client/controller.ts";
import { connectFencer } from "../../client/fencer.ts";
import { connectLauncher } from "../../client/pacemakerd.ts";
import { PlainError, type ToolOutput } from "../output/tool-output.ts";
import { daemonResult, reach } from "./daemon-connection.ts";

const DANGEROUS =
  "The supplied command is considered dangerous.  To prevent accidental destruction of the " +
  "cluster, the --force flag is required in order to proceed.";

const commandKeys = new Set([
  "cluster-id",
  "list",
  "name",
  "partition",
  "quorum",
  "name-for-id",
  "remove",
]);

/** Sends a query to the controller and closes the connection afterwards. */
async function ask<T>(
  session: Session,
  question: (controller: Awaited<ReturnType<typeof connectController>>) => Promise<T>,
): Promise<T> {
  const controller = await reach("controller", connectController(session));
  try {
    return await question(controller);
  } catch (error) {
    const rc = daemonResult(error);
    if (rc === undefined) throw error;
    throw new PlainError(`error: ${resultText(rc)}`, exitOfResult(rc));
  } finally {
    controller.close();
  }
}

async function showNodes(
  session: Session,
  output: ToolOutput,
  partitionOnly: boolean,
): Promise<ToolResult> {
  const nodes = await ask(session, (controller) => controller.nodes());
  const shown = mergeSort(
    partitionOnly ? nodes.filter((node) => node.state === "member") : nodes,
    (a, b) => compareNames(a.name, b.name),
  );
  const line = ({ id, name, state }: ControllerNode) => `${id} ${name} ${state}\n`;
  output.raw(
    partitionOnly ? `${shown.map((node) => `${node.name} `).join("")}\n` : shown.map(line).join(""),
  );
  output.xml(
    element(
      "nodes",
      {},
      shown.map(({ id, name, state }) => element("node", { id, name, state })),
    ),
  );
  return output.finish(Exit.ok);
}

/** Returns a node's id as XML has it: a number, which is 0 for a node outside the ring. */
const ringId = (id: string): string => (/^\d+$/.test(id) ? id : "0");

async function showNode(
  session: Session,
  output: ToolOutput,
  id: string | undefined,
  field: "id" | "name",
): Promise<ToolResult> {
  const node = await ask(session, (controller) => controller.nodeInfo(id));
  if (node === undefined) {
    output.error("Node is not known to cluster");
    return output.finish(Exit.noHost);
  }
  output.line(node[field]);
  output.xml(
    element(
      "node-info",
      field === "id" ? { nodeid: node.id } : { nodeid: ringId(node.id), uname: node.name },
    ),
  );
  return output.finish(Exit.ok);
}

async function showName(session: Session, output: ToolOutput): Promise<ToolResult> {
  // An agent in a bundle or on a remote node gets the name of its node from its environment.
  const given = session.env["OCF_RESKEY_CRM_meta_on_node"];
  if (given === undefined || given === "") return showNode(session, output, undefined, "name");
  output.line(given);
  output.xml(element("node-info", { nodeid: "0", uname: given }));
  return output.finish(Exit.ok);
}

async function showQuorum(session: Session, output: ToolOutput): Promise<ToolResult> {
  const node = await ask(session, (controller) => controller.nodeInfo());
  const quorate = node?.hasQuorum === true;
  output.line(quorate ? "1" : "0");
  output.xml(element("cluster-info", { quorum: String(quorate) }));
  return output.finish(Exit.ok);
}

/** Removes a node from the caches of all daemons, and its attributes, configuration and status from the CIB. */
export async function removeNode(
  session: Session,
  output: ToolOutput,
  node: string,
): Promise<ToolResult> {
  const isId = /^[1-9]\d*$/.test(node);
  const name = isId ? undefined : node;
  const id = isId ? node : undefined;
  const controller = await reach("controller", connectController(session));
  await controller.removeNodeCache(name, id);
  controller.close();
  const fencer = await reach("fencer", connectFencer(session));
  await fencer.removeNodeCache(name, id);
  fencer.close();
  const attributes = await reach("attribute manager", connectAttributes(session));
  await attributes.removePeer(name, id);
  attributes.close();
  const launcher = await reach("launcher", connectLauncher(session));
  await launcher.removeNodeCache(name, id);
  launcher.close();
  const cib = await reach("CIB manager", connectCib(session));
  try {
    for (const [section, element_] of [
      ["nodes", "node"],
      ["status", "node_state"],
    ] as const) {
      const data = element(element_, { id, uname: name });
      const { rc } = await cib.call({ op: "cib_delete", section, data });
      if (rc !== 0 && rc !== Errno.ENXIO) {
        throw new CrmError(
          `Could not remove ${node} from ${section}: ${resultText(rc)}`,
          exitOfResult(rc),
        );
      }
    }
  } finally {
    cib.close();
  }
  return output.finish(Exit.ok);
}

export async function runNodeCommand(
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
  tool: Tool,
): Promise<ToolResult> {
  const last = given.order.findLast((option) => commandKeys.has(option.key));
  if (last === undefined || given.positionals.length > 0) {
    return { exit: Exit.usage, err: helpText(tool) };
  }
  switch (last.key) {
    case "list":
      return showNodes(session, output, false);
    case "partition":
      return showNodes(session, output, true);
    case "cluster-id":
      return showNode(session, output, undefined, "id");
    case "name-for-id":
      return showNode(session, output, last.value, "name");
    case "quorum":
      return showQuorum(session, output);
    case "remove":
      if (!given.flag("force")) {
        output.error(DANGEROUS);
        return output.finish(Exit.unsafe);
      }
      return removeNode(session, output, last.value);
    default:
      return showName(session, output);
  }
}
