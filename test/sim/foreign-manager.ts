/**
 * A node with an original Pacemaker in the ring of ours, as far as the ring shows it: its manager is a member of its own
 * groups, and sends messages there that only its own kind understands. Our managers must start nothing beside it
 * (lib/SAFETY.md "Safety rules" 11). This class is notified of each start and checks that.
 */
import type { Millis } from "../../lib/base/core.ts";
import type { Corosync } from "../../lib/corosync/corosync.ts";
import type { Cpg } from "../../lib/corosync/cpg/cpg.ts";
import type { SimNode } from "../../lib/simulator/sim-node.ts";
import type { World } from "../../lib/simulator/world.ts";
import { type CpgRequest, encodeCpgRequest } from "../../lib/wire/ipc/services-cpg.ts";
import { Violation } from "./audits/violation.ts";

const GROUPS = ["cib\0", "crmd\0"] as const;
const PID = 50;
const TURN_MS = 250;
const MESSAGE = new TextEncoder().encode("<hello from='another manager'/>\0");
/**
 * Corosync does not notify clients of other groups, so our managers check every five seconds. Actions that they have already
 * requested by then can still begin.
 */
const NOTICE_MS = 7000;

function isInRingOf(sim: SimNode): boolean {
  const corosync = sim.node.corosync as unknown as { readonly cpg: Cpg } | undefined;
  return corosync?.cpg.known.some(({ group }) => group === GROUPS[1]) === true;
}

export class ForeignManager {
  private readonly world: World;
  private readonly home: SimNode;
  /** The corosync to which it is connected, and its connections by group. */
  private corosync: Corosync | undefined;
  private readonly clients = new Map<string, number>();
  /** Since when each of our nodes could have known of it. */
  private readonly since = new Map<SimNode, Millis>();

  /** @param home its node, which must not be running yet */
  constructor(world: World, home: SimNode) {
    this.world = world;
    this.home = home;
    home.hasForeignManager = true;
  }

  /** Switches its node on. From then on it is present whenever its corosync is. */
  enter(): void {
    this.world.start(this.home);
    this.turn();
  }

  /** Switches its node off. When the node returns, it has one of our managers. */
  leave(): void {
    this.home.hasForeignManager = false;
    this.world.crash(this.home);
  }

  private turn(): void {
    if (!this.home.hasForeignManager) return;
    const { corosync } = this.home.node;
    if (corosync?.ready === true) {
      if (corosync !== this.corosync) this.connect();
      this.corosync = corosync;
      for (const group of GROUPS) {
        // These are refused while the ring synchronises, and if it has already joined the group.
        this.request(group, { op: "join", group, pid: PID, flags: 0 });
        this.request(group, { op: "multicast", data: MESSAGE });
      }
    }
    this.world.after(TURN_MS, () => this.turn());
  }

  private connect(): void {
    for (const group of GROUPS) {
      const client = this.home.node.toolClient();
      this.clients.set(group, client);
      const who = { service: "cpg", client, uid: 0, gid: 0, pid: PID };
      this.world.toCorosync(this.home, { kind: "client-connected", ...who });
    }
  }

  private request(group: string, request: CpgRequest): void {
    const client = this.clients.get(group)!;
    const message = encodeCpgRequest(request);
    this.world.toCorosync(this.home, { kind: "client-request", client, message });
  }

  /** To be called after every step of a node. Could its manager know? One that is stalled or missing has to check first. */
  stepped(sim: SimNode): void {
    const { node, disk } = sim;
    const isAwake = !node.isManagerHeld && !node.isCorosyncHeld && disk.slowMs === 0;
    if (node.manager === undefined || !isAwake || !isInRingOf(sim)) this.since.delete(sim);
    else if (!this.since.has(sim)) this.since.set(sim, this.world.now);
  }

  /** Checks the start of a resource on one of our nodes. */
  auditStart(nodeId: number, resource: string): void {
    const sim = this.world.nodes.find((n) => n.id === nodeId)!;
    const known = this.world.now - (this.since.get(sim) ?? this.world.now);
    if (known <= NOTICE_MS) return;
    throw new Violation(
      `${resource} starts on ${sim.name}, ${Math.round(known)} ms after another manager came into its ring`,
    );
  }
}
