/** This host's history for a report. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { parseXml } from "../../../base/xml/parse.ts";
import { writeXml } from "../../../base/xml/write.ts";
import type { Session } from "../../../cli/tool.ts";
import { maskedLines, stashedIn } from "../../../pacemaker/history/masking.ts";
import { excerpt } from "../../../tools/history/excerpt.ts";
import { openOwnHistory } from "../../../tools/history/sources.ts";
import type { TimeSpan } from "../../../wire/host-exchange.ts";

/** More would make reports too large for the ring. */
const MOST_ENTRIES = 5000;

/** Returns the entries of a span as lines of JSON, with their secrets; nothing if there is no history that this user can read. */
export async function recordedHistory(session: Session, span: TimeSpan): Promise<string> {
  try {
    return await excerpt(await openOwnHistory(session), [span], MOST_ENTRIES);
  } catch (error) {
    if (!(error instanceof CrmError)) throw error;
    if (error.exit === Exit.configError)
      session.warn(`The history is left out: ${error.message}\n`);
    return "";
  }
}

/** Returns these lines without secrets. */
export function reportedHistory(lines: string, mask: (text: string) => string): string {
  return maskedLines(lines, stashedIn(lines), {
    text: mask,
    tree: (root) => parseXml(mask(writeXml(root, { indent: false }))),
  });
}
