/**
 * Creates patchsets of format 2, and applies those of both formats (PATCHSETS.md). A patchset that cannot be applied
 * gives a Rejection with a result code in `rc`.
 */

import { Errno } from "../errno.ts";
import { type Rejection, reject } from "../error.ts";
import { Rc, resultText } from "../result-code.ts";
import { type Change, diffXml } from "./diff.ts";
import { isVersionedDigest, versionedDigest } from "./digest.ts";
import { ElementDraft, isAtStep, type PathStep, type Siblings } from "./draft.ts";
import { attr, child, childrenOf, element, withAttr, type XmlElement } from "./node.ts";
import { applyFormat1 } from "./patch-v1.ts";

/** A patchset that cannot be applied. */
export interface PatchRejection extends Rejection {
  /** A result code (lib/base/result-code.ts). */
  readonly rc: number;
}

function refuse(rc: number, why: string): PatchRejection {
  return { ...reject("patch", `${resultText(rc)}: ${why}`), rc };
}

/** Counts the changes of the status since the last change of the configuration. */
const UPDATES = "num_updates";
const VERSION_NAMES = ["admin_epoch", "epoch", UPDATES] as const;

function versionElement(name: string, root: XmlElement): XmlElement {
  const attrs = VERSION_NAMES.map((key) => [key, attr(root, key) ?? "0"] as const);
  return element(name, new Map(attrs));
}

export interface PatchsetOptions {
  /**
   * Include source and target version, which only a `cib` has. Default true. "configuration" leaves out the number of
   * updates of the source, so that the patchset still applies after the status has changed. Only our manager accepts that.
   */
  readonly versions?: boolean | "configuration";
  /** Include the versioned digest of the result: as newer versions of Pacemaker print it, or only if all versions agree about it. */
  readonly digest?: "newer" | "agreed" | undefined;
  /** Include attributes that only moved to another position. Default true. */
  readonly attrOrder?: boolean;
}

/** Returns the patchset (format 2) that turns `before` into `after`; undefined if they are equal. */
export function makePatchset(
  before: XmlElement,
  after: XmlElement,
  options: PatchsetOptions = {},
): XmlElement | undefined {
  const changes = diffXml(before, after, { attrOrder: options.attrOrder !== false });
  if (changes.length === 0) return undefined;
  const content: XmlElement[] = [];
  if (options.versions !== false) {
    const source = versionElement("source", before);
    const known =
      options.versions === "configuration" ? withAttr(source, UPDATES, undefined) : source;
    content.push(element("version", {}, [known, versionElement("target", after)]));
  }
  content.push(...changes.map(changeElement));
  return element("diff", { format: "2", digest: digestFor(after, options.digest) }, content);
}

function digestFor(after: XmlElement, wanted: PatchsetOptions["digest"]): string | undefined {
  if (wanted === undefined) return undefined;
  const { hex, isAgreed } = versionedDigest(after);
  return isAgreed || wanted === "newer" ? hex : undefined;
}

function changeElement(change: Change): XmlElement {
  const attrs = { operation: change.kind, path: change.path };
  switch (change.kind) {
    case "delete":
      return element("change", { ...attrs, position: change.position?.toString() });
    case "move":
      return element("change", { ...attrs, position: String(change.position) });
    case "create":
      return element("change", { ...attrs, position: String(change.position) }, [change.element]);
    case "modify": {
      const list = change.attrs.map(({ name, value }) =>
        element("change-attr", { name, operation: value === undefined ? "unset" : "set", value }),
      );
      return element("change", attrs, [
        element("change-list", {}, list),
        element("change-result", {}, [change.result]),
      ]);
    }
  }
}

/** Applies a patchset of either format to a document. */
export function applyPatchset(
  root: XmlElement,
  patchset: XmlElement,
  options: { readonly checkVersions?: boolean } = {},
): XmlElement | PatchRejection {
  if (patchset.name !== "diff") return refuse(Rc.badXmlPatch, "the patchset is not a <diff>");
  const format = attr(patchset, "format") ?? "1";
  if (format === "1") return applyFormat1(root, patchset) ?? refuse(Rc.diffFailed, "digest");
  if (format !== "2") return refuse(Errno.EINVAL, `unknown patchset format '${format}'`);
  if (options.checkVersions !== false && root.name === "cib") {
    const problem = versionProblem(root, patchset);
    if (problem !== undefined) return problem;
  }
  const copy = new WorkingCopy(root);
  const problem = copy.apply(childrenOf(patchset, "change"));
  if (problem !== undefined) return problem;
  const result = copy.result();
  const digest = attr(patchset, "digest");
  if (digest !== undefined && !isVersionedDigest(result, digest)) {
    return refuse(Rc.diffFailed, "the digest of the result does not match the patchset's");
  }
  return result;
}

function numbers(node: XmlElement): readonly number[] {
  return VERSION_NAMES.map((name) => Number.parseInt(attr(node, name) ?? "0", 10) || 0);
}

function compareNumbers(a: readonly number[], b: readonly number[]): number {
  for (let i = 0; i < a.length; i++) {
    const difference = a[i]! - b[i]!;
    if (difference !== 0) return difference;
  }
  return 0;
}

function versionProblem(root: XmlElement, patchset: XmlElement): PatchRejection | undefined {
  const version = child(patchset, "version");
  if (version === undefined) return undefined;
  const source = child(version, "source");
  const target = child(version, "target");
  if (source === undefined || target === undefined) return undefined;
  const ignoresUpdates = attr(source, UPDATES) === undefined;
  const current = numbers(ignoresUpdates ? withAttr(root, UPDATES, undefined) : root);
  const text = `the patchset is for version ${numbers(source).join(".")}, the CIB has ${current.join(".")}`;
  const difference = compareNumbers(current, numbers(source));
  if (difference < 0) return refuse(Rc.diffFailed, text);
  if (difference > 0) return refuse(Rc.oldData, text);
  if (compareNumbers(numbers(target), numbers(source)) <= 0) {
    return refuse(Rc.oldData, "the patchset does not lead to a newer version");
  }
  return undefined;
}

/** A mutable copy of a tree: drafts on the paths to what is changed, shared elements everywhere else. */
class WorkingCopy {
  private root: ElementDraft | undefined;
  private failed: PatchRejection | undefined;

  constructor(root: XmlElement) {
    this.root = new ElementDraft(root, undefined);
  }

  apply(changes: readonly XmlElement[]): PatchRejection | undefined {
    const later: { readonly position: number; readonly change: XmlElement; draft: ElementDraft }[] =
      [];
    for (const change of changes) {
      const operation = attr(change, "operation");
      const path = attr(change, "path") ?? "";
      const position = Number.parseInt(attr(change, "position") ?? "-1", 10);
      const draft = this.find(path, position);
      if (draft === undefined) {
        if (operation !== "delete") this.fail(`there is nothing at ${path}`);
        continue;
      }
      if (operation === "delete") this.remove(draft);
      else if (operation === "modify") this.modify(draft, change);
      else if (operation === "create") later.push({ position, change, draft });
      else if (operation === "move") {
        draft.parent?.children.moveToEnd(draft);
        later.push({ position, change, draft });
      } else this.fail(`unknown operation '${operation ?? ""}'`);
    }
    later.sort((a, b) => a.position - b.position);
    for (const { position, change, draft } of later) {
      if (attr(change, "operation") === "create") this.create(draft, change, position);
      else this.move(draft, position);
    }
    return this.failed;
  }

  result(): XmlElement {
    return this.root === undefined ? element("cib") : this.root.finish();
  }

  private fail(why: string): void {
    this.failed ??= refuse(Rc.diffFailed, why);
  }

  private find(path: string, position: number): ElementDraft | undefined {
    const steps = parsePath(path);
    let draft = this.root;
    if (steps === undefined || draft === undefined) return undefined;
    const first = steps[0];
    if (first === undefined || !isAtStep(draft.node, first)) return undefined;
    for (const step of steps.slice(1)) {
      const children: Siblings | undefined = draft?.children;
      draft = step.name === "comment" ? children?.comment(position) : children?.first(step);
    }
    return draft;
  }

  private remove(draft: ElementDraft): void {
    if (draft.parent === undefined) this.root = undefined;
    else draft.parent.children.remove(draft);
  }

  private modify(draft: ElementDraft, change: XmlElement): void {
    const result = child(change, "change-result")?.children[0];
    if (result === undefined) {
      this.failed ??= refuse(Errno.ENOMSG, "a modification has no change-result");
      return;
    }
    draft.setAttrs(result.attrs);
  }

  private create(parent: ElementDraft, change: XmlElement, position: number): void {
    const created = change.children[0];
    if (created === undefined) {
      this.fail("a creation has no element");
      return;
    }
    const at = position < 0 ? Number.POSITIVE_INFINITY : position;
    parent.children.insert(new ElementDraft(created, parent), at);
  }

  private move(draft: ElementDraft, position: number): void {
    if (draft.parent === undefined) return;
    draft.parent.children.remove(draft);
    if (draft.parent.children.insert(draft, position) !== position)
      this.fail(`cannot move an element to position ${position}`);
  }
}

/** Splits "/cib/…/nvpair[@id='x']" into steps; undefined if it is not such a path. */
function parsePath(path: string): readonly PathStep[] | undefined {
  const steps: PathStep[] = [];
  const step = /\/([^/[\]]+)(?:\[@id=(?:'([^']*)'|"([^"]*)")\])?/y;
  step.lastIndex = 0;
  while (step.lastIndex < path.length) {
    const match = step.exec(path);
    if (match === null) return undefined;
    steps.push({ name: match[1] ?? "", id: match[2] ?? match[3] });
  }
  return steps;
}

/** Returns a copy with the version of another document, for comparisons that ignore it. */
export function withVersionsOf(other: XmlElement, root: XmlElement): XmlElement {
  return VERSION_NAMES.reduce((result, name) => withAttr(result, name, attr(other, name)), root);
}
