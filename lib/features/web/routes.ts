/**
 * The HTTP API: every path, who can use it, and what it accepts. The process that speaks HTTP refuses everything else, and the supervisor
 * checks the rights. What each path is for, and what it answers: route-documentation.ts.
 */
import { hasName } from "../../base/table.ts";
import { loginSchema } from "./access/session.ts";
import { commandRequest, commitRequest, planRequest, runRequest } from "./change/requests.ts";
import { reportRequest } from "./details/report.ts";
import type { Schema } from "./schema.ts";
import { scenarioRequest } from "./what-if/request.ts";

/** "open": without login. "read", "change": for users who are logged in; a token for reading cannot change anything. */
export type RouteAccess = "open" | "read" | "change";

export interface Route {
  readonly method: "GET" | "POST";
  /** Parts that begin with a colon stand for a name. */
  readonly path: string;
  readonly access: RouteAccess;
  /** What it accepts. Anything else is refused before the route gets it. */
  readonly body?: Schema<unknown>;
  /** Near misses of these are refused, since a mistyped check must not succeed. Other parameters are ignored. */
  readonly parameters?: readonly string[];
  /** Also served at the address for monitoring, which has nothing else. */
  readonly isForMonitoring?: true;
}

export const routes = {
  state: { method: "GET", path: "/api/state", access: "read" },
  events: { method: "GET", path: "/api/events", access: "read" },
  session: { method: "GET", path: "/api/session", access: "open" },
  login: { method: "POST", path: "/api/login", access: "open", body: loginSchema },
  logout: { method: "POST", path: "/api/logout", access: "open" },
  configuration: { method: "GET", path: "/api/configuration", access: "read" },
  plan: { method: "POST", path: "/api/plan", access: "read", body: planRequest },
  commit: { method: "POST", path: "/api/commit", access: "change", body: commitRequest },
  agents: { method: "GET", path: "/api/agents", access: "read" },
  agent: { method: "GET", path: "/api/agents/:name", access: "read" },
  preview: { method: "POST", path: "/api/preview", access: "read", body: commandRequest },
  run: { method: "POST", path: "/api/run", access: "change", body: runRequest },
  history: { method: "GET", path: "/api/history", access: "read" },
  historyEvent: { method: "GET", path: "/api/history/event", access: "read" },
  historyVersions: { method: "GET", path: "/api/history/versions", access: "read" },
  historyVersion: { method: "GET", path: "/api/history/versions/:version", access: "read" },
  historyDifference: { method: "GET", path: "/api/history/difference", access: "read" },
  log: { method: "GET", path: "/api/log", access: "read" },
  whatIf: { method: "POST", path: "/api/what-if", access: "read", body: scenarioRequest },
  why: { method: "GET", path: "/api/why/:resource", access: "read" },
  nodes: { method: "GET", path: "/api/nodes", access: "read" },
  nodeDetails: { method: "GET", path: "/api/nodes/:name", access: "read" },
  resourceDetails: { method: "GET", path: "/api/resources/:name", access: "read" },
  cluster: { method: "GET", path: "/api/cluster", access: "read" },
  graph: { method: "GET", path: "/api/graph", access: "read" },
  report: { method: "POST", path: "/api/report", access: "change", body: reportRequest },
  check: { method: "GET", path: "/api/check", access: "read" },
  metrics: { method: "GET", path: "/metrics", access: "open", isForMonitoring: true },
  health: { method: "GET", path: "/health", access: "open", isForMonitoring: true },
  ready: { method: "GET", path: "/ready", access: "open", isForMonitoring: true },
  resource: {
    method: "GET",
    path: "/resource/:name",
    access: "open",
    isForMonitoring: true,
    parameters: ["role"],
  },
} as const satisfies Readonly<Record<string, Route>>;

export type RouteName = keyof typeof routes;

/** Routes that the supervisor answers itself, as only it knows who is logged in. */
const ownRoutes = ["session", "login", "logout"] as const satisfies readonly RouteName[];

export type OwnRouteName = (typeof ownRoutes)[number];
/** Routes that the HTTP process answers itself, so that they wait for no other work. */
const checkRoutes = ["health", "ready", "resource"] as const satisfies readonly RouteName[];

export type CheckRouteName = (typeof checkRoutes)[number];

export function isCheckRoute(name: RouteName): name is CheckRouteName {
  return checkRoutes.some((check) => check === name);
}

/** The backend adds to a session what the access rules say. */
export type BackendRouteName = Exclude<RouteName, OwnRouteName | CheckRouteName> | "session";

/** Returns whether the supervisor answers this route itself. */
export function isOwnRoute(name: RouteName): name is OwnRouteName {
  return ownRoutes.some((own) => own === name);
}

export interface FoundRoute {
  readonly name: RouteName;
  readonly access: RouteAccess;
  readonly body?: Schema<unknown> | undefined;
  readonly parameters: Route["parameters"];
  readonly isForMonitoring: boolean;
  /** The names in the path. */
  readonly names: Readonly<Record<string, string>>;
}

function namesIn(pattern: string, path: string): Readonly<Record<string, string>> | undefined {
  const wanted = pattern.split("/");
  const given = path.split("/");
  if (wanted.length !== given.length) return undefined;
  const names: [string, string][] = [];
  for (const [i, part] of wanted.entries()) {
    const text = given[i]!;
    if (part.startsWith(":") && text !== "") names.push([part.slice(1), text]);
    else if (part !== text) return undefined;
  }
  return Object.fromEntries(names);
}

/** Returns the route for a request; undefined if there is none. @param path decoded, without the question mark and what follows */
export function findRoute(method: string, path: string): FoundRoute | undefined {
  for (const name in routes) {
    if (!hasName(routes, name)) continue;
    const route: Route = routes[name];
    const names = route.method === method ? namesIn(route.path, path) : undefined;
    if (names === undefined) continue;
    const { access, body, parameters, isForMonitoring = false } = route;
    return { name, access, body, parameters, isForMonitoring, names };
  }
  return undefined;
}

/** Returns the methods with which a path can be requested; none if there is no such path. */
export function methodsFor(path: string): readonly string[] {
  const reading = findRoute("GET", path) === undefined ? [] : ["GET", "HEAD"];
  const writing = findRoute("POST", path) === undefined ? [] : ["POST"];
  const all = [...reading, ...writing];
  return all.length === 0 ? [] : [...all, "OPTIONS"];
}
