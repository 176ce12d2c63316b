/** Describes the state at a glance (lib/web/snapshot.ts) for the documentation of the API. */
import { flag, list, number, oneOf, optional, record, type Schema, text } from "../schema.ts";
import type {
  Advice,
  CellCondition,
  ClusterRow,
  Concern,
  Moment,
  NodeCondition,
  NodeRow,
  Outlook,
  ResourceRow,
  Snapshot,
} from "../snapshot.ts";

export const time = () => number("Milliseconds since 1970, by the cluster's clock");

const links = record<NonNullable<ClusterRow["links"]>>({
  good: number(),
  total: number(),
  latencyMs: list(number()),
});

const cluster = record<ClusterRow>({
  name: text(),
  headline: text("The state in one sentence"),
  detail: text("What to add to it"),
  brief: text("The state in a few words, for a title"),
  source: text("The node that tells all this"),
  trouble: optional(text("Why the manager does not answer; the rest is then what was known last")),
  version: text("admin_epoch.epoch of the configuration"),
  changedBy: text("Who changed it last"),
  changedAt: optional(time()),
  isQuorate: flag(),
  votes: list(flag(), "For each node whether its vote is present"),
  votesNeeded: optional(number("How many votes have the quorum")),
  controller: optional(text("The node that decides")),
  links: optional(links),
  fencing: record<ClusterRow["fencing"]>({ isEnabled: flag(), good: number(), total: number() }),
});

/** All conditions of a node, with what is not obvious about them. */
export const nodeConditions: Readonly<Record<NodeCondition, string>> = {
  online: "",
  standby: "",
  maintenance: "",
  joining: "",
  leaving: "",
  stopped: "left cleanly, or was never seen",
  off: "fenced, so it is certain to be off",
  silent: "disappeared, and is not fenced yet",
};

export const nodeFields = {
  id: text("Its name"),
  condition: oneOf(nodeConditions),
  isController: flag(),
  isVoter: flag("It has a vote"),
  running: number("How many resources run there"),
  since: optional(time()),
};

const cell = oneOf<CellCondition>({
  started: "",
  promoted: "",
  unpromoted: "",
  starting: "",
  stopping: "",
  failed: "",
  blocked: "",
  unmanaged: "the cluster leaves it alone",
  "stopped-by-hand": "",
  "can-run": "",
  "cannot-run": "",
  closed: "the node is off or stopped",
});

const resource = record<ResourceRow>({
  id: text(),
  kind: oneOf<ResourceRow["kind"]>({ primitive: "", group: "", clone: "", bundle: "" }),
  parent: optional(text("The group that it is a part of")),
  section: oneOf<ResourceRow["section"]>({ services: "", everywhere: "", fencing: "" }),
  about: text("Its address, its directory, or its agent"),
  cells: list(cell, "What it does on each node, in the order of the nodes"),
  since: optional(time()),
  cameFrom: optional(text("The node that it moved away from a short time ago")),
});

export const adviceSchema: Schema<Advice> = record<Advice>({
  command: optional(text()),
  note: optional(text()),
  isTemplate: optional(flag("The command needs data of the site")),
  danger: optional(text("When the command may be used, and what it can destroy")),
});

export const concernSchema: Schema<Concern> = record<Concern>({
  id: text(),
  finding: optional(text("The id of this kind of finding in `quorate check`")),
  subjects: optional(list(text())),
  mark: oneOf<Concern["mark"]>({
    failed: "",
    blocked: "",
    off: "",
    silent: "",
    "by-hand": "",
    attention: "",
  }),
  title: text(),
  text: text(),
  quote: optional(text("The agent's own words")),
  source: optional(text("Which operation said that, where and when")),
  advice: list(adviceSchema),
});

const moment = record<Moment>({
  id: text(),
  at: time(),
  mark: oneOf<Moment["mark"]>({
    failed: "",
    off: "",
    silent: "",
    changed: "",
    mended: "",
    moved: "",
    "by-hand": "",
  }),
  text: text(),
});

const outlook = record<Outlook>({
  id: text("A node"),
  text: text("What would happen if it died now"),
  isSafe: flag("All services would run elsewhere"),
});

export const snapshotSchema: Schema<Snapshot> = record<Snapshot>({
  cluster,
  nodes: list(record<NodeRow>(nodeFields)),
  resources: list(resource, "In the order of the configuration"),
  concerns: list(concernSchema, "What needs a person"),
  moments: list(moment, "What happened in the last hour"),
  outlooks: list(outlook, "What would happen next, if all is well now"),
});
