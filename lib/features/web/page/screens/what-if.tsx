/** Lets people choose what breaks, and shows what the cluster would do. The cluster is only read. */

import { computed, signal, useSignalEffect } from "@preact/signals";
import type { Scenario } from "../../../../diagnosis/forecast/scenario.ts";
import { columnLayout } from "../../column-layout.ts";
import type { NodeRow } from "../../now/snapshot-schema.ts";
import { isNothing, NOTHING, queryOf, scenarioIn } from "../../what-if/scenario.ts";
import type { Prediction } from "../../what-if/schemas.ts";
import { reasonOf, send } from "../api.ts";
import { snapshot } from "../live.ts";
import { Headline } from "../parts/headline.tsx";
import { Mark, type MarkName } from "../parts/marks.tsx";
import { path } from "../router.ts";
import { useWidth } from "../width.ts";
import { Outcome } from "./what-if-outcome.tsx";
import "./what-if.css";

type Answer =
  | { readonly kind: "prediction"; readonly prediction: Prediction }
  | { readonly kind: "refused"; readonly reason: string };

const scenario = signal<Scenario>(NOTHING);
const answer = signal<Answer | undefined>(undefined);
const nodes = computed(() => snapshot.value?.nodes);
const resources = computed(() => snapshot.value?.resources);
const version = computed(() => snapshot.value?.cluster.version);

/** Clicks and changes come in bursts, so all questions but the first wait for the last of them. */
const PAUSE_MS = 200;
let hasAsked = false;
/** The width of a button with its gap, in px. */
const BUTTON = 48;

async function ask(wanted: Scenario): Promise<void> {
  hasAsked = true;
  const found = await send<Prediction>("/api/what-if", wanted).then(
    (prediction): Answer => ({ kind: "prediction", prediction }),
    (error: unknown): Answer => ({ kind: "refused", reason: reasonOf(error) }),
  );
  if (scenario.peek() === wanted) answer.value = found;
}

/** Sets what happens. The address follows, so that it can be sent to somebody else. */
function choose(wanted: Scenario): void {
  scenario.value = wanted;
  const query = queryOf(wanted);
  history.replaceState(null, "", query === "" ? "/what-if" : `/what-if?${query}`);
  if (isNothing(wanted)) answer.value = undefined;
}

const fates = [
  { list: "dead", title: "is lost", note: "as in a power cut", mark: "off" },
  {
    list: "standby",
    title: "goes into standby",
    note: "as with crm node standby",
    mark: "by-hand",
  },
  { list: "apart", title: "is cut off", note: "the network splits", mark: "silent" },
] as const satisfies readonly {
  readonly list: keyof Scenario;
  readonly title: string;
  readonly note: string;
  readonly mark: MarkName;
}[];

type Fate = (typeof fates)[number]["list"];

/** One thing happens to a node. Choosing it again takes it back. */
function toggle(node: string, fate: Fate): void {
  const before = scenario.peek();
  const without = (name: Fate) => before[name].filter((known) => known !== node);
  const isOn = before[fate].includes(node);
  const lists = { dead: without("dead"), standby: without("standby"), apart: without("apart") };
  choose({ ...before, ...lists, [fate]: isOn ? lists[fate] : [...lists[fate], node] });
}

interface FateProps {
  readonly node: NodeRow;
  readonly fate: (typeof fates)[number];
}

function FateCell({ node: { id, condition }, fate: { list, title, mark } }: FateProps) {
  const isChosen = scenario.value[list].includes(id);
  return (
    <td>
      <button
        type="button"
        aria-pressed={isChosen}
        aria-label={`${id} ${title}`}
        disabled={/^(stopped|off|silent)$/.test(condition)}
        onClick={() => toggle(id, list)}
      >
        <Mark name={isChosen ? mark : "can-run"} />
      </button>
    </td>
  );
}

/** Nodes are columns, as on all screens, while there is room for that. Otherwise they are lines. */
function Fates() {
  const all = nodes.value ?? [];
  const [area, width] = useWidth();
  const content = { names: [], nodes: all.map(({ id }) => id), otherWidth: 0 };
  const isAcross =
    columnLayout(width, content).size === "roomy" && all.length * BUTTON < width * 0.6;
  const heads = isAcross ? content.nodes : fates.map(({ title }) => title);
  return (
    <div ref={area}>
      <table class={isAcross ? "fates" : "fates down"}>
        <caption class="unseen">What happens to each node</caption>
        <thead>
          <tr>
            {["This node …", ...heads].map((text) => (
              <th key={text} scope="col">
                {text}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {isAcross
            ? fates.map((fate) => (
                <tr key={fate.list}>
                  <th scope="row">
                    {fate.title}
                    <small>{fate.note}</small>
                  </th>
                  {all.map((node) => (
                    <FateCell key={node.id} node={node} fate={fate} />
                  ))}
                </tr>
              ))
            : all.map((node) => (
                <tr key={node.id}>
                  <th scope="row">{node.id}</th>
                  {fates.map((fate) => (
                    <FateCell key={fate.list} node={node} fate={fate} />
                  ))}
                </tr>
              ))}
        </tbody>
      </table>
    </div>
  );
}

function Failures() {
  const services = (resources.value ?? []).filter(({ kind }) => kind === "primitive");
  const [first] = scenario.value.failures;
  const set = (resource: string, times: number) =>
    choose({ ...scenario.peek(), failures: resource === "" ? [] : [{ resource, times }] });
  return (
    <div class="happening">
      <label>
        This service{" "}
        <select
          value={first?.resource ?? ""}
          onChange={(e) => set(e.currentTarget.value, first?.times ?? 1)}
        >
          <option value="">none</option>
          {services.map(({ id }) => (
            <option key={id}>{id}</option>
          ))}
        </select>
      </label>{" "}
      <label>
        fails{" "}
        <input
          type="number"
          min="1"
          max="100"
          value={first?.times ?? 1}
          disabled={first === undefined}
          onChange={(e) =>
            set(first?.resource ?? "", Math.max(1, e.currentTarget.valueAsNumber || 1))
          }
        />{" "}
        {(first?.times ?? 1) === 1 ? "time" : "times"}
      </label>
      <label class="quorum">
        <input
          type="checkbox"
          checked={scenario.value.isQuorumLost}
          onChange={(e) => choose({ ...scenario.peek(), isQuorumLost: e.currentTarget.checked })}
        />{" "}
        The quorum is lost
      </label>
    </div>
  );
}

/** What would happen if a single node died, by its name. */
const weakPoints = signal<readonly (readonly [node: string, headline: string])[]>([]);
/** In a large cluster, some must be enough. */
const MOST_WEAK_POINTS = 8;

async function askWeakPoints(names: readonly string[], isWanted: () => boolean): Promise<void> {
  const found: (readonly [string, string])[] = [];
  for (const name of names.slice(0, MOST_WEAK_POINTS)) {
    const wanted = { ...NOTHING, dead: [name] };
    const answered = await send<Prediction>("/api/what-if", wanted).then(
      ({ headline }) => headline,
      reasonOf,
    );
    if (!isWanted()) return;
    found.push([name, answered]);
    weakPoints.value = [...found];
  }
}

function WeakPoints() {
  useSignalEffect(() => {
    const online = (nodes.value ?? []).filter(({ condition }) => condition === "online");
    let isWanted = true;
    const names = online.map(({ id }) => id);
    // The screen is drawn once before it has read a scenario from its address, whose prediction must not wait for these.
    const timer = setTimeout(() => void askWeakPoints(names, () => isWanted), PAUSE_MS);
    return () => {
      clearTimeout(timer);
      isWanted = false;
    };
  });
  return (
    <section aria-labelledby="weak">
      <header class="bar">
        <h2 id="weak">If a single node is lost</h2>
      </header>
      <ul class="weak">
        {weakPoints.value.map(([node, headline]) => (
          <li key={node}>
            <button type="button" class="link" onClick={() => choose({ ...NOTHING, dead: [node] })}>
              {headline}
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}

function headlineOf(found: Answer | undefined): readonly [headline: string, detail: string] {
  if (isNothing(scenario.value)) {
    return [
      "What if something breaks?",
      "Choose below, and see what the cluster would do. Nothing is changed.",
    ];
  }
  if (found === undefined) return ["Asking the scheduler …", ""];
  if (found.kind === "refused") return ["This cannot be predicted.", `${found.reason}.`];
  return [found.prediction.headline, found.prediction.detail];
}

export function WhatIf() {
  useSignalEffect(() => {
    if (path.value === "/what-if") scenario.value = scenarioIn(location.search);
  });
  useSignalEffect(() => {
    const wanted = scenario.value;
    const isLoaded = nodes.value && resources.value && version.value !== undefined;
    if (!isLoaded || isNothing(wanted)) return;
    const timer = setTimeout(() => void ask(wanted), hasAsked ? PAUSE_MS : 0);
    return () => clearTimeout(timer);
  });
  const found = answer.value;
  const [headline, detail] = headlineOf(found);
  return (
    <>
      <section class="say" aria-live="polite">
        <Headline text={headline} />
        <p>{detail}</p>
      </section>
      <div class="desk suppose">
        <section aria-labelledby="suppose">
          <header class="bar">
            <h2 id="suppose">Suppose that</h2>
            {!isNothing(scenario.value) && (
              <button type="button" class="link" onClick={() => choose(NOTHING)}>
                Start again
              </button>
            )}
          </header>
          <Fates />
          <Failures />
        </section>
        {isNothing(scenario.value) && <WeakPoints />}
        {found?.kind === "prediction" && !isNothing(scenario.value) && (
          <Outcome prediction={found.prediction} />
        )}
      </div>
    </>
  );
}
