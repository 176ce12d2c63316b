/** Turns errors of system calls into messages and exit codes. Separate from disk.ts, which small tools do not load. */
import { messageOf } from "../base/error.ts";
import { Exit, type ExitCode } from "../base/exit.ts";
import { table } from "../base/table.ts";

interface Wording {
  readonly text: string;
  readonly exit: ExitCode;
  /** What the user can do about it. */
  readonly advice?: string;
}

const wordings = table<Wording>({
  ENOENT: { text: "No such file or directory", exit: Exit.noInput },
  EACCES: {
    text: "Permission denied",
    exit: Exit.insufficientPrivileges,
    advice: "run this as root, or give this user access",
  },
  EPERM: {
    text: "Operation not permitted",
    exit: Exit.insufficientPrivileges,
    advice: "run this as root",
  },
  ENOTDIR: {
    text: "Not a directory",
    exit: Exit.ioError,
    advice: "part of the path is a file, not a directory: use another path",
  },
  EISDIR: { text: "Is a directory", exit: Exit.ioError, advice: "use the name of a file" },
  EEXIST: {
    text: "File exists",
    exit: Exit.cannotCreate,
    advice: "move it away, or use another path",
  },
  EADDRINUSE: { text: "Address already in use", exit: Exit.unavailable },
  ECONNREFUSED: { text: "Connection refused", exit: Exit.unavailable },
  ENOSPC: { text: "No space left on device", exit: Exit.ioError, advice: "free some disk space" },
  EDQUOT: { text: "Disk quota exceeded", exit: Exit.ioError, advice: "free some disk space" },
  EBUSY: {
    text: "Device or resource busy",
    exit: Exit.ioError,
    advice: "it is mounted, or another program has it open",
  },
  EIO: { text: "Input/output error", exit: Exit.ioError },
  EROFS: {
    text: "Read-only file system",
    exit: Exit.cannotCreate,
    advice: "mount it writable, or use another path",
  },
});

/** Returns the errno name of a file system error ("ENOSPC"), or the error's message if it has none. */
export function diskErrorCode(error: unknown): string {
  if (error instanceof Error && "code" in error && typeof error.code === "string") {
    return error.code;
  }
  return messageOf(error);
}

/** Returns whether a call has failed only because the process or the host has no descriptor left. */
export function isLackOfDescriptors(error: unknown): boolean {
  return ["EMFILE", "ENFILE"].includes(diskErrorCode(error));
}

/** Returns the system's message for a failed operation on `path`, and the exit code for tools. */
export function diskErrorText(path: string, error: unknown): { text: string; exit: ExitCode } {
  const code = diskErrorCode(error);
  const { text, exit } = wordings[code] ?? { text: code, exit: Exit.ioError };
  return { text: `${path}: ${text}`, exit };
}

/**
 * Describes an unexpected error in one line: what the system refused and what can be done about it. Otherwise it is an
 * internal error; its source text, which the engine would print, is left out.
 */
export function explainError(error: unknown): { readonly text: string; readonly exit: ExitCode } {
  const code = diskErrorCode(error);
  if (!(error instanceof Error) || !("syscall" in error) || !/^E[A-Z0-9]+$/.test(code)) {
    return { text: `internal error: ${code.split("\n", 1)[0]}`, exit: Exit.software };
  }
  const path = "path" in error ? String(error.path) : String(error.syscall);
  const { text, exit } = diskErrorText(path, error);
  const advice = wordings[code]?.advice;
  return { text: advice === undefined ? text : `${text} (${advice})`, exit };
}
