/** The last failure of a resource on each node, with its evidence. */

import { logPath } from "../../log/lines.ts";
import type { WhyView } from "../../why/schema.ts";
import { Said } from "../parts/said.tsx";

export function Failures({ view }: { readonly view: WhyView }) {
  const { failures, causes, written } = view;
  const resource = view.resource.replace(/:\d+$/, "");
  if (failures.length === 0 && written === undefined) return null;
  return (
    <section class="failures" aria-labelledby="failures">
      <h2 id="failures">{failures.length > 0 ? "Failures" : "Evidence"}</h2>
      {causes.map(({ node, lines }, i) => (
        <article key={node}>
          <p>
            {failures[i]} <a href={logPath({ resource, node })}>Its log on {node}</a>
          </p>
          <Said lines={lines} />
        </article>
      ))}
      {written !== undefined && <Said lines={written} />}
    </section>
  );
}
