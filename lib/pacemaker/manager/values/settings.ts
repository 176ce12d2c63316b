/**
 * The configuration as the scheduler reads it at this moment: with scores, rules, references,
 * templates and defaults. No other part of the manager reads a setting from XML, because a
 * controller that disagrees with its scheduler runs services twice.
 */

import type { CutOffTimers } from "../../../base/address-times.ts";
import type { Millis } from "../../../base/core.ts";
import { memoized } from "../../../base/memoized.ts";
import type { Instant, LocalInstant } from "../../../base/time/instant.ts";
import { parseTimeoutMs } from "../../../base/time/interval.ts";
import { isTrue } from "../../../base/truth.ts";
import { sameXml } from "../../../base/xml/diff.ts";
import { attr, type XmlElement } from "../../../base/xml/node.ts";
import { type CibDoc, cibDoc, sectionOf, withEmptyStatus } from "../../cib/document.ts";
import { MISS_THRESHOLD, mentions, STOP_WAIT } from "../../cib/meta.ts";
import {
  type ClusterOptionName,
  defaultMs,
  defaultOf,
  type NumericOption,
  optionFlag,
  optionMs,
  writtenOption,
} from "../../cib/option-defaults.ts";
import { FITNESS_AGENT } from "../../cib/service-agents.ts";
import { upgradedIfPossible } from "../../cib/upgrade.ts";
import { missThreshold } from "../../status/miss-threshold.ts";
import { contextOf } from "../../status/nvsets.ts";
import { defineOperation, intervalOf, operationsOf } from "../../status/operations.ts";
import { optionsIn } from "../../status/option-values.ts";
import type { ClusterOptions } from "../../status/options.ts";
import { parametersOf } from "../../status/parameters.ts";
import { isStoppedOnPurpose, runsAgent } from "../../status/services.ts";
import type { ClusterStatus, NodeState, ResourceState } from "../../status/state.ts";
import { IDLE_FENCING, mayHaveStateless } from "../../status/stateless.ts";
import { needsNoFencing, readStatus } from "../../status/status.ts";
import { type AddressTurns, addressTurns, takeoverDelayMs } from "../../status/takeover-delay.ts";
import { leavesOf, withoutInstance } from "../../status/tree.ts";
import { timerOfResource } from "../../systemd/names.ts";
import { transientAttributes } from "./status-section.ts";

export interface Options extends ClusterOptions {
  /** The first call reads all resources. */
  takeoverDelayMs(timers: CutOffTimers): Millis;
  readonly deadtimeMs: Millis;
  /** How much longer than its timeout an operation may take until its result arrives. */
  readonly clusterDelayMs: Millis;
  readonly transitionDelayMs: Millis;
  /** 0: no regular plans. */
  readonly recheckMs: Millis;
  readonly shutdownEscalationMs: Millis;
  /** A partition without quorum takes its resources down. */
  readonly stopsWithoutQuorum: boolean;
  /** Some services may be stateless. */
  readonly hasStateless: boolean;
  /** Some services of a lost node start elsewhere without its fencing, so its stops are urgent. */
  readonly takesOverUnfenced: boolean;
  readonly concurrentTransitions: boolean;
  readonly fencingMaxAttempts: number;
  readonly panicsWhenFenced: boolean;
  /** Returns any option as it is written, under the name that wins. */
  text(name: ClusterOptionName): string | undefined;
}

/** A value, and the epoch second from which a rule may change it. */
type Timed<Value> = readonly [value: Value, changesAt: number | undefined];

function timedOptions({ root }: CibDoc, now: Instant): Timed<Options> {
  const { options, changesAt } = optionsIn(root, now);
  const text = (name: ClusterOptionName): string | undefined => writtenOption(options.texts, name);
  const duration = (name: NumericOption): Millis => optionMs(options.texts, name);
  const hasStateless = mayHaveStateless(root);
  let turns: AddressTurns | undefined;
  const all: Options = {
    ...options,
    ...(needsNoFencing(root, now) && IDLE_FENCING),
    hasStateless,
    takesOverUnfenced: hasStateless || !options.fencingEnabled,
    takeoverDelayMs: (timers) => {
      turns ??= addressTurns(root, now);
      return takeoverDelayMs(options, timers, turns);
    },
    deadtimeMs: duration("dc-deadtime"),
    clusterDelayMs: duration("cluster-delay") || defaultMs("cluster-delay"),
    transitionDelayMs: duration("transition-delay"),
    recheckMs: duration("cluster-recheck-interval"),
    shutdownEscalationMs: duration("shutdown-escalation") || defaultMs("shutdown-escalation"),
    stopsWithoutQuorum: !["ignore", "freeze"].includes(options.noQuorumPolicy),
    concurrentTransitions: optionFlag(options.texts, "concurrent-transitions"),
    fencingMaxAttempts:
      Number(text("fencing-max-attempts")) || Number(defaultOf("fencing-max-attempts")),
    panicsWhenFenced:
      (text("fencing-reaction") ?? defaultOf("fencing-reaction")).toLowerCase() === "panic",
    text,
  };
  return [all, changesAt];
}

/** Returns the cluster options of a CIB that is not the manager's own. */
export function optionsOf(doc: CibDoc, now: Instant): Options {
  return timedOptions(doc, now)[0];
}

export interface Configured {
  readonly status: ClusterStatus;
  /** Primitives, also those that bundles and guest nodes imply, by id without an instance. */
  readonly primitives: ReadonlyMap<string, ResourceState>;
}

function timedResources({ root }: CibDoc, now: Instant): Timed<Configured> {
  const status = readStatus(upgradedIfPossible(cibDoc(withEmptyStatus(root))), now);
  const leaves = status.resources.flatMap(leavesOf);
  const primitives = new Map(leaves.map((leaf) => [leaf.config.id, leaf]));
  return [{ status, primitives }, status.recheckBy];
}

function dependsOnTime(node: XmlElement): boolean {
  if (node.name === "constraints") return false;
  const isReference = node.name === "rule" && attr(node, "id-ref") !== undefined;
  return isReference || node.name === "date_expression" || node.children.some(dependsOnTime);
}

/** Keeps what it has read until the configuration or a date rule changes it. */
class Cached<Value> {
  last: { value: Value; isValid(doc: CibDoc, time: LocalInstant): boolean } | undefined;

  constructor(private readonly read: (doc: CibDoc, now: Instant) => Timed<Value>) {}

  of(doc: CibDoc, time: LocalInstant): Value {
    if (this.last?.isValid(doc, time)) return this.last.value;
    const configuration = sectionOf(doc.root, "configuration") ?? doc.root;
    const isSame = memoized((other: XmlElement) => sameXml(other, configuration));
    const schema = attr(doc.root, "validate-with");
    const [value, changesAt = Infinity] = this.read(doc, time);
    const isTimed = dependsOnTime(configuration);
    // A date_spec does not say when its result changes.
    const until = Math.min(changesAt, 60 * (Math.floor(time.now / 60) + 1));
    this.last = {
      value,
      isValid: ({ root }, { now, offset }) =>
        isSame(sectionOf(root, "configuration") ?? root) &&
        attr(root, "validate-with") === schema &&
        mayHaveStateless(root) === mayHaveStateless(doc.root) &&
        (!isTimed || (now >= time.now && now < until && offset === time.offset)),
    };
    return value;
  }
}

const forgives = memoized((configuration: XmlElement) => mentions(configuration, MISS_THRESHOLD));

export interface SettingsSource {
  readonly doc: CibDoc;
  instant(): LocalInstant;
}

export class Settings {
  private readonly cachedOptions = new Cached(timedOptions);
  private readonly cachedResources = new Cached(timedResources);

  constructor(private readonly source: SettingsSource) {}

  /** Returns the settings of another CIB. What is known of ours is not read again, as long as it holds for that one. */
  of(doc: CibDoc): Settings {
    const other = new Settings({ doc, instant: () => this.source.instant() });
    other.cachedOptions.last = this.cachedOptions.last;
    other.cachedResources.last = this.cachedResources.last;
    return other;
  }

  /** The same object for as long as no setting can have changed. */
  get options(): Options {
    return this.cachedOptions.of(this.source.doc, this.source.instant());
  }

  /** Takes as long as reading the status, so it is read only on demand. */
  get configured(): Configured {
    return this.cachedResources.of(this.source.doc, this.source.instant());
  }

  /** The resources at the top level, without their states. */
  get resources(): readonly ResourceState[] {
    return this.configured.status.resources;
  }

  /** Returns the primitive that a history belongs to; undefined if it is deleted. */
  primitive(historyId: string): ResourceState | undefined {
    return this.configured.primitives.get(withoutInstance(historyId));
  }

  isStateless(historyId: string): boolean {
    return this.options.hasStateless && this.primitive(historyId)?.stateless === true;
  }

  /** Returns how long a start elsewhere waits for the stop of a unit, if not to its end. After a stop on purpose, no start follows. */
  stopWaitMs(historyId: string): Millis | undefined {
    const primitive = this.isStateless(historyId) ? this.primitive(historyId) : undefined;
    if (primitive?.config.kind !== "primitive") return undefined;
    if (!["systemd", "service"].includes(primitive.config.standard)) return undefined;
    // The job of a timer must never run on two nodes.
    if (timerOfResource(primitive) !== undefined) return undefined;
    if (isStoppedOnPurpose(this.configured.status, primitive)) return undefined;
    return parseTimeoutMs(primitive.meta.get(STOP_WAIT) ?? "");
  }

  /** Returns whether it starts elsewhere without the fencing of its node, so that its stop is urgent. */
  isTakenOverUnfenced(historyId: string): boolean {
    return !this.options.fencingEnabled || this.isStateless(historyId);
  }

  /** Returns whether the cluster leaves a node alone, or the connection of a remote node. */
  isInMaintenance(name: string): boolean {
    const node = this.configured.status.nodes.find((one) => one.name === name);
    if (node === undefined) return false;
    const transient = transientAttributes(this.source.doc, node.id).get("maintenance");
    const isOn = isTrue(transient ?? node.attributes.get("maintenance"));
    return isOn || node.connection?.managed === false;
  }

  isUnmanaged(historyId: string, node: string): boolean {
    return this.isInMaintenance(node) || this.primitive(historyId)?.managed === false;
  }

  /** What the rules of a resource are evaluated with. */
  get surroundings(): ReturnType<typeof contextOf> {
    return contextOf({ cib: this.configured.status.cib, time: this.source.instant() });
  }

  /** Returns the parameters of a primitive on a node, or those that depend on none. */
  parameters(historyId: string, node?: NodeState): ReadonlyMap<string, string> {
    const primitive = this.primitive(historyId);
    return primitive ? parametersOf(this.surroundings, primitive, node) : new Map();
  }

  /** Returns the threshold that a service's check has itself. One for all resources is not meant for it. */
  checkThreshold(historyId: string, intervalMs: Millis): number | undefined {
    const configuration = sectionOf(this.source.doc.root, "configuration");
    const check = configuration && forgives(configuration) && this.primitive(historyId);
    return check && runsAgent(check, FITNESS_AGENT) && forgives(check.config.xml)
      ? this.missThreshold(historyId, intervalMs)
      : undefined;
  }

  /** Returns the timeout of an operation that does not recur; undefined if the resource is not configured. */
  timeoutOf(historyId: string, task: string): Millis | undefined {
    const primitive = this.primitive(historyId);
    if (primitive === undefined) return undefined;
    const { meta } = defineOperation(this.surroundings, primitive, undefined, task, 0);
    return Number(meta.get("timeout"));
  }

  /** Returns at which miss in a row a recurring monitor fails. */
  missThreshold(historyId: string, intervalMs: Millis): number {
    // A recovery waits for this, so a cluster that forgives nothing is not read.
    const configuration = sectionOf(this.source.doc.root, "configuration");
    const primitive = configuration && forgives(configuration) && this.primitive(historyId);
    if (!primitive) return 1;
    const monitor = operationsOf(primitive).findLast(
      (op) => attr(op, "name") === "monitor" && intervalOf(op) === intervalMs,
    );
    return monitor === undefined ? 1 : missThreshold(this.surroundings, primitive, monitor);
  }
}
