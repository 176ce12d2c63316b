/** Timers of corosync.conf that do not fit the token timeout, as after only `token` was raised. */
import type { CorosyncConfig } from "./conf/config.ts";
import { deviceTimeouts } from "./failover.ts";
import { timersOf } from "./settings.ts";
import { usualConsensusMs } from "./totem/timers.ts";

export interface TimerMisfit {
  readonly what: string;
  readonly consequence: string;
  /** The values that fit, by the path of their entry. */
  readonly settings: readonly (readonly [path: string, value: number])[];
}

/** Looks at the value as it is written, which is the one that other programs use. */
export function shortConsensus(config: CorosyncConfig): TimerMisfit | undefined {
  const { consensus } = config.totem;
  const { tokenMs, consensusMs } = timersOf(config);
  if (consensus === undefined || consensus > tokenMs) return undefined;
  return {
    what: `totem.consensus is ${consensus} ms, but the whole token timeout is ${tokenMs} ms`,
    consequence:
      consensusMs === consensus
        ? "A node can be fenced for a pause that is shorter than the token timeout"
        : `Quorate uses ${consensusMs} ms instead, but the original corosync does not, and can fence a healthy node or run a service twice`,
    settings: [["totem.consensus", usualConsensusMs(tokenMs)]],
  };
}

/** Finds timeouts that were shortened for a quicker ring. corosync's default for `timeout` fits any ring. */
export function shortDeviceTimeouts(config: CorosyncConfig): TimerMisfit | undefined {
  const device = config.quorum?.device;
  const { tokenMs, consensusMs } = timersOf(config);
  if (device === undefined || device.syncTimeoutMs >= tokenMs + consensusMs) return undefined;
  // The advice also fits once a short consensus is corrected.
  const fitting = deviceTimeouts(tokenMs + Math.max(consensusMs, usualConsensusMs(tokenMs)));
  if (device.timeoutMs >= fitting.timeoutMs) return undefined;
  return {
    what: `the quorum device has timeout ${device.timeoutMs} ms and sync_timeout ${device.syncTimeoutMs} ms, but a new ring can take ${tokenMs + consensusMs} ms`,
    consequence:
      "A node that needs the device's vote can lose it in a pause that the ring survives",
    settings: [
      ["quorum.device.timeout", fitting.timeoutMs],
      ["quorum.device.sync_timeout", fitting.syncTimeoutMs],
    ],
  };
}

/** Returns a warning for each misfit, with what to set. */
export function timerWarnings(config: CorosyncConfig): readonly string[] {
  return [shortConsensus(config), shortDeviceTimeouts(config)].flatMap((misfit) => {
    if (misfit === undefined) return [];
    const settings = misfit.settings.map(([path, value]) => `${path} to ${value}`);
    return `${misfit.what}. ${misfit.consequence}. Set ${settings.join(" and ")}`;
  });
}
