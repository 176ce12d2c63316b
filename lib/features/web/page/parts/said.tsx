/** What an agent has said about a failure, and below it the evidence: a heading, the sources, and the lines of each. */
import "./said.css";

interface Outline {
  readonly text: string;
  readonly below: readonly string[];
}

/** Returns the lines that are not indented, each with the indented ones that follow it. */
function outlineOf(lines: readonly string[]): readonly Outline[] {
  const parts: { text: string; below: string[] }[] = [];
  for (const text of lines) {
    const last = parts.at(-1);
    if (last !== undefined && text.startsWith("  ")) last.below.push(text.slice(2));
    else parts.push({ text, below: [] });
  }
  return parts;
}

function Quote({ lines }: { readonly lines: readonly string[] }) {
  if (lines.length === 0) return null;
  return (
    <blockquote>
      {lines.map((line, at) => (
        <div key={at}>{line}</div>
      ))}
    </blockquote>
  );
}

export function Said({ lines }: { readonly lines: readonly string[] }) {
  const parts = outlineOf(lines);
  const words = parts.filter(({ below }) => below.length === 0);
  const sections = parts.filter(({ below }) => below.length > 0);
  return (
    <div class="said">
      <Quote lines={words.map(({ text }) => text)} />
      {sections.map((section, at) => (
        <figure key={at}>
          <figcaption>{section.text}</figcaption>
          {outlineOf(section.below).map(({ text, below }) => (
            <div key={text}>
              <p>{text}</p>
              <Quote lines={below} />
            </div>
          ))}
        </figure>
      ))}
    </div>
  );
}
