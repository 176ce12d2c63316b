/**
 * The part of `quorate web` that talks to the cluster. It answers the API's requests on behalf of the user who makes them, and tells
 * open pages what changes.
 */
import { CrmError, messageOf } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import type { Session } from "../../../cli/tool.ts";
import { IpcError } from "../../../wire/ipc/transport.ts";
import type { FromBackend, WebRequest, WebResult } from "../messages.ts";
import { capitalised } from "../now/words.ts";
import type { BackendRouteName } from "../routes.ts";
import { answerCommit } from "./commit.ts";
import { answerAgent, answerAgents, answerConfiguration } from "./configuration.ts";
import { answerCluster, answerGraph, answerNodeDetails, answerResourceDetails } from "./details.ts";
import { answerHistory, answerHistoryEvent } from "./history.ts";
import { LiveState } from "./live-state.ts";
import { answerLog } from "./log.ts";
import { AnswerMasking } from "./masking.ts";
import { answerMetrics } from "./metrics.ts";
import { Monitor } from "./monitor.ts";
import { answerCheck, answerNodes } from "./nodes.ts";
import { OpenRequests } from "./open-requests.ts";
import { answerPlan } from "./plan.ts";
import { answerReport } from "./report.ts";
import { withConnections } from "./request-connections.ts";
import { answerSession } from "./rights.ts";
import { ownTasks, type RootTasks } from "./root-tasks.ts";
import type { RouteHandler } from "./route-handler.ts";
import { answerPreview, answerRun } from "./run.ts";
import { planningContext, withoutStandIns } from "./stand-ins.ts";
import { answerEvents, answerState } from "./state.ts";
import { UserSessions } from "./user-session.ts";
import { answerDifference, answerVersion, answerVersions } from "./versions.ts";
import { answerWhatIf } from "./what-if.ts";
import { answerWhy } from "./why.ts";

/** Loaded together: on demand, they would split the program into dozens of small parts more, which also other tools would have to load. */
const handlers: Readonly<Record<BackendRouteName, RouteHandler>> = {
  session: answerSession,
  state: answerState,
  events: answerEvents,
  configuration: answerConfiguration,
  plan: answerPlan,
  commit: answerCommit,
  agents: answerAgents,
  agent: answerAgent,
  preview: answerPreview,
  run: answerRun,
  history: answerHistory,
  historyEvent: answerHistoryEvent,
  historyVersions: answerVersions,
  historyVersion: answerVersion,
  historyDifference: answerDifference,
  log: answerLog,
  whatIf: answerWhatIf,
  why: answerWhy,
  nodes: answerNodes,
  nodeDetails: answerNodeDetails,
  resourceDetails: answerResourceDetails,
  cluster: answerCluster,
  graph: answerGraph,
  report: answerReport,
  check: answerCheck,
  metrics: answerMetrics,
};

const INTERNAL_ERROR: WebResult = {
  status: 500,
  body: JSON.stringify({ error: "Internal error. The log of quorate web has the details" }),
};

/** They work with values that a user has typed, and compare them with the configuration. */
const PLANNING: ReadonlySet<BackendRouteName> = new Set(["plan", "preview"]);

type Masked = () => Promise<FromBackend> | FromBackend;

export class WebBackend {
  private readonly session: Session;
  private readonly sessions: UserSessions;
  private readonly root: RootTasks;
  private readonly masking: AnswerMasking;
  /** The only way out. Messages keep their sequence, so that a page misses no change of the state that it has got. */
  private readonly send: (message: FromBackend, masked?: Masked) => Promise<void>;
  private readonly live: LiveState;
  private readonly monitor: Monitor;
  private readonly requests: OpenRequests;

  /** @param session of a user who can act for others: root or hacluster */
  constructor(session: Session, send: (message: FromBackend) => void, root = ownTasks) {
    this.session = session;
    this.sessions = new UserSessions(session);
    this.root = root;
    this.masking = new AnswerMasking(session, root);
    let turn = Promise.resolve();
    this.send = (message, masked = () => this.masking.masked(message)) => {
      turn = turn.then(masked).then(send, (error: unknown) => {
        session.warn(`web: secrets cannot be masked, so nothing is sent: ${messageOf(error)}\n`);
        if ("id" in message) send({ id: message.id, ...INTERNAL_ERROR });
      });
      return turn;
    };
    this.monitor = new Monitor(session);
    this.requests = new OpenRequests(session);
    this.live = new LiveState(
      session,
      (user) => this.sessions.of({ ...user, canChange: false }),
      (news) => void this.send(news),
      this.monitor.ring,
      this.requests,
    );
  }

  /** Answers a request. Expected errors are answers too. */
  receive(request: WebRequest): Promise<void> {
    return this.requests.during(() => this.answer(request));
  }

  private async answer(request: WebRequest): Promise<void> {
    const { id, body, query, names } = request;
    const { result, hasStandIns } = await this.resultOf(request);
    const message = { id, ...result };
    // An answer from stand-ins has no secret, so a mask for one could only confirm a guess.
    if (hasStandIns)
      return await this.send(message, () => ({ ...message, body: withoutStandIns(result.body) }));
    // Only an error repeats the address. Elsewhere, a guess in it must not take a mask away.
    const sent = result.status === 200 ? [body] : [body, query, names];
    await this.send(message, () => this.masking.masked(message, sent));
  }

  /** Takes note that an audience has no open page. */
  unheard(audience: string): void {
    this.live.unheard(audience);
  }

  private async resultOf(
    request: WebRequest,
  ): Promise<{ result: WebResult; hasStandIns: boolean }> {
    let hasStandIns = false;
    try {
      const handler = handlers[request.route];
      const { live, monitor, masking, root } = this;
      const common = { request, own: this.session, live, monitor, masking, root };
      const result = await withConnections(this.sessions.of(request.user), async (session) => {
        const real = { ...common, session };
        const context = PLANNING.has(request.route) ? await planningContext(real) : real;
        hasStandIns = context !== real;
        return await handler(context);
      });
      return { result, hasStandIns };
    } catch (error) {
      return { result: this.failureOf(request, error), hasStandIns };
    }
  }

  /** Errors that nobody expected are logged, and do not end what other people do. */
  private failureOf({ route, user }: WebRequest, error: unknown): WebResult {
    if (error instanceof CrmError || error instanceof IpcError) {
      const isDenied =
        error instanceof IpcError
          ? error.code === "denied"
          : error.exit === Exit.insufficientPrivileges;
      const isMissing = !(error instanceof IpcError) && error.exit === Exit.noSuch;
      const status = isDenied ? 403 : isMissing ? 404 : error instanceof IpcError ? 503 : 422;
      const why = isDenied
        ? `. The cluster's access rules decide what ${user?.name} can see and do`
        : "";
      return { status, body: JSON.stringify({ error: `${capitalised(error.message)}${why}` }) };
    }
    const details = error instanceof Error ? error.stack : String(error);
    this.session.warn(`web: unexpected error in ${route}: ${details}\n`);
    return INTERNAL_ERROR;
  }
}
