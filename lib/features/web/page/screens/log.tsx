/** The log of all nodes in one sequence, the newest line at the end. */

import { useSignal } from "@preact/signals";
import { useEffect, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { listText } from "../../../../base/list-text.ts";
import type { LogAnswer, LogLine } from "../../log/schema.ts";
import { numberWord, subject } from "../../now/words.ts";
import { dayOf, fromField, inField, timeOf, zoneNameAt } from "../clock.ts";
import { snapshot } from "../live.ts";
import { Command } from "../parts/command.tsx";
import { Mark, type MarkSpec } from "../parts/marks.tsx";
import { NameFilters } from "../parts/name-filter.tsx";
import { go, query } from "../router.ts";
import { isProvisional, type LogQuestion, type LogSide, LogView } from "./log-data.ts";
import "./log.css";

/** While somebody types, the server is not asked for every letter. */
const PATIENCE_MS = 250;
/** How far from its end the list still counts as being at its end. */
const END_PX = 40;

const READING = "Reading the log …";

/** Only the address has the filter, so nothing stays of an earlier link. */
function questionIn(given: URLSearchParams): LogQuestion {
  const value = (name: string): string => given.get(name) ?? "";
  // A failure links to the lines of its resource, which are few enough to show them all.
  const severity = value("severity") || (given.has("resource") ? "info" : "notice");
  const at = /^\d{1,13}$/.test(value("at")) ? value("at") : "";
  return { node: value("node"), resource: value("resource"), text: value("text"), severity, at };
}

function choose(change: Partial<LogQuestion>): void {
  const wanted = Object.entries({ ...questionIn(query.peek()), ...change });
  go(`/log?${new URLSearchParams(wanted.filter(([, value]) => value !== ""))}`, "replaceState");
}

const severityMarks: Readonly<Record<LogLine["severity"], MarkSpec | undefined>> = {
  error: { name: "failed", tone: "bad", word: "error" },
  warning: { name: "note", tone: "bad", word: "warning" },
  notice: undefined,
  info: undefined,
  debug: undefined,
};

function headline(answer: LogAnswer, chosen: string): string {
  const { missing, nodes } = answer;
  const gone = missing.map(({ node }) => node);
  if (chosen !== "") return `The log of ${chosen}${gone.length > 0 ? " cannot be read" : ""}.`;
  const known = nodes.length - gone.length;
  if (known <= 0) return isProvisional(answer) ? READING : "No log can be read.";
  if (gone.length === 0)
    return nodes.length === 1 ? "The log." : `The log of all ${numberWord(nodes.length)} nodes.`;
  const logs = `The log of ${numberWord(known)} ${known === 1 ? "node" : "nodes"}`;
  return `${logs}; ${subject(gone, "nodes")} ${isProvisional(answer) ? "still being asked" : "unreachable"}.`;
}

/** Nodes have the same sequence on every screen. */
function inSequence(nodes: readonly string[]): readonly string[] {
  const shown = snapshot.value?.nodes.map(({ id }) => id) ?? [];
  return [...shown, ...nodes.filter((node) => !shown.includes(node))];
}

function Filters({
  nodes,
  question,
}: {
  readonly nodes: readonly string[];
  readonly question: LogQuestion;
}) {
  const { node, resource, severity, text, at } = question;
  const resources = snapshot.value?.resources.map(({ id }) => id) ?? [];
  return (
    <div class="log-filters">
      <input
        type="search"
        placeholder="Search"
        aria-label="Search"
        value={text}
        onInput={({ currentTarget }) => choose({ text: currentTarget.value })}
      />
      <select
        aria-label="Severity"
        value={severity}
        onChange={({ currentTarget }) => choose({ severity: currentTarget.value })}
      >
        <option value="error">Only errors</option>
        <option value="warning">Warnings and worse</option>
        <option value="notice">Notices and worse</option>
        <option value="info">Info and worse</option>
        <option value="debug">Everything</option>
      </select>
      <NameFilters
        names={{ resource: resources, node: nodes }}
        chosen={{ resource, node }}
        onChoose={choose}
      />
      <label>
        Go to
        <input
          type="datetime-local"
          step={1}
          value={at === "" ? "" : inField(Number(at))}
          onChange={({ currentTarget: { value } }) => {
            // A year that is still being typed is long ago.
            if (value === "" || fromField(value) > 0)
              choose({ at: value && String(fromField(value)) });
          }}
        />
      </label>
    </div>
  );
}

interface RowProps {
  readonly line: LogLine;
  readonly before: LogLine | undefined;
  readonly nodes: readonly string[];
  /** Whether it is the first line from the chosen time on. */
  readonly isChosen: boolean;
}

/** Each node has its own column, as on every screen, so a glance tells who speaks. */
function Row({ line, before, nodes, isChosen }: RowProps) {
  const { id, at, node, severity, source, text } = line;
  const mark = severityMarks[severity];
  const dayAt = (time: number): string => `${dayOf(time)}, ${zoneNameAt(time)}`;
  return (
    <>
      {(before === undefined || dayAt(before.at) !== dayAt(at)) && (
        <tr class="day">
          <td colSpan={4}>{dayAt(at)}</td>
        </tr>
      )}
      <tr class={severity} data-line={id} aria-current={isChosen ? "time" : undefined}>
        <td class="at">{timeOf(at, true)}</td>
        <td class="who" style={{ "--column": nodes.indexOf(node), "--columns": nodes.length }}>
          <i aria-hidden="true" />
          {node}
        </td>
        <td class="source">{source}</td>
        <td class="text">
          {mark !== undefined && <Mark {...mark} />}
          {mark !== undefined && <span class="unseen">{mark.word}: </span>}
          {text}
        </td>
      </tr>
    </>
  );
}

interface ViewProps {
  readonly view: LogView;
}

/** Returns what to say if nothing more was found. That holds only for the logs that were searched. */
function endText({ answer, limited, lines, question }: LogView): string {
  const gaps = [...(answer.value?.missing ?? []), ...limited.value].map(({ node }) => node);
  const isWhole = ["debug", "info"].includes(question.severity);
  const line = `${lines.value.length > 0 ? "earlier " : ""}line${isWhole ? "" : " of this severity"}`;
  if (gaps.length === 0) return `No ${line} matches.`;
  return `The log of ${listText([...new Set(gaps)])} could not be searched completely. The rest has no ${line} that matches.`;
}

/** One end of the list: the button for more, how far the search has come, or that there is no more. */
function Edge({ view, way }: ViewProps & { readonly way: LogSide }) {
  const answer = view.answer.value;
  const isEarlier = way === "before";
  if (view.searching.value === way) {
    const at = answer?.reached;
    const place = at === undefined ? "" : `, now at ${dayOf(at)}, ${timeOf(at)}`;
    return <p class="log-edge">Searching{place} …</p>;
  }
  if (answer === undefined) return null;
  const isCut = view.cut.value === way;
  if (!isCut && !(isEarlier ? answer.hasEarlier : answer.hasLater))
    return isEarlier ? <p class="log-edge">{endText(view)}</p> : null;
  // The list no longer has the lines at which the server would go on.
  const edge = view.lines.value.at(isEarlier ? 0 : -1);
  const more = () => (isCut ? choose({ at: String(edge?.at) }) : view.more(way));
  return (
    <p class="log-edge">
      <button type="button" class="link" onClick={more}>
        {isEarlier ? "Earlier lines" : "Later lines"}
      </button>
    </p>
  );
}

/** Keeps in view what the user looks at: the end, the chosen time, or the line that was at the top before others were added. */
function useScrolling({ question, lines, searching }: LogView) {
  const area = useRef<HTMLElement>(null);
  const isAtEnd = useSignal(question.at === "");
  const anchor = useRef<{ readonly row: HTMLElement; readonly below: number } | undefined>(
    undefined,
  );
  const onScroll = () => {
    const list = area.current;
    if (list === null) return;
    isAtEnd.value = list.scrollHeight - list.scrollTop - list.clientHeight < END_PX;
    const rows = [...list.querySelectorAll<HTMLElement>("[data-line]")];
    const row = rows.find(({ offsetTop }) => offsetTop >= list.scrollTop);
    anchor.current = row && { row, below: row.offsetTop - list.scrollTop };
  };
  useLayoutEffect(() => {
    const list = area.current;
    if (list === null) return;
    const chosen = list.querySelector<HTMLElement>("[aria-current]");
    const { row = chosen, below = list.clientHeight / 3 } = anchor.current ?? {};
    if (row?.isConnected === true && !(isAtEnd.peek() && question.at === ""))
      list.scrollTop = row.offsetTop - below;
    else list.scrollTop = list.scrollHeight;
  }, [lines.value, searching.value]);
  return { area, isAtEnd, onScroll };
}

function Lines({ view, nodes }: ViewProps & Pick<LogAnswer, "nodes">) {
  const { area, isAtEnd, onScroll } = useScrolling(view);
  const shown = view.lines.value;
  const { at } = view.question;
  const rows = useMemo(() => {
    const chosen = at === "" ? undefined : shown.find((line) => line.at >= Number(at));
    return shown.map((line, i) => (
      <Row
        key={line.id}
        line={line}
        before={shown[i - 1]}
        nodes={nodes}
        isChosen={line === chosen}
      />
    ));
  }, [shown, nodes.join(" ")]);
  const isPresent = at === "" && view.cut.value !== "after";
  const toEnd = () =>
    isPresent ? area.current?.scrollTo({ top: area.current.scrollHeight }) : choose({ at: "" });
  return (
    <div class="log-frame">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the list is scrolled with the keyboard */}
      <section ref={area} class="log" aria-label="Log lines" tabIndex={0} onScroll={onScroll}>
        <Edge view={view} way="before" />
        <table>
          <thead class="unseen">
            <tr>
              <th scope="col">Time</th>
              <th scope="col">Node</th>
              <th scope="col">Source</th>
              <th scope="col">Text</th>
            </tr>
          </thead>
          <tbody>{rows}</tbody>
        </table>
        <Edge view={view} way="after" />
      </section>
      {!(isPresent && isAtEnd.value) && (
        <button type="button" class="go to-end" onClick={toEnd}>
          Newest lines ↓
        </button>
      )}
    </div>
  );
}

function Gaps({ view }: ViewProps) {
  const missing = view.answer.value?.missing ?? [];
  if (missing.length + view.limited.value.length === 0) return null;
  return (
    <section class="log-missing">
      <h2>Not in this list</h2>
      <ul>
        {missing.map(({ node, reason, command }) => (
          <li key={node}>
            <p>
              <b>{node}</b>: {reason}
            </p>
            <Command text={command} />
          </li>
        ))}
        {view.limited.value.map(({ node, reason }) => (
          <li key={`${node} ${reason}`}>
            <b>{node}</b>: {reason}
          </li>
        ))}
      </ul>
    </section>
  );
}

export function Log() {
  const given = query.value;
  const view = useMemo(() => new LogView(questionIn(given)), [given]);
  useEffect(() => {
    const timer = setTimeout(() => view.open(), view.question.text === "" ? 0 : PATIENCE_MS);
    return () => {
      clearTimeout(timer);
      view.close();
    };
  }, [view]);
  const [known, trouble] = [view.answer.value, view.trouble.value];
  const nodes = inSequence(known?.nodes ?? []);
  const waiting = trouble === "" ? READING : "The log cannot be shown.";
  return (
    <>
      <section class="say">
        <h1>{known === undefined ? waiting : headline(known, view.question.node)}</h1>
        {trouble !== "" && <p role="alert">{trouble}</p>}
      </section>
      <Filters nodes={nodes} question={view.question} />
      <Lines key={view} view={view} nodes={nodes} />
      <Gaps view={view} />
    </>
  );
}
