/** Acknowledges findings, and takes that back. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { didYouMean } from "../../../base/nearest.ts";
import type { Session } from "../../../cli/tool.ts";
import { changeNewest } from "../../../control/change/commit.ts";
import { openControl } from "../../../control/command/ports.ts";
import {
  acknowledgements,
  namesOf,
  withAcknowledgements,
  withCurrentId,
} from "../../../findings/acknowledged.ts";
import { type CheckFinding, TRIAL_IDS } from "../../../findings/finding.ts";

async function changeList(
  session: Session,
  change: (names: readonly string[]) => readonly string[],
): Promise<void> {
  const outcome = await changeNewest(openControl(session), "own", ({ root }) =>
    withAcknowledgements(root, change(acknowledgements(root))),
  );
  if (outcome.kind === "done") return;
  const reason = outcome.kind === "refused" ? outcome.text : "others keep changing it; try again";
  throw new CrmError(`the configuration was not changed: ${reason}`);
}

/**
 * Stores acknowledgements, each as ID or ID/SUBJECT.
 * @param found what is reported now; undefined to accept any name
 * @throws CrmError for a name that fits none of these, which is usually misspelt
 */
export async function acknowledge(
  session: Session,
  names: readonly string[],
  found: readonly CheckFinding[] | undefined,
): Promise<void> {
  const known = found?.flatMap((finding) => [finding.id, ...namesOf(finding)]);
  for (const name of names) {
    const [, id] = /^([a-z][a-z0-9-]*)(\/[^\s\p{Cc}]+)?$/u.exec(name) ?? [];
    if (id === undefined) {
      const form = "ID or ID/SUBJECT, as the report shows it, such as no-monitor/web";
      throw new CrmError(`--acknowledge needs ${form}, not '${name}'`, Exit.usage);
    }
    if (
      known === undefined ||
      known.includes(withCurrentId(name)) ||
      TRIAL_IDS.some((one) => one === id)
    )
      continue;
    const hint = didYouMean(name, known) || "; with --force, it is acknowledged in advance";
    throw new CrmError(`there is no finding ${name}${hint}`, Exit.noSuch);
  }
  await changeList(session, (before) => [...before, ...names]);
}

/** Removes acknowledgements. @throws CrmError if there is no such one */
export async function withdraw(session: Session, names: readonly string[]): Promise<void> {
  await changeList(session, (before) => {
    const lacks = (list: readonly string[], name: string): boolean =>
      !list.map(withCurrentId).includes(withCurrentId(name));
    const unknown = names.find((name) => lacks(before, name));
    if (unknown === undefined) return before.filter((name) => lacks(names, name));
    const hint = didYouMean(unknown, before) || "; quorate check --acknowledged shows what is";
    throw new CrmError(`${unknown} is not acknowledged${hint}`, Exit.noSuch);
  });
}
