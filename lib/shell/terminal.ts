/** The interactive shell: prompts, questions, and commands that Ctrl-C can stop (lib/crm/SHELL.md "The interactive shell"). */

import { Interrupted } from "../base/error.ts";
import { visibleLines } from "../base/visible-text.ts";
import { LineJoiner } from "../crm/language/lexer.ts";
import { cleanPastedLine } from "../crm/language/pasted.ts";
import { explainError } from "../runtime/disk-error.ts";
import { renewTerminalMode, setTerminalMode } from "../runtime/ffi/terminal-mode.ts";
import { onSignals, onUncaught } from "../runtime/signals.ts";
import { LineEditor } from "../runtime/typing/line-editor.ts";
import { suspend, TypedInput } from "../runtime/typing/typed-input.ts";
import { HistoryFile } from "./history-file.ts";
import { complete } from "./levels/complete.ts";
import type { Shell, Terminal } from "./levels/shell.ts";
import { showPaged } from "./pager.ts";

const EXIT_SIGTERM = 143;

/** A terminal with a user, who can type commands and answer questions. */
export class InteractiveTerminal extends TypedInput implements Terminal {
  readonly prompts = true;
  readonly page = showPaged;

  get columns(): number {
    return process.stdout.columns ?? 80;
  }

  err(text: string): void {
    process.stderr.write(text);
  }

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
      if (!(error instanceof Interrupted))
        this.err(`ERROR: ${visibleLines(explainError(error).text)}\n`);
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
