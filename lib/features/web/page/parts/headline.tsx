/** The first line of a screen. */

/** A sentence with more letters than this, as long names make it, would fill the window. */
const MOST_LETTERS = 110;

export function Headline({ text }: { readonly text: string }) {
  return (
    <h1 class={text.length > MOST_LETTERS ? "long" : undefined} aria-live="polite">
      {text}
    </h1>
  );
}
