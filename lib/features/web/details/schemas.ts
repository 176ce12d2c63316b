/** What the web UI shows about one resource, one node, and the cluster as a whole. */
import { time } from "../now/snapshot-schema.ts";
import { flag, list, type Output, oneOf, optional, record, text } from "../schema.ts";

/** A parameter or an attribute. Asterisks stand for a secret. */
const shownSetting = record({
  name: text(),
  value: text("Asterisks stand for a secret"),
  limit: optional(
    oneOf({ rule: "only where a rule applies", reboot: "until the node leaves the cluster" }),
  ),
});
export type ShownSetting = Output<typeof shownSetting>;

const settings = list(shownSetting);

const commands = list(text(), "What can be done now, for /api/preview and /api/run");

const operationDetails = record({ name: text(), settings });
export type OperationDetails = Output<typeof operationDetails>;

/** GET /api/resources/NAME */
export const resourceDetails = record({
  id: text(),
  kind: oneOf({ primitive: "", group: "", clone: "", bundle: "" }),
  agent: optional(text("CLASS:PROVIDER:TYPE")),
  description: optional(text()),
  within: list(text(), "The containers that it is in, the innermost first"),
  members: list(text()),
  // These four include what its template has.
  parameters: settings,
  meta: settings,
  utilization: settings,
  operations: list(operationDetails),
  constraints: list(
    record({ id: text(), text: text("In crm syntax") }),
    "Also those of its containers, members and tags, and those whose pattern selects it",
  ),
  tags: list(text()),
  definition: text("In crm syntax"),
  commands,
});
export type ResourceDetails = Output<typeof resourceDetails>;

/** GET /api/nodes/NAME */
export const nodeDetails = record({
  id: text("Its name"),
  description: optional(text()),
  attributes: settings,
  utilization: settings,
  commands,
});
export type NodeDetails = Output<typeof nodeDetails>;

const ticket = record({
  id: text(),
  isGranted: flag("This site has it"),
  isStandby: flag(),
  lastGranted: optional(time()),
  isManaged: flag("booth decides which site has it"),
  dependents: list(
    record({
      id: text(),
      lossPolicy: text("If the ticket is revoked: stop, demote, fence or freeze"),
    }),
    "The resources that need it",
  ),
  commands,
});
export type TicketDetails = Output<typeof ticket>;

/** GET /api/cluster */
export const clusterDetails = record({
  isMaintenance: flag(),
  commands,
  tickets: list(ticket),
});
export type ClusterDetails = Output<typeof clusterDetails>;

/** An order of starts, or a colocation. Members of groups, clones and bundles are named by what contains them. */
const dependency = record({
  constraint: text("The id of the constraint, or of its set"),
  resource: text("A service, or the group, clone or bundle that contains it"),
  on: text("What it depends on"),
  kind: oneOf({ after: "it starts later", with: "on the same node", apart: "on another node" }),
  isOnPrimary: flag("It depends on the promoted instance"),
  isMandatory: flag(),
});
export type Dependency = Output<typeof dependency>;

/** GET /api/graph */
export const dependencyGraph = record({
  dependencies: list(dependency),
});
export type DependencyGraph = Output<typeof dependencyGraph>;
