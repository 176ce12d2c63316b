/** Reads what the last `quorate check standby` has left on this host. */
import { CrmError } from "../../base/error.ts";
import { formatOfJson, whyNewer } from "../../base/formats.ts";
import { parseJson } from "../../base/json.ts";
import type { Session } from "../../cli/tool.ts";
import {
  isStandbyResult,
  STANDBY_RESULT_FILE,
  type StandbyResult,
} from "../../wire/standby-facts.ts";

/** Returns undefined if there was none, or it is damaged; a text that says so if a newer version has written it. */
export async function lastStandbyResult(
  session: Session,
): Promise<StandbyResult | string | undefined> {
  if (!session.exists(STANDBY_RESULT_FILE)) return undefined;
  try {
    const result = parseJson(await session.readFile(STANDBY_RESULT_FILE));
    const newer = whyNewer("standbyResult", formatOfJson(result), STANDBY_RESULT_FILE);
    return newer ?? (isStandbyResult(result) ? result : undefined);
  } catch (error) {
    if (error instanceof CrmError) return undefined;
    throw error;
  }
}
