/**
 * Operations in progress, by node, and until when their results are awaited (lib/SAFETY.md "Safety rules" 20). Every member keeps
 * this list, so the deadlines outlast a plan and a controller. An agent that the kernel cannot end, as with a dead NFS server, never
 * has a result.
 */

import type { Millis } from "../../../base/core.ts";
import { parseIntervalMs } from "../../../base/time/interval.ts";
import { attr, type XmlElement } from "../../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../../cib/document.ts";
import type { Context } from "../context.ts";
import { startDelay } from "../executor/resource.ts";
import type { AgentOperation } from "../operations/history.ts";
import type { Options } from "../settings.ts";

const DEFAULT_MS = 60_000;

/** Returns how long the result of an action with these attributes may take. */
export function resultWithin(options: Options, attributes: ReadonlyMap<string, string>): Millis {
  const timeout = Number.parseInt(attributes.get("CRM_meta_timeout") ?? "", 10);
  const own = Number.isSafeInteger(timeout) && timeout > 0 ? timeout : DEFAULT_MS;
  return startDelay({ attributes }) + own + options.clusterDelayMs;
}

/** Returns the longest time that an option of any operation has, as an attribute of `op` or as a pair. */
function longest(node: XmlElement, name: string): Millis {
  const isPair = node.name === "nvpair" && attr(node, "name") === name;
  const own = parseIntervalMs(attr(node, isPair ? "value" : name) ?? "") ?? 0;
  return node.children.reduce((most, inner) => Math.max(most, longest(inner, name)), own);
}

/** Returns how long the result of any operation of this configuration may take. */
function anyResultWithin(doc: CibDoc, options: Options): Millis {
  const all = sectionOf(doc.root, "configuration") ?? doc.root;
  const timeout = Math.max(DEFAULT_MS, longest(all, "timeout"));
  return longest(all, "start-delay") + timeout + options.clusterDelayMs;
}

/** The deadline of an operation whose instruction this member has not seen, until `expire` gives it one. */
const UNKNOWN = Number.POSITIVE_INFINITY;
const LOST = Number.NEGATIVE_INFINITY;

/** An instruction, and the CIB when it was delivered. */
interface Beginning {
  readonly operation: AgentOperation;
  readonly doc: CibDoc;
}

interface Entry {
  dueAt: Millis;
  /** Undefined if this member has not seen the instruction. */
  readonly began?: Beginning | undefined;
}

export interface AwaitedOperation extends Readonly<Entry> {
  readonly nodeId: number;
  readonly key: string;
}

export class InFlight {
  private readonly byNode = new Map<number, Map<string, Entry>>();

  add(nodeId: number, key: string, dueAt: Millis = UNKNOWN, began?: Beginning): void {
    const keys = this.byNode.get(nodeId) ?? new Map<string, Entry>();
    keys.set(key, { dueAt, began });
    this.byNode.set(nodeId, keys);
  }

  /** Returns whether the result was still awaited. */
  done(nodeId: number, key: string): boolean {
    const dueAt = this.byNode.get(nodeId)?.get(key)?.dueAt ?? LOST;
    this.byNode.get(nodeId)?.delete(key);
    return dueAt !== LOST;
  }

  /** Replaces the operations of a node with those that it has published. */
  replace(nodeId: number, keys: readonly string[]): void {
    const known = this.byNode.get(nodeId);
    const entries = keys.map((key) => [key, known?.get(key) ?? { dueAt: UNKNOWN }] as const);
    this.byNode.set(nodeId, new Map(entries));
  }

  /** Forgets nodes that are not members. */
  keep(members: readonly number[]): void {
    for (const id of [...this.byNode.keys()]) if (!members.includes(id)) this.byNode.delete(id);
  }

  /**
   * Gives up the operations that are overdue, and returns whether any of them counts as a failure.
   *
   */
  expire({ now, doc, options }: Context): boolean {
    let fallback: Millis | undefined;
    let hasLost = false;
    for (const keys of this.byNode.values()) {
      for (const entry of keys.values()) {
        if (entry.dueAt === UNKNOWN) {
          fallback ??= anyResultWithin(doc, options);
          entry.dueAt = now + fallback;
        } else if (entry.dueAt !== LOST && entry.dueAt <= now) {
          entry.dueAt = LOST;
          hasLost ||= entry.began?.operation.operation !== "notify";
        }
      }
    }
    return hasLost;
  }

  /** The operations whose results are awaited. */
  get operations(): readonly AwaitedOperation[] {
    return [...this.byNode].flatMap(([nodeId, keys]) =>
      [...keys].flatMap(([key, entry]) => (entry.dueAt === LOST ? [] : { nodeId, key, ...entry })),
    );
  }

  private awaitedOn(nodeId: number): readonly Millis[] {
    const entries = [...(this.byNode.get(nodeId)?.values() ?? [])];
    return entries.map(({ dueAt }) => dueAt).filter((dueAt) => dueAt !== LOST);
  }

  /** Returns the transition keys of a node's operations. */
  keysOn(nodeId: number): readonly string[] {
    return [...(this.byNode.get(nodeId)?.keys() ?? [])];
  }

  count(nodeId: number): number {
    return this.awaitedOn(nodeId).length;
  }

  /** Nodes whose results are awaited, and until when at most. */
  get awaited(): ReadonlyMap<number, Millis> {
    const busy = [...this.byNode.keys()].filter((id) => this.count(id) > 0);
    return new Map(busy.map((id) => [id, this.awaitedOn(id).reduce((a, b) => Math.max(a, b))]));
  }

  get isEmpty(): boolean {
    return this.awaited.size === 0;
  }

  /** The nodes of the operations that were given up, by transition key. */
  get lost(): ReadonlyMap<string, number> {
    return new Map(
      [...this.byNode].flatMap(([id, keys]) =>
        [...keys].flatMap(([key, { dueAt }]) => (dueAt === LOST ? [[key, id] as const] : [])),
      ),
    );
  }
}
