/** The way of a command: the server says what it would do, a person agrees, and the server runs it. */

import { useEffect, useRef, useState } from "preact/hooks";
import { findAction } from "../../change/actions.ts";
import type { CommandPreview, CommandResult } from "../../change/schemas.ts";
import { Refusal, reasonOf, send } from "../api.ts";
import { canChange } from "../login.ts";
import { Command } from "./command.tsx";
import { Mark } from "./marks.tsx";
import { Danger, Notice } from "./notice.tsx";
import { Timetable } from "./timetable.tsx";
import "./action.css";

type Progress =
  | { readonly kind: "idle" | "planning" }
  | { readonly kind: "asking"; readonly preview: CommandPreview; readonly isNew?: boolean }
  | { readonly kind: "running" | "done" | "failed"; readonly text: string };

const IDLE: Progress = { kind: "idle" };
/** The answer if the cluster has changed since the plan. */
const STALE = 409;

const previewOf = (command: string) => send<CommandPreview>("/api/preview", { command });

async function run({ command, id }: CommandPreview): Promise<Progress> {
  try {
    const { output } = await send<CommandResult>("/api/run", { command, plan: id });
    return { kind: "done", text: output.trim() };
  } catch (error) {
    if (!(error instanceof Refusal) || error.status !== STALE) throw error;
    return { kind: "asking", preview: await previewOf(command), isNew: true };
  }
}

export interface CommandAttempt {
  readonly progress: Progress;
  readonly isBusy: boolean;
  /** @param mustAsk also if the command has no plan */
  readonly start: (command: string, mustAsk?: boolean) => void;
  readonly answer: (isYes: boolean) => void;
}

/** @param onRun called after a command has run, whatever its result */
export function useAttempt(onRun?: () => void): CommandAttempt {
  const [progress, setProgress] = useState<Progress>(IDLE);
  const follow = async (first: Progress, work: Promise<Progress>) => {
    setProgress(first);
    setProgress(await work.catch((error): Progress => ({ kind: "failed", text: reasonOf(error) })));
    if (first.kind === "running") onRun?.();
  };
  const carryOut = (preview: CommandPreview) =>
    void follow({ kind: "running", text: preview.label }, run(preview));
  const start = (command: string, mustAsk = false) => {
    const isAsking = mustAsk || findAction(command)?.isPlanned !== false;
    const next = (preview: CommandPreview): Progress | Promise<Progress> =>
      isAsking ? { kind: "asking", preview } : run(preview);
    void follow({ kind: "planning" }, previewOf(command).then(next));
  };
  const answer = (isYes: boolean) => {
    if (isYes && progress.kind === "asking") carryOut(progress.preview);
    else setProgress(IDLE);
  };
  const isBusy = progress.kind === "planning" || progress.kind === "running";
  return { progress, isBusy, start, answer };
}

interface QuestionProps {
  readonly preview: CommandPreview;
  readonly isNew: boolean;
  readonly showsCommand: boolean;
  readonly onAnswer: (isYes: boolean) => void;
}

function Question({ preview, isNew, showsCommand, onAnswer }: QuestionProps) {
  const { label, headline, detail, timetable, notes, dangers, isInterrupting } = preview;
  const refusal = useRef<HTMLButtonElement>(null);
  useEffect(() => refusal.current?.focus({ preventScroll: true }), [preview]);
  const isGrave = isInterrupting || dangers.length > 0;
  return (
    <div class={isGrave ? "ask grave" : "ask"} role="alertdialog" aria-label={label}>
      {isNew && <Notice kind="changed">The cluster has changed, so this is a new plan.</Notice>}
      <p>
        <b>{headline}</b> {detail}
      </p>
      {dangers.map((text) => (
        <Danger key={text} text={text} />
      ))}
      {notes.map((text) => (
        <Notice key={text} kind="changed">
          {text}
        </Notice>
      ))}
      {timetable.rows.length > 0 && <Timetable plan={timetable} />}
      {showsCommand && <Command text={preview.command} />}
      <div class="answers">
        {canChange() ? (
          <button type="button" class="go" onClick={() => onAnswer(true)}>
            {label}
          </button>
        ) : (
          <span>You can only read, so you cannot do this.</span>
        )}
        <button type="button" class="second" ref={refusal} onClick={() => onAnswer(false)}>
          Cancel
        </button>
      </div>
    </div>
  );
}

const outcomes = {
  running: { mark: "moving", tone: "run", words: "Working:" },
  done: { mark: "started", tone: "run", words: "Done." },
  failed: { mark: "failed", tone: "bad", words: "Failed:" },
} as const;

interface AttemptViewProps {
  readonly attempt: CommandAttempt;
  /** False if the command is there already. */
  readonly showsCommand: boolean;
}

/** The plan with its question, or the outcome. */
export function AttemptView({ attempt: { progress, answer }, showsCommand }: AttemptViewProps) {
  if (progress.kind === "asking") {
    const { preview, isNew = false } = progress;
    return (
      <Question preview={preview} isNew={isNew} showsCommand={showsCommand} onAnswer={answer} />
    );
  }
  if (!("text" in progress)) return null;
  const { mark, tone, words } = outcomes[progress.kind];
  return (
    <p class={`outcome is-${tone}`} role="status">
      <Mark name={mark} />
      {words} {progress.text}
    </p>
  );
}
