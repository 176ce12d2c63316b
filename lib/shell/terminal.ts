/** The interactive shell: prompts, questions, and commands that Ctrl-C can stop (lib/crm/SHELL.md "The interactive shell"). */
import { read, readSync } from "node:fs";
import { Interrupted } from "../base/error.ts";
import { LineJoiner } from "../crm/language/lexer.ts";
import { cleanPastedLine } from "../crm/language/pasted.ts";
import { complete } from "../crm/levels/complete.ts";
import type { Shell, Terminal } from "../crm/levels/shell.ts";
import { explainError } from "../runtime/disk-error.ts";
import {
  areKeysWaiting,
  renewTerminalMode,
  setTerminalMode,
} from "../runtime/ffi/terminal-mode.ts";
import { onSignals, onUncaught } from "../runtime/signals.ts";
import { Interruption } from "../tools/interruption.ts";
import { HistoryFile } from "./history-file.ts";
import { Keyboard } from "./keyboard.ts";
import { LineEditor, type Typed } from "./line-editor.ts";
import { showPaged } from "./pager.ts";

const STDIN = 0;
const RETRY_MS = 20;
const EXIT_SIGTERM = 143;

/** Returns the next byte that was typed; undefined when the terminal is closed. */
function nextByte(): Promise<number | undefined> {
  const byte = new Uint8Array(1);
  return new Promise((resolve) => {
    const look = () => {
      // Read waiting keys synchronously: an asynchronous read for each character of a long paste would be slow.
      if (areKeysWaiting()) take(...readNow(byte));
      else read(STDIN, byte, 0, 1, null, take);
    };
    const take = (error: NodeJS.ErrnoException | null, count: number) => {
      // Another program may have left the terminal in non-blocking mode.
      if (error?.code === "EAGAIN" || error?.code === "EINTR") setTimeout(look, RETRY_MS);
      else resolve(error === null && count === 1 ? byte[0] : undefined);
    };
    look();
  });
}

function readNow(byte: Uint8Array): readonly [NodeJS.ErrnoException | null, number] {
  try {
    return [null, readSync(STDIN, byte, 0, 1, null)];
  } catch (error) {
    return [error as NodeJS.ErrnoException, 0];
  }
}

/** Stops this process, as Ctrl-Z does, until `fg`. */
function suspend(): void {
  setTerminalMode("given");
  process.kill(process.pid, "SIGSTOP");
  setTerminalMode("typing");
}

/** A terminal with a user, who can type commands and answer questions. */
export class InteractiveTerminal implements Terminal {
  readonly prompts = true;
  readonly page = showPaged;
  readonly interruption = new Interruption();
  private readonly keyboard = new Keyboard(nextByte);

  get columns(): number {
    return process.stdout.columns ?? 80;
  }

  out(text: string): void {
    process.stdout.write(text);
  }

  err(text: string): void {
    process.stderr.write(text);
  }

  /** Repeats the question until there is an answer, so that pressing Return by mistake means neither yes nor no. */
  readonly confirm = async (question: string): Promise<boolean> => {
    const restorePaste = await this.keyboard.setAside();
    const editor = new LineEditor(this.keyboard, suspend);
    try {
      for (;;) {
        const typed = await this.read(editor, question);
        if (typed.kind !== "line") throw new Interrupted();
        const answer = typed.text.trim();
        if (/^y(es)?$/i.test(answer)) return true;
        if (/^no?$/i.test(answer)) return false;
        if (/^c(ancel)?$/i.test(answer)) throw new Interrupted("nothing was done");
        this.out("Answer y, n, or c to cancel.\n");
      }
    } finally {
      editor.close();
      restorePaste();
    }
  };

  /** Reads and runs commands until quit, Ctrl-D, or the terminal is closed. */
  async interact(shell: Shell): Promise<void> {
    const stopListening = onSignals({
      SIGCONT: renewTerminalMode,
      SIGTERM: () => process.exit(EXIT_SIGTERM),
    });
    const restoreMode = () => setTerminalMode("given");
    process.on("exit", restoreMode);
    const endGuard = this.interruption.guard();
    onUncaught((error) => {
      // After Ctrl-C, nobody waits any more for what the command had begun. Nothing else may end the shell either, because the user
      // would lose uncommitted changes.
      if (!(error instanceof Interrupted)) this.err(`ERROR: ${explainError(error).text}\n`);
    });
    setTerminalMode("running");
    const history = new HistoryFile(process.env);
    const editor = new LineEditor(this.keyboard, suspend, {
      history: history.lines,
      complete: (line) => this.complete(shell, line, () => editor.redraw()),
    });
    const joiner = new LineJoiner();
    while (!shell.hasQuit) {
      const typed = await this.read(editor, joiner.open ? "> " : shell.prompt());
      if (typed.kind === "gone") return;
      if (typed.kind !== "line") joiner.reset();
      if (typed.kind === "left") await this.run(() => shell.run(["quit"]));
      if (typed.kind !== "line") continue;
      if (typed.text.trim() !== "") history.add(typed.text);
      const joined = joiner.take(cleanPastedLine(typed.text, joiner.open));
      if (typeof joined === "object") await this.run(() => shell.runLine(joined.text));
    }
    this.out("bye\n");
    editor.close();
    restoreMode();
    endGuard();
    stopListening();
  }

  private async read(editor: LineEditor, prompt: string): Promise<Typed> {
    const before = setTerminalMode("typing");
    try {
      return await editor.read(prompt);
    } finally {
      // In the next mode, Ctrl-C sends a signal, which can arrive before the command has begun.
      this.interruption.announce();
      setTerminalMode(before);
    }
  }

  private async run(command: () => Promise<unknown>): Promise<void> {
    if (await this.interruption.during(command)) await this.keyboard.discard();
  }

  /** Completes a line. If there is help for the parameter, prints it above the line. */
  private async complete(
    shell: Shell,
    line: string,
    redraw: () => void,
  ): Promise<readonly [readonly string[], string]> {
    setTerminalMode("running");
    let found: readonly [readonly string[], string] = [[], ""];
    try {
      await this.interruption.during(async () => {
        const { word, candidates, help } = await complete(shell, line);
        if (help !== undefined) {
          this.out(`\n${help}\n`);
          redraw();
        }
        found = [candidates, word];
      });
    } catch {
      // If completion fails, for example without a cluster, there are no candidates.
    }
    setTerminalMode("typing");
    return found;
  }
}
