/** The findings that `crm configure verify` prints after its own messages. */
import type { Instant } from "../../base/time/instant.ts";
import { visibleText } from "../../base/visible-text.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import { upgradedIfPossible } from "../../pacemaker/cib/upgrade.ts";
import { readStatus } from "../../pacemaker/status/status.ts";
import { shownName } from "../acknowledged.ts";
import { bareFacts, verifyFindings } from "../selections.ts";

/** The lines have no commands: those would change the cluster's configuration, and not the one that is being edited. */
export function riskLines(doc: CibDoc, now: Instant): readonly string[] {
  const found = verifyFindings(bareFacts(readStatus(upgradedIfPossible(doc), now)));
  return found.map((one) => visibleText(`${one.what}. ${one.why} (id: ${shownName(one)})`));
}
