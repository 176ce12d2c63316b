/**
 * The working state while a status is read: the nodes, resources and intents found so far, with lookups. Code outside
 * lib/pacemaker/status sees it only as a ClusterStatus.
 */

import { parseScore } from "../../base/score.ts";
import { compareNames } from "../../base/sorting.ts";
import type { LocalInstant } from "../../base/time/instant.ts";
import { isTrue } from "../../base/truth.ts";
import { attr, childrenOf, type XmlElement } from "../../base/xml/node.ts";
import { sectionOf } from "../cib/document.ts";
import type { Cib } from "../cib/model.ts";
import type { ResolveContext } from "./nvsets.ts";
import type { ClusterOptions, NoQuorumPolicy } from "./options.ts";
import {
  type FailedOperation,
  type Intent,
  MutableNode,
  type MutableResource,
  type NodeKind,
  type PostponedFailure,
  type ResourceHistory,
  type StatusMessage,
  type StatusScore,
  type TicketState,
} from "./state.ts";

export class StatusReader {
  readonly cib: Cib;
  readonly now: number;
  readonly time: LocalInstant;
  readonly options: ClusterOptions;
  readonly surroundings: ResolveContext;
  readonly quorate: boolean;
  readonly dcId: string | undefined;
  readonly unfencingInUse: boolean;
  /** The policy that applies, as "fence" has conditions (RULES.md "Options"). */
  readonly noQuorumPolicy: NoQuorumPolicy;
  dc: MutableNode | undefined;
  hasFenceDevice = false;
  /** Whether stateless services on lost nodes count as stopped, and whether there are any (stateless.ts). */
  givenUp: "none yet" | "some" | "never" = "none yet";
  readonly nodesByIndex: MutableNode[] = [];
  /** In name order. */
  readonly nodes: MutableNode[] = [];
  readonly resources: MutableResource[] = [];
  readonly tickets = new Map<string, TicketState>();
  readonly histories: ResourceHistory[] = [];
  readonly failures: FailedOperation[] = [];
  readonly failuresByResource = new Map<MutableResource, readonly FailedOperation[]>();
  readonly intents: Intent[] = [];
  readonly scores: StatusScore[] = [];
  readonly expiredMonitors = new Set<XmlElement>();
  readonly postponedFailures: PostponedFailure[] = [];
  readonly messages: StatusMessage[] = [];
  recheckBy: number | undefined;
  private readonly nodesByName = new Map<string, MutableNode>();
  private readonly nodesById = new Map<string, MutableNode>();
  private readonly byId = new Map<string, MutableResource>();
  private readonly byHistoryId = new Map<string, MutableResource[]>();
  private readonly requestedStops = new Set<string>();
  private historyIndex: Map<string, Map<string, XmlElement>> | undefined;

  constructor(cib: Cib, options: ClusterOptions, surroundings: ResolveContext) {
    this.cib = cib;
    this.time = surroundings.time;
    this.now = this.time.now;
    this.options = options;
    this.surroundings = surroundings;
    this.quorate = isTrue(attr(cib.doc.root, "have-quorum"));
    this.dcId = attr(cib.doc.root, "dc-uuid");
    this.unfencingInUse = usesUnfencing(cib);
    this.noQuorumPolicy = this.effectivePolicy();
  }

  private effectivePolicy(): NoQuorumPolicy {
    const policy = this.options.noQuorumPolicy;
    if (policy !== "fence") return policy;
    const panic = Number.parseInt(attr(this.cib.doc.root, "no-quorum-panic") ?? "0", 10) || 0;
    const effective = this.options.fencingEnabled && (panic !== 0 || this.quorate);
    return effective ? "fence" : "stop";
  }

  addNode(id: string, name: string, kind: NodeKind, score: string | undefined): MutableNode {
    const node = new MutableNode(this.nodesByIndex.length, id, name, kind);
    node.baseScore = score === undefined ? 0 : (parseScore(score) ?? 0);
    this.nodesByIndex.push(node);
    this.nodesById.set(id.toLowerCase(), node);
    this.nodesByName.set(name.toLowerCase(), node);
    let at = 0;
    while (at < this.nodes.length && compareNames(this.nodes[at]!.name, name) < 0) at++;
    this.nodes.splice(at, 0, node);
    return node;
  }

  nodeById(id: string | undefined): MutableNode | undefined {
    return id === undefined ? undefined : this.nodesById.get(id.toLowerCase());
  }

  nodeByName(name: string | undefined): MutableNode | undefined {
    return name === undefined ? undefined : this.nodesByName.get(name.toLowerCase());
  }

  /** Finds a node by id or, if there is none, by name. */
  findNode(id: string | undefined, name: string | undefined): MutableNode | undefined {
    return this.nodeById(id) ?? this.nodeByName(name);
  }

  /** Adds a resource and its descendants to the lookup by id. */
  register(resource: MutableResource): void {
    if (!this.byId.has(resource.id)) this.byId.set(resource.id, resource);
    for (const c of resource.children) this.register(c);
  }

  /** Finds a resource by its id, or by the id that its history has. */
  findResource(id: string): MutableResource | undefined {
    return this.byId.get(id) ?? this.byHistoryId.get(id)?.[0];
  }

  setHistoryId(resource: MutableResource, historyId: string): void {
    if (resource.historyId === historyId) return;
    this.clearHistoryId(resource);
    resource.historyId = historyId;
    const list = this.byHistoryId.get(historyId);
    if (list === undefined) this.byHistoryId.set(historyId, [resource]);
    else list.push(resource);
  }

  clearHistoryId(resource: MutableResource): void {
    if (resource.historyId === undefined) return;
    const list = this.byHistoryId.get(resource.historyId);
    const at = list?.indexOf(resource) ?? -1;
    if (list !== undefined && at >= 0) list.splice(at, 1);
    resource.historyId = undefined;
  }

  private historiesOf(id: string): ReadonlyMap<string, XmlElement> | undefined {
    if (this.historyIndex === undefined) {
      this.historyIndex = new Map();
      for (const state of this.cib.status?.children ?? []) {
        const host = (attr(state, "uname") ?? "").toLowerCase();
        for (const lrm of childrenOf(state, "lrm")) {
          for (const list of childrenOf(lrm, "lrm_resources")) {
            for (const entry of childrenOf(list, "lrm_resource")) {
              const name = attr(entry, "id") ?? "";
              let found = this.historyIndex.get(name);
              if (found === undefined) {
                found = new Map();
                this.historyIndex.set(name, found);
              }
              found.set(host, entry);
            }
          }
        }
      }
    }
    return this.historyIndex.get(id);
  }

  /** Returns the histories with this resource id on all nodes. */
  historiesNamed(id: string): readonly XmlElement[] {
    return [...(this.historiesOf(id)?.values() ?? [])];
  }

  /** Returns the history with this resource id on one node. */
  historyOn(id: string, nodeName: string): XmlElement | undefined {
    return this.historiesOf(id)?.get(nodeName.toLowerCase());
  }

  /** Notes a time at which the status can be different; only the earliest one after `now` is kept. */
  recheckAt(time: number): void {
    if (time <= this.now) return;
    if (this.recheckBy === undefined || time < this.recheckBy) this.recheckBy = time;
  }

  /** There is a fence device or a watchdog. */
  get fencingPossible(): boolean {
    return this.options.haveWatchdog || this.hasFenceDevice;
  }

  /**
   * Records a required stop. Calls `fence` if a managed resource cannot be stopped because its node is offline, but still
   * clean.
   */
  requestStop(resource: MutableResource, node: MutableNode, fence: (reason: string) => void): void {
    this.intents.push({ kind: "stop", resource, node });
    this.requestedStops.add(`${resource.id} ${node.index}`);
    const unreachable = !node.online && (!node.isGuest || node.remoteReset);
    if (unreachable && !node.unclean && resource.managed) fence("stop is unrunnable");
  }

  hasStop(resource: MutableResource, node: MutableNode): boolean {
    return this.requestedStops.size > 0 && this.requestedStops.has(`${resource.id} ${node.index}`);
  }
}

function mentionsUnfencing(meta: readonly XmlElement[]): boolean {
  return meta.some((block) =>
    block.children.some((pair) => {
      const name = attr(pair, "name");
      return (name === "provides" || name === "requires") && attr(pair, "value") === "unfencing";
    }),
  );
}

/** Returns whether any resource, template or default mentions unfencing; rules are not evaluated. */
function usesUnfencing(cib: Cib): boolean {
  const below = (node: XmlElement): boolean =>
    mentionsUnfencing(node.children.filter((c) => c.name === "meta_attributes")) ||
    node.children.some(below);
  if (mentionsUnfencing(cib.resourceDefaults)) return true;
  return sectionOf(cib.doc.root, "resources")?.children.some(below) === true;
}
