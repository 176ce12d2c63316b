/** What the functions that answer the API's requests get and return. */
import type { Session } from "../../../cli/tool.ts";
import type { WebRequest, WebResult } from "../messages.ts";
import type { LiveState } from "./live-state.ts";
import type { Monitor } from "./monitor.ts";

/** What a route gets. */
export interface RouteContext {
  readonly request: WebRequest;
  /** Acts with the rights of the user who makes the request. Its connections end with the request. */
  readonly session: Session;
  /** Acts with the rights of the backend, for what everybody can know. */
  readonly own: Session;
  readonly live: LiveState;
  readonly monitor: Monitor;
}

export type RouteHandler = (context: RouteContext) => Promise<WebResult>;
