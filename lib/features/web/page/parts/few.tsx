/** Long lists show their beginning, and the rest on request. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Notice } from "./notice.tsx";

/** Returns the items to show, and the button that shows all of them. @param noun what they are, in the plural */
export function useFew<Item>(
  items: readonly Item[],
  most: number,
  noun: string,
): readonly [readonly Item[], ComponentChildren] {
  const [isAll, setAll] = useState(false);
  // The button takes as much room as one more item.
  if (items.length <= most + 1) return [items, null];
  return [
    isAll ? items : items.slice(0, most),
    <p class="few" key="more">
      <button type="button" class="link" aria-expanded={isAll} onClick={() => setAll(!isAll)}>
        {isAll ? `Show only the first ${most}` : `Show all ${items.length} ${noun}`}
      </button>
    </p>,
  ];
}

const MOST_NAMES = 12;

/** The resources that a plan leaves alone. */
export function Staying({ names }: { readonly names: readonly string[] }) {
  if (names.length === 0) return null;
  if (names.length > MOST_NAMES) {
    return (
      <details class="few">
        <summary>{names.length} resources stay as they are</summary>
        {names.join(", ")}
      </details>
    );
  }
  return (
    <Notice kind="plain">
      <b>These stay as they are:</b> {names.join(", ")}
    </Notice>
  );
}
