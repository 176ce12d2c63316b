/** Answers load balancers in the HTTP process, from what the supervisor has told last. */
import { durationText } from "../../../base/duration-text.ts";
import { sleepMs } from "../../../runtime/clock.ts";
import { machineMs } from "../../../runtime/ffi/machine-clock.ts";
import {
  HEALTH_ROLES,
  type HealthAnswer,
  healthAnswer,
  type LocalState,
  resourceAnswer,
} from "../health.ts";
import type { HealthReport } from "../health-report.ts";
import type { Daemon, DaemonNews, WebResult } from "../messages.ts";
import type { CheckRouteName } from "../routes.ts";

/**
 * A manager that ends is started again at once, and its resources go on meanwhile. So for this
 * long, the last known state counts, and a load balancer does not send everybody away.
 */
const STALE_MS = 10_000;
const SILENCE = `nothing was heard for ${durationText(STALE_MS, "seconds")}`;

function resultOf({ status, text }: HealthAnswer): WebResult {
  const report: HealthReport = { ok: status === 200, text };
  return { status, body: `${JSON.stringify(report)}\n` };
}

export class Checks {
  private readonly last = new Map<Daemon, DaemonNews>();
  private readonly first = new Map<Daemon, PromiseWithResolvers<void>>();
  private state: LocalState | undefined;
  /** When the manager last stood by that state. */
  private confirmedAt = Number.NEGATIVE_INFINITY;

  /** @param watch asks for news of a daemon from now on */
  constructor(private readonly watch: (daemon: Daemon) => void) {}

  receive(news: DaemonNews): void {
    const { daemon, state, trouble, doubt, at } = news;
    this.last.set(daemon, news);
    this.state = state ?? this.state;
    if (daemon === "manager" && (trouble ?? doubt) === undefined) this.confirmedAt = at;
    this.first.get(daemon)?.resolve();
  }

  async answer(route: CheckRouteName, name = "", roleText?: string): Promise<WebResult> {
    await Promise.all([this.begin("manager"), route === "health" && this.begin("ring")]);
    const { state } = this;
    const trouble = this.troubleOf("manager");
    const news = this.last.get("manager");
    if (route === "health") {
      const node = state?.node ?? news?.host ?? "this node";
      return resultOf(healthAnswer(node, trouble, this.troubleOf("ring")));
    }
    const isStale = machineMs() - this.confirmedAt > STALE_MS;
    if (state === undefined || isStale || (route === "ready" && trouble !== undefined)) {
      const text =
        trouble === undefined
          ? `the status is stale: ${news?.doubt ?? SILENCE}`
          : `the cluster manager does not answer: ${trouble}`;
      return resultOf({ status: 503, text });
    }
    if (route === "ready") return resultOf(state.ready);
    const asked = roleText?.toLowerCase();
    const role = HEALTH_ROLES.find((one) => one === asked);
    if (asked === role) return resultOf(resourceAnswer(state, name, role));
    const error = `unknown role '${asked}'; use promoted or unpromoted, or leave it out`;
    return { status: 400, body: JSON.stringify({ error }) };
  }

  /** Waits for the very first news of a daemon. */
  private begin(daemon: Daemon): Promise<void> {
    const first = this.first.get(daemon) ?? Promise.withResolvers<void>();
    if (!this.first.has(daemon)) {
      this.first.set(daemon, first);
      void sleepMs(STALE_MS).then(first.resolve);
      this.watch(daemon);
    }
    return first.promise;
  }

  private troubleOf(daemon: Daemon): string | undefined {
    const news = this.last.get(daemon);
    return news === undefined || machineMs() - news.at > STALE_MS ? SILENCE : news.trouble;
  }
}
