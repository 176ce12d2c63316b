/**
 * The original judges what Quorate has copied. This judges what it has added: the same script is played with and without an addition,
 * and must not end worse with it.
 */
import { Violation } from "../audits/violation.ts";
import { type Costs, Play } from "./play.ts";
import {
  ADDITIONS,
  type Addition,
  describe,
  drawScript,
  type Feature,
  killsServices,
  PRESUPPOSED,
  type Script,
} from "./script.ts";

/** These are on by default. Each seed plays them once, and every comparison uses that run. */
const USUAL: readonly Addition[] = ["early monitors", "concurrent transitions"];

const countOf = (all: readonly string[], id: string): number =>
  all.filter((one) => one === id).length;

/** Returns in which ways a run with an addition was worse than the one without. */
export function harmOf(addition: Addition, added: Costs, plain: Costs): readonly string[] {
  const own: readonly string[] = ADDITIONS[addition];
  const more = (list: "stops" | "lostOperations", text: string): readonly string[] =>
    [...new Set(added[list])]
      .filter((id) => !own.includes(id) && countOf(added[list], id) > countOf(plain[list], id))
      .map((id) => `${id} ${text}: ${countOf(added[list], id)}, not ${countOf(plain[list], id)}`);
  return [
    ...(added.resets > plain.resets
      ? [`more nodes are reset: ${added.resets}, not ${plain.resets}`]
      : []),
    ...more("lostOperations", "loses more operations"),
    ...more("stops", "is stopped more often"),
    ...[...new Set(added.wrongs)].filter((wrong) => !plain.wrongs.includes(wrong)),
    ...added.down.flatMap((ids, at) =>
      ids.filter((id) => !plain.down[at]!.includes(id)).map((id) => `${id} stays down`),
    ),
  ];
}

export class JudgedRun {
  readonly script: Script;
  /** The run that has failed, for its log. */
  last: Play | undefined;

  /** @param isRelease all nodes have the manager of the latest release */
  constructor(
    private readonly seed: number,
    private readonly isRelease: boolean = false,
  ) {
    this.script = drawScript(seed);
  }

  get title(): string {
    return describe(this.script);
  }

  run(additions = Object.keys(ADDITIONS) as Addition[]): void {
    const usual = this.play(USUAL);
    for (const addition of additions) {
      if (addition === "early monitors" && !this.script.events.some(killsServices)) continue;
      const more = PRESUPPOSED[addition] ?? [];
      const [added, plain] = USUAL.includes(addition)
        ? [usual, this.play(USUAL.filter((one) => one !== addition))]
        : [
            this.play([...USUAL, ...more, addition]),
            more.length > 0 ? this.play([...USUAL, ...more]) : usual,
          ];
      this.last = added.play;
      const harm = harmOf(addition, added.costs, plain.costs);
      if (harm.length > 0) throw new Violation(`with ${addition}, ${harm.join("; ")}`);
    }
  }

  private play(additions: readonly Feature[]): { play: Play; costs: Costs } {
    this.last = new Play(this.script, additions, this.seed, this.isRelease);
    return { play: this.last, costs: this.last.run() };
  }
}
