/** Client of the attribute manager (lib/wire/ipc/PROTOCOL.md "Attributes"). */
import { Errno } from "../base/errno.ts";
import { attr, childrenOf, element, type XmlElement } from "../base/xml/node.ts";
import { CIB_BY_AGENT } from "../pacemaker/cib/request.ts";
import {
  ackStatus,
  type ClientHost,
  checkLegacy,
  connectManager,
  ManagerError,
  type PacemakerConnection,
} from "./pacemaker.ts";

/** The value of an attribute on one node. */
export interface AttributeValue {
  readonly host: string;
  readonly value: string;
}

export interface AttributeRequest {
  /** Either this or `pattern` is set, never both. */
  readonly name?: string;
  /** Extended regular expression that selects attributes by name. */
  readonly pattern?: string;
  /** Undefined deletes the attribute. `NAME++` and `NAME+=N` increment it. */
  readonly value?: string;
  /** Name of the node; the local node by default. */
  readonly host?: string;
  readonly hostId?: string;
  /** How long to wait for further changes, as typed ("5s"). */
  readonly dampening?: string;
  readonly set?: string;
  /** "status" (default) or "utilization". */
  readonly section?: string;
  readonly isPrivate?: boolean;
  readonly isRemote?: boolean;
  readonly user?: string;
  /** update: set the value; update-delay: set the dampening; update-both: set both. */
  readonly task?: "update" | "update-both" | "update-delay";
  /** Answer only when this node, or when all nodes have the value; immediately by default. */
  readonly sync?: "local" | "cluster";
}

/** Status of an accepted write, which the manager will carry out. */
const STATUS_ACCEPTED = 112;

export class AttributesClient {
  readonly connection: PacemakerConnection;

  constructor(connection: PacemakerConnection) {
    this.connection = connection;
  }

  /** Returns the values of an attribute, on one node or on all. Throws ManagerError (ENXIO) if it does not exist. */
  async query(name: string, host?: string): Promise<readonly AttributeValue[]> {
    const answer = await this.request({ task: "query", attr_name: name, attr_host: host });
    if (ackStatus(answer) !== undefined || attr(answer, "attr_name") === undefined) {
      throw new ManagerError(Errno.ENXIO);
    }
    return childrenOf(answer, "node").map((node) => ({
      host: attr(node, "attr_host") ?? "",
      value: attr(node, "attr_value") ?? "",
    }));
  }

  /** Sets or deletes attributes. Throws ManagerError if the manager refuses. */
  async update(update: AttributeRequest): Promise<void> {
    const answer = await this.request({
      task: update.task ?? "update",
      attr_name: update.name,
      attr_regex: update.pattern,
      attr_value: update.value,
      attr_host: update.host,
      attr_host_id: update.hostId,
      attr_dampening: update.dampening,
      attr_set: update.set,
      attr_section: update.section,
      attr_user: update.user,
      attr_is_remote: update.isRemote === true ? "1" : "0",
      attr_is_private: update.isPrivate === true ? "1" : "0",
      attr_sync_point: update.sync,
      [CIB_BY_AGENT]: this.connection.agentMark,
    });
    checkAck(answer);
  }

  /** Writes all attributes to the CIB again. */
  async refresh(): Promise<void> {
    checkAck(await this.request({ task: "refresh" }));
  }

  /** Clears the fail counts that match the filter. */
  async clearFailures(filter: {
    readonly host?: string;
    readonly resource?: string;
    readonly operation?: string;
    readonly interval?: string;
    readonly user?: string;
  }): Promise<void> {
    const answer = await this.request({
      task: "clear-failure",
      attr_host: filter.host,
      attr_resource: filter.resource,
      attr_clear_operation: filter.operation,
      attr_clear_interval: filter.interval,
      attr_user: filter.user,
      attr_is_remote: "0",
    });
    checkAck(answer);
  }

  /** Removes a node and its attributes from the manager's memory. There is no answer. */
  async removePeer(host: string | undefined, hostId?: string): Promise<void> {
    await this.connection.post(
      this.message({ task: "peer-remove", attr_host: host, attr_host_id: hostId }),
    );
  }

  close(): void {
    this.connection.close();
  }

  private request(attrs: Readonly<Record<string, string | undefined>>): Promise<XmlElement> {
    return this.connection.request(this.message(attrs));
  }

  private message(attrs: Readonly<Record<string, string | undefined>>): XmlElement {
    const src = this.connection.host.program;
    return element("create_attrd_op", { t: "attrd", src, ...attrs });
  }
}

function checkAck(answer: XmlElement): void {
  const status = ackStatus(answer) ?? 0;
  if (status !== STATUS_ACCEPTED) checkLegacy(status);
}

/** Connects to the attribute manager. Rejects with IpcError. */
export async function connectAttributes(host: ClientHost): Promise<AttributesClient> {
  return new AttributesClient(await connectManager(host, "attrd"));
}
