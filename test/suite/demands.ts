/** What a release and CI demand of the machine. Without it, their best tests would only be skipped. */
import { whyNot } from "../e2e/hosts.ts";
import { whyNoNamespaces } from "../e2e/rights.ts";
import { isPlaceNamed, requireCases } from "../reference/data.ts";
import { whyNoRelease } from "../releases/build.ts";

/** Ends the process unless the latest release can be built and hosts can be made. Reference cases must be where they are said to be. */
export function requireJudges(whyNoHosts: () => string | undefined = whyNoNamespaces): void {
  const why = whyNoRelease() ?? whyNoHosts();
  if (why !== undefined) {
    console.error(`This cannot run: ${why}`);
    process.exit(2);
  }
  if (isPlaceNamed) requireCases();
}

if (import.meta.main) requireJudges(whyNot);
