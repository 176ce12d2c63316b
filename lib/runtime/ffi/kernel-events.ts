/** Descriptors that become readable when something happens: a process ends, the network changes, another descriptor is readable. */
import { Errno } from "../../base/errno.ts";
import { lazy } from "../../base/lazy.ts";
import { checked, errno, openLibc } from "./libc.ts";
import { AF_NETLINK, openRouteSocket } from "./netlink.ts";

const libc = lazy(() =>
  openLibc({
    syscall: { args: ["i64", "i64", "i64"], returns: "i64" },
    epoll_create1: { args: ["i32"], returns: "i32" },
    epoll_ctl: { args: ["i32", "i32", "i32", "ptr"], returns: "i32" },
    bind: { args: ["i32", "ptr", "u32"], returns: "i32" },
    recv: { args: ["i32", "ptr", "u64", "i32"], returns: "i64" },
    ioctl: { args: ["i32", "u64", "ptr"], returns: "i32" },
    close: { args: ["i32"], returns: "i32" },
  }),
);

/** The same on all architectures. glibc has a function for it only from 2.36 on. */
const SYS_PIDFD_OPEN = 434;
/** PIDFD_GET_INFO, for the first struct pidfd_info: 64 bytes, from a mask to the exit status. */
const GET_PROCESS_INFO = 0xc040ff0b;
const INFO_WORDS = 16;
const INFO_EXIT = 0x8;
const CLOEXEC = 0o2000000;
const EPOLL_CTL_ADD = 1;
const EPOLLIN = 1;
/** RTMGRP_LINK, RTMGRP_IPV4_IFADDR and RTMGRP_IPV6_IFADDR. */
const NETWORK_GROUPS = 0x1 | 0x10 | 0x100;
/** RTMGRP_IPV4_ROUTE and RTMGRP_IPV6_ROUTE. */
const ROUTE_GROUPS = 0x40 | 0x400;
const MOST_DISCARDED = 1000;

/** Returns `fd` if `result` is good; otherwise closes it and throws SystemError. */
function keptIf(call: string, result: number, fd: number): number {
  try {
    checked(call, result);
    return fd;
  } catch (error) {
    libc().close(fd);
    throw error;
  }
}

/** Readable once the process has ended. Needs Linux 5.3. @throws SystemError, with ESRCH if there is no such process */
export function openProcess(pid: number): number {
  return checked("pidfd_open", Number(libc().syscall(SYS_PIDFD_OPEN, pid, 0)));
}

/** Returns the wait status of a process that its parent has collected. Needs Linux 6.15. */
export function collectedStatus(processFd: number): number | undefined {
  const info = new Uint32Array(INFO_WORDS);
  info[0] = INFO_EXIT;
  const isKnown = libc().ioctl(processFd, GET_PROCESS_INFO, info) === 0 && info[0] & INFO_EXIT;
  return isKnown ? info.at(-1) : undefined;
}

/** Readable while `fd` is, but is no socket, and reading it takes nothing away. @throws SystemError */
export function openReadiness(fd: number): number {
  const epoll = checked("epoll_create1", libc().epoll_create1(CLOEXEC));
  // struct epoll_event begins with the events; the rest is for the caller.
  const event = Uint32Array.of(EPOLLIN, 0, 0, 0);
  return keptIf("epoll_ctl", libc().epoll_ctl(epoll, EPOLL_CTL_ADD, fd, event), epoll);
}

/** Gets a message for each change of an interface or an address. @throws SystemError */
export function openNetworkEvents({ withRoutes = false } = {}): number {
  const fd = openRouteSocket();
  // struct sockaddr_nl: family, port, groups.
  const address = Uint32Array.of(AF_NETLINK, 0, NETWORK_GROUPS | (withRoutes ? ROUTE_GROUPS : 0));
  return keptIf("bind", libc().bind(fd, address, address.byteLength), fd);
}

/**
 * Discards the messages that wait in a socket, and the report that some did not fit. Returns whether
 * there were any.
 */
export function discardMessages(fd: number): boolean {
  const byte = new Uint8Array(1);
  for (let count = 0; count < MOST_DISCARDED; count++) {
    if (Number(libc().recv(fd, byte, 1, 0)) < 0 && errno() === Errno.EAGAIN) return count > 0;
  }
  return true;
}
