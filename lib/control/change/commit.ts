/** Writes changes that were reviewed. A change by somebody else is never overwritten (lib/SAFETY.md "Safety rules" 7). */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { listText } from "../../base/list-text.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { rebaseOnManagerChanges } from "../../crm/merge.ts";
import type { CommitOutcome } from "../../crm/ports.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import { cibDoc } from "../../pacemaker/cib/document.ts";
import type { ChangeCaller } from "./policy.ts";
import type { ControlPorts } from "./ports.ts";
import type { Reviewed, ReviewOptions } from "./review.ts";
import { review } from "./review.ts";

/** An attempt only fails because another one has succeeded, so this many commands can run at once. */
export const MOST_ATTEMPTS = 100;

export function refusalText({ findings, refusedBy }: Reviewed): string {
  const errors = findings.filter(
    ({ level, guard }) => level === "error" && refusedBy.includes(guard),
  );
  return errors.map(({ text }) => text).join(". ");
}

/**
 * Writes a change, unless a guard has refused it.
 * @param isExact only to the version that was read, even if just the manager has changed it since
 */
export async function commitChange(
  { cib }: ControlPorts,
  change: Reviewed,
  isExact = false,
): Promise<CommitOutcome> {
  if (change.refusedBy.length > 0) return { kind: "refused", text: refusalText(change) };
  if (cib.live && change.leaving.length > 0)
    return { kind: "refused", text: `${listText(change.leaving)} must be stopped first` };
  let { base, root } = change;
  for (let attempt = 1; ; attempt++) {
    const outcome = await cib.commit(base, cibDoc(root));
    if (outcome.kind !== "stale" || isExact || attempt === MOST_ATTEMPTS) return outcome;
    const rebased = rebaseOnManagerChanges(base.root, root, outcome.current.root);
    if (rebased === undefined) return outcome;
    [base, root] = [outcome.current, rebased];
  }
}

/** Edits, reviews and commits the newest configuration. All of that is repeated if somebody else commits first. */
export async function changeNewest(
  ports: ControlPorts,
  caller: ChangeCaller,
  edit: (doc: CibDoc) => XmlElement,
  options?: ReviewOptions,
): Promise<CommitOutcome & Pick<Reviewed, "findings">> {
  for (let attempt = 1; ; attempt++) {
    const base = await ports.cib.query();
    const root = edit(base);
    if (root === base.root) return { kind: "done", findings: [] };
    const change = await review(ports, caller, { base, root }, options);
    const outcome = await commitChange(ports, change, true);
    if (outcome.kind !== "stale" || attempt === MOST_ATTEMPTS)
      return { ...outcome, findings: change.findings };
  }
}

export const changedMeanwhile = (): CrmError =>
  new CrmError(
    "somebody has changed the configuration meanwhile; look at that and try again",
    Exit.old,
  );

/** The access rules do not allow a change. */
export class DeniedChange extends CrmError {}

/** A write has failed, but may be in effect. */
export class UnconfirmedChange extends CrmError {}

/** @throws CrmError unless the change was written */
export function expectDone(outcome: CommitOutcome): void {
  if (outcome.kind === "refused" && outcome.mayBeInEffect)
    throw new UnconfirmedChange(outcome.text);
  if (outcome.kind === "refused")
    throw new (outcome.isDenied ? DeniedChange : CrmError)(outcome.text);
  if (outcome.kind === "stale") throw changedMeanwhile();
}
