/** Applies client requests to the CIB, with the result codes of the wire. lib/pacemaker/cib/operations.ts does the work. */
import { Errno } from "../../../base/errno.ts";
import { isRejection } from "../../../base/error.ts";
import { Rc, toLegacy } from "../../../base/result-code.ts";
import type { XmlElement } from "../../../base/xml/node.ts";
import { isRestricted, type User } from "../../cib/acl.ts";
import type { CibDoc } from "../../cib/document.ts";
import { applyRequest, CallOption, operationNamed } from "../../cib/operations.ts";
import type { Request } from "../messages.ts";
import { tryParse } from "../parse.ts";

/** The result of a request. `rc` is 0 or a negative legacy code. */
export interface AppliedRequest {
  readonly doc: CibDoc;
  readonly rc: number;
  readonly output: XmlElement | undefined;
  readonly configurationChanged: boolean;
  /** Why a change was refused, for the user who made it. */
  readonly reason?: string;
}

interface Requester {
  readonly now: number;
  readonly offset?: number;
  readonly origin?: string;
  readonly client?: string;
  readonly user: User;
}

/** Refusals whose code alone does not tell the user what to do. */
const explained: readonly number[] = [Rc.schemaValidation, Errno.EPROTONOSUPPORT];

function run(
  doc: CibDoc,
  op: string,
  section: string,
  options: number,
  data: XmlElement | undefined,
  requester: Requester,
): AppliedRequest {
  const operation = operationNamed(op);
  if (operation === undefined) {
    return { doc, rc: -Errno.EINVAL, output: undefined, configurationChanged: false };
  }
  const request = { op: operation, section: section === "" ? undefined : section, data, options };
  const { name, groups } = requester.user;
  const context = { ...requester, user: name, aclUser: name, aclGroups: groups };
  const outcome = applyRequest(doc, request, context);
  if (isRejection(outcome)) {
    const rc = -toLegacy(outcome.rc);
    const refused = { doc, rc: rc === 0 ? -Errno.EINVAL : rc, output: outcome.result };
    // The text could reveal parts of the CIB that a restricted user must not see; that of EINVAL is only about the request.
    const mayShowReason =
      outcome.rc === Errno.EINVAL ||
      (explained.includes(outcome.rc) && !isRestricted(doc.root, requester.user));
    return {
      ...refused,
      configurationChanged: false,
      ...(mayShowReason ? { reason: outcome.text } : {}),
    };
  }
  const dry = (options & CallOption.dryRun) !== 0;
  return {
    doc: dry ? doc : outcome.doc,
    rc: 0,
    output: outcome.result,
    configurationChanged: !dry && outcome.configurationChanged,
  };
}

/** Answers a query from our own copy of the CIB. */
export function queryCib(
  doc: CibDoc,
  section: string,
  options: number,
  user: User,
): AppliedRequest {
  return run(doc, "cib_query", section, options, undefined, { now: 0, user });
}

/** Applies a delivered request. `origin` is the name of the node that sent it. */
export function applyRequestMessage(doc: CibDoc, request: Request, origin: string): AppliedRequest {
  const data = request.body === "" ? undefined : tryParse(request.body, "call data");
  if (request.body !== "" && data === undefined) {
    return { doc, rc: -Errno.EINVAL, output: undefined, configurationChanged: false };
  }
  return run(doc, request.op, request.section, request.callOptions, data, {
    now: request.now,
    offset: request.offset,
    origin,
    client: request.client,
    user: { name: request.user, groups: request.groups ?? [] },
  });
}
