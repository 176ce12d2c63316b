/** Ctrl-R: incremental backward search through the history, drawn over readline's line until a key ends it. */
import type { Interface, Key } from "node:readline";

interface Screen {
  write(text: string): unknown;
}

export class HistorySearch {
  private readonly readline: Interface;
  private readonly screen: Screen;
  private readonly history: () => readonly string[];
  private active = false;
  private term = "";
  private index = 0;

  constructor(readline: Interface, screen: Screen, history: () => readonly string[]) {
    this.readline = readline;
    this.screen = screen;
    this.history = history;
  }

  /** Intercepts keys while a search is active, by replacing the method in which readline receives them. */
  attach(): void {
    const original = this.readline as unknown as {
      _ttyWrite: (text: string | undefined, key: Key | undefined) => void;
    };
    const write = original._ttyWrite.bind(this.readline);
    original._ttyWrite = (text, key) => {
      // Text that the program itself writes has no key.
      if (key === undefined || !this.handleKey(text, key)) write(text, key);
    };
  }

  /** Returns whether the search has used the key. */
  private handleKey(text: string | undefined, key: Key): boolean {
    if (key.ctrl === true && key.name === "r") {
      if (this.active) this.index++;
      else this.start();
      this.draw();
      return true;
    }
    if (!this.active) return false;
    if (key.name === "backspace") {
      this.term = this.term.slice(0, -1);
      this.index = 0;
    } else if (
      (key.ctrl === true && (key.name === "g" || key.name === "c")) ||
      key.name === "escape"
    ) {
      this.end("");
      return true;
    } else if (
      text !== undefined &&
      key.ctrl !== true &&
      key.meta !== true &&
      /^[^\u0000-\u001f]+$/.test(text)
    ) {
      this.term += text;
      this.index = 0;
    } else {
      // Any other key accepts the line that was found, and then has its usual effect.
      this.end(this.found() ?? "");
      return false;
    }
    this.draw();
    return true;
  }

  private start(): void {
    this.active = true;
    this.term = "";
    this.index = 0;
  }

  private found(): string | undefined {
    if (this.term === "") return undefined;
    const hits = this.history().filter((line) => line.includes(this.term));
    this.index = Math.min(this.index, Math.max(0, hits.length - 1));
    return hits[this.index];
  }

  private draw(): void {
    this.screen.write(`\r\u001b[K(reverse-i-search)\`${this.term}': ${this.found() ?? ""}`);
  }

  private end(line: string): void {
    this.active = false;
    this.screen.write("\r\u001b[K");
    this.readline.write(null, { ctrl: true, name: "u" });
    if (line !== "") this.readline.write(line);
    else this.readline.prompt(true);
  }
}
