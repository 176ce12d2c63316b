/**
 * The one reader of the manual: its pages, sections and code blocks. A block has commands after prompts (examples.ts), or after `# ` for
 * root on any host, or it is an `sh` script whose first line is `# on PLACE`.
 *
 * Readers do not see a comment before a code block. `<!-- not run: REASON -->` and `<!-- on a copy: REASON -->` are for commands
 * that the lab cannot carry out; on a copy of the configuration, they are at least checked. `<!-- before: EVENT -->` names what
 * happens first.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";

export interface Mark {
  readonly how: "not run" | "on a copy" | "before";
  readonly text: string;
}

export interface CodeBlock {
  readonly language: string;
  readonly mark: Mark | undefined;
  /** Where a script runs; undefined for any other block. */
  readonly place: string | undefined;
  /** Without the line that names the place. */
  readonly text: string;
}

const BLOCK =
  /(?:<!-- (?<how>not run|on a copy|before): (?<about>[^>]*) -->\n+)?^ *```(?<language>.*)\n(?:(?<=`sh\n)# on (?<place>.*)\n)?(?<text>[\s\S]*?)^ *```$/gm;

export const pageText = (name: string): string =>
  readFileSync(join(import.meta.dir, `../../docs/${name}.md`), "utf8");

export function blocksOf(page: string): readonly CodeBlock[] {
  return [...page.matchAll(BLOCK)].map(({ groups = {} }) => {
    const { how, about, language, place, text } = groups;
    const mark = how === undefined ? undefined : { how: how as Mark["how"], text: about };
    return { language, mark, place, text };
  });
}

function splitAt(
  heading: RegExp,
  name: string,
): readonly (readonly [title: string, text: string])[] {
  const sections = pageText(name).split(heading).slice(1);
  return sections.map((text) => [text.slice(0, text.indexOf("\n")), text]);
}

function titled(heading: RegExp, name: string, title: string): string {
  const section = splitAt(heading, name).find(([found]) => found === title);
  if (section === undefined) throw new Error(`docs/${name}.md has no section "${title}"`);
  return section[1];
}

/** Returns one section of a page, with its subsections. */
export const sectionOf = (name: string, title: string): string => titled(/\n## /, name, title);

/** Returns the text from the heading of a section or subsection to the next one. */
export const passageOf = (name: string, title: string): string => titled(/\n###? /, name, title);

/** Returns the sections of a page that have commands, by their headings. */
export function sectionsOf(name: string): ReadonlyMap<string, string> {
  const hasCommands = ({ language }: CodeBlock) => language === "sh" || language === "console";
  return new Map(splitAt(/\n## /, name).filter(([, text]) => blocksOf(text).some(hasCommands)));
}

/** Returns the commands after `# ` in the blocks of a text, without their comments. */
export function rootCommands(page: string): readonly string[] {
  return blocksOf(page).flatMap(({ text }) =>
    [...text.matchAll(/^ *# (.*?)(?: {2,}#.*)?$/gm)].map((match) => match[1]),
  );
}

/** Returns root's commands below this heading; throws if there are none. */
export function commandsOf(name: string, title: string): readonly string[] {
  const lines = rootCommands(passageOf(name, title));
  if (lines.length === 0) throw new Error(`docs/${name}.md has no commands in "${title}"`);
  return lines;
}
