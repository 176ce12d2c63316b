/** The alert agent that posts each event as JSON to a URL. The URL is often the secret, so errors name only its host. */

import { CrmError } from "../../lib/base/error.ts";
import { epochMs, monotonicMs, sleepMs } from "../../lib/runtime/clock.ts";
import { nodeFs } from "../../lib/runtime/engine/builtin.ts";
import { basicAuthorization, unreachableText, withoutLogin } from "../http.ts";
import type { AgentProgram, ProgramCall } from "../program.ts";
import { DEADLINE_MS, defineAlert } from "./alert.ts";
import { webhookBody } from "./webhook-bodies.ts";

/** The alerts of one move come together, and a chat may take one a second, so each waits for another time. */
const PAUSE_MS = 1000;
const LAST_TRY_MS = 500;
/** No connection was made, so nothing has arrived. */
const UNSENT =
  /^(ConnectionRefused|FailedToOpenSocket|E(CONNREFUSED|HOSTUNREACH|NETUNREACH|NETDOWN|NOTFOUND|AI_AGAIN))$/;

/** All dates of HTTP are in GMT, but the oldest form does not say so. */
const httpDateMs = (text: string): number => Date.parse(text.replace(/ \d{4}$/, "$& GMT"));

type FetchError = Error & { readonly code?: string };

/** `Retry-After` has seconds or a date. A date goes by the server's clock, which can differ from ours. */
function askedPauseMs(headers: Headers): number {
  const text = headers.get("retry-after") ?? "";
  if (!Number.isNaN(Number(text))) return Math.max(0, 1000 * Number(text));
  return Math.max(0, httpDateMs(text) - (httpDateMs(headers.get("date") ?? "") || epochMs())) || 0;
}

/** Returns how long to wait before the next attempt; Infinity if there must be none. */
function pauseAfter(answer: Response | FetchError): number {
  const random = PAUSE_MS * (0.5 + 1.5 * Math.random());
  if (!(answer instanceof Response)) return UNSENT.test(answer.code ?? "") ? random : Infinity;
  if (answer.status !== 429 && answer.status < 500) return Infinity;
  return random + askedPauseMs(answer.headers);
}

/** One failover can raise hundreds of these, and each that waits for its next attempt is a process. */
const FREQUENT_KINDS: readonly unknown[] = ["resource", "attribute"];
export const MOST_WAITING = 32;

/** Returns one of this host's places for such a wait, if one is free. It is an abstract socket, which ends with its process. */
function placeToWait(): Disposable | undefined {
  for (let place = 0; place < MOST_WAITING; place++) {
    try {
      return Bun.listen({ unix: `\0quorate-webhook-${place}`, socket: { data: () => {} } });
    } catch {
      // Another agent has this one.
    }
  }
  return undefined;
}

function headersFor(url: URL, env: ProgramCall["env"]): Record<string, string> {
  const authorization = env["webhook_authorization"] || basicAuthorization(url);
  if (!/^[ -~]*$/.test(authorization))
    throw new CrmError("webhook_authorization can only be one line of ASCII");
  return { "content-type": "application/json", ...(authorization === "" ? {} : { authorization }) };
}

export function webhookAgent(deadlineMs: number): AgentProgram {
  return defineAlert("an http or https URL", async (to, alert, { env }) => {
    const url = URL.parse(to);
    if (url === null || !["http:", "https:"].includes(url.protocol)) {
      throw new CrmError("the recipient is not an http or https URL");
    }
    const authority = env["webhook_ca_file"];
    const signal = AbortSignal.timeout(deadlineMs);
    const end = monotonicMs() + deadlineMs;
    const request: BunFetchRequestInit = {
      method: "POST",
      headers: headersFor(url, env),
      body: webhookBody(env["webhook_format"] || "event", alert),
      // A redirection would turn the request into a GET, or hand the event to another host.
      redirect: "manual",
      // On a connection that is used again, nobody could tell whether a request that fails has arrived.
      keepalive: false,
      signal,
      ...(authority ? { tls: { ca: nodeFs().readFileSync(authority, "utf8") } } : {}),
    };
    using place = FREQUENT_KINDS.includes(alert.kind) ? placeToWait() : null;
    for (;;) {
      const answer = await fetch(withoutLogin(url), request).catch((error: FetchError) => error);
      if (answer instanceof Response && answer.ok) return;
      const pauseMs = pauseAfter(answer);
      if (place !== undefined && monotonicMs() + pauseMs + LAST_TRY_MS < end)
        await sleepMs(pauseMs);
      else if (answer instanceof Response)
        throw new CrmError(`${url.host} has answered with the status ${answer.status}`);
      else throw new CrmError(unreachableText(url, answer, signal, deadlineMs));
    }
  });
}

export default webhookAgent(DEADLINE_MS);
