/** The script of the report, as JavaScript. build.ts runs this module and puts the finished text in its place. */
import { join } from "node:path";

const { outputs } = await Bun.build({
  entrypoints: [join(import.meta.dir, "../page/browser/replay.ts")],
  target: "browser",
  format: "iife",
  minify: true,
});

export const replayScript: string = await outputs[0]!.text();
