/** The connection of corosync-qdevice to its server: carries out the core's effects on a TCP socket. */
import { connect, type Socket } from "node:net";
import { connect as connectTls, type SecureContext } from "node:tls";
import { SERVER_NAME } from "../../server/certificate-paths.ts";
import { peerName } from "../../system/pem-file.ts";
import type { QdeviceEvent, QdeviceSettings } from "../api.ts";

export class ServerLink {
  private socket: Socket | undefined;

  constructor(
    private readonly identity: SecureContext | undefined,
    private readonly post: (event: QdeviceEvent) => void,
    private readonly serverName = SERVER_NAME,
  ) {}

  connect({ device }: QdeviceSettings): void {
    const { host = "", port, forceIpVersion } = device;
    const family = forceIpVersion === "0" ? 0 : Number(forceIpVersion);
    const socket = connect({ host, port, family, noDelay: true });
    this.use(socket);
    socket.on("connect", () => {
      if (this.socket === socket) this.post({ kind: "server-connected" });
    });
  }

  /** Reports what arrives on this socket, until another one replaces it. */
  private use(socket: Socket): void {
    this.socket = socket;
    const gone = (reason: string) => {
      if (this.socket !== socket) return;
      this.socket = undefined;
      socket.destroy();
      this.post({ kind: "server-gone", reason });
    };
    socket.on("data", (data: Uint8Array) => {
      if (this.socket === socket) this.post({ kind: "server-data", data });
    });
    socket.on("error", (error) => gone(error.message));
    socket.on("end", () => gone("the server closed the connection"));
    socket.on("close", () => gone("the server closed the connection"));
  }

  send(message: Uint8Array): void {
    this.socket?.write(message);
  }

  startTls(): void {
    const plain = this.socket;
    if (plain === undefined || this.identity === undefined) return;
    plain.removeAllListeners("data");
    const socket = connectTls({
      socket: plain,
      secureContext: this.identity,
      // The name of the host does not matter, only that of the certificate, which is checked below.
      checkServerIdentity: () => undefined,
      rejectUnauthorized: false,
    });
    this.use(socket);
    socket.on("secureConnect", () => {
      if (this.socket !== socket) return;
      if (peerName(socket) === this.serverName) this.post({ kind: "server-encrypted" });
      else socket.destroy(new Error("Server certificate verification failure."));
    });
  }

  disconnect(): void {
    const { socket } = this;
    this.socket = undefined;
    socket?.destroy();
  }
}
