/** The log of all nodes in one sequence, the newest line at the end. */

import { signal, useSignal, useSignalEffect } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { clockText, dayText } from "../../history/clock.ts";
import { type LogSeverity, mergedLines } from "../../log/lines.ts";
import type { LogAnswer, LogLine } from "../../log/schema.ts";
import { numberWord, subject } from "../../now/words.ts";
import { Refusal, read } from "../api.ts";
import { snapshot } from "../live.ts";
import { Command } from "../parts/command.tsx";
import { Mark, type MarkSpec } from "../parts/marks.tsx";
import { NameFilters } from "../parts/name-filter.tsx";
import "./log.css";

const POLL_MS = 3000;
/** While somebody types, the server is not asked for every letter. */
const PATIENCE_MS = 250;
const MOST_LINES = 2000;
/** How far from its end the list still counts as being at its end. */
const END_PX = 40;

const filter = signal({ node: "", resource: "", severity: "notice", text: "" });
const answer = signal<LogAnswer | undefined>(undefined);
const lines = signal<readonly LogLine[]>([]);
const trouble = signal("");

async function load(isNew: boolean): Promise<void> {
  const asked = filter.peek();
  const after = isNew ? "" : String(answer.peek()?.last ?? "");
  const given = Object.entries({ ...asked, after }).filter(([, value]) => value !== "");
  try {
    const found = await read<LogAnswer>(`/api/log?${new URLSearchParams(given)}`);
    if (filter.peek() !== asked) return;
    answer.value = found;
    lines.value = isNew ? found.lines : mergedLines(lines.peek(), found.lines, MOST_LINES);
    trouble.value = "";
  } catch (error) {
    trouble.value = error instanceof Refusal ? error.message : "The server cannot be reached.";
  }
}

const severityMarks: Readonly<Record<LogSeverity, MarkSpec | undefined>> = {
  error: { name: "failed", tone: "bad", word: "error" },
  warning: { name: "note", tone: "bad", word: "warning" },
  notice: undefined,
  info: undefined,
  debug: undefined,
};

function headline({ missing, nodes }: LogAnswer): string {
  const gone = missing.map(({ node }) => node);
  const known = nodes.length - gone.length;
  if (known <= 0) return "No log can be read.";
  if (gone.length === 0)
    return nodes.length === 1 ? "The log." : `The log of all ${numberWord(nodes.length)} nodes.`;
  const logs = `The log of ${numberWord(known)} ${known === 1 ? "node" : "nodes"}`;
  return `${logs}; ${subject(gone, "nodes")} unreachable.`;
}

/** Nodes have the same sequence on every screen. */
function inSequence({ nodes }: LogAnswer): readonly string[] {
  const shown = snapshot.value?.nodes.map(({ id }) => id) ?? [];
  return [...shown, ...nodes.filter((node) => !shown.includes(node))];
}

function Filters({ nodes }: { readonly nodes: readonly string[] }) {
  const { node, resource, severity, text } = filter.value;
  const choose = (change: Partial<typeof filter.value>) => {
    filter.value = { ...filter.value, ...change };
  };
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
        <option value="">Everything</option>
      </select>
      <NameFilters
        names={{ resource: resources, node: nodes }}
        chosen={{ resource, node }}
        onChoose={choose}
      />
    </div>
  );
}

interface RowProps {
  readonly line: LogLine;
  readonly before: LogLine | undefined;
  readonly nodes: readonly string[];
  readonly offset: number;
}

/** Each node has its own column, as on every screen, so a glance tells who speaks. */
function Row({ line, before, nodes, offset }: RowProps) {
  const { at, node, severity, source, text } = line;
  const mark = severityMarks[severity];
  const isNewDay = before !== undefined && dayText(before.at, offset) !== dayText(at, offset);
  return (
    <>
      {isNewDay && (
        <tr class="day">
          <td colSpan={4}>{dayText(at, offset)}</td>
        </tr>
      )}
      <tr class={severity}>
        <td class="at">{clockText(at, offset, true)}</td>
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

function Lines({ nodes, offset }: Pick<LogAnswer, "nodes" | "offset">) {
  const area = useRef<HTMLDivElement>(null);
  const isAtEnd = useSignal(true);
  const shown = lines.value;
  const toEnd = () => area.current?.scrollTo({ top: area.current.scrollHeight });
  useLayoutEffect(() => {
    if (isAtEnd.peek()) toEnd();
  }, [shown]);
  const onScroll = () => {
    const { scrollTop = 0, scrollHeight = 0, clientHeight = 0 } = area.current ?? {};
    isAtEnd.value = scrollHeight - scrollTop - clientHeight < END_PX;
  };
  return (
    <div class="log-frame">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the list is scrolled with the keyboard */}
      <section ref={area} class="log" aria-label="Log lines" tabIndex={0} onScroll={onScroll}>
        <table>
          <thead class="unseen">
            <tr>
              <th scope="col">Time</th>
              <th scope="col">Node</th>
              <th scope="col">Source</th>
              <th scope="col">Text</th>
            </tr>
          </thead>
          <tbody>
            {shown.map((line, i) => (
              <Row key={line.id} line={line} before={shown[i - 1]} nodes={nodes} offset={offset} />
            ))}
          </tbody>
        </table>
        {shown.length === 0 && <p class="quiet">No line matches.</p>}
      </section>
      {!isAtEnd.value && (
        <button type="button" class="go to-end" onClick={toEnd}>
          Newest lines ↓
        </button>
      )}
    </div>
  );
}

export function Log() {
  useSignalEffect(() => {
    void filter.value;
    const timer = setTimeout(load, PATIENCE_MS, true);
    return () => clearTimeout(timer);
  });
  useEffect(() => {
    // A failure links to the lines of its resource, which are few enough to show them all.
    const given = new URLSearchParams(location.search);
    const [resource, node] = [given.get("resource") ?? "", given.get("node") ?? ""];
    if (given.size > 0) filter.value = { resource, node, severity: "info", text: "" };
    const timer = setInterval(() => {
      if (document.visibilityState === "visible") void load(answer.peek() === undefined);
    }, POLL_MS);
    return () => clearInterval(timer);
  }, []);
  const known = answer.value;
  if (known === undefined) {
    return (
      <section class="say">
        <h1>{trouble.value === "" ? "Reading the log …" : "The log cannot be shown."}</h1>
        <p>{trouble.value}</p>
      </section>
    );
  }
  const nodes = inSequence(known);
  return (
    <>
      <section class="say">
        <h1>{headline(known)}</h1>
        {trouble.value !== "" && <p>{trouble.value}</p>}
      </section>
      <Filters nodes={nodes} />
      <Lines nodes={nodes} offset={known.offset} />
      {known.missing.length > 0 && (
        <section class="log-missing">
          <h2>Not in this list</h2>
          <ul>
            {known.missing.map(({ node, reason, command }) => (
              <li key={node}>
                <p>
                  <b>{node}</b>: {reason}
                </p>
                <Command text={command} />
              </li>
            ))}
          </ul>
        </section>
      )}
    </>
  );
}
