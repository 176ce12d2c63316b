/**
 * One ring with our corosync and Debian's, in network namespaces on a bridge. Ours is the representative in some cases
 * and a plain member in others, over udpu, udp, knet and encrypted knet. The original's quorumtool counts three votes; messages
 * of process groups arrive once, complete and in the same sequence, even with loss; nodes are killed and rejoin.
 *
 * The suite sends a few hundred messages, so that it takes at most 100 s on a busy machine with two cores. `INTEROP=full`
 * sets INTEROP=full: 10,002 messages of up to 64 KiB without loss, 1002 of up to 8 KiB at 5 %, 300 of up to 1 KiB at 20 %, and
 * every node is killed once. At 20 % over knet, the cases use a configuration for lossy networks, and a ring of three originals
 * is the control.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { join } from "node:path";
import type { RingSeq } from "../../lib/wire/ring-seq.ts";
import { encodeTotem } from "../../lib/wire/totem.ts";
import { whyNoPackages } from "../packages.ts";
import { until } from "./hosts.ts";
import { Hosts, type Kind, type Transport, whyNoRing } from "./ring-hosts.ts";

const bun = join(import.meta.dir, "../../node_modules/.bin/bun");

const skip = whyNoRing() ?? whyNoPackages(["nftables"]);
if (skip !== undefined) console.log(`skipped: ring interoperation: ${skip}`);

const isFull = process.env["INTEROP"] === "full";
setDefaultTimeout(isFull ? 600_000 : 60_000);

/** Messages per node, and the largest of them in bytes, for each percentage of loss. */
const loads: Readonly<Record<number, { readonly messages: number; readonly largest: number }>> =
  isFull
    ? {
        0: { messages: 3334, largest: 65_532 },
        5: { messages: 334, largest: 8188 },
        20: { messages: 100, largest: 1020 },
      }
    : {
        0: { messages: 75, largest: 65_532 },
        5: { messages: 40, largest: 8188 },
        20: { messages: 20, largest: 1020 },
      };

/** Lets every host send; returns what each of them received. */
async function exchange(
  ring: Hosts,
  messages: number,
  largest: number,
): Promise<readonly string[]> {
  const peer = join(import.meta.dir, "ring-peer.ts");
  const hosts = Array.from({ length: ring.count }, (_, index) => index + 1);
  return Promise.all(
    hosts.map(async (host) => {
      const words = [bun, peer, String(ring.count), String(messages), String(largest)];
      const child = Bun.spawn([...ring.command(host, ...words)], { stderr: "inherit" });
      const text = (await new Response(child.stdout).text()).trim();
      if ((await child.exited) !== 0) throw new Error(`the peer on ${host} failed\n${ring.logs()}`);
      return text;
    }),
  );
}

/** Sends a join message from node 2 that claims this ring number. */
async function forgeJoin(ring: Hosts, ringSeq: RingSeq): Promise<void> {
  const head = { kind: "join", nodeId: 2, target: 0, systemFrom: 2 } as const;
  const data = encodeTotem({ ...head, proc: [1, 2, 3], failed: [], ringSeq });
  const send =
    'const s = require("dgram").createSocket("udp4");' +
    `s.send(Buffer.from("${Buffer.from(data).toString("hex")}", "hex"), 5405, "10.77.0.1", () => s.close())`;
  const { exit, text } = await ring.run(2, bun, "-e", send);
  if (exit !== 0) throw new Error(`the forged join was not sent: ${text}`);
}

/** Returns the ring's id as quorumtool shows it. */
async function ringOf(ring: Hosts, host: number): Promise<string | undefined> {
  return /Ring ID: +(\S+)/.exec((await ring.run(host, "corosync-quorumtool", "-s")).text)?.[1];
}

interface Case {
  readonly transport: Transport;
  readonly kinds: readonly Kind[];
  readonly losses: readonly number[];
  /** Uses the configuration for a network with 20 % loss (ring-hosts.ts). */
  readonly lossy?: boolean;
}

const some = (percent: number) => (isFull ? [5, 20] : [percent]);

// The lowest node id is the ring's representative.
const cases: readonly Case[] = [
  { transport: "udpu", kinds: ["ours", "original", "original"], losses: some(5) },
  { transport: "udp", kinds: ["original", "ours", "ours"], losses: some(20) },
  { transport: "knet", kinds: ["original", "original", "ours"], losses: [5] },
  { transport: "secure", kinds: ["ours", "original", "ours"], losses: [5] },
  ...(isFull
    ? ([
        { transport: "udpu", kinds: ["original", "ours", "ours"], losses: [5, 20] },
        { transport: "udp", kinds: ["ours", "original", "original"], losses: [5, 20] },
        { transport: "knet", kinds: ["ours", "ours", "original"], losses: [5] },
        { transport: "secure", kinds: ["original", "original", "ours"], losses: [5] },
        ...(["knet", "secure"] as const).flatMap((transport) =>
          (
            [
              ["original", "original", "original"],
              ["ours", "ours", "original"],
              ["original", "original", "ours"],
            ] as const
          ).map((kinds) => ({ transport, kinds, losses: [20], lossy: true })),
        ),
      ] as const)
    : []),
];

// In lossy cases, only the exchange at 20 % is of interest. With their netmtu, the exchange without loss takes three originals
// 49 s.
if (isFull) {
  console.log("skipped in lossy cases: no loss, kills, a cut link; the other cases test them");
} else console.log("skipped: a cut link in the second case; `INTEROP=full` tests it");

for (const [row, { transport, kinds, losses, lossy = false }] of cases.entries()) {
  describe.skipIf(skip !== undefined)(
    `${kinds.join(", ")} over ${lossy ? "lossy " : ""}${transport}`,
    () => {
      let hosts: Hosts;
      const theirs = kinds.indexOf("original") + 1;
      // The control has no node of ours, so its last node stands in.
      const ours = kinds.includes("ours") ? kinds.indexOf("ours") + 1 : kinds.length;

      const expectSame = (results: readonly string[], messages: number) => {
        const first = JSON.parse(results[0] ?? "{}");
        const logs = hosts.logs();
        expect(first, logs).toMatchObject({
          received: messages * kinds.length,
          inOrder: true,
        });
        for (const result of results) expect(JSON.parse(result), logs).toEqual(first);
      };

      const expectExchange = async (percent: number) => {
        const { messages, largest } = loads[percent]!;
        expectSame(await exchange(hosts, messages, largest), messages);
      };

      beforeAll(async () => {
        hosts = new Hosts(kinds.length, transport, { lossy });
        for (const [index, kind] of kinds.entries()) hosts.start(index + 1, kind);
        await hosts.untilVotes(theirs, kinds.length);
      });

      test("both kinds count all votes", async () => {
        await hosts.untilVotes(ours, kinds.length);
        expect(hosts.votes(theirs)).toBe(kinds.length);
      });

      test.skipIf(lossy)("messages arrive once, complete and in the same sequence", async () => {
        await expectExchange(0);
      });

      for (const percent of losses) {
        test(`they also do so when ${percent} % of all datagrams are lost`, async () => {
          hosts.lose(percent);
          try {
            await expectExchange(percent);
          } finally {
            hosts.lose(0);
          }
          await hosts.untilVotes(theirs, kinds.length);
        });
      }

      const victims = isFull ? kinds.map((_, index) => index + 1) : [row % 2 === 0 ? ours : theirs];
      for (const victim of lossy ? [] : victims) {
        const kind = kinds[victim - 1]!;
        test(`node ${victim} (${kind}) can rejoin after it was killed`, async () => {
          const witness = kind === "ours" ? theirs : ours;
          await hosts.kill(victim);
          await hosts.untilVotes(witness, kinds.length - 1);
          hosts.start(victim, kind);
          await hosts.untilVotes(witness, kinds.length);
          await hosts.untilVotes(victim, kinds.length);
        });
      }

      // An original that is the representative adopts the ring number of any join it receives.
      const followsNumbers = transport === "udp" && kinds[0] === "original";
      if (followsNumbers)
        test("our nodes follow to any forged ring number, and continue when there is no higher one", async () => {
          for (const ringSeq of [2 ** 52, 2n ** 63n, 2n ** 64n - 8n]) {
            await forgeJoin(hosts, ringSeq);
            const raised = `1.${(BigInt(ringSeq) + 4n).toString(16)}`;
            await until(`ring ${raised}`, 20_000, async () =>
              (await ringOf(hosts, ours)) === raised ? raised : undefined,
            );
            await hosts.untilVotes(theirs, kinds.length);
          }
          await hosts.kill(3);
          await hosts.untilVotes(ours, kinds.length - 1);
          hosts.start(3, "ours");
          await hosts.untilVotes(theirs, kinds.length);
          await hosts.untilVotes(3, kinds.length);
        });

      test.skipIf(lossy || (!isFull && row === 1))(
        "a cut link splits the ring, and it merges when the link is back",
        async () => {
          hosts.cut(ours, true);
          await hosts.untilVotes(theirs, kinds.length - 1);
          hosts.cut(ours, false);
          await hosts.untilVotes(theirs, kinds.length);
          await hosts.untilVotes(ours, kinds.length);
        },
      );

      afterAll(async () => {
        await hosts?.close();
      });
    },
  );
}
