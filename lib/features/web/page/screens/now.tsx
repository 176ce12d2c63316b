/** What runs where, what needs a person, and what happened in the last hour. */
import type { ResourceRow, Snapshot } from "../../now/snapshot-schema.ts";
import "./now.css";
import { computed, signal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import {
  isFound,
  isLargeBoard,
  isUnwell,
  selectedRows,
  withWholeServices,
} from "../../board-lines.ts";
import { isUnusual } from "../../tracks.ts";
import { now, snapshot, timed } from "../live.ts";
import { ClusterTable, folded, Legend } from "../parts/board.tsx";
import { Headline } from "../parts/headline.tsx";
import { TextFilter } from "../parts/text-filter.tsx";
import { Facts } from "./now/facts.tsx";
import { Failover } from "./now/failover.tsx";
import { Hour } from "./now/hour.tsx";
import { Needs, Notices } from "./now/needs.tsx";

function Say({ state }: { readonly state: Snapshot }) {
  const { headline, detail } = state.cluster;
  return (
    <section class="say">
      <Headline text={timed(headline)} />
      {detail !== "" && <p>{timed(detail)}</p>}
    </section>
  );
}

/** What somebody has chosen stays while they look at other screens. */
const filter = signal("");
const isOnlyUnusual = signal(false);
/** With time, a change stops being news, but a large board must not be drawn again each second. */
const minute = computed(() => Math.floor(now.value / 60_000) * 60_000);

const isWorthALook = (row: ResourceRow): boolean => isUnwell(row) || isUnusual(row, minute.value);

function Sieve({ rows }: { readonly rows: readonly ResourceRow[] }) {
  const lines = rows.filter(({ cells }) => cells.length > 0);
  const unusual = rows.filter(isWorthALook);
  const groups = new Set(
    rows.flatMap(({ parent, service }) => (service === undefined ? (parent ?? []) : [])),
  );
  const isFolded = [...groups].every((id) => folded.value.has(id));
  const choices = [
    { isOnly: false, text: `All ${lines.length}` },
    { isOnly: true, text: `${unusual.length} changed or failing` },
  ];
  const show = (isOnly: boolean) => {
    isOnlyUnusual.value = isOnly;
  };
  const fold = () => {
    folded.value = isFolded ? new Set() : groups;
  };
  return (
    <div class="sieve">
      <TextFilter text={filter} hint="Resource, agent or node" />
      <div class="choice">
        {choices.map(({ isOnly, text }) => (
          <button
            key={isOnly}
            type="button"
            aria-pressed={isOnly === isOnlyUnusual.value}
            onClick={() => show(isOnly)}
          >
            {text}
          </button>
        ))}
        {groups.size > 0 && (
          <button type="button" onClick={fold}>
            {isFolded ? "Expand groups" : "Collapse groups"}
          </button>
        )}
      </div>
    </div>
  );
}

function LargeCluster({ state }: { readonly state: Snapshot }) {
  const { nodes, resources } = state;
  const isWanted = (row: ResourceRow) =>
    isFound(row, nodes, filter.value) && (!isOnlyUnusual.value || isWorthALook(row));
  const isSifted = filter.value.trim() !== "" || isOnlyUnusual.value;
  const selected = isSifted ? selectedRows(resources, isWanted) : undefined;
  // News about forecasts or findings must not draw hundreds of lines again.
  const board = useMemo(
    () => <ClusterTable nodes={nodes} resources={resources} selected={selected} isLong />,
    [nodes, resources, selected],
  );
  return (
    <>
      <Needs state={state} isAcross />
      <Facts cluster={state.cluster} nodes={state.nodes} />
      <section aria-label="Board">
        <Sieve rows={resources} />
        {board}
        {selected?.length === 0 && <p class="note">No resource matches.</p>}
      </section>
      <Legend />
      <Failover state={state} />
      <Notices notices={state.notices} />
    </>
  );
}

function SmallCluster({ state }: { readonly state: Snapshot }) {
  return (
    <>
      <Facts cluster={state.cluster} nodes={state.nodes} />
      <div class="desk">
        <section aria-label="Board">
          <ClusterTable nodes={state.nodes} resources={state.resources} isLong={false} />
          {state.resources.length > 0 ? (
            <Legend />
          ) : (
            <a class="go" href="/change">
              Add a resource
            </a>
          )}
          <Failover state={state} />
        </section>
        <Needs state={state} />
      </div>
    </>
  );
}

/** These keep their identity while they stay the same. */
const parts = computed(() => snapshot.value?.resources);
const boardRows = computed(() => withWholeServices(parts.value ?? []));
const shown = computed(() => snapshot.value && { ...snapshot.value, resources: boardRows.value });

export function Now() {
  const state = shown.value;
  if (state === undefined) {
    return (
      <section class="say">
        <h1>Asking the cluster …</h1>
      </section>
    );
  }
  return (
    <>
      <Say state={state} />
      {isLargeBoard(state) ? <LargeCluster state={state} /> : <SmallCluster state={state} />}
      <Hour moments={state.moments} />
    </>
  );
}
