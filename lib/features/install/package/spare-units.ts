/**
 * Debian 12 has the originals' units in /lib, which is a link to /usr/lib. If dpkg removes such a
 * package after it has unpacked ours, it deletes our files of the same names (Debian's DEP 17, P1).
 */
import type { InstallStep } from "../steps.ts";
import { UNIT_FOLDER } from "./unit-scripts.ts";

const SPARES = "/usr/lib/quorate/units";

/** Returns the steps for a second copy of each unit. */
export function spareUnitSteps(steps: readonly InstallStep[]): readonly InstallStep[] {
  const copies = steps.flatMap((step) =>
    step.kind === "file" && step.path.startsWith(`${UNIT_FOLDER}/`)
      ? [{ ...step, path: step.path.replace(UNIT_FOLDER, SPARES) }]
      : [],
  );
  return [{ kind: "directory", path: SPARES, mode: 0o755, removal: "empty" }, ...copies];
}

/** A part of postinst. A unit that the administrator has diverted stays out of the way. */
export const RESTORE_UNITS = `for spare in ${SPARES}/*; do
    unit=$(dpkg-divert --truename "${UNIT_FOLDER}/\${spare##*/}")
    [ -e "$unit" ] || install -D -m 644 "$spare" "$unit"
done`;
