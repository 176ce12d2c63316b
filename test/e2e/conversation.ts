/** Types into a program on a terminal and reads its answers, as a person would. */
import { until } from "./wait.ts";

const ANSWER_MS = 30_000;
/** Text counts as a prompt if nothing follows it for this long. */
const QUIET_MS = 40;

/** Returns the text without colours, cursor movements and other control sequences. */
export function plain(text: string): string {
  return text
    .replaceAll(/\x1b\[[0-9;?]*[a-zA-Z]/g, "")
    .replaceAll(/\x1b\][^\x07]*\x07/g, "")
    .replaceAll("\r", "");
}

export class Conversation {
  private buffer = "";
  /** The text of the last prompt. */
  prompt = "";
  private lastMs = performance.now();
  private readonly child: Bun.Subprocess;

  constructor(argv: readonly string[], env: Record<string, string>) {
    const decoder = new TextDecoder();
    this.child = Bun.spawn([...argv], {
      env,
      terminal: {
        cols: 200,
        rows: 50,
        data: (_terminal, data) => {
          this.buffer += decoder.decode(data, { stream: true });
          this.lastMs = performance.now();
        },
      },
    });
  }

  /** Waits for output that ends with `prompt`; returns what came before it since the last call. */
  async expect(prompt: RegExp): Promise<string> {
    const look = () => {
      const text = plain(this.buffer);
      const found = prompt.exec(text);
      const quiet = performance.now() - this.lastMs > QUIET_MS;
      if (quiet && found !== null && found.index + found[0].length === text.length) {
        this.buffer = "";
        this.prompt = found[0];
        return text.slice(0, found.index);
      }
      if (this.child.exitCode === null || !quiet) return undefined;
      throw new Error(`the program has ended before ${prompt}; the terminal shows:\n${text}`);
    };
    return await until(`the terminal shows ${prompt}`, ANSWER_MS, look, () => this.screen(), 5);
  }

  /** Types a line and waits for the next prompt; returns what was printed in between, without the echo. */
  async type(line: string, prompt: RegExp): Promise<string> {
    this.press(`${line}\r`);
    const text = await this.expect(prompt);
    const echo = text.indexOf("\n");
    return echo < 0 ? "" : text.slice(echo + 1);
  }

  /** Sends keys as they are: "\t", "\x03". */
  press(keys: string): void {
    this.child.terminal?.write(keys);
  }

  /** Sends bytes as they are, even part of a character. */
  pressBytes(bytes: readonly number[]): void {
    this.child.terminal?.write(new Uint8Array(bytes));
  }

  /** Changes the size of the terminal, as if its window were resized. */
  resize(columns: number, rows: number): void {
    this.child.terminal?.resize(columns, rows);
  }

  /** Returns everything that was printed since the last answer. */
  screen(): string {
    return plain(this.buffer);
  }

  /** Waits until the program ends, and returns its exit code. */
  async ended(): Promise<number> {
    const exit = await Promise.race([this.child.exited, Bun.sleep(ANSWER_MS)]);
    if (typeof exit !== "number") {
      this.child.kill("SIGKILL");
      throw new Error(`the program does not end; the terminal shows:\n${this.screen()}`);
    }
    this.child.terminal?.close();
    return exit;
  }
}
