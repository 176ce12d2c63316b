/** Describes what the routes for changes return (lib/web/change/answers.ts). */
import type { DifferenceLine } from "../difference.ts";
import {
  byName,
  flag,
  list,
  number,
  oneOf,
  optional,
  record,
  type Schema,
  text,
} from "../schema.ts";
import type { TimetableBar, TimetableRow, TimetableView } from "../timetable.ts";
import type {
  AgentAnswer,
  AgentField,
  ChangePlan,
  CommandPreview,
  CommandResult,
  CommitAnswer,
  ConfigurationAnswer,
  EditProblem,
  FormChoices,
  NodeChange,
  PlanAnswer,
} from "./answers.ts";
import type { Monitoring, ServiceForm, TargetLevels } from "./forms.ts";
import { configuration, names } from "./requests.ts";

const version = text("admin_epoch.epoch, such as 0.47");

const price = {
  headline: text("What it costs, in one sentence"),
  detail: text("What else happens"),
  isInterrupting: flag("A running service is interrupted"),
};

export const timetableSchema: Schema<TimetableView> = record<TimetableView>({
  rows: list(
    record<TimetableRow>({
      id: text(),
      name: text("The resource, or the node that is fenced"),
      where: text(),
      mark: oneOf({ started: "", stopped: "", moved: "", restarted: "", off: "" }),
      verb: text(),
      bars: list(
        record<TimetableBar>({
          kind: oneOf({ wait: "", stop: "", start: "" }),
          label: text(),
          beginMs: number("Milliseconds since the beginning"),
          endMs: number(),
        }),
      ),
      away: text("How long the service is down"),
    }),
  ),
  isComplete: flag("All steps have run before, so that their times are known"),
});

export const commandPreview: Schema<CommandPreview> = record<CommandPreview>({
  ...price,
  command: text(),
  label: text("What a button for it says"),
  id: text("For /api/run, which then refuses the command if it would do something else"),
  timetable: timetableSchema,
  notes: names("What else to know"),
  dangers: names("What can be lost by it"),
});

export const commandResult: Schema<CommandResult> = record<CommandResult>({
  command: text(),
  exit: number("0 if it succeeded"),
  output: text(),
});

const monitoring = record<Monitoring>({ interval: text(), timeout: optional(text()) });

const choices = {
  services: list(
    record<ServiceForm>({
      id: text(),
      agent: text("CLASS:PROVIDER:TYPE"),
      parameters: byName(text()),
      monitor: optional(monitoring),
    }),
  ),
  resources: names("All services, groups and clones"),
  nodes: names("The nodes of the cluster"),
  groupable: names("Services that are in no group, clone or bundle"),
  clonable: names("The same, and groups that are in no clone"),
  fenceDevices: names("All fence devices"),
  fenceTargets: names("Nodes of the cluster and remote ones"),
  fencingLevels: list(
    record<TargetLevels>({
      target: text("As in crm syntax: `NODE:`, `pattern:REGEX` or `attr:NAME=VALUE`"),
      levels: list(names("Devices that are used together"), "In the order in which they are tried"),
    }),
  ),
};

export const configurationAnswer: Schema<ConfigurationAnswer> = record<ConfigurationAnswer>({
  version,
  text: configuration("In crm syntax. Asterisks stand for passwords"),
  restored: optional(configuration("The earlier version, if one was asked for")),
  ...choices,
});

const plan = record<ChangePlan>({
  ...price,
  id: text("For the commit, which is refused if anything is different then"),
  timetable: timetableSchema,
  nodeChanges: list(
    record<NodeChange>({ resource: text(), from: optional(text()), to: optional(text()) }),
  ),
  staying: names("Resources that stay as they are"),
  notes: names("What else to know"),
});

export const differenceLine: Schema<DifferenceLine> = record<DifferenceLine>({
  mark: oneOf({ "-": "removed", "+": "new", " ": "" }),
  text: text(),
});

export const planAnswer: Schema<PlanAnswer> = record<PlanAnswer>({
  base: record<PlanAnswer["base"]>({ version, text: configuration("What was edited") }),
  text: configuration("The edited text as crm writes it"),
  draft: configuration("The same without any password"),
  difference: list(differenceLine),
  problems: list(
    record<EditProblem>({
      level: oneOf({ error: "prevents the commit", warning: "", info: "" }),
      text: text(),
      line: optional(number("The line of the edited text")),
    }),
  ),
  choices: optional(record<FormChoices>(choices, "What the edited text has")),
  plan: optional(plan),
});

export const commitAnswer: Schema<CommitAnswer> = record<CommitAnswer>({ version });

export const agentList: Schema<readonly string[]> = names("CLASS:PROVIDER:TYPE");

export const agentAnswer: Schema<AgentAnswer> = record<AgentAnswer>({
  name: text(),
  about: text(),
  description: text(),
  parameters: list(
    record<AgentField>({
      name: text(),
      about: text(),
      description: text(),
      isNeeded: flag(),
      isSecret: flag("Its value is never shown"),
      initial: text("The value if none is given"),
      choices: optional(names("The only values that it can have")),
    }),
  ),
  monitor: optional(monitoring),
});
