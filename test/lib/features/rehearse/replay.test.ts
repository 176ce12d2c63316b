/** A trial can be replayed: the same name tells the same story, with the state of everything at each moment. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { rehearsedCluster } from "../../../../lib/features/rehearse/cluster.ts";
import { rehearsedFaults } from "../../../../lib/features/rehearse/faults.ts";
import { roundOf, trialNamed } from "../../../../lib/features/rehearse/rehearsal.ts";
import { replay } from "../../../../lib/features/rehearse/replay.ts";
import { storyText } from "../../../../lib/features/rehearse/text.ts";
import { runTrials } from "../../../../lib/features/rehearse/trial.ts";
import { COMPUTING_LIMIT_MS } from "../../../suite/limits.ts";
import { cibOf, THREE_NODES, trialOf } from "./clusters.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const text = `${THREE_NODES}primitive web ocf:heartbeat:Dummy op monitor interval=5s\n`;
const cluster = rehearsedCluster(cibOf(text));
const power = rehearsedFaults[0]!;

test("a replay tells what happened, and shows the status at a moment", () => {
  const name = trialNamed("3:power:alpha", cluster)!;
  const options = { keepLogs: true, at: 3000 };
  const story = replay(cluster, power, name, options);
  const shown = storyText(story);
  for (const part of [
    "alpha loses power",
    "alpha was fenced (reboot)",
    "alpha joined the cluster",
  ]) {
    expect(shown).toContain(part);
  }
  expect(story.status).toContain("Full List of Resources:");
  expect(story.log.some((line) => line.includes("corosync"))).toBe(true);
  expect(story.frames.some(({ nodes }) => nodes[0] === "off")).toBe(true);
  // Neither the log nor the status changes what happens.
  expect(JSON.stringify(story.trial)).toBe(JSON.stringify(trialOf(cluster, "power", "alpha", 3)));
  expect(JSON.stringify(replay(cluster, power, name, options))).toBe(JSON.stringify(story));
});

test("trials that share a cluster are replayed exactly, whether they leave it as it was or not", () => {
  const services = ["a", "b", "c"].map((id) => `primitive ${id} ocf:heartbeat:Dummy\n`).join("");
  // With this threshold, a service that has died may not return before somebody cleans up.
  const limit = "rsc_defaults migration-threshold=1\n";
  const shared = rehearsedCluster(
    cibOf(THREE_NODES.replace(/^rsc_defaults.*$/m, "") + services + limit),
  );
  for (const fault of rehearsedFaults) {
    for (const series of roundOf(shared, [fault], { seed: 5, round: 0 })) {
      const trials = runTrials(shared, series);
      expect(trials.map(({ fault, target }) => ({ fault, target }))).toEqual([...series.trials]);
      const [, second = trials[0]!] = trials;
      const name = { fault: fault.name, seed: 5, target: second.target };
      expect(replay(shared, fault, name).trial).toEqual(second);
    }
  }
});

test("only trials of this cluster can be replayed", () => {
  expect(trialNamed("1:all", cluster)).toEqual({ seed: 1, fault: "all", target: "" });
  for (const wrong of ["1", "1:power", "1:power:delta", "x:power:alpha", "1:flood:alpha"]) {
    expect(trialNamed(wrong, cluster)).toBeUndefined();
  }
});
