/** A field that shortens a long list to what contains some words. */
import type { Signal } from "@preact/signals";

export function TextFilter({
  text,
  hint,
}: {
  readonly text: Signal<string>;
  readonly hint: string;
}) {
  return (
    <input
      type="search"
      class="filter"
      aria-label="Filter"
      placeholder={hint}
      spellcheck={false}
      autocomplete="off"
      value={text.value}
      onInput={({ currentTarget }) => {
        text.value = currentTarget.value;
      }}
    />
  );
}
