/**
 * Plants a fault in the core while its files are loaded, to prove that the audits of a simulation find faults. The process
 * must not have loaded the core before.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";

export interface Edit {
  /** Below lib/. */
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly from: string;
  readonly to: string;
}

export interface Mutant extends Edit {
  readonly name: string;
  /** A second edit, if another safeguard in the core would compensate for the first one alone. */
  readonly also?: Edit;
  /** Matches the text of the violation. */
  readonly violation: RegExp;
  /** The first seed to try, and how long the histories are. */
  readonly seed: number;
  readonly minutes?: number;
}

const lib = join(import.meta.dir, "../../lib");

/** Returns the file's text with the fault in it. Throws if the text to be replaced does not occur exactly once. */
function mutated({ file, from, to }: Edit, text = readFileSync(join(lib, file), "utf8")): string {
  const parts = text.split(from);
  if (parts.length !== 2) throw new Error(`${file} holds ${parts.length - 1} times: ${from}`);
  return parts.join(to);
}

/** From now on, the files of the core are loaded with the fault in them. */
export function plant(mutant: Edit & Pick<Mutant, "also">): void {
  const edits = [mutant, ...(mutant.also === undefined ? [] : [mutant.also])];
  const texts = new Map<string, string>();
  for (const edit of edits) {
    const path = join(lib, edit.file);
    texts.set(path, mutated(edit, texts.get(path)));
  }
  Bun.plugin({
    name: "mutant",
    setup(build) {
      build.onLoad({ filter: /\/lib\/.*\.ts$/ }, ({ path }) => ({
        contents: texts.get(path) ?? readFileSync(path, "utf8"),
        loader: "ts",
      }));
    },
  });
}

const MOST_SEEDS = 400;

/** Runs seeds with a fault until its violation is found. @param load returns the class of runs */
export async function hunt(mutant: Mutant, load): Promise<string> {
  plant(mutant);
  const Run = await load();
  for (let seed = mutant.seed; seed < mutant.seed + MOST_SEEDS; seed++) {
    try {
      new Run(seed).run();
    } catch (error) {
      if (mutant.violation.test(String(error))) return `seed ${seed}: ${error}`;
    }
  }
  return `nothing in ${MOST_SEEDS} seeds`;
}
