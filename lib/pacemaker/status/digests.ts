/**
 * Finds out whether the parameters of an operation have changed since it ran: compares digests of the current ones with
 * those in its history entry (RULES.md "Changed parameters").
 */
import { isMasked } from "../../base/secrets.ts";
import { isParametersDigest, parametersDigest, parametersText } from "../../base/xml/digest.ts";
import { attr, type XmlElement } from "../../base/xml/node.ts";
import { compareVersions } from "../rules/rule.ts";
import type { ResolveContext } from "./nvsets.ts";
import { defineOperation, operationParameters } from "./operations.ts";
import { parametersOf } from "./parameters.ts";
import type { NodeState, ResourceState } from "./state.ts";
import { currentNode } from "./tree.ts";

export type DigestComparison = "match" | "mismatch" | "restart" | "unknown";

type Parameters = ReadonlyMap<string, string>;

/** Digests of one operation. Usually only the verdict is needed, so the rest is computed on demand. */
export class Digests {
  readonly all: string;
  readonly restart: string | undefined;
  readonly verdict: DigestComparison;
  private readonly sources: DigestSources;
  private secureMap: Parameters | undefined;

  constructor(
    all: string,
    restart: string | undefined,
    verdict: DigestComparison,
    sources: DigestSources,
  ) {
    this.all = all;
    this.restart = restart;
    this.verdict = verdict;
    this.sources = sources;
  }

  /** Digest of the parameters that may appear in logs. */
  get secure(): string {
    return parametersDigest(this.parameters.secure);
  }

  /** Whether only parameters have changed that must not appear in logs. */
  get onlyPrivateChanged(): boolean {
    if (this.verdict === "match" || this.sources.recordedSecure === undefined) return false;
    return isParametersDigest(this.sources.recordedSecure, this.secure, this.parameters.secure);
  }

  /** Whether asterisks stand for such a parameter, as in a report. Those of Pacemaker have fewer than ours. */
  get isMasked(): boolean {
    const { all, secure } = this.parameters;
    return [...all].some(
      ([name, value]) => !secure.has(name) && (isMasked(name, value) || /^\*+$/.test(value)),
    );
  }

  /** The parameters behind each digest. */
  get parameters(): {
    readonly all: Parameters;
    readonly secure: Parameters;
    readonly restart: Parameters | undefined;
  } {
    const { all, restart, secure } = this.sources;
    this.secureMap ??= secure();
    return { all, secure: this.secureMap, restart };
  }
}

/** What the digests are computed from. */
interface DigestSources {
  readonly all: Parameters;
  readonly restart: Parameters | undefined;
  readonly secure: () => Parameters;
  readonly recordedSecure: string | undefined;
}

const neverDigested = new Set([
  "id",
  "crm_feature_set",
  "op-digest",
  "on_node",
  "on_node_uuid",
  "pcmk_external_ip",
]);

/** From this feature set on, the secure digest covers all but private parameters; before, only those of the resource. */
const SECURE_COVERS_ALL = "3.16.0";

/** Private parameters, if no history entry names them. */
const ALWAYS_PRIVATE = "passwd password";

/** Parameters that the fencer itself uses. */
const FENCER_PARAMETER =
  /^pcmk_(action_limit|delay_base|delay_max|host_argument|host_check|host_list|host_map|[a-z]+_(action|timeout|retries))$/;

/**
 * Caches digests, as many operations have the same parameters: those of all instances of a clone, and those that do not
 * recur.
 */
export class DigestCache {
  private readonly known = new Map<string, string>();

  digestOf(parameters: Parameters): string {
    const text = parametersText(parameters);
    let digest = this.known.get(text);
    if (digest === undefined) {
      digest = Bun.CryptoHasher.hash("md5", text, "hex");
      this.known.set(text, digest);
    }
    return digest;
  }
}

const caches = new WeakMap<ResolveContext, DigestCache>();

function digestOf(surroundings: ResolveContext, parameters: Parameters): string {
  let cache = caches.get(surroundings);
  if (cache === undefined) {
    cache = new DigestCache();
    caches.set(surroundings, cache);
  }
  return cache.digestOf(parameters);
}

/**
 * Returns whether a parameter is part of the digest. The timeout is only included for recurring operations, which are
 * rescheduled when it changes.
 */
export function isDigested(name: string, intervalMs: number): boolean {
  if (neverDigested.has(name)) return false;
  return !name.startsWith("CRM_meta_") || (name === TIMEOUT && intervalMs > 0);
}

const TIMEOUT = "CRM_meta_timeout";

/** Returns all parameters for the digest: those of the resource, then those of the operation, then the timeout. */
function digestedParameters(
  instance: Parameters,
  extra: Parameters,
  meta: Parameters,
  intervalMs: number,
): Parameters {
  const kept = new Map<string, string>();
  for (const source of [instance, extra]) {
    for (const [name, value] of source) {
      if (isDigested(name, intervalMs) && !kept.has(name)) kept.set(name, value);
    }
  }
  const timeout = meta.get("timeout");
  if (intervalMs > 0 && timeout !== undefined && !kept.has(TIMEOUT)) kept.set(TIMEOUT, timeout);
  return kept;
}

function words(text: string | undefined): Set<string> {
  return new Set((text ?? "").split(/\s+/).filter((word) => word !== ""));
}

function withoutAddressPlaceholder(
  resource: ResourceState,
  parameters: Parameters,
  host: NodeState | undefined,
): Parameters {
  if (!resource.remoteConnection || host === undefined) return parameters;
  if (parameters.get("addr") !== "#uname") return parameters;
  return new Map(parameters).set("addr", host.name);
}

/** Returns whether the secure digest of an entry covers only the parameters of the resource. */
function isOldEntry(surroundings: ResolveContext, entry: XmlElement | undefined): boolean {
  const recorded = entry === undefined ? undefined : attr(entry, "crm_feature_set");
  const version = recorded ?? attr(surroundings.cib.doc.root, "crm_feature_set") ?? "0";
  return compareVersions(version, SECURE_COVERS_ALL) < 0;
}

function secureParameters(
  surroundings: ResolveContext,
  resource: ResourceState,
  entry: XmlElement | undefined,
  instance: Parameters,
  digested: Parameters,
): Parameters {
  const old = isOldEntry(surroundings, entry);
  const hidden = words(entry === undefined ? ALWAYS_PRIVATE : attr(entry, "op-secure-params"));
  const kept = new Map<string, string>();
  for (const [name, value] of old ? instance : digested) {
    if (hidden.has(name)) continue;
    if (old) {
      if (!isDigested(name, 0)) continue;
      if (resource.fenceDevice) {
        if (name === "provides" || name === "stonith-timeout" || FENCER_PARAMETER.test(name)) {
          continue;
        }
      }
    }
    kept.set(name, value);
  }
  return kept;
}

interface Digested {
  readonly digest: string;
  readonly parameters: Parameters;
}

function verdictOf(
  entry: XmlElement,
  all: Digested,
  restart: Digested | undefined,
  hasExtra: boolean,
  intervalMs: number,
  forcedMismatch: boolean,
): DigestComparison {
  const isRecorded = (name: string, { digest, parameters }: Digested) =>
    isParametersDigest(attr(entry, name), digest, parameters);
  if (restart !== undefined && !isRecorded("op-restart-digest", restart)) return "restart";
  if (forcedMismatch) return intervalMs > 0 ? "mismatch" : "restart";
  if (attr(entry, "op-digest") === undefined) return "unknown";
  if (isRecorded("op-digest", all)) return "match";
  return intervalMs === 0 && hasExtra ? "restart" : "mismatch";
}

/**
 * Returns the digests of one operation on one node; given its history entry, also whether parameters have changed since. The
 * name of `host` replaces the placeholder in the address of a bundle's connection.
 */
export function operationDigests(
  surroundings: ResolveContext,
  resource: ResourceState,
  node: NodeState,
  task: string,
  intervalMs: number,
  entry: XmlElement | undefined,
  forcedMismatch = false,
  host: NodeState | undefined = hostOf(resource),
): Digests {
  const { op, meta } = defineOperation(surroundings, resource, node, task, intervalMs);
  const extra = operationParameters(surroundings, node, op);
  const own = parametersOf(surroundings, resource, node);
  const instance = withoutAddressPlaceholder(resource, own, host);
  const all = digestedParameters(instance, extra, meta, intervalMs);
  const secure = () => secureParameters(surroundings, resource, entry, instance, all);
  const digest = digestOf(surroundings, all);
  if (entry === undefined) {
    const sources = { all, restart: undefined, secure, recordedSecure: undefined };
    return new Digests(digest, undefined, "match", sources);
  }
  let restart: Digested | undefined;
  if (attr(entry, "op-restart-digest") !== undefined) {
    const force = attr(entry, "op-force-restart");
    const listed = words(force);
    const chosen = force === undefined ? all : new Map([...all].filter(([n]) => listed.has(n)));
    restart = { digest: digestOf(surroundings, chosen), parameters: chosen };
  }
  const whole = { digest, parameters: all };
  const verdict = verdictOf(entry, whole, restart, extra.size > 0, intervalMs, forcedMismatch);
  const recordedSecure = attr(entry, "op-secure-digest");
  const sources = { all, restart: restart?.parameters, secure, recordedSecure };
  return new Digests(digest, restart?.digest, verdict, sources);
}

/** Returns the node whose name replaces "#uname": the current one of the launcher. */
function hostOf(resource: ResourceState): NodeState | undefined {
  return resource.launcher === undefined ? undefined : currentNode(resource.launcher);
}
