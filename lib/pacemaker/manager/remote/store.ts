/**
 * Keeps on disk what may be running on remote nodes. The status section ends with the last member, but a remote host goes on, and if
 * nobody can reach it at the next start, nothing else would tell that its resources must not be started elsewhere.
 */
import {
  attr,
  element,
  idOf,
  withAppended,
  withChildren,
  type XmlElement,
} from "../../../base/xml/node.ts";
import { writeXml } from "../../../base/xml/write.ts";
import { type CibDoc, cibDoc, withSection } from "../../cib/document.ts";
import { SERIAL } from "../../status/unreached.ts";
import type { Context, Timer } from "../context.ts";
import { tryParse } from "../parse.ts";
import { essence } from "./memory.ts";
import { connectionNames } from "./scheduling.ts";
import { remoteStates } from "./state.ts";

/** Name of the file, beside the CIB, and its first line. A `status` element follows. */
export const REMOTES_FILE = "quorate.remotes";
const FORMAT = "v1\n";
const RETRY_MS = 5000;

export interface StoredRemotes {
  /** The `status` element; missing if there is no valid file. */
  readonly remotes?: XmlElement;
  readonly errors: readonly string[];
}

/** Reads the file in this folder. */
export function readRemotes(
  folder: string,
  read: (path: string) => Uint8Array | undefined,
): StoredRemotes {
  const path = `${folder}/${REMOTES_FILE}`;
  const data = read(path);
  if (data === undefined) return { errors: [] };
  const text = new TextDecoder().decode(data);
  const remotes = text.startsWith(FORMAT) ? tryParse(text.slice(FORMAT.length), path) : undefined;
  if (remotes?.name === "status") return { remotes, errors: [] };
  return { errors: [`${path} is damaged: only the other nodes know what runs on remote nodes`] };
}

/** Returns the CIB with which a manager starts. */
export function withStoredRemotes(doc: CibDoc, remotes: XmlElement | undefined): CibDoc {
  if (remotes === undefined) return doc;
  const names = connectionNames(doc);
  const states = remotes.children.filter((state) => names.includes(idOf(state)));
  const others = (status: XmlElement) =>
    withChildren(
      status,
      status.children.filter((state) => !states.some((one) => idOf(one) === idOf(state))),
    );
  return cibDoc(
    withSection(doc.root, "status", (status = element("status")) =>
      withAppended(others(status), ...states),
    ),
  );
}

/** Returns what is stored of a remote node: after a restart, nobody is connected to it. */
function storedState(state: XmlElement): XmlElement {
  const name = idOf(state);
  const attrs = { id: name, uname: name, remote_node: "true", in_ccm: "false" };
  const { children } = essence(state);
  return element("node_state", { ...attrs, [SERIAL]: attr(state, SERIAL) }, children);
}

function textOf(remotes: XmlElement | undefined): string {
  return remotes?.children.length ? `${FORMAT}${writeXml(remotes)}` : "";
}

export class RemoteStore {
  private readonly path: string;
  private readonly timer: Timer;
  /** A write is in progress, or has failed. The timer expires after that. */
  private isBusy = false;
  /** What the file contains; "" if there is none, undefined after a failure. */
  private text: string | undefined;
  /** The failure has been logged. */
  private hasFailed = false;
  /** The states when `consider` was called last. */
  private states: readonly XmlElement[] = [];

  constructor(
    private readonly context: Context,
    private readonly doc: () => CibDoc,
  ) {
    this.path = `${context.config.cibFolder}/${REMOTES_FILE}`;
    this.text = textOf(context.config.stored.remotes);
    this.timer = context.timer("remote-store", () => {
      this.isBusy = false;
      this.save();
    });
  }

  /**
   * Stores changes. Those during a write share the next one, unless a connection has begun or ended: that may be the last thing that a
   * member does.
   */
  consider(): void {
    const [before, states] = [this.states, remoteStates(this.doc())];
    this.states = states;
    if (states.length === before.length && states.every((one, at) => one === before[at])) return;
    const phase = (state?: XmlElement) =>
      state && `${attr(state, "in_ccm")} ${attr(state, SERIAL)}`;
    if (!this.isBusy || states.some((one, at) => phase(one) !== phase(before[at]))) this.save();
  }

  private save(): void {
    const doc = this.doc();
    const names = connectionNames(doc);
    const states = remoteStates(doc).filter((state) => names.includes(idOf(state)));
    const text = textOf(element("status", {}, states.map(storedState)));
    this.hasFailed &&= this.text === undefined;
    if (text === this.text) return;
    this.text = text;
    const data = text === "" ? undefined : new TextEncoder().encode(text);
    this.context.effect({ kind: "persist", path: this.path, data, mode: 0o600 });
    this.isBusy = true;
    this.timer.setAfterWrites();
  }

  /** A file could not be written. Returns false if it is not ours. */
  persistFailed(path: string, reason: string): boolean {
    if (path !== this.path) return false;
    const consequence = "after a restart, only the other nodes know what runs on remote nodes";
    if (!this.hasFailed)
      this.context.log("error", `Cannot write ${path} (${reason}): ${consequence}`);
    this.hasFailed = true;
    this.text = undefined;
    this.isBusy = true;
    this.timer.set(RETRY_MS);
    return true;
  }
}
