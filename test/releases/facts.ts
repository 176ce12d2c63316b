/**
 * What was observed about a program, in a form that can be stored and compared. Each fact is a word about a key in a section, such as
 * `online:boolean` about `.nodes.node[]` in `crm_mon -1 --output-as=json`. A later program may have more facts, never fewer.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { RELEASES, releaseName } from "./build.ts";

/** Returns the path of a release's fixture. */
export const fixture = (commit: string, name: string): string =>
  join(import.meta.dir, releaseName(commit), name);

/** Notes words about a key; without words, only that the key exists. */
export type Note = (key: string, ...words: readonly string[]) => void;

export class Facts {
  private readonly sections = new Map<string, Map<string, Set<string>>>();

  /** Returns what adds facts to a section. */
  about(section: string): Note {
    return (key, ...words) => {
      const keys = this.sections.get(section) ?? new Map<string, Set<string>>();
      this.sections.set(section, keys);
      const known = keys.get(key) ?? new Set();
      keys.set(key, known);
      for (const word of words) known.add(word.replace(/\s/g, "_"));
    };
  }

  private *rows(): Generator<readonly [section: string, key: string, words: readonly string[]]> {
    for (const [section, keys] of this.sections) {
      for (const [key, words] of keys) yield [section, key, [...words].sort()];
    }
  }

  private wordsOf(section: string, key: string): ReadonlySet<string> | undefined {
    return this.sections.get(section)?.get(key);
  }

  /** Returns a line for each key about which another program lacks something. */
  lostIn(other: Facts): readonly string[] {
    return [...this.rows()].flatMap(([section, key, words]) => {
      const found = other.wordsOf(section, key);
      const lost = words.filter((word) => found?.has(word) !== true);
      if (found !== undefined && lost.length === 0) return [];
      return [`${section} | ${key} | lost: ${lost.join(" ") || "all"}`];
    });
  }

  /** Returns what a second observation has shown too. */
  sharedWith(other: Facts): Facts {
    const shared = new Facts();
    for (const [section, key, words] of this.rows()) {
      const found = other.wordsOf(section, key);
      if (found !== undefined) shared.about(section)(key, ...words.filter((w) => found.has(w)));
    }
    return shared;
  }

  write(path: string): void {
    let last: string | undefined;
    const lines = [...this.rows()].map(([section, key, words]) => {
      const head = section === last ? "" : `## ${section}\n`;
      last = section;
      return `${head}${words.length === 0 ? key : `${key}\t${words.join(" ")}`}\n`;
    });
    writeFileSync(path, lines.join(""));
  }

  /** @throws if the file is missing or empty, as nothing could be lost then */
  static read(path: string): Facts {
    const facts = new Facts();
    let section = "";
    for (const line of readFileSync(path, "utf8").split("\n").slice(0, -1)) {
      const [key = "", words] = line.split("\t");
      if (line.startsWith("## ")) section = line.slice(3);
      else facts.about(section)(key, ...(words?.split(" ") ?? []));
    }
    if (facts.sections.size === 0) throw new Error(`${path} has no facts`);
    return facts;
  }
}

/**
 * Where the two first releases contradict each other: 2bc6a823 had other XML than Pacemaker here, and 5d1c6bd7 has Pacemaker's. One
 * document cannot have both. Nothing of a later release belongs in this list.
 */
const CONTRADICTED: readonly string[] = [
  "2bc6a823 | crm_mon --as-xml | /pacemaker-result",
  "2bc6a823 | crm_ticket --details --output-as=xml | /pacemaker-result/ticket |",
  "2bc6a823 | stonith_admin --history '*' --output-as=xml | /pacemaker-result/fence_history |",
];

/**
 * Wrong results of a release that were corrected. Only a result that was false belongs here: a
 * better status, exit code or form needs a new option. The first entry is older than that rule.
 */
const CORRECTED: readonly RegExp[] = [
  // Pacemaker has elements here, and no text.
  / \| crm_ticket --constraints -t gold --output-as=xml \| \/pacemaker-result\/output /,
  // The only obstacle was that of an instance beyond clone-max, which does not exist.
  / \| quorate explain dbs --output-as=json \| \[\]\.obstacles\[\]/,
  // These were never ids of findings. The recorder took them from the text of a table.
  / \| findings \| (clone-max|resource-stickiness) \| /,
  // Only crm called this hidden option, for a process that overruled the administrator.
  / \| quorate join \| lost: --finish-sbd$/,
];

/** Returns what any release has in a fixture, and today's program lacks. */
export function lostSinceReleases(
  name: string,
  today: Facts,
  releases: readonly string[] = RELEASES,
): readonly string[] {
  return releases.flatMap((commit) =>
    Facts.read(fixture(commit, name))
      .lostIn(today)
      .map((line) => `${releaseName(commit)} | ${line}`)
      .filter(
        (line) =>
          !CONTRADICTED.some((start) => line.startsWith(start)) &&
          !CORRECTED.some((form) => form.test(line)),
      ),
  );
}
