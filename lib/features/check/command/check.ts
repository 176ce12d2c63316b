/** Collects the facts for `quorate check`: the configuration, agents, this host and, over the ring, the other hosts. */

import { inputs } from "../../../base/input-kinds.ts";
import { isNodeAddress } from "../../../base/ip-address.ts";
import { decodeText } from "../../../base/text-bytes.ts";
import type { Session } from "../../../cli/tool.ts";
import { cibFileFromEnvironment } from "../../../client/cib-source.ts";
import { type CorosyncConfig, readConfig } from "../../../corosync/conf/config.ts";
import { confPath } from "../../../corosync/conf/path.ts";
import type { AgentPort } from "../../../crm/ports.ts";
import {
  fencingsNow,
  lookForAbsent,
  troubledNodes,
} from "../../../diagnosis/command/absent-nodes.ts";
import { clusterFacts, factsWithStatus } from "../../../diagnosis/command/cluster-facts.ts";
import { withCorosyncDeadline } from "../../../diagnosis/command/corosync-deadline.ts";
import {
  alwaysQuorate,
  judgedSurvival,
  liveLossFacts,
} from "../../../diagnosis/command/live-survival.ts";
import { askManagers } from "../../../diagnosis/command/other-members.ts";
import { pastFinding } from "../../../diagnosis/command/past-findings.ts";
import { startTrouble } from "../../../diagnosis/command/start-trouble.ts";
import { NO_TAKEOVER, survivalFindings } from "../../../diagnosis/command/survival-findings.ts";
import type { NodeObservations } from "../../../diagnosis/findings/absence/report.ts";
import { enabledAlerts } from "../../../diagnosis/findings/alerts.ts";
import { asConfigured } from "../../../diagnosis/findings/configuration.ts";
import { agentName, type Facts, primitivesOf } from "../../../diagnosis/findings/facts.ts";
import type { CheckFinding } from "../../../diagnosis/findings/finding.ts";
import { bySeriousness, findings } from "../../../diagnosis/findings/findings.ts";
import { loopFindings } from "../../../diagnosis/findings/holds.ts";
import { clusterAddresses } from "../../../diagnosis/findings/networks.ts";
import type { Unchecked } from "../../../diagnosis/findings/text.ts";
import { silentHostFindings } from "../../../diagnosis/findings/unanswered.ts";
import { loopAhead } from "../../../diagnosis/forecast/loop.ts";
import type { LossFacts } from "../../../diagnosis/forecast/node-loss.ts";
import type { PastFailure } from "../../../diagnosis/forecast/past-failure.ts";
import { HostAgents } from "../../../host/agents/agent-port.ts";
import { hostHealth } from "../../../host/host-health.ts";
import { statusIn } from "../../../host/status-in.ts";
import type { CibDoc } from "../../../pacemaker/cib/document.ts";
import { requireVisible } from "../../../pacemaker/status/hidden.ts";
import type { ClusterStatus } from "../../../pacemaker/status/state.ts";
import { askDeviceState } from "../../../tools/corosync/device-state.ts";
import { fencingLoops, fullDisks, nodeHistory } from "../../../tools/history/latest.ts";
import { PastReader } from "../../../tools/history/past-reader.ts";
import { localName } from "../../../tools/host/local-name.ts";
import type { HealthQuestion, HostHealth } from "../../../wire/host-health.ts";
import { IpcError } from "../../../wire/ipc/transport.ts";
import { refusedReplicaFindings } from "../standby/replicas.ts";
import { readConfiguration, readText } from "./configuration-file.ts";
import { askSbd } from "./sbd-health.ts";
import { changesOf, isForCib, type TrialEffort, triedFindings } from "./tried.ts";

export interface CollectedFacts {
  readonly facts: Facts;
  readonly unchecked: Unchecked | undefined;
  /** Those of them that were asked in vain. The others could not be asked. */
  readonly silent?: readonly string[];
  /** It remembers the meta-data that it has read. */
  readonly agents: AgentPort;
  readonly loss: LossFacts | undefined;
  readonly past?: readonly PastFailure[];
}

/** Returns the CIB; undefined if the cluster does not run on this host. */
async function readCib(
  session: Session,
  file: string | undefined,
  ring: CorosyncConfig | undefined,
): Promise<CibDoc | undefined> {
  try {
    return await readConfiguration(session, file, ring);
  } catch (error) {
    if (!(error instanceof IpcError) || error.code === "denied") throw error;
    return undefined;
  }
}

/** Returns what the hosts are asked about: names of nodes, names in corosync.conf, and agents of resources. */
async function questionFor(
  session: Session,
  confFile: string,
  status: ClusterStatus | undefined,
): Promise<HealthQuestion> {
  const text = session.exists(confFile)
    ? decodeText(await session.readFile(confFile, inputs.corosyncConf))
    : "";
  const links = readConfig(text, confFile).config?.nodes.flatMap((node) => node.links) ?? [];
  const named = links.filter((link) => link !== undefined && !isNodeAddress(link));
  const nodes = status?.nodes.filter(({ kind }) => kind === "member").map(({ name }) => name);
  const primitives = status?.cib.resources.flatMap(primitivesOf) ?? [];
  return {
    at: session.now(),
    names: [...new Set([...(nodes ?? []), ...named])].filter((name) => name !== undefined),
    agents: [...new Set(primitives.map(agentName))],
    addresses: status ? clusterAddresses(status) : [],
    alerts: status ? enabledAlerts(status.cib.doc.root) : [],
  };
}

/** Returns the name of this node; undefined if CIB_file is used where no cluster runs. */
async function ownNode(session: Session, isSaved: boolean): Promise<string | undefined> {
  try {
    return await localName(session);
  } catch (error) {
    if (isSaved && error instanceof IpcError) return undefined;
    throw error;
  }
}

interface Wanted {
  readonly file: string | undefined;
  readonly conf?: string | undefined;
  readonly version: string;
  /** The CIB is read with the rights of this session. */
  readonly reader?: Session;
  /** A standby check is about to replace the doubts about the nodes, so they do not count. */
  readonly checksStandbys?: boolean;
  /** Nobody reads why a node is missing, so no port is tried. */
  readonly isUnattended?: boolean;
  /** The CIB, if it has been read already. */
  readonly doc?: CibDoc;
  /** The status of that CIB, if it has been read too. */
  readonly status?: ClusterStatus | undefined;
  /** How long the other hosts can take. */
  readonly patienceMs?: number;
}

/** Returns the votes, and what was seen of the missing nodes. */
async function ringFactsOf(
  session: Session,
  status: ClusterStatus | undefined,
  isSaved: boolean,
  isUnattended: boolean,
): Promise<NodeObservations & { readonly ring?: LossFacts | undefined }> {
  if (status === undefined) return {};
  if (isSaved) return { ring: alwaysQuorate(status) };
  const absences = await lookForAbsent(session, status, isUnattended ? "glance" : "knock");
  const names = isUnattended ? [] : troubledNodes(status).map(({ name }) => name);
  return {
    absences,
    fencings: await fencingsNow(session, status),
    history: names.length === 0 ? [] : await nodeHistory(session, names),
    ring: await liveLossFacts(session, status, absences),
  };
}

/**
 * Collects the facts about the running cluster, or about the configuration in a file.
 * @param conf the corosync.conf that belongs to the file
 * @param version of this program
 */
export async function collectFacts(caller: Session, wanted: Wanted): Promise<CollectedFacts> {
  const session = withCorosyncDeadline(caller);
  const { file, conf, reader = session } = wanted;
  const savedRing =
    conf === undefined
      ? undefined
      : { file: conf, text: await readText(session, conf, inputs.corosyncConf) };
  const savedConfig = savedRing && readConfig(savedRing.text, savedRing.file).config;
  const doc = wanted.doc ?? (await readCib(reader, file, savedConfig));
  try {
    return await factsAbout(session, wanted, doc, savedRing);
  } catch (error) {
    // A manager that waits for corosync serves only the CIB, and any manager can end between two questions.
    const isGone = error instanceof IpcError && ["refused", "closed", "again"].includes(error.code);
    const isLive = (wanted.doc ?? file ?? cibFileFromEnvironment(session)) === undefined;
    if (!isGone || !isLive || doc === undefined) throw error;
    return await factsAbout(session, wanted, undefined, savedRing);
  }
}

/** @param doc undefined if the cluster does not run on this host */
async function factsAbout(
  session: ReturnType<typeof withCorosyncDeadline>,
  wanted: Wanted,
  doc: CibDoc | undefined,
  savedRing: Facts["savedRing"],
): Promise<CollectedFacts> {
  const { file, version, checksStandbys = false } = wanted;
  const isUnattended = wanted.isUnattended === true;
  const agents = new HostAgents(session);
  const cluster =
    doc && (await factsWithStatus(doc.root, wanted.status ?? statusIn(session, doc), agents));
  const isSaved = (file ?? cibFileFromEnvironment(session)) !== undefined;
  if (cluster !== undefined && !isSaved) requireVisible(cluster.status);
  const { ring, ...nodes } = await ringFactsOf(session, cluster?.status, isSaved, isUnattended);
  const [past, disks, loops] = await Promise.all([
    cluster && !isSaved && !checksStandbys ? new PastReader(session).failures(cluster.status) : [],
    file === undefined ? fullDisks(session, isSaved ? undefined : cluster?.status) : undefined,
    isSaved ? undefined : fencingLoops(session),
  ]);
  const loss = ring && { ...ring, past };
  const here =
    cluster === undefined || file !== undefined
      ? session.hostName
      : await ownNode(session, isSaved);
  if (file !== undefined || here === undefined) {
    return {
      facts: { cluster, isSaved, savedRing, hosts: new Map() },
      unchecked: undefined,
      agents,
      loss,
    };
  }
  const confFile = confPath(session.env);
  const question = await questionFor(session, confFile, cluster?.status);
  const online = cluster?.status.nodes.filter(({ kind, online }) => kind === "member" && online);
  const others = (online ?? []).map(({ name }) => name).filter((name) => name !== here);
  // This host's manager is asked too, because it may still run an older version than this program.
  const { hosts, reason } =
    others.length === 0
      ? { hosts: new Map<string, HostHealth>(), reason: "" }
      : await askManagers(session, [here, ...others], question, wanted.patienceMs);
  const own = hosts.get(here) ?? (await hostHealth(session.ipc, question, { version, confFile }));
  const missing = others.filter((name) => !hosts.has(name));
  const quorumDevice = isSaved ? undefined : await askDeviceState(session.ipc);
  return {
    agents,
    loss,
    past,
    facts: {
      cluster: cluster && { ...cluster, quorumDevice, votes: loss?.count },
      isSaved,
      hosts: new Map([[here, own], ...hosts]).set(here, own),
      sbd: isSaved ? undefined : cluster && (await askSbd(session, cluster)),
      fullDisks: disks,
      fencingLoops: loops,
      ...nodes,
      now: session.clusterTime(),
      isCorosyncSilent: session.isCorosyncSilent(),
      startTrouble: cluster === undefined ? await startTrouble(session) : undefined,
    },
    unchecked: missing.length === 0 ? undefined : { hosts: missing, reason: reason ?? "no answer" },
    silent: reason === undefined ? missing : [],
  };
}

/** Returns everything that needs attention, with what the loss of each node would do. */
export function allFindings(
  {
    facts,
    loss,
    past = [],
    silent = [],
  }: Pick<CollectedFacts, "facts" | "loss" | "past" | "silent">,
  checksStandbys = false,
  answers = facts.cluster ? judgedSurvival(facts.cluster.status, loss) : [],
): readonly CheckFinding[] {
  const loop = facts.cluster && facts.isSaved ? loopAhead(facts.cluster.status) : [];
  const risks = survivalFindings(answers).map((one) => asConfigured(facts.cluster!, one));
  // The standby check says more about replicas.
  const replicas = facts.cluster && !checksStandbys ? refusedReplicaFindings(facts.cluster) : [];
  return bySeriousness([
    ...findings(facts),
    ...silentHostFindings(silent),
    ...replicas,
    ...past.map(pastFinding),
    ...risks,
    ...loopFindings(loop),
  ]);
}

/** A saved status says nothing about the cluster as it is now, so it is no reason to fence a node or to clear a failure. */
function withoutLiveCommands(finding: CheckFinding): CheckFinding {
  const isLive = changesOf(finding.remedies).some(
    (one) => one.on === undefined && one.isTemplate !== true && !isForCib(one),
  );
  return isLive ? { ...finding, remedies: [] } : finding;
}

/** Returns some of the findings about these facts as they are shown: with advice that was tried on a copy. */
export async function withTriedAdvice(
  session: Session,
  { facts, agents, loss }: CollectedFacts,
  found: readonly CheckFinding[],
  effort: TrialEffort = {},
): Promise<readonly CheckFinding[]> {
  if (facts.cluster === undefined) return found;
  return await triedFindings(
    {
      session,
      agents,
      ...effort,
      facts: facts.cluster,
      factsOf: (doc) => clusterFacts(session, doc, agents),
      findingsOf: (cluster) => findings(cluster === facts.cluster ? facts : { ...facts, cluster }),
      costlyFindingsOf: (id, { status }) =>
        id === NO_TAKEOVER ? survivalFindings(judgedSurvival(status, loss)) : [],
    },
    facts.isSaved === true ? found.map(withoutLiveCommands) : found,
  );
}
