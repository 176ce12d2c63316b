/** Why a resource runs where it does, and what would change that. Without a name in the address: a list to choose from. */

import { computed, signal, untracked, useSignalEffect } from "@preact/signals";
import { isFound, selectedRows, withWholeServices } from "../../board-lines.ts";
import type { ResourceDetails } from "../../details/schemas.ts";
import type { WhyView } from "../../why/schema.ts";
import { useAnswer } from "../answer.ts";
import { read, reasonOf } from "../api.ts";
import { snapshot } from "../live.ts";
import { AdviceLines } from "../parts/action.tsx";
import { Controls } from "../parts/controls.tsx";
import { Headline } from "../parts/headline.tsx";
import { Locations } from "../parts/locations.tsx";
import { Mark } from "../parts/marks.tsx";
import { TextFilter } from "../parts/text-filter.tsx";
import { nameInPath } from "../router.ts";
import { Configured } from "./why-details.tsx";
import { Failures } from "./why-failures.tsx";
import { Scores } from "./why-ledger.tsx";
import { WhySide } from "./why-side.tsx";
import "./why.css";

type Answer =
  | { readonly kind: "view"; readonly view: WhyView }
  | { readonly kind: "refused"; readonly reason: string };

const answer = signal<{ readonly name: string; readonly answer: Answer } | undefined>(undefined);

/** Only changes of these can change the answer. They keep their identity while they stay the same. */
const resources = computed(() => snapshot.value?.resources);
const nodes = computed(() => snapshot.value?.nodes);
const version = computed(() => snapshot.value?.cluster.version);

/** Changes come in bursts; the answer to the last one counts. */
const PAUSE_MS = 300;

async function ask(name: string): Promise<void> {
  const found = await read<WhyView>(`/api/why/${encodeURIComponent(name)}`).then(
    (view): Answer => ({ kind: "view", view }),
    (error: unknown): Answer => ({ kind: "refused", reason: reasonOf(error) }),
  );
  if (untracked(nameInPath) === name) answer.value = { name, answer: found };
}

function Explained({ view }: { readonly view: WhyView }) {
  return (
    <div class="desk">
      <section>
        {view.obstacles.length > 0 && (
          <ul class="fixes holds">
            {view.obstacles.map(({ text, advice }) => (
              <li key={text}>
                <div>
                  <Mark name="blocked" tone="bad" />
                  {text !== "" && <p>{text}</p>}
                </div>
                <div>
                  <AdviceLines advice={advice} />
                </div>
              </li>
            ))}
          </ul>
        )}
        {view.nodes.length > 0 && <Scores view={view} />}
        {view.promotion !== "" && <p class="aside">{view.promotion}</p>}
        {view.options.length > 0 && (
          <>
            <h2 class="then">What would change that</h2>
            <ul class="fixes">
              {view.options.map(({ title, text, advice }) => (
                <li key={title}>
                  <div>
                    <h3>{title}</h3>
                    {text !== "" && <p>{text}</p>}
                  </div>
                  <div>
                    <AdviceLines advice={advice} />
                  </div>
                </li>
              ))}
            </ul>
          </>
        )}
      </section>
      <WhySide view={view} />
    </div>
  );
}

function Crumbs({ view }: { readonly view: WhyView }) {
  return (
    <p class="crumb">
      <a href="/why">Why</a>
      {view.within.map((name) => (
        <span key={name}>
          {" / "}
          <a href={`/why/${encodeURIComponent(name)}`}>{name}</a>
        </span>
      ))}
      {` / ${view.resource}`}
    </p>
  );
}

const filter = signal("");
/** With more resources, it takes a filter to find one. */
const MOST_RESOURCES = 12;

function Choice() {
  const all = withWholeServices(resources.value ?? []);
  const columns = nodes.value ?? [];
  const isSifted = filter.value !== "";
  const rows = isSifted ? selectedRows(all, (row) => isFound(row, columns, filter.value)) : all;
  return (
    <>
      <section class="say">
        <h1>Choose a resource.</h1>
        <p>
          Each page says why it runs where it does and how it is configured, and can stop or start
          it.
        </p>
      </section>
      {(isSifted || all.length > MOST_RESOURCES) && (
        <div class="sieve">
          <TextFilter text={filter} hint="Resource, agent or node" />
        </div>
      )}
      <ul class="index">
        {rows.map((row) => (
          <li key={row.id} class={row.parent === undefined ? undefined : "part"}>
            <a href={`/why/${encodeURIComponent(row.id)}`}>{row.id}</a>
            <small>{row.about}</small>
            <div>{row.cells.length > 0 && <Locations row={row} nodes={columns} />}</div>
          </li>
        ))}
      </ul>
    </>
  );
}

function Say({ name, found }: { readonly name: string; readonly found: Answer | undefined }) {
  if (found === undefined) {
    return (
      <section class="say">
        <h1>Asking the scheduler …</h1>
      </section>
    );
  }
  if (found.kind === "refused") {
    return (
      <section class="say">
        <h1>There is no answer about {name}.</h1>
        <p>{found.reason}</p>
      </section>
    );
  }
  const { view } = found;
  return (
    <section class="say">
      <Crumbs view={view} />
      <Headline text={view.headline} />
      <p>{view.detail}</p>
      {view.parts.length > 0 && (
        <nav class="parts" aria-label={`Parts of ${name}`}>
          {view.parts.map(({ id, isRunning }) => (
            <a
              key={id}
              href={`/why/${encodeURIComponent(id)}`}
              aria-current={id === view.resource ? "true" : undefined}
            >
              <Mark name={isRunning ? "started" : "can-run"} tone={isRunning ? "run" : "idle"} />
              {id}
            </a>
          ))}
        </nav>
      )}
    </section>
  );
}

function OneResource({ name }: { readonly name: string }) {
  const found = answer.value?.name === name ? answer.value.answer : undefined;
  const [{ answer: details, problem }, askAgain] = useAnswer<ResourceDetails>(
    `/api/resources/${encodeURIComponent(name)}`,
  );
  // The screen appears as a whole, so that no button moves away from under the pointer.
  const isLoaded = found !== undefined && (details ?? problem) !== undefined;
  return (
    <>
      <Say name={name} found={isLoaded ? found : undefined} />
      {isLoaded && details !== undefined && (
        <div class="subject">
          {/* The sentence above can be about one member or instance. */}
          {(found.kind !== "view" || found.view.resource !== details.id) && (
            <p>
              The {details.kind === "primitive" ? "resource" : details.kind} <b>{details.id}</b> as
              a whole:
            </p>
          )}
          <Controls subject={details.id} commands={details.commands} onRun={askAgain} />
        </div>
      )}
      {isLoaded && found.kind === "view" && <Failures view={found.view} />}
      {isLoaded && found.kind === "view" && <Explained view={found.view} />}
      {isLoaded && details !== undefined && <Configured details={details} />}
    </>
  );
}

export function Why() {
  const name = nameInPath();
  useSignalEffect(() => {
    const wanted = nameInPath();
    const isLoaded = resources.value && nodes.value && version.value !== undefined;
    if (wanted === "" || !isLoaded) return;
    const isKnown = answer.peek()?.name === wanted;
    const timer = setTimeout(() => void ask(wanted), isKnown ? PAUSE_MS : 0);
    return () => clearTimeout(timer);
  });
  return name === "" ? <Choice /> : <OneResource key={name} name={name} />;
}
