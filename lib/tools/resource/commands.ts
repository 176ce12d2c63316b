/** The commands of crm_resource, and which of them the options choose. */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { table } from "../../base/table.ts";
import { element } from "../../base/xml/node.ts";
import type { ParsedOptions, Session } from "../../cli/tool.ts";
import type { ReportTarget, ResourceReport, ToolAnswer } from "../../crm/ports.ts";
import { listOptions } from "../output/list-options.ts";
import type { ToolBody } from "../output/tool-output.ts";
import {
  agentActions,
  agentOptionProblem,
  runNamedAgent,
  runResourceAgent,
} from "./agent-action.ts";
import { agentQueries, queryAgents } from "./agent-lists.ts";
import { listConstraints } from "./constraints.ts";
import {
  callResources,
  change,
  configId,
  type ResourceContext,
  wantedResource,
  withResources,
} from "./context.ts";
import { digests } from "./digests.ts";
import { cleanUp, fail, waitSettled } from "./history.ts";
import { deleteParameter, setParameter, setProperty } from "./parameters.ts";
import {
  getParameter,
  getProperty,
  listOperations,
  listRaw,
  list as listResources,
  locate,
  queryXml,
} from "./queries.ts";
import { ban, clear, move } from "./relocate.ts";
import { resourceRequest } from "./request.ts";
import { restart } from "./restart.ts";

async function remove(context: ResourceContext): Promise<number> {
  const type = context.request.resourceType;
  if (context.request.resource === undefined) {
    throw new CrmError("Must supply a resource ID with -r/--resource", Exit.usage);
  }
  if (type === undefined)
    throw new CrmError("You need to specify a resource type with -t", Exit.usage);
  const data = element(type, { id: configId(wantedResource(context)) });
  await change(context, { op: "cib_delete", section: "resources", data });
  return Exit.ok;
}

type Command = (context: ResourceContext, value: string) => number | Promise<number>;

/** The commands and their implementations. If several are given, the last one counts. */
const commands = table<Command>({
  list: listResources,
  "list-raw": listRaw,
  "list-cts": listRaw,
  "list-operations": (c) => listOperations(c, false),
  "list-all-operations": (c) => listOperations(c, true),
  "query-xml": (c) => queryXml(c, false),
  "query-xml-raw": (c) => queryXml(c, true),
  "get-parameter": getParameter,
  "get-property": getProperty,
  locate,
  constraints: (c) => listConstraints(c, false),
  stack: (c) => listConstraints(c, true),
  why: async (c) => (await import("./why.ts")).why(c),
  cleanup: (c) => cleanUp(c, true),
  refresh: (c) => cleanUp(c, false),
  "set-parameter": setParameter,
  "set-property": setProperty,
  "delete-parameter": deleteParameter,
  move,
  ban,
  clear,
  delete: remove,
  digests,
  fail,
  restart,
  wait: (context) => waitSettled(context),
  ...Object.fromEntries(
    Object.keys(agentActions).map((name): [string, Command] => [
      name,
      (c, level) => runResourceAgent(c, name, level),
    ]),
  ),
});

interface Chosen {
  readonly name: string;
  readonly command: Command;
  readonly value: string;
}

function commandOf(given: ParsedOptions): Chosen {
  const last = given.order.findLast((o) => commands[o.key] !== undefined);
  const name = last?.key ?? "list";
  return { name, command: commands[name] ?? listResources, value: last?.value ?? "" };
}

export const runResource: ToolBody = async (given, session, output) => {
  const list = given.value("list-options");
  const takesOverrides = ["digests", ...Object.keys(agentActions)].includes(commandOf(given).name);
  if (given.positionals.length > 0 && !takesOverrides) {
    const words = given.positionals.map((w, i) => `[${i + 1} of ${given.positionals.length}] ${w}`);
    throw new CrmError(`non-option ARGV-elements:\n${words.join("\n")}`, Exit.usage);
  }
  if (given.flag("expired") && !given.flag("clear")) {
    throw new CrmError("--expired requires --clear or -U", Exit.usage);
  }
  if (list === "primitive" || list === "fencing") {
    return output.finish(listOptions(output, list, given.flag("all")));
  }
  const agentQuery = given.order.findLast((o) => agentQueries[o.key] !== undefined);
  if (agentQuery !== undefined) {
    const { key, value: subject } = agentQuery;
    return output.finish(await queryAgents(session, output, key, subject));
  }
  const { name, command, value: word } = commandOf(given);
  const request = resourceRequest(given);
  const problem = agentOptionProblem(request, name);
  if (problem !== undefined) throw new CrmError(problem, Exit.usage);
  if (given.value("agent") !== undefined) {
    return output.finish(await runNamedAgent(request, session, output, name, word));
  }
  const act = (context: ResourceContext) => command(context, word);
  return output.finish(
    await withResources({ request, session, output }, act, given.value("xml-file")),
  );
};

/** Runs a command for the crm shell. */
export function reportOn(
  session: Session,
  report: ResourceReport,
  target: ReportTarget,
): Promise<ToolAnswer> {
  const act = (context: ResourceContext) => {
    if (report === "operations") return listOperations(context, false);
    return report === "constraints"
      ? listConstraints(context, false)
      : cleanUp(context, report === "cleanup");
  };
  return callResources(session, target, act, session.program);
}
