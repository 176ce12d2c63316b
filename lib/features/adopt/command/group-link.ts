/** The connection of an instance of `quorate adopt` to the others. It is opened again after corosync was replaced. */

import type { Session } from "../../../cli/tool.ts";
import { CorosyncError, withRetries } from "../../../client/corosync.ts";
import { type CpgClient, connectCpg } from "../../../client/cpg.ts";
import { IpcError } from "../../../wire/ipc/transport.ts";
import type { AdoptionEvent } from "../adoption.ts";
import { ADOPTION_GROUP, decodeAdoption, encodeAdoption } from "../messages.ts";
import type { AdoptionMessage } from "../model.ts";

const RETRY_MS = 300;

export class GroupLink {
  private client: CpgClient | undefined;
  private isOpen = true;
  private nodeId = 0;

  constructor(
    private readonly session: Session,
    private readonly post: (event: AdoptionEvent) => void,
  ) {}

  /** Stays in the group until `close`, whenever there is a corosync. */
  async run(): Promise<void> {
    while (this.isOpen) {
      try {
        await this.join();
      } catch (error) {
        if (!(error instanceof IpcError) && !(error instanceof CorosyncError)) throw error;
      }
      this.client?.close();
      this.client = undefined;
      if (this.isOpen) {
        this.post({ kind: "group", nodeId: this.nodeId, members: [] });
        await this.session.sleep(RETRY_MS);
      }
    }
  }

  /** Sends a message if there is a connection. Whoever misses it gets a new report from everybody after the next change. */
  async send(message: AdoptionMessage): Promise<void> {
    try {
      await this.client?.multicast(encodeAdoption(message), this.session.sleep);
    } catch (error) {
      if (!(error instanceof IpcError) && !(error instanceof CorosyncError)) throw error;
    }
  }

  close(): void {
    this.isOpen = false;
    this.client?.close();
  }

  private async join(): Promise<void> {
    const client = await connectCpg(this.session.ipc);
    const closed = new Promise<void>((resolve) => {
      client.connection.onClose = () => resolve();
    });
    this.client = client;
    if (!this.isOpen) return;
    this.nodeId = await client.localNodeId();
    client.onEvent = (event) => {
      if (event.event === "configuration") {
        const members = [...new Set(event.members.map((member) => member.nodeId))];
        this.post({ kind: "group", nodeId: this.nodeId, members });
      } else if (event.event === "deliver") {
        const message = decodeAdoption(event.data);
        if (message !== undefined) this.post({ kind: "message", from: event.nodeId, message });
      }
    };
    await withRetries(() => client.join(ADOPTION_GROUP, this.session.pid), this.session.sleep);
    await closed;
  }
}
