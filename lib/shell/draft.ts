/**
 * A copy of the cluster's configuration on which commands of crm can be tried: they change the copy, and nothing reaches the cluster.
 * So a form or a button plans exactly the command that it shows.
 */

import { CrmError } from "../base/error.ts";
import type { Session } from "../cli/tool.ts";
import type { CibPort, CommitOutcome, Ports, ToolPort } from "../crm/ports.ts";
import { type CibDoc, cibDoc } from "../pacemaker/cib/document.ts";
import { ShellCluster } from "./cluster-port.ts";
import { plainMessages } from "./crm-messages.ts";
import { levels } from "./levels/levels.ts";
import { Shell } from "./levels/shell.ts";
import { MemoryCib, memorySession } from "./memory-session.ts";
import { toolsPort } from "./tools-port.ts";

const DONE: CommitOutcome = { kind: "done" };

class DraftCib extends MemoryCib implements CibPort {
  readonly name = "draft";
  readonly live = false;

  async query(): Promise<CibDoc> {
    return cibDoc(this.root);
  }

  queryConfiguration(): Promise<CibDoc> {
    return this.query();
  }

  async commit(_base: CibDoc, edited: CibDoc): Promise<CommitOutcome> {
    this.root = edited.root;
    return DONE;
  }
}

/** Writes into a copy of the CIB what the daemons would. */
export class DraftCluster extends ShellCluster {
  /** Nodes for which the fencer would be asked directly, so that no plan of the scheduler has their fencing. */
  readonly fenced: string[] = [];
  private readonly tools: ToolPort;

  constructor(session: Session, draft: CibPort, tools: ToolPort) {
    super(session, draft);
    this.tools = tools;
  }

  override async setTransient(
    node: string,
    name: string,
    value: string | undefined,
  ): Promise<void> {
    const { exit, err } = await this.tools.changeAttribute({ node, name, value });
    if (exit !== 0) throw new CrmError(err.trimEnd(), exit);
  }

  /** Its resources go where they would after a standby. */
  override async fence(node: string): Promise<void> {
    this.fenced.push(node);
    await this.setTransient(node, "standby", "on");
  }
}

/** What commands have made of the copy. */
export interface Tried {
  readonly doc: CibDoc;
  readonly warnings: readonly string[];
  /** Remote nodes that would be fenced. */
  readonly fenced: readonly string[];
}

/** Returns a shell that asks nobody and collects its messages. */
function quietShell(ports: Ports, force: boolean): { shell: Shell; messages: string[] } {
  const messages: string[] = [];
  const err = (text: string) => void messages.push(text.trimEnd());
  const terminal = { out: () => {}, err, columns: 80 };
  return {
    shell: new Shell(levels, ports, terminal, { force, wait: false, display: "plain" }),
    messages,
  };
}

/** Returns the CIB after commands of crm, each given as words. @throws CrmError with crm's message if one fails */
export async function tryCommands(
  session: Session,
  ports: Ports,
  doc: CibDoc,
  commands: readonly (readonly string[])[],
  isForced = true,
): Promise<Tried> {
  const cib = new DraftCib(doc.root);
  const tools = toolsPort(() => memorySession(session, cib));
  const cluster = new DraftCluster(session, cib, tools);
  const { shell, messages } = quietShell(
    { ...ports, cib, cluster, tools, addedRisks: async () => [] },
    isForced,
  );
  for (const words of commands) {
    // Within the level, an edit is not checked yet: the plan does that once, for all of them.
    const isEdit = words[0] === "configure";
    const isDone = isEdit
      ? (await shell.run(["configure"])) && (await shell.run(words.slice(1)))
      : await shell.run(words);
    if (!isDone || shell.failedLines.blockingCopy.length > 0)
      throw new CrmError(plainMessages(messages.join("\n"), undefined));
    if (!isEdit || shell.copy === undefined) continue;
    cib.root = shell.copy.root;
    shell.copy = undefined;
    await shell.run(["up"]);
  }
  const warnings = messages
    .filter((text) => text.startsWith("WARNING: "))
    .map((text) => plainMessages(text, undefined));
  return { doc: cibDoc(cib.root), warnings, fenced: cluster.fenced };
}
