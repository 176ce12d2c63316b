/**
 * `npm run test:packages [WORD]`: builds the packages twice, has the distributions' checkers read them, and does with them what administrators
 * do, on lab hosts with a bare Debian and systemd. With a word, only the steps with this word in their title run.
 * `--part gate` runs only the installation and the upgrade of the .deb, and `--part rest` the others.
 */
import { parseArgs } from "node:util";
import { messageOf } from "../../lib/base/error.ts";
import { lazy } from "../../lib/base/lazy.ts";
import { whyNoNamespaces } from "../e2e/rights.ts";
import { requirePackages } from "../packages.ts";
import { buildPackages, compareBuilds, type Packages } from "./builds.ts";
import { lint } from "./lint.ts";
import { npmScenes } from "./npm.ts";
import { compareOriginals } from "./originals.ts";
import { refusal } from "./refusal.ts";
import { need } from "./run.ts";
import { gateScenes, scenes } from "./scenes.ts";

async function checkLint(packages: Packages): Promise<void> {
  const found = lint(packages);
  if (found.length > 0) throw new Error(found.join("\n"));
}

const steps: Readonly<Record<string, (packages: Packages) => Promise<void>>> = {
  "lintian, rpmlint and man have no objections": checkLint,
  "a second build has the same bytes": async (packages) => compareBuilds(packages),
  ...scenes,
  "refuse a processor without SSE 4.2, and leave the originals running": refusal,
};

const { values, positionals } = parseArgs({
  options: { built: { type: "boolean", default: false }, part: { type: "string" } },
  allowPositionals: true,
});
if (![undefined, "gate", "rest"].includes(values.part)) {
  console.error("--part takes gate or rest");
  process.exit(2);
}
const isInPart = (title: string) =>
  values.part === undefined || title in gateScenes === (values.part === "gate");
const denied = whyNoNamespaces();
if (denied !== undefined) {
  console.error(`This cannot run: ${denied}`);
  process.exit(2);
}
await requirePackages(["iproute2", "man-db", "rpm", "lintian", "rpmlint", "debootstrap"]);
if (!values.built) need([process.execPath, "build.ts"], `${import.meta.dir}/../..`);
const packages = lazy(() => buildPackages(values.built));
const chosen = [
  ...Object.entries(steps).map(([title, run]) => [title, () => run(packages())] as const),
  ["the record of the originals' packages is true", compareOriginals] as const,
  ...Object.entries(npmScenes),
].filter(([title]) => isInPart(title) && title.includes(positionals[0] ?? ""));
let failed = 0;
for (const [title, run] of chosen) {
  const started = performance.now();
  try {
    await run();
    console.log(`ok: ${title} (${Math.round((performance.now() - started) / 1000)} s)`);
  } catch (error) {
    failed += 1;
    console.log(`FAILED: ${title}\n${messageOf(error)}`);
  }
}
console.log(`${chosen.length - failed} passed, ${failed} failed`);
process.exit(failed === 0 ? 0 : 1);
