/**
 * Runs the first process on a real machine: provides sockets, IPC servers, log files, signals and child processes for
 * the core in lib/corosync. It makes no decisions.
 */

import { type ChildProcess, spawn } from "node:child_process";
import type { Core } from "../../base/core.ts";
import { Errno } from "../../base/errno.ts";
import { isRejection, messageOf } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { isAddressOf } from "../../base/ip-address.ts";
import type {
  CorosyncEffect,
  CorosyncEvent,
  StartProcess,
  StopProcess,
} from "../../corosync/api.ts";
import type { CorosyncConfig } from "../../corosync/conf/config.ts";
import { MARKED_RING_BYTES, RING_BYTES } from "../../corosync/conf/last-encryption.ts";
import { Corosync } from "../../corosync/corosync.ts";
import type { LocalNode } from "../../corosync/local-node.ts";
import { SCHEDULE_MISS_SHARE } from "../../corosync/log-lines.ts";
import { expectedVotesPath, ringIdPath, timersOf } from "../../corosync/settings.ts";
import { currentBoot } from "../../runtime/boot-identity.ts";
import { epochMs, monotonicMs } from "../../runtime/clock.ts";
import { diskErrorCode, makeFolder, readWhole } from "../../runtime/disk.ts";
import { unsortedAddresses } from "../../runtime/ffi/interfaces.ts";
import { lockProcess } from "../../runtime/ffi/memory-lock.ts";
import {
  moveToRootGroup,
  useNormalScheduling,
  useRealtimeScheduling,
  withNormalChildren,
} from "../../runtime/ffi/scheduling.ts";
import { type Host, runCore } from "../../runtime/host.ts";
import { type IpcServer, serveIpc } from "../../runtime/ipc/server.ts";
import { beKilledLast, withKillableChildren } from "../../runtime/oom.ts";
import { PACEMAKERD_PID_FILE, pidOfDaemon, signalDaemon } from "../../runtime/pidfile.ts";
import { mayRunResources } from "../../runtime/resources-mark.ts";
import { debugSignals, onSignals, onUncaught, REOPEN_SIGNAL } from "../../runtime/signals.ts";
import { childEnvironment, ownUnit } from "../../runtime/systemd.ts";
import { daemonCommand } from "../../runtime/tools-folder.ts";
import { UserDirectory } from "../../runtime/user-directory.ts";
import { FieldReader } from "../../wire/fields.ts";
import { serviceNames } from "../../wire/service.ts";
import { claimedKind } from "../../wire/totem.ts";
import { ConfigurationError, LiveConfiguration } from "./configuration.ts";
import { EncryptionRecord } from "./encryption-record.ts";
import { openKnet } from "./knet.ts";
import { LogSinks } from "./log-sinks.ts";
import { prepareManagerUnit } from "./manager-unit.ts";
import { Reconfiguration } from "./reconfiguration.ts";
import { SharedBuffers } from "./shared-buffers.ts";
import { StateFiles } from "./state-files.ts";
import { openTransport, type Transport, type TransportListener } from "./transport.ts";

export interface DaemonOptions {
  readonly config: CorosyncConfig;
  readonly localNode: LocalNode;
  readonly hostName: string;
  readonly version: string;
  /** Writes to stderr; undefined in the background. */
  readonly terminal: ((text: string) => void) | undefined;
  /** Called when the first ring has formed and clients can connect; `trouble` says why there is no log file. */
  readonly onReady: (trouble: string | undefined) => void;
}

/** The interface is reported this long after the start, as in the originals. */
const FIRST_BIND_MS = 100;

/**
 * Reads a state file with a single number of this many bytes, and at most `most` with its mark; undefined if it is shorter, as after a crash, or cannot be read.
 * @throws ConfigurationError if it is longer: these files have no version, and nothing else tells that of a newer program
 */
function stateFile(path: string | undefined, bytes: number, most = bytes): FieldReader | undefined {
  if (path === undefined) return undefined;
  const data = readWhole(path, most);
  if (isRejection(data) && data.code === "EFBIG") {
    throw new ConfigurationError(
      `${path} has more than ${bytes} bytes, so it is in a format that this version does not know. The file is left as it is: install the version that wrote it, or move the file away`,
    );
  }
  if (data === undefined || isRejection(data) || data.length < bytes) return undefined;
  return new FieldReader(data);
}

/** Child processes by name. */
class Children {
  private readonly running = new Map<string, ChildProcess>();
  private readonly post: (event: CorosyncEvent) => void;

  constructor(post: (event: CorosyncEvent) => void) {
    this.post = post;
  }

  start({ name, args, env, mayDelegate }: StartProcess): void {
    const request = mayDelegate && prepareManagerUnit(env);
    const [program = "", ...words] = request ?? [...daemonCommand(name), ...args];
    const start = () =>
      spawn(program, words, {
        detached: true,
        stdio: "ignore",
        env: { ...childEnvironment(), ...env },
      });
    const child = withKillableChildren(() => withNormalChildren(start));
    let over = false;
    const end = (exit: number | undefined, signal: string | undefined) => {
      if (over) return;
      over = true;
      this.running.delete(name);
      this.post({ kind: "process-exited", name, pid: child.pid ?? 0, exit, signal });
    };
    child.on("error", (error) => end(undefined, error.message));
    child.on("exit", (exit, signal) => end(exit ?? undefined, signal ?? undefined));
    this.running.set(name, child);
    if (child.pid === undefined) return;
    this.post({
      kind: "process-started",
      name,
      pid: child.pid,
      isDelegated: request !== undefined,
    });
  }

  stop({ name }: StopProcess): void {
    this.running.get(name)?.kill("SIGTERM");
  }
}

/**
 * Reports that the node's interface is up, and later each change. Regularly checks whether its address is still there,
 * on an interface with a carrier, which reveals an unplugged cable before the token does. A change counts only after two
 * equal checks. This is also when the sockets return to an interface that was recreated.
 */
function watchInterface(
  { config, localNode }: DaemonOptions,
  transport: Transport,
  post: (event: CorosyncEvent) => void,
): NodeJS.Timeout {
  const { address } = localNode;
  const report = (up: boolean) => post({ kind: "interface", up, address });
  setTimeout(() => report(true), FIRST_BIND_MS);
  let up = true;
  let before = true;
  return setInterval(() => {
    // knet detects by itself which links are up.
    if (config.totem.transport === "knet") return transport.renewInterfaces();
    let all: ReturnType<typeof unsortedAddresses>;
    try {
      all = unsortedAddresses();
    } catch {
      // Without a free descriptor nothing is known about the interface, and the token still tells if it fails.
      return;
    }
    const local = all.find((a) => isAddressOf(address, a));
    if (local !== undefined) transport.renewInterfaces();
    const now = local?.carrier === true;
    if (now === before && now !== up) {
      up = now;
      report(up);
    }
    before = now;
  }, timersOf(config).downcheckMs);
}

/** Measures how late its own timer fires: a delay of most of the token timeout means that the process was not scheduled. */
function watchSchedule(tokenMs: () => number, missed: (delayMs: number) => void): () => void {
  let before = monotonicMs();
  let timer: NodeJS.Timeout;
  // A reload can shorten the timeout to less than the time that was waited on purpose.
  let armedWithMs = tokenMs();
  const look = () => {
    const now = monotonicMs();
    const delayMs = now - before;
    before = now;
    if (delayMs > armedWithMs * SCHEDULE_MISS_SHARE) missed(delayMs);
    armedWithMs = tokenMs();
    timer = setTimeout(look, tokenMs() / 3);
  };
  timer = setTimeout(look, tokenMs() / 3);
  return () => clearTimeout(timer);
}

/**
 * Locks the program in memory and raises its priority, as far as configured and permitted. Returns a warning for each
 * step that failed.
 */
function raisePriority({
  sched_rr,
  priority,
  move_to_root_cgroup: leave,
}: CorosyncConfig["system"]): readonly string[] {
  const warnings: string[] = [];
  beKilledLast();
  if (!lockProcess()) {
    warnings.push("Could not lock the program in memory: the token may be late when memory is low");
  }
  // In the root control group, the unit can no longer be found out.
  ownUnit();
  if (leave === "yes" && !moveToRootGroup()) {
    warnings.push("Could not move to the root control group");
  }
  if (sched_rr) {
    if (!useRealtimeScheduling(priority ?? "max", leave === "auto")) {
      warnings.push("Could not set SCHED_RR: the token may be late under high load");
    }
  } else if (priority !== undefined && !useNormalScheduling(priority)) {
    warnings.push(`Could not set priority ${priority}`);
  }
  return warnings;
}

/** Prefixes errors of `attempt` with what was attempted. */
async function withContext<T>(what: string, attempt: () => T | Promise<T>): Promise<T> {
  try {
    return await attempt();
  } catch (error) {
    const taken = diskErrorCode(error) === "EADDRINUSE";
    throw new Error(
      `${what}: ${taken ? "already in use; is another corosync running on this host?" : messageOf(error)}`,
    );
  }
}

function createCore(
  options: DaemonOptions,
  transport: () => Transport | undefined,
  logs: LogSinks,
): Corosync {
  const { config, localNode, hostName, version } = options;
  return new Corosync({
    config: { ...config, nodes: localNode.nodes },
    nodeId: localNode.nodeId,
    address: localNode.address,
    hostName,
    version,
    storedRingSeq:
      stateFile(ringIdPath(config, localNode.nodeId), RING_BYTES, MARKED_RING_BYTES)?.u64any(0) ??
      0,
    storedExpectedVotes: stateFile(expectedVotesPath(config), 4)?.u32(0),
    boot: currentBoot(),
    managerNeedsStop: () => mayRunResources() || pidOfDaemon(PACEMAKERD_PID_FILE) !== undefined,
    addressOf: (nodeId) => transport()?.addressOf(nodeId),
    linksOf: (nodeId) => transport()?.linksOf(nodeId),
    transportStatistics: () =>
      new Map([...(transport()?.statistics() ?? []), ...logs.statistics()]),
  });
}

/** Wraps the core and calls `onReady` when it admits clients for the first time. */
function watchReady(core: Corosync, onReady: () => void): Core<CorosyncEvent, CorosyncEffect> {
  let isReported = false;
  return {
    step(now, event) {
      const effects = core.step(now, event);
      if (core.ready && !isReported) {
        isReported = true;
        setImmediate(onReady);
      }
      return effects;
    },
  };
}

/** Serves clients. The core decides who is admitted, but nobody is before the first synchronisation is complete. */
function serve(
  core: Corosync,
  config: CorosyncConfig,
  directory: UserDirectory,
  onEvent: (event: CorosyncEvent) => void,
  log: (level: "debug" | "warning", text: string) => void,
): IpcServer {
  const buffers = new SharedBuffers();
  return serveIpc({
    services: serviceNames,
    type: config.system.qb_ipc_type,
    authorize: (_service, { uid, gid }) => {
      if (!core.ready) return -Errno.EAGAIN;
      if (core.mayConnect(uid, gid)) return 0;
      return directory
        .who(uid)
        .then((account) =>
          account !== undefined && core.mayAccountConnect(account) ? 0 : -Errno.EACCES,
        );
    },
    onEvent: (event) => onEvent(buffers.pass(event)),
    log: (text, isAdmitted) => log(isAdmitted ? "warning" : "debug", text),
  });
}

/** Makes both daemons open new log files after a rotation, whoever started the manager. */
function reopenLogs(logs: LogSinks): void {
  logs.reopen();
  signalDaemon(PACEMAKERD_PID_FILE, REOPEN_SIGNAL);
}

/**
 * Handles signals: SIGTERM and similar end the daemon cleanly; the others concern its log. Returns a function that
 * stops listening.
 */
function listenForSignals(post: (event: CorosyncEvent) => void, logs: LogSinks): () => void {
  const terminate = (signal: string) => () =>
    post({ kind: "terminate", reason: `Node was shut down by a signal (${signal})` });
  return onSignals({
    SIGTERM: terminate("SIGTERM"),
    SIGINT: terminate("SIGINT"),
    SIGQUIT: terminate("SIGQUIT"),
    SIGHUP: () => reopenLogs(logs),
    ...debugSignals(logs),
  });
}

/**
 * Reports to the core what happens on this host besides datagrams and clients: signals, names that get an address, and
 * times at which the process was not scheduled. Returns a function that stops this.
 */
function watchHost(
  core: Corosync,
  live: LiveConfiguration,
  logs: LogSinks,
  post: (event: CorosyncEvent) => void,
): () => void {
  const stops = [
    listenForSignals(post, logs),
    live.watchNames((config) =>
      post({ kind: "configuration-read", cause: "names", config, problems: [] }),
    ),
    watchSchedule(
      () => core.tokenMs,
      (delayMs) => post({ kind: "not-scheduled", delayMs, atEpochMs: epochMs() }),
    ),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}

/** Opens the ring's sockets, whose errors are logged. Rejects with an error that names the address. */
function openRing(
  { config, localNode }: DaemonOptions,
  logs: LogSinks,
  events: Pick<TransportListener, "onDatagram" | "onPing" | "onKeyPrepared">,
): Promise<Transport> {
  const listener: TransportListener = {
    ...events,
    onError: (error) => logs.log("debug", "TOTEM", `socket: ${error.message}`),
    log: (record) => logs.write(record),
  };
  const open = config.totem.transport === "knet" ? openKnet : openTransport;
  const { mcastport } = config.totem.interfaces[0];
  return withContext(`cannot open UDP sockets on ${localNode.address} port ${mcastport}`, () =>
    open(config, localNode, listener),
  );
}

/** Lets an uncaught error end the process, with a line in the log. Returns the function that writes such a line. */
function reportErrors(logs: LogSinks): (error: unknown) => void {
  const report = (error: unknown) => logs.log("crit", "MAIN", `internal error: ${String(error)}`);
  onUncaught((error) => {
    report(error);
    process.exit(Exit.software);
  });
  return report;
}

/** Runs the daemon until it ends, and returns its exit code. Rejects if sockets or log files cannot be opened. */
export async function runDaemon(options: DaemonOptions): Promise<number> {
  const { config, localNode, hostName } = options;
  makeFolder(config.system.state_dir, 0o700);
  const logs = new LogSinks(config, hostName, options.terminal);
  const warn = (text: string) => logs.log("warning", "MAIN", text);
  const live = new LiveConfiguration(config, localNode.missing, warn);
  let host: Host<CorosyncEvent> | undefined;
  let transport: Transport | undefined;
  const post = (event: CorosyncEvent) => host?.post(event);
  const core = createCore(options, () => transport, logs);
  const directory = new UserDirectory(warn);
  const server = await withContext("cannot serve clients", () =>
    serve(core, config, directory, post, (level, text) => logs.log(level, "QB", text)),
  );
  const children = new Children(post);
  const stateFiles = new StateFiles((level, text) => logs.log(level, "MAIN", text));
  const toClient = (effect: Parameters<IpcServer["perform"]>[0]) => server.perform(effect);
  const record = new EncryptionRecord(config, localNode.nodeId, (effect) =>
    stateFiles.persist(effect, core.tokenMs),
  );
  const reconfiguration = new Reconfiguration(live, logs, () => transport, record);
  host = runCore<CorosyncEvent, CorosyncEffect>(
    watchReady(core, () => options.onReady(logs.trouble())),
    {
      log: (record) => logs.write(record),
      persist: (effect) => record.persist(effect),
      send: (effect) => transport?.send(effect),
      respond: toClient,
      "send-event": toClient,
      "drop-client": toClient,
      "flow-control": toClient,
      "start-process": (effect) => children.start(effect),
      "stop-process": (effect) => children.stop(effect),
      "read-configuration": () => void reconfiguration.read().then(post),
      "use-logging": (effect) => reconfiguration.useLogging(effect.config),
      "use-configuration": (effect) => reconfiguration.use(effect.config),
      "crypto-phase": ({ phase }) => transport?.cryptoPhase(phase),
      "reopen-logs": () => reopenLogs(logs),
    },
    { onError: reportErrors(logs) },
  );
  const stopWatching = watchHost(core, live, logs, post);
  let watch: NodeJS.Timeout | undefined;
  try {
    host.post({ kind: "start" });
    for (const text of raisePriority(config.system)) warn(text);
    transport = await openRing(options, logs, {
      onDatagram: (data) => {
        if (claimedKind(data) === "orf-token") server.readAhead();
        post({ kind: "datagram", data });
      },
      onPing: post,
      onKeyPrepared: () => post({ kind: "key-prepared" }),
    });
    watch = watchInterface(options, transport, post);
    return await host.done;
  } catch (error) {
    logs.log("error", "MAIN", messageOf(error));
    throw error;
  } finally {
    clearInterval(watch);
    stopWatching();
    host.stop();
    server.close();
    directory.close();
    transport?.close();
    stateFiles.close();
  }
}
