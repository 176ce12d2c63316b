/** The leader's work on the whole cluster for `quorate adopt`: checks, the pause, and its end (lib/adopt decides). */

import type { ClusterTask, TaskInput } from "../../adopt/adoption.ts";
import { absentNodes, clusterObstacles, plannedChanges, statusOf } from "../../adopt/checks.ts";
import { endObstacles, isOver, survivingAttributes } from "../../adopt/ending.ts";
import { ADOPTION_GROUP } from "../../adopt/messages.ts";
import { type ConfiguredNode, otherStack, type Stack } from "../../adopt/model.ts";
import {
  isPaused,
  type KeptAttribute,
  type PauseRecord,
  pause,
  pauseRecord,
  resume,
  transientAttributes,
} from "../../adopt/pause.ts";
import { compareServices, runningServices } from "../../adopt/running.ts";
import { descriptionOf, finishedText, recoveryHint, stackName } from "../../adopt/texts.ts";
import { messageOf } from "../../base/error.ts";
import { listText } from "../../base/list-text.ts";
import type { Instant } from "../../base/time/instant.ts";
import { isTrue } from "../../base/truth.ts";
import { attr, type XmlElement } from "../../base/xml/node.ts";
import type { Session } from "../../cli/tool.ts";
import { connectAttributes } from "../../client/attributes.ts";
import { connectCib } from "../../client/cib.ts";
import { connectController } from "../../client/controller.ts";
import { connectCpg } from "../../client/cpg.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";
import { MANAGER_GROUP } from "../../wire/cpg.ts";
import { HOSTS_GROUP } from "../../wire/host-exchange.ts";
import { localInstant } from "../local-time.ts";

/** What a task returns: why it could not be done, otherwise a text for all nodes. */
export interface TaskResult {
  readonly problems: readonly string[];
  readonly text: string;
}

export interface TaskOptions {
  readonly session: Session;
  readonly goal: Stack;
  readonly members: readonly ConfiguredNode[];
}

const managerGroups: Readonly<Record<Stack, ReadonlySet<string>>> = {
  original: new Set(["cib", "crmd", "attrd", "stonith-ng", "pacemakerd", "pcmk"]),
  quorate: new Set([MANAGER_GROUP]),
};
/** Every other group belongs to a program that would lose corosync. */
const knownGroups: ReadonlySet<string> = new Set([
  ...managerGroups.original,
  ...managerGroups.quorate,
  ...[HOSTS_GROUP, ADOPTION_GROUP],
]);

const SCHEMA_FOLDER = "/usr/share/pacemaker";
/** The original takes 20 s to elect a controller after a complete stop. */
const SETTLE_MS = 120_000;
/** How long an action that is pending can take before the change is refused. */
const CHECK_MS = 10_000;
const ATTRIBUTE_MS = 10_000;
const POLL_MS = 250;
/** An idle controller may be about to begin. */
const IDLE_POLLS = 3;

const NO_RECORD: PauseRecord = { services: [], attributes: [] };

const failed = (...problems: readonly string[]): TaskResult => ({ problems, text: "" });

const instantOf = (session: Session): Instant => localInstant(Math.floor(session.now() / 1000));

async function liveCib(session: Session): Promise<XmlElement> {
  const client = await connectCib(session);
  try {
    return (await client.document()).root;
  } finally {
    client.close();
  }
}

/** Returns whether the manager of this node knows that no change is under way; false if it does not answer. */
export function isChangeOver(session: Session): Promise<boolean> {
  return liveCib(session).then(
    (root) => isOver(root, instantOf(session)),
    () => false,
  );
}

export class ClusterTasks {
  private readonly session: Session;
  private isForced = false;
  private isCancelled = false;

  constructor(private readonly options: TaskOptions) {
    this.session = options.session;
  }

  /** Does a task. Errors are problems, too. */
  async run(task: ClusterTask, input: TaskInput): Promise<TaskResult> {
    this.isForced = input.isForced === true;
    this.isCancelled = false;
    try {
      if (task === "check") return await this.check();
      return await (task === "pause" ? this.pause(input) : this.finish(input));
    } catch (error) {
      return failed(messageOf(error));
    }
  }

  /** Lets the task fail instead of waiting for the cluster. */
  cancel(): void {
    this.isCancelled = true;
  }

  private get now(): Instant {
    return instantOf(this.session);
  }

  /** Replaces the cluster options by those of this CIB, in one change. */
  private async replaceOptions(root: XmlElement): Promise<void> {
    const data = sectionOf(root, "crm_config");
    const client = await connectCib(this.session);
    try {
      await client.run({ op: "cib_replace", section: "crm_config", ...(data && { data }) });
    } finally {
      client.close();
    }
  }

  private async isIdle(): Promise<boolean> {
    const controller = await connectController(this.session);
    try {
      return (await controller.ping()).state === "S_IDLE";
    } finally {
      controller.close();
    }
  }

  /** Returns the names of all process groups in the ring. */
  private async groups(): Promise<readonly string[]> {
    const cpg = await connectCpg(this.session.ipc);
    try {
      return [...new Set((await cpg.groups()).map((name) => name.replace(/\0+$/, "")))];
    } finally {
      cpg.close();
    }
  }

  private async obstacles(root: XmlElement): Promise<readonly string[]> {
    const groups = (await this.groups()).filter((name) => !knownGroups.has(name));
    const schema = attr(root, "validate-with") ?? "";
    const isUnknown =
      this.options.goal === "original" && !this.session.exists(`${SCHEMA_FOLDER}/${schema}.rng`);
    return [
      ...clusterObstacles(root, this.now, this.isForced),
      ...(groups.length === 0
        ? []
        : [`other programs use corosync, in the groups ${listText(groups)}; stop them first`]),
      ...(isUnknown ? [`the original cannot read a configuration with the schema ${schema}`] : []),
    ];
  }

  private async check(): Promise<TaskResult> {
    const busy = await this.settle(CHECK_MS);
    const root = await liveCib(this.session);
    const obstacles = await this.obstacles(root);
    const problems = obstacles.length === 0 && busy !== "" ? [busy] : obstacles;
    if (problems.length > 0) return failed(...problems);
    const services = runningServices(statusOf(root, this.now)).map(({ resource }) => resource);
    const nodes = this.options.members.map(({ name }) => name);
    const planned = this.isForced ? plannedChanges(root, this.now) : [];
    const warning =
      planned.length === 0 ? "" : `\nAfterwards, the cluster will ${listText(planned, 5)}.`;
    return {
      problems,
      text: descriptionOf(this.options.goal, nodes, [...new Set(services)]) + warning,
    };
  }

  private async pause({ boots }: TaskInput): Promise<TaskResult> {
    const root = await liveCib(this.session);
    // Somebody may have taken their time to answer.
    const problems = await this.obstacles(root);
    if (problems.length > 0) return failed(...problems);
    const record: PauseRecord = {
      services: runningServices(statusOf(root, this.now)),
      attributes: transientAttributes(root),
      boots,
    };
    await this.replaceOptions(pause(root, record)).catch(async (error: unknown) => {
      // Only the answer may have been lost.
      if (!isPaused(await liveCib(this.session))) throw error;
    });
    return { problems, text: "Maintenance mode is on, and fencing is off" };
  }

  /** Waits until the controller is idle and all members are online with quorum. Returns what is missing in the end, or "". */
  private async settle(limitMs: number): Promise<string> {
    const until = this.session.now() + limitMs;
    for (let idle = 0; ; ) {
      let reason: string;
      try {
        reason = await this.unsettledReason();
      } catch (error) {
        // The manager has just started, and does not serve clients yet.
        reason = messageOf(error);
      }
      if (this.isCancelled) return "a node has left";
      idle = reason === "" ? idle + 1 : 0;
      if (idle === IDLE_POLLS || this.session.now() > until) return reason;
      await this.session.sleep(POLL_MS);
    }
  }

  /** Like `settle`, but throws an error that begins with `text` if it takes too long. */
  private async settled(text: string): Promise<void> {
    const reason = await this.settle(SETTLE_MS);
    if (reason !== "") throw new Error(`${text}: ${reason}`);
  }

  /** Returns what the cluster still has to do; "" if nothing. */
  private async unsettledReason(): Promise<string> {
    const root = await liveCib(this.session);
    const absent = absentNodes(statusOf(root, this.now));
    if (absent.length > 0) return `not online: ${listText(absent)}`;
    if (!isTrue(attr(root, "have-quorum"))) return "no quorum";
    return (await this.isIdle()) ? "" : "actions are pending";
  }

  /** Sets the nodes' attributes again that the previous manager took with it. */
  private async restoreAttributes(attributes: readonly KeptAttribute[]): Promise<void> {
    const until = this.session.now() + ATTRIBUTE_MS;
    const client = await connectAttributes(this.session);
    try {
      for (let isFirst = true; ; isFirst = false) {
        const present = transientAttributes(await liveCib(this.session));
        const known = new Set(present.map(({ node, name }) => `${node} ${name}`));
        const missing = attributes.filter(({ node, name }) => !known.has(`${node} ${name}`));
        if (missing.length === 0) return;
        if (this.session.now() > until) {
          const names = missing.map(({ node, name }) => `${name} of ${node}`);
          throw new Error(`these attributes could not be restored: ${listText(names, 5)}`);
        }
        for (const { node, name, value } of isFirst ? missing : []) {
          await client.update({ name, value, host: node });
        }
        await this.session.sleep(POLL_MS);
      }
    } finally {
      client.close();
    }
  }

  private async finish(input: TaskInput): Promise<TaskResult> {
    const { goal, isRecovery, boots } = input;
    await this.settled("not every node has reported what runs on it");
    const others = (await this.groups()).filter((name) =>
      managerGroups[otherStack(goal)].has(name),
    );
    if (others.length > 0) return failed(`${stackName(otherStack(goal))}'s Pacemaker still runs`);
    const record = pauseRecord(await liveCib(this.session)) ?? (isRecovery ? NO_RECORD : undefined);
    if (record === undefined) {
      const text = "somebody has removed the record of what ran before from the CIB";
      return failed(text, recoveryHint(goal));
    }
    await this.restoreAttributes(survivingAttributes(record, boots));
    await this.settled("the cluster does not settle");
    const root = await liveCib(this.session);
    const problems = endObstacles(root, this.now, record, boots, input);
    if (problems.length > 0) return failed(...problems);
    await this.replaceOptions(resume(root));
    await this.settled("the cluster does not settle after the maintenance").catch(
      (error: unknown) => {
        // A node that is lost from here on is the cluster's own business.
        if (!this.isCancelled) throw error;
      },
    );
    const after = runningServices(statusOf(await liveCib(this.session), this.now));
    return { problems, text: finishedText(goal, compareServices(record.services, after)) };
  }
}
