/** Whether each running service would run again if its node were lost. */

import { isAway } from "../../../node-text.ts";
import type { Snapshot } from "../../../now/snapshot-schema.ts";
import { useFew } from "../../parts/few.tsx";

type Survival = Snapshot["survivals"][number];

const MOST_SERVICES = 5;
const ANSWERS = { yes: "Ready", no: "Not possible", unknown: "Unknown" } as const;
/** What needs attention comes first, because only the first few are shown. */
const TONES = ["bad", "idle", "run"] as const;

function toneOf({ answer, intent, isDoubtful }: Survival): (typeof TONES)[number] {
  if (answer === "yes") return "run";
  return (answer === "no" || isDoubtful) && intent === undefined ? "bad" : "idle";
}

export function Failover({ state }: { readonly state: Snapshot }) {
  const { survivals, concerns, nodes } = state;
  const isSecond = nodes.some(({ isVoter, condition }) => isVoter && isAway(condition));
  // A concern has the reason and the remedy.
  const told = concerns.flatMap(({ finding, subjects = [] }) =>
    finding === "no-takeover" ? subjects : [],
  );
  const sorted = TONES.flatMap((tone) => survivals.filter((one) => toneOf(one) === tone));
  const [shown, more] = useFew(sorted, MOST_SERVICES, "services");
  if (survivals.length === 0) return null;
  return (
    <section class="failover" aria-labelledby="failover">
      <h2 id="failover">{isSecond ? "A second failover" : "Failover"}</h2>
      {shown.map((one) => (
        <p key={one.id}>
          <b class={`is-${toneOf(one)}`}>
            {one.isDoubtful || (isSecond && one.answer === "no") ? "At risk" : ANSWERS[one.answer]}:
          </b>{" "}
          {told.includes(one.id) ? `${one.id}, if ${one.node} were lost` : one.text}.
        </p>
      ))}
      {more}
    </section>
  );
}
