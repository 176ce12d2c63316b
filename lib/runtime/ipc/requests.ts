/**
 * Decides whose request a server reads next. Clients take turns, and requests that flow control holds back stay where
 * they are: nobody is disconnected for being fast. A client is only told to wait while one of its own requests is
 * waiting, so one that sends little always gets its turn, even next to clients that send as fast as they can.
 */
import { limits } from "../../base/limits.ts";
import { type FlowLevel, isHeldBack, mayOvertake } from "../../wire/ipc/flow-control.ts";

/** Where the requests of one client come from. */
export interface RequestSource {
  readonly service: string;
  readonly maxMessageBytes: number;
  take(): Uint8Array | "empty" | "broken";
  /** Sets the word that the client's library checks before it sends. */
  setFlow(level: FlowLevel): void;
  onRequest(message: Uint8Array | "broken"): void;
}

/**
 * The requests of one client, in order. While the first one is held back, the ones after it are searched for
 * queries, which are answered immediately. For this, requests of up to the largest message size are kept
 * here; the rest stays in the channel.
 */
export class ClientRequests {
  private readonly source: RequestSource;
  private readonly waiting: Uint8Array[] = [];
  private waitingBytes = 0;
  private sentLevel: FlowLevel = 0;

  constructor(source: RequestSource) {
    this.source = source;
  }

  get service(): string {
    return this.source.service;
  }

  onRequest(message: Uint8Array | "broken"): void {
    this.source.onRequest(message);
  }

  /** Returns the next request that may be processed at this level. */
  next(level: FlowLevel): Uint8Array | "empty" | "broken" {
    const { service, maxMessageBytes } = this.source;
    const [first] = this.waiting;
    if (first !== undefined && !isHeldBack(level, service, first)) {
      this.waitingBytes -= first.length;
      return this.waiting.shift()!;
    }
    while (level !== 1 && this.waitingBytes < maxMessageBytes) {
      const message = this.source.take();
      if (typeof message === "string") return message;
      const isFree =
        this.waiting.length === 0
          ? !isHeldBack(level, service, message)
          : mayOvertake(service, message);
      if (isFree) return message;
      this.waiting.push(message);
      this.waitingBytes += message.length;
    }
    return "empty";
  }

  /** Tells the client whether it has to wait. Returns true if it may already have a request that is waiting. */
  updateFlow(level: FlowLevel): boolean {
    const isHeld = level === 1 || this.waiting.length > 0;
    const word = isHeld ? level : 0;
    if (word !== this.sentLevel) this.source.setFlow(word);
    this.sentLevel = word;
    return isHeld;
  }
}

/** Shares a server's time between its clients. */
export class RequestScheduler {
  private readonly levels = new Map<string, FlowLevel>();
  /** Clients that are behind with reading, by service. */
  private readonly behind = new Map<string, Set<ClientRequests>>();
  /** Clients that may have requests waiting; a client that has been served moves to the end. */
  private readonly pending = new Set<ClientRequests>();
  /** Clients that have sent something recently, and may have sent more by now. */
  private readonly busy = new Set<ClientRequests>();
  private isScheduled = false;

  /**
   * Returns the level set by the daemon. If that is open, multicasts still have to wait for
   * clients that are behind with reading them.
   */
  levelOf(service: string): FlowLevel {
    return this.levels.get(service) || (this.behind.has(service) ? 2 : 0);
  }

  setLevel(service: string, level: FlowLevel): void {
    this.levels.set(service, level);
    this.reopen(service);
  }

  setBehind(client: ClientRequests, isBehind: boolean): void {
    const { service } = client;
    const others = this.behind.get(service) ?? new Set();
    if (isBehind) this.behind.set(service, others.add(client));
    else if (others.delete(client) && others.size === 0) {
      this.behind.delete(service);
      this.reopen(service);
    }
  }

  private reopen(service: string): void {
    if (this.levelOf(service) === 0 && this.pending.size > 0) this.schedule();
  }

  /** A request has arrived. */
  wake(client: ClientRequests): void {
    this.busy.add(client);
    this.pending.add(client);
    if (!this.isScheduled) this.serve(client);
  }

  /** Checks busy clients now instead of waiting for the event loop to report them. */
  readAhead(): void {
    for (const client of this.busy) {
      this.pending.add(client);
      if (this.serve(client) === 0) this.busy.delete(client);
    }
  }

  remove(client: ClientRequests): void {
    this.busy.delete(client);
    this.pending.delete(client);
    this.setBehind(client, false);
  }

  /**
   * Continues later, so that other clients get their turn, and so that the event loop can send on what has been read.
   */
  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    setImmediate(() => {
      this.isScheduled = false;
      for (const client of [...this.pending]) this.serve(client);
    });
  }

  /** Processes the requests of one turn. Returns their number. */
  private serve(client: ClientRequests): number {
    let bytes = 0;
    let taken = 0;
    while (this.pending.has(client)) {
      const message = client.next(this.levelOf(client.service));
      if (message === "empty") {
        const isHeld = client.updateFlow(this.levelOf(client.service));
        // A client that was not served keeps its place.
        if (taken > 0 || !isHeld) this.pending.delete(client);
        if (isHeld) this.pending.add(client);
        return taken;
      }
      client.onRequest(message);
      bytes += message.length;
      if (++taken >= limits.ipcRequestsPerTurn || bytes >= limits.ipcBytesPerTurn) break;
    }
    if (this.pending.delete(client)) {
      this.pending.add(client);
      this.schedule();
    }
    return taken;
  }
}
