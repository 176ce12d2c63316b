/** `quorate maintain`: shows the cluster to the core, and carries out its effects. */

import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { parseIntervalMs } from "../../../base/time/interval.ts";
import { type CommandArgs, printLine, requireRoot, succeed } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { resultCodeOf } from "../../../client/cib-error.ts";
import { commitChange } from "../../../control/change/commit.ts";
import { review } from "../../../control/change/review.ts";
import { cleanUpResources } from "../../../control/command/cleanup.ts";
import { pauseAfter } from "../../../control/command/settling.ts";
import type { Ports } from "../../../crm/ports.ts";
import { InterruptedJobs } from "../../../diagnosis/findings/timer-jobs.ts";
import { clusterInstant } from "../../../host/local-time.ts";
import { readStatus } from "../../../pacemaker/status/status.ts";
import { WAIT_ATTRIBUTE } from "../../../pacemaker/status/turns.ts";
import { disableAtBoot, END_OF_TURN, enableAtBoot } from "../../../runtime/at-boot.ts";
import { selfCommand } from "../../../runtime/command-line.ts";
import { lockPidFile } from "../../../runtime/pidfile.ts";
import { onSignals } from "../../../runtime/signals.ts";
import { openSyslog } from "../../../runtime/syslog.ts";
import { openLivePorts } from "../../../shell/ports.ts";
import { serviceHere } from "../../../shell/service-here.ts";
import { localName } from "../../../tools/host/local-name.ts";
import { IpcError } from "../../../wire/ipc/transport.ts";
import type { MaintainEffect, MaintainEvent, MaintainRequest } from "../events.ts";
import { Maintainer } from "../maintainer.ts";
import { ifWritable, runIfKilled, startWork, type Work, whyNotStartable } from "../system/work.ts";
import { clearTextWarning } from "./encryption.ts";
import { HostObserver } from "./observer.ts";

const PID_FILE = "/run/quorate-maintain.pid";
/** It soon gives up, because it keeps `--done` from running on this host. */
const AFTER_KILL = ["maintain", "--killed", "--timeout=30s"];
const POLL_MS = 300;
const LONGEST_TIMEOUT_MS = 30 * 86_400_000;

type MaintainArgs = CommandArgs<"timeout", "reboot" | "done" | "force" | "resume" | "killed">;

/** The cluster can restart at any time, so a request that fails is simply made again. */
function unlessAway(error: unknown): undefined {
  const isAway = error instanceof IpcError || error instanceof CrmError;
  if (isAway || resultCodeOf(error) !== undefined) return undefined;
  throw error;
}

class Run {
  private readonly events: MaintainEvent[] = [];
  private readonly log = openSyslog("quorate", "daemon");
  private readonly jobs = new InterruptedJobs();
  private work: Work | undefined;
  private hasWritten = false;

  constructor(
    private readonly session: Session,
    private readonly ports: Ports,
    private readonly request: MaintainRequest,
    private readonly command: readonly string[],
    private readonly observer: HostObserver,
    private readonly isElsewhere: boolean,
  ) {}

  interrupt(signal: NodeJS.Signals): void {
    if (this.work !== undefined) this.work.signal(signal);
    else this.events.push({ kind: "interrupted" });
  }

  private start(kind: "run" | "reboot"): void {
    this.work = startWork(kind === "run" ? this.command : ["reboot"]);
    void this.work.done.then((end) => {
      // The shutdown can end the program that has asked for it.
      const isOk = end === undefined || (kind === "reboot" && end === "got SIGTERM");
      const failure = `${kind === "run" ? "its command" : "reboot"} ${end}`;
      this.work = undefined;
      this.events.push({ kind: "ended", failure: isOk ? undefined : failure });
    });
  }

  private async carryOut(effect: Exclude<MaintainEffect, { kind: "exit" }>): Promise<unknown> {
    const { session, ports } = this;
    switch (effect.kind) {
      case "write": {
        const change = await review(ports, "own", { base: effect.base, root: effect.edited.root });
        const outcome = await commitChange(ports, change, true).catch(unlessAway);
        this.hasWritten ||= outcome?.kind === "done";
        return outcome?.kind === "refused" && this.say(`A change has failed: ${outcome.text}`);
      }
      case "clean-up": {
        const { resource, node } = effect.failure;
        return cleanUpResources(session, effect.status, { resource, node, onlyFailed: true }).catch(
          unlessAway,
        );
      }
      case "note":
        return ports.cluster
          .setTransient(effect.node, WAIT_ATTRIBUTE, effect.value)
          .catch(unlessAway);
      case "say":
        return this.say(effect.text);
      case "at-boot": {
        if (this.isElsewhere) return undefined;
        if (effect.resume === "never") return disableAtBoot(END_OF_TURN);
        const timeout = `--timeout=${this.request.timeoutSeconds}s`;
        const planned = effect.resume === "planned" ? ["--reboot"] : [];
        const words = [...selfCommand(), "maintain", "--resume", timeout, ...planned];
        return enableAtBoot(END_OF_TURN, words);
      }
      case "run":
      case "reboot":
        return this.start(effect.kind);
      case "start-cluster":
        this.say("Starting the cluster on this host");
        return serviceHere(session, "start").catch((error: Error) => this.say(error.message));
    }
  }

  private say(text: string, kind: "info" | "warn" = "info"): void {
    this.log.write("notice", `maintain: ${text}`);
    ifWritable(() => printLine(this.session, kind, text));
  }

  async untilExit(): Promise<Extract<MaintainEffect, { kind: "exit" }>> {
    const { session } = this;
    const core = new Maintainer(this.request);
    for (;;) {
      const began = session.now();
      const event = this.events.shift() ?? {
        kind: "seen",
        sight: await this.observer.look().catch(unlessAway),
      };
      const status = event.kind === "seen" ? event.sight?.status : undefined;
      for (const text of status ? this.jobs.see(status) : []) this.say(text, "warn");
      const effects = core.step(session.clusterTime(), event);
      const workMs = session.now() - began;
      this.hasWritten = false;
      for (const effect of effects) {
        if (effect.kind !== "exit") {
          await this.carryOut(effect);
          continue;
        }
        this.log.write(effect.exit === Exit.ok ? "notice" : "error", `maintain: ${effect.text}`);
        return effect;
      }
      // A change follows a forecast or the agents' answers, which the next look does not repeat.
      const restMs = this.hasWritten ? POLL_MS : pauseAfter(workMs, POLL_MS);
      await Promise.race([session.sleep(restMs), ...(this.work ? [this.work.done] : [])]);
    }
  }
}

/** @throws CrmError */
export async function requestOf({
  _: words,
  done,
  resume,
  killed,
  reboot,
  force,
  timeout,
}: MaintainArgs): Promise<MaintainRequest> {
  const ms = parseIntervalMs(timeout ?? "1h") ?? 0;
  if (ms < 1000 || ms > LONGEST_TIMEOUT_MS) {
    throw new CrmError("--timeout takes a time from 1s to 720h, such as 30min", Exit.usage);
  }
  if (done && (reboot || words.length > 1)) {
    throw new CrmError("--done takes no command and no --reboot, only a node's name", Exit.usage);
  }
  const mode = done ? "done" : resume ? "resume" : killed ? "killed" : "begin";
  // A typing error must not stop the line.
  const programs = mode === "begin" ? [...words.slice(0, 1), ...(reboot ? ["reboot"] : [])] : [];
  for (const name of programs) {
    const why = await whyNotStartable(name);
    if (why !== undefined) throw new CrmError(`${name}: ${why}`, Exit.notInstalled);
  }
  const hasCommand = mode === "begin" && words.length > 0;
  return {
    mode,
    hasCommand,
    reboots: reboot,
    isForced: force,
    timeoutSeconds: Math.ceil(ms / 1000),
  };
}

export async function maintain(args: MaintainArgs, session: Session): Promise<ToolResult> {
  const request = await requestOf(args);
  requireRoot(session);
  const ports = openLivePorts(session);
  const named = request.mode === "begin" ? await localName(session) : args._[0];
  if (named !== undefined) {
    const { nodes } = readStatus(await ports.cib.query(), clusterInstant(session));
    if (!nodes.some(({ name, isRemote }) => name === named && !isRemote)) {
      throw new CrmError(`${named} is not a member node of this cluster`, Exit.noHost);
    }
  }
  // This host can wait for its turn while the one of another node is ended from here.
  const isElsewhere = named !== undefined && named !== (await localName(session));
  const lock = isElsewhere ? undefined : lockPidFile(PID_FILE);
  if (typeof lock === "number") {
    if (request.mode === "resume") return succeed(session, `Process ${lock} attends to the turn`);
    throw new CrmError(
      `quorate maintain already runs on this host, as process ${lock}`,
      Exit.exists,
    );
  }
  const warning = request.mode === "begin" ? await clearTextWarning(session) : undefined;
  if (warning !== undefined) printLine(session, "warn", warning);
  const run = new Run(
    session,
    ports,
    request,
    args._,
    new HostObserver(session, ports, named, isElsewhere),
    isElsewhere,
  );
  onSignals({
    SIGHUP: () => {},
    SIGINT: () => run.interrupt("SIGINT"),
    SIGTERM: () => run.interrupt("SIGTERM"),
  });
  const isWatched = !isElsewhere && request.mode !== "killed";
  const dismiss = isWatched ? runIfKilled([...selfCommand(), ...AFTER_KILL]) : undefined;
  // After an error that the core has not seen, the watcher stops the line.
  const { exit, text } = await run.untilExit().finally(() => lock?.drop());
  dismiss?.();
  if (exit !== Exit.ok) throw new CrmError(text, exit);
  return succeed(session, text);
}
