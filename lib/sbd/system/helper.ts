/**
 * Helper processes for work that can hang forever, such as reading a lost disk. The daemon and the tool never do this themselves:
 * they send a request and stop waiting after a while. A helper ends with the process that has started it.
 */
import { durationText } from "../../base/duration-text.ts";
import { CrmError } from "../../base/error.ts";
import { explainError } from "../../runtime/disk-error.ts";
import { needNoNewThreads } from "../../runtime/engine/process-settings.ts";

type Reply<Answer> = { readonly answer: Answer } | { readonly problem: string };

const ENDED = "its helper process has ended";

/** Returns what is wrong. Whoever has sent the request knows which file it is about. */
function problemOf(error: unknown): string {
  if (error instanceof CrmError) return error.message;
  const { text } = explainError(error);
  const path = error instanceof Error && "path" in error ? `${error.path}: ` : "";
  return text.startsWith(path) ? text.slice(path.length) : text;
}

/** The helper's side: answers requests until the other process ends. */
export async function serveRequests<Request, Answer>(
  answer: (request: Request) => Answer | Promise<Answer>,
): Promise<void> {
  needNoNewThreads();
  const reply = async (request: Request): Promise<Reply<Answer>> => {
    try {
      return { answer: await answer(request) };
    } catch (error) {
      return { problem: problemOf(error) };
    }
  };
  process.on("message", async (request: Request) => process.send?.(await reply(request)));
  await new Promise((resolve) => process.once("disconnect", resolve));
}

/** The other side: starts a helper and sends it requests, one at a time. */
export class Helper<Request, Answer> {
  private readonly child: Bun.Subprocess | undefined;
  /** Why it does not run. */
  private readonly absence: string = ENDED;
  private last: Promise<unknown> = Promise.resolve();
  private receive: (reply: Reply<Answer>) => void = () => {};

  constructor(command: readonly string[]) {
    try {
      this.child = Bun.spawn([...command], {
        stdio: ["ignore", "ignore", "ignore"],
        serialization: "advanced",
        ipc: (reply: Reply<Answer>) => this.receive(reply),
        onExit: () => this.receive({ problem: ENDED }),
      });
      this.child.unref();
    } catch (error) {
      this.absence = `its helper process cannot be started: ${problemOf(error)}`;
    }
  }

  /** False once the process has ended. One that waits for a lost disk cannot end, even if it was killed. */
  get isRunning(): boolean {
    return this.child?.exitCode === null && this.child.signalCode === null;
  }

  /**
   * Sends a request after the answer to the previous one. Rejects with CrmError if the helper reports a problem, has ended,
   * or does not answer in time. It cannot be used after that.
   */
  ask(request: Request, limitMs: number): Promise<Answer> {
    const answer = this.last.then(() => this.exchange(request, limitMs));
    this.last = answer;
    answer.catch(() => this.close());
    return answer;
  }

  private async exchange(request: Request, limitMs: number): Promise<Answer> {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const reply = await new Promise<Reply<Answer>>((resolve) => {
      this.receive = resolve;
      const problem = `no answer within ${durationText(limitMs, "exact")}`;
      timer = setTimeout(() => resolve({ problem }), limitMs);
      if (this.isRunning) this.child?.send(request);
      else resolve({ problem: this.absence });
    });
    clearTimeout(timer);
    if ("answer" in reply) return reply.answer;
    throw new CrmError(reply.problem);
  }

  close(): void {
    this.child?.kill("SIGKILL");
  }
}
