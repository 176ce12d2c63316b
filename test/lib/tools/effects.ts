/** Runs command lines on a small cluster, and returns all their effects in a form that fits into a table. */
import { toolbox } from "../../../cmd/applets.ts";
import type { XmlElement } from "../../../lib/base/xml/node.ts";
import { parseXml } from "../../../lib/base/xml/parse.ts";
import { writeXml } from "../../../lib/base/xml/write.ts";
import { printContext } from "../../../lib/crm/edit.ts";
import { splitWords } from "../../../lib/crm/language/lexer.ts";
import { showObject } from "../../../lib/crm/language/show.ts";
import { listObjects } from "../../../lib/crm/objects.ts";
import type { CibDoc } from "../../../lib/pacemaker/cib/document.ts";
import { MemoryHost } from "../support/memory-session.ts";

/** What is left out has not happened: the exit code is 0, and nothing was printed, changed or asked for. */
export interface Effects {
  readonly exit?: number;
  readonly out?: string;
  readonly err?: string;
  /** New and changed objects, without quotes and the agent Dummy, and then "-ID" for each deleted one. */
  readonly changes?: readonly string[];
  /** Requests to the cluster and the host, in their order. */
  readonly calls?: readonly string[];
}

export type Row = [line: string, effects: Effects];

export const changed = (...changes: string[]): Effects => ({ changes });
export const called = (...calls: string[]): Effects => ({ calls });
export const printed = (...lines: string[]): Effects => ({ out: lines.join("\n") });

function objectLines(root: XmlElement): Map<string, string> {
  const context = printContext(root);
  return new Map(
    listObjects(root).map(({ id, element, kind }) => {
      const { text } = showObject(element, kind, context);
      return [
        id,
        text.replace(/ \\\n\s*/g, " ").replace(/"| (ocf:heartbeat:)?Dummy| \$id="[^"]*"/g, ""),
      ];
    }),
  );
}

export function changesOf(before: XmlElement, after: XmlElement): string[] {
  if (before === after) return [];
  const [old, now] = [objectLines(before), objectLines(after)];
  return [
    ...[...now].flatMap(([id, text]) => (old.get(id) === text ? [] : text)),
    ...[...old.keys()].flatMap((id) => (now.has(id) ? [] : `-${id}`)),
  ];
}

export function withoutEmpty(effects: Effects): Effects {
  const all = Object.entries({
    ...effects,
    out: effects.out.trimEnd(),
    err: effects.err.trimEnd(),
  });
  return Object.fromEntries(
    all.filter(
      ([, value]: [string, number | string | readonly string[]]) =>
        (typeof value === "number" ? value : value.length) !== 0,
    ),
  );
}

/** A host whose tools work on the file /cib. */
export class FileHost extends MemoryHost {
  readonly calls: string[] = [];

  constructor(doc: CibDoc, env: Record<string, string> = {}) {
    super();
    this.files.set("/cib", writeXml(doc.root));
    Object.assign(this.env, { CIB_file: "/cib" }, env);
  }

  /** Runs commands that "; " separates. Returns the output of the last, and the changes of all. */
  async type(lines: string): Promise<Effects> {
    const before = this.files.get("/cib");
    let last: Effects;
    for (const line of lines.split("; ")) {
      if (last?.exit) throw new Error(`the command before "${line}" has failed: ${last.err}`);
      const [name, ...words] = splitWords(line);
      const result = await this.run(await toolbox.load(name), ...words);
      last = { ...result, err: result.err.replaceAll(`${name}: `, "") };
    }
    const after = this.files.get("/cib");
    const changes = before === after ? [] : changesOf(parseXml(before), parseXml(after));
    return withoutEmpty({ ...last, changes, calls: this.calls.splice(0) });
  }
}
