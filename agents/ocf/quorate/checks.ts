/** The three checks of HealthCheck and Fitness. Each returns what is wrong, or undefined, within the time that it is given. */
import { once } from "node:events";
import { connect } from "node:net";
import { exitText } from "../../../lib/base/program-output.ts";
import { statusRanges } from "../../../lib/base/status-ranges.ts";
import { parseTimeoutMs } from "../../../lib/base/time/interval.ts";
import type { AgentCall } from "../../agent.ts";
import { unreachableText } from "../../http.ts";
import type { PageAnswer } from "./page-request.ts";
import { askForPage, isUnanswered } from "./page-request.ts";

/** The text is looked for in so much of an answer, which may never end. */
const MOST_BYTES = 1024 * 1024;

export interface CheckProblem {
  readonly text: string;
  /** Nothing answers at all. */
  readonly isDead?: boolean;
}

export const checkMs = (call: AgentCall): number =>
  parseTimeoutMs(call.parameter("check_timeout")) ?? 0;

async function contains(body: PageAnswer["body"], text: string): Promise<boolean> {
  const isLatin = Buffer.from(text, "latin1").toString("latin1") === text;
  let page = Buffer.alloc(0);
  for await (const bytes of body) {
    page = Buffer.concat([page, bytes]);
    if (page.includes(text) || (isLatin && page.includes(text, 0, "latin1"))) return true;
    if (page.length > MOST_BYTES) break;
  }
  return false;
}

async function request(
  call: AgentCall,
  url: URL,
  signal: AbortSignal,
  withinMs: number,
): Promise<CheckProblem | undefined> {
  const { status, body } = await askForPage(call, url, signal, withinMs);
  if (
    !statusRanges(call.parameter("status"))?.some(([from, to]) => from <= status && status <= to)
  ) {
    return { text: `${url.host} has answered with the status ${status}` };
  }
  const text = call.parameter("text");
  if (text === "" || (await contains(body, text))) return undefined;
  return { text: `the answer of ${url.host} does not contain the text` };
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

/** Runs the check that the parameters describe. */
export async function checkProblem(
  call: AgentCall,
  leftMs: number,
): Promise<CheckProblem | undefined> {
  const withinMs = Math.ceil(Math.min(checkMs(call), leftMs));
  const url = URL.parse(call.parameter("url"));
  if (url === null) {
    const text = await scriptProblem(call, withinMs);
    return text === undefined ? undefined : { text };
  }
  const signal = AbortSignal.timeout(withinMs);
  // An answer may never end, and its rest is not read.
  const judged = new AbortController();
  const check =
    url.protocol === "tcp:"
      ? openConnection(url, signal)
      : request(call, url, AbortSignal.any([signal, judged.signal]), withinMs);
  call.noteRequest?.(check, signal);
  return await check
    .catch((error: Error) => ({
      text: unreachableText(url, error, signal, withinMs),
      isDead: signal.aborted || isUnanswered(error),
    }))
    .finally(() => judged.abort());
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
  return exitText("the script", done.exit, done.stderr.trim() || done.stdout);
}
