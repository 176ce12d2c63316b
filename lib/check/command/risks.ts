/** The findings that `crm configure verify` prints after its own messages. */

import { visibleText } from "../../base/visible-text.ts";
import type { Session } from "../../cli/tool.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import { upgradedIfPossible } from "../../pacemaker/cib/upgrade.ts";
import { readStatus } from "../../pacemaker/status/status.ts";
import { clusterInstant } from "../../tools/host/local-time.ts";
import { shownName } from "../acknowledged.ts";
import { bareFacts, verifyFindings } from "../selections.ts";

/** The lines have no commands: those would change the cluster's configuration, and not the one that is being edited. */
export function riskLines(session: Session, doc: CibDoc): readonly string[] {
  const found = verifyFindings(
    bareFacts(readStatus(upgradedIfPossible(doc), clusterInstant(session))),
  );
  return found.map((one) => visibleText(`${one.what}. ${one.why} (id: ${shownName(one)})`));
}
