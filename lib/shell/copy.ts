/**
 * Runs suggested commands against a copy of a CIB. They go through the real shell and the real tools, as they would with CIB_file, so
 * they fail wherever the pasted line would. The copy is in memory, and no daemon can be reached from it.
 */
import type { RemedyCommand } from "../base/suggested-command.ts";
import type { Session } from "../cli/tool.ts";
import { unquoted } from "../crm/language/lexer.ts";
import type { EditMessage } from "../crm/message.ts";
import type { AgentPort } from "../crm/ports.ts";
import { type CibDoc, cibDoc } from "../pacemaker/cib/document.ts";
import { runTool } from "../tools/output/capture.ts";
import { DraftCluster } from "./draft.ts";
import { levels } from "./levels/levels.ts";
import { Shell } from "./levels/shell.ts";
import { MemoryCib, memorySession } from "./memory-session.ts";
import { openPorts } from "./ports.ts";

/** Remembers why a command was refused. */
class TryingShell extends Shell {
  readonly errors: string[] = [];

  override error(text: string): void {
    this.errors.push(text);
  }

  override report(messages: readonly EditMessage[]): void {
    for (const { level, text } of messages) if (level === "error") this.error(text);
  }
}

/** Returns the copy after the commands, or why one of them was refused. Edits that follow each other are committed together. */
export async function applyToCopy(
  session: Session,
  agents: AgentPort,
  doc: CibDoc,
  commands: readonly RemedyCommand[],
): Promise<CibDoc | string> {
  let input = "";
  const copy = new MemoryCib(doc.root);
  const own: Session = {
    ...memorySession(session, copy),
    readStdin: async () => new TextEncoder().encode(input),
  };
  // What crm_verify finds is printed, and does not pass through `error`.
  const printed: string[] = [];
  const terminal = { out: () => {}, err: (text: string) => printed.push(text), columns: 80 };
  const switches = { force: false, wait: false, display: "plain" } as const;
  const ports = openPorts(own);
  const cluster = new DraftCluster(own, ports.cib, ports.tools);
  const shell = new TryingShell(
    levels,
    { ...ports, cluster, agents, addedRisks: async () => [] },
    terminal,
    switches,
  );
  const refusal = (): string => (shell.errors[0] ?? printed[0] ?? "").trim();
  const commit = async (): Promise<boolean> =>
    shell.level.name !== "configure" || ((await shell.run(["commit"])) && shell.leaveAll());
  for (const command of commands) {
    const [program = "", ...words] = command.words.filter((word) => typeof word === "string");
    const isEdit = program === "crm" && words[0] === "configure";
    if (!isEdit && !(await commit())) return refusal();
    input = (command.input ?? []).map((line) => `${line}\n`).join("");
    if (program !== "crm") {
      const { exit, err } = await runTool(own, program, words);
      if (exit !== 0) return err.trim();
      continue;
    }
    if (isEdit && shell.level.name !== "configure") await shell.run(["configure"]);
    if (!(await shell.run(words.slice(isEdit ? 1 : 0).map(unquoted)))) return refusal();
  }
  return (await commit()) && !shell.writeFailed ? cibDoc(copy.root) : refusal();
}
