/** `npm run test:hosts` runs single steps of a release on the tree as it is, and keeps no result. */
import { SCENE_LIMIT_MS } from "./suite/limits.ts";
import { releaseSteps } from "./suite/release-steps.ts";
import { commandLine, refuse, runOnce } from "./suite/routine-command.ts";
import { narrowed, wordsOf } from "./suite/step.ts";

const USAGE = `usage: npm run test:hosts -- WORD…
Runs the steps and scenes with one of the words in their name, such as "long: guide", pcs or RPM, after building what they need.
As root on Debian, it installs their packages. Variables take the place of options: see the top of each test file.`;

const { positionals: words } = commandLine(USAGE, {});
const steps = releaseSteps({ isFull: false }).filter(({ work }) => "files" in work);
if (words.length === 0) {
  console.log(`${USAGE}\n\n${wordsOf(steps)}`);
  process.exit(0);
}
const unknown = words.find((word) => narrowed(steps, [word]).length === 0);
if (unknown !== undefined)
  refuse(`${wordsOf(steps)}\n\nNo step or scene has "${unknown}" in its name.`, 64);
const limitMinutes = SCENE_LIMIT_MS / 60_000;
await runOnce(
  narrowed(steps, words).map((step) => ({ ...step, limitMinutes })),
  "hosts",
);
