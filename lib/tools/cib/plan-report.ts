/** Plans an edit of the configuration for the shell (`crm configure plan`, `commit`). */

import { CrmError, isRejection } from "../../base/error.ts";
import type { Instant } from "../../base/time/instant.ts";
import type { PlanReport } from "../../crm/ports.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import { editPlanText, editPlanXml, interruptionText } from "../../pacemaker/render/edit-plan.ts";
import { resultXml } from "../../pacemaker/render/result.ts";
import { resultJson } from "../../pacemaker/render/result-json.ts";
import type { DurationOf } from "../../pacemaker/simulate/timetable.ts";
import { planEdit } from "../../pacemaker/view/edit-plan.ts";

/**
 * Returns what the edited configuration would cause.
 * @param recorded durations of operations from the history
 * @throws CrmError
 */
export function planReport(
  live: CibDoc,
  edited: CibDoc,
  now: Instant,
  recorded?: DurationOf,
): PlanReport {
  const plan = planEdit(live, edited, now, recorded);
  if (isRejection(plan)) throw new CrmError(plan.text);
  const isEmpty = plan.changes.length + plan.prevented.length === 0;
  return {
    id: plan.id,
    isEmpty,
    interruption: interruptionText(plan),
    print(format, request) {
      if (format === "text") return editPlanText(plan);
      const write = format === "json" ? resultJson : resultXml;
      return write(request, [editPlanXml(plan)]);
    },
  };
}
