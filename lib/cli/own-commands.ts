/** What the code behind Quorate's own commands shares. It loads neither citty nor consola, as other tools use parts of that code. */
import { CrmError } from "../base/error.ts";
import { Exit } from "../base/exit.ts";
import type { ProgressKind, Session, ToolResult } from "./tool.ts";

/** The options that a command gets from its definition in cmd/quorate, by their kind. `_` has the other arguments. */
export type CommandArgs<
  Values extends string = never,
  Flags extends string = never,
  Lists extends string = never,
> = Readonly<
  Record<Values, string | undefined> &
    Record<Flags, boolean> &
    Record<Lists | "_", readonly string[]>
>;

/** @throws CrmError unless the user is root */
export function requireRoot({ user }: Session): void {
  if (user.uid !== 0) throw new CrmError("only root can do this", Exit.insufficientPrivileges);
}

/** Returns the value of --output-as: text, or one of `others`. @throws CrmError */
export function outputFormat(format: string | undefined = "text", ...others: string[]): string {
  if (format === "text" || others.includes(format)) return format;
  const known = `${["text", ...others.slice(0, -1)].join(", ")} or ${others.at(-1)}`;
  throw new CrmError(`unknown output format '${format}'; use ${known}`, Exit.usage);
}

/** Prints a line that scripts get too, on stdout. */
export function printLine(session: Session, kind: ProgressKind, text: string): void {
  if (session.progress === undefined) session.print(`${text}\n`);
  else session.progress(kind, text);
}

/** Ends a command with a line about what it has achieved. */
export function succeed(session: Session, text: string): ToolResult {
  printLine(session, "success", text);
  return { exit: Exit.ok };
}

/** Prints lines that begin with "warning: ", as other nodes send them too. */
export function printWarnings(session: Session, lines: string): void {
  if (session.progress === undefined) session.warn(lines);
  else for (const text of lines.split(/^warning: /m)) if (text) session.progress("warn", text);
}
