/**
 * Reads keys from the terminal, one at a time and only on demand. Everything else stays in the terminal's buffer, so that
 * pasted lines wait for their prompts, and an editor or the next shell gets the keys that were typed for it.
 */
import { areKeysWaiting } from "../ffi/terminal-mode.ts";

export const TAB = "\t";
const ESCAPE = "\u001b";
const PASTE_START = `${ESCAPE}[200~`;
const PASTE_END = `${ESCAPE}[201~`;
/** A TAB in pasted text does not complete anything; it becomes four spaces. */
const PASTED_TAB = "    ";
/** A paste arrives in pieces. After a pause of this length, it is complete. */
const PASTE_PAUSE_MS = 30;
const ANSWER = /^(y|yes|n|no)\r/i;

export class Keyboard {
  private readonly read: () => Promise<number | undefined>;
  private readonly decoder = new TextDecoder();
  /** Keys that were read ahead of time and not used yet. */
  private ahead: string[] = [];
  private isPasting = false;

  /** `read` returns the next byte, or undefined when the terminal is closed. */
  constructor(read: () => Promise<number | undefined>) {
    this.read = read;
  }

  /** Returns a character or an escape sequence; undefined when the terminal is closed. The Return key is always `\r`. */
  async next(): Promise<string | undefined> {
    return this.ahead.shift() ?? (await this.fresh());
  }

  /**
   * Returns whether a TAB on an empty line was the indentation of a pasted line. In that case text follows immediately, while a
   * user who wants a completion waits.
   */
  async isIndent(): Promise<boolean> {
    const seen: string[] = [];
    while (this.ahead.length > 0 || areKeysWaiting()) {
      const key = await this.next();
      if (key === undefined) break;
      seen.push(key);
      if (key !== TAB) break;
    }
    this.ahead = [...seen, ...this.ahead];
    return /^[^\u0000-\u001f\u007f]/.test(seen.at(-1) ?? "");
  }

  /**
   * Before a question, sets pasted text for later prompts aside, unless it starts with an answer. Returns a function that
   * restores it.
   */
  async setAside(): Promise<() => void> {
    while (this.isPasting || areKeysWaiting(PASTE_PAUSE_MS)) {
      const key = await this.fresh();
      if (key === undefined) break;
      this.ahead.push(key);
    }
    if (ANSWER.test(this.ahead.join(""))) return () => {};
    const aside = this.ahead;
    this.ahead = [];
    return () => {
      this.ahead = [...aside, ...this.ahead];
    };
  }

  /** Discards all waiting keys, so that the rest of a paste does not run after a command has been stopped. */
  async discard(): Promise<void> {
    this.ahead = [];
    while (areKeysWaiting(PASTE_PAUSE_MS) && (await this.fresh()) !== undefined);
    // The terminal may have discarded the marker for the end of the paste.
    this.isPasting = false;
  }

  /** Reads the next key from the terminal. */
  private async fresh(): Promise<string | undefined> {
    for (;;) {
      const key = await this.sequence();
      if (key === PASTE_START) this.isPasting = true;
      else if (key === PASTE_END) this.isPasting = false;
      else if (key === TAB && this.isPasting) return PASTED_TAB;
      else return key === "\n" ? "\r" : key;
    }
  }

  private async sequence(): Promise<string | undefined> {
    let key = await this.character();
    // An escape sequence arrives all at once: `ESC [ digits letter`, `ESC O letter`, `ESC letter`.
    while (key !== undefined && /^\u001b(\[[\d;]*|O)?$/.test(key) && areKeysWaiting()) {
      key += (await this.character()) ?? "";
    }
    return key;
  }

  /** Reads one character, which can consist of several bytes. */
  private async character(): Promise<string | undefined> {
    for (;;) {
      const byte = await this.read();
      if (byte === undefined) return undefined;
      const text = this.decoder.decode(new Uint8Array([byte]), { stream: true });
      if (text !== "") return text;
    }
  }
}
