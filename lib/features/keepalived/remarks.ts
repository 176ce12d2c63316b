/** What an import says about the lines that it does not carry over as they are. */
import { maskText } from "../../base/secrets.ts";
import { visibleText } from "../../base/visible-text.ts";

export interface FileLine {
  readonly file: string;
  readonly line: number;
}

const HEADINGS = {
  act: "Needs your attention before the switch:",
  differs: "Works differently:",
  same: "Nothing to do:",
} as const;

export type RemarkRank = keyof typeof HEADINGS;

export class ImportRemarks {
  /** The hosts' files are mostly alike, so each text is said once, with all its lines. */
  private readonly said = new Map<
    string,
    { readonly rank: RemarkRank; readonly lines: Set<string> }
  >();

  add({ file, line }: FileLine, text: string, rank: RemarkRank = "differs"): void {
    const lines = this.said.get(text)?.lines ?? new Set<string>();
    this.said.set(text, { rank, lines: lines.add(`${file}:${line}`) });
  }

  /** What matters most comes first. */
  text(): string {
    const sections = Object.entries(HEADINGS).flatMap(([wanted, heading]) => {
      const texts = [...this.said]
        .filter(([, { rank }]) => rank === wanted)
        .map(
          ([text, { lines }]) => `${visibleText(`${[...lines].join(", ")}: ${maskText(text)}`)}\n`,
        )
        .sort(new Intl.Collator("en", { numeric: true }).compare);
      return texts.length === 0 ? [] : `${heading}\n${texts.join("")}`;
    });
    return sections.join("\n");
  }
}
