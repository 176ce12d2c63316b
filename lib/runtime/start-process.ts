/** The one place where users' programs are started: agents, hooks, daemons of agents, and the command of `quorate maintain`. */

import { nodeFs } from "./engine/builtin.ts";
import { withAgentState, withOpenFiles } from "./ffi/inheritance.ts";
import { withKillableChildren } from "./oom.ts";
import { openFilesOf } from "./open-files.ts";

export interface ProcessOptions {
  readonly argv: readonly string[];
  /** The whole environment; default: ours. */
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string | undefined;
  readonly uid?: number;
  readonly gid?: number;
  /** Without it, the standard input is /dev/null. */
  readonly stdin?: string;
  /** A resource, fence or alert agent, which gets Pacemaker's umask and normal priority. */
  readonly isAgent?: boolean;
  /** It reads our standard input, and can open our terminal. */
  readonly isInteractive?: boolean;
  /** What it leaves running in the background can go on writing. */
  readonly sparesBackground?: boolean;
}

/** Never "pipe": Bun makes that a socket, which cannot be opened as /dev/stdout. */
type Stream = number | "ignore" | "inherit";

function hasTerminal(): boolean {
  try {
    nodeFs().closeSync(nodeFs().openSync("/dev/tty", "r"));
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns the file of a program that the kernel does not know, if it is a text: as with execvp, sh runs a script without `#!`.
 * Differs: an empty file is none, since it would report success for everything.
 */
function scriptNamed(name: string, env: ProcessOptions["env"], cwd?: string): string | undefined {
  const path = Bun.which(name, { PATH: (env ?? process.env)["PATH"] ?? "", ...(cwd && { cwd }) });
  const head = path === null ? undefined : nodeFs().readFileSync(path).subarray(0, 256);
  return head === undefined || head.length === 0 || head.includes(0) ? undefined : (path ?? "");
}

/** Starts a process in a session of its own. One that shares our terminal ignores its loss instead. @throws an error of the system */
export function startProcess(
  { argv, env, cwd, uid, gid, isAgent, isInteractive }: ProcessOptions,
  stdio: [Stream, Stream, Stream],
): Bun.Subprocess {
  const sharesTerminal = isInteractive === true && hasTerminal();
  const prefix = sharesTerminal ? ["/bin/sh", "-c", `trap '' HUP; exec "$@"`, "sh"] : [];
  const spawn = (words: readonly string[]) =>
    withOpenFiles(openFilesOf(env ?? {}), () =>
      Bun.spawn([...prefix, ...words], {
        detached: !sharesTerminal,
        stdio,
        // Bun's default has the variables of the engine, which were deleted from ours.
        env: env ?? process.env,
        ...(cwd === undefined ? {} : { cwd }),
        ...(uid === undefined ? {} : { uid }),
        ...(gid === undefined ? {} : { gid }),
      }),
    );
  const start = (): Bun.Subprocess => {
    try {
      return spawn(argv);
    } catch (error) {
      const isUnknown = error instanceof Error && "code" in error && error.code === "ENOEXEC";
      const script = isUnknown ? scriptNamed(argv[0] ?? "", env, cwd) : undefined;
      if (script === undefined) throw error;
      return spawn(["/bin/sh", script, ...argv.slice(1)]);
    }
  };
  return withKillableChildren(isAgent ? () => withAgentState(start) : start);
}
