/**
 * Statistics of this process, under the names that corosync's maps use: `stats.*` for the statistics map, which is
 * built on request, and `runtime.services.*` for the configuration map. Resetting a counter does not stop it: the value
 * shown is the increase since the reset.
 */
import type { Millis } from "../base/core.ts";
import { limits } from "../base/limits.ts";
import type { CmapValue } from "../wire/cmap.ts";
import { BAD_LINKS_KEY, type BadLinkRecord } from "../wire/ring-observations.ts";
import { services } from "../wire/service.ts";
import type { ProcessClients } from "./clients.ts";
import type { KeyChange } from "./runtime-keys.ts";

const u8 = (value: number): CmapValue => ({ type: "u8", value });
const u32 = (value: number): CmapValue => ({ type: "u32", value: value >>> 0 });
const u64 = (value: number): CmapValue => ({ type: "u64", value: BigInt(Math.trunc(value)) });

/** Size of the counter tables; no service has more functions. */
const FUNCTIONS_MAX = 16;
const SERVICES_MAX = 8;

/** Weight of a new interval in the moving average of the time between two tokens. */
const TOKEN_WEIGHT = 1 / 16;

/** A period in which the process was not scheduled. */
export interface ScheduleMiss {
  readonly delayMs: Millis;
  /** Milliseconds since 1970. */
  readonly atEpochMs: number;
}

/** Counters that other parts keep. */
export interface StatisticsSources {
  readonly clients: ProcessClients;
  /** Returns the ring's counters, by name below `stats.srp.`. */
  readonly ring: () => Readonly<Record<string, number>>;
  readonly badLinks: (now: Millis) => readonly BadLinkRecord[];
  /** Returns how many messages the ring would take now. */
  readonly queueRoom: () => number;
  /** Returns how many messages are waiting for room in the ring. */
  readonly waiting: () => number;
  /** Returns whether no ring has formed for too long. */
  readonly withoutRing: () => boolean;
  /** Returns the transport's counters, by name below `stats.`; empty if it counts nothing. */
  readonly transport: () => ReadonlyMap<string, CmapValue>;
}

export class ProcessStatistics {
  private readonly sources: StatisticsSources;
  /** By service and function. */
  private readonly received = new Float64Array(SERVICES_MAX * FUNCTIONS_MAX);
  private readonly sent = new Float64Array(SERVICES_MAX * FUNCTIONS_MAX);
  private servicesChanged = true;
  private misses: readonly ScheduleMiss[] = [];
  private tokens = 0;
  private tokenAt: Millis = 0;
  private tokenMeanMs = 0;
  /** Values at the last reset, by key; they are subtracted from the current ones. */
  private readonly offsets = new Map<string, bigint>();

  constructor(sources: StatisticsSources) {
    this.sources = sources;
  }

  /** Counts a service's message received from the ring. */
  serviceReceived(service: number, fn: number): void {
    if (service >= SERVICES_MAX || fn >= FUNCTIONS_MAX) return;
    this.received[service * FUNCTIONS_MAX + fn]!++;
    this.servicesChanged = true;
  }

  /** Counts a service's message sent to the ring; `body` includes the header. */
  serviceSent(body: Uint8Array): void {
    const service = body[2] ?? SERVICES_MAX;
    const fn = body[0] ?? FUNCTIONS_MAX;
    if (service >= SERVICES_MAX || fn >= FUNCTIONS_MAX) return;
    this.sent[service * FUNCTIONS_MAX + fn]!++;
    this.servicesChanged = true;
  }

  scheduleMiss(miss: ScheduleMiss): void {
    this.misses = [miss, ...this.misses].slice(0, limits.scheduleMisses);
  }

  /** Updates the token interval if a token has arrived since the last call. */
  noteToken(now: Millis): void {
    const tokens = this.sources.ring()["orf_token_rx"] ?? 0;
    if (tokens === this.tokens) return;
    const intervalMs = this.tokens === 0 ? 0 : now - this.tokenAt;
    this.tokens = tokens;
    this.tokenAt = now;
    this.tokenMeanMs += (intervalMs - this.tokenMeanMs) * TOKEN_WEIGHT;
  }

  /** Returns the keys of the configuration map that count messages; undefined if nothing has changed since the last call. */
  serviceKeys(): readonly KeyChange[] | undefined {
    if (!this.servicesChanged) return undefined;
    this.servicesChanged = false;
    const keys: KeyChange[] = [];
    for (const [service, { id, functions }] of Object.entries(services)) {
      const first = id * FUNCTIONS_MAX;
      for (let fn = 0; fn < functions; fn++) {
        const path = `runtime.services.${service}.${fn}`;
        keys.push([`${path}.rx`, u64(this.received[first + fn] ?? 0)]);
        keys.push([`${path}.tx`, u64(this.sent[first + fn] ?? 0)]);
      }
    }
    return keys;
  }

  /** Resets counters: knet, ipc, totem, schedmiss or all. */
  clear(what: string): void {
    const prefixes = { knet: "stats.knet.", totem: "stats.srp.", ipc: "stats.ipcs." };
    if (what === "schedmiss" || what === "all") this.misses = [];
    for (const [name, prefix] of Object.entries(prefixes)) {
      if (what !== name && what !== "all") continue;
      for (const key of this.offsets.keys()) if (key.startsWith(prefix)) this.offsets.delete(key);
      for (const [key, value] of this.raw(0)) {
        if (key.startsWith(prefix) && COUNTER.test(key)) this.offsets.set(key, numberOf(value));
      }
    }
  }

  /** Returns the whole statistics map. */
  all(now: Millis): ReadonlyMap<string, CmapValue> {
    const found = this.raw(now);
    for (const [key, before] of this.offsets) {
      const value = found.get(key);
      const since = value === undefined ? -1n : numberOf(value) - before;
      // A counter that has disappeared or restarted no longer needs an offset.
      if (since < 0n) this.offsets.delete(key);
      else found.set(key, value?.type === "u32" ? u32(Number(since)) : u64(Number(since)));
    }
    return found;
  }

  private raw(now: Millis): Map<string, CmapValue> {
    const found = new Map<string, CmapValue>();
    this.addRing(found, now);
    this.addClients(found);
    for (const [name, value] of this.sources.transport()) found.set(`stats.${name}`, value);
    for (const [number, { delayMs, atEpochMs }] of this.misses.entries()) {
      found.set(`stats.schedmiss.${number}.delay`, { type: "float", value: delayMs });
      found.set(`stats.schedmiss.${number}.timestamp`, u64(atEpochMs));
    }
    return found;
  }

  private addRing(found: Map<string, CmapValue>, now: Millis): void {
    const ring = this.sources.ring();
    for (const [name, value] of Object.entries(ring)) found.set(`stats.srp.${name}`, u64(value));
    found.set("stats.srp.continuous_gather", u32(ring["continuous_gather"] ?? 0));
    found.set("stats.srp.continuous_sendmsg_failures", u32(0));
    found.set("stats.srp.firewall_enabled_or_nic_failure", u8(this.sources.withoutRing() ? 1 : 0));
    found.set("stats.srp.mtt_rx_token", u32(Math.round(this.tokenMeanMs)));
    found.set("stats.srp.avg_token_workload", u32(0));
    found.set("stats.srp.avg_backlog_calc", u32(this.sources.waiting()));
    const since = this.tokens === 0 ? 0 : Math.max(0, now - this.tokenAt);
    found.set("stats.srp.time_since_token_last_received", u64(since));
    found.set("stats.pg.msg_queue_avail", u32(this.sources.queueRoom()));
    found.set("stats.pg.msg_reserved", u32(this.sources.waiting()));
    const badLinks = this.sources.badLinks(now);
    if (badLinks.length > 0)
      found.set(`stats.${BAD_LINKS_KEY}`, { type: "string", value: JSON.stringify(badLinks) });
  }

  private addClients(found: Map<string, CmapValue>): void {
    const { clients } = this.sources;
    found.set("stats.ipcs.global.active", u64(clients.all.size));
    found.set("stats.ipcs.global.closed", u64(clients.closed));
    for (const [client, counters] of clients.all) {
      const { service, pid, processName, requests, responses, dispatched } = counters;
      const { id } = services[service];
      // The original shows the connection's memory address here; any number that is not reused will do.
      const path = `stats.ipcs.service${id}.${pid}.0x${client.toString(16)}`;
      found.set(`${path}.procname`, { type: "string", value: processName });
      found.set(`${path}.requests`, u64(requests));
      found.set(`${path}.responses`, u64(responses));
      found.set(`${path}.dispatched`, u64(dispatched));
      found.set(`${path}.queueing`, { type: "i32", value: 0 });
      for (const name of ["queued", "sent", "flow_control"]) found.set(`${path}.${name}`, u32(0));
      for (const name of UNUSED_CLIENT_COUNTERS) found.set(`${path}.${name}`, u64(0));
    }
  }
}

/** Counters of the original's IPC for events that cannot occur in ours, where clients queue instead. */
const UNUSED_CLIENT_COUNTERS = [
  "flow_control_count",
  "invalid_request",
  "overload",
  "recv_retries",
  "send_retries",
];

/** Keys that are counters; all others show a state and cannot be reset. */
const COUNTER =
  /^stats\.(srp\.(?!mtt_|avg_|time_|firewall|continuous)|ipcs\.global\.closed$|ipcs\.service.*\.(requests|responses|dispatched)$|knet\..*\.(rx|tx|up|down)_)/;

function numberOf(value: CmapValue): bigint {
  return value.type === "string" || value.type === "binary"
    ? 0n
    : BigInt(Math.trunc(Number(value.value)));
}
