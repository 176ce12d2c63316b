/** Stop, wait, go on. Whatever goes wrong in between, and also Ctrl-C, takes the stop back. If the command is lost, the cluster does. */

import type { Millis } from "../../base/core.ts";
import type { Rejection } from "../../base/error.ts";
import { CrmError, isRejection, messageOf } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import type { Session } from "../../cli/tool.ts";
import { connectCib } from "../../client/cib.ts";
import { carryOver } from "../../crm/merge.ts";
import { findObject } from "../../crm/objects.ts";
import type { CommitOutcome } from "../../crm/ports.ts";
import { statusIn } from "../../host/status-in.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import { withAuthor, withoutAuthor, withoutStopsOf } from "../../pacemaker/status/own-stops.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import { onSignals } from "../../runtime/signals.ts";
import { changedMeanwhile, changeNewest, expectDone, UnconfirmedChange } from "../change/commit.ts";
import type { ControlPorts } from "../change/ports.ts";
import type { OwnStop } from "../verbs/own-stop.ts";
import { untilRest } from "./settling.ts";

export interface StopRequest {
  readonly stop: OwnStop;
  /** Returns the names of what has yet to stop. */
  running(status: ClusterStatus): readonly string[];
  /** What else should stop first, but may fail to. */
  followers?(status: ClusterStatus): readonly string[];
  /** Sees each status after the stop was written. @throws CrmError to give up */
  watch?(status: ClusterStatus): void;
  /** Gets the configuration without the stop, and returns what it becomes. @throws CrmError to give up */
  finish?(root: XmlElement): XmlElement;
  readonly limitMs?: Millis | undefined;
  /** The exit code if the cluster is at rest, and something still runs. */
  readonly failedExit: number;
  readonly interruptedExit?: number | undefined;
}

function unlessRejected(root: XmlElement | Rejection): XmlElement {
  if (isRejection(root)) throw changedMeanwhile();
  return root;
}

/** A stop, with the name under which the cluster knows this command. */
interface Authored extends StopRequest {
  readonly author: string | undefined;
}

function takenBackIn(root: XmlElement, { stop, author }: Authored): XmlElement {
  // On a resource that somebody has renamed, only its author's mark shows the stop.
  if (author && stop.ids.some((id) => !findObject(root, id))) return withoutStopsOf(root, [author]);
  return unlessRejected(stop.takenBackIn(author ? withoutAuthor(root, author) : root));
}

/** Returns false, and writes nothing, if somebody else has just set one of the target roles. @throws CrmError */
async function write(ports: ControlPorts, { stop, author }: Authored): Promise<boolean> {
  let isOvertaken = false;
  const writeAs = (name?: string): Promise<CommitOutcome> =>
    changeNewest(ports, "own", ({ root }) => {
      isOvertaken = stop.isOvertakenIn(root);
      if (isOvertaken) return root;
      const stopping = unlessRejected(carryOver(stop.before, stop.stopping, root));
      return name ? withAuthor(stopping, root, name) : stopping;
    });
  const outcome = await writeAs(author);
  // An access rule can name the id of the target role. No other refusal may cost the stop its author: nobody would take it back.
  const isDenied = outcome.kind === "refused" && outcome.isDenied;
  expectDone(author && isDenied ? await writeAs() : outcome);
  return !isOvertaken;
}

/** @param isUnsure an earlier write may or may not be in effect @throws CrmError */
async function takeBack(ports: ControlPorts, request: Authored, isUnsure = false): Promise<void> {
  const { stop } = request;
  const edit = ({ root }: CibDoc): XmlElement => takenBackIn(root, request);
  const unlessGone = (doc: CibDoc): XmlElement =>
    stop.ids.length > 0 && stop.overruledIn(doc.root).length === stop.ids.length
      ? doc.root
      : edit(doc);
  const outcome = await changeNewest(ports, "own", isUnsure ? unlessGone : edit);
  if (outcome.kind !== "refused" || stop.ids.length === 0) return expectDone(outcome);
  const overwrite = ({ root }: CibDoc): XmlElement => stop.overwrittenIn(root);
  expectDone(await changeNewest(ports, "own", outcome.isDenied ? overwrite : unlessGone));
}

async function waitAndFinish(
  session: Session,
  ports: ControlPorts,
  request: Authored,
  isInterrupted: () => boolean,
): Promise<void> {
  const { stop, limitMs, finish } = request;
  const running = (status: ClusterStatus): readonly string[] => {
    if (isInterrupted()) throw new CrmError("interrupted", request.interruptedExit);
    request.watch?.(status);
    if (stop.overruledIn(status.cib.doc.root).length > 0) throw changedMeanwhile();
    return request.running(status);
  };
  const isDone = (status: ClusterStatus): boolean =>
    running(status).length === 0 && !request.followers?.(status).length;
  const late = await untilRest(session, () => ports.cib.query(), { limitMs, isDone });
  const requireStopped = (doc: CibDoc): void => {
    const status = statusIn(session, doc);
    const names = [
      ...new Set([...running(status), ...((late && request.followers?.(status)) || [])]),
    ];
    if (names.length === 0) return;
    const why = late === undefined ? ' (see "crm status")' : ` in time: ${late}`;
    throw new CrmError(
      `${names.join(", ")} did not stop${why}`,
      late ? Exit.timeout : request.failedExit,
    );
  };
  if (finish === undefined) {
    requireStopped(await ports.cib.query());
    return await takeBack(ports, request);
  }
  const outcome = await changeNewest(ports, "own", (doc) => {
    requireStopped(doc);
    return finish(takenBackIn(doc.root, request));
  });
  expectDone(outcome);
}

/** Runs work that has something to undo. It asks by itself whether a signal has come. */
export async function withSignalsNoted<Result>(
  session: Session,
  work: (isInterrupted: () => boolean) => Promise<Result>,
): Promise<Result> {
  let isInterrupted = false;
  const note = (): void => {
    isInterrupted = true;
  };
  const dropSignals = onSignals({ SIGINT: note, SIGTERM: note, SIGHUP: note });
  const run = (): Promise<Result> => work(() => isInterrupted);
  return await (session.uninterrupted?.(run) ?? run()).finally(dropSignals);
}

/** Takes the stop back after an error, and returns the error with the outcome of that. */
async function afterFailure(
  ports: ControlPorts,
  request: Authored,
  error: unknown,
): Promise<CrmError> {
  const { ids } = request.stop;
  const remedy = ids.length > 0 ? `"crm resource start ${ids.join(" ")}"` : '"crm resource clear"';
  const isUnsure = error instanceof UnconfirmedChange;
  const mayStay = `If the stop stays, ${remedy} ends it`;
  const ofRestart = isUnsure ? mayStay : "The stop is taken back";
  const ofDeletion = isUnsure
    ? "What was to be deleted may stay behind stopped, and without its constraints; then repeat the command"
    : "Nothing was deleted, and the stop is taken back";
  const rest = await takeBack(ports, request, isUnsure)
    .then(() => (request.finish ? ofDeletion : ofRestart))
    .catch((failure: unknown) =>
      failure instanceof UnconfirmedChange
        ? mayStay
        : `The stop could not be taken back; ${remedy} does that`,
    );
  return new CrmError(
    `${messageOf(error)}. ${rest}`,
    error instanceof CrmError ? error.exit : Exit.error,
  );
}

/**
 * Returns false if nothing was done, because somebody else has just set one of the target roles.
 * @throws CrmError, which says whether the stop was taken back
 */
export async function whileStopped(
  session: Session,
  ports: ControlPorts,
  given: StopRequest,
): Promise<boolean> {
  // The end of this connection tells the manager that the command is gone.
  const presence = await connectCib(session, "cib_ro");
  try {
    const author = given.stop.keepsConstraints ? await presence.asAuthor() : undefined;
    const request = { ...given, author };
    return await withSignalsNoted(session, async (isInterrupted) => {
      const isWritten = await write(ports, request).catch(async (error: unknown) => {
        // The stop can lack an author, and then the cluster does not take it back.
        throw error instanceof UnconfirmedChange
          ? await afterFailure(ports, request, error)
          : error;
      });
      if (!isWritten) return false;
      await waitAndFinish(session, ports, request, isInterrupted).catch(async (error: unknown) => {
        throw await afterFailure(ports, request, error);
      });
      return true;
    });
  } finally {
    presence.close();
  }
}
