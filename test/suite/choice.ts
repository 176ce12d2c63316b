/** Which jobs a call of run.ts chooses, and in which order. */
import { didYouMean } from "../../lib/base/nearest.ts";
import type { Job } from "./job.ts";
import { BUILD, filesByStage, jobsOf, STAGES, type Stage } from "./stages.ts";

export interface ChosenJob {
  readonly stage: Stage;
  readonly job: Job;
}

interface Choice {
  readonly chosen: readonly ChosenJob[];
  readonly installs: boolean;
}

/** Each option narrows the stages. */
const OPTIONS: Readonly<Record<string, (stage: Stage) => boolean>> = {
  "--quick": ({ isQuick }) => isQuick === true,
  "--all": () => true,
  "--rest": ({ suite }) => suite === "rest",
};

export const USAGE = `usage: npm test -- [OPTION] [WORD…]
       npm run test:all -- [WORD…]   the same as --all
  WORD     only the jobs and test files with this word in their name, also from the rest
  --quick  only types, lint and the quick unit tests
  --all    also the rest of the suite; as root on Debian, this and the next install packages
  --rest   only that rest
The long tests have a command of their own: npm run test:hosts`;

/** Types, lint and unit tests answer soonest, so nothing else takes the processor from them. */
export const comesFirst = (stage: Stage): boolean =>
  stage !== BUILD && stage.suite === "short" && stage.runsOn === undefined;

/** These take long, and start early so that the run does not end with one of them alone. */
const LONG_JOBS =
  /^simulation|^unit: (slow|tidy|with)|\be2e\/(upgrade.*|page|walkthrough|faults)\.test/;

function rank({ stage, job }: ChosenJob): number {
  if (stage.command !== undefined) return 0;
  if (LONG_JOBS.test(job.name)) return 1;
  // These can run while packages are being installed.
  return stage.packages === undefined ? 2 : 3;
}

/** Returns what the arguments ask for, or what is wrong with them. */
export function choose(argv: readonly string[]): Choice | string {
  const options = argv.filter((word) => word.startsWith("--"));
  const words = argv.filter((word) => !options.includes(word));
  const wrong = options.find((option) => !(option in OPTIONS));
  if (wrong !== undefined) return `The option ${wrong} is unknown.\n${USAGE}`;

  const files = filesByStage();
  const jobsIn = (stages: readonly Stage[], wanted: readonly string[]): ChosenJob[] =>
    stages.flatMap((stage) =>
      jobsOf(stage, files.get(stage), wanted).map((job) => ({ stage, job })),
    );
  const offered = STAGES.filter(({ suite }) => suite !== "long").filter((stage) =>
    argv.length === 0 ? stage.suite === "short" : options.every((one) => OPTIONS[one]!(stage)),
  );
  if (offered.length === 0) return `${options.join(" and ")} exclude each other.`;
  const unknown = words.find((word) => jobsIn(offered, [word]).length === 0);
  if (unknown !== undefined) {
    const names = jobsIn(offered, []).map(({ job }) => job.name);
    const known = new Set(
      [...names, ...offered.flatMap((stage) => files.get(stage) ?? [])].join(" ").match(/[\w-]+/g),
    );
    const hint = didYouMean(unknown, [...known]);
    const refusal = `No job or test file has "${unknown}" in its name${hint || "."}`;
    const others = "The long tests have a command of their own: npm run test:hosts";
    const jobs = hint ? [] : ["The jobs are:", ...names.map((name) => `  ${name}`)];
    return [...jobs, refusal, others].join("\n");
  }

  return {
    chosen: jobsIn(offered, words).sort((a, b) => rank(a) - rank(b)),
    installs: options.some((option) => option !== "--quick"),
  };
}
