/**
 * Applies requests to a CIB. Each operation is a pure function; around it, access rules, validity and the version are taken
 * care of (RULES.md "Operations", "Versions"). The daemon, tools that work on files or shadow copies, and the simulator all
 * use this.
 *
 * Example: applyRequest(doc, { op: "cib_delete", data: element("primitive", { id: "ip" }) }, { now }) returns the new
 * document.
 */
import { Errno } from "../../base/errno.ts";
import { isRejection } from "../../base/error.ts";
import { limits } from "../../base/limits.ts";
import { Rc } from "../../base/result-code.ts";
import { hasName } from "../../base/table.ts";
import { ctimeText } from "../../base/time/iso8601.ts";
import { sameXml } from "../../base/xml/diff.ts";
import { attr, childrenOf, withAttr, type XmlElement } from "../../base/xml/node.ts";
import { aclsEnabled, checkWrite, filterRead, isRestricted } from "./acl.ts";
import {
  type CibDoc,
  cibDoc,
  compareVersions,
  raiseVersion,
  sectionOf,
  versionText,
} from "./document.ts";
import { bump, create, erase, modify, patch, remove, replace, upgrade } from "./edit.ts";
import { rawClusterOption } from "./properties.ts";
import { query } from "./query.ts";
import {
  type CibContext,
  type CibEdit,
  type CibOperation,
  type CibOutcome,
  type CibRejection,
  type CibRequest,
  refuse,
} from "./request.ts";
import { schemaOf, unknownFeatureSetText } from "./schema.ts";
import { withNodeTypes } from "./spelling.ts";
import { insteadOf, refusesFormerOptions } from "./upgrade-2.ts";
import { addedProblems, problemText, type ValidationProblem } from "./validate.ts";

export { emptyCib } from "./empty.ts";
export {
  CallOption,
  type CibContext,
  type CibOperation,
  type CibOutcome,
  type CibRejection,
  type CibRequest,
} from "./request.ts";

import { withWholeStarts } from "./service-stops.ts";

const operations: Readonly<Record<CibOperation, CibEdit>> = {
  cib_query: (root, request) => query(root, request),
  cib_create: create,
  cib_modify: modify,
  cib_replace: replace,
  cib_delete: remove,
  cib_erase: erase,
  cib_bump: bump,
  cib_apply_diff: patch,
  cib_upgrade: upgrade,
};

/** Returns whether an operation can change the CIB. */
export function isWrite(op: CibOperation): boolean {
  return op !== "cib_query";
}

/** Returns the operation with this name on the wire, undefined if there is none. */
export function operationNamed(name: string): CibOperation | undefined {
  return hasName(operations, name) ? name : undefined;
}

/** Applies one request. `doc` stays as it is; the outcome has the new document. */
export function applyRequest(
  doc: CibDoc,
  request: CibRequest,
  context: CibContext,
): CibOutcome | CibRejection {
  if (!isWrite(request.op)) return readRequest(doc, request, context);
  const edited = operations[request.op](doc.root, request, context);
  if (isRejection(edited)) return withReadableResult(edited, context, doc);
  const { aclUser, aclGroups = [] } = context;
  // Users without write access must not raise the version either.
  const mayRewrite = !isRestricted(doc.root, { name: aclUser ?? "", groups: aclGroups });
  if (
    edited.root === undefined ||
    (!(mayRewrite && rewrites(doc, request, edited.root)) && sameXml(edited.root, doc.root))
  ) {
    const outcome = { doc, changed: false, configurationChanged: false };
    return edited.result === undefined ? outcome : { ...outcome, result: edited.result };
  }
  const isLimitedPatch = !mayRewrite && request.op === "cib_apply_diff";
  const checked = isLimitedPatch ? withoutNextVersion(doc.root, edited.root) : edited.root;
  const verdict = checkWrite(doc.root, checked, aclUser, aclGroups);
  const notes = verdict.notes.length === 0 ? {} : { aclNotes: verdict.notes };
  if (!verdict.allowed) return { ...refuse(Errno.EACCES), ...notes };
  // Whoever may start a service needs no permission for the rest of its stop.
  const whole = withWholeStarts(doc.root, edited.root);
  const finished = finish(doc, whole, request, context);
  if (isRejection(finished)) return withReadableResult(finished, context, doc);
  const result = edited.result === undefined ? {} : { result: edited.result };
  return { ...finished, ...result, ...notes };
}

/**
 * A patch contains the version that its changes cause, and nobody needs a permission for that. Without any other change, it stays: a
 * user who can change nothing must not raise the version.
 */
function withoutNextVersion(before: XmlElement, edited: XmlElement): XmlElement {
  const next = cibDoc(raiseVersion(before, true)).version;
  if (compareVersions(cibDoc(edited).version, next) !== 0) return edited;
  const names = [...versionAttributes];
  const bare = names.reduce((root, name) => withAttr(root, name, attr(before, name)), edited);
  return sameXml(bare, before) ? edited : bare;
}

/** A user under access rules gets a search whose cost is in proportion to the document. */
function readerVisits(root: XmlElement): number {
  const count = (node: XmlElement): number => node.children.reduce((sum, c) => sum + count(c), 1);
  return Math.min(limits.xpathVisits, 100_000 + 50 * count(root));
}

function readRequest(
  doc: CibDoc,
  request: CibRequest,
  context: CibContext,
): CibOutcome | CibRejection {
  const readable = filterRead(doc.root, context.aclUser, context.aclGroups);
  if (isRejection(readable)) return readable;
  const isLimited = isRestricted(doc.root, { name: context.aclUser ?? "", groups: [] });
  const answer = query(readable, request, isLimited ? readerVisits(readable) : undefined);
  if (isRejection(answer)) return answer;
  const outcome = { doc, changed: false, configurationChanged: false };
  return answer.result === undefined ? outcome : { ...outcome, result: answer.result };
}

/** Removes what the user may not see from the document that explains a refusal. */
function withReadableResult(
  rejection: CibRejection,
  context: CibContext,
  doc: CibDoc,
): CibRejection {
  if (rejection.result === undefined || rejection.result.name !== "cib") return rejection;
  const readable = filterRead(rejection.result, context.aclUser, context.aclGroups, doc.root);
  const { result: _, ...bare } = rejection;
  return isRejection(readable) ? bare : { ...bare, result: readable };
}

/** Completes a change: checks version and validity, raises the version and records who made the change. */
function finish(
  doc: CibDoc,
  edited: XmlElement,
  request: CibRequest,
  context: CibContext,
): CibOutcome | CibRejection {
  const configurationChanged =
    rewrites(doc, request, edited) || changedConfiguration(doc.root, edited);
  const given = cibDoc(edited);
  if (isOlder(doc, given)) {
    const text = `${versionText(given.version)} is older than ${versionText(doc.version)}`;
    return refuse(Rc.oldData, text);
  }
  const { adminEpoch } = given.version;
  const highest = Math.floor(limits.cibVersionPart / 2);
  if (adminEpoch > Math.max(highest, doc.version.adminEpoch + 1)) {
    return refuse(Errno.EINVAL, `admin_epoch ${adminEpoch} is above the maximum of ${highest}`);
  }
  const unsupported = featureSetProblem(doc.root, edited, context);
  if (unsupported !== undefined) return refuse(Errno.EPROTONOSUPPORT, unsupported);
  if (isTooDeep(doc.root, edited, 1)) {
    return refuse(Errno.EINVAL, `elements are nested deeper than ${limits.xmlDepth} levels`);
  }
  let root = configurationChanged ? withNodeTypes(edited) : edited;
  if (!carriesVersion(doc, given, request)) root = raiseVersion(root, configurationChanged);
  if (configurationChanged && context.origin !== undefined) root = recordWriter(root, context);
  if (configurationChanged || rootAttrsChanged(doc.root, edited)) {
    const problems = [...addedProblems(doc.root, root), ...outdatedOptions(doc.root, root)];
    if (problems.length > 0) {
      return refuse(Rc.schemaValidation, problems.map(problemText).join("\n"), root);
    }
  }
  return { doc: cibDoc(root), changed: true, configurationChanged };
}

/** Returns why a live cluster cannot take the feature set of a changed CIB. The one that it has already never prevents a change. */
function featureSetProblem(
  before: XmlElement,
  after: XmlElement,
  context: CibContext,
): string | undefined {
  const feature = attr(after, "crm_feature_set");
  if (context.origin === undefined || feature === undefined) return undefined;
  return feature === attr(before, "crm_feature_set") ? undefined : unknownFeatureSetText(feature);
}

/** Returns whether an element of the configuration was replaced, which raises the version even if the new one is equal. */
function rewrites(doc: CibDoc, request: CibRequest, edited: XmlElement): boolean {
  if (request.op !== "cib_replace" || request.data === undefined) return false;
  const isPart = !/^(cib|configuration|status)$/.test(request.data.name);
  return isPart && sectionOf(edited, "configuration") !== sectionOf(doc.root, "configuration");
}

/** Checks the depth of changed elements: many small requests must not add up to a document that no parser accepts. */
function isTooDeep(before: XmlElement | undefined, after: XmlElement, depth: number): boolean {
  if (before === after) return false;
  if (depth > limits.xmlDepth) return true;
  return after.children.some((c, i) => isTooDeep(before?.children[i], c, depth + 1));
}

/** Returns whether admin_epoch and epoch have decreased; num_updates may be reset within an epoch. */
function isOlder(before: CibDoc, after: CibDoc): boolean {
  return (
    compareVersions({ ...after.version, numUpdates: 0 }, { ...before.version, numUpdates: 0 }) < 0
  );
}

/** Returns whether the result has a newer version already, from the patchset. */
function carriesVersion(before: CibDoc, after: CibDoc, request: CibRequest): boolean {
  return request.op === "cib_apply_diff" && compareVersions(after.version, before.version) > 0;
}

function changedConfiguration(before: XmlElement, after: XmlElement): boolean {
  const a = sectionOf(before, "configuration");
  const b = sectionOf(after, "configuration");
  if (a === undefined || b === undefined) return a !== b;
  return !sameXml(a, b);
}

const versionAttributes: ReadonlySet<string> = new Set(["admin_epoch", "epoch", "num_updates"]);

function rootAttrsChanged(before: XmlElement, after: XmlElement): boolean {
  for (const name of new Set([...before.attrs.keys(), ...after.attrs.keys()])) {
    if (!versionAttributes.has(name) && attr(before, name) !== attr(after, name)) return true;
  }
  const names = (root: XmlElement) => root.children.map((c) => c.name).join(" ");
  return names(before) !== names(after);
}

/**
 * Returns a problem for each new cluster option that the schema no longer has. Options that the CIB had before are accepted:
 * otherwise nothing else in it could be changed.
 */
function outdatedOptions(before: XmlElement, after: XmlElement): readonly ValidationProblem[] {
  const schema = schemaOf(attr(after, "validate-with"));
  const [old, now] = [sectionOf(before, "crm_config"), sectionOf(after, "crm_config")];
  if (typeof schema !== "number" || !refusesFormerOptions(schema)) return [];
  if (now === undefined || now === old) return [];
  const namesIn = (section: XmlElement | undefined) =>
    (section?.children ?? []).flatMap((set) =>
      childrenOf(set, "nvpair").map((pair) => attr(pair, "name") ?? ""),
    );
  const known = new Set(namesIn(old));
  return namesIn(now).flatMap((name) => {
    const hint = known.has(name) ? undefined : insteadOf(name);
    if (hint === undefined) return [];
    const text = `there is no cluster option ${name} in this schema`;
    return [{ path: "/cib/configuration/crm_config", element: "nvpair", text, hint }];
  });
}

/** Records who changed the configuration, and when (schema 1.2 and later). */
function recordWriter(root: XmlElement, context: CibContext): XmlElement {
  const schema = schemaOf(attr(root, "validate-with"));
  if (typeof schema === "number" && schema < 102) return root;
  const written = ctimeText({ epoch: Math.floor(context.now), offset: context.offset ?? 0 });
  let result = withAttr(root, "cib-last-written", written);
  result = withAttr(result, "update-origin", context.origin);
  result = withAttr(result, "update-client", context.client ?? "unknown");
  // With the plugin, Pacemaker records users only if access rules are enabled.
  const plugin = rawClusterOption(root, "cluster-infrastructure")?.includes("with plugin") === true;
  const user = plugin && !aclsEnabled(root) ? undefined : (context.user ?? "root");
  return withAttr(result, "update-user", user);
}
