/** The worker that runs trials of a rehearsal, one series at a time. build.ts compiles it in. */

import type { SeriesTask } from "../lib/features/rehearse/command/run.ts";
import { runTrials, type Trial } from "../lib/features/rehearse/trial.ts";
import { serveTasks } from "../lib/runtime/worker.ts";

serveTasks<SeriesTask, readonly Trial[]>(({ cluster, series }) => runTrials(cluster, series));
