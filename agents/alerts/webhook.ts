/** The alert agent that posts each event as JSON to a URL. The URL is often the secret, so errors name only its host. */

import { CrmError } from "../../lib/base/error.ts";
import { nodeFs } from "../../lib/runtime/engine/builtin.ts";
import { basicAuthorization, unreachableText, withoutLogin } from "../http.ts";
import type { AgentProgram, ProgramCall } from "../program.ts";
import { DEADLINE_MS, defineAlert } from "./alert.ts";
import { webhookBody } from "./webhook-bodies.ts";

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
    const answer = await fetch(withoutLogin(url), {
      method: "POST",
      headers: headersFor(url, env),
      body: webhookBody(env["webhook_format"] || "event", alert),
      // A redirection would turn the request into a GET, or hand the event to another host.
      redirect: "manual",
      signal,
      ...(authority ? { tls: { ca: nodeFs().readFileSync(authority, "utf8") } } : {}),
    }).catch((error: Error) => {
      throw new CrmError(unreachableText(url, error, signal, deadlineMs));
    });
    if (!answer.ok) throw new CrmError(`${url.host} has answered with the status ${answer.status}`);
  });
}

export default webhookAgent(DEADLINE_MS);
