/** ocf:quorate:Fitness: publishes as a score whether this node is fit for a service. An unfit node is no failure. */

import { Exit } from "../../../lib/base/exit.ts";
import {
  ALIVE_STATUSES,
  causeAttribute,
  DEFAULT_FALL,
  FITNESS,
  HOOK_OCCASION,
} from "../../../lib/base/fitness.ts";
import { parseJson } from "../../../lib/base/json.ts";
import type { AgentCall } from "../../agent.ts";
import { defineAgent, reasonOf } from "../../agent.ts";
import { stateParameter } from "../measuring.ts";
import { patienceMs } from "../process.ts";
import { usualStatePath } from "../state-file.ts";
import { addressesState } from "./address-places.ts";
import { carrierProblem, forgetInterfaces } from "./carrier.ts";
import { checkParameters, validateCheck } from "./check-parameters.ts";
import type { CheckProblem } from "./checks.ts";
import { checkMs } from "./checks.ts";
import type { FitnessHost } from "./fitness-host.ts";
import { fitnessHost } from "./fitness-host.ts";
import type { FitnessMemory } from "./fitness-verdict.ts";
import { forOthers, NO_MEMORY, withResult, withSilence } from "./fitness-verdict.ts";
import { onHost } from "./service-host.ts";
import type { Steps } from "./steps.ts";
import { runSteps, waitOn } from "./steps.ts";

const ACTION_S = 30;
/** Many services are "started" before they answer. */
const WARM_UP_MS = 15_000;
const RETRY_MS = 250;
/** The time between the holder's attempts. Meanwhile, the other nodes notice a fault that all share. */
const MISS_MS = 2000;
const LAST_ASK_MS = 1000;
const RISE_MS = 3000;
/** A shorter loss of the carrier moves nothing. */
const CARRIER_LOSS_MS = 1500;
const CARRIER_RISE_MS = 500;
/** An unchanged result is published again, in case somebody has deleted the attribute. */
const REFRESH_MS = 30_000;
const LONGEST_CAUSE = 200;
/** The pauses between the retries of a failed repeat grow up to this one, since providers limit the calls. */
const LONGEST_RETRY_MS = 15 * 60_000;

interface FailingRepeat {
  readonly since: number;
  readonly retryAt: number;
  readonly text: string;
}

interface StoredFitness extends FitnessMemory {
  readonly isRunning: boolean;
  readonly cause?: string | undefined;
  /** Undefined while the cluster may not have the score and the cause. */
  readonly publishedAt?: number | undefined;
  /** For a hook: the manager's occasion at its last run. */
  readonly occasion?: string | undefined;
  readonly failing?: FailingRepeat | undefined;
  /** Only written: after a downgrade, 0.8.0 ignores `failing` without it. */
  readonly hasRepeatFailed?: boolean;
  /** The hook has begun, and its end has not been seen. */
  readonly isInHook?: boolean;
}

const state = (call: AgentCall): string =>
  call.parameter("state") || usualStatePath("Fitness", call.instance);
const isForCarrier = (call: AgentCall): boolean =>
  call.isSet("addresses") || call.isSet("interfaces");
const isOnAllNodes = (call: AgentCall): boolean => call.isSet("holder");
const isHolder = (call: AgentCall, host: FitnessHost): boolean =>
  !isOnAllNodes(call) || host.readState(addressesState(call.parameter("holder"))) !== undefined;

function stored(call: AgentCall, host: FitnessHost): StoredFitness {
  const text = host.readState(state(call));
  return { ...NO_MEMORY, isRunning: text !== undefined, ...(parseJson(text ?? "") as object) };
}

function store(call: AgentCall, host: FitnessHost, next: StoredFitness): void {
  try {
    host.writeState(state(call), JSON.stringify(next));
  } catch (error) {
    // A full /run must fail neither a monitor nor a stop. An empty file still says that the resource runs.
    call.log(reasonOf(error));
    if (!next.isRunning) host.removeState(state(call));
  }
}

/** Returns the last problem, unless a check passes within this time. */
function* lasting(
  host: FitnessHost,
  forMs: number,
  check: () => Steps<CheckProblem | undefined>,
  pauseMs = RETRY_MS,
): Steps<CheckProblem | undefined> {
  for (const end = host.uptimeMs() + forMs; ; yield* host.sleep(pauseMs)) {
    const problem = yield* check();
    if (problem === undefined || host.uptimeMs() >= end) return problem;
  }
}

/** The requests overlap, so that a frozen service costs only one timeout. */
function lastMiss(call: AgentCall, host: FitnessHost): Steps<CheckProblem | undefined> {
  const all = Array.from({ length: Math.max(1, call.number("fall")) }, (_, at) => at * MISS_MS);
  const endMs = Math.min(
    Math.max(checkMs(call), all.at(-1)! + LAST_ASK_MS),
    patienceMs(call, ACTION_S),
  );
  const times = all.filter((atMs) => atMs < endMs);
  const misses = new Map<number, CheckProblem>();
  let hasPassed = false;
  return waitOn((done, fail) => {
    function* ask(atMs: number): Steps<void> {
      if (atMs > 0) yield* host.sleep(atMs);
      if (hasPassed) return;
      const problem = yield* host.check(Math.max(RETRY_MS, endMs - atMs));
      if (hasPassed) return;
      hasPassed = problem === undefined;
      if (problem !== undefined) misses.set(atMs, problem);
      if (hasPassed) done(undefined);
      else if (misses.size === times.length) done(misses.get(0));
    }
    for (const atMs of times) runSteps(ask(atMs), () => {}, fail);
  });
}

function* runHook(
  call: AgentCall,
  host: FitnessHost,
  was: StoredFitness,
  forMs: number,
): Steps<CheckProblem | undefined> {
  store(call, host, { ...was, isInHook: true });
  return yield* lasting(host, forMs, () => host.check(patienceMs(call, ACTION_S) / 2), MISS_MS);
}

const isRepeatable = (call: AgentCall, was: StoredFitness): boolean =>
  call.flag("once") && was.passes === true && call.parameter("CRM_meta_is_managed") !== "false";

/** A failure leaves the score alone. The route is probably right, and a move would take the addresses away from it. */
function* repeatHook(call: AgentCall, host: FitnessHost, was: StoredFitness): Steps<number> {
  const given = call.parameter(HOOK_OCCASION);
  const isNew = given !== "" && given !== was.occasion;
  let { failing } = was;
  if (isNew || (failing && host.uptimeMs() >= failing.retryAt)) {
    const problem = yield* runHook(call, host, was, failing ? 0 : 2 * MISS_MS);
    const now = host.uptimeMs();
    const since = failing && !isNew ? failing.since : now;
    const retryAt = now + Math.min((now - since) / 2, LONGEST_RETRY_MS);
    failing = problem && { since, retryAt, text: problem.text };
  }
  const occasion = given || was.occasion;
  yield* judge(call, host, { ...was, occasion, hasRepeatFailed: failing !== undefined, failing });
  return failing
    ? call.fail(Exit.degraded, `the hook fails when it is repeated: ${failing.text}`)
    : Exit.ok;
}

function* problemNow(
  call: AgentCall,
  host: FitnessHost,
  was: StoredFitness,
): Steps<CheckProblem | undefined> {
  const { passes } = was;
  const wouldMove = isHolder(call, host) && passes !== false;
  if (isForCarrier(call)) {
    if (passes === false && !isHolder(call, host))
      yield* host.sleep(
        call.flag("probation") && !(yield* carrierProblem(call, host)) ? RISE_MS : CARRIER_RISE_MS,
      );
    return yield* lasting(host, wouldMove ? CARRIER_LOSS_MS : 0, () => carrierProblem(call, host));
  }
  const halfMs = patienceMs(call, ACTION_S) / 2;
  const once = (): Steps<CheckProblem | undefined> => host.check(halfMs);
  if (call.flag("once"))
    return passes ? undefined : yield* runHook(call, host, was, wouldMove ? 2 * MISS_MS : 0);
  if (call.action === "start" && !isOnAllNodes(call))
    return yield* lasting(host, Math.min(WARM_UP_MS, halfMs), once);
  return yield* wouldMove ? lastMiss(call, host) : once();
}

function* publish(
  call: AgentCall,
  host: FitnessHost,
  { score, cause }: StoredFitness,
  hadCause: boolean,
): Steps<void> {
  if (score === undefined) return;
  const name = call.parameter("attribute");
  if (cause !== undefined) yield* host.setAttribute(causeAttribute(name), cause);
  yield* host.setAttribute(name, String(score));
  if (cause === undefined && hadCause) yield* host.deleteAttribute(causeAttribute(name));
}

function* otherScores(call: AgentCall, host: FitnessHost): Steps<readonly [string, string][]> {
  const here = call.parameter("CRM_meta_on_node");
  const all = yield* host.attributeByNode(call.parameter("attribute"));
  return [...all].filter(([node, value]) => node !== here && value !== "");
}

/** systemd calls a frozen unit active, so its own monitor finds nothing. With the first unit, the rest of their group restarts. */
function* restartIfFrozen(call: AgentCall, host: FitnessHost, was: StoredFitness): Steps<void> {
  const others = yield* otherScores(call, host);
  const isAlone = others.some(([, score]) => Number(score) >= FITNESS.unproven);
  const next = { ...was, ...withSilence(was, host.uptimeMs(), isAlone) };
  // The restart kills this monitor.
  store(call, host, next);
  if (next.restarts === was.restarts) return;
  const group = `//clone/group[primitive[@id="${call.instance}"]]`;
  const unit = yield* host.findResource(`${group}/primitive[@class="systemd"][1]`);
  if (unit === undefined) return;
  call.log(`having ${unit} restarted: ${was.cause}`);
  yield* host.failResource(unit);
}

function* tellOthers(call: AgentCall, host: FitnessHost, what: "retry" | "forget"): Steps<void> {
  const name = call.parameter("attribute");
  for (const [node, value] of yield* otherScores(call, host)) {
    if (Number(value) === FITNESS.fit) continue;
    yield* host.changeAttributeOf(node, name, what === "retry" ? `${FITNESS.unproven}` : undefined);
    yield* host.changeAttributeOf(node, causeAttribute(name));
  }
}

function* judge(call: AgentCall, host: FitnessHost, was: StoredFitness): Steps<number> {
  const problem = yield* problemNow(call, host, was);
  const now = host.uptimeMs();
  const memory = withResult(was, now, {
    found: problem === undefined ? "fit" : problem.isDead ? "dead" : "failing",
    isHolder: isHolder(call, host),
    hasProbation: call.flag("probation"),
    riseMs: isForCarrier(call) ? 0 : RISE_MS,
  });
  const isChanged = memory.score !== was.score;
  // Each change of an attribute costs a plan, so a text that varies is published only with its score.
  const cause = isChanged ? problem?.text.slice(0, LONGEST_CAUSE) : was.cause;
  if (isChanged && (cause ?? was.cause)) call.log(cause ?? "the check passes again");
  const others = isOnAllNodes(call) ? undefined : forOthers(memory, now);
  let next: StoredFitness = {
    ...memory,
    isRunning: true,
    isInHook: false,
    occasion: was.passes ? was.occasion : call.parameter(HOOK_OCCASION),
    cause,
    publishedAt: isChanged ? undefined : was.publishedAt,
  };
  try {
    if (others !== undefined) {
      yield* tellOthers(call, host, others);
      next = { ...next, hasToldOthers: true };
    }
    if (now - (next.publishedAt ?? -Infinity) >= REFRESH_MS) {
      yield* publish(call, host, next, next.publishedAt === undefined);
      next = { ...next, publishedAt: now };
    }
  } catch (error) {
    // While the membership changes, the cluster takes no attribute. The next monitor tries again.
    call.log(reasonOf(error));
  }
  store(call, host, next);
  if (problem?.isDead && isOnAllNodes(call) && !isForCarrier(call))
    yield* restartIfFrozen(call, host, next);
  return Exit.ok;
}

function validate(call: AgentCall): number {
  if (!isForCarrier(call)) return validateCheck(call);
  const isBoth = call.isSet("url") || call.isSet("script");
  return isBoth
    ? call.fail(Exit.notConfigured, "one resource cannot both watch interfaces and run a check")
    : Exit.ok;
}

function* start(call: AgentCall, host: FitnessHost): Steps<number> {
  const { falls, failedAt, restarts } = stored(call, host);
  return (
    validate(call) ||
    (yield* judge(call, host, { ...NO_MEMORY, isRunning: true, falls, failedAt, restarts }))
  );
}

function* monitor(call: AgentCall, host: FitnessHost): Steps<number> {
  const was = stored(call, host);
  if (!was.isRunning) return Exit.notRunning;
  if (!call.isProbe)
    return (
      validate(call) || (yield* (isRepeatable(call, was) ? repeatHook : judge)(call, host, was))
    );
  // A manager that has restarted may have lost the attribute, and plans right after this probe.
  try {
    yield* publish(call, host, was, false);
  } catch {
    store(call, host, { ...was, publishedAt: undefined });
  }
  return Exit.ok;
}

/** The holder's score stays: it keeps a service away that has just left, and a restart of this resource moves nothing. */
function* stop(call: AgentCall, host: FitnessHost): Steps<number> {
  const was = stored(call, host);
  // A hook outlives the action that was killed for this stop, and could take the route from the next node.
  if (was.isInHook) yield* host.endProcesses();
  forgetInterfaces(call, host);
  if (was.falls === 0) host.removeState(state(call));
  else store(call, host, { ...was, isRunning: false });
  if (isHolder(call, host) || !call.isSet("attribute")) return Exit.ok;
  const name = call.parameter("attribute");
  for (const one of [name, ...(was.cause ? [causeAttribute(name)] : [])])
    yield* host.deleteAttribute(one);
  return Exit.ok;
}

/** For the simulator, which gives them another host. */
export const FITNESS_ACTIONS = { start, stop, monitor, "reload-agent": validate };

export default defineAgent({
  provider: "quorate",
  name: "Fitness",
  version: "1.0",
  short: "Says whether a node is fit for a service",
  long:
    "Runs a check, or watches the carrier of interfaces, and publishes a score for a location rule: 30000 fit, 20000 not proven yet, " +
    "10000 a wrong answer, 0 no answer or no carrier. A failed check does not fail the resource, so a service stays if no node does better.",
  parameters: [
    {
      name: "attribute",
      type: "string",
      required: true,
      short: "Node attribute for the score",
      long: "A second attribute, whose name ends in -cause, says what is wrong.",
    },
    {
      name: "holder",
      type: "string",
      short: "Address of the service",
      long: "For a clone: the id of the ocf:quorate:ServiceIPaddr2 that shows which node has the service. Without it, put this resource after the service, in its group.",
    },
    {
      name: "addresses",
      reloadable: true,
      type: "string",
      short: "Addresses whose interfaces are watched",
      long: "IP addresses, separated by spaces. Each needs an interface that is in its network and has a carrier.",
    },
    {
      name: "interfaces",
      type: "string",
      short: "Interfaces that are watched",
      long: "Names, separated by spaces. Each needs a carrier.",
    },
    {
      name: "probation",
      type: "boolean",
      default: "false",
      short: "Distrust a carrier that has just returned",
      long: "For a service that accepts a split: the node gets time to meet the others, and for a minute it loses against one that has had its carrier all along.",
    },
    {
      name: "fall",
      type: "integer",
      default: DEFAULT_FALL,
      short: "Misses in a row",
      long: "How many checks, 2 s apart, must fail on the node that has the service. They must fit into the timeout of the monitor.",
    },
    ...checkParameters(ALIVE_STATUSES),
    {
      name: "once",
      type: "boolean",
      default: "false",
      short: "Run the script until it succeeds",
      long: "For a script that does something, such as telling a provider where the address is. After a success, it is run again only if a node was out of sight.",
    },
    stateParameter("state", "a file in /run/resource-agents"),
  ],
  actions: [
    { name: "start", timeoutS: ACTION_S, run: onHost(fitnessHost, start) },
    { name: "stop", timeoutS: ACTION_S, run: onHost(fitnessHost, stop) },
    { name: "monitor", timeoutS: ACTION_S, intervalS: 2, run: onHost(fitnessHost, monitor) },
    { name: "reload-agent", timeoutS: ACTION_S, run: validate },
    { name: "validate-all", timeoutS: 5, run: validate },
  ],
});
