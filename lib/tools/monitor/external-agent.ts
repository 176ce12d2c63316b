/** crm_mon --external-agent: runs a program for each operation that the cluster records and, if asked, for each fencing. */
import { messageOf } from "../../base/error.ts";
import type { Session } from "../../cli/tool.ts";
import { connectCib } from "../../client/cib.ts";
import { connectFencer } from "../../client/fencer.ts";
import { ManagerError, type PacemakerConnection } from "../../client/pacemaker.ts";
import { fencingNotice, type Notice, operationNotices } from "../../pacemaker/render/notices.ts";
import { IpcError } from "../../wire/ipc/transport.ts";

export interface AgentSettings {
  readonly program: string;
  readonly recipient: string | undefined;
  readonly watchesFencing: boolean;
}

const RECONNECT_MS = 1000;
/** The next call waits this long for the one before: quick programs see the events in order, and a slow one holds nothing up. */
const TURN_MS = 250;
const LONGEST_CALL_MS = 300_000;

export class ExternalAgent {
  private readonly session: Session;
  private readonly settings: AgentSettings;
  private turn: Promise<unknown> = Promise.resolve();

  constructor(session: Session, settings: AgentSettings) {
    this.session = session;
    this.settings = settings;
  }

  /** Follows the cluster until the process ends, also across restarts of the manager. Calls `tried` after each attempt to connect. */
  async follow(tried: () => void): Promise<never> {
    for (;;) {
      const open: PacemakerConnection[] = [];
      try {
        const lost = Promise.withResolvers<void>();
        await this.subscribe((connection) => {
          open.push(connection);
          connection.onClose = () => lost.resolve();
        });
        tried();
        await lost.promise;
      } catch (error) {
        if (!(error instanceof IpcError || error instanceof ManagerError)) throw error;
        tried();
      } finally {
        for (const connection of open) connection.close();
      }
      await this.session.sleep(RECONNECT_MS);
    }
  }

  private async subscribe(opened: (connection: PacemakerConnection) => void): Promise<void> {
    const cib = await connectCib(this.session, "cib_ro");
    opened(cib.connection);
    cib.onChange = ({ diff }) => {
      for (const notice of diff === undefined ? [] : operationNotices(diff)) this.notify(notice);
    };
    await cib.subscribe();
    if (!this.settings.watchesFencing) return;
    const fencer = await connectFencer(this.session);
    opened(fencer.connection);
    fencer.onNotify = (_type, data, result) => {
      if (data !== undefined) this.notify(fencingNotice(data, result));
    };
    await fencer.subscribe("st_notify_fence");
  }

  private notify(notice: Notice): void {
    this.turn = this.turn.then(() =>
      Promise.race([this.call(notice), this.session.sleep(TURN_MS)]),
    );
  }

  private async call(notice: Notice): Promise<void> {
    const { program, recipient } = this.settings;
    const values = Object.entries({ ...notice, ...(recipient !== undefined && { recipient }) });
    const env = Object.fromEntries(values.map(([name, value]) => [`CRM_notify_${name}`, value]));
    const problem = await this.session
      .runProgram([program], { env, timeoutMs: LONGEST_CALL_MS })
      .then(({ exit }) => (exit === 0 ? undefined : `exit code ${exit}`), messageOf);
    if (problem !== undefined) this.session.warn(`crm_mon: ${program} failed: ${problem}\n`);
  }
}
