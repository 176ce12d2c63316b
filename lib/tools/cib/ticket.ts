/** crm_ticket: manages tickets, which decide at which site of a multi-site cluster resources can run. */

import { Errno } from "../../base/errno.ts";
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { exitOfResult, resultText } from "../../base/result-code.ts";
import { table } from "../../base/table.ts";
import { isTrue } from "../../base/truth.ts";
import { attr, child, childrenOf, element, idOf, type XmlElement } from "../../base/xml/node.ts";
import { writeXml } from "../../base/xml/write.ts";
import type { ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import { failureText, resultCodeOf } from "../../client/cib-error.ts";
import { type CibSource, openCib } from "../../client/cib-source.ts";
import type { TicketVerb } from "../../crm/ports.ts";
import { localTime } from "../../host/local-time.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";
import { CallOption, type CibRequest } from "../../pacemaker/cib/operations.ts";
import { PlainError, type ToolBody, type ToolOutput } from "../output/tool-output.ts";

interface Job {
  readonly force: boolean;
  readonly session: Session;
  readonly output: ToolOutput;
  readonly source: CibSource;
  readonly root: XmlElement;
  readonly ticket: string | undefined;
}

function statesOf(job: Job): readonly XmlElement[] {
  const status = sectionOf(job.root, "status");
  const tickets = status === undefined ? undefined : child(status, "tickets");
  const all = tickets === undefined ? [] : childrenOf(tickets, "ticket_state");
  return job.ticket === undefined ? all : all.filter((s) => attr(s, "id") === job.ticket);
}

function timeText(epoch: string): string {
  return localTime(Number.parseInt(epoch, 10));
}

function needTicket(job: Job): string {
  if (job.ticket === undefined) throw new CrmError("Must supply ticket ID with -t", Exit.usage);
  return job.ticket;
}

/** Returns the line for one ticket; `details` adds all its attributes. */
function ticketLine(state: XmlElement, details: boolean): string {
  const granted = isTrue(attr(state, "granted")) ? "granted" : "revoked";
  const standby = isTrue(attr(state, "standby")) ? " [standby]" : "";
  let line = `${attr(state, "id") ?? ""}\t${granted}${standby}`;
  const last = attr(state, "last-granted");
  if (!details) return last === undefined ? line : `${line} last-granted="${timeText(last)}"`;
  const others = [...state.attrs].filter(([name]) => name !== "id" && name !== "granted");
  if (others.length === 0) return line;
  const words = others.map(([name, value]) =>
    name === "last-granted" || name === "expires"
      ? `${name}=${timeText(value)}`
      : `${name}=${value}`,
  );
  if (last !== undefined) line += " ";
  return `${line}\t(${words.join(", ")})`;
}

function ticketElement(state: XmlElement, output: ToolOutput): XmlElement {
  const attrs = new Map([
    ["id", idOf(state)],
    ["status", ""],
    ["standby", "false"],
    ...state.attrs,
  ]);
  // A stored attribute of this name must not hide whether the ticket is granted.
  attrs.set("status", isTrue(attr(state, "granted")) ? "granted" : "revoked");
  const last = attr(state, "last-granted");
  if (last !== undefined && output.format === "xml") attrs.set("last-granted", timeText(last));
  return element("ticket", attrs);
}

function constraintsOf(job: Job): readonly XmlElement[] {
  const section = sectionOf(job.root, "constraints");
  return (section === undefined ? [] : childrenOf(section, "rsc_ticket")).filter(
    (c) => job.ticket === undefined || attr(c, "ticket") === job.ticket,
  );
}

function list(job: Job, form: "info" | "details" | "raw"): ToolResult {
  const stored = statesOf(job);
  // A ticket that only constraints name has never been granted.
  const named = new Set(constraintsOf(job).flatMap((c) => attr(c, "ticket") ?? []));
  for (const state of stored) named.delete(idOf(state));
  const states = [...stored, ...[...named].map((id) => element("ticket_state", { id }))];
  if (states.length === 0 && job.ticket !== undefined) {
    throw new CrmError(`No such ticket '${job.ticket}'`, exitOfResult(Errno.ENXIO));
  }
  for (const state of states) {
    job.output.line(
      form === "raw" ? (attr(state, "id") ?? "") : ticketLine(state, form === "details"),
    );
  }
  job.output.xml(
    element(
      "tickets",
      {},
      states.map((state) => ticketElement(state, job.output)),
    ),
  );
  return job.output.finish(Exit.ok);
}

function queryXml(job: Job): ToolResult {
  const states = statesOf(job);
  if (states.length === 0) throw nothingFound("query ticket XML");
  const text = writeXml(job.ticket === undefined ? element("tickets", {}, states) : states[0]!);
  const tickets = states.map((state) => element("ticket", state.attrs));
  return showXml(job, "State XML:\n", text, [element("tickets", {}, tickets)]);
}

function constraints(job: Job): ToolResult {
  const found = constraintsOf(job);
  if (found.length === 0) throw nothingFound("show ticket constraints");
  const tickets = found.map((c) =>
    element("ticket", { id: attr(c, "ticket") }, [element("constraints", {}, [c])]),
  );
  const resources = found
    .flatMap(
      (c) =>
        attr(c, "rsc") ?? c.children.flatMap((set) => childrenOf(set, "resource_ref").map(idOf)),
    )
    .map((id) => element("resource", { id }));
  return showXml(job, "Constraints XML:\n", found.map((c) => writeXml(c)).join(""), [
    element("tickets", {}, tickets),
    element("resources", {}, resources),
  ]);
}

function showXml(
  { output }: Job,
  title: string,
  text: string,
  elements: readonly XmlElement[],
): ToolResult {
  output.line(title);
  output.raw(text);
  for (const node of elements) output.xml(node);
  return output.finish(Exit.ok);
}

function nothingFound(what: string): CrmError {
  return new CrmError(`Could not ${what}: ${resultText(Errno.ENXIO)}`, exitOfResult(Errno.ENXIO));
}

function getAttribute(job: Job, name: string, fallback?: string, quiet = false): ToolResult {
  const ticket = needTicket(job);
  const [state] = statesOf(job);
  const value = (state === undefined ? undefined : attr(state, name)) ?? fallback;
  // booth asks for attributes that a new ticket does not have.
  if (value === undefined && quiet && !job.output.isData) {
    return job.output.finish(exitOfResult(Errno.ENXIO));
  }
  if (value === undefined) throw nothingFound("get ticket info");
  job.output.line(value);
  job.output.xml(
    element("tickets", {}, [
      element("ticket", { id: ticket }, [element("attribute", { name, value })]),
    ]),
  );
  return job.output.finish(Exit.ok);
}

const grantWarning = (t: string) =>
  `This command cannot help you verify whether '${t}' has been already granted elsewhere.\n` +
  `If you really want to grant '${t}' to this site now, and you know what you are doing,\n` +
  "please specify --force.";

const revokeWarning = (t: string) =>
  `Revoking '${t}' can trigger the specified 'loss-policy'(s) relating to '${t}'.\n\n` +
  `You can check that with:\ncrm_ticket --ticket ${t} --constraints\n\n` +
  `Otherwise before revoking '${t}', you may want to make '${t}'standby with:\n` +
  `crm_ticket --ticket ${t} --standby\n\n` +
  `If you really want to revoke '${t}' from this site now, and you know what you are doing,\n` +
  "please specify --force.";

/** Without --force, prints the warning and throws CrmError. */
function requireForce(job: Job, warning: string): void {
  if (job.force) return;
  job.output.error(warning);
  throw new CrmError(
    "Ticket modification not allowed without --force",
    Exit.insufficientPrivileges,
  );
}

/** Attributes to set and to delete, which together are one change of the CIB. */
interface TicketChange {
  readonly set: ReadonlyMap<string, string>;
  readonly remove: readonly string[];
}

const settings = table<readonly [name: string, value: string]>({
  grant: ["granted", "true"],
  revoke: ["granted", "false"],
  standby: ["standby", "true"],
  activate: ["standby", "false"],
});

function changeOf(steps: ParsedOptions["order"]): TicketChange {
  const set = new Map<string, string>();
  const remove: string[] = [];
  let pending: string | undefined;
  for (const { key, value } of steps) {
    const setting = settings[key];
    if (setting !== undefined) set.set(...setting);
    else if (key === "delete-attr") remove.push(value);
    else if (key === "set-attr") pending = value;
    else if (key === "attr-value") {
      if (pending === undefined) {
        const text = `Must supply attribute name with -S for -v ${value}`;
        throw new CrmError(text, Exit.usage);
      }
      set.set(pending, value);
      pending = undefined;
    }
  }
  if (pending !== undefined) {
    throw new CrmError(`Must supply attribute value with -v for -S ${pending}`, Exit.usage);
  }
  return { set, remove };
}

async function modify(job: Job, steps: ParsedOptions["order"]): Promise<ToolResult> {
  const id = needTicket(job);
  const change = changeOf(steps);
  const [state] = statesOf(job);
  const wasGranted = isTrue(state === undefined ? undefined : attr(state, "granted"));
  const wanted = change.set.get("granted");
  if (wanted !== undefined && isTrue(wanted) !== wasGranted) {
    requireForce(job, isTrue(wanted) ? grantWarning(id) : revokeWarning(id));
  }
  const attrs = new Map(state?.attrs ?? [["id", id]]);
  for (const name of change.remove) attrs.delete(name);
  for (const [name, value] of change.set) attrs.set(name, value);
  // booth grants a ticket again at each renewal.
  if (wanted !== undefined && isTrue(wanted) && !wasGranted) {
    attrs.set("last-granted", String(job.session.clusterTime()));
  }
  const next = element("ticket_state", attrs);
  // Only cib_replace can remove an attribute.
  await apply(
    job,
    state === undefined
      ? {
          op: "cib_modify",
          section: "status",
          data: element("tickets", {}, [next]),
          options: CallOption.canCreate,
        }
      : { op: "cib_replace", section: "status", data: next },
    "Could not modify ticket",
  );
  return job.output.finish(Exit.ok);
}

async function cleanup(job: Job): Promise<ToolResult> {
  const id = needTicket(job);
  const [state] = statesOf(job);
  if (state === undefined) return job.output.finish(Exit.ok);
  if (isTrue(attr(state, "granted"))) requireForce(job, revokeWarning(id));
  await apply(
    job,
    { op: "cib_delete", section: "status", data: element("ticket_state", { id }) },
    "Could not clean up ticket",
  );
  job.output.line(`Cleaned up ${id}`);
  return job.output.finish(Exit.ok);
}

async function apply(job: Job, request: CibRequest, what: string): Promise<void> {
  const { rc } = await job.source.apply(request);
  if (rc !== 0) throw new CrmError(`${what}: ${resultText(rc)}`, exitOfResult(rc));
}

const modifyingOptions: ReadonlySet<string> = new Set([
  ...Object.keys(settings),
  "set-attr",
  "delete-attr",
  "attr-value",
]);

async function dispatch(job: Job, given: ParsedOptions): Promise<ToolResult> {
  const keys = given.order.map(({ key }) => key);
  if (keys.includes("cleanup")) return cleanup(job);
  if (keys.some((key) => modifyingOptions.has(key))) return modify(job, given.order);
  const get = given.value("get-attr");
  if (get !== undefined) return getAttribute(job, get, given.value("default"), given.flag("quiet"));
  if (keys.includes("query-xml")) return queryXml(job);
  if (keys.includes("constraints")) return constraints(job);
  if (keys.includes("info")) return list(job, "info");
  if (keys.includes("details")) return list(job, "details");
  if (keys.includes("raw")) return list(job, "raw");
  throw new CrmError("Must supply a command", Exit.usage);
}

async function withTickets(
  call: Omit<Job, "source" | "root">,
  act: (job: Job) => ToolResult | Promise<ToolResult>,
): Promise<ToolResult> {
  const { session } = call;
  let source: CibSource;
  try {
    source = await openCib(session);
  } catch (error) {
    const rc = resultCodeOf(error);
    if (rc === undefined) throw error;
    const text = `${session.program}: Could not get local CIB: ${failureText(rc, error)}`;
    throw new PlainError(text, exitOfResult(rc));
  }
  try {
    const { root } = await source.document();
    return await act({ ...call, source, root });
  } finally {
    source.close();
  }
}

export const runTicket: ToolBody = (given, session, output) => {
  const call = { session, output, ticket: given.value("ticket"), force: given.flag("force") };
  return withTickets(call, (job) => dispatch(job, given));
};

/** Carries out a command of `crm site ticket`. */
export function actOnTicket(
  call: Omit<Job, "source" | "root">,
  verb: TicketVerb,
): Promise<ToolResult> {
  return withTickets(call, (job) => {
    if (verb === "show" || verb === "time")
      return getAttribute(job, verb === "show" ? "granted" : "last-granted");
    return verb === "delete" ? cleanup(job) : modify(job, [{ key: verb, value: "" }]);
  });
}
