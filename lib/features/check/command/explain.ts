/** `quorate explain`: plans for the running cluster or a CIB file, and prints the reasons for one resource. */

import { CrmError, isRejection } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { didYouMean } from "../../../base/nearest.ts";
import { visibleText } from "../../../base/visible-text.ts";
import { type CommandArgs, outputFormat } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { openCib } from "../../../client/cib-source.ts";
import { withCorosyncDeadline } from "../../../diagnosis/command/corosync-deadline.ts";
import { pastFinding } from "../../../diagnosis/command/past-findings.ts";
import { constraintScore, explain } from "../../../diagnosis/explain/explain.ts";
import { explanationsJson } from "../../../diagnosis/explain/json.ts";
import { Takeovers } from "../../../diagnosis/explain/takeovers.ts";
import { paragraphsOf } from "../../../diagnosis/explain/text/whole.ts";
import { loopFindings } from "../../../diagnosis/findings/fencing-loops.ts";
import type { CheckFinding } from "../../../diagnosis/findings/finding.ts";
import { remedyLines } from "../../../diagnosis/findings/text.ts";
import type { PastFailure } from "../../../diagnosis/forecast/past-failure.ts";
import { clusterInstant, localTime } from "../../../host/local-time.ts";
import { cibDoc } from "../../../pacemaker/cib/document.ts";
import { upgradeRoot } from "../../../pacemaker/cib/upgrade.ts";
import { schedule } from "../../../pacemaker/scheduler/schedule.ts";
import type { ClusterStatus } from "../../../pacemaker/status/state.ts";
import { leavesOf } from "../../../pacemaker/status/tree.ts";
import { askEvidence, evidenceFor } from "./evidence.ts";
import { liveFacts } from "./live-facts.ts";
import { pastActions, pastDetails, pastFailuresOf } from "./past-evidence.ts";
import { triedExplanations } from "./tried-explanations.ts";

type ExplainArgs = CommandArgs<"xmlFile" | "outputAs", "scores">;

function paragraphOf(finding: CheckFinding, details: readonly string[] = []): string {
  const texts = [`${finding.what}.`, ...details, finding.why].map(visibleText);
  return `${[...texts, ...remedyLines(finding)].join("\n  ")}\n`;
}

/** A loop of fencings interrupts every resource, so each explanation begins with it. */
async function loopParagraphs(session: Session, status: ClusterStatus): Promise<readonly string[]> {
  const { fencingLoops } = await import("../../../tools/history/latest.ts");
  return loopFindings(status, await fencingLoops(session)).map((one) => paragraphOf(one));
}

/** The scheduler counts on a node as soon as a failure there has expired. */
async function pastParagraphs(
  session: Session,
  status: ClusterStatus,
  doubts: readonly PastFailure[],
  node: string | undefined,
): Promise<readonly string[]> {
  const past = doubts.filter((one) => one.node === (node ?? one.node));
  const evidence = await askEvidence(session, status, pastActions(status, past));
  return past.map((one) => paragraphOf(pastFinding(one), pastDetails(one, evidence)));
}

export async function explainResource(args: ExplainArgs, caller: Session): Promise<ToolResult> {
  const session = withCorosyncDeadline(caller);
  const [name, node, ...rest] = args._;
  if (name === undefined || rest.length > 0) {
    throw new CrmError("usage: quorate explain RESOURCE [NODE]", Exit.usage);
  }
  const format = outputFormat(args.outputAs, "json");
  const source = await openCib(session, { file: args.xmlFile, readOnly: true });
  try {
    const doc = await source.document();
    const upgraded = upgradeRoot(doc.root);
    if (isRejection(upgraded)) throw new CrmError(upgraded.text, Exit.configError);
    const now = clusterInstant(session);
    const plan = schedule(cibDoc(upgraded.root), now, { traceCauses: true });
    const isLive = args.xmlFile === undefined && session.env["CIB_file"] === undefined;
    const live = isLive ? await liveFacts(session, plan.status) : {};
    const evidence = isLive ? await evidenceFor(session, plan, name) : [];
    const takeovers = new Takeovers(plan, now);
    const explained = explain(plan, name, { ...live, evidence }).map((e) =>
      takeovers.withProspects(e),
    );
    const found = await triedExplanations(session, doc, plan, explained);
    if (found.length === 0) {
      const names = plan.status.resources
        .flatMap((one) => [one, ...leavesOf(one)])
        .map((one) => one.name);
      throw new CrmError(`Resource '${name}' not found${didYouMean(name, names)}`, Exit.noSuch);
    }
    if (node !== undefined && !plan.status.nodes.some((n) => n.name === node)) {
      throw new CrmError(`Node '${node}' not found`, Exit.noSuch);
    }
    const doubts = isLive ? await pastFailuresOf(session, plan.status, name) : [];
    if (format === "json") return { exit: Exit.ok, out: explanationsJson(plan, found, doubts) };
    const display = {
      scoreOf: (id: string) => constraintScore(plan.status, id),
      formatTime: localTime,
      node,
      scores: args.scores,
    };
    const texts = await Promise.all(
      paragraphsOf(plan.status, name, found, display).map(async ({ text, resource }) => {
        if (!isLive || resource === undefined) return text;
        const { lastPlan } = await import("../../../tools/history/latest.ts");
        const last = await lastPlan(session, resource);
        return last === undefined ? text : `${text}  last change: ${last}\n`;
      }),
    );
    const written = evidence.flatMap(({ kind, lines }) => (kind === "failure" ? [] : lines));
    const messages = written.length === 0 ? [] : [`${written.map(visibleText).join("\n")}\n`];
    const loops = isLive ? await loopParagraphs(session, plan.status) : [];
    const past = await pastParagraphs(session, plan.status, doubts, node);
    return { exit: Exit.ok, out: [...loops, ...texts, ...past, ...messages].join("\n") };
  } finally {
    source.close();
  }
}
