/**
 * Reads and writes node attributes and cluster options for crm_attribute, crm_standby, crm_failcount and crm_master. Transient
 * attributes of the running cluster go through its attribute manager, everything else through the CIB.
 */

import { Errno } from "../../base/errno.ts";
import { CrmError } from "../../base/error.ts";
import { exitOfResult, resultText } from "../../base/result-code.ts";
import { attr, type XmlElement } from "../../base/xml/node.ts";
import type { Session } from "../../cli/tool.ts";
import { type AttributeRequest, connectAttributes } from "../../client/attributes.ts";
import { failureText, resultCodeOf } from "../../client/cib-error.ts";
import { type CibSource, openCib } from "../../client/cib-source.ts";
import {
  type AttributeSelector,
  deleteRequest,
  type FoundAttribute,
  findAttributes,
  findNode,
  type KnownNode,
  setRequest,
} from "../../pacemaker/cib/attributes.ts";
import type { CibRequest } from "../../pacemaker/cib/operations.ts";
import { withShownOptions, withStoredOptions } from "../../pacemaker/cib/plugin-stack.ts";
import { applyWithOneName } from "../cib/option-names.ts";
import { selectedNode } from "./selected-node.ts";

/** The part of a selector that names a node. */
export interface NodeSelector {
  readonly nodeId: string;
  readonly nodeName: string;
  readonly isRemote: boolean;
}

/** The attributes and options in one CIB. */
export class AttributeAccess {
  readonly session: Session;
  readonly source: CibSource;
  private readonly sync: AttributeRequest["sync"];
  private cibRoot: XmlElement;

  private constructor(
    session: Session,
    source: CibSource,
    root: XmlElement,
    sync: AttributeRequest["sync"],
  ) {
    this.session = session;
    this.source = source;
    this.sync = sync;
    this.cibRoot = withShownOptions(root);
  }

  /**
   * Opens the CIB that the environment selects. Rejects with CrmError.
   * @param sync when the attribute manager answers a change
   */
  static async open(session: Session, sync?: AttributeRequest["sync"]): Promise<AttributeAccess> {
    try {
      const source = await openCib(session);
      return new AttributeAccess(session, source, (await source.document()).root, sync);
    } catch (error) {
      const rc = resultCodeOf(error);
      if (rc === undefined) throw error;
      const what =
        rc === Errno.EACCES ? "Error performing operation" : "Could not connect to the CIB";
      throw new CrmError(`${what}: ${failureText(rc, error)}`, exitOfResult(rc));
    }
  }

  get root(): XmlElement {
    return this.cibRoot;
  }

  find(selector: AttributeSelector): readonly FoundAttribute[] {
    return findAttributes(this.cibRoot, selector);
  }

  /** Selects the named node, otherwise this host's. Rejects with CrmError if it is unknown. */
  async nodeOf(named: string | undefined): Promise<NodeSelector> {
    const wanted = selectedNode(named, this.session);
    const name = wanted ?? this.session.hostName;
    const node = findNode(this.root, name) ?? (wanted ? undefined : await this.ownNode());
    if (node === undefined) {
      throw new CrmError(`Could not map name=${name} to a UUID`, exitOfResult(Errno.ENXIO));
    }
    return { nodeId: node.id, nodeName: node.name, isRemote: node.kind === "remote" };
  }

  /** Returns this host's node, which can have another name than the host, above all if it is a remote node. */
  private async ownNode(): Promise<KnownNode | undefined> {
    if (this.source.kind !== "live") return undefined;
    const { localName } = await import("../host/local-name.ts");
    return findNode(this.root, await localName(this.session));
  }

  /** Sets a value. Rejects with CrmError. */
  async set(
    selector: AttributeSelector,
    existing: FoundAttribute | undefined,
    value: string,
  ): Promise<void> {
    const name = existing === undefined ? selector.name : attr(existing.pair, "name");
    if (await this.updateThroughManager(selector, name, value)) return;
    const where = `(section=${selector.section}, set=${selector.setName ?? "<null>"})`;
    await this.apply(
      setRequest(selector, existing, value),
      `Error setting ${name ?? ""}=${value} ${where}`,
    );
  }

  /** Deletes a value. Rejects with CrmError. */
  async delete(selector: AttributeSelector, found: FoundAttribute): Promise<void> {
    if (await this.updateThroughManager(selector, attr(found.pair, "name"), undefined)) return;
    await this.apply(deleteRequest(selector, found));
  }

  close(): void {
    this.source.close();
  }

  private async apply(request: CibRequest, what?: string): Promise<void> {
    const { data } = request;
    const stored = data && withStoredOptions(data);
    const answer = await applyWithOneName(this.source, { ...request, data: stored });
    if (answer.rc !== 0) {
      if (what !== undefined) this.session.warn(`${what}: ${resultText(answer.rc)}\n`);
      const text = `Error performing operation: ${resultText(answer.rc)}`;
      throw new CrmError(text, exitOfResult(answer.rc));
    }
    this.cibRoot = withShownOptions((await this.source.document()).root);
  }

  /** Sends a change to the attribute manager if that is responsible. Returns false if the CIB must be changed instead. */
  private async updateThroughManager(
    selector: AttributeSelector,
    name: string | undefined,
    value: string | undefined,
  ): Promise<boolean> {
    if (this.source.kind !== "live" || selector.section !== "status" || name === undefined) {
      return false;
    }
    const client = await connectAttributes(this.session);
    try {
      await client.update({
        name,
        ...(value === undefined ? {} : { value: value.replace(/^value(?=\+\+|\+=)/, name) }),
        ...(selector.nodeName === undefined ? {} : { host: selector.nodeName }),
        ...(selector.setName === undefined ? {} : { set: selector.setName }),
        section: selector.utilization === true ? "utilization" : "status",
        ...(this.sync === undefined ? {} : { sync: this.sync }),
      });
    } finally {
      client.close();
    }
    return true;
  }
}

/** Opens the CIB for `act`, and closes it afterwards. */
export async function withAttributes<T>(
  session: Session,
  act: (access: AttributeAccess) => Promise<T>,
  sync?: AttributeRequest["sync"],
): Promise<T> {
  const access = await AttributeAccess.open(session, sync);
  return await act(access).finally(() => access.close());
}
