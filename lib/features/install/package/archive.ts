/** What the .tar.gz has besides the program. */
import type { PackageFacts } from "./facts.ts";

/** Returns the script `install`, which can name the cause on a host where the program does not start. */
export function archiveInstaller({ hostCheck }: PackageFacts): string {
  return `#!/bin/sh
${hostCheck}
exec "$(dirname "$0")/quorate" install "$@"
`;
}
