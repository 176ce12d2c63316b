/** Makes the OpenAPI document from the tables of routes, so that it is never out of date. */
import { type JsonSchema, toJsonSchema } from "@valibot/to-json-schema";
import { hasName } from "../../base/table.ts";
import { type RouteDocumentation, routeDocumentation } from "./route-documentation.ts";
import { type Route, routes } from "./routes.ts";
import type { Schema } from "./schema.ts";

interface Parameter {
  readonly name: string;
  readonly in: "path" | "query";
  readonly required: boolean;
  readonly description?: string;
  readonly schema: JsonSchema;
}

const errorSchema: JsonSchema = {
  type: "object",
  properties: { error: { type: "string", description: "What is wrong, as a sentence" } },
  required: ["error"],
};

const json = (schema: JsonSchema) => ({ "application/json": { schema } });

function described(schema: Schema<unknown>): JsonSchema {
  const { $schema: _, ...converted } = toJsonSchema(schema, {
    target: "draft-2020-12",
    typeMode: "output",
    // Clients must accept the members that later versions add.
    overrideSchema: ({ jsonSchema: { additionalProperties, ...open } }) =>
      additionalProperties === false ? open : undefined,
  });
  return converted;
}

interface DocumentedRoute extends Route, RouteDocumentation {
  readonly name: string;
}

export const documentedRoutes: readonly DocumentedRoute[] = Object.entries<Route>(routes).flatMap(
  ([name, route]) =>
    hasName(routeDocumentation, name) ? [{ name, ...route, ...routeDocumentation[name] }] : [],
);

function parametersOf({ path, query }: DocumentedRoute): readonly Parameter[] {
  const schema: JsonSchema = { type: "string" };
  return [
    ...[...path.matchAll(/:(\w+)/g)].map(
      ([, name = ""]): Parameter => ({ name, in: "path", required: true, schema }),
    ),
    ...Object.entries(query ?? {}).map(
      ([name, description]): Parameter => ({
        name,
        in: "query",
        required: false,
        description,
        schema,
      }),
    ),
  ];
}

const ACCESS_TEXT = {
  open: "Needs no login.",
  read: "Needs a login, or any token.",
  change: "Needs a login, or a token that can change things.",
} as const;

function operationOf(route: DocumentedRoute) {
  const { name, summary, access, answer, type = "text/plain", body } = route;
  const refusal = { description: "Refused", content: json(errorSchema) };
  return {
    operationId: name,
    summary,
    description: ACCESS_TEXT[access],
    parameters: parametersOf(route),
    ...(access === "open" ? { security: [] } : {}),
    ...(body === undefined
      ? {}
      : { requestBody: { required: true, content: json(described(body)) } }),
    responses: {
      "200": {
        description: "Done",
        content: answer === undefined ? { [type]: {} } : json(described(answer)),
      },
      default: refusal,
    },
  };
}

/** Increases when the meaning or the type of something that exists changes. New parts can be added at any time. */
const API_VERSION = "1";

/** Returns the document as data. */
export function openapiDocument() {
  const paths = Map.groupBy(documentedRoutes, ({ path }) => path.replace(/:(\w+)/g, "{$1}"));
  return {
    openapi: "3.1.0",
    info: {
      title: "Quorate",
      version: API_VERSION,
      description:
        "What `quorate web` knows and can do. Each request is judged by the cluster's access rules, as if the user had typed the command. " +
        "Errors have a status of 400 or more, and a sentence in `error`.",
    },
    components: {
      securitySchemes: {
        login: { type: "apiKey", in: "cookie", name: "__Host-quorate" },
        token: { type: "http", scheme: "bearer", description: "From `quorate web token add NAME`" },
      },
    },
    security: [{ login: [] }, { token: [] }],
    paths: Object.fromEntries(
      [...paths].map(([path, found]) => [
        path,
        Object.fromEntries(found.map((route) => [route.method.toLowerCase(), operationOf(route)])),
      ]),
    ),
  } as const;
}
