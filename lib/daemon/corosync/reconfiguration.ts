/**
 * Carries out what the core decides about a new configuration: reads the file again, and applies it to the logs and
 * links of this host. If a part of it cannot be applied, the others are, and the log says so.
 */
import { messageOf } from "../../base/error.ts";
import type { CorosyncEvent } from "../../corosync/api.ts";
import type { CorosyncConfig } from "../../corosync/conf/config.ts";
import type { LiveConfiguration } from "./configuration.ts";
import type { EncryptionRecord } from "./encryption-record.ts";
import type { LogSinks } from "./log-sinks.ts";
import type { Transport } from "./transport.ts";

export class Reconfiguration {
  /** @param transport returns undefined until the ring's sockets are open. */
  constructor(
    private readonly live: Pick<LiveConfiguration, "reload">,
    private readonly logs: Pick<LogSinks, "use" | "log">,
    private readonly transport: () => Pick<Transport, "prepareKey" | "update"> | undefined,
    private readonly encryption: Pick<EncryptionRecord, "isInClearText" | "use">,
  ) {}

  /** Reads corosync.conf again. Returns the event with the result; never rejects. */
  read(): Promise<CorosyncEvent> {
    const failed = (error: unknown) => ({ config: undefined, problems: [messageOf(error)] });
    const prepare = (config: CorosyncConfig): void => this.transport()?.prepareKey(config);
    const read = this.live.reload(prepare, this.encryption.isInClearText).catch(failed);
    return read.then((result) => ({ kind: "configuration-read", cause: "reload", ...result }));
  }

  useLogging(config: CorosyncConfig): void {
    try {
      this.logs.use(config);
    } catch (error) {
      this.report(error);
    }
  }

  use(config: CorosyncConfig): void {
    this.useLogging(config);
    this.encryption.use(config);
    this.transport()
      ?.update(config)
      .catch((error) => this.report(error));
  }

  private report(error: unknown): void {
    const text = `the new configuration is only partly in effect: ${messageOf(error)}`;
    this.logs.log("error", "CFG", text);
  }
}
