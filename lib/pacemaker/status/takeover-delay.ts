/** How long the cluster waits before it takes over without fencing. The manager, forecasts and findings all ask here. */
import {
  ADDRESSES_AT_ONCE,
  type CutOffTimers,
  furtherStopsMs,
  otherSideMs,
} from "../../base/address-times.ts";
import type { Millis } from "../../base/core.ts";
import type { Instant } from "../../base/time/instant.ts";
import { parseIntervalMs } from "../../base/time/interval.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { writtenOption } from "../cib/option-defaults.ts";
import { ADDRESSES_AGENT } from "../cib/service-agents.ts";
import { longestChain } from "./dependencies.ts";
import { optionsIn } from "./option-values.ts";
import type { ClusterOptions } from "./options.ts";
import { runsAgent } from "./services.ts";
import type { ResourceState } from "./state.ts";
import { mayHaveStateless } from "./stateless.ts";
import { configurationReader } from "./status.ts";
import { leavesOf } from "./tree.ts";

/** In how many turns the addresses and routes of a node stop at worst; at least 1. */
export interface AddressTurns {
  /** Of all that are taken over without fencing, whatever orders them. */
  readonly all: number;
  /** Of stateless groups only. Scripts and delays that were set by hand count on this number. */
  readonly grouped: number;
}

const isAddress = ({ config }: ResourceState): boolean =>
  config.kind === "primitive" &&
  /^(IPaddr2?|ServiceIPaddr2|IPv6addr|IPsrcaddr|Route)$/.test(config.agent);

export function addressTurns(root: XmlElement, now: Instant): AddressTurns {
  const { fencingEnabled } = optionsIn(root, now).options;
  const isAnyUnfenced = !fencingEnabled || mayHaveStateless(root);
  const status = isAnyUnfenced ? configurationReader(root, now) : undefined;
  if (status === undefined) return { all: 1, grouped: 1 };
  const addresses = status.resources.flatMap(leavesOf).filter(isAddress);
  const stateless = addresses.filter((one) => one.stateless);
  const groups = Map.groupBy(stateless, (one) =>
    one.parent?.variant === "group" ? one.parent : one,
  );
  const together = stateless.filter((one) => runsAgent(one, ADDRESSES_AGENT)).length;
  const grouped = Math.max(
    1,
    Math.ceil(together / ADDRESSES_AT_ONCE),
    ...[...groups.values()].map(({ length }) => length),
  );
  const names = new Set((fencingEnabled ? stateless : addresses).map(({ name }) => name));
  return { all: Math.max(grouped, longestChain(status, names)), grouped };
}

/** Returns the wait for one address: the option, or its default. */
export function oneAddressDelayMs(options: ClusterOptions, timers: CutOffTimers): Millis {
  return (
    parseIntervalMs(writtenOption(options.texts, "takeover-delay") ?? "") ?? otherSideMs(timers)
  );
}

/** Returns the whole wait. `quorate failover` writes the default into the option, so that value is not one that was set by hand. */
export function takeoverDelayMs(
  options: ClusterOptions,
  timers: CutOffTimers,
  { all, grouped }: AddressTurns,
): Millis {
  const delayMs = oneAddressDelayMs(options, timers);
  return delayMs + furtherStopsMs(delayMs === otherSideMs(timers) ? all : grouped);
}
