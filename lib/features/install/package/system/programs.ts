/** Runs the programs of this machine that packages are built with. */
import { CrmError } from "../../../../base/error.ts";
import { table } from "../../../../base/table.ts";

const PROGRAM_MS = 15 * 60_000;

/** The packages that are not named like their program. */
const packages = table<string>({
  "dpkg-deb": "dpkg",
  rpmbuild: "rpm (rpm-build on RHEL and SUSE)",
});

/** Returns which of these programs are missing, and how to get them; undefined if all are there. */
export function whyMissing(programs: readonly string[]): string | undefined {
  const texts = programs
    .filter((program) => Bun.which(program) === null)
    .map((program) => `${program} is missing; install the package ${packages[program] ?? program}`);
  return texts.length === 0 ? undefined : texts.join("; ");
}

/** Runs a program, and returns its output. @throws CrmError with its messages if it fails */
export function runBuildTool(
  argv: readonly string[],
  cwd: string,
  environment: Readonly<Record<string, string>> = {},
): string {
  const missing = whyMissing(argv.slice(0, 1));
  if (missing !== undefined) throw new CrmError(missing);
  const done = Bun.spawnSync([...argv], {
    cwd,
    env: { ...process.env, ...environment },
    stdin: "ignore",
    stderr: "pipe",
    timeout: PROGRAM_MS,
  });
  if (done.success) return done.stdout.toString().trim();
  const end = done.exitedDueToTimeout ? "did not end in time" : "failed";
  throw new CrmError(`\`${argv.join(" ")}\` ${end}:\n${done.stderr}${done.stdout}`.trim());
}
