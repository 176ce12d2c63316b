/** The state that the page shows at a glance: once, or with everything that changes afterwards. */
import { numberIn } from "./query.ts";
import type { RouteHandler } from "./route-handler.ts";

export const answerState: RouteHandler = async ({ live, request }) => {
  const { snapshot } = await live.current(request.user);
  return { status: 200, body: JSON.stringify(snapshot) };
};

export const answerEvents: RouteHandler = async ({ live, request }) => {
  const { snapshot, audience } = await live.current(request.user, numberIn(request, "hurry") === 1);
  return { status: 200, body: JSON.stringify(snapshot), audience };
};
