/**
 * What each path of the HTTP API is for, and what it answers. This is used only while the program is built, to make the OpenAPI document.
 */
import { sessionSchema } from "./access/session.ts";
import {
  agentAnswer,
  agentList,
  commandPreview,
  commandResult,
  commitAnswer,
  configurationAnswer,
  planAnswer,
} from "./change/schemas.ts";
import {
  clusterDetails,
  dependencyGraph,
  nodeDetails,
  resourceDetails,
} from "./details/schemas.ts";
import { healthReport } from "./health-report.ts";
import {
  eventDetail,
  timelineSchema,
  versionChange,
  versionList,
  versionText,
} from "./history/schemas.ts";
import { logAnswer } from "./log/schema.ts";
import { checkAnswer, nodesReportSchema } from "./nodes/schemas.ts";
import { snapshotSchema } from "./now/snapshot-schema.ts";
import type { RouteName } from "./routes.ts";
import type { Schema } from "./schema.ts";
import { predictionSchema } from "./what-if/schemas.ts";
import { whyViewSchema } from "./why/schema.ts";

export interface RouteDocumentation {
  readonly summary: string;
  /** What it answers; undefined for an answer that is not JSON. */
  readonly answer?: Schema<unknown>;
  /** The type of an answer that is not JSON. */
  readonly type?: string;
  /** What can follow the question mark: each name with its meaning. */
  readonly query?: Readonly<Record<string, string>>;
}

export const routeDocumentation: Readonly<Record<RouteName, RouteDocumentation>> = {
  state: {
    summary: "What runs where, what needs a person, and what happened in the last hour",
    answer: snapshotSchema,
  },
  events: {
    summary:
      "The same as a stream of events: first `state`, then `change` with the parts that are new, and `time` every two seconds",
    type: "text/event-stream",
    query: {
      hurry: "1: do not wait for the forecasts of a large cluster, which follow as a change",
    },
  },
  session: {
    summary: "Who is logged in",
    answer: sessionSchema,
  },
  login: {
    summary: "Logs in with an account of this host; the answer sets a cookie",
    answer: sessionSchema,
  },
  logout: {
    summary: "Logs out, and closes the event streams of this login",
    answer: sessionSchema,
  },
  configuration: {
    summary: "The configuration in crm syntax, without passwords",
    answer: configurationAnswer,
    query: {
      restore:
        "An earlier version, such as 0.47, to get its text too. Nodes, secrets and what agents wrote are the present ones",
      until: "With restore: take back only the changes up to this version, and keep the later ones",
    },
  },
  plan: {
    summary: "What an edited configuration would stop, start and move",
    answer: planAnswer,
  },
  commit: {
    summary: "Writes an edited configuration if its plan still applies",
    answer: commitAnswer,
  },
  agents: {
    summary: "The agents that are installed on this node",
    answer: agentList,
  },
  agent: {
    summary: "What an agent does, and its parameters",
    answer: agentAnswer,
  },
  preview: {
    summary: "What a command of crm would stop, start and move",
    answer: commandPreview,
  },
  run: {
    summary:
      "Runs a command of crm that controls resources, nodes or tickets, as the user who is logged in",
    answer: commandResult,
  },
  history: {
    summary: "What ran where, and what happened, in a span of time",
    answer: timelineSchema,
    query: {
      from: "Epoch milliseconds. Default: 12 hours before `to`",
      to: "Epoch milliseconds. Default: now",
      resource: "Only this one",
      node: "Only this one",
      kind: "Only events with one of these marks, separated by commas",
      limit: "How many events there is room for. Those that are close together become one",
    },
  },
  historyEvent: {
    summary:
      "One event: what changed, what the cluster did, and which services were down meanwhile",
    answer: eventDetail,
    query: { id: "From /api/history" },
  },
  historyVersions: {
    summary: "The newest versions of the configuration: when, by whom, and what changed",
    answer: versionList,
  },
  historyVersion: {
    summary: "One version of the configuration in crm syntax, without passwords",
    answer: versionText,
  },
  historyDifference: {
    summary: "The diff of two versions of the configuration",
    answer: versionChange,
    query: {
      from: "The older version, such as 0.47",
      to: "The newer version. Default: the present one",
    },
  },
  log: {
    summary: "The log lines of all nodes, merged by time, one page at a time; at first the newest",
    answer: logAnswer,
    query: {
      after: "`last` of an answer: only the lines that follow it",
      before: "`last` of an answer: only the lines before it",
      at: "Begin at this time, in epoch milliseconds",
      node: "Only lines of this node",
      resource: "Only lines that contain this name as a whole word",
      severity: "The least important one: error, warning, notice, info or debug",
      text: "Only lines that contain this text",
      hurry: "1: do not wait for hosts that are much slower than the others",
    },
  },
  whatIf: {
    summary: "What would happen if nodes died, services failed or the network split",
    answer: predictionSchema,
  },
  why: {
    summary: "Why a resource runs where it does, or does not run, and what would change that",
    answer: whyViewSchema,
  },
  nodes: {
    summary: "The nodes with their links and votes, and what to do with them",
    answer: nodesReportSchema,
  },
  nodeDetails: {
    summary: "The attributes of a node, and the commands that apply to it now",
    answer: nodeDetails,
  },
  resourceDetails: {
    summary:
      "How a resource is configured, without passwords, and the commands that apply to it now",
    answer: resourceDetails,
  },
  cluster: {
    summary: "Whether the cluster is in maintenance, its tickets, and the commands that apply now",
    answer: clusterDetails,
  },
  graph: {
    summary: "Which resources start after others, run with them, or avoid them",
    answer: dependencyGraph,
  },
  report: {
    summary: "The archive of `crm_report`, for users who can change everything",
    type: "application/octet-stream",
  },
  check: {
    summary: "Faults and risks in the whole cluster, as `quorate check` finds them",
    answer: checkAnswer,
  },
  metrics: {
    summary: "Metrics for Prometheus",
    type: "text/plain",
  },
  health: {
    summary: "The status is 200 if corosync and the manager run on this node, otherwise 503",
    answer: healthReport,
  },
  ready: {
    summary: "The status is 200 if this node can run resources, otherwise 503",
    answer: healthReport,
  },
  resource: {
    summary: "The status is 200 if a resource runs on this node, otherwise 503",
    answer: healthReport,
    query: { role: "promoted or unpromoted: only if it has this role here" },
  },
};
