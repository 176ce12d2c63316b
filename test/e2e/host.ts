/** What a test can do with any host: one of a lab (hosts.ts), of a bare ring (ring-hosts.ts), or a guest (test/machines/guest.ts). */
import { messageOf } from "../../lib/base/error.ts";
import { until } from "./wait.ts";

export interface Output {
  readonly exit: number;
  readonly stdout: string;
  readonly stderr: string;
  /** stderr followed by stdout. */
  readonly text: string;
}

export const COMMAND_MS = 60_000;
/** The exit code if a host is off or goes away, as with ssh. */
export const NO_ANSWER = 255;

/** Runs a program of this machine, such as one that enters a host. It is killed at the timeout. */
export async function outputOf(
  argv: readonly string[],
  timeout = COMMAND_MS,
  env: Record<string, string | undefined> = process.env,
  stdin?: string,
): Promise<Output> {
  const child = Bun.spawn([...argv], {
    env,
    stdin: stdin === undefined ? "ignore" : new TextEncoder().encode(stdin),
    stdout: "pipe",
    stderr: "pipe",
    timeout,
    killSignal: "SIGKILL",
  });
  const [stdout, stderr, exit] = await Promise.all([
    new Response(child.stdout).text(),
    new Response(child.stderr).text(),
    child.exited,
  ]);
  return { exit, stdout, stderr, text: stderr + stdout };
}

export abstract class Host {
  /** @param waitMs how long `until` waits by default @param pauseMs the time between its attempts */
  constructor(
    readonly name: string,
    private readonly waitMs = COMMAND_MS,
    private readonly pauseMs?: number,
  ) {}

  /** Runs a shell command. It may throw if the host is off. */
  abstract sh(line: string, timeout?: number): Promise<Output>;

  abstract power(action: "on" | "off"): Promise<void>;

  /** Returns the end of the logs, to explain why a wait has timed out. */
  protected abstract lastLogs(): Promise<string>;

  /** Like `sh`, but a host that is off is no error. */
  attempt(line: string, timeout?: number): Promise<Output> {
    return this.sh(line, timeout).catch((error) => {
      const text = messageOf(error);
      return { exit: NO_ANSWER, stdout: "", stderr: text, text };
    });
  }

  async succeeds(line: string): Promise<boolean> {
    return (await this.attempt(line)).exit === 0;
  }

  /** Like `sh`, but returns only stdout, and throws an error with all output if the command fails. */
  async must(line: string, timeout?: number): Promise<string> {
    const { exit, stdout, stderr } = await this.sh(line, timeout);
    if (exit !== 0) throw new Error(`${this.name}# ${line}\nexit ${exit}\n${stdout}${stderr}`);
    return stdout;
  }

  /** Waits until a command succeeds, also across a boot. */
  async until(what: string, line: string, limitMs = this.waitMs): Promise<void> {
    const logs = () => this.lastLogs();
    await until(`${this.name}: ${what}`, limitMs, () => this.succeeds(line), logs, this.pauseMs);
  }
}
