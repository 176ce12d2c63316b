/**
 * The lines of a script that have failed, and so keep the rest from being committed: without its group, a database would start apart
 * from its disk (lib/crm/SHELL.md "Command line, scripts and exit codes").
 */

import { listText } from "../../base/list-text.ts";

/** The number of a line; undefined for a single command. */
export type ScriptLine = number | undefined;

export class FailedLines {
  /** The line after which the configuration was last written. */
  committedAt: ScriptLine;
  /** The lines that define the objects of the working copy, for errors that only its commit finds. */
  readonly definitions = new Map<string, ScriptLine>();
  /** How these objects were defined, by kind and id. */
  readonly creations = new Map<string, string>();
  private ofCopy: ScriptLine[] = [];
  private readonly ofShadows = new Map<string, readonly ScriptLine[]>();
  /** After a failed choice of a shadow CIB, changes would go to a configuration that they are not meant for. */
  private ofChoice: readonly ScriptLine[] = [];

  /** Those that block the commit of the working copy. */
  get blockingCopy(): readonly ScriptLine[] {
    return [...this.ofChoice, ...this.ofCopy];
  }

  /** A shadow CIB that `cib new` could not create is left from an earlier run, and is outdated or incomplete. */
  blockingShadow(name: string): readonly ScriptLine[] {
    return [...(this.ofShadows.get(name) ?? []), ...this.blockingCopy];
  }

  addToCopy(...lines: readonly ScriptLine[]): void {
    this.ofCopy.push(...lines);
  }

  addToShadow(name: string, ...lines: readonly ScriptLine[]): void {
    this.ofShadows.set(name, [...(this.ofShadows.get(name) ?? []), ...lines]);
  }

  choiceFailed(line: ScriptLine): void {
    this.ofChoice = [line];
  }

  choiceMade(): void {
    this.ofChoice = [];
  }

  /** The working copy was committed, or discarded on purpose. */
  forgetCopy(): void {
    this.ofCopy = [];
    this.definitions.clear();
    this.creations.clear();
  }

  /** The shadow CIB starts anew. */
  forgetShadow(name: string): void {
    this.ofShadows.delete(name);
  }

  /** The working copy ends. Its shadow CIB then lacks what was not committed. */
  closeCopy(cibName: string): void {
    this.addToShadow(cibName, ...this.ofCopy);
    this.forgetCopy();
  }

  /** Returns the error for a commit that these lines block. */
  refusal(lines: readonly ScriptLine[]): string {
    const since = this.committedAt === undefined ? "" : ` since line ${this.committedAt}`;
    return `nothing was committed${since}, because ${failureText(lines)}`;
  }
}

/** Returns which lines have failed, and what to do. */
export function failureText(lines: readonly ScriptLine[]): string {
  const numbers = [...new Set(lines)].filter((line) => line !== undefined).sort((a, b) => a - b);
  const otherwise = "or use crm -F to commit anyway";
  if (numbers.length === 0) return `the command has an error; correct it, ${otherwise}`;
  const list = listText(numbers.map(String), 5);
  const [what, them] =
    numbers.length === 1
      ? [`line ${list} has an error`, "it"]
      : [`lines ${list} have errors`, "them"];
  return `${what}; correct ${them} and run the script again, ${otherwise}`;
}
