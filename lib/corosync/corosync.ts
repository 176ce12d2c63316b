/**
 * The first process of a node as one core: the ring, sync, the services on top of it, the front door for clients, and
 * the supervisor of pacemakerd. This file only composes them: it decides which part gets which event, and in which
 * order.
 *
 * Ring effects are queued, never nested: what a service multicasts while it handles a ring effect reaches the ring only
 * after all effects of that step have been handled.
 */
import type { Account } from "../base/account.ts";
import type { Core, Millis } from "../base/core.ts";
import { internalErrorText } from "../base/internal-error.ts";
import { UNFENCED_KEY } from "../wire/cmap.ts";
import type { FrontDoorEvent } from "../wire/ipc/front-door.ts";
import {
  readServiceHeader,
  type ServiceEvent,
  type ServiceName,
  serviceNames,
  services,
} from "../wire/service.ts";
import { mayAccountConnect, mayConnect } from "./access.ts";
import { ActiveConfiguration } from "./active-configuration.ts";
import type { CorosyncEffect, CorosyncEvent, CorosyncOptions } from "./api.ts";
import type { Cfg, CfgEffect, CfgEvent } from "./cfg.ts";
import { ProcessClients } from "./clients.ts";
import { CmapService } from "./cmap/service.ts";
import type { CorosyncConfig } from "./conf/config.ts";
import { ConfigVersionCheck } from "./config-version.ts";
import { Cpg, type CpgCoreEvent } from "./cpg/cpg.ts";
import {
  downListLine,
  peerLines,
  scheduleMissLine,
  startLines,
  syncMemberLines,
} from "./log-lines.ts";
import { Outbox } from "./outbox.ts";
import { cfgOf, ringOf, statisticsOf, supervisorOf, syncOf } from "./parts.ts";
import { Votequorum, type VotequorumInput } from "./quorum/votequorum.ts";
import { Reloading } from "./reloading.ts";
import { LEAVE_TIMER, RingExit } from "./ring-exit.ts";
import { RING_WATCH_TIMER, RingWatch } from "./ring-watch.ts";
import { bootKeys, type KeyChange, MemberKeys, ownBoot, voteKeys } from "./runtime-keys.ts";
import { timersOf, votesOf } from "./settings.ts";
import type { ProcessStatistics } from "./statistics.ts";
import type { Supervisor, SupervisorEvent } from "./supervisor.ts";
import type { SyncCore, SyncEffect } from "./sync.ts";
import type { ConfigurationEffect, RingId, TotemEffect, TotemEvent } from "./totem/api.ts";
import type { TotemRing } from "./totem/ring.ts";
import { VoteServices } from "./vote-services.ts";

/** Handles an event from the ring, from sync or from a client of the service. Its effects are carried out immediately. */
type Service = (event: ServiceEvent | FrontDoorEvent) => void;

const RING_TIMER = "totem.";
const VOTES_TIMER = "votes.";
/** An administrator sets this to 1 if the missing nodes will not return. */
const CANCEL_WAIT_KEY = "quorum.cancel_wait_for_all";
const EXIT_KILLED = 1;

export class Corosync implements Core<CorosyncEvent, CorosyncEffect> {
  private readonly configuration: ActiveConfiguration;
  private readonly ring: TotemRing;
  private readonly sync: SyncCore;
  private readonly votes: Votequorum;
  private readonly voteServices: VoteServices;
  private readonly cpg: Cpg;
  private readonly cmap: CmapService;
  private readonly statistics: ProcessStatistics;
  private readonly cfg: Cfg;
  private readonly versions: ConfigVersionCheck;
  private readonly supervisor: Supervisor;
  private readonly startsManager: boolean;
  private readonly ringWatch = new RingWatch();
  /** One handler for each row of the table in lib/wire/service.ts. */
  private readonly services: Readonly<Record<ServiceName, Service>> = {
    cmap: (event) => this.onCmap(event),
    cfg: (event) => this.onCfg(event),
    cpg: (event) => this.onCpg(event),
    votequorum: (event) => this.onVotes(event),
    quorum: (event) => this.out.push(...this.voteServices.quorumStep(event)),
  };
  private readonly clients = new ProcessClients();
  private readonly memberKeys: MemberKeys;
  private now: Millis = 0;
  private out: CorosyncEffect[] = [];
  private ringEvents: TotemEvent[] = [];
  private readonly outbox: Outbox;
  private serving = false;
  private readonly exit: RingExit;
  private readonly reloading: Reloading;
  private changes: { joined: readonly number[]; left: readonly number[] } = {
    joined: [],
    left: [],
  };

  constructor(options: CorosyncOptions) {
    this.configuration = new ActiveConfiguration(options);
    const { config, nodeId } = options;
    this.ring = ringOf(options, () => this.votes);
    this.sync = syncOf(() => this.votes.device.isAwaited);
    this.votes = new Votequorum(votesOf(options));
    this.voteServices = new VoteServices(this.votes, () => this.sync.running);
    this.cpg = new Cpg(nodeId);
    this.outbox = new Outbox((bytes) => this.ring.queueRoom(bytes));
    this.statistics = statisticsOf(options, this.ring, this.clients, this.outbox, this.ringWatch);
    this.cmap = new CmapService({
      all: () => this.statistics.all(this.now),
      clear: (what) => this.statistics.clear(what),
    });
    this.cfg = cfgOf(this.configuration, this.ring);
    this.memberKeys = new MemberKeys(options.addressOf);
    this.versions = new ConfigVersionCheck(
      nodeId,
      config.totem.config_version,
      config.changeVersions,
    );
    this.supervisor = supervisorOf(options, this.cmap);
    this.startsManager = config.pacemaker?.version === 0;
    const emit = (...effects: readonly CorosyncEffect[]): number => this.out.push(...effects);
    this.exit = new RingExit({
      ring: this.ring,
      votes: this.votes,
      emit,
      downscale: () => this.onVotes({ kind: "announce-leave" }),
      leaveRing: () => this.drainRing({ kind: "leave" }),
    });
    this.reloading = new Reloading({
      configuration: this.configuration,
      cmap: this.cmap,
      emit,
      spread: (next) => this.useConfiguration(next),
      answer: (succeeded) => {
        for (const effect of this.cfg.reloaded(succeeded)) this.onCfgEffect(effect);
      },
    });
    for (const [key, value] of this.configuration.keys) this.cmap.put(key, value);
  }

  private get options(): CorosyncOptions {
    return this.configuration.options;
  }

  /** The token timeout in effect. */
  get tokenMs(): Millis {
    return this.ring.timers.tokenMs;
  }

  /** True once the first synchronisation is complete and clients may connect. */
  get ready(): boolean {
    return this.serving;
  }

  /** Returns whether a process with this user and group id may connect. */
  mayConnect(uid: number, gid: number): boolean {
    return mayConnect(this.cmap.map, uid, gid);
  }

  /** Returns whether this user may connect, by its name or any of its groups. */
  mayAccountConnect(account: Account): boolean {
    return mayAccountConnect(this.cmap.map, account);
  }

  step(now: Millis, event: CorosyncEvent): readonly CorosyncEffect[] {
    this.now = now;
    this.out = [];
    this.onEvent(event);
    this.drainRing();
    this.drainOutbox();
    this.exit.leaveIfReady();
    this.updateFlow();
    this.watchRing();
    this.statistics.noteToken(now);
    this.out.push(...this.cmap.statisticsEvents(now));
    this.clients.countSent(this.out);
    return this.out;
  }

  private onEvent(event: CorosyncEvent): void {
    switch (event.kind) {
      case "start":
        this.out.push(...startLines(this.options));
        this.ringEvents.push({ kind: "start" });
        this.onVotes({ kind: "start" });
        break;
      case "interface":
        this.onInterface(event);
        break;
      case "datagram":
      case "ping-lost":
      case "ping-answered":
        this.ringEvents.push(event);
        break;
      case "client-connected":
      case "client-request":
      case "client-gone":
        this.onFrontDoor(event);
        break;
      case "terminate":
        this.onTerminate(event.reason);
        break;
      case "process-started":
      case "process-exited":
        this.onSupervisor(event);
        break;
      case "configuration-read":
        this.reloading.onRead(event);
        break;
      case "key-prepared":
        this.onCfg(event);
        break;
      case "not-scheduled":
        this.out.push(scheduleMissLine(event, this.tokenMs));
        this.statistics.scheduleMiss(event);
        break;
      case "timer":
        this.onTimer(event.name);
        break;
    }
  }

  /** Ignores an interface that comes up if the ring has healed in the meantime: there is no reason to form it again. */
  private onInterface(event: Extract<CorosyncEvent, { kind: "interface" }>): void {
    if (event.up && this.ring.members.length > 1) return;
    this.ringEvents.push(event);
  }

  /** Watches for a ring that does not form. None is expected before the first interface is up or after this node has left. */
  private watchRing(): void {
    const hasRing = this.ring.isHeldTogether || !this.ring.isActive;
    this.out.push(...this.ringWatch.update(this.now, hasRing, this.ring));
  }

  private onRingWatchTimer(): void {
    const isUrgent = this.cmap.map.get(UNFENCED_KEY) !== undefined;
    this.out.push(...this.ringWatch.onTimeout(this.now, this.ring, isUrgent));
    if (!this.ringWatch.isWithoutRing) return;
    this.onVotes({ kind: "no-ring", ringId: this.cpg.activatedRingId });
    this.ringEvents.push({ kind: "quorum-given-up" });
  }

  private onTimer(name: string): void {
    if (name.startsWith(RING_TIMER)) {
      this.ringEvents.push({ kind: "timer", name: name.slice(RING_TIMER.length) });
    } else if (name.startsWith(VOTES_TIMER)) {
      this.onVotes({ kind: "timer", name: name.slice(VOTES_TIMER.length) });
    } else if (name === LEAVE_TIMER) this.exit.leave();
    else if (name === RING_WATCH_TIMER) this.onRingWatchTimer();
    else {
      this.onSupervisor({ kind: "timer", name });
      this.onCfg({ kind: "timer", name });
    }
  }

  // --- the ring -----------------------------------------------------------------------------------------------------

  private drainRing(last?: TotemEvent): void {
    if (last !== undefined) this.ringEvents.push(last);
    for (
      let event = this.ringEvents.shift();
      event !== undefined;
      event = this.ringEvents.shift()
    ) {
      for (const effect of this.ring.step(this.now, event)) this.onRingEffect(effect);
    }
  }

  private onRingEffect(effect: TotemEffect): void {
    switch (effect.kind) {
      // Written out because several come with each token, and copying an effect costs more than handling it.
      case "set-timer": {
        const { kind, name, delayMs } = effect;
        this.out.push({ kind, name: RING_TIMER + name, delayMs });
        break;
      }
      case "cancel-timer":
        this.out.push({ kind: effect.kind, name: RING_TIMER + effect.name });
        break;
      case "configuration":
        this.onConfiguration(effect);
        break;
      case "deliver":
        if (effect.group === "sync") this.onSync(this.sync.step(this.now, effect));
        else this.onServiceMessage(effect.from, effect.body);
        break;
      default:
        this.out.push(effect);
    }
  }

  private onConfiguration(change: ConfigurationEffect): void {
    const { config } = this.options;
    if (config.form === "legacy" && config.pacemaker !== undefined) {
      this.out.push(...peerLines(change, this.options));
    }
    if (change.type === "transitional") this.changes = { joined: [], left: change.left };
    else {
      this.changes = { ...this.changes, joined: change.joined };
      this.putAll(this.memberKeys.changed(change.members, change.joined, this.changes.left));
      this.out.push(...this.voteServices.membersChanged({ ...change, ...this.changes }));
    }
    this.onSync(this.sync.step(this.now, change));
    if (change.type === "regular" && config.form === "nodelist") {
      this.out.push(...syncMemberLines(change.members, change.joined, this.changes.left));
    }
  }

  private onServiceMessage(from: number, body: Uint8Array): void {
    const header = readServiceHeader(body);
    if (header === undefined) return;
    this.statistics.serviceReceived(header.service, header.fn);
    try {
      this.notifyService(header.service, { kind: "deliver", from, body });
    } catch (error) {
      const text = internalErrorText(`applying a message from node ${from}`, error);
      this.out.push({ kind: "log", level: "crit", subsystem: "MAIN", text });
    }
  }

  private notifyService(id: number, event: ServiceEvent): void {
    const name = serviceNames.find((one) => services[one].id === id);
    if (name !== undefined) this.services[name](event);
  }

  // --- sync ---------------------------------------------------------------------------------------------------------

  private onSync(effects: readonly SyncEffect[]): void {
    for (const effect of effects) {
      switch (effect.kind) {
        case "service-init":
          this.notifyService(effect.service, effect);
          break;
        case "service-process":
        case "service-activate":
        case "service-abort":
          this.notifyService(effect.service, { kind: effect.kind });
          break;
        case "multicast":
          this.ringEvents.push(effect);
          break;
        case "sync-complete":
          this.onSyncComplete(effect.ringId);
          break;
        case "log":
          this.out.push(effect);
          break;
      }
    }
  }

  private onSyncComplete(ringId: RingId): void {
    this.ringEvents.push({ kind: "sync-complete", ringId });
    if (this.serving) return;
    this.serving = true;
    if (this.startsManager) this.onSupervisor({ kind: "ready" });
  }

  // --- services -----------------------------------------------------------------------------------------------------

  /** Multicasts a service's message: at once if it belongs to a synchronisation, otherwise after all that are waiting. */
  private multicast(body: Uint8Array, isUrgent: boolean): void {
    if (isUrgent) this.multicastNow(body);
    else this.outbox.push(body);
  }

  private multicastNow(body: Uint8Array): void {
    this.statistics.serviceSent(body);
    this.ringEvents.push({ kind: "multicast", group: "a", body });
  }

  private drainOutbox(): void {
    if (!this.serving || this.sync.running || this.exit.hasLeft) return;
    for (let body = this.outbox.next(); body !== undefined; body = this.outbox.next()) {
      this.multicastNow(body);
      this.drainRing();
    }
  }

  private updateFlow(): void {
    const level = this.outbox.flowLevelChange(this.sync.running);
    if (level !== undefined) this.out.push({ kind: "flow-control", service: "cpg", level });
  }

  private onCmap(event: ServiceEvent | FrontDoorEvent): void {
    switch (event.kind) {
      case "client-connected":
        break;
      case "client-request":
        this.putAll(this.statistics.serviceKeys() ?? []);
        this.out.push(...this.cmap.request(event.client, event.message));
        this.cancelWaitForAll();
        this.reloading.applyDebugKey();
        break;
      case "client-gone":
        this.cmap.dropClient(event.client);
        break;
      default: {
        if (event.kind === "deliver") this.putAll(bootKeys(event.from, event.body));
        const boot = ownBoot(this.options, this.now);
        for (const effect of this.versions.step(event, this.ring.members, boot)) {
          if (effect.kind === "multicast") this.multicastNow(effect.body);
          else this.out.push(effect);
        }
      }
    }
  }

  private onVotes(event: VotequorumInput | FrontDoorEvent): void {
    for (const effect of this.voteServices.step(this.now, event)) {
      switch (effect.kind) {
        case "multicast":
          this.multicast(effect.body, effect.isUrgent);
          break;
        case "device-decided":
          this.onSync(this.sync.step(this.now, { kind: "release" }));
          break;
        case "set-keys":
          this.putAll(effect.changes);
          break;
        case "set-timer":
        case "cancel-timer":
          this.out.push({ ...effect, name: `${VOTES_TIMER}${effect.name}` });
          break;
        default:
          this.out.push(effect);
      }
    }
  }

  private onCpg(event: CpgCoreEvent): void {
    for (const effect of this.cpg.step(this.now, event)) {
      if (effect.kind !== "multicast") this.out.push(effect);
      else this.multicast(effect.body, event.kind === "service-process");
    }
    if (event.kind !== "service-init" || this.options.config.form !== "legacy") return;
    const { joined, left } = this.changes;
    const old = event.members.length - joined.length + left.length;
    this.out.push(downListLine(this.options.address, old, left.length));
  }

  private onCfg(event: CfgEvent): void {
    for (const effect of this.cfg.step(this.now, event)) this.onCfgEffect(effect);
  }

  private onCfgEffect(effect: CfgEffect): void {
    switch (effect.kind) {
      case "multicast":
        this.outbox.push(effect.body);
        break;
      case "terminate":
        this.onTerminate(effect.reason);
        break;
      case "killed":
        this.out.push({ kind: "exit", code: EXIT_KILLED });
        break;
      case "reload":
        this.reloading.begin();
        break;
      default:
        this.out.push(effect);
    }
  }

  private putAll(changes: readonly KeyChange[]): void {
    for (const [key, value] of changes) this.out.push(...this.cmap.put(key, value));
  }

  // --- clients ------------------------------------------------------------------------------------------------------

  private onFrontDoor(event: FrontDoorEvent): void {
    const found = this.clients.sender(event);
    if (found !== undefined) {
      this.services[found.service](event);
    } else if (event.kind === "client-connected") {
      this.out.push({ kind: "drop-client", client: event.client });
    }
  }

  /** Handles `quorum.cancel_wait_for_all`, which acts as a button: it is reset once it has been read. */
  private cancelWaitForAll(): void {
    const item = this.cmap.map.get(CANCEL_WAIT_KEY);
    if (item === undefined || Number(item.value) !== 1) return;
    this.onVotes({ kind: "cancel-wait-for-all" });
    this.putAll([[CANCEL_WAIT_KEY, { type: "u8", value: 0 }]]);
  }

  // --- start, reload, end -------------------------------------------------------------------------------------------

  private onSupervisor(event: SupervisorEvent): void {
    for (const effect of this.supervisor.step(this.now, event)) {
      if (effect.kind === "stopped") this.exit.announce();
      else this.out.push(effect);
    }
  }

  private onTerminate(reason: string): void {
    if (this.exit.hasLeft) return;
    this.out.push({ kind: "log", level: "notice", subsystem: "MAIN", text: reason });
    this.onSupervisor({ kind: "stop" });
  }

  private useConfiguration(config: CorosyncConfig): void {
    this.versions.version = config.totem.config_version;
    this.ringEvents.push({ kind: "set-timers", timers: timersOf(config) });
    const settings = votesOf(this.options);
    if (settings.rule === "votequorum") this.onVotes({ kind: "configure", settings });
    this.putAll(voteKeys(this.votes));
  }
}
