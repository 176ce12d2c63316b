/** Searches the logs of one host for a moment, and says how far it has come. The next search goes on from there. */
import * as v from "valibot";
import { messageOf } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { inputs } from "../../../base/input-kinds.ts";
import { parseJson } from "../../../base/json.ts";
import { lazy } from "../../../base/lazy.ts";
import { maskValues } from "../../../base/secrets.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { DEFAULT_CONF_PATH } from "../../../corosync/conf/path.ts";
import { type DaemonLog, daemonLogs } from "../../../host/host-log.ts";
import { epochMs, monotonicMs } from "../../../runtime/clock.ts";
import { compileEarly } from "../../../runtime/engine/jit-policy.ts";
import { filesOfLog } from "../../../runtime/log-blocks.ts";
import { hasSystemd } from "../../../runtime/systemd.ts";
import { KnownSecrets } from "../../../tools/history/known-secrets.ts";
import {
  type FoundLine,
  type FoundOnHost,
  type FoundPart,
  type HostLogSearch,
  type LogPlace,
  logSearch,
} from "../../../wire/log-search.ts";
import { masker } from "../../report/command/mask.ts";
import { type Hint, hintOf, selector } from "../log/filter.ts";
import { PAGE_LINES } from "../log/pages.ts";
import { END, FileSegment, journalSegment, type Segment } from "./log-segments.ts";

/** How long each log is searched at once. */
const SEARCH_MS = 600;
/** The answer goes through the ring. */
const MOST_CHARACTERS = 128 * 1024;
const LINE_CHARACTERS = 16 * 1024;
const PRIVATE_JOURNAL = "only administrators get the manager's lines in the journal";

/** The segments of each log, the newest first. */
export type Logs = ReadonlyMap<string, readonly Segment[]>;

export interface SearchTools {
  /** Resolves with the masking. It is only asked for if there is a line to mask. */
  readonly masking: () => Promise<(text: string) => string>;
  /** A clock in milliseconds. */
  readonly elapsed: () => number;
}

/** A report leaves most attributes of XML alone, so that its files can be loaded. In a log, XML is whatever an agent has printed. */
export function logMasker(secrets: readonly string[]): (text: string) => string {
  const mask = masker([], secrets);
  return (text) => maskValues(mask(text), secrets);
}

class LogReader {
  private readonly segments: readonly Segment[];
  private readonly gaps: Set<string>;

  constructor(segments: readonly Segment[], gaps: Set<string>) {
    this.segments = segments;
    this.gaps = gaps;
  }

  private note({ name }: Segment, error: unknown): undefined {
    this.gaps.add(`${name} cannot be read: ${messageOf(error)}`);
  }

  private headOf(segment: Segment): ReturnType<Segment["head"]> {
    return segment.head().catch((error: unknown) => this.note(segment, error));
  }

  /** Returns the index of the segment with a place, or else with a time, and the place in it. */
  async locate(known: LogPlace | undefined, time: number | undefined): Promise<[number, LogPlace]> {
    for (const [index, segment] of known === undefined ? [] : this.segments.entries()) {
      if (known && (await this.headOf(segment))?.id === known.segment) return [index, known];
    }
    const wanted = known?.at ?? time;
    const at = wanted ?? epochMs();
    for (const [index, segment] of this.segments.entries()) {
      const head = await this.headOf(segment);
      if (head === undefined || (wanted !== undefined && head.at >= wanted)) continue;
      const offset = await segment
        .seek(wanted)
        .catch((error: unknown) => this.note(segment, error));
      if (offset !== undefined) return [index, { segment: head.id, offset, at }];
    }
    // All lines are later.
    return [this.segments.length, { segment: "", offset: 0, at: Math.min(at, epochMs() - 1000) }];
  }

  /** Yields the steps from a place on, through one segment after the other. */
  async *steps(first: number, { offset }: LogPlace, isBackward: boolean, hint: Hint) {
    const last = isBackward ? this.segments.length : -1;
    for (let index = first; index !== last; index += isBackward ? 1 : -1) {
      const segment = this.segments[index];
      const head = segment && (await this.headOf(segment));
      if (segment === undefined || head === undefined) continue;
      const from = index === first ? offset : isBackward ? END : 0;
      try {
        for await (const step of segment.read(from, isBackward, hint)) {
          yield { line: step.line, place: { segment: head.id, offset: step.offset, at: step.at } };
        }
      } catch (error) {
        this.note(segment, error);
      }
    }
  }
}

async function searchOne(
  log: string,
  reader: LogReader,
  { filter, isBackward, start }: HostLogSearch,
  { masking, elapsed }: SearchTools,
): Promise<FoundPart> {
  const [first, began] = await reader.locate(start.places[log] ?? undefined, start.at);
  const { mayMatch, isMatch } = selector(filter);
  const lines: FoundLine[] = [];
  let [ended, characters] = [began, 0];
  let deadline: number | undefined;
  for await (const { line, place } of reader.steps(first, began, isBackward, hintOf(filter))) {
    ended = place;
    // The way to the first step can be long in a compressed file, and each search has to get further.
    const isLate = deadline !== undefined && elapsed() > deadline;
    deadline ??= elapsed() + SEARCH_MS;
    if (isLate || lines.length >= PAGE_LINES || characters > MOST_CHARACTERS)
      return { log, lines, began, ended, isComplete: false };
    if (line === undefined || !mayMatch(line)) continue;
    // What is compared is the masked line, or a search would tell a password letter by letter.
    const mask = await masking();
    const masked = { ...line, source: mask(line.source), text: mask(line.text) };
    if (!isMatch(masked)) continue;
    const isLong = masked.text.length > LINE_CHARACTERS;
    const text = isLong ? `${masked.text.slice(0, LINE_CHARACTERS)} …` : masked.text;
    lines.push({ ...masked, text, place });
    characters += text.length;
  }
  return { log, lines, began, ended, isComplete: true };
}

export async function searchLogs(
  logs: Logs,
  search: HostLogSearch,
  tools: SearchTools,
): Promise<Omit<FoundOnHost, "now">> {
  const gaps = new Set<string>();
  const parts: FoundPart[] = [];
  for (const [log, segments] of logs) {
    if (search.start.places[log] === null) continue;
    if (segments.length === 0) gaps.add(`${log} writes no log file, and there is no journal`);
    parts.push(await searchOne(log, new LogReader(segments, gaps), search, tools));
  }
  return { parts, gaps: [...gaps] };
}

function segmentsOf({ path, units }: DaemonLog, isAdministrator: boolean): readonly Segment[] {
  const files = (path === undefined ? [] : filesOfLog(path)).map((file) => new FileSegment(file));
  if (!hasSystemd()) return files;
  const journal = journalSegment(units, async () => {
    if (!isAdministrator && units.includes("pacemaker")) throw new Error(PRIVATE_JOURNAL);
    for (const file of files.toReversed()) {
      const head = await file.head().catch(() => undefined);
      if (head !== undefined) return head.at;
    }
    return END;
  });
  return [...files, journal];
}

/** The process that searches (lib/host/log-search.ts): question and answer are JSON on stdin and stdout. */
export async function runLogSearch(session: Session): Promise<ToolResult> {
  compileEarly("ring");
  const search = v.parse(logSearch, parseJson(await session.readStdin(inputs.other)));
  const logs = daemonLogs(session.env["COROSYNC_MAIN_CONFIG_FILE"] ?? DEFAULT_CONF_PATH).map(
    (log) => [log.units.join(" and "), segmentsOf(log, search.isAdministrator)] as const,
  );
  const masking = lazy(async () => logMasker(await new KnownSecrets(session).values()));
  // If only a hit had the secrets read, the time of an answer would tell whether a guess is a part of one.
  if (search.filter.text || search.filter.resource) await masking();
  const found = await searchLogs(new Map(logs), search, { masking, elapsed: monotonicMs });
  const answer: FoundOnHost = { ...found, now: epochMs() };
  return { exit: Exit.ok, out: JSON.stringify(answer) };
}
