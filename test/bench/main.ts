/**
 * `npm run bench [NAME …]`: compares ours with the originals, in one run on identical hosts, and prints ratios. Each
 * benchmark is a file in this folder that exports `run(): Promise<void>` and prints a table. One that also exports `PARTS`
 * can be named alone, and gets the words after its name.
 */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";

const here = import.meta.dir;
const all = readdirSync(here)
  .filter(
    (f) =>
      f.endsWith(".ts") &&
      existsSync(join(here, f)) &&
      ![
        "main.ts",
        "table.ts",
        "generate-cib.ts",
        "ring-load.ts",
        "change-load.ts",
        "address.ts",
        "daemons.ts",
        "process-cost.ts",
        "contenders.ts",
        "power-cut.ts",
      ].includes(f),
  )
  .map((f) => f.replace(/\.ts$/, ""));

interface Bench {
  readonly PARTS?: object;
  readonly run?: (words: readonly string[]) => Promise<void>;
}

const load = (name: string): Promise<Bench> => import(join(here, `${name}.ts`));
const words = process.argv.slice(2);
const [first = ""] = words;
const hasParts = all.includes(first) && (await load(first)).PARTS !== undefined;
const requested = hasParts ? [first] : words;
const unknown = requested.filter((name) => !all.includes(name));
if (unknown.length > 0) {
  console.error(`bench: there is no ${unknown.join(", ")}; there is ${all.join(", ")}`);
  process.exit(64);
}
for (const name of requested.length > 0 ? requested : all) {
  const bench = await load(name);
  if (bench.run === undefined) continue;
  console.log(`# ${name}`);
  await bench.run(words.slice(requested.length));
}
process.exit();
