/** The difference of two texts: lines with their marks, so that colour is not needed to tell them apart. */
import type { DifferenceLine } from "../../change/schemas.ts";
import "./difference.css";

const classes = { "+": "add", "-": "cut", " ": "ctx" } as const;
const words = { "+": "new: ", "-": "removed: ", " ": "" } as const;

interface DifferenceProps {
  readonly lines: readonly DifferenceLine[];
  /** For screen readers, if there are several on a page. */
  readonly label?: string;
}

export function Difference({ lines, label = "Difference" }: DifferenceProps) {
  return (
    <section class="diff" aria-label={label}>
      {lines.map(({ mark, text }, i) => (
        <span key={i} class={classes[mark]}>
          <i class="sign" aria-hidden="true">
            {mark}
          </i>
          {mark !== " " && <b class="unseen">{words[mark]}</b>}
          {text}
        </span>
      ))}
    </section>
  );
}
