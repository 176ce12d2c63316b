/**
 * Runs the second process on a real machine: provides corosync's IPC, the traditional endpoints, agents, disk and log
 * for the core in lib/pacemaker/manager. It makes no decisions.
 */

import { cpus, loadavg } from "node:os";
import type { LogLevel } from "../../base/core.ts";
import { isTrue } from "../../base/truth.ts";
import { COMMIT, VERSION } from "../../base/version.ts";
import { agentDefaults } from "../../host/agents/agent-defaults.ts";
import { AgentRecords } from "../../host/agents/agent-records.ts";
import { AgentRunner, makeAgentFolders } from "../../host/agents/agent-runner.ts";
import type { ManagerLog } from "../../host/manager-log.ts";
import { watchSbd } from "../../host/sbd-watch.ts";
import { CIB_FOLDER, readStored } from "../../host/stored-cib.ts";
import { hasRecord, UNFINISHED } from "../../pacemaker/cib/adoption-mark.ts";
import { leftRunning } from "../../pacemaker/manager/members/activity.ts";
import { loadStored } from "../../pacemaker/manager/replication/cib/load.ts";
import { isLeftAlone } from "../../pacemaker/manager/replication/claims/kept.ts";
import type {
  AlertEffect,
  PacemakerdConfig,
  PacemakerdEffect,
  PacemakerdEvent,
  StoredState,
} from "../../pacemaker/manager/values/api.ts";
import { progressEvent } from "../../pacemaker/manager/values/api.ts";
import { LEVELS } from "../../pacemaker/manager/values/gates.ts";
import type { StartState } from "../../pacemaker/manager/values/start-state.ts";
import { nodeState, transientAttributes } from "../../pacemaker/manager/values/status-section.ts";
import { ENDPOINTS } from "../../pacemaker/manager/wiring/ipc/endpoints.ts";
import { Pacemakerd } from "../../pacemaker/manager/wiring/pacemakerd.ts";
import { bootIdentity, currentBoot } from "../../runtime/boot-identity.ts";
import { unpackBz2 } from "../../runtime/bzip2.ts";
import { epochMs, sleepMs } from "../../runtime/clock.ts";
import { type DurableOptions, makeFolder } from "../../runtime/disk.ts";
import { entropyBytes } from "../../runtime/entropy.ts";
import { lockProgram } from "../../runtime/ffi/memory-lock.ts";
import { type Carriers, type Host, runCore } from "../../runtime/host.ts";
import type { IpcServer } from "../../runtime/ipc/server.ts";
import { beKilledLast } from "../../runtime/oom.ts";
import { markResources, mayRunResources, unmarkResources } from "../../runtime/resources-mark.ts";
import { claimSbd, releaseSbd } from "../../runtime/sbd-claim.ts";
import { onSignals, onUncaught } from "../../runtime/signals.ts";
import { UserDirectory } from "../../runtime/user-directory.ts";
import { zoneOffset } from "../../runtime/zone.ts";
import { IpcError, type IpcTransport } from "../../wire/ipc/transport.ts";
import { ForecastRunner } from "./forecast-runner.ts";
import { HistoryFiles } from "./history-files.ts";
import { readHistory } from "./history-reader.ts";
import { findInputs, InputKeeper } from "./input-files.ts";
import {
  admitByName,
  authorize,
  type ClusterAccounts,
  channelAccess,
  clusterAccounts,
  offerCibAsFile,
  serveClients,
} from "./local-clients.ts";
import { MachineWatchdog } from "./machine-watchdog.ts";
import { ManagerDisk } from "./manager-disk.ts";
import { ManagerRing } from "./manager-ring.ts";
import { guardAgainstCrash } from "./panic.ts";
import { RemoteLinks } from "./remote-links.ts";
import type { NodeIdentity } from "./ring-link.ts";
import { ScheduleRunner } from "./schedule-runner.ts";
import { UnitGuards } from "./unit-guards.ts";
import { Watchers } from "./watching/watchers.ts";

const HISTORY_FOLDER = "/var/lib/pacemaker/history";
const INPUT_FOLDER = "/var/lib/pacemaker/pengine";
const CLOCK_MS = 10_000;
/** Services whose messages can be as large as the CIB, and those of them that can change it. */
const CIB_SERVICES = ["cib_ro", "cib_rw", "cib_shm"];
const CIB_WRITERS = ["cib_rw", "cib_shm"];
/** How long a manager that ends waits for its disk. Nothing that it has acknowledged depends on that. */
const LAST_WRITES_MS = 5000;
/** How long a reset of the machine waits for the line that explains it. */
const RESET_LOG_MS = 100;
/** Longer than the others wait for a silent member of a round. */
const JOIN_MS = 60_000;
const EXIT_SOFTWARE = 70;

export interface ManagerOptions {
  readonly ipc: IpcTransport;
  readonly place: NodeIdentity;
  readonly log: ManagerLog;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Names of our tools that agents can call. */
  readonly tools: readonly string[];
  readonly startState?: StartState;
  readonly onReady: () => void;
  /** The manager was asked to end before it began. */
  readonly isLeaving?: boolean;
}

function ownerOf({ uid, gid }: ClusterAccounts): DurableOptions {
  return { ...(uid === undefined ? {} : { uid }), ...(gid === undefined ? {} : { gid }) };
}

function warnIn(log: ManagerLog, text: string): void {
  log.write({ kind: "log", level: "warning", subsystem: "pacemakerd", text });
}

/** Returns the value of a variable that is a number up to 65535; undefined if it is not set, or is something else. */
function numberIn({ env, log }: ManagerOptions, name: string): number | undefined {
  const value = env[name] ?? "";
  if (/^\d+$/.test(value) && Number(value) < 2 ** 16) return Number(value);
  if (value !== "")
    warnIn(log, `${name} is ignored: ${JSON.stringify(value)} is not a number from 0 to 65535`);
  return undefined;
}

function configOf(
  options: ManagerOptions,
  stored: StoredState,
  directory: UserDirectory,
  { settings: watchdog, spare: spareWatchdog }: MachineWatchdog,
): PacemakerdConfig {
  const { place, startState = "default" } = options;
  return {
    program: { version: VERSION, commit: COMMIT, ...LEVELS },
    startState,
    ...(watchdog && { watchdog }),
    ...(spareWatchdog && { spareWatchdog }),
    // Each client was looked up when it connected.
    userOf: (uid) => directory.lastKnown(uid)?.name ?? `uid ${uid}`,
    unpackBz2,
    groupsOf: (uid) => directory.lastKnown(uid)?.groups.map((group) => group.name) ?? [],
    nodeId: place.nodeId,
    nodeName: place.nodeName,
    processId: process.pid,
    seed: Buffer.from(entropyBytes(32)).toString("hex"),
    bootId: bootIdentity(),
    bootAt: currentBoot()?.at,
    form: place.form,
    hasVotequorum: place.hasVotequorum === true,
    ...(place.clusterName === undefined ? {} : { clusterName: place.clusterName }),
    listedNodes: place.listedNodes ?? [],
    cibFolder: CIB_FOLDER,
    inputs: findInputs(INPUT_FOLDER),
    stored,
    ringTimers: place.ringTimers,
    cores: cpus().length,
    actionLimit: numberIn(options, "PCMK_node_action_limit"),
    remotePort: numberIn(options, "PCMK_remote_port") || undefined,
    utcOffsetSeconds: zoneOffset(epochMs() / 1000),
  };
}

/** The core, and the parts that carry out its effects on this machine. */
class Manager {
  private hasRunAgent = false;
  /** The last manager has died, and may have left resources running. */
  private readonly isHeir = mayRunResources();
  private isLeaving = false;
  /** The node has the transient attribute `maintenance`, which is gone by the time that the manager ends. */
  private leavesInMaintenance = false;
  private joinLimit: NodeJS.Timeout | undefined;
  private readonly options: ManagerOptions;
  private readonly directory: UserDirectory;
  private readonly accounts: ClusterAccounts;
  private readonly watchdog: MachineWatchdog;
  private readonly core: Pacemakerd;
  private readonly disk: ManagerDisk;
  private readonly records: AgentRecords;
  private readonly history: HistoryFiles;
  private readonly inputs = new InputKeeper(INPUT_FOLDER, (text) => this.log("warning", text));
  private readonly server: IpcServer;
  private readonly scheduler: ScheduleRunner;
  private readonly forecasts: ForecastRunner;
  private readonly agents: AgentRunner;
  private readonly watchers: Watchers;
  private readonly guards: UnitGuards;
  private readonly remotes: RemoteLinks;
  private readonly ring: ManagerRing;
  private host: Host<PacemakerdEvent> | undefined;

  constructor(options: ManagerOptions) {
    this.options = options;
    const { ipc, place, env } = options;
    // Code must not have to be read from a disk that hangs. The heap is too large to keep at its peak.
    lockProgram();
    beKilledLast();
    for (const folder of [CIB_FOLDER, INPUT_FOLDER]) makeFolder(folder, 0o750);
    makeAgentFolders();
    const log = (level: LogLevel, text: string) => this.log(level, text);
    const warn = (text: string) => this.log("warning", text);
    const post = (event: PacemakerdEvent) => this.post(event);
    const loaded = loadStored(CIB_FOLDER, readStored, place.clusterName);
    for (const text of loaded.errors) log("error", text);
    if (loaded.cib !== undefined && hasRecord(loaded.cib.root))
      warn(`${UNFINISHED.what}. ${UNFINISHED.why}`);
    this.directory = new UserDirectory(warn);
    // Nobody is waiting for us yet, so a slow directory does no harm.
    this.accounts = clusterAccounts();
    const { directory, accounts } = this;
    this.watchdog = new MachineWatchdog(env, log);
    const records = new AgentRecords(warn);
    const config = configOf(options, loaded, directory, this.watchdog);
    this.records = records;
    const { hasPredecessor } = records;
    const handover = records.handover();
    this.core = new Pacemakerd({
      ...config,
      hasPredecessor,
      handover,
      interrupted: records.endLeftovers(),
    });
    const owner = ownerOf(accounts);
    this.disk = new ManagerDisk({ owner, post });
    this.history = new HistoryFiles({ folder: HISTORY_FOLDER, owner, warn });
    const isRemoteNode = "this host is a remote node: stop the service pacemaker_remote first";
    this.server = serveClients(isRemoteNode, env, {
      services: ENDPOINTS,
      authorize: (_service, client) => authorize(directory, client, accounts),
      access: (client) => channelAccess(client, accounts),
      onEvent: post,
      log: (text) => log("debug", text),
    });
    offerCibAsFile(this.server, warn);
    this.scheduler = new ScheduleRunner(post);
    this.forecasts = new ForecastRunner(ipc, post, warn);
    this.agents = new AgentRunner(post, agentDefaults(env, options.tools), records);
    this.watchers = new Watchers(post, warn);
    this.guards = new UnitGuards(this.core.replica.context, this.agents.units, log);
    this.remotes = new RemoteLinks({
      env,
      nodeName: place.nodeName,
      post,
      admit: (user) => admitByName(directory, user, accounts),
    });
    const onBusy = (isBusy: boolean) => this.holdBackWriters(isBusy);
    this.ring = new ManagerRing({ ipc, place, env, accounts, post, onBusy, log });
  }

  private log(level: LogLevel, text: string): void {
    this.options.log.write({ kind: "log", level, subsystem: "pacemakerd", text });
  }

  private post(event: PacemakerdEvent): void {
    const { context, door } = this.core.replica;
    const own = transientAttributes(context.doc, context.self.id);
    if (own.has("shutdown")) this.leavesInMaintenance = isTrue(own.get("maintenance"));
    this.host?.post(event);
    if (door.launcher.isQuitRequested) this.leave();
    if (this.joinLimit !== undefined && this.core.replica.canLeaveCleanly) this.terminate();
    this.guards.consider();
  }

  private terminate(): void {
    clearTimeout(this.joinLimit);
    this.joinLimit = undefined;
    this.post({ kind: "terminate" });
  }

  /** After a manager that has died, this one joins the others before it leaves. Otherwise they would fence the node. */
  private leave(): void {
    if (this.isLeaving) return;
    this.isLeaving = true;
    if (!this.isHeir || this.core.replica.canLeaveCleanly) this.terminate();
    else this.joinLimit = setTimeout(() => this.terminate(), JOIN_MS);
  }

  private holdBackWriters(isBusy: boolean): void {
    for (const service of CIB_WRITERS)
      this.server.perform({ kind: "flow-control", service, level: isBusy ? 1 : 0 });
  }

  /** Which part carries out which effect. */
  private get carriers(): Carriers<PacemakerdEffect> {
    const { agents, disk, history, remotes, ring, scheduler, server, watchdog } = this;
    const toClient = (effect: Parameters<typeof server.perform>[0]) => server.perform(effect);
    return {
      log: (record) => this.options.log.write(record),
      persist: (effect) => {
        server.expect(CIB_SERVICES, effect.data?.length ?? 0);
        disk.persist(effect);
      },
      record: (effect) => history.add(effect),
      "read-history": () => void readHistory().then((event) => this.post(event)),
      "keep-input": (effect) => this.inputs.keep(effect),
      multicast: (effect) => ring.post(effect),
      "ask-ring": (effect) => ring.post(effect),
      "takeover-kind": (effect) => ring.post(effect),
      "leave-group": (effect) => ring.post(effect),
      "leave-ring": () => ring.leave(),
      run: (effect) => {
        // Not at the start: a manager that is stopped while it starts would leave its claim behind.
        if (!this.hasRunAgent) {
          claimSbd();
          markResources(this.options.place.nodeName);
        }
        this.hasRunAgent = true;
        return agents.run(effect, (news) => this.post(progressEvent(effect.job, news)));
      },
      kill: (effect) => agents.kill(effect.job),
      hurry: (effect) => agents.hurry(effect.job),
      watch: (effect) => this.watchers.set(effect),
      "end-processes": (effect) => void agents.endProcesses(effect),
      "remote-open": (effect) => void remotes.open(effect),
      "remote-send": (effect) => remotes.send(effect),
      "remote-close": (effect) => remotes.close(effect),
      alert: (effect) => this.alert(effect),
      forecast: (effect) => void this.forecasts.run(effect),
      "shutdown-waits": ({ reason }) => ring.showShutdownReason(reason),
      handover: ({ text }) => this.records.handOver(text),
      "ring-access": ({ isOpen }) => ring.setAccess(isOpen),
      compute: (effect) => scheduler.run(effect),
      "feed-watchdog": ({ until }) => watchdog.feed(until),
      "release-watchdog": () => watchdog.release(),
      "release-sbd": releaseSbd,
      "reset-machine": ({ action }) => {
        this.options.log.flush(RESET_LOG_MS);
        watchdog.reset(action);
      },
      respond: (effect) => void (remotes.answer(effect) || toClient(effect)),
      "send-event": (effect) => void (remotes.answer(effect) || toClient(effect)),
      "drop-client": (effect) => void (remotes.answer(effect) || toClient(effect)),
      "flow-control": toClient,
    };
  }

  private alert(effect: AlertEffect): void {
    const { uid, gid } = this.accounts;
    const user = uid === undefined || gid === undefined ? undefined : { uid, gid };
    const output = (text: string) => this.log("notice", text);
    void this.agents.alert(effect, user, output).then((text) => {
      if (text !== undefined) this.log("warning", text);
    });
  }

  /** Runs until the core ends, and returns its exit code. Rejects if the ring cannot be joined. */
  async run(): Promise<number> {
    const onError = (error: unknown) => this.log("crit", `internal error: ${errorText(error)}`);
    const written = () => this.disk.written();
    const host = runCore(this.disk.watch(this.core), this.carriers, { onError, written });
    this.host = host;
    const stopEvents = this.passEvents();
    let stopSbd = () => {};
    let code: number | undefined;
    try {
      host.post({ kind: "start", epochMs: epochMs() });
      this.postTime();
      if (this.options.isLeaving) this.leave();
      stopSbd = watchSbd((event) => host.post(event), this.watchdog);
      await this.joinRing(host);
      await this.ring.answer();
      this.options.onReady();
      code = await host.done;
      if (code !== EXIT_SOFTWARE) {
        this.records.handOver(undefined);
        unmarkResources(this.unstopped);
      }
      await this.ring.flush();
      return code;
    } finally {
      stopEvents();
      stopSbd();
      host.stop();
      const lastWrites = Promise.all([written(), this.guards.close(code === 0)]);
      await Promise.race([lastWrites, sleepMs(LAST_WRITES_MS)]);
      this.close();
    }
  }

  /** The resources that may still be running here. Those that are left on purpose, as in maintenance mode, do not count. */
  private get unstopped(): readonly string[] {
    const { context, executor } = this.core.replica;
    if (executor.runningResources.length === 0 || this.leavesInMaintenance) return [];
    const { doc, self, settings } = context;
    try {
      return leftRunning(nodeState(doc, self.id)).filter(
        (id) => !isLeftAlone(settings, id, self.uname),
      );
    } catch {
      // A configuration that cannot be read must not keep this manager from ending.
      return executor.runningResources;
    }
  }

  /** Passes signals and the time to the core, until the returned function is called. An uncaught error ends the process. */
  private passEvents(): () => void {
    const leave = () => this.leave();
    const stopSignals = onSignals({ SIGTERM: leave, SIGINT: leave });
    onUncaught((error) => {
      this.log("crit", `internal error: ${errorText(error)}`);
      void this.history.close();
      process.exit(EXIT_SOFTWARE);
    });
    const clock = setInterval(() => this.postTime(), CLOCK_MS);
    return () => {
      clearInterval(clock);
      clearTimeout(this.joinLimit);
      stopSignals();
    };
  }

  private postTime(): void {
    const utcOffsetSeconds = zoneOffset(epochMs() / 1000);
    // The clock is read last: a delay until the core's step would look like a change of it.
    this.post({
      kind: "wall-clock",
      utcOffsetSeconds,
      loadAverage: loadavg()[0] ?? 0,
      epochMs: epochMs(),
    });
  }

  private async joinRing(host: Host<PacemakerdEvent>): Promise<void> {
    try {
      await this.ring.join();
    } catch (error) {
      // Corosync has already gone: the core stops what a previous manager left running.
      if (error instanceof IpcError && ["refused", "closed"].includes(error.code)) {
        host.post({ kind: "ring-lost" });
        if ((await host.done) !== EXIT_SOFTWARE) unmarkResources(this.unstopped);
      }
      throw error;
    }
  }

  private close(): void {
    this.watchers.close();
    this.remotes.closeAll();
    this.disk.close();
    void this.history.close();
    this.server.close();
    this.directory.close();
    this.scheduler.close();
    this.forecasts.close();
    this.ring.close();
  }
}

/** Runs the manager until it ends, and returns its exit code. Rejects if endpoints or the ring cannot be opened. */
export async function runManager(options: ManagerOptions): Promise<number> {
  const guard = guardAgainstCrash(options.env, (text) => warnIn(options.log, text));
  let code: number | undefined;
  try {
    code = await new Manager(options).run();
    return code;
  } finally {
    if (code !== EXIT_SOFTWARE) guard?.release();
  }
}

function errorText(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
