/** Runs an instance of `quorate adopt`: carries out what lib/features/adopt/adoption.ts decides. */

import { messageOf } from "../../../base/error.ts";
import type { Session } from "../../../cli/tool.ts";
import { type Host, runCore } from "../../../runtime/host.ts";
import { askYes } from "../../../runtime/progress.ts";
import { onSignals } from "../../../runtime/signals.ts";
import {
  Adoption,
  type AdoptionConfig,
  type AdoptionEffect,
  type AdoptionEvent,
} from "../adoption.ts";
import type { AdoptionIntent, HostFacts, NodeJob } from "../model.ts";
import type { AdoptionPrinter } from "../system/log.ts";
import { ClusterTasks } from "./cluster-tasks.ts";
import { GroupLink } from "./group-link.ts";

export interface AdoptionOptions {
  readonly session: Session;
  readonly config: AdoptionConfig;
  /** Returns what runs on this host now. */
  readonly inspect: () => Promise<HostFacts>;
  /** Does a job on this host; rejects with the reason if it fails. */
  readonly work: (job: NodeJob) => Promise<void>;
  readonly print: AdoptionPrinter;
}

export interface AdoptionResult {
  readonly exit: number;
  readonly mayHaveBegun: boolean;
  /** The direction in which a stand-in must go on instead. */
  readonly followed: AdoptionIntent | undefined;
}

const INTERRUPTED = 130;
const STAY = `The cluster is paused, so this continues, even without a terminal. It ends by itself within minutes.
Press Ctrl-C again to leave it to the background; a new command, in either direction, takes over from there.`;

/** Asks whether the change should begin. Returns what withdraws the question. */
function ask(post: (event: AdoptionEvent) => void): AbortController {
  const question = new AbortController();
  void askYes("Continue?", question.signal).then((isYes) => {
    if (!question.signal.aborted) post({ kind: "answered", isYes });
  });
  return question;
}

/** Takes part in the change until it is done, or cannot go on. */
export async function runAdoption(options: AdoptionOptions): Promise<AdoptionResult> {
  const { session, config, inspect, work, print } = options;
  const core = new Adoption(config);
  const tasks = new ClusterTasks({ session, goal: config.goal, members: config.members });
  let host: Host<AdoptionEvent> | undefined;
  const post = (event: AdoptionEvent) => host?.post(event);
  const link = new GroupLink(session, post);
  let question: AbortController | undefined;
  let followed: AdoptionIntent | undefined;
  let job: Promise<void> | undefined;
  let task: Promise<void> | undefined;
  const doJob = async (given: NodeJob) => {
    const error = await work(given).then(() => undefined, messageOf);
    const facts = await inspect().catch(() => config.facts);
    post({ kind: "worked", facts, error });
  };
  host = runCore<AdoptionEvent, AdoptionEffect>(core, {
    log: ({ text }) => print(text, "warn"),
    print: ({ text, tone }) => {
      // An open question is over when another node has answered it.
      if (core.isUnderWay || tone !== "info") question?.abort();
      print(text, tone);
    },
    send: ({ message }) => link.send(message),
    // Jobs take long, and the core must see the others leave meanwhile.
    work: (effect) => {
      job = doJob(effect.job);
    },
    cluster: (effect) => {
      task = tasks
        .run(effect.task, effect.input)
        .then((result) => post({ kind: "cluster-done", ...result }));
    },
    "cancel-task": () => tasks.cancel(),
    follow: ({ intent }) => {
      followed = intent;
    },
    ask: () => {
      question = ask(post);
    },
  });
  const interrupted = Promise.withResolvers<number>();
  let isWarned = false;
  const interrupt = () => {
    if (!core.isUnderWay || isWarned) return interrupted.resolve(INTERRUPTED);
    isWarned = true;
    print(STAY, "warn");
  };
  // A stand-in ends at once: at a shutdown, or because a command takes over.
  const dropSignals = onSignals(
    config.isStandIn ? {} : { SIGINT: interrupt, SIGTERM: interrupt, SIGHUP: () => {} },
  );
  try {
    host.post({ kind: "start" });
    void link.run();
    const exit = await Promise.race([host.done, interrupted.promise]);
    return { exit, mayHaveBegun: core.mayHaveBegun, followed };
  } finally {
    question?.abort();
    dropSignals();
    link.close();
    host.stop();
    tasks.cancel();
    // Its next attempt runs in the same process.
    if (config.isStandIn) await Promise.all([job, task]);
  }
}
