/** Stores the tickets before this node's manager stops (../tickets.ts), and follows them until it has. */
import type { XmlElement } from "../../../base/xml/node.ts";
import type { Session } from "../../../cli/tool.ts";
import { type CibClient, connectCib } from "../../../client/cib.ts";
import { editCib } from "../../../control/command/live-cluster.ts";
import { cibDoc } from "../../../pacemaker/cib/document.ts";
import { pauseRecord } from "../pause.ts";
import { grantsIn, storedTickets, storeTickets } from "../tickets.ts";
import { storedCib, untilStored } from "./host-files.ts";

export class TicketKeeper {
  private readonly grants = new Map<string, boolean>();

  constructor(private readonly session: Session) {}

  /** The tickets that a manager has revoked here. It accepts that until it ends, which can be too late for the stored copy. */
  get revoked(): readonly string[] {
    return [...this.grants].flatMap(([id, isGranted]) => (isGranted ? [] : id));
  }

  async during(stop: () => Promise<void>): Promise<void> {
    const { session } = this;
    let client: CibClient | undefined;
    try {
      client = await connectCib(session);
      await this.follow(client);
    } catch (error) {
      // In a cluster without tickets, a manager that does not answer can be stopped all the same.
      if (pauseRecord((await storedCib(session)).root)?.tickets !== undefined) {
        client?.close();
        throw error;
      }
    }
    await stop().finally(() => client?.close());
  }

  /** Returns whether a CIB or a patchset says anything about a grant. */
  private note(xml: XmlElement): boolean {
    const grants = grantsIn(xml);
    for (const [id, isGranted] of grants) this.grants.set(id, isGranted);
    return grants.length > 0;
  }

  private async follow(client: CibClient): Promise<void> {
    const { session } = this;
    this.note((await client.document()).root);
    client.onChange = ({ diff, rc }) => {
      if (rc === 0 && diff && this.note(diff)) editCib(session, storeTickets).catch(() => {});
    };
    await client.subscribe();
    const live = await editCib(session, storeTickets);
    if (storedTickets(live).length === 0) return;
    const { epoch } = cibDoc(live).version;
    await untilStored(session, ({ root }) => cibDoc(root).version.epoch >= epoch);
  }
}
