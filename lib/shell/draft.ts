/**
 * A copy of the cluster's configuration on which commands of crm can be tried: they change the copy, and nothing reaches the cluster.
 * So a form or a button plans exactly the command that it shows.
 */

import { CrmError } from "../base/error.ts";
import { parseXml } from "../base/xml/parse.ts";
import { writeXml } from "../base/xml/write.ts";
import type { Session } from "../cli/tool.ts";
import type { CibPort, CommitOutcome, Ports, ToolPort } from "../crm/ports.ts";
import { type CibDoc, cibDoc } from "../pacemaker/cib/document.ts";
import { IpcError } from "../wire/ipc/transport.ts";
import { ShellCluster } from "./cluster-port.ts";
import { plainMessages } from "./crm-messages.ts";
import { levels } from "./levels/levels.ts";
import { Shell } from "./levels/shell.ts";
import { toolsPort } from "./tools-port.ts";

const DONE: CommitOutcome = { kind: "done" };

class DraftCib implements CibPort {
  readonly name = "draft";
  readonly live = false;
  doc: CibDoc;

  constructor(doc: CibDoc) {
    this.doc = doc;
  }

  async query(): Promise<CibDoc> {
    return this.doc;
  }

  queryConfiguration(): Promise<CibDoc> {
    return this.query();
  }

  async commit(_base: CibDoc, edited: CibDoc): Promise<CommitOutcome> {
    this.doc = edited;
    return DONE;
  }
}

/** Tools get the copy as this file, which exists only in memory. */
const DRAFT_FILE = "/draft.xml";

/** Returns the session for the tools that commands of crm call. They can reach neither the cluster nor a file of this host. */
function inMemory(session: Session, draft: DraftCib): Session {
  return {
    ...session,
    // The copy has only what the user can see. Whether it may be changed is decided when the command runs.
    env: { CIB_file: DRAFT_FILE },
    ipc: { connect: () => Promise.reject(new IpcError("refused", "this is only a plan")) },
    exists: (path) => path === DRAFT_FILE,
    readFile: async () => new TextEncoder().encode(writeXml(draft.doc.root)),
    writeFile: async (_path, data) => {
      draft.doc = cibDoc(
        parseXml(typeof data === "string" ? data : new TextDecoder().decode(data), DRAFT_FILE, {
          comments: true,
        }),
      );
    },
  };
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
  const cib = new DraftCib(doc);
  const tools = toolsPort(() => inMemory(session, cib));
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
    if (!isDone) throw new CrmError(plainMessages(messages.join("\n"), undefined));
    if (!isEdit || shell.copy === undefined) continue;
    cib.doc = cibDoc(shell.copy.root);
    shell.copy = undefined;
    await shell.run(["up"]);
  }
  const warnings = messages
    .filter((text) => text.startsWith("WARNING: "))
    .map((text) => plainMessages(text, undefined));
  return { doc: cib.doc, warnings, fenced: cluster.fenced };
}
