/**
 * What `quorate failover 3s` promises, on lab hosts. By default, this is a sample; with
 * FAILOVER=full it makes all 63 cuts between three hosts, and keeps the cores busy for 30 minutes.
 * BUSY_LOOPS=0 leaves that load to others.
 */
import { describe, expect, test } from "bun:test";
import { availableParallelism } from "node:os";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { holder } from "../bench/address.ts";
import { type Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { isMissing } from "../missing.ts";
import { LAYOUTS, whole, withFailoverLab } from "./failover-hosts.ts";

const IS_FULL = process.env["FAILOVER"] === "full";
const BUSY_MS = IS_FULL ? 30 * 60_000 : 20_000;
const LOOPS = Number(process.env["BUSY_LOOPS"] ?? availableParallelism());
const PAUSES_PER_NODE = IS_FULL ? 8 : 2;
/** Longer than a takeover for which the first attempt at a ring fails. */
const CUT_MS = 6000;
const LIMIT_MS = 60 * 60_000;

/** Between the host with the address (0), another node (1), and the third node or the device (2). */
const DIRECTIONS = ["01", "10", "02", "20", "12", "21"];
const ALL = Array.from({ length: 63 }, (_, n) => DIRECTIONS.filter((_, at) => ((n + 1) >> at) & 1));
/** Most cuts leave the address where it is. These take it away, as a rule. */
const MOVING = ["01 10 02 20", "01 02", "10 20", "01 10 02", "01 10 20"].map((cut) =>
  cut.split(" "),
);
const CUTS = IS_FULL ? [...ALL, ...Array.from({ length: 9 }, () => MOVING).flat()] : MOVING;

const dropping = (match: string) =>
  `nft 'add table inet f; add chain inet f in { type filter hook input priority 0; }; add rule inet f in ${match} drop'`;
const MEND = "nft flush ruleset";

interface Change {
  readonly host: string;
  readonly isAdded: boolean;
  readonly at: number;
}

/** Returns a list that grows whenever the kernel of a node reports that the address comes or goes. */
function followAddress(lab: Lab, nodes: readonly string[]): Change[] {
  const changes: Change[] = [];
  for (const host of nodes) {
    void lab.follow(host, "TZ=UTC exec ip -ts -o monitor address", (line) => {
      if (!line.includes(` inet ${VIRTUAL_ADDRESS}/`)) return;
      const at = Date.parse(`${/^\[(.*?)\]/.exec(line)![1]}Z`);
      changes.push({ host, isAdded: !line.includes("Deleted"), at });
    });
  }
  return changes;
}

/** Returns for how long nobody had the address before each move; -1 if it was on two hosts. */
function gapsOf(first: string, changes: readonly Change[]): number[] {
  const holders = new Set([first]);
  let last: Change | undefined;
  return changes
    .toSorted((a, b) => a.at - b.at)
    .flatMap((change) => {
      const { host, isAdded, at } = change;
      if (!isAdded) {
        holders.delete(host);
        last = change;
        return [];
      }
      if (holders.add(host).size > 1) return -1;
      return last === undefined || last.host === host ? [] : at - last.at;
    });
}

/** Returns how often the nodes have logged this. */
async function logged(lab: Lab, nodes: readonly string[], text: string): Promise<number> {
  const line = `grep -c '${text}' /var/log/cluster/corosync.log || true`;
  const counts = await Promise.all(nodes.map((host) => lab.must(host, line)));
  return counts.reduce((sum, count) => sum + Number(count), 0);
}
const losses = (lab: Lab, nodes: readonly string[]) => logged(lab, nodes, "Members left");

/** Stops a node's daemons, and returns for how many milliseconds. @param isDeaf it also loses its packets */
async function pause(lab: Lab, host: string, ms: number, isDeaf: boolean): Promise<number> {
  const line = `pids=$(pgrep -f '^[^ ]*(quorate )?(corosync|pacemakerd)'); test -n "$pids" || exit
from=$EPOCHREALTIME; kill -STOP $pids; sleep ${ms / 1000} &
${isDeaf ? `${dropping("meta l4proto udp")}; sleep ${(ms - 150) / 1000}; ${MEND}` : ""}
wait; kill -CONT $pids; echo $from $EPOCHREALTIME`;
  const [from, to] = (await lab.must(host, line)).split(" ").map(Number);
  return Math.round(1000 * (to! - from!));
}

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`e2e skipped: ${skip}`);

describe.skipIf(skip !== undefined || isMissing("nft", "a failover in 3 s")).each([...LAYOUTS])(
  "$title",
  ({ title, nodes }) => {
    test(
      "splits never put the address on two hosts",
      () =>
        withFailoverLab(nodes, async (lab) => {
          const changes = followAddress(lab, nodes);
          const gaps: number[] = [];
          const doubled: string[] = [];
          for (const cut of CUTS) {
            const first = await holder(lab);
            const roles = [first, ...lab.hosts.filter((host) => host !== first)];
            changes.length = 0;
            await Promise.all(
              cut.map(([from, to]) => {
                const address = `172.25.12.${roles[Number(from)]!.slice("server".length)}`;
                return lab.must(roles[Number(to)]!, dropping(`ip saddr ${address}`));
              }),
            );
            await Bun.sleep(CUT_MS);
            await Promise.all(lab.hosts.map((host) => lab.must(host, MEND)));
            await whole(lab, nodes);
            const found = gapsOf(first, changes);
            gaps.push(...found);
            if (found.includes(-1)) doubled.push(`${first}, ${cut}: ${JSON.stringify(changes)}`);
          }
          console.log(
            `${title}: ${CUTS.length} cuts, ${gaps.length} moves, gaps in ms: ${gaps.toSorted((a, b) => a - b)}`,
          );
          expect(doubled).toEqual([]);
          expect(gaps.length).toBeGreaterThan(2);
        }),
      LIMIT_MS,
    );

    test(
      "pauses just below the stated one lose no node, whether it is the controller or not",
      () =>
        withFailoverLab(nodes, async (lab) => {
          const shown = await lab.must("server6", "quorate failover");
          const statedMs = 1000 * Number(/pauses for up to (\S+) s/.exec(shown)![1]);
          const changes = followAddress(lab, nodes);
          const survived: number[] = [];
          while (survived.length < PAUSES_PER_NODE * nodes.length) {
            const host = nodes[survived.length % nodes.length]!;
            const before = await losses(lab, nodes);
            changes.length = 0;
            const isDeaf = survived.length < (PAUSES_PER_NODE * nodes.length) / 2;
            const ms = await pause(lab, host, statedMs - 40, isDeaf);
            await Bun.sleep(2000);
            await whole(lab, nodes);
            // On a busy machine, a pause can last longer than it was meant to.
            if (ms > statedMs) continue;
            expect([host, ms, await losses(lab, nodes), changes]).toEqual([host, ms, before, []]);
            survived.push(ms);
          }
          console.log(`${title}: ${statedMs} ms are stated, and these were survived: ${survived}`);
          const before = await losses(lab, nodes);
          await pause(lab, "server7", 2 * statedMs, false);
          await whole(lab, nodes);
          expect(await losses(lab, nodes)).toBeGreaterThan(before);
        }),
      LIMIT_MS,
    );

    test(
      "busy cores lose no node",
      () =>
        withFailoverLab(nodes, async (lab) => {
          const changes = followAddress(lab, nodes);
          const before = await losses(lab, nodes);
          const loop = ["timeout", `${BUSY_MS / 1000}`, "sh", "-c", "while :; do :; done"];
          for (let at = 0; at < LOOPS; at++) Bun.spawn(loop);
          await Bun.sleep(BUSY_MS);
          const late = await logged(lab, nodes, "A processor failed");
          const unvoted = await logged(lab, nodes, "lost contact with quorum device");
          console.log(
            `${title}: ${late} token timeouts, ${unvoted} expired votes in ${BUSY_MS / 1000} s`,
          );
          expect([await losses(lab, nodes), changes]).toEqual([before, []]);
        }),
      LIMIT_MS,
    );
  },
);
