/** Reads a Unix datagram socket of ours in Bun's event loop, with one callback for each datagram. */
import { closeFd } from "../ffi/socket.ts";

export interface DatagramHandle {
  /** -1 once the socket is closed. */
  readonly fd: number;
  /** Leaves further datagrams in the socket until `resume`. */
  pause(): void;
  resume(): void;
  close(): void;
}

interface AdoptedSocket {
  pause(): void;
  resume(): void;
  terminate(): void;
}

interface AdoptOptions {
  readonly fd: number;
  readonly socket: {
    data(socket: AdoptedSocket, data: Uint8Array): void;
    close(): void;
    error(): void;
  };
}

/** Passes `fd` to Bun, which reads from it and finally closes it. */
export function adoptDatagram(
  fd: number,
  onMessage: (message: Uint8Array) => void,
): DatagramHandle {
  let closed = false;
  let adopted: AdoptedSocket | undefined;
  const connect = Bun.connect as unknown as (options: AdoptOptions) => Promise<AdoptedSocket>;
  const finish = () => {
    closed = true;
  };
  connect({
    fd,
    socket: {
      data: (socket, data) => {
        adopted = socket;
        if (!closed) onMessage(new Uint8Array(data));
      },
      close: finish,
      error: finish,
    },
  }).then(
    (socket) => {
      adopted = socket;
      if (closed) socket.terminate();
    },
    () => closeFd(fd),
  );
  return {
    get fd() {
      return closed ? -1 : fd;
    },
    pause: () => adopted?.pause(),
    resume: () => adopted?.resume(),
    close: () => {
      closed = true;
      adopted?.terminate();
    },
  };
}
