/** The targets of the datagram fuzzer: the bare ring and the whole daemon, both directly and behind knet. */

import { limits } from "../../lib/base/limits.ts";
import type { CorosyncEffect, CorosyncEvent } from "../../lib/corosync/api.ts";
import { readConfig } from "../../lib/corosync/conf/config.ts";
import { Corosync } from "../../lib/corosync/corosync.ts";
import type { RingId, TotemEffect, TotemEvent } from "../../lib/corosync/totem/api.ts";
import { TotemRing } from "../../lib/corosync/totem/ring.ts";
import type { RingState } from "../../lib/corosync/totem/ring-state.ts";
import { totemTimers } from "../../lib/corosync/totem/timers.ts";
import { KnetTransport } from "../../lib/corosync/totem/transport/knet.ts";
import { audited } from "../sim/audits/internal-error.ts";

export const own = 7;

/** The node ids from which the fuzzer's messages come. */
export const peers = [1, 7, 8, 9, 4294967295];

/** A core under attack, and the ring inside it. */
export interface Target {
  readonly ring: RingState;
  step(now: number, event: TotemEvent): readonly (TotemEffect | CorosyncEffect)[];
  /** Returns the event that sends an application message of this size; undefined if this target sends none. */
  sending(bytes: number): TotemEvent | undefined;
  /** Returns the event that ends sync; undefined if the target does this itself. */
  synchronised(ringId: RingId): TotemEvent | undefined;
}

function insideOf(ring: TotemRing): RingState {
  return (ring as unknown as { readonly ring: RingState }).ring;
}

export function bareRing(): Target {
  const ring = new TotemRing({
    nodeId: own,
    timers: totemTimers({ legacy: true }),
    ringIdPath: "ringid_7",
    storedRingSeq: 0,
    logForm: "legacy",
    hasQuorum: (ids) => ids.length >= 2,
    keepsQuorum: (ids) => ids.length >= 2,
  });
  return {
    ring: insideOf(ring),
    step: (now, event) => audited(ring.step(now, event)),
    sending: (bytes) => ({ kind: "multicast", group: "a", body: new Uint8Array(bytes) }),
    synchronised: (ringId) => ({ kind: "sync-complete", ringId }),
  };
}

const configuration = `totem {
  version: 2
  interface {
    ringnumber: 0
    bindnetaddr: 10.0.0.0
    mcastaddr: 226.94.1.1
  }
}
logging {
  to_syslog: no
  to_logfile: no
}
`;

/** The whole daemon, in which the services receive what the ring delivers. */
export function daemon(): Target {
  const { config } = readConfig(configuration, "fuzz.conf");
  if (config === undefined) throw new Error("the fuzzer's configuration is refused");
  const core = new Corosync({
    config,
    nodeId: own,
    address: "10.0.0.7",
    hostName: "own",
    version: "fuzz",
    storedRingSeq: 0,
    storedExpectedVotes: undefined,
    addressOf: () => undefined,
  });
  const { ring } = core as unknown as { readonly ring: TotemRing };
  return {
    ring: insideOf(ring),
    step: (now, event) => audited(core.step(now, event as CorosyncEvent)),
    sending: () => undefined,
    synchronised: () => undefined,
  };
}

const knetPort = 5405;
const knetAddress = (nodeId: number) => ({ address: `10.0.0.${nodeId % 256}`, port: knetPort });

/** Our end of knet, for packets that come from the address of one of its peers. */
export class KnetGate {
  private readonly transport = new KnetTransport({
    nodeId: own,
    mode: "passive",
    room: (bytes) => bytes,
    links: [
      {
        link: 0,
        priority: 0,
        local: knetAddress(own),
        // Captured packets name the nodes 6, 7 and 8.
        peers: new Map([6, ...peers].map((nodeId) => [nodeId, knetAddress(nodeId)])),
        timers: { pingIntervalMs: 250, pingTimeoutMs: 500, pongCount: 2 },
      },
    ],
  });

  tick(now: number): void {
    this.transport.step(now, { kind: "timer", name: "knet" });
  }

  /** Returns the ring's datagrams from a packet. The packet itself names its sender. */
  receive(now: number, data: Uint8Array): readonly Uint8Array[] {
    const named = data.length < 4 ? 0 : ((data[2] ?? 0) << 8) | (data[3] ?? 0);
    const effects = this.transport.step(now, {
      kind: "packet",
      link: 0,
      from: knetAddress(named),
      data,
    });
    return effects.flatMap((effect) => (effect.kind === "datagram" ? [effect.data] : []));
  }
}

/** Checks that every collection with keys from the network has a limit. Throws if one is exceeded. */
export function checkBounds(ring: RingState): void {
  const sizes = {
    proc: ring.proc.length,
    failed: ring.failed.length,
    agreed: ring.agreed.size,
    goodbyes: ring.leftCleanly.size,
    assemblies: ring.assemblies.size,
  };
  for (const [what, size] of Object.entries(sizes)) {
    if (size > limits.ringMembers) throw new Error(`${size} entries in ${what}`);
  }
}
