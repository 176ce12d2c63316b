/** The endpoint pacemakerd: answers pings, and takes requests to shut down. */
import { attr, element } from "../../../base/xml/node.ts";
import type { Context } from "../context.ts";
import { replyTo } from "./envelope.ts";
import { type ClientMessage, type Clients, FOLLOWS, type Service } from "./session.ts";

/** The state in which the manager answers requests. */
export const LAUNCHER_STATE = "running";

export class LauncherService implements Service {
  private readonly context: Context;
  private readonly clients: Clients;
  /** A client has requested a shutdown. */
  isQuitRequested = false;

  constructor(context: Context, clients: Clients) {
    this.context = context;
    this.clients = clients;
  }

  refuse(message: ClientMessage): void {
    this.clients.acknowledge(message, FOLLOWS);
  }

  request(message: ClientMessage): void {
    this.clients.acknowledge(message, FOLLOWS);
    if (message.op === "quit") this.isQuitRequested = true;
    if (message.op !== "ping") return;
    const data = element("ping_response", {
      crm_subsystem: "pacemakerd",
      pacemakerd_state: LAUNCHER_STATE,
      "crm-timestamp": String(this.context.epoch()),
      result: "ok",
    });
    const to = attr(message.xml, "crm_sys_from") ?? message.client.uuid;
    this.clients.event(message.client, replyTo(message.xml, to, "pacemakerd", undefined, data));
  }
}
