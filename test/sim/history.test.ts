/** The lines of the history are compared with what really ran in simulated clusters, where a random fault comes every few seconds. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { presentCluster } from "../../lib/features/web/history/present.ts";
import { serviceTimes } from "../../lib/features/web/history/services.ts";
import type { HistoryEntry } from "../../lib/pacemaker/history/record.ts";
import { mergeEntries } from "../../lib/pacemaker/history/timeline.ts";
import { readStatus } from "../../lib/pacemaker/status/status.ts";
import { clusterView } from "../../lib/pacemaker/view/cluster-builder.ts";
import type { SimNode } from "../../lib/simulator/sim-node.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { Run } from "./run.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

/** Services are monitored every 10 s, so this is how long one can be dead before the cluster knows. */
const NOTICED_MS = 12_000;
/** Until a result has arrived. */
const DELAY_MS = 1500;

/** Runs a seed. Returns each stretch of time in which the history is wrong. */
function mistakes(seed: number, fencing: boolean): readonly string[] {
  const truth = new Map<string, { readonly at: number; readonly isUp: boolean }[]>();
  const recorded = new Map<string, HistoryEntry[]>();
  /** When the manager of each node was suspended, and so ran no monitor. */
  const held = new Map<string, number[]>();
  const run: Run = new Run(seed, {
    nodes: 3,
    minutes: 0.4,
    fencing,
    observer: {
      stepped() {
        const { agents, nodes, now } = run.world;
        for (const { name, node } of nodes) {
          if (!held.has(name)) held.set(name, []);
          if (node.isManagerHeld) held.get(name).push(now);
        }
        for (const [resource, running] of agents.running) {
          for (const { id, name } of nodes) {
            const key = `${resource} on ${name}`;
            const changes = truth.get(key) ?? [];
            truth.set(key, changes);
            const isUp = running.has(id);
            if ((changes.at(-1)?.isUp ?? false) !== isUp) changes.push({ at: now, isUp });
          }
        }
      },
      // Some hosts have wrong clocks, which is not what this test is about.
      recorded({ name }: SimNode, entry) {
        recorded.set(name, [...(recorded.get(name) ?? []), { ...entry, at: run.world.now }]);
      },
    },
  });
  run.run();
  const { now, nodes } = run.world;
  const [first] = nodes;
  const doc = run.world.view(first!)!.doc;
  const view = clusterView(readStatus(doc, Math.floor(run.world.epochMs(first!) / 1000)));
  const times = serviceTimes(mergeEntries([...recorded.values()]), presentCluster(view, now));
  return [...times].flatMap(([resource, lines]) =>
    [...lines].flatMap(([node, stretches]) => {
      const changes = truth.get(`${resource} on ${node}`);
      if (changes === undefined) return [];
      return stretches.flatMap(({ from, to, state }) => {
        // A failed service may run or not, and of a lost node nothing is known.
        if (state === "failed" || state === "lost") return [];
        const isShown = state !== "off";
        const limit = isShown ? NOTICED_MS : DELAY_MS;
        const cuts = [
          from,
          ...changes.map(({ at }) => at).filter((at) => at > from && at < to),
          to,
        ];
        return cuts.slice(1).flatMap((end, i) => {
          const begin = cuts[i]!;
          const isUp = changes.findLast(({ at }) => at <= begin)?.isUp ?? false;
          const resumed = held.get(node).findLast((at) => at > begin && at < end) ?? begin;
          const isWrong = isUp !== isShown && end - resumed > limit;
          return isWrong ? [`${resource} on ${node}: ${state} from ${begin} to ${end}`] : [];
        });
      });
    }),
  );
}

test.each([
  [3, false],
  [11, false],
  [4, true],
  [8, true],
  [9, true],
])("what the history shows is what really ran (seed %d, fencing %p)", (seed, fencing) => {
  expect(mistakes(seed, fencing)).toEqual([]);
});
