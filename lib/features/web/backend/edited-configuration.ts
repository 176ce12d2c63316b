/**
 * The configuration as the page edits it: text in crm syntax, in which masks stand for secrets. A mask is resolved when the text comes
 * back, so a password is neither shown nor overwritten.
 */

import { CrmError, isRejection } from "../../../base/error.ts";
import { attr, type XmlElement } from "../../../base/xml/node.ts";
import { objectsToCheck } from "../../../control/change/validity.ts";
import { providerLookup } from "../../../crm/agent-name.ts";
import { loadEditedText } from "../../../crm/load.ts";
import { carryOver } from "../../../crm/merge.ts";
import type { Edit } from "../../../crm/message.ts";
import { listObjects } from "../../../crm/objects.ts";
import type { Ports } from "../../../crm/ports.ts";
import { hideSecrets } from "../../../crm/secrets.ts";
import { showText } from "../../../crm/show-text.ts";
import { type CibDoc, cibDoc } from "../../../pacemaker/cib/document.ts";
import { versionName } from "../../../pacemaker/history/versions.ts";
import { listed } from "../change/price.ts";
import type { EarlierVersions } from "./earlier-versions.ts";

/** A text, and the configuration that it was made from. */
export interface EditedText {
  readonly text: string;
  readonly base: { readonly version: string; readonly text: string };
}

/** Returns a configuration in crm syntax. */
export function configurationText(root: XmlElement): string {
  return showText({ base: cibDoc(root), root }, listObjects(root), true);
}

/** Returns which objects two people have changed. */
function changedTwice(before: CibDoc, mine: XmlElement, theirs: XmlElement): readonly string[] {
  const [own, others] = [mine, theirs].map((root) =>
    objectsToCheck({ base: before, root }, false).map(({ id }) => id),
  );
  return (own ?? []).filter((id) => others?.includes(id));
}

/** Returns the present configuration as the page shows it. */
export function presentText({ root }: CibDoc): string {
  return configurationText(hideSecrets(root, root));
}

/** Returns a sentence about what others have changed since the text was read. */
function othersText(live: CibDoc, version: string, both: readonly string[]): string {
  const author = attr(live.root, "update-user") ?? "somebody else";
  const conflict =
    both.length === 0
      ? "Your changes are applied on top of that"
      : `You both changed ${listed(both)}: where you changed the same, yours counts`;
  return `The configuration was ${version} and is now ${versionName(live)}, changed by ${author}. ${conflict}.`;
}

/**
 * Applies an edited text to the present configuration. Only what is different from the text that was edited is changed, so nothing
 * happens to what this user cannot see, and others' changes are kept.
 * @throws CrmError if the changes no longer apply
 */
export async function applyText(
  ports: Ports,
  earlier: EarlierVersions,
  live: CibDoc,
  { text, base }: EditedText,
): Promise<Edit> {
  const load = (root: XmlElement, edited: string) =>
    loadEditedText(root, listObjects(root), edited, providerLookup(ports.agents));
  const isSame = base.version === versionName(live);
  const before = load(live.root, isSame ? presentText(live) : base.text).root;
  const { root: edited, messages } = load(before, text);
  const mine = await earlier.restore(edited);
  const root = carryOver(before, mine, live.root);
  if (isRejection(root)) {
    const what = `your changes cannot be applied to version ${versionName(live)}`;
    throw new CrmError(`${what}: ${root.text}. Start again from the present configuration`);
  }
  if (isSame) return { root, messages };
  const note = othersText(live, base.version, changedTwice(cibDoc(before), mine, live.root));
  return { root, messages: [{ level: "info", text: note }, ...messages] };
}
