/** Answers load balancers and monitoring: whether this node is well, and what runs on it. */

import {
  HEALTH_ROLES,
  type HealthAnswer,
  healthAnswer,
  readyAnswer,
  resourceAnswer,
} from "../health.ts";
import type { HealthReport } from "../health-report.ts";
import type { WebResult } from "../messages.ts";
import type { Monitored } from "./monitor.ts";
import type { RouteHandler } from "./route-handler.ts";

/**
 * A manager that ends is started again at once, and its resources go on meanwhile. So for this long, the last known state counts, and a
 * load balancer does not send everybody away.
 */
const GRACE_MS = 10_000;

function resultOf({ status, text }: HealthAnswer): WebResult {
  const report: HealthReport = { ok: status === 200, text };
  return { status, body: `${JSON.stringify(report)}\n` };
}

const silent = ({ trouble }: Monitored): HealthAnswer => ({
  status: 503,
  text: `the cluster manager does not answer: ${trouble}`,
});

export const answerHealth: RouteHandler = async ({ monitor, session }) => {
  const [{ state, trouble }, ring] = await Promise.all([monitor.cluster(), monitor.ring.facts()]);
  const ringTrouble = ring === undefined ? "it is not running" : ring.trouble;
  return resultOf(healthAnswer(state?.node ?? session.hostName, trouble, ringTrouble));
};

export const answerReady: RouteHandler = async ({ monitor }) => {
  const known = await monitor.cluster();
  const { state, trouble } = known;
  if (state === undefined || trouble !== undefined) return resultOf(silent(known));
  return resultOf(readyAnswer(state.view, state.node));
};

export const answerResource: RouteHandler = async ({ monitor, request, session }) => {
  const known = await monitor.cluster();
  const { state, at, trouble } = known;
  const isOld = trouble !== undefined && session.now() - at > GRACE_MS;
  if (state === undefined || isOld) return resultOf(silent(known));
  const asked = request.query["role"]?.toLowerCase();
  const role = HEALTH_ROLES.find((one) => one === asked);
  if (asked !== role) {
    const error = `unknown role '${asked}'; use promoted or unpromoted, or leave it out`;
    return { status: 400, body: JSON.stringify({ error }) };
  }
  const name = request.names["name"] ?? "";
  return resultOf(resourceAnswer(state.view, name, state.node, role));
};
