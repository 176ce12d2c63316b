/** Which results count for a release, and which steps are due (test/README.md "A release"). */
import { join } from "node:path";
import { type Row, readRows, writeRow } from "./results-file.ts";
import type { Result } from "./routine.ts";
import type { Step } from "./step.ts";

/** It is tracked, so that another machine goes on from it. */
export const RESULTS_FILE = "test/results.md";

const CODE = ["--", ".", `:!${RESULTS_FILE}`];

export function git(root: string, ...words: readonly string[]): string {
  const done = Bun.spawnSync(["git", ...words], { cwd: root });
  if (!done.success) throw new Error(`git ${words.join(" ")}: ${done.stderr.toString().trim()}`);
  return done.stdout.toString().trim();
}

/** Returns the commit that a checkout has; undefined if a file other than the results differs from it, or is new. */
function commitOf(root: string): string | undefined {
  const changes = git(root, "--no-optional-locks", "status", "--porcelain", "-unormal", ...CODE);
  return changes === "" ? git(root, "rev-parse", "HEAD").slice(0, 12) : undefined;
}

/** Returns whether HEAD differs from a commit in nothing but the results. That is false for a commit which this clone lacks. */
const hasCodeOf = (root: string, commit: string): boolean =>
  Bun.spawnSync(["git", "diff", "--quiet", commit, "HEAD", ...CODE], { cwd: root }).success;

const isPartOf = (root: string, commit: string, release: string): boolean =>
  Bun.spawnSync(["git", "merge-base", "--is-ancestor", commit, release], { cwd: root }).success;

export class Results {
  /** That of the checkout when this call began. A tree with changes has none, and so gets no results. */
  readonly commit: string | undefined;
  private rows: ReadonlyMap<string, Row>;
  private readonly file: string;
  /** The commits of rows that have the code of this checkout. */
  private readonly current: ReadonlySet<string>;

  /** Those of rows from before the latest release, which a merge can bring back. */
  private readonly outdated: ReadonlySet<string>;

  /** @param release the name of the latest one. @throws Error if the file is damaged */
  constructor(
    private readonly root: string,
    private readonly release: string,
    file = RESULTS_FILE,
  ) {
    this.commit = commitOf(root);
    this.file = join(root, file);
    this.rows = readRows(this.file, release);
    const commits = [...new Set(this.rows.values().map(({ commit }) => commit))];
    this.outdated = new Set(commits.filter((one) => isPartOf(root, one, release)));
    this.current = new Set(
      this.commit && [this.commit, ...commits.filter((one) => hasCodeOf(root, one))],
    );
  }

  /** Returns why a step that ends now has no result; undefined if it has one. */
  whyVoid(): string | undefined {
    if (this.commit === undefined) return "the checkout has changes that are not committed";
    return commitOf(this.root) === this.commit ? undefined : "the checkout has changed meanwhile";
  }

  /** Returns why the result was not kept; undefined if it was. */
  keep({ name }: Step, { kind, minutes }: Result): string | undefined {
    const why = this.whyVoid();
    if (why !== undefined) return why;
    writeRow(this.file, this.release, { step: name, commit: this.commit!, verdict: kind, minutes });
    this.rows = readRows(this.file, this.release);
    return undefined;
  }

  /** A row of the turns counts until the next release, and one of the gate for as long as the code stays the same. */
  resultOf({ name, isGate }: Step): Row | undefined {
    const row = this.rows.get(name);
    if (row === undefined || this.outdated.has(row.commit)) return undefined;
    return !isGate || this.current.has(row.commit) ? row : undefined;
  }

  hasPassed(step: Step): boolean {
    return this.resultOf(step)?.verdict === "passed";
  }

  /** Returns those that have not passed on this code: first those without a result, then those that have failed, then the oldest pass. */
  due(steps: readonly Step[]): readonly Step[] {
    const history = git(this.root, "rev-list", "--reverse", "HEAD").split("\n");
    const rank = (step: Step): number => {
      const row = this.resultOf(step);
      if (row?.verdict !== "passed") return row === undefined ? -3 : -2;
      return history.findIndex((commit) => commit.startsWith(row.commit));
    };
    const ranks = new Map(steps.map((step) => [step, rank(step)]));
    return steps
      .filter((step) => !this.hasPassed(step) || !this.current.has(this.resultOf(step)!.commit))
      .sort((a, b) => ranks.get(a)! - ranks.get(b)!);
  }

  /** Returns the results in Markdown. */
  table(steps: readonly Step[]): string {
    const { gate = [], turns = [] } = Object.groupBy(steps, (s) => (s.isGate ? "gate" : "turns"));
    const rows = [...gate, ...turns].map((step) => {
      const { verdict = "NOT RUN", minutes, commit = "" } = this.resultOf(step) ?? {};
      const part = step.isGate ? "gate" : "turns";
      return [part, step.name, verdict, minutes?.toFixed(1) ?? "", commit.slice(0, 8)];
    });
    const head = ["part", "step", "verdict", "minutes", "commit"];
    const widths = head.map((title, at) =>
      Math.max(title.length, ...rows.map((row) => row[at]!.length)),
    );
    const lines = [head, widths.map((width) => "-".repeat(width)), ...rows].map(
      (row) => `| ${row.map((cell, at) => cell.padEnd(widths[at]!)).join(" | ")} |`,
    );
    const count = (some: readonly Step[]): string =>
      `${some.filter((step) => this.hasPassed(step)).length} of ${some.length} steps have passed`;
    return [
      ...lines,
      "",
      `The gate: ${count(gate)} on ${this.commit?.slice(0, 8) ?? "this tree, which has changes"}.`,
      `The turns: ${count(turns)} since the latest release.`,
    ].join("\n");
  }
}
