/** Selects the steps of a plan that end a second copy (OVERLAP.md "Second copies"). */
import type { Excess } from "../../scheduler/api.ts";
import { type GraphAction, isFencing, type Synapse } from "../../scheduler/graph/model.ts";
import { withoutInstance } from "../../status/tree.ts";
import { INFINITE_PRIORITY } from "../../transition/engine.ts";
import type { Doubts } from "../doubts/doubts.ts";
import { STOPPING_OPERATIONS } from "../executor/overtaking.ts";
import { isProbe } from "../operations/history.ts";
import type { Unfinished } from "./unfinished.ts";

const nameOf = ({ primitive }: GraphAction): string => withoutInstance(primitive?.id ?? "");
const nodeOf = ({ node }: GraphAction): string => node?.name ?? "";
const isStopping = ({ operation }: Unfinished): boolean => STOPPING_OPERATIONS.has(operation ?? "");

function takesDown(action: GraphAction): boolean {
  const { kind, operation, attributes } = action;
  if (kind === "pseudo_event") return !isFencing(action);
  const meant = operation === "notify" ? attributes.get("CRM_meta_notify_operation") : operation;
  return meant === "cancel" || STOPPING_OPERATIONS.has(meant ?? "");
}

const reportsEnd = (action: GraphAction): boolean =>
  takesDown(action) &&
  (action.kind === "pseudo_event" || action.attributes.get("CRM_meta_notify_type") === "post");

export class CopyPart {
  private readonly steps: ReadonlyMap<number, Synapse>;
  private readonly actions: readonly GraphAction[];
  private readonly byName: ReadonlyMap<string, readonly GraphAction[]>;
  private readonly unfinished: ReadonlyMap<string, readonly Unfinished[]>;
  /** The actions of the part, and what each waits for. */
  private readonly inputs = new Map<GraphAction, readonly GraphAction[]>();

  constructor(
    synapses: readonly Synapse[],
    excesses: readonly Excess[],
    unfinished: readonly Unfinished[],
    private readonly doubts: Pick<Doubts, "isClaimed" | "mayBeSecond">,
  ) {
    this.steps = new Map(synapses.flatMap((one) => one.actions.map(({ id }) => [id, one])));
    this.actions = synapses.flatMap(({ actions }) => actions);
    const operations = this.actions.filter(({ kind }) => kind === "rsc_op");
    this.byName = Map.groupBy(operations, nameOf);
    this.unfinished = Map.groupBy(unfinished, ({ resource }) => withoutInstance(resource ?? ""));
    for (const excess of excesses) this.addEndOf(excess);
    this.addNotifications();
    for (const probe of operations.filter(isProbe))
      if (doubts.mayBeSecond(nameOf(probe), nodeOf(probe))) this.addProbe(probe);
  }

  /** No abort ends the stops: after half a restart, the next plan would see only one copy, and keep it. */
  get synapses(): readonly Synapse[] {
    // An instance that is busy would hear of the stop only when its operation has ended.
    const isKept = (one: GraphAction): boolean =>
      one.operation !== "notify" || this.workOn(one).length === 0;
    const kept = (all: readonly GraphAction[]): readonly GraphAction[] =>
      all.flatMap((one) => (isKept(one) ? one : kept(this.inputs.get(one) ?? [])));
    return [...this.inputs.keys()].filter(isKept).map((one, id) => ({
      id,
      priority: isProbe(one) ? 0 : INFINITE_PRIORITY,
      actions: [one],
      inputs: kept(this.inputs.get(one)!),
    }));
  }

  private workOn(action: GraphAction): readonly Unfinished[] {
    const own = this.unfinished.get(nameOf(action)) ?? [];
    return own.filter(({ nodes }) => nodes[0] === nodeOf(action));
  }

  /** Only a resource that is claimed can turn out to need the copy, so other probes do not count. */
  private inputsOf({ id }: GraphAction): readonly GraphAction[] {
    return (this.steps.get(id)?.inputs ?? [])
      .map((one) => this.steps.get(one.id)?.actions[0] ?? one)
      .filter((one) => !isProbe(one) || this.doubts.isClaimed(nameOf(one), nodeOf(one)));
  }

  private before(action: GraphAction): readonly GraphAction[] {
    const found = new Set(this.inputsOf(action));
    for (const one of found) for (const input of this.inputsOf(one)) found.add(input);
    return [...found];
  }

  private addProbe(probe: GraphAction): void {
    if (this.workOn(probe).length === 0 && this.inputsOf(probe).every(isProbe))
      this.inputs.set(probe, []);
  }

  private addEndOf(excess: Excess): void {
    const name = withoutInstance(excess.resource);
    const work = this.unfinished.get(name) ?? [];
    // This plan may prefer the copy that is already going down.
    if (work.some(isStopping)) return;
    const task = excess.kind === "too-many" ? excess.task : "stop";
    const copies = excess.kind === "too-active" ? excess.nodes : [];
    const claimed = copies.filter((node) => work.some((w) => w.isProbe && w.nodes[0] === node));
    // A known copy does not stop for one that only a claim shows, nor does what uses it.
    const spares = claimed.length > 0 && claimed.length < copies.length;
    const ends = (this.byName.get(name) ?? []).filter(
      (one) => one.operation === task && (!spares || claimed.includes(nodeOf(one))),
    );
    // One copy also serves the nodes that have none.
    const main = copies.find((node) => !ends.some((end) => nodeOf(end) === node)) ?? copies[0];
    for (const end of ends) {
      const usesCopy = (one: GraphAction): boolean =>
        one.kind === "rsc_op" &&
        (nodeOf(one) === nodeOf(end) || (nodeOf(end) === main && !copies.includes(nodeOf(one))));
      this.addEnd(end, main === undefined ? () => true : usesCopy, spares);
    }
  }

  /** Adds a stop or demotion with all that comes before it, unless that includes a start, a migration or fencing. */
  private addEnd(end: GraphAction, uses: (one: GraphAction) => boolean, spares: boolean): void {
    const earlier = this.before(end);
    for (const probe of earlier.filter(isProbe)) this.addProbe(probe);
    if (!earlier.every((one) => this.steps.has(one.id) && takesDown(one))) return;
    const taken = spares ? earlier.filter(uses) : earlier;
    // To send such a stop again would tell its own plan that it has ended.
    if (taken.some((one) => this.workOn(one).some(isStopping))) return;
    for (const one of taken.filter((action) => !this.inputs.has(action)))
      this.inputs.set(one, spares ? this.before(one).filter(uses) : this.inputsOf(one));
    this.inputs.set(end, earlier.filter(uses));
  }

  private addNotifications(): void {
    const follows = (one: GraphAction): boolean => {
      const inputs = !this.inputs.has(one) && reportsEnd(one) ? this.inputsOf(one) : [];
      return inputs.length > 0 && inputs.every((input) => this.inputs.has(input));
    };
    const next = (): readonly GraphAction[] => this.actions.filter(follows);
    for (let more = next(); more.length > 0; more = next())
      for (const one of more) this.inputs.set(one, this.inputsOf(one));
  }
}
