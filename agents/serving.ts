/**
 * `quorate agent --ready=2`: runs one job of the manager after another, until its input ends
 * (lib/pacemaker/manager/BEHAVIOUR.md "Built-in agents"). Jobs and answers are lines of JSON.
 */
import { Exit } from "../lib/base/exit.ts";
import { lineSplitter } from "../lib/base/line-splitter.ts";
import { writeAll } from "../lib/runtime/output.ts";
import type { Agent, AgentCall, AgentJob, JobAnswer } from "./agent.ts";
import { agentCall } from "./call.ts";
import { SharedListings } from "./ocf/network/shared-listings.ts";
import Fitness from "./ocf/quorate/Fitness.ts";
import type { ProgramEnd } from "./program.ts";

/** Sets or deletes an attribute of the node that the environment of a job names. */
export type AttributeSetter = (
  env: AgentCall["env"],
  name: string,
  value?: string,
  delay?: string,
) => Promise<void>;

export type CallMaker = (agent: Agent, action: string) => AgentCall;
type JobRunner = (words: AgentJob["words"], callOf: CallMaker) => Promise<ProgramEnd>;

const answer = (part: JobAnswer): void => writeAll(1, `${JSON.stringify(part)}\n`);

export class JobServer {
  private readonly listings = new SharedListings();

  constructor(
    private readonly runAgent: JobRunner,
    private readonly setAttribute: AttributeSetter,
  ) {}

  async serve(): Promise<ProgramEnd> {
    const linesOf = lineSplitter();
    answer({ isReady: true });
    for await (const chunk of Bun.stdin.stream())
      for (const line of linesOf(chunk)) answer(await this.run(JSON.parse(line) as AgentJob));
    return { exit: Exit.ok };
  }

  /** After its end, a job neither wakes from a sleep nor writes into the output of the next. */
  private async run({ words, env }: AgentJob): Promise<JobAnswer> {
    const sleeps: NodeJS.Timeout[] = [];
    let hasEnded = false;
    let unanswered = 0;
    const end = await this.runAgent(words, (agent, action) => {
      const call = agentCall(agent.definition, action, env, (stream, line) => {
        if (!hasEnded) answer({ [stream]: `${line}\n` });
      });
      // Whether an address runs here is never judged by an earlier listing.
      const mayShare = agent === Fitness && action === "monitor";
      return {
        ...call,
        runSync: mayShare ? this.listings.around(call.runSync) : call.runSync,
        setAttribute: (name, value, delay) => this.setAttribute(env, name, value, delay),
        noteRequest: (request, deadline) => {
          const onEnd = (): void => {
            if (!deadline.aborted) unanswered--;
          };
          unanswered++;
          request.then(onEnd, onEnd);
        },
        sleep: (ms) => new Promise((wake) => sleeps.push(setTimeout(wake, ms))),
      };
    });
    hasEnded = true;
    for (const timer of sleeps) clearTimeout(timer);
    // The lookup of a name cannot be cancelled, and those of other services would wait behind it.
    return { ...end, isLast: unanswered > 0 };
  }
}
