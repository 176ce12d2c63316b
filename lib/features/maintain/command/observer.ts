/** Collects what the core of `quorate maintain` sees. */

import type { Session } from "../../../cli/tool.ts";
import { connectAttributes } from "../../../client/attributes.ts";
import { ManagerError } from "../../../client/pacemaker.ts";
import type { ControlPorts } from "../../../control/change/ports.ts";
import { withControllerState } from "../../../control/command/settling.ts";
import { unrest } from "../../../control/rest.ts";
import { ringKnowledge } from "../../../diagnosis/command/ring-knowledge.ts";
import type { VoteFacts } from "../../../diagnosis/forecast/votes.ts";
import { votesOf } from "../../../diagnosis/forecast/votes.ts";
import { AgentTrials } from "../../../host/agents/trials.ts";
import { statusIn } from "../../../host/status-in.ts";
import { withoutCauses } from "../../../pacemaker/cib/causes.ts";
import { cibDoc } from "../../../pacemaker/cib/document.ts";
import { testedAttributes } from "../../../pacemaker/rules/tested-attributes.ts";
import { missingVote } from "../../../pacemaker/status/quorum-device.ts";
import type { ClusterStatus } from "../../../pacemaker/status/state.ts";
import { turnOf } from "../../../pacemaker/status/turns.ts";
import { askDeviceState } from "../../../tools/corosync/device-state.ts";
import { localName } from "../../../tools/host/local-name.ts";
import type { Sight } from "../events.ts";
import type { QuorumOutlook } from "../obstacles.ts";
import { complaintsOn } from "./complaints.ts";
import { splitByEncryption } from "./encryption.ts";

export function quorumOutlook(
  votes: VoteFacts,
  members: readonly string[],
  name: string,
): QuorumOutlook {
  const others = members.filter((member) => member !== name);
  if (votesOf(votes, members, others).isQuorate) return "kept";
  const isShort = votesOf(votes, members, members).votes < votes.expected;
  return isShort && others.length > 0 ? "lost-for-now" : "lost";
}

/** A rule takes a value that is not written yet for one that is not set. */
async function unwrittenAttributes(
  session: Session,
  status: ClusterStatus,
): Promise<readonly string[]> {
  const isEmpty = (value = ""): boolean => value === "" || value === "0";
  const lacking = (name: string): readonly string[] =>
    status.nodes.flatMap((node) =>
      node.online && isEmpty(node.attributes.get(name)) ? node.name : [],
    );
  const tested = new Set(status.cib.constraints.flatMap(({ xml }) => testedAttributes(xml)));
  const names = [...tested].filter((name) => lacking(name).length > 0);
  if (names.length === 0) return [];
  const client = await connectAttributes(session);
  const found: string[] = [];
  try {
    for (const name of names) {
      const values = await client.query(name).catch((error: unknown) => {
        if (error instanceof ManagerError) return [];
        throw error;
      });
      const waiting = values.filter(
        ({ host, value }) => !isEmpty(value) && lacking(name).includes(host),
      );
      found.push(...waiting.map(({ host }) => `${name} of ${host}`));
    }
  } finally {
    client.close();
  }
  return found;
}

export class HostObserver {
  /** By the step of the turn: agents are asked once before the work, and once after it. */
  private readonly complaints = new Map<string, ReadonlyMap<string, string>>();
  private trials: AgentTrials | undefined;

  /** @param node undefined until the manager on this host has told its name */
  constructor(
    private readonly session: Session,
    private readonly ports: ControlPorts,
    private node: string | undefined,
    private readonly isElsewhere: boolean,
  ) {}

  async look(): Promise<Sight> {
    const { session, ports } = this;
    const node = this.node ?? (await localName(session));
    const [controller, read] = await withControllerState(session, () => ports.cib.query());
    // What the core reads in the status can go into a turn, which the metrics give to anybody.
    const [doc, status] = [read!, statusIn(session, cibDoc(withoutCauses(read!.root)))];
    const own = status.nodes.find(({ name }) => name === node);
    if (own !== undefined) this.node = node;
    const step = (own?.online && !this.isElsewhere && turnOf(own, status.now)?.step) || "";
    const isDue = /^(draining|returning)$/.test(step) && !this.complaints.has(step);
    if (isDue && unrest(controller, status) === undefined) {
      this.trials ??= new AgentTrials(session.tools.linked);
      this.complaints.set(step, await complaintsOn(this.trials, status, own!));
      return await this.look();
    }
    const voters = status.nodes.filter(({ isRemote }) => !isRemote);
    const ring = await ringKnowledge(session, voters);
    const quorum = quorumOutlook(ring.votes, ring.members, node);
    const unwritten = await unwrittenAttributes(session, status);
    const device = quorum === "kept" ? undefined : await askDeviceState(session.ipc);
    return {
      doc,
      status,
      node,
      controller,
      quorum,
      ring,
      deviceTrouble: missingVote(status, device)?.what,
      split: voters.length > 1 ? await splitByEncryption(session) : undefined,
      unwritten,
      complaints: this.complaints.get(step),
    };
  }
}
