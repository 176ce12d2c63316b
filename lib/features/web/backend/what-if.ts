/** What would happen if something broke: for the screen "What if", and for scripts. The cluster is only read. */

import { CrmError, isRejection } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { currentCib } from "../../../client/cib-source.ts";
import { ringKnowledge } from "../../../diagnosis/command/ring-knowledge.ts";
import { clusterInstant, localTime } from "../../../host/local-time.ts";
import { cibDoc } from "../../../pacemaker/cib/document.ts";
import { upgradeRoot } from "../../../pacemaker/cib/upgrade.ts";
import { readStatus } from "../../../pacemaker/status/status.ts";
import { recordedDurations } from "../../../tools/history/latest.ts";
import { knownDurations } from "../what-if/impact.ts";
import { scenarioRequest } from "../what-if/request.ts";
import { isNothing, NOTHING } from "../what-if/scenario.ts";
import { bodyAs } from "./body.ts";
import { predict } from "./predict.ts";
import { seesOnlyPart } from "./rights.ts";
import type { RouteHandler } from "./route-handler.ts";

export const answerWhatIf: RouteHandler = async (context) => {
  const { request, session, own } = context;
  const scenario = { ...NOTHING, ...bodyAs(scenarioRequest, request.body) };
  if (isNothing(scenario)) {
    const text =
      'say what breaks, for example {"dead": ["server7"]} or {"failures": [{"resource": "web", "times": 3}]}';
    throw new CrmError(text, Exit.usage);
  }
  if (await seesOnlyPart(context)) {
    const text =
      "only users who can read the whole configuration get predictions, which would be wrong without its hidden parts";
    throw new CrmError(text, Exit.insufficientPrivileges);
  }
  const upgraded = upgradeRoot((await currentCib(session)).root);
  if (isRejection(upgraded)) throw new CrmError(upgraded.text);
  const doc = cibDoc(upgraded.root);
  const now = clusterInstant(session);
  const status = readStatus(doc, now);
  const members = status.nodes.filter(({ kind }) => kind === "member");
  const prediction = predict(
    {
      doc,
      now,
      formatTime: localTime,
      ...(await ringKnowledge(own, members)),
      durationOf: knownDurations(doc, await recordedDurations(own)),
    },
    scenario,
    status,
  );
  return { status: 200, body: JSON.stringify(prediction) };
};
