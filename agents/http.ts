/** What agents that make HTTP requests share. A URL is often a secret, so their errors name only its host. */

import { unescape as percentDecoded } from "node:querystring";
import { durationText } from "../lib/base/duration-text.ts";

/** Returns the header `Authorization` for the user and password in a URL; "" if it has none. */
export function basicAuthorization(url: URL): string {
  const login = percentDecoded(`${url.username}:${url.password}`);
  return login === ":" ? "" : `Basic ${Buffer.from(login).toString("base64")}`;
}

export const withoutLogin = (url: URL): string => `${url.origin}${url.pathname}${url.search}`;

/** Returns why a request or a connection has failed. The message of the error could contain the URL. */
export function unreachableText(
  url: URL,
  error: { readonly code?: string; readonly name: string },
  deadline: AbortSignal,
  deadlineMs: number,
): string {
  return deadline.aborted
    ? `${url.host} has not answered within ${durationText(deadlineMs, "exact")}`
    : `${url.host} cannot be reached (${error.code ?? error.name})`;
}

/** Lets `fetch` in this process ignore a proxy of the manager's environment, which would check its own localhost. */
export function ignoreProxy(): void {
  process.env["no_proxy"] = process.env["NO_PROXY"] = "*";
}
