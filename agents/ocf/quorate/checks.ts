/** The three checks of ocf:quorate:HealthCheck. Each returns what is wrong, or undefined, within the time that it is given. */
import { once } from "node:events";
import { connect } from "node:net";
import { maskText } from "../../../lib/base/secrets.ts";
import { nodeFs } from "../../../lib/runtime/engine/builtin.ts";
import type { AgentCall } from "../../agent.ts";
import { basicAuthorization, ignoreProxy, unreachableText, withoutLogin } from "../../http.ts";

/** The text is looked for in so much of an answer, which may never end. */
const MOST_CHARACTERS = 1024 * 1024;

/** Parses "200-299,401"; undefined if it is no such list. */
export function statusRanges(text: string): readonly (readonly [number, number])[] | undefined {
  const ranges = text.split(",").map((part) => {
    const [, from, to = from] = /^\s*([1-5]\d\d)(?:-([1-5]\d\d))?\s*$/.exec(part) ?? [];
    return [Number(from), Number(to)] as const;
  });
  return ranges.every(([from, to]) => from <= to) ? ranges : undefined;
}

async function contains({ body }: Response, text: string): Promise<boolean> {
  const decoder = new TextDecoder();
  let page = "";
  for await (const bytes of body ?? []) {
    page += decoder.decode(bytes, { stream: true });
    if (page.includes(text)) return true;
    if (page.length > MOST_CHARACTERS) break;
  }
  return false;
}

async function request(
  call: AgentCall,
  url: URL,
  signal: AbortSignal,
): Promise<string | undefined> {
  const [authority, text, host] = [
    call.parameter("ca_file"),
    call.parameter("text"),
    call.parameter("host"),
  ];
  const authorization = basicAuthorization(url);
  ignoreProxy();
  const answer = await fetch(withoutLogin(url), {
    headers: { ...(authorization && { authorization }), ...(host && { host }) },
    // A redirection could lead to a server that is well while this one is not.
    redirect: "manual",
    keepalive: false,
    signal,
    tls: {
      rejectUnauthorized: call.flag("verify_certificate"),
      ...(host && { serverName: host.replace(/:\d+$/, "") }),
      ...(authority && { ca: nodeFs().readFileSync(authority, "utf8") }),
    },
  });
  const { status } = answer;
  if (
    !statusRanges(call.parameter("status"))?.some(([from, to]) => from <= status && status <= to)
  ) {
    return `${url.host} has answered with the status ${status}`;
  }
  if (text === "" || (await contains(answer, text))) return undefined;
  return `the answer of ${url.host} does not contain the text`;
}

async function openConnection(url: URL, signal: AbortSignal): Promise<undefined> {
  const socket = connect({ host: url.hostname.replace(/^\[|\]$/g, ""), port: Number(url.port) });
  try {
    await once(socket, "connect", { signal });
  } finally {
    socket.destroy();
  }
  return undefined;
}

export function urlProblem(
  call: AgentCall,
  url: URL,
  withinMs: number,
): Promise<string | undefined> {
  const signal = AbortSignal.timeout(withinMs);
  const check = url.protocol === "tcp:" ? openConnection(url, signal) : request(call, url, signal);
  return check.catch((error: Error) => unreachableText(url, error, signal, withinMs));
}

export async function scriptProblem(
  call: AgentCall,
  withinMs: number,
  script: string = call.parameter("script"),
): Promise<string | undefined> {
  // As an argument, the script would be a process that its own `pgrep -f` finds.
  const done = await call.run(["sh", "-c", 'eval "$OCF_RESKEY_script"'], {
    timeoutMs: withinMs,
    env: { OCF_RESKEY_script: script },
  });
  if (done.exit === 0) return undefined;
  const words = (done.stderr.trim() || done.stdout.trim()).split("\n", 1)[0];
  return `the script has exited with ${done.exit}${words ? `: ${maskText(words)}` : ""}`;
}
