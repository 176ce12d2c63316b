/**
 * Keeps apt from replacing Quorate with the originals. It prefers a real package to one that only provides the name, so a playbook
 * that makes sure of `pacemaker` would remove Quorate, and stop the cluster on every node.
 */

import { PURGE_HOOK } from "../purge-guard.ts";
import type { InstallStep } from "../steps.ts";
import { DUMMY_MARK } from "./dummies.ts";
import { conflictingDebianPackages } from "./facts.ts";

/** To delete this file is the first step of the way back. */
const PIN = "/etc/apt/preferences.d/quorate";
const HOOK = "/etc/apt/apt.conf.d/20quorate";

/** They are not conffiles, because they must go when the package is removed. */
export const APT_FILES: readonly string[] = [PIN, HOOK, PURGE_HOOK];

const PIN_TEXT = `Explanation: Quorate provides these packages, and their installation would remove it.
Explanation: To go back to corosync and Pacemaker, delete this file first.
Package: ${conflictingDebianPackages.join(" ")}
Pin: version *${DUMMY_MARK}
Pin-Priority: 500

Package: ${conflictingDebianPackages.join(" ")}
Pin: version *
Pin-Priority: -1
`;

const REFUSAL = `These packages would remove Quorate and stop the cluster on this host. If you want that, delete ${PIN} first.`;

/** apt passes the files that it is about to install, before it removes anything. */
const HOOK_TEXT = `// A package that is asked for by its version or its file gets past ${PIN}.
DPkg::Pre-Install-Pkgs {
  "[ $(grep -v 'quorate_all.deb$' | grep -cE '/([0-9]+-)?(${conflictingDebianPackages.join("|")})_[^/]*$') = 0 ] || [ ! -e ${PIN} ] || { echo '${REFUSAL}' >&2; exit 1; }";
};
`;

export function aptSteps(): readonly InstallStep[] {
  const folders = ["", "/preferences.d", "/apt.conf.d"].map(
    (name): InstallStep => ({
      kind: "directory",
      path: `/etc/apt${name}`,
      mode: 0o755,
      removal: "never",
    }),
  );
  return [
    ...folders,
    { kind: "file", path: PIN, mode: 0o644, text: PIN_TEXT },
    { kind: "file", path: HOOK, mode: 0o644, text: HOOK_TEXT },
  ];
}
