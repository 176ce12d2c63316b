/**
 * All endpoints of pacemakerd, as described in lib/wire/ipc/PROTOCOL.md. Each request is checked here once (access.ts) and then
 * passed to the service that its client is connected to.
 */
import { Errno } from "../../../base/errno.ts";
import { element, type XmlElement } from "../../../base/xml/node.ts";
import type { FrontDoorEvent } from "../../../wire/ipc/front-door.ts";
import type { User } from "../../cib/acl.ts";
import type { CibDoc } from "../../cib/document.ts";
import { CIB_COMPANION } from "../../cib/request.ts";
import type { Durable } from "../cib/durable.ts";
import type { Context } from "../context.ts";
import type { Controller } from "../controller/controller.ts";
import type { Fencer } from "../fencer/fencer.ts";
import type { Operations } from "../fencer/operations.ts";
import type { Membership } from "../membership.ts";
import type { ReplicatedState } from "../replicated-state.ts";
import { Access, requestName } from "./access.ts";
import { AttributesService } from "./attributes.ts";
import { CibService, type CibServicePort } from "./cib.ts";
import { ControllerService } from "./controller.ts";
import type { ENDPOINTS } from "./endpoints.ts";
import { FencerService } from "./fencer.ts";
import { LAUNCHER_STATE, LauncherService } from "./launcher.ts";
import { type ClientMessage, Clients, type Service } from "./session.ts";

/** The parts of the manager that the services give access to. */
export interface FrontDoorParts {
  readonly controller: Controller;
  readonly durable: Durable;
  readonly fencer: Fencer;
  readonly state: ReplicatedState;
}

export class FrontDoor {
  readonly cib: CibService;
  readonly attributes: AttributesService;
  readonly controller: ControllerService;
  readonly fencer: FencerService;
  readonly launcher: LauncherService;
  private readonly context: Context;
  private readonly clients: Clients;
  private readonly access: Access;
  private readonly services: Readonly<Record<(typeof ENDPOINTS)[number], Service>>;

  constructor(
    context: Context,
    membership: Membership,
    { controller, durable, fencer, state }: FrontDoorParts,
    port: CibServicePort,
  ) {
    this.context = context;
    this.clients = new Clients(context);
    this.access = new Access(context, membership, state, port.doc);
    const { access, clients } = this;
    this.cib = new CibService(context, clients, durable, access, port, (user) =>
      this.companion(user, fencer.operations),
    );
    this.controller = new ControllerService(context, clients, membership, access, controller);
    this.attributes = new AttributesService(context, clients, membership, access, state);
    this.fencer = new FencerService(context, clients, membership, fencer);
    this.launcher = new LauncherService(context, clients);
    this.services = {
      cib_ro: this.cib,
      cib_rw: this.cib,
      cib_shm: this.cib,
      crmd: this.controller,
      attrd: this.attributes,
      "stonith-ng": this.fencer,
      pacemakerd: this.launcher,
    };
  }

  private companion(user: User, operations: Operations): XmlElement {
    const history = this.access.sees(user, "status") ? operations.toXml() : undefined;
    const attrs = { launcher: LAUNCHER_STATE };
    return element(CIB_COMPANION, attrs, history === undefined ? [] : [history]);
  }

  cibChanged(op: string, before: CibDoc, after: CibDoc): void {
    this.cib.notify(op, before, after);
    this.attributes.cibChanged();
  }

  event(event: FrontDoorEvent): void {
    switch (event.kind) {
      case "client-connected":
        this.clients.connected(event);
        return;
      case "client-gone":
        this.clients.gone(event.client);
        return;
      case "client-request": {
        const message = this.clients.decode(event.client, event.message);
        if (message !== undefined) this.request(message);
      }
    }
  }

  private request(message: ClientMessage): void {
    const service = this.services[message.client.service as keyof typeof this.services];
    switch (this.access.judge(message)) {
      case "allowed":
        service.request(message);
        return;
      case "denied":
        this.logOnce(message, `permission denied for user ${message.user.name}`);
        service.refuse(message, Errno.EACCES);
        return;
      case "unknown":
        this.logOnce(message, "unknown request");
        service.refuse(message, Errno.EINVAL);
    }
  }

  /** Logs one refusal for each connection: a program without permission must not be able to fill the log. */
  private logOnce(message: ClientMessage, why: string): void {
    const { client } = message;
    if (client.wasRefused) return;
    client.wasRefused = true;
    const request = requestName(message) || "an unnamed request";
    const sender = `${client.name} (pid ${client.pid})`;
    this.context.log("warning", `Refused ${request} from ${sender} to ${client.service}: ${why}`);
  }
}
