/**
 * The line with which corosync-qnetd-tool and corosync-qdevice-tool ask their daemons: words, each followed by a blank. The
 * answer is `OK` or `Error` on a line of its own, then the text; the daemon closes the connection after it.
 */

export interface ToolLine {
  /** status, list, shutdown or forget. */
  readonly command: string;
  readonly isVerbose: boolean;
  readonly cluster?: string | undefined;
}

export const TOOL_LINE_BYTES = 4096;

export function toolLine({ command, isVerbose, cluster }: ToolLine): string {
  const quoted = cluster?.replaceAll(/["\\]/g, "\\$&");
  const filter = quoted === undefined ? "" : `cluster "${quoted}" `;
  return `${command} ${isVerbose ? "verbose " : ""}${filter}\n`;
}

/** Reads a line without its end. Returns undefined if a word is unknown. */
export function readToolLine(line: string): ToolLine | undefined {
  const words = [...line.matchAll(/"((?:[^"\\]|\\.)*)"|\S+/g)].map(([word, quoted]) =>
    quoted === undefined ? word : quoted.replaceAll(/\\(.)/g, "$1"),
  );
  const [command = "", ...rest] = words;
  let found: ToolLine = { command, isVerbose: false };
  for (let at = 0; at < rest.length; at++) {
    if (rest[at] === "verbose") found = { ...found, isVerbose: true };
    else if (rest[at] === "cluster" && at + 1 < rest.length) {
      found = { ...found, cluster: rest[++at] };
    } else return undefined;
  }
  return found;
}

/** Returns the text of an answer, or undefined if the daemon refused. */
export function readToolAnswer(answer: string): { readonly isOk: boolean; readonly text: string } {
  const end = answer.indexOf("\n");
  return { isOk: answer.startsWith("OK\n"), text: answer.slice(end + 1) };
}
