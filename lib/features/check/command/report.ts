/** `quorate check`: reports the findings as text or JSON, and keeps the acknowledgements. */
import { CrmError } from "../../../base/error.ts";
import { Exit, type ExitCode } from "../../../base/exit.ts";
import { VERSION } from "../../../base/version.ts";
import { type CommandArgs, outputFormat } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { AssessmentStore } from "../../../client/assessment.ts";
import { withCorosyncDeadline } from "../../../diagnosis/command/corosync-deadline.ts";
import { acknowledgements, byAcknowledgement } from "../../../diagnosis/findings/acknowledged.ts";
import { versionsOf } from "../../../diagnosis/findings/facts.ts";
import {
  type CheckFinding,
  findingJson,
  idSet,
  LEVELS,
  TOPICS,
} from "../../../diagnosis/findings/finding.ts";
import { rowOf } from "../../../diagnosis/findings/ids.ts";
import { versionsSentence } from "../../../diagnosis/findings/protocol.ts";
import { acknowledgedText, type Unchecked } from "../../../diagnosis/findings/text.ts";
import { unsavedFindings } from "../../../diagnosis/findings/unanswered.ts";
import { protocolState } from "../../../pacemaker/status/programs.ts";
import { allFindings, type CollectedFacts, collectFacts, withTriedAdvice } from "./check.ts";
import { diagnosisText } from "./diagnosis.ts";

type CheckArgs = CommandArgs<
  "xmlFile" | "corosyncConf" | "outputAs",
  "quiet" | "force" | "acknowledged" | "thisHost" | "takeovers",
  "acknowledge" | "withdraw"
>;

/** Returns 0, 1 or 2, like monitoring plug-ins: nothing above a notice, warnings, errors. */
function exitOf(found: readonly CheckFinding[]): ExitCode {
  if (found.some(({ level }) => level === "error")) return 2;
  return found.some(({ level }) => level === "warning") ? 1 : 0;
}

const OF_EACH_TOPIC = idSet("cluster-not-running", "corosync-not-answering");

const standbyCheck = () => import("./standby.ts");
/** Findings of other topics that also keep a standby from taking over. */
const AGAINST_TAKEOVER = idSet(
  "no-takeover",
  "quorum-device-not-voting",
  "sbd-disk-unreadable",
  "service-starts-at-boot",
  "leftover-ban",
  "resource-failed",
  "no-fence-device",
  "node-without-fence-device",
  "fence-device-stopped",
  "fence-device-only-on-target",
  "fence-host-map-unclear",
);

/** Carries out --acknowledge and --withdraw. */
async function changeAcknowledgements(args: CheckArgs, session: Session): Promise<ToolResult> {
  if (args.xmlFile !== undefined || args._.length > 0) {
    const text =
      "--acknowledge and --withdraw take no topic and no --xml-file; to change a file, set CIB_file";
    throw new CrmError(text, Exit.usage);
  }
  const { acknowledge, withdraw } = await import("./acknowledge.ts");
  const [added, removed] = [args.acknowledge, args.withdraw];
  if (added.length > 0) {
    const collected = await collectFacts(session, {
      file: undefined,
      version: VERSION,
      isUnattended: true,
    });
    const { facts } = collected;
    const root = facts.cluster?.root;
    const isChecked = !args.force && root !== undefined;
    const isOfStandby =
      isChecked && added.some((name) => rowOf(name.replace(/\/.*/, ""))?.topics[0] === "standby");
    const more = isOfStandby ? await (await standbyCheck()).checkStandbys(session, facts) : [];
    await acknowledge(
      session,
      added,
      isChecked ? { root, found: [...findingsOf(collected, []), ...more] } : undefined,
    );
  }
  if (removed.length > 0) await withdraw(session, removed);
  return { exit: Exit.ok };
}

/** @throws CrmError */
function checkTopics(topics: readonly string[]): void {
  const unknown = topics.find((word) => !TOPICS.some((topic) => topic === word));
  if (unknown !== undefined) {
    throw new CrmError(`unknown topic '${unknown}'; use ${TOPICS.join(", ")}`, Exit.usage);
  }
}

/** The state is in the CIB, and the standby check has its own findings about hosts that do not answer. */
const asksHosts = (topics: readonly string[]): boolean =>
  topics.length === 0 || topics.some((topic) => topic !== "state" && topic !== "standby");

/** Returns whether the output can have a sentence about a missing node. */
const showsNodes = ({ acknowledged, _: topics }: CheckArgs): boolean =>
  !acknowledged && (topics.length === 0 || topics.includes("state"));

/** Returns the findings of some topics; of all if none is named. Whatever keeps the check from looking belongs to each topic. */
function findingsOf(collected: CollectedFacts, topics: readonly string[]): readonly CheckFinding[] {
  const { facts } = collected;
  const checksStandbys = topics.includes("standby");
  const isWanted = ({ id, topic, level }: CheckFinding): boolean =>
    topics.length === 0 ||
    topics.includes(topic) ||
    OF_EACH_TOPIC.has(id) ||
    // The warning is about a host that has not answered at all.
    (id === "not-checked" && level === "warning" && asksHosts(topics)) ||
    (checksStandbys && AGAINST_TAKEOVER.has(id));
  return [
    ...allFindings(collected, checksStandbys).filter(isWanted),
    ...(facts.hosts.size === 0 ? unsavedFindings(facts, topics) : []),
  ];
}

/** Returns the hosts that were not looked at. Those that are offline count unless the report has findings about them. */
function uncheckedOf({ facts, unchecked }: CollectedFacts, args: CheckArgs): Unchecked | undefined {
  if (!asksHosts(args._)) return undefined;
  const nodes = facts.isSaved || showsNodes(args) ? [] : (facts.cluster?.status.nodes ?? []);
  const offline = nodes.flatMap(({ kind, online, name }) =>
    kind === "member" && !online ? name : [],
  );
  if (offline.length === 0) return unchecked;
  const reason = unchecked ? `offline, or ${unchecked.reason}` : "offline";
  return { hosts: [...offline, ...(unchecked?.hosts ?? [])], reason };
}

export async function check(args: CheckArgs, caller: Session): Promise<ToolResult> {
  const session = withCorosyncDeadline(caller);
  if (args.thisHost) return await (await import("./standby-host.ts")).answerStandby(session);
  if (args.takeovers) return await (await import("./takeover-report.ts")).reportTakeovers(session);
  const format = outputFormat(args.outputAs, "json");
  const topics = args._;
  checkTopics(topics);
  const [file, conf] = [args.xmlFile, args.corosyncConf];
  if (conf !== undefined && file === undefined) {
    const text =
      "--corosync-conf needs --xml-file; without both, the files of the hosts are checked";
    throw new CrmError(text, Exit.usage);
  }
  if (args.acknowledge.length + args.withdraw.length > 0) {
    return await changeAcknowledgements(args, session);
  }
  const checksStandbys = topics.includes("standby");
  const wanted = { file, conf, version: VERSION, checksStandbys, isUnattended: !showsNodes(args) };
  const collected = await collectFacts(session, wanted);
  const { facts } = collected;
  // From now on, `quorate status` must not show a count that is older than this report.
  if (facts.cluster !== undefined && !facts.isSaved) await new AssessmentStore(session).withdraw();
  const standby = checksStandbys ? await standbyCheck() : undefined;
  const all = [
    ...findingsOf(collected, topics),
    ...((await standby?.checkStandbys(session, facts)) ?? []),
  ].toSorted((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level));
  const { open, acknowledged } = byAcknowledgement(facts.cluster?.root, all);
  if (facts.cluster !== undefined) await standby?.keepResult(session, facts.cluster, open);
  const names = facts.cluster === undefined ? [] : acknowledgements(facts.cluster.root);
  if (args.acknowledged && format === "text") {
    if (facts.cluster !== undefined)
      return { exit: Exit.ok, out: acknowledgedText(facts.cluster.root, acknowledged) };
    throw new CrmError(
      "the cluster does not run on this host; ask another node",
      Exit.disconnected,
    );
  }
  const exit = exitOf(open);
  if (args.quiet && exit === Exit.ok && format === "text") return { exit, out: "" };
  // A script may run the commands in the JSON without reading their warnings.
  const isThorough = topics.length > 0 || format === "json";
  const found = await withTriedAdvice(session, collected, open, { isThorough });
  const needsHosts = topics.length === 0 || topics.includes("ring") || topics.includes("hosts");
  const report = { findings: found, acknowledged, unchecked: uncheckedOf(collected, args) };
  if (format === "json") {
    const shown = {
      format: 1,
      ...report,
      findings: found.map(findingJson),
      acknowledged: acknowledged.map((one) => findingJson({ ...one, remedies: [] })),
      acknowledgements: names,
      versions: Object.fromEntries(versionsOf(facts)),
    };
    return { exit, out: `${JSON.stringify(shown, undefined, 2)}\n` };
  }
  const protocol =
    needsHosts && file === undefined && facts.cluster && protocolState(facts.cluster.status);
  const versions = protocol && { versions: versionsSentence(protocol) };
  const out = await diagnosisText(
    session,
    collected,
    { ...report, ...versions },
    topics.length === 0,
  );
  return { exit, out };
}
