/** Debian's client libraries get from our corosync what they have got from Debian's (test/libraries/README.md). */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { DELIBERATE } from "../compare/deliberate.ts";
import { play } from "../libraries/player.ts";
import { exportedFunctions, LIBRARIES, Probe, useProbe, whyNoProbe } from "../libraries/probe.ts";
import { expectedOfOurs, readScript, SCRIPTS, transcript } from "../libraries/script.ts";
import { until } from "./hosts.ts";
import { Hosts, ours } from "./ring-hosts.ts";

const skip = whyNoProbe();
if (skip !== undefined) console.log(`skipped: corosync's libraries: ${skip}`);

setDefaultTimeout(180_000);

/** The other scripts wait for timeouts or start many daemons, and are played by long/libraries.test.ts. */
const QUICK = ["tracking", "cpg", "zero-copy", "cmap", "cfg"];

test("each difference in the scripts is on the list of deliberate ones", () => {
  const names = SCRIPTS.flatMap(readScript).flatMap(({ difference }) => difference?.name ?? []);
  expect(names.filter((name) => !DELIBERATE.some(({ what }) => what.includes(name)))).toEqual([]);
});

describe.skipIf(skip !== undefined)("corosync's libraries", () => {
  const probe = useProbe();

  test("the scripts call every function that they export", () => {
    const words = new Set(SCRIPTS.flatMap(readScript).flatMap(({ command }) => command.split(" ")));
    const exported = LIBRARIES.flatMap(exportedFunctions);
    expect(exported).toContain("cpg_join");
    expect(exported.filter((name) => !words.has(name))).toEqual([]);
  });

  test.concurrent.each(QUICK)("%s", async (name) => {
    const steps = readScript(name);
    const printed = await play(steps, "ours", probe());
    expect(transcript(steps, printed)).toBe(transcript(steps, expectedOfOurs(steps)));
  });

  test("a preloaded library can ask for the program's name, whatever the arguments", () => {
    const env = { LD_PRELOAD: `${probe()}/large-pages.so` };
    const exits = [1, 2, 3, 4, 5, 6].map(
      (count) => Bun.spawnSync([ours, ...Array(count).fill("-v")], { env }).exitCode,
    );
    expect(exits).toEqual([0, 0, 0, 0, 0, 0]);
  });

  test("with pages of 64 kB, messages that cross the end of a ring stay whole", async () => {
    const preload = `LD_PRELOAD=${probe()}/large-pages.so`;
    const hosts = new Hosts(1, "udpu", { token: 3000, patient: false });
    hosts.start(1, "ours", preload);
    let client: Probe | undefined;
    try {
      await until("a ring", 30_000, async () => hosts.log(1).includes("ready") || undefined);
      client = new Probe(1, hosts.command(1, "env", preload, `${probe()}/probe`));
      await client.ask("cpg_model_initialize g 1 0");
      await client.ask("cpg_join g pages");
      for (const letter of "abcdefghijkl") {
        await client.ask(`cpg_mcast_joined g 2 ${letter}*300000`);
        await client.ask("round_trip");
        const sum = Buffer.alloc(300_000, letter).reduce((all, byte) => (all * 31 + byte) >>> 0, 0);
        expect((await client.ask("callbacks")).at(-1)).toEndWith(
          `<300000 bytes, sum ${sum.toString(16).padStart(8, "0")}>`,
        );
      }
    } finally {
      await client?.kill();
      await hosts.close();
    }
  });
});
