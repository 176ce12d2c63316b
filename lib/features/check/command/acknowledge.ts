/** Acknowledges findings, and takes that back. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { didYouMean } from "../../../base/nearest.ts";
import type { XmlElement } from "../../../base/xml/node.ts";
import type { Session } from "../../../cli/tool.ts";
import { changeNewest } from "../../../control/change/commit.ts";
import { openControl } from "../../../control/command/ports.ts";
import {
  acknowledgements,
  currentName,
  namesOf,
  withAcknowledgements,
} from "../../../diagnosis/findings/acknowledged.ts";
import { type CheckFinding, TRIAL_IDS } from "../../../diagnosis/findings/finding.ts";

async function changeList(
  session: Session,
  change: (names: readonly string[], root: XmlElement) => readonly string[],
): Promise<void> {
  const outcome = await changeNewest(openControl(session), "own", ({ root }) =>
    withAcknowledgements(root, change(acknowledgements(root), root)),
  );
  if (outcome.kind === "done") return;
  const reason = outcome.kind === "refused" ? outcome.text : "others keep changing it; try again";
  throw new CrmError(`could not change the configuration: ${reason}`);
}

/**
 * Stores acknowledgements, each as ID or ID/SUBJECT.
 * @param now the CIB, and what is reported of it; undefined to accept any name
 * @throws CrmError for a name that fits none of these, which is usually misspelt
 */
export async function acknowledge(
  session: Session,
  names: readonly string[],
  now: { readonly root: XmlElement; readonly found: readonly CheckFinding[] } | undefined,
): Promise<void> {
  const known = now?.found.flatMap((finding) => [finding.id, ...namesOf(finding)]) ?? [];
  for (const name of names) {
    const [, id] = /^([a-z][a-z0-9-]*)(\/[^\s\p{Cc}]+)?$/u.exec(name) ?? [];
    if (id === undefined) {
      const form = "ID or ID/SUBJECT, as the report shows it, such as no-monitor/web";
      throw new CrmError(`--acknowledge needs ${form}, not '${name}'`, Exit.usage);
    }
    if (
      now === undefined ||
      known.includes(currentName(now.root, name)) ||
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
  await changeList(session, (before, root) => {
    const lacks = (list: readonly string[], name: string): boolean =>
      !list.some((one) => currentName(root, one) === currentName(root, name));
    const unknown = names.find((name) => lacks(before, name));
    if (unknown === undefined) return before.filter((name) => lacks(names, name));
    const hint = didYouMean(unknown, before) || "; quorate check --acknowledged shows what is";
    throw new CrmError(`${unknown} is not acknowledged${hint}`, Exit.noSuch);
  });
}
