/** What the subcommands of `quorate service` do with the cluster. */

import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { didYouMean } from "../../../base/nearest.ts";
import type { Session } from "../../../cli/tool.ts";
import { changeNewest, expectDone } from "../../../control/change/commit.ts";
import type { ChangeCaller } from "../../../control/change/policy.ts";
import type { ReviewOptions } from "../../../control/change/review.ts";
import { forgetFitness } from "../../../control/command/cleanup.ts";
import { expectRest, untilRest } from "../../../control/command/settling.ts";
import { statusIn } from "../../../control/command/status-in.ts";
import { explanationOf } from "../../../control/command/why.ts";
import type { Ports } from "../../../crm/ports.ts";
import { servicePlan } from "../../../findings/services.ts";
import { clusterInstant } from "../../../host/local-time.ts";
import type { CibDoc } from "../../../pacemaker/cib/document.ts";
import { upgradedIfPossible } from "../../../pacemaker/cib/upgrade.ts";
import { withoutPlanNumber } from "../../../pacemaker/render/edit-plan.ts";
import { schedule } from "../../../pacemaker/scheduler/schedule.ts";
import { addedServices, isCloned, serviceParts } from "../../../pacemaker/status/services.ts";
import type { ClusterStatus, ResourceState } from "../../../pacemaker/status/state.ts";
import { openLivePorts } from "../../../shell/ports.ts";

export class ServiceInCluster {
  readonly ports: Ports;
  readonly name: string;

  /** @param words the arguments of the command @throws CrmError */
  constructor(
    readonly session: Session,
    words: readonly string[],
  ) {
    const [name, ...rest] = words;
    if (name === undefined || rest.length > 0) {
      throw new CrmError("give the name of one service; see quorate help service", Exit.usage);
    }
    this.name = name;
    this.ports = openLivePorts(session);
  }

  statusOf(doc: CibDoc): ClusterStatus {
    return statusIn(this.session, doc);
  }

  /** @throws CrmError if there is no such service */
  partsIn(doc: CibDoc): readonly ResourceState[] {
    const status = this.statusOf(doc);
    const parts = serviceParts(status, this.name);
    if (parts.length > 0) return parts;
    const known = addedServices(status);
    const text = `"quorate service add" has added no service ${this.name}`;
    throw new CrmError(`${text}${didYouMean(this.name, known)}`, Exit.noSuch);
  }

  async parts(): Promise<readonly ResourceState[]> {
    return this.partsIn(await this.ports.cib.query());
  }

  /** Returns the node to which the scheduler would bring the whole service; undefined for none. */
  plannedNode(doc: CibDoc): string | undefined {
    const plan = schedule(upgradedIfPossible(doc), clusterInstant(this.session));
    const { running } = servicePlan(plan);
    const parts = this.partsIn(doc);
    if (!parts.every(({ name, managed }) => managed && running.has(name))) return undefined;
    return plan.placements.get(parts.find((part) => !isCloned(part))?.id ?? "");
  }

  /** Returns what `quorate explain` says about the first part for which `isWrong` holds. */
  reason(doc: CibDoc, isWrong: (part: ResourceState) => boolean): string {
    return explanationOf(this.statusOf(doc), [this.partsIn(doc).find(isWrong)?.name ?? this.name]);
  }

  /** Prints what `crm configure plan` would. */
  async showPlan(live: CibDoc, edited: CibDoc): Promise<void> {
    const report = await this.ports.cluster.plan(live, edited);
    this.session.print(withoutPlanNumber(report.print("text", "")));
  }

  /** Waits until the parts are as wanted, or the cluster does nothing more. Returns its CIB then. */
  async until(isDone: (parts: readonly ResourceState[]) => boolean): Promise<CibDoc> {
    const wait = { isDone: (status: ClusterStatus) => isDone(serviceParts(status, this.name)) };
    expectRest(await untilRest(this.session, () => this.ports.cib.query(), wait));
    return await this.ports.cib.query();
  }

  /** The cluster keeps the failures and scores of deleted parts, which would count for new ones with their names. */
  async forget(parts: readonly ResourceState[]): Promise<void> {
    await forgetFitness(this.session, parts, this.statusOf(await this.ports.cib.query()).nodes);
    for (const resource of new Set(parts.map(({ name }) => name))) {
      await this.ports.cluster
        .resourceReport("refresh", { resource, force: true })
        .catch((error) => {
          if (!(error instanceof CrmError && error.exit === Exit.noSuch)) throw error;
        });
    }
  }

  /** Changes the newest configuration. @throws CrmError */
  async change(
    caller: ChangeCaller,
    edit: (doc: CibDoc) => CibDoc,
    options?: ReviewOptions,
  ): Promise<void> {
    expectDone(await changeNewest(this.ports, caller, (doc) => edit(doc).root, options));
  }
}
