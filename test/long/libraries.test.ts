/** Plays every script for corosync's client libraries on both daemons (test/libraries/README.md). UPDATE=1 records what Debian's prints. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { play } from "../libraries/player.ts";
import { useProbe, whyNoProbe } from "../libraries/probe.ts";
import { expectedOfOurs, readScript, record, SCRIPTS, transcript } from "../libraries/script.ts";

const skip = whyNoProbe();
if (skip !== undefined) console.log(`comparison of corosync's libraries skipped: ${skip}`);

setDefaultTimeout(180_000);

describe.skipIf(skip !== undefined)("corosync's libraries on both daemons", () => {
  const probe = useProbe();

  test.each([...SCRIPTS])("%s", async (name) => {
    const script = readScript(name);
    const [original, ours] = await Promise.all([
      play(script, "original", probe()),
      play(script, "ours", probe()),
    ]);
    if (process.env["UPDATE"] === "1") record(name, original);
    const steps = readScript(name);
    const recorded = steps.map((step) => step.original);
    expect(transcript(steps, original)).toBe(transcript(steps, recorded));
    expect(transcript(steps, ours)).toBe(transcript(steps, expectedOfOurs(steps)));
  });
});
