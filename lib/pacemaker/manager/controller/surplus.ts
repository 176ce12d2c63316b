/**
 * Finds the copies that a takeover without fencing has left over, as after a pause or a split. If
 * the ordinary plan has not begun to stop them within a moment, they stop without it, whatever it
 * waits for (BEHAVIOUR.md "Stopping without the scheduler").
 */

import { listText } from "../../../base/list-text.ts";
import { idOf, type XmlElement } from "../../../base/xml/node.ts";
import type { CibDoc } from "../../cib/document.ts";
import type { ScheduleResult } from "../../scheduler/api.ts";
import { isTooActive, newestFirst } from "../../status/active.ts";
import { isKnownDown, lastEntry } from "../../status/activity.ts";
import { withNeeded } from "../../status/dependencies.ts";
import { OpStatus, parseOperation } from "../../status/history.ts";
import type { ClusterStatus, ResourceState } from "../../status/state.ts";
import { readStatus } from "../../status/status.ts";
import { leavesOf, rootOf, withoutInstance } from "../../status/tree.ts";
import { historiesOf } from "../../status/unreached.ts";
import type { Context } from "../context.ts";
import { isOneCopy } from "../doubts/migrations.ts";
import { hasFailedProbe } from "../doubts/out-of-reach.ts";
import type { Membership } from "../membership.ts";
import { hostOf } from "../remote/state.ts";
import { nameIn, nodeStates } from "../status-section.ts";
import type { SurplusCopy } from "./stop-plan.ts";
import type { Transition } from "./transition.ts";

/** Enough for a plan that nothing holds up, which knows best which copy should stay. */
const PATIENCE_MS = 500;

/** The least time between two looks at all histories. After a manager's restart, each of its probes asks for one. */
const LOOK_MS = 200;

interface Place {
  readonly id: string;
  readonly node: string;
  /** Only a claim says that the resource may be there: its probe has not answered, or has to wait. */
  readonly isUnprobed: boolean;
}

export interface SurplusPort {
  /** Returns what the scheduler would get now. */
  input(): CibDoc;
  /** Returns the claims on a node that its history does not confirm yet. */
  unprobed(state: XmlElement): readonly string[];
  /** Returns whether a migration leads from or to a node. The copy that is known at its other end may then be the same one. */
  isMigrating(resource: string, node: string): boolean;
  stop(copies: readonly SurplusCopy[], earlier: Transition | undefined): Transition | undefined;
}

/** Returns whether a resource is known to be up or starting, and has not been told to stop. */
export function isCopy(history: XmlElement): boolean {
  const entry = lastEntry(history);
  if (entry === undefined || isKnownDown(history) || hasFailedProbe(history)) return false;
  const { task, status } = parseOperation(entry);
  return task !== "stop" && (task !== "monitor" || status !== OpStatus.pending);
}

export class Surplus {
  /** Reading all histories takes time, so that is done only after an event that can bring a copy. */
  private isSuspected = true;
  /** What the scheduler's last plan stops of resources that are active on several nodes. */
  private unwanted: readonly Pick<SurplusCopy, "id" | "node">[] = [];
  private last: { readonly plan: Transition; readonly copies: readonly SurplusCopy[] } | undefined;

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly port: SurplusPort,
  ) {}

  /** A new membership is being formed. */
  reset(): void {
    this.context.cancel("surplus");
    this.unwanted = [];
    this.last = undefined;
    this.suspect();
  }

  suspect(): void {
    this.isSuspected = true;
  }

  /** Takes each whole plan, also one that has to wait. */
  planned({ findings, graph }: ScheduleResult): void {
    const twice = findings.flatMap((one) => (one.kind === "too-active" ? one.resource : []));
    const actions = twice.length > 0 ? graph.synapses.flatMap((one) => one.actions) : [];
    this.unwanted = actions.flatMap(({ operation, primitive, node }) =>
      operation === "stop" && primitive && node && twice.includes(primitive.id)
        ? { id: primitive.id, node: node.name }
        : [],
    );
    if (twice.length > 0) this.suspect();
  }

  /** Called in every step of the controller. */
  consider(): void {
    const { context } = this;
    if (!this.isSuspected || !this.membership.isSettled || context.isSet("surplus")) return;
    this.isSuspected = false;
    if (!context.options.takesOverUnfenced) return;
    if (this.doubled().size > 0) context.after("surplus", PATIENCE_MS, () => this.stop());
    else context.after("surplus", LOOK_MS);
  }

  /** Returns every copy that is known or claimed on a node in reach. */
  private places(): readonly Place[] {
    const { doc } = this.context;
    return nodeStates(doc).flatMap((state) => {
      const { id, uname } = nameIn(state);
      if (!this.membership.isMember(hostOf(doc, id) ?? uname)) return [];
      const known = historiesOf(state).filter(isCopy).map(idOf);
      return [
        ...known.map((one) => ({ id: one, node: uname, isUnprobed: false })),
        ...this.port.unprobed(state).map((one) => ({ id: one, node: uname, isUnprobed: true })),
      ];
    });
  }

  /** Returns the places, by resource that has several. */
  private doubled(): ReadonlyMap<string, readonly Place[]> {
    const { doc, settings } = this.context;
    const isSingle = (id: string): boolean => {
      const primitive = settings.isTakenOverUnfenced(id) ? settings.primitive(id) : undefined;
      if (primitive === undefined || primitive.fenceDevice) return false;
      return rootOf(primitive).clone === undefined && !rootOf(primitive).bundle;
    };
    const isMoving = ([one, other, third]: readonly Place[]): boolean =>
      third === undefined && isOneCopy(doc, one!.id, [one!.node, other!.node]);
    return new Map(
      [...Map.groupBy(this.places(), ({ id }) => id)].filter(
        ([id, own]) => own.length > 1 && isSingle(id) && !isMoving(own),
      ),
    );
  }

  private stop(): void {
    if (!this.membership.isSettled) this.suspect();
    const found = this.membership.isSettled ? this.find() : [];
    const open = this.last?.plan.engine.outstanding() ?? [];
    const going = (this.last?.copies ?? []).filter((copy) =>
      open.some(({ primitive, node }) => primitive?.id === copy.id && node?.name === copy.node),
    );
    const news = found.filter((copy) => !going.some(({ id }) => id === copy.id));
    if (news.length === 0) return;
    const names = listText(news.map(({ id, node }) => `${id} on ${node}`));
    this.context.log("warning", `Active on several nodes: stopping ${names} without waiting`);
    const copies = [...going, ...news];
    const plan = this.port.stop(copies, this.last?.plan);
    this.last = plan && { plan, copies };
  }

  private find(): readonly SurplusCopy[] {
    const doubled = this.doubled();
    if (doubled.size === 0) return [];
    const status = readStatus(this.port.input(), this.context.instant());
    const placed = new Set(this.places().map(({ id }) => withoutInstance(id)));
    const leaves = status.resources
      .flatMap(leavesOf)
      .filter(({ active, name }) => active.length > 0 || placed.has(name));
    const leftAlone = leaves.filter(({ managed }) => !managed).map(({ name }) => name);
    const needed = withNeeded(status, leftAlone);
    const nodesOf = (places: readonly Place[], isUnprobed: boolean): readonly string[] =>
      places.flatMap((one) => (one.isUnprobed === isUnprobed ? one.node : []));
    const withKnown = nodesOf([...doubled.values()].flat(), false);
    return leaves
      .filter((leaf) => !needed.has(leaf.name))
      .flatMap((leaf) => {
        const places = doubled.get(leaf.id) ?? [];
        const known = nodesOf(places, false);
        const unprobed = nodesOf(places, true);
        // Of copies that are all only claimed one stays, if possible beside the rest of its service.
        const spared = known[0] ?? unprobed.find((one) => withKnown.includes(one)) ?? unprobed[0];
        return [
          ...(isTooActive(leaf) ? this.surplusOf(status, leaf, known) : []),
          ...this.unprobedOf(
            status,
            leaf,
            unprobed.filter((node) => node !== spared),
          ),
        ];
      });
  }

  /** Beside a copy that stays, one that may exist is stopped. */
  private unprobedOf(
    status: ClusterStatus,
    { id, multipleActive }: ResourceState,
    nodes: readonly string[],
  ): readonly SurplusCopy[] {
    if (multipleActive === "block") return [];
    const all = status.nodes.map(({ name }) => name);
    return nodes
      .filter((node) => !this.context.settings.isUnmanaged(id, node))
      .filter((node) => !this.port.isMigrating(id, node))
      .map((node) => ({ id, node, others: all.filter((other) => other !== node) }));
  }

  /** One copy serves the nodes that have none: it stays, or stops last if `multiple-active` stops all. */
  private surplusOf(
    status: ClusterStatus,
    { id, active, multipleActive }: ResourceState,
    doubled: readonly string[],
  ): readonly SurplusCopy[] {
    const nodes = newestFirst(status, id, active)
      .map(({ name }) => name)
      .filter((name) => doubled.includes(name));
    if (nodes.length < 2) return [];
    const isWanted = (node: string): boolean =>
      !this.unwanted.some((one) => one.id === id && one.node === node);
    const main = nodes.find(isWanted) ?? nodes[0]!;
    const all = status.nodes.map(({ name }) => name);
    return nodes
      .filter((node) => node !== main || multipleActive !== "stop_unexpected")
      .map((node) => ({
        id,
        node,
        others: (node === main ? nodes : all).filter((other) => other !== node),
      }));
  }
}
