/** How a resource is configured. */
import type { ResourceDetails, ShownSetting } from "../../details/schemas.ts";
import { Settings } from "../parts/settings.tsx";

const pairsText = (settings: readonly ShownSetting[]) =>
  settings.map(({ name, value }) => `${name}=${value}`).join(" ");

function Relatives({ title, ids }: { readonly title: string; readonly ids: readonly string[] }) {
  if (ids.length === 0) return null;
  return (
    <section class="detail">
      <h3>{title}</h3>
      <ul>
        {ids.map((id) => (
          <li key={id}>
            <a href={`/why/${encodeURIComponent(id)}`}>{id}</a>
          </li>
        ))}
      </ul>
    </section>
  );
}

function Texts({ title, texts }: { readonly title: string; readonly texts: readonly string[] }) {
  if (texts.length === 0) return null;
  return (
    <section class="detail whole">
      <h3>{title}</h3>
      <ul>
        {texts.map((text) => (
          <li key={text}>
            <pre>{text}</pre>
          </li>
        ))}
      </ul>
    </section>
  );
}

export function Configured({ details }: { readonly details: ResourceDetails }) {
  const { kind, agent, description, operations, constraints, definition } = details;
  return (
    <section aria-labelledby="configured">
      <header class="bar then">
        <h2 id="configured">How it is configured</h2>
        <span class="quiet">{agent ?? kind}</span>
        <a href="/change">Change</a>
      </header>
      {description !== undefined && <p class="description">{description}</p>}
      <div class="details">
        <Settings title="Parameters" settings={details.parameters} />
        <Settings
          title="Operations"
          settings={operations.map(({ name, settings }) => ({ name, value: pairsText(settings) }))}
        />
        <Settings title="Meta-attributes" settings={details.meta} />
        <Settings title="Utilization" settings={details.utilization} />
        <Relatives title="It is a part of" ids={details.within} />
        <Relatives title="Its members" ids={details.members} />
        <Texts title="Constraints" texts={constraints.map(({ text }) => text)} />
        <Texts title="Tags" texts={details.tags} />
        <details class="detail whole">
          <summary>In crm syntax</summary>
          <pre>{definition}</pre>
        </details>
      </div>
    </section>
  );
}
