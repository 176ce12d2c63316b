/**
 * Unix sockets that Bun cannot create itself, because libqb pads abstract names to 110 bytes
 * (lib/wire/ipc/PROTOCOL.md "Sockets and names"). The file descriptors are passed to Bun.listen({fd}) or
 * Bun.connect({fd}), which then own and close them.
 */
import { ptr } from "bun:ffi";
import { Errno } from "../../base/errno.ts";
import { encodeSocketAddress, SOCKET_ADDRESS_BYTES } from "../../wire/ipc/setup.ts";
import { checked, errno, openLibc, SystemError } from "./libc.ts";

const libc = openLibc({
  socket: { args: ["i32", "i32", "i32"], returns: "i32" },
  bind: { args: ["i32", "ptr", "u32"], returns: "i32" },
  listen: { args: ["i32", "i32"], returns: "i32" },
  connect: { args: ["i32", "ptr", "u32"], returns: "i32" },
  getsockopt: { args: ["i32", "i32", "i32", "ptr", "ptr"], returns: "i32" },
  setsockopt: { args: ["i32", "i32", "i32", "ptr", "u32"], returns: "i32" },
  poll: { args: ["ptr", "u64", "i32"], returns: "i32" },
  recv: { args: ["i32", "ptr", "u64", "i32"], returns: "i64" },
  sendto: { args: ["i32", "ptr", "u64", "i32", "ptr", "u32"], returns: "i64" },
  close: { args: ["i32"], returns: "i32" },
});

const AF_UNIX = 1;
const AF_INET6 = 10;
const SOCK_STREAM = 1;
const SOCK_DGRAM = 2;
const NONBLOCK_CLOEXEC = 0o4000 | 0o2000000;
const SOL_SOCKET = 1;
const SO_SNDBUF = 7;
const SO_RCVBUF = 8;
const SO_PASSCRED = 16;
const SO_PEERCRED = 17;
const SO_BINDTODEVICE = 25;
const SO_SNDBUFFORCE = 32;
const SO_RCVBUFFORCE = 33;
const POLLIN = 1;
const POLLOUT = 4;
const MSG_DONTWAIT = 0x40;
const MSG_NOSIGNAL = 0x4000;

/** The process at the other end of a stream socket, as reported by the kernel. */
export interface PeerCredentials {
  readonly pid: number;
  readonly uid: number;
  readonly gid: number;
}

/** Closes a file descriptor that does not belong to Bun. */
export function closeFd(fd: number): void {
  libc.close(fd);
}

function setInt(fd: number, option: number, value: number): number {
  return libc.setsockopt(fd, SOL_SOCKET, option, ptr(new Int32Array([value])), 4);
}

/** Protocol and option: IP_RECVERR of IPPROTO_IP, IPV6_RECVERR of IPPROTO_IPV6. */
const ERROR_REPORTS: readonly (readonly [number, number])[] = [
  [0, 11],
  [41, 25],
];

/**
 * Disables "port unreachable" errors on a UDP socket, which Bun enables. Such an error makes the next send fail,
 * whatever its destination, so one dead peer would cost us datagrams to those that are alive.
 */
export function ignoreUnreachable(fd: number): void {
  for (const [protocol, option] of ERROR_REPORTS) {
    libc.setsockopt(fd, protocol, option, ptr(new Int32Array([0])), 4);
  }
}

/** Protocol, option and the value that forbids IP to split: IP_MTU_DISCOVER; IPV6_MTU_DISCOVER and IPV6_DONTFRAG. */
const UNSPLIT = {
  ipv4: [[0, 10, 3]],
  ipv6: [
    [41, 23, 3],
    [41, 62, 1],
  ],
} as const;

/** While `send` runs, a datagram leaves in one piece or fails with EMSGSIZE, whatever the kernel believes about the path. */
export function withoutSplitting(fd: number, family: keyof typeof UNSPLIT, send: () => void): void {
  const options = UNSPLIT[family].map(([protocol, option, value]) => {
    const before = new Int32Array(1);
    libc.getsockopt(fd, protocol, option, before, Uint32Array.of(4));
    libc.setsockopt(fd, protocol, option, Int32Array.of(value), 4);
    return { protocol, option, before };
  });
  try {
    send();
  } finally {
    for (const { protocol, option, before } of options)
      libc.setsockopt(fd, protocol, option, before, 4);
  }
}

/** Moves a socket to the interface that has this name now. Nothing changes if there is none. */
export function bindToInterface(fd: number, name: string): void {
  const bytes = new TextEncoder().encode(name);
  libc.setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, bytes, bytes.length);
}

const IPPROTO_UDP = 17;
const UDP_GRO = 104;

/**
 * Lets the kernel deliver consecutive datagrams of the same size and sender as one. If it does not
 * support that, they arrive one by one.
 */
export function enableJoinedReceive(fd: number): void {
  libc.setsockopt(fd, IPPROTO_UDP, UDP_GRO, ptr(new Int32Array([1])), 4);
}

/** Creates a socket and calls `use` with it; closes the socket if that throws. */
function newSocket(type: number, use: (fd: number) => void): number {
  const fd = checked("socket", libc.socket(AF_UNIX, type | NONBLOCK_CLOEXEC, 0));
  try {
    use(fd);
  } catch (error) {
    libc.close(fd);
    throw error;
  }
  return fd;
}

/** Creates a listening stream socket. `address` comes from encodeSocketAddress. Throws SystemError. */
export function listenStream(address: Uint8Array, backlog: number): number {
  return newSocket(SOCK_STREAM, (fd) => {
    checked("bind", libc.bind(fd, ptr(address), SOCKET_ADDRESS_BYTES));
    checked("setsockopt", setInt(fd, SO_PASSCRED, 1));
    checked("listen", libc.listen(fd, backlog));
  });
}

/** Creates a connected stream socket. Throws SystemError (ECONNREFUSED if nobody is listening). */
export function connectStream(address: Uint8Array): number {
  return newSocket(SOCK_STREAM, (fd) => {
    checked("connect", libc.connect(fd, ptr(address), SOCKET_ADDRESS_BYTES));
  });
}

/**
 * Creates a datagram socket that is bound to `local` and, if given, connected to `remote`. Its buffers have room for
 * one message of `messageBytes`. Throws SystemError.
 */
export function datagramSocket(
  local: Uint8Array,
  remote: Uint8Array | undefined,
  messageBytes: number,
): number {
  return newSocket(SOCK_DGRAM, (fd) => {
    checked("bind", libc.bind(fd, ptr(local), SOCKET_ADDRESS_BYTES));
    raiseBuffers(fd, messageBytes);
    if (remote !== undefined) {
      checked("connect", libc.connect(fd, ptr(remote), SOCKET_ADDRESS_BYTES));
    }
  });
}

/** Connects a datagram socket; false if nobody has bound `remote` yet. */
export function connectDatagram(fd: number, remote: Uint8Array): boolean {
  return libc.connect(fd, ptr(remote), SOCKET_ADDRESS_BYTES) === 0;
}

/** Creates a datagram socket connected to the socket file `path`; undefined if nobody is listening there. */
export function datagramClient(path: string, bufferBytes: number): number | undefined {
  const address = encodeSocketAddress(path, "file");
  if (address === undefined) return undefined;
  try {
    return newSocket(SOCK_DGRAM, (fd) => {
      raiseBuffers(fd, bufferBytes);
      checked("connect", libc.connect(fd, ptr(address), SOCKET_ADDRESS_BYTES));
    });
  } catch (error) {
    if (error instanceof SystemError) return undefined;
    throw error;
  }
}

/** Sends as much as a stream socket accepts now. Returns the number of bytes: 0 if it is full or the peer is gone. */
export function sendSome(fd: number, bytes: Uint8Array): number {
  const flags = MSG_DONTWAIT | MSG_NOSIGNAL;
  return Math.max(0, Number(libc.sendto(fd, ptr(bytes), bytes.length, flags, null, 0)));
}

/** Returns the next bytes of a stream socket, in a view on `buffer`: none if there are none yet, undefined if the peer is gone. */
export function receiveSome(fd: number, buffer: Uint8Array): Uint8Array | undefined {
  const received = Number(libc.recv(fd, ptr(buffer), buffer.length, MSG_DONTWAIT));
  if (received > 0) return buffer.subarray(0, received);
  const isWaiting = received < 0 && (errno() === Errno.EAGAIN || errno() === Errno.EINTR);
  return isWaiting ? buffer.subarray(0, 0) : undefined;
}

/** Blocks the thread until a socket can be read or written, or for `ms`. Only for tools. */
export function waitForSocket(fd: number, way: "read" | "write", ms: number): void {
  // struct pollfd: i32 fd, i16 events, i16 revents.
  libc.poll(ptr(new Int32Array([fd, way === "read" ? POLLIN : POLLOUT])), 1, ms);
}

/**
 * Sends a datagram, or the first bytes on a new stream, without waiting. Returns 0 or an errno
 * (EAGAIN: the peer's queue is full).
 */
export function sendMessage(fd: number, message: Uint8Array): number {
  const flags = MSG_DONTWAIT | MSG_NOSIGNAL;
  const sent = libc.sendto(fd, ptr(message), message.length, flags, null, 0);
  return Number(sent) < 0 ? errno() : 0;
}

/** Raises send and receive buffer to at least `bytes`; with sufficient privileges even beyond the system's limit. */
export function raiseBuffers(fd: number, bytes: number): void {
  for (const [force, plain] of [
    [SO_SNDBUFFORCE, SO_SNDBUF],
    [SO_RCVBUFFORCE, SO_RCVBUF],
  ] as const) {
    if (socketBufferBytes(fd, plain) >= bytes) continue;
    if (setInt(fd, force, bytes) < 0) setInt(fd, plain, bytes);
  }
}

function socketBufferBytes(fd: number, option: number): number {
  const value = new Int32Array(1);
  const length = new Uint32Array([4]);
  checked("getsockopt", libc.getsockopt(fd, SOL_SOCKET, option, ptr(value), ptr(length)));
  return value[0]!;
}

/**
 * Returns the credentials that the peer had when it called connect or listen. Throws
 * SystemError if `fd` is not a stream socket.
 */
export function peerCredentials(fd: number): PeerCredentials {
  const ucred = new Int32Array(3);
  const length = new Uint32Array([12]);
  if (libc.getsockopt(fd, SOL_SOCKET, SO_PEERCRED, ptr(ucred), ptr(length)) < 0) {
    throw new SystemError("getsockopt(SO_PEERCRED)", errno());
  }
  return { pid: ucred[0]!, uid: ucred[1]! >>> 0, gid: ucred[2]! >>> 0 };
}

/** Returns the address that stands for all of this host. A kernel can be booted without IPv6. */
export function anyAddress(): string {
  const fd = libc.socket(AF_INET6, SOCK_STREAM, 0);
  if (fd < 0) return "0.0.0.0";
  libc.close(fd);
  return "::";
}
