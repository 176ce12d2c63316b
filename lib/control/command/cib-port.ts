/**
 * The shell's CIB: the running cluster's, a file (CIB_file) or a shadow CIB (CIB_shadow, `cib use`). Changes are patches for
 * the version that the shell read, so they never overwrite another change of the configuration. Status updates do not matter.
 */

import { Errno } from "../../base/errno.ts";
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { exitOfResult, Rc, resultText } from "../../base/result-code.ts";
import { sameXml } from "../../base/xml/diff.ts";
import { attr, withAttr, type XmlElement } from "../../base/xml/node.ts";
import type { Session } from "../../cli/tool.ts";
import {
  type CibAnswer,
  type CibSource,
  openCib,
  readCibFile,
  shadowDirectory,
  shadowPath,
  writeCibFile,
} from "../../client/cib-source.ts";
import type { CibPort, CommitOutcome, ShadowPort } from "../../crm/ports.ts";
import { clientOfCommand } from "../../pacemaker/cib/client-name.ts";
import { type CibDoc, raiseVersion, sectionOf, withSection } from "../../pacemaker/cib/document.ts";
import { emptyCib } from "../../pacemaker/cib/empty.ts";
import { spelledFor } from "../../pacemaker/cib/spelling.ts";
import { nodeFs } from "../../runtime/engine/builtin.ts";
import { IpcError } from "../../wire/ipc/transport.ts";

/** How often a change is applied to a newer version before giving up. */
const MAX_ATTEMPTS = 10;

/** The result code of a patchset, 0 for success, and the details of a failure if it has any. */
type PatchResult = Pick<CibAnswer, "rc" | "why">;

/** The place where a CIB is stored. */
interface Store {
  readonly name: string;
  readonly live: boolean;
  read(): Promise<CibDoc>;
  /** Like `read`, but the status can be empty. */
  readConfiguration(): Promise<CibDoc>;
  /** Whether patchsets can leave out the version of the status, which changes all the time. */
  readonly ignoresStatus: boolean;
  patch(patchset: XmlElement): Promise<PatchResult>;
}

/** Returns whether two versions have the same configuration. */
function sameConfiguration(a: CibDoc, b: CibDoc): boolean {
  const [x, y] = [a, b].map((doc) => sectionOf(doc.root, "configuration"));
  if (x === undefined || y === undefined) return x === y;
  return attr(a.root, "validate-with") === attr(b.root, "validate-with") && sameXml(x, y);
}

/** Returns `now` with the edited configuration and the next epoch. */
function nextVersion(now: CibDoc, edited: CibDoc): XmlElement {
  const mine = sectionOf(edited.root, "configuration");
  const root = withSection(now.root, "configuration", (known) =>
    mine === undefined ? known : spelledFor(edited.root, mine, known),
  );
  const schema = withAttr(root, "validate-with", attr(edited.root, "validate-with"));
  return raiseVersion(schema, true);
}

/** Result codes for a patch that is based on another version. */
const staleCodes = new Set<number>([Rc.diffFailed, Rc.oldData, Rc.diffResync]);

/** Result codes for a write that the other nodes have not confirmed, or that no disk has saved (lib/SAFETY.md "Safety rules" 4). */
const unconfirmedCodes = new Set<number>([Errno.ETIME, Errno.ENOSPC, Errno.EIO]);

async function commitTo(store: Store, base: CibDoc, edited: CibDoc): Promise<CommitOutcome> {
  for (let attempt = 1; ; attempt++) {
    // Normally nothing has changed since the version was read; if it has, the patch is refused.
    const now = attempt === 1 ? base : await store.read();
    if (!sameConfiguration(base, now)) return { kind: "stale", read: base.version, current: now };
    const { makePatchset } = await import("../../base/xml/patch.ts");
    const versions = store.ignoresStatus ? "configuration" : true;
    const patchset = makePatchset(now.root, nextVersion(now, edited), { versions });
    if (patchset === undefined) return { kind: "done" };
    const { rc, why } = await store.patch(patchset);
    if (rc === 0) return { kind: "done" };
    if (staleCodes.has(rc) && attempt < MAX_ATTEMPTS) continue;
    const text = why ?? resultText(rc);
    if (store.live && unconfirmedCodes.has(Math.abs(rc)))
      return { kind: "refused", text: `${text}; the change may be in effect`, mayBeInEffect: true };
    const isDenied = exitOfResult(rc) === Exit.insufficientPrivileges;
    return { kind: "refused", text, ...(isDenied && { isDenied }) };
  }
}

/** A CIB file. It is read again for each operation, because another program may have changed it. */
class FileStore implements Store {
  readonly live = false;
  readonly ignoresStatus = true;
  readonly name: string;
  readonly path: string;
  private readonly session: Session;

  constructor(session: Session, name: string, path: string) {
    this.session = session;
    this.name = name;
    this.path = path;
  }

  async read(): Promise<CibDoc> {
    return await readCibFile(this.session, this.path);
  }

  readConfiguration(): Promise<CibDoc> {
    return this.read();
  }

  async patch(patchset: XmlElement): Promise<PatchResult> {
    const source = await openCib(this.session, { file: this.path });
    const { rc, why } = await source.apply({ op: "cib_apply_diff", data: patchset });
    return { rc, why };
  }

  async write(doc: CibDoc): Promise<void> {
    await writeCibFile(this.session, this.path, doc);
  }
}

class LiveStore implements Store {
  readonly name = "live";
  readonly live = true;
  private readonly session: Session;
  private source: CibSource | undefined;
  private opening: Promise<CibSource> | undefined;

  constructor(session: Session) {
    this.session = session;
  }

  get ignoresStatus(): boolean {
    return this.source?.ignoresStatus === true;
  }

  /** Begins to connect, so that other work can be done in the meantime. */
  prepare(): void {
    this.opening = this.open();
    // Whoever needs the connection gets the error.
    this.opening.catch(() => {});
  }

  async read(): Promise<CibDoc> {
    return await this.withReconnect((source) => source.document());
  }

  async readConfiguration(): Promise<CibDoc> {
    return await this.withReconnect((source) => source.configuration());
  }

  async patch(patchset: XmlElement): Promise<PatchResult> {
    const request = { op: "cib_apply_diff", data: patchset } as const;
    const { rc, why } = await (await this.opened()).apply(request);
    return { rc, why };
  }

  /**
   * Runs a query. If an existing connection fails, repeats the query on a new one, since the manager may have been restarted.
   */
  private async withReconnect<T>(query: (source: CibSource) => Promise<T>): Promise<T> {
    const wasConnected = this.source !== undefined;
    try {
      return await query(await this.opened());
    } catch (error) {
      this.source?.close();
      this.source = undefined;
      if (!wasConnected || !(error instanceof IpcError)) throw error;
      return await query(await this.opened());
    }
  }

  private async opened(): Promise<CibSource> {
    const opening = this.opening;
    this.opening = undefined;
    this.source ??= await (opening ?? this.open());
    return this.source;
  }

  private open(): Promise<CibSource> {
    // Changes by crm are recorded as made by cibadmin, because the original crm runs cibadmin for them.
    const name = this.session.program;
    const traditional = name === "crm_resource" ? name : "cibadmin";
    const program = /^(crm|cibadmin)|[_-]/.test(name) ? traditional : clientOfCommand(name);
    return openCib({ ...this.session, program }, { ignoreShadow: true });
  }
}

/** The CIB in use, and the shadow CIBs. */
export class ShellCib implements CibPort, ShadowPort {
  private readonly main: FileStore | LiveStore;
  private readonly session: Session;
  private readonly folder: string;
  private shadow: FileStore | undefined;

  constructor(session: Session) {
    const file = session.env["CIB_file"];
    this.session = session;
    this.main =
      file === undefined || file === ""
        ? new LiveStore(session)
        : new FileStore(session, "live", file);
    this.folder = shadowDirectory(session);
    const shadow = session.env["CIB_shadow"];
    if (shadow !== undefined && shadow !== "") this.shadow = this.named(shadow);
  }

  private get store(): Store {
    return this.shadow ?? this.main;
  }

  get name(): string {
    return this.store.name;
  }

  get live(): boolean {
    return this.store.live;
  }

  prepare(): void {
    if (this.store instanceof LiveStore) this.store.prepare();
  }

  query(): Promise<CibDoc> {
    return this.store.read();
  }

  queryConfiguration(): Promise<CibDoc> {
    return this.store.readConfiguration();
  }

  commit(base: CibDoc, edited: CibDoc): Promise<CommitOutcome> {
    return commitTo(this.store, base, edited);
  }

  async list(): Promise<readonly string[]> {
    try {
      const names = nodeFs()
        .readdirSync(this.folder)
        .filter((n) => /^shadow\.[\w-]+$/.test(n));
      return names.map((n) => n.slice("shadow.".length)).sort();
    } catch {
      return [];
    }
  }

  async create(
    name: string,
    options: { readonly force: boolean; readonly empty: boolean },
  ): Promise<void> {
    const store = this.named(name);
    if (!options.force && this.session.exists(store.path)) {
      throw new CrmError(`${name}: this shadow CIB already exists; use "force" to replace it`);
    }
    await store.write(options.empty ? emptyCib() : await this.main.read());
  }

  async use(name: string | undefined): Promise<void> {
    if (name === undefined) {
      this.shadow = undefined;
      return;
    }
    const store = this.named(name);
    if (!this.session.exists(store.path)) throw new CrmError(`${name}: no such shadow CIB`);
    this.shadow = store;
  }

  async remove(name: string): Promise<void> {
    const store = this.named(name);
    if (!this.session.exists(store.path)) throw new CrmError(`${name}: no such shadow CIB`);
    await this.session.removeFile(store.path);
  }

  original(): CibPort {
    const { main } = this;
    return {
      name: main.name,
      live: main.live,
      query: () => main.read(),
      queryConfiguration: () => main.readConfiguration(),
      commit: (base, edited) => commitTo(main, base, edited),
    };
  }

  read(name: string): Promise<CibDoc> {
    return this.named(name).read();
  }

  private named(name: string): FileStore {
    return new FileStore(this.session, name, shadowPath(this.session, name));
  }
}
