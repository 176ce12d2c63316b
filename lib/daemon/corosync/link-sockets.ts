/**
 * The sockets of knet's links, each bound to the node's address on that link. If a link has no address yet (its
 * interface is not up), its socket is opened later; the other links carry the ring in the meantime.
 */
import type { LogEffect } from "../../base/core.ts";
import type { KnetLinkConfig } from "../../corosync/totem/transport/knet.ts";
import { isAddressMissing, openUdp, type UdpSocket } from "./udp.ts";

const BUFFER_BYTES = 4 * 1024 * 1024;
const RETRY_MS = 1000;

export interface LinkSocketOptions {
  readonly receive: (link: number, sealed: Uint8Array, address: string, port: number) => void;
  readonly onError: (error: Error, destination?: string) => void;
  readonly log: (record: LogEffect) => void;
}

const endOf = ({ local }: KnetLinkConfig) => `${local.address} port ${local.port}`;

export class LinkSockets {
  private readonly open = new Map<number, { readonly socket: UdpSocket; readonly end: string }>();
  /** Links that are waiting for their address and have been named in the log. */
  private readonly waiting = new Set<number>();
  private wanted: readonly KnetLinkConfig[] = [];
  private timer: NodeJS.Timeout | undefined;
  /** Serialises changes to the sockets. */
  private work = Promise.resolve();
  private closed = false;

  constructor(private readonly options: LinkSocketOptions) {}

  get(link: number): UdpSocket | undefined {
    return this.open.get(link)?.socket;
  }

  /**
   * Closes sockets that are no longer needed and opens new ones. Rejects with the system's error if one cannot be
   * opened although its address exists; the others stay open.
   */
  use(links: readonly KnetLinkConfig[]): Promise<void> {
    const done = this.work.then(() => {
      this.wanted = links;
      for (const [link, { socket, end }] of this.open) {
        const next = links.find((wanted) => wanted.link === link);
        if (next !== undefined && endOf(next) === end) continue;
        socket.close();
        this.open.delete(link);
      }
      return this.openMissing();
    });
    this.work = done.catch(() => {});
    return done;
  }

  close(): void {
    this.closed = true;
    clearTimeout(this.timer);
    for (const { socket } of this.open.values()) socket.close();
    this.open.clear();
  }

  private async openMissing(): Promise<void> {
    clearTimeout(this.timer);
    for (const wanted of this.wanted) {
      if (this.open.has(wanted.link)) continue;
      try {
        await this.openLink(wanted);
      } catch (error) {
        if (!isAddressMissing(error)) throw error;
        this.waitFor(wanted);
      }
    }
  }

  private async openLink(wanted: KnetLinkConfig): Promise<void> {
    const { link, local } = wanted;
    const { receive, onError } = this.options;
    const socket = await openUdp({
      ...local,
      bufferBytes: BUFFER_BYTES,
      onMessage: (sealed, address, port) => receive(link, sealed, address, port),
      onError,
    });
    if (this.closed) {
      socket.close();
      return;
    }
    this.open.set(link, { socket, end: endOf(wanted) });
    if (this.waiting.delete(link))
      this.log("notice", `link ${link}: ${local.address} is now available`);
  }

  private waitFor({ link, local }: KnetLinkConfig): void {
    if (!this.waiting.has(link)) {
      const text = `link ${link}: no active interface has the address ${local.address}. Waiting for it`;
      this.log("warning", text);
    }
    this.waiting.add(link);
    clearTimeout(this.timer);
    if (this.closed) return;
    this.timer = setTimeout(() => {
      this.work = this.work.then(() => this.openMissing()).catch(this.options.onError);
    }, RETRY_MS);
  }

  private log(level: LogEffect["level"], text: string): void {
    this.options.log({ kind: "log", level, subsystem: "KNET", text });
  }
}
