/** Shared by corosync's tools: errors of its services, and names of nodes. */
import type { ToolResult } from "../../cli/tool.ts";
import { CorosyncError } from "../../client/corosync.ts";
import { CsError } from "../../wire/ipc/cs-error.ts";
import { IpcError } from "../../wire/ipc/transport.ts";

const errorNames = new Map<number, string>(
  Object.entries(CsError).map(([name, code]) => [
    code,
    name === "invalidParameter"
      ? "CS_ERR_INVALID_PARAM"
      : `CS_ERR_${name.replace(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`,
  ]),
);

/** The error codes that corosync's library reports for failed connections. */
const connectionErrorCodes: Readonly<Record<IpcError["code"], CsError>> = {
  refused: CsError.notExist,
  denied: CsError.access,
  again: CsError.tryAgain,
  closed: CsError.library,
  timeout: CsError.library,
  protocol: CsError.library,
};

/** Returns the code for an error of a service or its connection. Throws any other error again. */
export function errorCode(error: unknown): number {
  if (error instanceof CorosyncError) return error.code;
  if (error instanceof IpcError) return connectionErrorCodes[error.code];
  throw error;
}

/** Returns the name of an error's code, such as CS_ERR_NOT_EXIST. */
export function errorName(error: unknown): string {
  const code = errorCode(error);
  return errorNames.get(code) ?? String(code);
}

/** Returns the result of a failed tool: one line on stderr and exit code 1, as in the originals. */
export function failed(text: string): ToolResult {
  return { exit: 1, err: `${text}\n` };
}

/** Connects to a service. If that fails, returns the tool's result, with its own error message. */
export async function connectOrFail<T>(
  connect: () => Promise<T>,
  errorText: (name: string, code: number) => string,
): Promise<T | ToolResult> {
  try {
    return await connect();
  } catch (error) {
    return failed(errorText(errorName(error), errorCode(error)));
  }
}

/** Parses an integer between `minimum` and 2^31 - 1, like the original; undefined for anything else. */
export function wholeNumber(word: string, minimum: 0 | 1): number | undefined {
  const value = Number(word);
  return /^\d+$/.test(word) && value >= minimum && value <= 0x7fffffff ? value : undefined;
}

export function isResult(value: object): value is ToolResult {
  return "exit" in value;
}
