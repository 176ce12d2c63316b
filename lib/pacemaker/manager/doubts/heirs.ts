/**
 * After a rename, or when an address has gone to another resource, the scheduler sees two unrelated resources. But the one that the
 * configuration now gives the thing to, its heir, must not start while the claim of the former one lasts.
 */
import { listText } from "../../../base/list-text.ts";
import type { GraphAction, TransitionGraph } from "../../scheduler/graph/model.ts";
import type { Hold } from "../../status/holds.ts";
import { withoutInstance } from "../../status/tree.ts";
import type { Agent } from "../activity.ts";
import type { Claims } from "../claims/claims.ts";
import { type Launch, type Things, thingsOf } from "../claims/things.ts";
import type { Context } from "../context.ts";
import { hostOf, remoteStates } from "../remote/state.ts";
import type { Standings } from "../standings/standings.ts";
import { type NodeName, nameIn } from "../status-section.ts";
import type { Doubt } from "./doubt.ts";

interface Placed {
  readonly node: NodeName;
  readonly resource: string;
}

interface Candidate {
  readonly resource: string;
  readonly launch: Launch;
}

function candidateOf({ operation, primitive, attributes }: GraphAction): readonly Candidate[] {
  if (!/^(start|reload)/.test(operation) || primitive === undefined) return [];
  const { id, standard, provider, agent } = primitive;
  return standard === "stonith"
    ? []
    : [{ resource: id, launch: { standard, provider, agent, attributes } }];
}

export class Heirs {
  /** The claims for which the last plan has left out starts. */
  private awaited: readonly (Placed & { readonly heir: string })[] = [];

  /** @param uniqueOf returns the unique parameters of an agent */
  constructor(
    private readonly context: Context,
    private readonly standings: Standings,
    private readonly claims: Claims,
    private readonly uniqueOf: (agent: Agent) => readonly string[],
  ) {}

  /** Takes each plan, and returns the resources that must not start yet. */
  waitingIn({ synapses }: TransitionGraph): readonly string[] {
    const { doc } = this.context;
    const actions = synapses.flatMap((synapse) => synapse.actions);
    const starts = actions.flatMap(candidateOf);
    const connected = remoteStates(doc)
      .map(nameIn)
      .filter(({ id }) => hostOf(doc, id));
    const nodes = starts.length > 0 ? [...this.standings.in("member"), ...connected] : [];
    const claimed = nodes.flatMap((node) =>
      [...this.claims.on(node.id).keys()].map((resource) => ({ node, resource })),
    );
    const found = this.among(starts, claimed);
    // A reload gives up the old things as it takes the new ones, so two of them could wait for each other.
    const isReloaded = (id: string): boolean =>
      actions.some(
        ({ operation, primitive }) => primitive?.id === id && operation.startsWith("reload"),
      );
    const isMutual = (heir: string): boolean =>
      found.some(({ resource }) => resource === heir) && isReloaded(heir);
    this.awaited = found.filter(({ heir }) => !isMutual(heir));
    return this.awaited.map(({ heir }) => heir);
  }

  awaits({ id }: NodeName, resource: string): boolean {
    return this.awaited.some((one) => one.node.id === id && one.resource === resource);
  }

  /** For the status. */
  get holds(): readonly Hold[] {
    const { awaited } = this;
    if (awaited.length === 0) return [];
    const distinct = (words: readonly string[]): readonly string[] => [...new Set(words)];
    const nodes = distinct(awaited.map(({ node }) => node.uname));
    const resources = distinct(awaited.map(({ heir }) => withoutInstance(heir)));
    const cause = listText(distinct(awaited.map(({ resource }) => resource)), 5);
    return [{ reason: "replaced", nodes, resources, cause }];
  }

  /** Returns the same doubts about the heirs of resources that are out of reach. */
  doubtsLike(doubts: readonly Doubt[]): readonly Doubt[] {
    const claimed = doubts.filter(({ cause }) => cause === "out-of-reach");
    if (claimed.length === 0) return [];
    const all = [...this.context.settings.configured.primitives.keys()].map((resource) => ({
      resource,
      launch: this.configured(resource)!,
    }));
    return this.among(all, claimed).map(({ node, heir }) => ({
      cause: "out-of-reach",
      node,
      resource: heir,
    }));
  }

  /** Returns how a resource is configured for a node, or for none; undefined if it is deleted. */
  private configured(resource: string, uname?: string): Launch | undefined {
    const { settings } = this.context;
    const config = settings.primitive(resource)?.config;
    if (config?.kind !== "primitive") return undefined;
    const node = settings.configured.status.nodes.find(({ name }) => name === uname);
    const { standard, provider, agent } = config;
    return { standard, provider, agent, attributes: settings.parameters(resource, node) };
  }

  private things(launch: Launch): Things {
    return thingsOf(launch, this.uniqueOf(launch));
  }

  /** Returns the claims that have heirs among the candidates, once for each heir. */
  private among(candidates: readonly Candidate[], claimed: readonly Placed[]): typeof this.awaited {
    const { claims, context } = this;
    const wanted = candidates.flatMap(({ resource, launch }) => {
      const { keys, isVague } = this.things(launch);
      const isOld = isVague && !claims.added.has(withoutInstance(resource));
      return isOld ? [] : keys.map((key) => ({ key, heir: resource }));
    });
    if (wanted.length === 0) return [];
    const byKey = Map.groupBy(wanted, ({ key }) => key);
    return claimed.flatMap(({ node, resource }) => {
      const launch = claims.launchOf(node, resource);
      return (launch ? this.things(launch).keys : []).flatMap((key) => {
        const others = (byKey.get(key) ?? []).filter(
          ({ heir }) => withoutInstance(heir) !== withoutInstance(resource),
        );
        if (others.length === 0) return [];
        const present = this.configured(resource, node.uname);
        // If deleted resources are never stopped, their claims never end. The heir's probe decides then.
        if (present === undefined && !context.options.stopRemovedResources) return [];
        // A configuration may give one thing to two resources, such as a unit that runs on two nodes.
        if (present && this.things(present).keys.includes(key)) return [];
        return others.map(({ heir }) => ({ node, resource, heir }));
      });
    });
  }
}
