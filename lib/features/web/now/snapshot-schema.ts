/** What the web UI shows at a glance, in the order in which it shows it. Texts can contain times too: lib/features/web/ages.ts. */
import type { FindingId } from "../../../diagnosis/findings/finding.ts";
import {
  flag,
  list,
  number,
  type Output,
  oneOf,
  optional,
  record,
  type Schema,
  text,
} from "../schema.ts";

export const time = () => number("Milliseconds since 1970, by the cluster's clock");

const links = record({
  good: number(),
  total: number(),
  latencyMs: list(number()),
});

const cluster = record({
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
  votesPresent: optional(
    number(
      "How many votes are present, including those of a quorum device; missing if that is not known",
    ),
  ),
  votesExpected: optional(number("How many votes there are in all; missing if that is not known")),
  hasQuorumDevice: optional(flag("A quorum device is configured")),
  votesNeeded: optional(number("How many votes have the quorum; missing if that is not known")),
  controller: optional(text("The node that decides")),
  links: optional(links),
  fencing: record({
    isEnabled: flag(),
    isIdle: flag(),
    good: number("Devices that run"),
    total: number(),
    hasWatchdog: optional(flag()),
    isUnknown: optional(flag("Access rules hide it")),
  }),
});
export type ClusterRow = Output<typeof cluster>;

/** All conditions of a node, with what is not obvious about them. */
export const nodeConditions = {
  online: "",
  standby: "",
  maintenance: "",
  joining: "",
  leaving: "",
  stopped: "offline: it left cleanly, or was never seen",
  off: "fenced, so it is certain to be off",
  silent: "lost or unclean, and not fenced",
};
export type NodeCondition = keyof typeof nodeConditions;

export const nodeFields = {
  id: text("Its name"),
  condition: oneOf(nodeConditions),
  isController: flag(),
  isVoter: flag("It has a vote; remote and guest nodes have none"),
  running: number("How many resources run there"),
  isReachable: optional(flag("It is unclean although it still answers, as after a failed stop")),
  hasTurn: optional(flag("quorate maintain is working on it")),
  since: optional(time()),
};

/** What a resource does on one node. */
const cell = oneOf({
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
  closed: "the node is offline, lost, fenced or in standby",
});
export type CellCondition = Output<typeof cell>;

const resource = record({
  id: text("Unique among the rows, and the name that commands understand"),
  kind: oneOf({ primitive: "", group: "", clone: "", bundle: "" }),
  parent: optional(text("The group that it is a part of")),
  section: oneOf({ services: "", everywhere: "", fencing: "" }),
  about: text("Its address, its directory, or its agent"),
  cells: list(cell, "What it does on each node, in the order of the nodes; empty for a group"),
  since: optional(time()),
  service: optional(text("The service of `quorate service` that it belongs to")),
  purpose: optional(text("What it does for that service")),
  health: optional(
    record(
      {
        condition: text("As in `quorate service list`, or unknown without quorum"),
        node: optional(text()),
      },
      "The health of the whole service, in the row that has its name",
    ),
  ),
  cameFrom: optional(text("The node that it moved away from a short time ago")),
});
export type ResourceRow = Output<typeof resource>;

/** A command that helps, and what to know before. */
export const adviceFields = {
  command: optional(text()),
  note: optional(text()),
  isTemplate: optional(flag("The command needs data of the site")),
  danger: optional(text("When the command may be used, and what it can destroy")),
  remark: optional(text("What the note says besides the danger")),
  button: optional(
    record(
      {
        kind: oneOf({
          run: "/api/run carries it out",
          preview: "the same, and /api/preview has its plan",
          edit: "it can be planned as a change of the configuration",
        }),
        label: text(),
      },
      "What the page can do with the command; missing if it can only be copied",
    ),
  ),
};
export const adviceSchema = record(adviceFields);
export type RemedyJson = Output<typeof adviceSchema>;

/** Whose lines of the log tell more about a failure. */
export const logSubject = record({ resource: text(), node: text() });
export type LogSubject = Output<typeof logSubject>;

/** Something that needs a person. */
export const concernSchema = record({
  id: text(),
  finding: optional(text("The id of this kind of finding in `quorate check`") as Schema<FindingId>),
  level: optional(oneOf({ error: "", warning: "", notice: "" })),
  subjects: optional(list(text())),
  mark: oneOf({
    failed: "",
    blocked: "",
    off: "",
    silent: "",
    "by-hand": "",
    attention: "",
  }),
  title: text(),
  text: text(),
  path: optional(text("The page of the resource or node that it is about")),
  records: optional(list(text(), "What hosts, daemons and the history have noted about it")),
  quote: optional(text("The agent's own words")),
  source: optional(text("Which operation said that, where and when")),
  log: optional(logSubject),
  advice: list(adviceSchema),
});
export type Concern = Output<typeof concernSchema>;

/** Something that happened in the last hour. */
const moment = record({
  id: text(),
  at: time(),
  until: optional(time()),
  mark: oneOf({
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
export type Moment = Output<typeof moment>;

/** What happens if a node dies, as the scheduler predicts it. */
const outlook = record({
  id: text("A node"),
  text: text("What would happen if it died now"),
  isSafe: flag("All services would run elsewhere"),
});
export type Outlook = Output<typeof outlook>;

const survival = record({
  id: text("A service, or a group, clone, bundle or resource that is part of none"),
  node: text("The node whose loss the answer is about"),
  answer: oneOf({ yes: "", no: "", unknown: "" }),
  to: optional(text("Where it would run then")),
  intent: optional(
    oneOf({
      "one-node": "It is configured for one node",
      maintenance: "The obstacles end with the maintenance",
    }),
  ),
  isDoubtful: optional(flag("Something speaks against it that only the loss itself would confirm")),
  text: text("The answer with its obstacles"),
});

const nodeRow = record(nodeFields);
export type NodeRow = Output<typeof nodeRow>;

export const snapshotSchema = record({
  cluster,
  nodes: list(nodeRow),
  resources: list(resource, "In the order of the configuration"),
  concerns: list(concernSchema, "What needs a person"),
  notices: list(concernSchema, "The other notices of `quorate check`"),
  moments: list(moment, "What happened in the last hour"),
  outlooks: list(outlook, "What would happen next, if all is well now. Empty in a large cluster"),
  survivals: list(survival, "Whether each running service would run again if its node were lost"),
});
export type Snapshot = Output<typeof snapshotSchema>;
