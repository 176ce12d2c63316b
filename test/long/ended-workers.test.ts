/** What remains of the scheduler's threads. This measures its own process, so it has its own file. */
import { writeXml } from "../../lib/base/xml/write.ts";
import { openWorker } from "../../lib/runtime/worker.ts";
import { knownBug } from "../known-bugs/known-bug.ts";
import { cluster } from "../lib/pacemaker/scheduler/notation.ts";
import { NOW } from "../lib/pacemaker/scheduler/support.ts";

const WORKERS = 100;
const TASK = { cib: writeXml(cluster("nodes a b").root), now: NOW, options: {} };

async function bytesAfter(count: number): Promise<number> {
  const worker = openWorker("cmd/schedule-worker.ts");
  for (let ended = 0; ended < count; ended++) {
    await worker.run(TASK);
    worker.close();
  }
  // Threads end, and free pages are returned, in the background.
  await Bun.sleep(2000);
  Bun.gc(true);
  await Bun.sleep(2000);
  return process.memoryUsage.rss();
}

knownBug("Each abandoned calculation leaves memory behind", {
  async play() {
    const before = await bytesAfter(20);
    return { grows: ((await bytesAfter(WORKERS)) - before) / WORKERS > 30_000 };
  },
  today: { grows: true },
  right: { grows: false },
});
