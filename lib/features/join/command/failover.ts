/** `quorate failover`: shows where the time of a failover goes, or sets all timers from it. */

import { furtherStopsMs, otherSideMs } from "../../../base/address-times.ts";
import type { Millis } from "../../../base/core.ts";
import { durationText } from "../../../base/duration-text.ts";
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { table } from "../../../base/table.ts";
import { intervalSetting, parseIntervalMs } from "../../../base/time/interval.ts";
import { type CommandArgs, printWarnings, requireRoot } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { currentCib } from "../../../client/cib-source.ts";
import { connectCmap } from "../../../client/cmap.ts";
import type { CorosyncConfig } from "../../../corosync/conf/config.ts";
import { hasNodelist } from "../../../corosync/conf/nodes.ts";
import {
  type ChosenTimers,
  defaultTimers,
  type FailoverTimers,
  failoverTimers,
  gradualTimers,
  hasLongConsensus,
  leastTokenMs,
  survivedPauseMs,
  totalMs,
  withFailover,
} from "../../../corosync/failover.ts";
import { timersOf } from "../../../corosync/settings.ts";
import { ringKnowledge } from "../../../diagnosis/command/ring-knowledge.ts";
import type { SelfFencingGuard } from "../../../diagnosis/forecast/timing.ts";
import { powerCutSteps } from "../../../diagnosis/forecast/timing.ts";
import { type ConfFile, configOf, readConf } from "../../../host/conf-file.ts";
import { clusterInstant } from "../../../host/local-time.ts";
import { isTimerKey, keysNotInUse } from "../../../host/ring-files.ts";
import { type Options, optionsOf } from "../../../pacemaker/manager/values/settings.ts";
import { type AddressTurns, addressTurns } from "../../../pacemaker/status/takeover-delay.ts";
import { acceptRisks } from "./change-risks.ts";
import { changedConf } from "./node-changes.ts";
import {
  makeChange,
  newChange,
  type Survey,
  settledConf,
  surveyNodes,
} from "./ring-configuration.ts";
import { guardOf } from "./self-fencing.ts";
import { crm, deleteOption } from "./services.ts";

/** A longer time is rather a number of milliseconds without its unit. */
const LONGEST_MS = 600_000;
/** Instead of a time: the timers of a new cluster. */
const DEFAULT = "default";
const UNITS_MS = table<Millis>({ ms: 1, s: 1000, m: 60_000, min: 60_000 });

/** Unlike the times in the CIB, this one can have a fraction. @throws CrmError */
export function parseFailover(text: string): Millis {
  const [, number, unit = "s"] = /^(\d+(?:\.\d+)?) ?(ms|s|min|m)?$/.exec(text) ?? [];
  const ms = Math.round(Number(number) * (UNITS_MS[unit] ?? 0));
  if (ms <= LONGEST_MS) return ms;
  throw new CrmError(`'${text}' is not a time of up to 10min, such as 3s or 2500ms`, Exit.usage);
}

const seconds = (ms: Millis): string => `${ms / 1000}s`;

const currentOptions = async (session: Session): Promise<Options> =>
  optionsOf(await currentCib(session), clusterInstant(session));

const currentTurns = async (session: Session): Promise<AddressTurns> =>
  addressTurns((await currentCib(session)).root, clusterInstant(session));

async function configuredDelayMs(session: Session): Promise<Millis> {
  return parseIntervalMs((await currentOptions(session)).text("takeover-delay") ?? "") ?? 0;
}

/** Returns the timers for a time. @throws CrmError with the least time, if it cannot be kept */
export function timersKeeping(
  config: CorosyncConfig,
  ms: Millis,
  guard?: SelfFencingGuard,
  addresses = 1,
  keepsTwoTokens = false,
): FailoverTimers {
  const timers = failoverTimers(config, ms, guard?.time, addresses, keepsTwoTokens);
  if (timers.failoverMs === ms) return timers;
  const limit = [
    guard?.name ?? (config.quorum?.device && "a quorum device"),
    addresses > 1 && `${addresses} addresses in one group`,
  ]
    .filter(Boolean)
    .join(" and ");
  const text = `${seconds(ms)} cannot be kept${limit ? ` with ${limit}` : ""}; the least time is ${seconds(timers.failoverMs)}`;
  throw new CrmError(text, Exit.invalidParameter);
}

/** Returns corosync.conf, once no other change is on its way. @throws CrmError if its nodes cannot be asked */
async function listingConf(session: Session): Promise<ConfFile> {
  const file = await settledConf(session);
  if (hasNodelist(configOf(file).children)) return file;
  throw new CrmError(`${file.path} has no nodelist; set totem.token there`, Exit.unimplemented);
}

/** Gives all nodes these timers. Returns the nodes as they are then. @throws CrmError unless all of them use the timers */
async function spread(
  session: Session,
  survey: Survey,
  timers: ChosenTimers,
  what: string,
): Promise<Survey> {
  const after = changedConf(survey.file, (children) => withFailover(children, timers));
  await makeChange(session, newChange(survey, { what, after }));
  // A change also ends without a node that has fallen silent.
  const next = await surveyNodes(session, { ...survey.file, text: after });
  const [problem] = next.risks;
  if (problem !== undefined && !survey.risks.includes(problem)) throw new CrmError(problem);
  return next;
}

/**
 * Gives all nodes the timers, and sets takeover-delay. A node can be cut off while it still has the former ones,
 * so the wait for the other side is long enough for both until every node has confirmed the new.
 * @throws CrmError
 */
async function changeTimers(
  session: Session,
  first: Survey,
  timers: ChosenTimers,
  force: boolean,
): Promise<void> {
  const config = configOf(first.file);
  // An error in the new file must show before anything is changed.
  changedConf(first.file, (children) => withFailover(children, timers));
  const formerMs = await configuredDelayMs(session);
  const words = { refused: "the timers were not set", anyway: "sets them" };
  printWarnings(session, acceptRisks(first.risks, force, words));
  if (formerMs > timers.takeoverDelayMs && formerMs !== otherSideMs(timersOf(config))) {
    const risk = `takeover-delay is cut from ${seconds(formerMs)} to ${seconds(timers.takeoverDelayMs)}, so a service that stops slowly could run twice`;
    // Once the command has been used, a long delay can be left from one that was interrupted.
    printWarnings(
      session,
      acceptRisks([risk], force || config.totem.failover !== undefined, words),
    );
  }

  const wait = (delayMs: Millis): Promise<string> =>
    crm(session, "-F", "configure", "property", `takeover-delay=${intervalSetting(delayMs)}`);
  const [guard, turns] = [await guardOf(session), await currentTurns(session)];
  const inUse = (await ringKnowledge(session, [])).timers;
  const both = [inUse, timersOf(timers.config)];
  const chainMs = furtherStopsMs(turns.all) - furtherStopsMs(turns.grouped);
  const meanwhileMs =
    Math.max(formerMs, ...both.map((one) => 2 * (one.tokenMs + one.consensusMs))) + chainMs;
  const what = `quorate failover ${timers.failoverMs === undefined ? DEFAULT : seconds(timers.failoverMs)}`;
  session.progress?.("start", `Giving the timers to ${first.names.join(", ")}`);
  await wait(meanwhileMs);
  try {
    let survey = first;
    for (const step of guard?.followsRing ? gradualTimers(inUse, timers) : [timers])
      survey = await spread(session, survey, step, what);
  } catch (error) {
    if (!(error instanceof CrmError)) throw error;
    const text = `${error.message}\ntakeover-delay stays at ${seconds(meanwhileMs)}, which is safe, until "${what} --force" succeeds`;
    throw new CrmError(text, error.exit);
  }
  if (timers.failoverMs === undefined) await deleteOption(session, "takeover-delay");
  else await wait(timers.takeoverDelayMs);
}

/**
 * Gives all nodes the timers for a time.
 * @param keepsTwoTokens `consensus` stays at two token timeouts, also for a long time
 * @throws CrmError
 */
export async function setFailover(
  session: Session,
  ms: Millis,
  force = false,
  keepsTwoTokens = false,
): Promise<void> {
  const file = await listingConf(session);
  const config = configOf(file);
  const [guard, turns] = [await guardOf(session), await currentTurns(session)];
  // Only a group is a reason to refuse. The time that is printed counts other chains, too.
  const fitting = failoverTimers(config, ms, guard?.time, turns.all, keepsTwoTokens);
  const timers =
    fitting.failoverMs === ms
      ? fitting
      : timersKeeping(config, ms, guard, turns.grouped, keepsTwoTokens);
  await changeTimers(session, await surveyNodes(session, file), timers, force);
}

/** Gives all nodes the timers of a new cluster. @throws CrmError */
async function setDefaultTimers(session: Session, force: boolean): Promise<void> {
  const file = await listingConf(session);
  const config = configOf(file);
  const timers = defaultTimers(config);
  if (leastTokenMs(config) > timersOf(timers.config).tokenMs) {
    const text = `the timers were not set, and nothing was changed: join, send_join or token_retransmits_before_loss_const in ${file.path} need a token timeout of at least ${leastTokenMs(config)} ms. Remove those entries, or name a time`;
    throw new CrmError(text, Exit.invalidParameter);
  }
  await changeTimers(session, await surveyNodes(session, file), timers, force);
}

/** Lets the timers follow a quorum device that has come or gone. @throws CrmError */
export async function followFailover(session: Session): Promise<void> {
  const config = configOf(await readConf(session));
  const { failover: wantedMs } = config.totem;
  if (wantedMs === undefined) return;
  if ((await configuredDelayMs(session)) !== otherSideMs(timersOf(config))) {
    const text = `the timers were changed by hand, and stay; "quorate failover ${seconds(wantedMs)}" derives them again`;
    printWarnings(session, `warning: ${text}\n`);
    return;
  }
  const [guard, { grouped }] = [await guardOf(session), await currentTurns(session)];
  const { failoverMs } = failoverTimers(config, wantedMs, guard?.time, grouped);
  // Another ratio would shorten takeover-delay, which nobody has asked for.
  await setFailover(session, failoverMs, true, !hasLongConsensus(config));
  const text = `${seconds(wantedMs)} cannot be kept any more; a failover now takes up to ${seconds(failoverMs)}`;
  if (failoverMs > wantedMs) printWarnings(session, `warning: ${text}\n`);
}

const hasCorosyncDefaults = ({ totem, children }: CorosyncConfig): boolean =>
  hasNodelist(children) && totem.token === undefined && totem.token_coefficient === undefined;

async function failoverText(session: Session): Promise<string> {
  const config = configOf(await readConf(session));
  const cmap = await connectCmap(session.ipc);
  if ((await keysNotInUse(cmap, config).finally(() => cmap.close())).some(isTimerKey)) {
    const text = 'corosync does not use the timers in corosync.conf until "crm corosync reload"';
    printWarnings(session, `warning: ${text}\n`);
  }
  const [options, guard] = [await currentOptions(session), await guardOf(session)];
  const { all: addresses } = await currentTurns(session);
  const unguarded = powerCutSteps(config, options, addresses);
  const { tokenMs, consensusMs, deviceMs, startMs } = unguarded;
  const waitMs = guard?.time(tokenMs + consensusMs) ?? unguarded.waitMs;
  const rows: readonly (readonly [Millis, string])[] = [
    [tokenMs, "the others miss the token (token)"],
    [consensusMs, "they wait for the host (consensus)"],
    [deviceMs, "the quorum device still waits for it (quorum.device.timeout)"],
    [
      waitMs,
      guard ? `${guard.name} resets it` : "it stops its services, if it can (takeover-delay)",
    ],
    [
      startMs,
      addresses > 1 ? `${addresses} addresses start, one after another` : "the address starts",
    ],
  ];
  const tenths = (ms: Millis, round: (x: number) => number): string =>
    durationText(round(ms / 100) * 100, "exact");
  const pauseMs = Math.min(survivedPauseMs(config), (guard?.resetMs ?? Infinity) / 2);
  return [
    `The address of a lost host answers elsewhere within ${tenths(totalMs({ ...unguarded, waitMs }), Math.ceil)}:`,
    ...rows.flatMap(([ms, text]) =>
      ms > 0 ? `${durationText(ms, "hundredths").padStart(9)}  ${text}` : [],
    ),
    "A service that needs a fence device also waits for that.",
    `A host stays in the cluster if it pauses for up to ${tenths(pauseMs, Math.floor)}.`,
    ...(hasCorosyncDefaults(config)
      ? [
          `These timers grow with each node. "quorate failover ${DEFAULT}" sets those of a new cluster, which do not.`,
        ]
      : []),
    "",
  ].join("\n");
}

/** `quorate failover`. */
export async function failover(
  args: CommandArgs<never, "force">,
  session: Session,
): Promise<ToolResult> {
  const [time, ...more] = args._;
  if (more.length > 0) throw new CrmError(`name one time, such as 3s, or "${DEFAULT}"`, Exit.usage);
  if (time !== undefined) {
    const ms = time === DEFAULT ? undefined : parseFailover(time);
    requireRoot(session);
    if (ms === undefined) await setDefaultTimers(session, args.force);
    else await setFailover(session, ms, args.force);
  }
  return { exit: Exit.ok, out: await failoverText(session) };
}
