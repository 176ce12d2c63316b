/**
 * Other words for the names and values of a configuration, as "Pacemaker Explained" allows them.
 * The tables are written down here, because those of the product are what is judged.
 */
import type { Prng } from "../../../lib/base/prng.ts";

export interface ValueType {
  /** Returns texts that mean the same as this one. */
  readonly same: (value: string) => readonly string[];
  /** Returns a valid text that means something else. */
  readonly other: (value: string) => string;
}

const TRUE = ["true", "TRUE", "yes", "Yes", "on", "y", "1"];
const FALSE = ["false", "False", "no", "NO", "off", "n", "0"];

const truth: ValueType = {
  same: (value) => (TRUE.includes(value) ? TRUE : FALSE),
  other: (value) => String(!TRUE.includes(value)),
};

const timeout: ValueType = {
  same: (value) => {
    if (!/^\d+s$/.test(value)) return [value];
    const seconds = Number.parseInt(value, 10);
    return [value, `${seconds}`, `${seconds}sec`, `${1000 * seconds}ms`, `${seconds}S`];
  },
  other: (value) => (value === "1s" ? "90s" : "1s"),
};

/** Unlike a timeout, it can also be a duration of ISO 8601. */
const interval: ValueType = {
  same: (value) => [
    ...timeout.same(value),
    ...(/^\d+s$/.test(value) ? [`PT${value.toUpperCase()}`] : []),
  ],
  other: timeout.other,
};

const count: ValueType = {
  same: (value) => [value],
  other: (value) => (value === "1" ? "7" : "1"),
};

const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  suicide: ["fence"],
  Promoted: ["Master"],
  INFINITY: ["+INFINITY", "1000000"],
  "-INFINITY": ["-1000000"],
};

const synonymsOf = (value: string): readonly string[] => [value, ...(SYNONYMS[value] ?? [])];

const word = (one: string, another: string): ValueType => ({
  same: (value) => synonymsOf(value).flatMap((it) => [it, it.toUpperCase(), it.toLowerCase()]),
  other: (value) => (value === one ? another : one),
});

const text: ValueType = { same: (value) => [value], other: (value) => `not-${value}` };

/** The pairs that are spelled. The others, among them all that the manager writes, stay as they are. */
export const PAIRS: Readonly<Record<string, ValueType>> = {
  "stonith-enabled": truth,
  "stonith-action": word("off", "reboot"),
  "stonith-max-attempts": count,
  "stonith-watchdog-timeout": timeout,
  "no-quorum-policy": word("ignore", "stop"),
  "maintenance-mode": truth,
  "shutdown-lock": truth,
  "concurrent-fencing": truth,
  "concurrent-transitions": truth,
  "priority-fencing-delay": interval,
  "start-failure-is-fatal": truth,
  "batch-limit": count,
  "placement-strategy": word("default", "minimal"),
  "resource-stickiness": count,
  "migration-threshold": count,
  priority: count,
  "target-role": word("Stopped", "Started"),
  "is-managed": truth,
  "allow-migrate": truth,
  "clone-max": count,
  interleave: truth,
  notify: truth,
  promotable: truth,
  provides: text,
  timeout,
  standby: truth,
  cpu: count,
  state: text,
  fake: text,
  pcmk_action_limit: count,
  pcmk_delay_base: timeout,
  pcmk_delay_max: timeout,
};

const NEWER_NAMES: Readonly<Record<string, string>> = {
  "stonith-enabled": "fencing-enabled",
  "stonith-action": "fencing-action",
  "stonith-max-attempts": "fencing-max-attempts",
  "stonith-watchdog-timeout": "fencing-watchdog-timeout",
};

export const drawName = (prng: Prng, name: string): string =>
  prng.pick([name, NEWER_NAMES[name] ?? name]);

/** Other spellings of XML attributes, by `ELEMENT ATTRIBUTE`. The schema fixes their letter case. */
export const ATTRIBUTES: Readonly<Record<string, ValueType["same"]>> = {
  "op interval": interval.same,
  "op timeout": timeout.same,
  "op role": synonymsOf,
  "rule role": synonymsOf,
  "rule score": synonymsOf,
  "rsc_location score": synonymsOf,
  "rsc_colocation score": synonymsOf,
  "rsc_colocation with-rsc-role": synonymsOf,
};

/** Settings that would change much if they counted, by the element whose sets may have them. */
export const HARMFUL: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  crm_config: {
    "maintenance-mode": "true",
    "stop-all-resources": "true",
    "startup-fencing": "false",
    "start-failure-is-fatal": "false",
    "stop-orphan-resources": "false",
    "shutdown-lock": "true",
    "shutdown-escalation": "1s",
    "concurrent-transitions": "false",
    "cluster-delay": "1s",
    "cluster-recheck-interval": "3s",
    "transition-delay": "7s",
    "dc-deadtime": "1s",
    "takeover-delay": "1s",
    "node-action-limit": "1",
    "stonith-timeout": "1s",
    "stonith-watchdog-timeout": "99s",
    "priority-fencing-delay": "33s",
    "fence-reaction": "panic",
  },
  resource: {
    "is-managed": "false",
    maintenance: "true",
    "target-role": "Stopped",
    "migration-threshold": "1",
    "failure-timeout": "1s",
    requires: "nothing",
  },
  op_defaults: { timeout: "1s", "on-fail": "block", "record-pending": "false" },
};
