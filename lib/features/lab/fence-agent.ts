/**
 * `fence_lab`, the fence agent for the lab's power switch: its parameters (as `name=value` lines or options, like all fence agents), its
 * meta-data, and its messages to and from the switch.
 */
import { CrmError } from "../../base/error.ts";
import { table } from "../../base/table.ts";
import { BINARY_FOLDER } from "./spec.ts";

const POWER_ACTIONS = ["on", "off", "reboot"] as const;
const OTHER_ACTIONS = ["status", "list", "monitor", "metadata", "validate-all"] as const;
const MODES = ["power", "fail", "record", "hang"] as const;

export type PowerAction = (typeof POWER_ACTIONS)[number];
export type FenceAction = PowerAction | (typeof OTHER_ACTIONS)[number];
export type FenceAgentMode = (typeof MODES)[number];

/** One call of the agent. */
export interface FenceCall {
  readonly action: FenceAction;
  /** The target host; "" if none is given. */
  readonly plug: string;
  readonly mode: FenceAgentMode;
  /** How long the switch takes, in seconds. */
  readonly seconds: number;
  /** How long the agent waits before it asks the switch, in seconds. */
  readonly delay: number;
}

/** The request to the switch and its answer, each as one line of JSON. */
export interface SwitchRequest extends FenceCall {
  readonly from: string;
}
export interface SwitchAnswer {
  readonly exit: number;
  readonly out?: string;
  readonly err?: string;
}

interface Parameter {
  readonly option: string;
  readonly type: "string" | "second" | "select";
  readonly values?: readonly string[];
  readonly preset?: string;
  readonly text: string;
  /** The name of the parameter that replaces it. */
  readonly replacedBy?: string;
}

const parameters = table<Parameter>({
  action: {
    option: "-o, --action=[action]",
    type: "string",
    preset: "reboot",
    text: "What to do",
  },
  plug: {
    option: "-n, --plug=[host]",
    type: "string",
    text: "The lab host to switch on or off",
  },
  port: {
    option: "-n, --plug=[host]",
    type: "string",
    text: "The lab host to switch on or off",
    replacedBy: "plug",
  },
  delay: {
    option: "--delay=[seconds]",
    type: "second",
    preset: "0",
    text: "How long to wait before asking the switch",
  },
  mode: {
    option: "--mode=[mode]",
    type: "select",
    values: MODES,
    preset: "power",
    text:
      "How the switch handles on, off and reboot: power = carries them out, fail = is unreachable, " +
      "record = reports success but does nothing, hang = never responds",
  },
  seconds: {
    option: "--seconds=[seconds]",
    type: "second",
    preset: "0",
    text: "How long the switch takes for on, off and reboot",
  },
});

function parameterText([name, p]: readonly [string, Parameter]): string {
  const old = p.replacedBy === undefined ? "" : ` deprecated="1"`;
  const preset = p.preset === undefined ? "" : ` default="${p.preset}"`;
  const values = (p.values ?? []).map((value) => `      <option value="${value}"/>\n`).join("");
  const content =
    values === ""
      ? `    <content type="${p.type}"${preset}/>\n`
      : `    <content type="${p.type}"${preset}>\n${values}    </content>\n`;
  const replaces = name === "plug" ? ` obsoletes="port"` : "";
  return (
    `  <parameter name="${name}" unique="0" required="0"${old}${replaces}>\n` +
    `    <getopt mixed="${p.option}"/>\n${content}` +
    `    <shortdesc lang="en">${p.text}</shortdesc>\n  </parameter>\n`
  );
}

/** Returns the meta-data of the agent. */
export function fenceMetadata(): string {
  const actions = [...POWER_ACTIONS, ...OTHER_ACTIONS].map((name) =>
    name === "on" ? '  <action name="on" automatic="0"/>\n' : `  <action name="${name}"/>\n`,
  );
  return `<?xml version="1.0" ?>
<resource-agent name="fence_lab" shortdesc="Power switch of a Quorate lab">
<longdesc>Switches hosts of a lab (quorate lab up) off and on. This also works while their network is disconnected.</longdesc>
<parameters>
${Object.entries(parameters).map(parameterText).join("")}</parameters>
<actions>
${actions.join("")}</actions>
</resource-agent>
`;
}

const shortOptions = table<string>({ "-o": "action", "-n": "plug" });

/** Parses options to [name, value] pairs. A value can be part of the option or the next word. */
function fromOptions(words: readonly string[]): readonly (readonly [string, string])[] {
  const pairs: (readonly [string, string])[] = [];
  for (let at = 0; at < words.length; at++) {
    const given = words[at] ?? "";
    const [, long, joined] = /^--([^=]+)(?:=(.*))?$/s.exec(given) ?? [];
    const short = shortOptions[given.slice(0, 2)];
    const name = long ?? short;
    if (name === undefined || parameters[name] === undefined) {
      throw new CrmError(`fence_lab has no option "${given}"; \`-o metadata\` lists them`);
    }
    const attached = long === undefined ? given.slice(2) || undefined : joined;
    if (attached === undefined) at++;
    pairs.push([name, attached ?? words[at] ?? ""]);
  }
  return pairs;
}

/** Parses `name=value` lines. The cluster also sends names that this agent does not know. */
function fromLines(text: string): readonly (readonly [string, string])[] {
  return text.split("\n").flatMap((line) => {
    const at = line.indexOf("=");
    return at < 0 || line.startsWith("#")
      ? []
      : [[line.slice(0, at).trim(), line.slice(at + 1).trim()] as const];
  });
}

function oneOf<T extends string>(name: string, given: string, allowed: readonly T[]): T {
  const found = allowed.find((value) => value === given);
  if (found !== undefined) return found;
  throw new CrmError(`${name} must be one of ${allowed.join(", ")}, not "${given}"`);
}

function secondsOf(name: string, given: string): number {
  const seconds = Number(given.replace(/s$/, ""));
  if (given !== "" && seconds >= 0 && seconds <= 86_400) return seconds;
  throw new CrmError(`${name} must be a number of seconds, not "${given}"`);
}

/** Parses a call from its options, or from the lines on stdin if there are none. @throws CrmError */
export function readFenceCall(words: readonly string[], lines: string): FenceCall {
  const given = new Map(words.length > 0 ? fromOptions(words) : fromLines(lines));
  const value = (name: string) => given.get(name) ?? parameters[name]?.preset ?? "";
  const action = oneOf("action", value("action"), [...POWER_ACTIONS, ...OTHER_ACTIONS]);
  const plug = value("plug") || value("port");
  if (plug === "" && needsPlug(action)) throw new CrmError(`${action} needs a host: plug=HOST`);
  return {
    action,
    plug,
    mode: oneOf("mode", value("mode"), MODES),
    seconds: secondsOf("seconds", value("seconds")),
    delay: secondsOf("delay", value("delay")),
  };
}

/** True for actions that change the power of a host. */
export function isPowerAction(action: FenceAction): action is PowerAction {
  return POWER_ACTIONS.some((name) => name === action);
}

function needsPlug(action: FenceAction): boolean {
  return isPowerAction(action) || action === "status";
}

/** The program /usr/sbin/fence_lab on each host. */
export const FENCE_PROGRAM = `#!/bin/sh
exec ${BINARY_FOLDER}/quorate lab fence "$@"
`;
