/** Runs commands as root on other hosts. Another user needs sudo without a password. On a terminal, ssh can ask for the password of the login. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { shellQuote } from "../../../base/shell-quote.ts";
import type { Session } from "../../../cli/tool.ts";
import type { ProgramResult } from "../../../crm/ports.ts";
import { isTerminal } from "../../../runtime/terminal.ts";

/** The exit code with which ssh says that it has not run the command, or has lost it. */
const SSH_FAILED = 255;
export const NOT_FOUND = 127;
/** Longer than a cluster waits for its services to stop. */
const COMMAND_MS = 30 * 60_000;
const OPTIONS = [
  "StrictHostKeyChecking=accept-new",
  "ConnectTimeout=10",
  "ServerAliveInterval=10",
  "LogLevel=ERROR",
];
/** The commands of a login often lack the folders of root. */
const WITH_PATH = "PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin";

export interface Login {
  readonly user: string;
  readonly host: string;
}

/** Reads [USER@]HOST. @throws CrmError */
export function loginOf(text: string): Login {
  const [, user = "root", host] = /^(?:(\w[\w.-]*)@)?([\w:][\w.:-]*)$/.exec(text) ?? [];
  if (host === undefined) throw new CrmError(`'${text}' is not [USER@]HOST`, Exit.usage);
  return { user, host };
}

/** ssh could not log in, or has lost the connection. */
export class NoLogin extends CrmError {}

/** The host has answered, but accepts neither key nor password. */
export class LoginDenied extends NoLogin {}

const isDenied = ({ exit, stderr }: { exit: number; stderr: string }): boolean =>
  exit === SSH_FAILED && stderr.includes("Permission denied (");

export class Ssh {
  /** Only one ssh at a time can use the terminal. */
  private asking: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly session: Session,
    private readonly usesAgent: boolean,
  ) {}

  private options(...more: readonly string[]): readonly string[] {
    const shared = `ControlPath=/run/crm-ssh-${this.session.pid}-%C`;
    const all = [...OPTIONS, shared, ...(this.usesAgent ? [] : ["IdentityAgent=none"]), ...more];
    return all.flatMap((option) => ["-o", option]);
  }

  /** Lets the user type the password, for a connection that the next commands share. */
  private async askPassword({ user, host }: Login): Promise<boolean> {
    if (!isTerminal("stdin") || this.session.user.uid !== 0) return false;
    const { runInForeground } = await import("../../../runtime/foreground.ts");
    const options = this.options("ControlMaster=yes", "ControlPersist=60");
    const asked = this.asking.then(() =>
      runInForeground(["ssh", ...options, "-l", user, host, "true"]),
    );
    this.asking = asked;
    return (await asked) === 0;
  }

  /** @throws NoLogin */
  async run(login: Login, line: string, stdin = ""): Promise<ProgramResult> {
    const { user, host } = login;
    const remote = `${user === "root" ? "" : "sudo -n "}sh -c ${shellQuote(`${WITH_PATH}; ${line}`)}`;
    const argv = ["ssh", ...this.options("BatchMode=yes"), "-l", user, host, remote];
    const attempt = () => this.session.runProgram(argv, { stdin, timeoutMs: COMMAND_MS });
    let done = await attempt();
    if (isDenied(done) && (await this.askPassword(login))) done = await attempt();
    const { exit, stdout: out, stderr: err } = done;
    if (exit === NOT_FOUND && err.startsWith("ssh: ENOENT")) {
      throw new NoLogin(
        `ssh, which is needed for ${host}, is not installed here`,
        Exit.notInstalled,
      );
    }
    if (exit !== SSH_FAILED) return { exit, out, err };
    const why = err.trim().split(/\r?\n/).at(-1) || "exit 255";
    throw new (isDenied(done) ? LoginDenied : NoLogin)(
      `ssh ${user}@${host} failed (${why})`,
      Exit.unavailable,
    );
  }

  /** Returns the output of a command. @throws CrmError that names the host */
  async must(login: Login, line: string, stdin?: string): Promise<string> {
    const { exit, out, err } = await this.run(login, line, stdin);
    if (exit === 0) return out;
    const why = err.trim().replace(/^ERROR: /gm, "") || `"${line}" failed (${exit})`;
    throw new CrmError(
      `${login.host}: ${why}${exit === NOT_FOUND ? ". Install Quorate there" : ""}`,
    );
  }
}
