/** The lines that the screen of the log shows, and the requests for more. They are made one after the other, so no line comes twice. */
import { batch, signal } from "@preact/signals";
import type { LogAnswer, LogLimit, LogLine } from "../../log/schema.ts";
import { read, reasonOf } from "../api.ts";

const POLL_MS = 3000;
const MOST_LINES = 2000;
/** A search goes on by itself until it has found so many lines. */
const ENOUGH_LINES = 100;

/** What the address says. "" selects all, and `at` is then the present. */
export type LogQuestion = Readonly<
  Record<"node" | "resource" | "severity" | "text" | "at", string>
>;
export type LogSide = "before" | "after";

/** The first answer waits for no slow host. If it lacks one, its lines stay only until a whole answer replaces them. */
export const isProvisional = ({ missing }: LogAnswer): boolean =>
  missing.some(({ isAwaited }) => isAwaited);

export class LogView {
  readonly question: LogQuestion;
  readonly answer = signal<LogAnswer | undefined>(undefined);
  readonly lines = signal<readonly LogLine[]>([]);
  /** An answer tells only of the files that it has come to. */
  readonly limited = signal<readonly LogLimit[]>([]);
  readonly trouble = signal("");
  /** The direction in which more lines are searched for. */
  readonly searching = signal<LogSide | undefined>(undefined);
  /** The side on which lines were dropped for lack of room. */
  readonly cut = signal<LogSide | undefined>(undefined);
  private turn: Promise<void> = Promise.resolve();
  private isClosed = false;
  private timer: number | undefined;

  constructor(question: LogQuestion) {
    this.question = question;
  }

  /** Reads the first lines, and new ones from then on. */
  async open(): Promise<void> {
    const known = this.answer.peek();
    if (known === undefined) {
      if (this.question.at !== "") await this.more("after");
      await this.more("before");
    } else if (document.visibilityState === "visible" && this.isFollowing) {
      await this.inTurn(async () => {
        // After a long pause, one answer does not reach the present.
        while ((await this.ask("after")) !== undefined && this.answer.peek()?.hasLater === true);
      });
    }
    if (!this.isClosed) this.timer = setTimeout(() => this.open(), POLL_MS);
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
  }

  /** Whether the list ends with the present. */
  get isFollowing(): boolean {
    return this.cut.value !== "after" && this.answer.value?.hasLater === false;
  }

  /** Adds earlier or later lines. */
  more(way: LogSide): Promise<void> {
    return this.inTurn(async () => {
      this.searching.value = way;
      for (let found = 0; found < ENOUGH_LINES;) {
        const answer = await this.ask(way);
        if (answer?.reached === undefined) break;
        found += answer.lines.length;
      }
      this.searching.value = undefined;
    });
  }

  private inTurn(work: () => Promise<void>): Promise<void> {
    this.turn = this.turn.then(work);
    return this.turn;
  }

  private async ask(way: LogSide): Promise<LogAnswer | undefined> {
    if (this.isClosed) return undefined;
    const known = this.answer.peek();
    const last = known === undefined || isProvisional(known) ? undefined : known.last;
    const start = known === undefined ? { hurry: "1" } : {};
    const place = last === undefined ? start : { at: "", [way]: String(last) };
    const given = Object.entries({ ...this.question, ...place }).filter(
      ([, value]) => value !== "",
    );
    try {
      const answer = await read<LogAnswer>(`/api/log?${new URLSearchParams(given)}`);
      // The server has forgotten the place, as after a restart, and has sent the newest lines instead.
      if (last !== undefined && !answer.isContinued && this.question.at !== "") {
        this.answer.value = undefined;
        return await this.ask("after");
      }
      batch(() => this.take(answer, way));
      return isProvisional(answer) ? await this.ask(way) : answer;
    } catch (error) {
      this.trouble.value = reasonOf(error);
      return undefined;
    }
  }

  private take(answer: LogAnswer, way: LogSide): void {
    if (!answer.isContinued)
      [this.lines.value, this.limited.value, this.cut.value] = [[], [], undefined];
    this.answer.value = answer;
    this.trouble.value = "";
    const limits = [...this.limited.peek(), ...answer.limited];
    this.limited.value = [
      ...new Map(limits.map((one) => [`${one.node} ${one.reason}`, one])).values(),
    ];
    if (answer.lines.length === 0) return;
    const isEarlier = way === "before";
    const both = isEarlier ? [answer.lines, this.lines.peek()] : [this.lines.peek(), answer.lines];
    // The lines of a host that answers late belong between the others.
    const all = both.flat().sort((a, b) => a.at - b.at);
    if (all.length > MOST_LINES) this.cut.value = isEarlier ? "after" : "before";
    this.lines.value = isEarlier ? all.slice(0, MOST_LINES) : all.slice(-MOST_LINES);
  }
}
