/** Debian's client libraries get from our corosync what they have got from Debian's (test/libraries/README.md). */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { DELIBERATE } from "../compare/deliberate.ts";
import { play } from "../libraries/player.ts";
import { exportedFunctions, LIBRARIES, useProbe, whyNoProbe } from "../libraries/probe.ts";
import { expectedOfOurs, readScript, SCRIPTS, transcript } from "../libraries/script.ts";

const skip = whyNoProbe();
if (skip !== undefined) console.log(`e2e of corosync's libraries skipped: ${skip}`);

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
});
