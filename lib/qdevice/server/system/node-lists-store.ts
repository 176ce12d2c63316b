/** Keeps the server's lists of nodes on disk. A faulty disk must not take the vote from every cluster, so it is only logged. */
import { dirname } from "node:path";
import { isRejection, messageOf } from "../../../base/error.ts";
import { formatOfJson, whyNewerFile } from "../../../base/formats.ts";
import { inputs } from "../../../base/input-kinds.ts";
import { parseJson } from "../../../base/json.ts";
import { makeFolder, readWhole, writeDurably } from "../../../runtime/disk.ts";
import { type NodeLists, nodeListsText, readNodeLists } from "../node-lists-file.ts";

export class NodeListsStore {
  /** The file is from a newer version of Quorate. */
  private isForeign = false;

  constructor(
    private readonly path: string,
    private readonly logError: (text: string) => void,
  ) {}

  read(): NodeLists {
    const data = readWhole(this.path, inputs.other);
    if (data === undefined) return new Map();
    const found = isRejection(data) ? data.text : this.listsIn(data);
    if (typeof found !== "string") return found;
    this.logError(
      `${found}. A removed host can get the vote until its former cluster has connected`,
    );
    return new Map();
  }

  /** Returns the lists, or why they cannot be read. */
  private listsIn(data: Uint8Array): NodeLists | string {
    const newer = whyNewerFile("nodeLists", formatOfJson(parseJson(data)), this.path);
    this.isForeign = newer !== undefined;
    return newer ?? readNodeLists(data) ?? `${this.path} is damaged`;
  }

  write(lists: NodeLists): void {
    const failure = this.isForeign ? undefined : this.tryWrite(nodeListsText(lists));
    if (failure === undefined) return;
    this.logError(`${failure}. After a restart of this server, a removed host can get the vote`);
  }

  /** Returns why it has failed. */
  private tryWrite(text: string): string | undefined {
    try {
      makeFolder(dirname(this.path));
    } catch (error) {
      return messageOf(error);
    }
    return writeDurably(this.path, new TextEncoder().encode(text))?.text;
  }
}
