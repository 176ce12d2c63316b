/** Errors when opening or reading a CIB. They are separate from cib-source.ts because tools without a CIB do not load that. */
import { Errno } from "../base/errno.ts";
import { CrmError, messageOf } from "../base/error.ts";
import type { ExitCode } from "../base/exit.ts";
import { exitOfResult, Rc, resultText } from "../base/result-code.ts";
import { IpcError } from "../wire/ipc/transport.ts";

/** The CIB cannot be reached or read. */
export class CibSourceError extends CrmError {
  /** Result code as in lib/base/result-code.ts. */
  readonly rc: number;
  constructor(rc: number, message: string, exit: ExitCode = exitOfResult(rc)) {
    super(message, exit);
    this.rc = rc;
  }
}

/** Returns the result code for an error when opening or using a CIB; undefined for any other error. */
export function resultCodeOf(error: unknown): number | undefined {
  if (error instanceof CibSourceError) return error.rc;
  if (!(error instanceof IpcError)) return undefined;
  switch (error.code) {
    case "denied":
      return Errno.EACCES;
    case "again":
      return Errno.EAGAIN;
    case "timeout":
      return Errno.ETIMEDOUT;
    case "protocol":
      return Errno.EPROTO;
    default:
      return Errno.ENOTCONN;
  }
}

/** Returns the text of the result code of an error, and for a file that cannot be parsed also where and why. */
export function failureText(rc: number, error: unknown): string {
  return rc === Rc.unpackError ? `${resultText(rc)} (${messageOf(error)})` : resultText(rc);
}

/** Throws an error from opening or reading a CIB again, as `what: reason`, and any other error as it is. */
export function failWith(what: string, error: unknown): never {
  const rc = resultCodeOf(error);
  if (rc === undefined) throw error;
  throw new CrmError(`${what}: ${failureText(rc, error)}`, exitOfResult(rc));
}
