/**
 * Defines resource agents (OCF Resource Agent API 1.1; lib/pacemaker/manager/BEHAVIOUR.md "Environment of agents"). An
 * agent is one table of parameters and actions, with a function for each action. The metadata document and the
 * parameter checks are derived from that table.
 *
 * Agents run as `quorate agent ocf:PROVIDER:TYPE ACTION` with OCF_RESKEY_* in the environment. An agent of the same
 * name in /usr/lib/ocf/resource.d takes precedence; the executor decides that.
 */
import { CrmError } from "../lib/base/error.ts";
import { Exit } from "../lib/base/exit.ts";
import { diskErrorCode, explainError } from "../lib/runtime/disk-error.ts";

/** What the manager writes to the standard input of a process that it has started in advance (`quorate agent --ready=2`). */
export interface AgentJob {
  /** Agent and action. */
  readonly words: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** A line that such a process writes: that it takes jobs, some output, or the end of a job. */
export interface JobAnswer {
  readonly isReady?: boolean;
  readonly out?: string;
  readonly err?: string;
  readonly exit?: number;
  /** The job has left a request unanswered, so the process must get no further job. */
  readonly isLast?: boolean;
}

export interface AgentParameter {
  readonly name: string;
  readonly type: "string" | "integer" | "boolean" | "time" | "select";
  /** Allowed values of a select. */
  readonly values?: readonly string[];
  readonly default?: string;
  readonly required?: boolean;
  /** No two resources of this type may have the same value. */
  readonly unique?: boolean;
  /** No two resources of this type may have the same values for all parameters of this group. */
  readonly uniqueGroup?: string;
  /** A change only needs reload-agent, not a restart. */
  readonly reloadable?: boolean;
  readonly short: string;
  readonly long: string;
}

/** An action as advertised in the metadata, with the minimum timeout that it recommends. */
export interface AgentAction {
  readonly name: string;
  readonly timeoutS: number;
  readonly intervalS?: number;
  readonly depth?: number;
  readonly startDelayS?: number;
  readonly role?: "Promoted" | "Unpromoted";
  /** Absent for meta-data, which works the same way in every agent. */
  readonly run?: (call: AgentCall) => Promise<number> | number;
}

export interface AgentDefinition {
  readonly provider: string;
  readonly name: string;
  readonly version: string;
  readonly short: string;
  readonly long: string;
  readonly parameters: readonly AgentParameter[];
  /**
   * Parameters of the namesake in resource-agents that this agent lacks, each with the value that asks for nothing. They are not in the
   * meta-data, so crm refuses them, and so does `validate-all`. `start` only warns: a stored configuration must still run after an upgrade.
   */
  readonly lacking?: Readonly<Record<string, string>>;
  /** Those of them without which the resource would start in the wrong place, so that `start` refuses them, too. */
  readonly indispensable?: readonly string[];
  readonly actions: readonly AgentAction[];
}

export interface ProgramResult {
  /** As in a shell: 127 if there is no such program. */
  readonly exit: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** All that an agent may use of the outside world. agents/call.ts has the real implementation, tests have their own. */
export interface AgentCall {
  readonly action: string;
  /** The resource's name (OCF_RESOURCE_INSTANCE). */
  readonly instance: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Returns the value of a parameter, or its default; "" if it has neither. */
  parameter(name: string): string;
  /** True if the caller has set the parameter. */
  isSet(name: string): boolean;
  /** True if the value is yes, true, 1 or on. */
  flag(name: string): boolean;
  /** Returns the value as a whole number, or the default if it is not a number. */
  number(name: string): number;
  /** True for a probe: a monitor without an interval. */
  readonly isProbe: boolean;
  /** Milliseconds that the executor allows for this action; undefined if it does not say. */
  readonly timeoutMs: number | undefined;
  /** Writes a line to the log. */
  log(text: string): void;
  /** Names a process that a monitor has found: when it crashes, the manager runs the next monitor at once. */
  watch(pid: number, pidFile?: string): void;
  /** Reports why the action fails (ocf-exit-reason) and returns `exit`, for use as `return call.fail(…)`. */
  fail(exit: number, reason: string): number;
  /** Runs a program and waits for it. Only for programs that leave nothing running behind. */
  runSync(argv: readonly string[], input?: string): ProgramResult;
  /** Runs any program, even one that starts a daemon which keeps its output open. */
  run(
    argv: readonly string[],
    options?: {
      readonly stdin?: string;
      /** Then the program is killed, and its `stderr` says so. */
      readonly timeoutMs?: number;
      /** Further variables. */
      readonly env?: Readonly<Record<string, string>>;
    },
  ): Promise<ProgramResult>;
  /** Sets a node attribute without starting a program, or deletes it if there is no value. */
  setAttribute(name: string, value?: string, delay?: string): Promise<void>;
  /** Tells the manager's waiting process of a request to a server, which may outlast the action. */
  noteRequest?(request: Promise<unknown>, deadline: AbortSignal): void;
  /** Starts a program that outlives the action, with files for its output. Returns its pid. */
  spawnDetached(
    argv: readonly string[],
    options?: { readonly stdout?: string; readonly stderr?: string; readonly cwd?: string },
  ): number;
  sleep(ms: number): Promise<void>;
}

export interface Agent {
  readonly definition: AgentDefinition;
  /** "ocf:heartbeat:IPaddr" */
  readonly id: string;
  /** Returns the metadata document. */
  metadata(): string;
  /** Runs one action and returns its OCF exit code. */
  perform(call: AgentCall): Promise<number>;
}

function escapeText(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}

function attribute(name: string, value: string | undefined): string {
  return value === undefined ? "" : ` ${name}="${escapeText(value).replaceAll('"', "&quot;")}"`;
}

function descriptionXml(indent: string, element: "longdesc" | "shortdesc", text: string): string {
  return `${indent}<${element} lang="en">${escapeText(text)}</${element}>`;
}

function parameterXml(p: AgentParameter): string {
  const bit = (value: boolean | undefined) => (value === true ? "1" : "0");
  const open =
    attribute("name", p.name) +
    (p.uniqueGroup === undefined
      ? attribute("unique", bit(p.unique))
      : attribute("unique-group", p.uniqueGroup)) +
    attribute("required", bit(p.required)) +
    (p.reloadable === true ? attribute("reloadable", "1") : "");
  const content = attribute("type", p.type) + attribute("default", p.default);
  const values = (p.values ?? []).map((v) => `        <option${attribute("value", v)}/>`);
  return [
    `    <parameter${open}>`,
    descriptionXml("      ", "longdesc", p.long),
    descriptionXml("      ", "shortdesc", p.short),
    values.length === 0
      ? `      <content${content}/>`
      : [`      <content${content}>`, ...values, "      </content>"].join("\n"),
    "    </parameter>",
  ].join("\n");
}

function actionXml(a: AgentAction): string {
  const words =
    attribute("name", a.name) +
    attribute("role", a.role) +
    attribute("timeout", `${a.timeoutS}s`) +
    (a.intervalS === undefined ? "" : attribute("interval", `${a.intervalS}s`)) +
    (a.depth === undefined ? "" : attribute("depth", String(a.depth))) +
    (a.startDelayS === undefined ? "" : attribute("start-delay", `${a.startDelayS}s`));
  return `    <action${words}/>`;
}

/** Returns the element of the metadata that describes the parameters. */
export function parametersXml({ parameters }: AgentDefinition): string {
  if (parameters.length === 0) return "  <parameters/>";
  return ["  <parameters>", ...parameters.map(parameterXml), "  </parameters>"].join("\n");
}

/** Returns the metadata document of an agent. */
export function metadataXml(d: AgentDefinition): string {
  return `${[
    '<?xml version="1.0"?>',
    `<resource-agent${attribute("name", d.name)}${attribute("version", d.version)}>`,
    "  <version>1.1</version>",
    descriptionXml("  ", "longdesc", d.long),
    descriptionXml("  ", "shortdesc", d.short),
    parametersXml(d),
    "  <actions>",
    ...d.actions.map(actionXml),
    "  </actions>",
    "</resource-agent>",
  ].join("\n")}\n`;
}

/** Describes the first parameter that is missing or has a value of the wrong type; undefined if all are valid. */
function parameterProblem(d: AgentDefinition, call: AgentCall): string | undefined {
  for (const p of d.parameters) {
    const value = call.parameter(p.name);
    if (p.required === true && value === "") return `the parameter ${p.name} is required`;
    if (!call.isSet(p.name)) continue;
    if (p.type === "integer" && !/^[+-]?\d+$/.test(value)) {
      return `${p.name}="${value}" is not a whole number`;
    }
    if (p.values !== undefined && !p.values.includes(value)) {
      return `${p.name}="${value}" is not one of ${p.values.join(", ")}`;
    }
  }
  return undefined;
}

/** Warns of parameters that are set, but have no effect. Returns why this action refuses one. What runs already is not stopped for that. */
function lackingProblem(
  { lacking = {}, indispensable = [] }: AgentDefinition,
  call: AgentCall,
): string | undefined {
  if (call.action !== "start" && call.action !== "validate-all") return undefined;
  for (const [name, harmless] of Object.entries(lacking)) {
    if (!call.isSet(name) || call.parameter(name) === harmless) continue;
    const text = `the built-in agent has no parameter ${name}: remove it, or install resource-agents`;
    if (call.action === "validate-all" || indispensable.includes(name)) return text;
    call.log(text);
  }
  return undefined;
}

/**
 * Returns the exit code for an error of the system. It decides what the cluster does: with EACCES, or a wrong path,
 * another node may still run the resource.
 */
function exitCodeOf(error: unknown): number {
  const code = diskErrorCode(error);
  if (["EACCES", "EPERM", "EROFS"].includes(code)) return Exit.insufficientPrivileges;
  return ["ENOTDIR", "EISDIR", "EEXIST"].includes(code) ? Exit.invalidParameter : Exit.error;
}

/** Returns why an agent that has thrown this has failed. */
export function reasonOf(error: unknown): string {
  return error instanceof CrmError ? error.message : explainError(error).text;
}

/** Actions that the caller of `perform` answers. */
const DESCRIBING = new Set(["meta-data", "usage", "help"]);

/**
 * Actions that run whatever the parameters are, as probes do. A stop that fails gets the node fenced, and one that only pretends would
 * leave behind what was started with valid parameters.
 */
const UNCHECKED = new Set(["stop", "demote", "status"]);

/** Creates an agent from its definition. */
export function defineAgent(definition: AgentDefinition): Agent {
  const meta: AgentDefinition = {
    ...definition,
    actions: [...definition.actions, { name: "meta-data", timeoutS: 5 }],
  };
  return {
    definition: meta,
    id: `ocf:${definition.provider}:${definition.name}`,
    metadata: () => metadataXml(meta),
    perform: async (call) => {
      const action = definition.actions.find((a) => a.name === call.action);
      if (action?.run === undefined || DESCRIBING.has(call.action)) return Exit.unimplemented;
      const isChecked = !call.isProbe && !UNCHECKED.has(call.action);
      const wrong = isChecked ? parameterProblem(definition, call) : undefined;
      if (wrong !== undefined) return call.fail(Exit.notConfigured, wrong);
      const lacking = lackingProblem(definition, call);
      // Another node may have the namesake.
      if (lacking !== undefined) return call.fail(Exit.notInstalled, lacking);
      try {
        return await action.run(call);
      } catch (error) {
        return call.fail(exitCodeOf(error), reasonOf(error));
      }
    },
  };
}
