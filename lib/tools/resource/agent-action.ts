/**
 * crm_resource --validate and --force-ACTION: runs a resource agent directly on this host, bypassing the cluster. It is the
 * agent of a configured resource (-r), or the one that --class, --provider and --agent name.
 */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { exitCode } from "../../base/result-code.ts";
import { table } from "../../base/table.ts";
import { parseTimeoutMs } from "../../base/time/interval.ts";
import { element } from "../../base/xml/node.ts";
import type { ParsedOptions, Session } from "../../cli/tool.ts";
import { agentCommand, agentUnit } from "../../daemon/pacemakerd/agent-runner.ts";
import { withSecrets } from "../../daemon/pacemakerd/secrets.ts";
import { toolsEnvironment } from "../../daemon/pacemakerd/tools-environment.ts";
import { UnitRunner } from "../../daemon/pacemakerd/units.ts";
import { contextOf } from "../../pacemaker/status/nvsets.ts";
import { parametersOf } from "../../pacemaker/status/parameters.ts";
import { currentNode } from "../../pacemaker/status/tree.ts";
import { RESOURCE_MARK } from "../../runtime/resource-processes.ts";
import type { ToolOutput } from "../tool-output.ts";
import { type ResourceContext, wantedResource } from "./context.ts";

/** Commands of crm_resource, and the agent's action for each. */
export const agentActions = table<string>({
  validate: "validate-all",
  "force-check": "monitor",
  "force-start": "start",
  "force-stop": "stop",
  "force-promote": "promote",
  "force-demote": "demote",
});

const DEFAULT_TIMEOUT_MS = 20_000;

interface Agent {
  readonly standard: string;
  readonly provider: string | undefined;
  readonly type: string;
}

interface Call {
  readonly agent: Agent;
  /** The configured resource; undefined if only an agent was named. */
  readonly resource: string | undefined;
  readonly parameters: ReadonlyMap<string, string>;
  /** The command as typed, such as "force-check". */
  readonly command: string;
  readonly level: string;
}

/** Returns the parameters given with --option NAME=VALUE. */
function overridesOf(given: ParsedOptions): ReadonlyMap<string, string> {
  return new Map(
    given.list("option").map((word) => {
      const at = word.indexOf("=");
      if (at < 1) throw new CrmError(`'${word}' is not of the form NAME=VALUE`, Exit.usage);
      return [word.slice(0, at), word.slice(at + 1)] as const;
    }),
  );
}

/** Returns an error message if the options that name an agent are misused; otherwise undefined. */
export function agentOptionProblem(given: ParsedOptions, command: string): string | undefined {
  const named = ["class", "agent", "provider"].some((key) => given.value(key) !== undefined);
  if (!named) return undefined;
  if (given.value("resource") !== undefined) {
    return "--class, --agent, and --provider cannot be used with -r/--resource";
  }
  if (agentActions[command] === undefined) {
    return "--class, --agent, and --provider can only be used with --validate and --force-*";
  }
  if (given.value("class") === undefined || given.value("agent") === undefined) {
    return "--class and --agent must be used together";
  }
  return undefined;
}

/** Runs the agent that --class, --provider and --agent name. */
export async function runNamedAgent(
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
  command: string,
  level: string,
): Promise<number> {
  const agent: Agent = {
    standard: given.value("class") ?? "",
    provider: given.value("provider"),
    type: given.value("agent") ?? "",
  };
  const parameters = overridesOf(given);
  const call: Call = { agent, resource: undefined, parameters, command, level };
  return perform(given, session, output, call);
}

/** Runs the agent of the resource that -r names, with its configured parameters. */
export async function runResourceAgent(
  context: ResourceContext,
  command: string,
  level: string,
): Promise<number> {
  const { given, status } = context;
  const resource = wantedResource(context);
  const { config } = resource;
  if (config.kind !== "primitive") {
    const text = `'${config.id}' is a ${config.kind}, not a primitive, and so has no agent`;
    throw new CrmError(text, Exit.usage);
  }
  const starts = command === "force-start" || command === "force-promote";
  if (starts && resource.active.length > 0 && !given.flag("force")) {
    const where = resource.active.map((n) => n.name).join(" ");
    const text =
      `'${config.id}' is running on ${where}. Starting it here too could corrupt its data; ` +
      "use --force to do it anyway";
    throw new CrmError(text, Exit.unsafe);
  }
  const surroundings = contextOf(status);
  const own = parametersOf(surroundings, resource, currentNode(resource));
  const agent: Agent = {
    standard: config.standard,
    provider: config.provider,
    type: config.agent,
  };
  const parameters = new Map([...own, ...overridesOf(given)]);
  const call: Call = { agent, resource: resource.name, parameters, command, level };
  return perform(given, context.session, context.output, call);
}

/** Returns the environment that the agent gets from the manager too, added to this tool's own environment. */
function environmentOf(session: Session, call: Call, timeoutMs: number): Record<string, string> {
  const env: Record<string, string> = {};
  for (const [name, value] of Object.entries(session.env))
    if (value !== undefined) env[name] = value;
  for (const [name, value] of call.parameters) env[`OCF_RESKEY_${name}`] = value;
  return {
    ...env,
    ...toolsEnvironment(env, session.tools.linked),
    OCF_ROOT: "/usr/lib/ocf",
    OCF_RA_VERSION_MAJOR: "1",
    OCF_RA_VERSION_MINOR: "1",
    OCF_RESOURCE_INSTANCE: call.resource ?? "test",
    OCF_RESOURCE_TYPE: call.agent.type,
    ...(call.agent.provider === undefined ? {} : { OCF_RESOURCE_PROVIDER: call.agent.provider }),
    ...(call.level === "" ? {} : { OCF_CHECK_LEVEL: call.level }),
    OCF_RESKEY_CRM_meta_timeout: String(timeoutMs),
    ...(call.resource === undefined ? {} : { [RESOURCE_MARK]: call.resource }),
  };
}

/** Acts on a systemd unit as the manager does. A check changes nothing. */
async function runUnit(
  unit: string,
  action: string,
  timeoutMs: number,
): Promise<{ exit: number; stdout: string; stderr: string }> {
  const end = await new UnitRunner().run({ unit, action, timeoutMs, isUnmanaged: true }).done;
  const stderr = [end?.complaint, end?.result.exitReason].filter(Boolean).join("\n");
  return { exit: end?.result.rc ?? Exit.error, stdout: "", stderr };
}

async function perform(
  given: ParsedOptions,
  session: Session,
  output: ToolOutput,
  call: Call,
): Promise<number> {
  const { standard, provider, type } = call.agent;
  const action = agentActions[call.command] ?? call.command;
  const isScript = standard !== "ocf";
  const verb = isScript && action === "monitor" ? "status" : action;
  const argv = agentCommand({ standard, provider, agent: type, action: verb });
  const timeoutMs = parseTimeoutMs(given.value("timeout") ?? "") ?? DEFAULT_TIMEOUT_MS;
  const plain = environmentOf(session, call, timeoutMs);
  const { call: known, missing } = withSecrets({ environment: plain }, call.resource ?? "");
  if (missing.length > 0 && action !== "stop") {
    throw new CrmError(
      `missing on this host: the value of the secret ${missing.join(", ")}`,
      Exit.invalidParameter,
    );
  }
  const env = known.environment;
  const unit = agentUnit({ standard, agent: type });
  const ran =
    unit === undefined
      ? argv && (await session.runProgram(argv, { env, timeoutMs }))
      : await runUnit(unit, verb, timeoutMs);
  const done = ran ?? { exit: Exit.notInstalled, stdout: "", stderr: "" };
  const { text } = exitCode(done.exit);
  const name = [standard, provider, type].filter((part) => part !== undefined).join(":");
  const whose = call.resource === undefined ? "" : ` for ${call.resource}`;
  const result =
    ran === undefined ? "could not be executed (Not installed)" : `returned ${done.exit} (${text})`;
  output.line(`Operation ${call.command}${whose} (${name}) ${result}`);
  for (const [source, printed] of [
    ["stdout", done.stdout],
    ["stderr", done.stderr],
  ] as const) {
    if (printed.trim() !== "") output.line(`${source}: ${printed.trimEnd()}`);
  }
  output.xml(
    element(
      "resource-agent-action",
      { action: call.command, class: standard, type, provider, rsc: call.resource },
      [
        element("overrides"),
        element("agent-status", {
          code: String(done.exit),
          message: text,
          execution_code: ran === undefined ? "7" : "0",
          execution_message: ran === undefined ? "Not installed" : "Done",
        }),
      ],
    ),
  );
  if (done.exit !== 0) throw new CrmError(`Error performing operation: ${text}`, done.exit);
  return Exit.ok;
}
