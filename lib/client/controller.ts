/** Client of the controller (lib/wire/ipc/PROTOCOL.md "Controller and launcher"): nodes, DC, histories of resources. */

import { Errno } from "../base/errno.ts";
import { CrmError } from "../base/error.ts";
import { Exit } from "../base/exit.ts";
import { attr, childrenOf, element, type XmlElement } from "../base/xml/node.ts";
import { IpcError } from "../wire/ipc/transport.ts";
import {
  type ClientHost,
  connectManager,
  dataOf,
  type EnvelopeFields,
  EVENT_TIMEOUT_MS,
  envelope,
  FEATURE_SET,
  ManagerError,
  type PacemakerConnection,
} from "./pacemaker.ts";

/** A node in the controller's list. */
export interface ControllerNode {
  readonly id: string;
  readonly name: string;
  /** "member" or "lost". */
  readonly state: string;
  /** It is a member of the ring without a manager. */
  readonly onlyVotes?: true;
}

export interface ClusterNodeInfo {
  readonly id: string;
  readonly name: string;
  readonly state: string;
  readonly hasQuorum: boolean;
  readonly isRemote: boolean;
}

export interface PingAnswer {
  /** Name of the node that answered. */
  readonly node: string;
  readonly subsystem: string;
  /** S_IDLE, S_POLICY_ENGINE, … */
  readonly state: string;
  readonly result: string;
}

/** A resource on a node, for the requests lrm_delete and lrm_fail. */
export interface ResourceTarget {
  readonly node: string;
  /** The node whose executor gets the request, if that is not `node`: the host of a remote node's connection. */
  readonly routerNode?: string;
  /** Name of the resource in the executor. */
  readonly id: string;
  /** Name of the clone instance, if it differs from `id`. */
  readonly longId?: string;
  readonly standard: string;
  readonly provider?: string;
  readonly type: string;
  /** Change only the CIB, because the node is offline. */
  readonly cibOnly?: boolean;
}

const helloAttributes = { major_version: "1", minor_version: "0" };
/** What Pacemaker sends if the request does not belong to a transition. */
const NO_TRANSITION = "0:0:xxxxxxxx-xrsc-opxx-xcrm-resourcexxxx";

/** The status of an operation that an executor has not carried out. */
const NOT_DONE = "4";

/** A request about a resource was refused. Pacemaker's answers have no reference, so of several requests, it may be any. */
export class RequestRefused extends CrmError {
  constructor(
    readonly resource: string,
    readonly node: string,
  ) {
    super(
      `The cluster refuses to change the history of ${resource} on ${node}: no manager reaches that node, and the resource may be ` +
        `running there. Start the cluster there, or see quorate check for other ways`,
    );
  }
}

export class ControllerClient {
  readonly connection: PacemakerConnection;
  private readonly from: string;

  constructor(connection: PacemakerConnection) {
    this.connection = connection;
    this.from = `${connection.host.pid}_${connection.host.program}`;
  }

  /** Introduces this client. There is no answer. */
  async hello(): Promise<void> {
    const { program, pid } = this.connection.host;
    const attrs = { ...helloAttributes, client_name: program, client_uuid: String(pid) };
    await this.post({ task: "hello", data: element("options", attrs) });
  }

  /** Returns all nodes that the controller knows, in its order. */
  async nodes(timeoutMs?: number): Promise<readonly ControllerNode[]> {
    const event = await this.ask({ task: "list-nodes", to: "crmd" }, timeoutMs);
    const list = dataOf(event, "crm_xml");
    return (list === undefined ? [] : childrenOf(list, "node")).map((node) => ({
      id: attr(node, "id") ?? "",
      name: attr(node, "uname") ?? "",
      state: attr(node, "in_ccm") ?? "",
      ...(attr(node, "only-votes") !== undefined && { onlyVotes: true }),
    }));
  }

  /** Returns a node, by default the one on which the controller runs; undefined if it is unknown. */
  async nodeInfo(nodeId?: string): Promise<ClusterNodeInfo | undefined> {
    const attrs = nodeId === undefined ? {} : { id: nodeId };
    const node = dataOf(await this.ask({ task: "node-info", to: "crmd", attrs }), "crm_xml");
    const name = node === undefined ? undefined : attr(node, "uname");
    if (node === undefined || name === undefined) return undefined;
    return {
      id: attr(node, "id") ?? "",
      name,
      state: attr(node, "crmd") ?? "",
      hasQuorum: attr(node, "have-quorum") === "true",
      isRemote: attr(node, "remote_node") === "true",
    };
  }

  /** Pings the controller on a node, by default the DC. */
  async ping(node?: string, timeoutMs?: number): Promise<PingAnswer> {
    const to = node === undefined ? { to: "dc" } : { to: "crmd", host: node };
    const event = await this.ask({ task: "ping", ...to }, timeoutMs);
    const data = dataOf(event, "crm_xml");
    return {
      node: attr(event, "src") ?? "",
      subsystem: (data && attr(data, "crm_subsystem")) ?? "",
      state: (data && attr(data, "crmd_state")) ?? "",
      result: (data && attr(data, "result")) ?? "",
    };
  }

  /**
   * Returns for how many milliseconds the CIB of this node has not changed; undefined while there
   * is no DC, or if the manager does not tell. No other node is asked.
   */
  async cibAge(): Promise<number | undefined> {
    const data = dataOf(await this.ask({ task: "ping", to: "crmd" }), "crm_xml");
    const age = data && attr(data, "crmd_state") !== "S_PENDING" && attr(data, "cib_age");
    return age ? Number(age) : undefined;
  }

  /** Deletes the operation history of a resource on a node, so that it is probed again. */
  async deleteHistory(target: ResourceTarget, timeoutMs?: number): Promise<XmlElement> {
    return this.resourceRequest("lrm_delete", target, timeoutMs);
  }

  /** Makes the cluster treat a resource as failed on a node. */
  async failResource(target: ResourceTarget, timeoutMs?: number): Promise<XmlElement> {
    return this.resourceRequest("lrm_fail", target, timeoutMs);
  }

  /** Probes all resources again, on one node or on all. */
  async reprobe(node?: string, timeoutMs?: number): Promise<XmlElement> {
    const data = element("data_for_probe_again", { on_node: node });
    return this.invoke({ task: "probe_again", to: "crmd", data }, timeoutMs);
  }

  /** Removes a node from the controller's memory. There is no answer. */
  async removeNodeCache(name: string | undefined, id: string | undefined): Promise<void> {
    await this.post({ task: "rm_node_cache", to: "crmd", attrs: nodeAttrs(name, id) });
  }

  close(): void {
    this.connection.close();
  }

  /** Sends a request that an executor answers. Throws ManagerError if permission is denied, or RequestRefused. */
  private async invoke(
    fields: Omit<EnvelopeFields, "from">,
    timeoutMs: number | undefined,
  ): Promise<XmlElement> {
    const answered = (event: XmlElement) => attr(event, "crm_task") === "lrm_invoke";
    const event = await this.ask(fields, timeoutMs, answered);
    const value = (of: string, name: string): string => {
      let part = dataOf(event, "crm_xml");
      while (part !== undefined && part.name !== of) part = part.children[0];
      return (part && attr(part, name)) ?? "";
    };
    if (value("lrm_rsc_op", "rc-code") === String(Exit.insufficientPrivileges))
      throw new ManagerError(Errno.EACCES);
    if (value("lrm_rsc_op", "op-status") !== NOT_DONE) return event;
    throw new RequestRefused(value("lrm_resource", "id"), value("node_state", "uname"));
  }

  private resourceRequest(
    task: string,
    target: ResourceTarget,
    timeoutMs: number | undefined,
  ): Promise<XmlElement> {
    const router = target.routerNode ?? target.node;
    const data = element(
      "rsc_op",
      {
        "transition-key": `${this.connection.host.pid}:${NO_TRANSITION}`,
        on_node: target.node,
        router_node: router === target.node ? undefined : router,
        mode: target.cibOnly === true ? "cib" : undefined,
      },
      [
        element("primitive", {
          id: target.id,
          "long-id": target.longId,
          class: target.standard,
          provider: target.provider,
          type: target.type,
        }),
        element("attributes", { crm_feature_set: FEATURE_SET, CRM_meta_timeout: "60000" }),
      ],
    );
    const host = target.cibOnly === true ? {} : { host: router };
    return this.invoke({ task, to: "crmd", data, ...host }, timeoutMs);
  }

  private async post(fields: Omit<EnvelopeFields, "from">): Promise<void> {
    await this.connection.post(envelope(this.connection.host, { ...fields, from: this.from }).xml);
  }

  /** Sends a request and waits for the event with its reference, or for the first one that `matches`. */
  private async ask(
    fields: Omit<EnvelopeFields, "from">,
    timeoutMs = EVENT_TIMEOUT_MS,
    matches?: (event: XmlElement) => boolean,
  ): Promise<XmlElement> {
    const { xml, reference } = envelope(this.connection.host, { ...fields, from: this.from });
    const answer = this.connection.waitFor(
      matches ?? ((event) => attr(event, "reference") === reference),
      timeoutMs,
    );
    await this.connection.post(xml);
    return answer;
  }
}

/** Returns the attributes that identify a node in rm_node_cache. */
export function nodeAttrs(
  name: string | undefined,
  id: string | undefined,
): Readonly<Record<string, string>> {
  return { ...(id === undefined ? {} : { id }), ...(name === undefined ? {} : { uname: name }) };
}

/** Connects to the controller and introduces this client. Rejects with IpcError. */
export async function connectController(host: ClientHost): Promise<ControllerClient> {
  const client = new ControllerClient(await connectManager(host, "crmd"));
  try {
    await client.hello();
    return client;
  } catch (error) {
    client.close();
    if (error instanceof IpcError) throw error;
    throw new IpcError("protocol", String(error));
  }
}
