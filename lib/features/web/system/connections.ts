/**
 * Bounds the connections of those who have not logged in. Bun has no such limit, so they are
 * counted from time to time, and the limit of open files bounds what arrives in between. The
 * oldest connections of the client with the most give way, so that new ones always get in.
 */
import { monotonicMs } from "../../../runtime/clock.ts";
import { limitOpenFiles } from "../../../runtime/ffi/inheritance.ts";
import { descriptorPeers, hangUp, type Peer } from "../../../runtime/ffi/peers.ts";
import { networkOf } from "./slowdown.ts";

const MOST = 512;
const MOST_PER_CLIENT = 64;
/** A client may have more for so long: all pages behind a proxy can connect at the same moment. */
const PATIENCE_MS = 2000;
const MOST_BETWEEN_COUNTS = 256;
const MOST_FILES = 4096;
const COUNT_MS = { calm: 200, crowded: 10 } as const;
/** An answer stays in memory until it is read, so a large one counts as several connections. */
const BYTES_PER_CONNECTION = 128 * 1024;
const MOST_WEIGHT = 16;

interface Connection {
  readonly since: number;
  /** As how many it counts; 0 for that of a user. */
  readonly weight: number;
}

interface Client {
  weight: number;
  readonly connections: (Connection & { readonly fd: number })[];
}

const keyOf = ({ address, port }: Peer): string =>
  `${address.replace(/^::ffff:|%.*/g, "")} ${port}`;

export class Connections {
  private known = new Map<string, Connection>();

  constructor() {
    this.count();
  }

  /** Notes a request. @param use that it is a user's, or the bytes of its answer */
  note(peer: Peer | null, use: "user" | number): void {
    if (peer === null) return;
    const weight = use === "user" ? 0 : 1 + Math.floor(use / BYTES_PER_CONNECTION);
    this.known.set(keyOf(peer), { since: monotonicMs(), weight: Math.min(weight, MOST_WEIGHT) });
  }

  private count(): void {
    // Counting needs a descriptor itself.
    limitOpenFiles(MOST_FILES + 1);
    const descriptors = descriptorPeers();
    const before = this.known;
    const clients = new Map<string, Client>();
    this.known = new Map();
    for (const [fd, peer] of descriptors) {
      if (peer === undefined) continue;
      const connection = before.get(keyOf(peer)) ?? { since: monotonicMs(), weight: 1 };
      this.known.set(keyOf(peer), connection);
      if (connection.weight === 0) continue;
      const network = networkOf(peer.address.replace(/^::ffff:/, ""));
      const client = clients.get(network) ?? { weight: 0, connections: [] };
      clients.set(network, client);
      client.weight += connection.weight;
      client.connections.push({ ...connection, fd });
    }
    const ended = endSurplus([...clients.values()]);
    const room = descriptors.length - ended + MOST_BETWEEN_COUNTS;
    limitOpenFiles(Math.min(room, MOST_FILES));
    const isCrowded = ended > 0 || this.known.size - before.size > MOST_PER_CLIENT;
    setTimeout(() => this.count(), isCrowded ? COUNT_MS.crowded : COUNT_MS.calm);
  }
}

/** Ends the connections that are too many, and returns their number. */
function endSurplus(clients: readonly Client[]): number {
  let total = clients.reduce((sum, { weight }) => sum + weight, 0);
  let ended = 0;
  const sinceOf = ({ connections }: Client): number => connections[0]?.since ?? Infinity;
  const endOldest = (client: Client): void => {
    const { fd, weight } = client.connections.shift()!;
    hangUp(fd);
    client.weight -= weight;
    total -= weight;
    ended++;
  };
  const overdue = monotonicMs() - PATIENCE_MS;
  for (const client of clients) {
    client.connections.sort((a, b) => a.since - b.since);
    while (client.weight > MOST_PER_CLIENT && sinceOf(client) < overdue) endOldest(client);
  }
  const worse = (a: Client, b: Client): Client =>
    (a.weight - b.weight || sinceOf(b) - sinceOf(a)) >= 0 ? a : b;
  while (total > MOST) endOldest(clients.reduce(worse));
  return ended;
}
