/** How corosync-qnetd-tool and corosync-qdevice-tool ask their daemons, with the original's messages and exit codes. */
import type { OptionSpec, ToolResult } from "../../cli/tool.ts";
import { diskErrorText } from "../../runtime/disk-error.ts";
import { readToolAnswer, toolLine } from "../../wire/tool-line.ts";
import { askLine } from "../system/line-socket.ts";

const EXIT_NO_DAEMON = 3;
const EXIT_REFUSED = 4;

/** For each tool: what its messages call the socket and the daemon, and the usual socket. */
const daemons = {
  "corosync-qdevice-tool": ["QDevice", "QDevice", "/run/corosync-qdevice/corosync-qdevice.sock"],
  "corosync-qnetd-tool": ["qnetd", "QNetd", "/run/corosync-qnetd/corosync-qnetd.sock"],
} as const;

export const questionOptions: readonly OptionSpec[] = [
  { key: "verbose", short: ["v"], kind: "flag", help: "Show more details" },
  { key: "shutdown", short: ["H"], kind: "flag", help: "Shut the daemon down" },
  { key: "socket", short: ["p"], kind: "value", value: "FILE", help: "Path of its socket" },
];

/**
 * Sends a command and prints the answer.
 * @param daemon how the messages call the socket and the daemon, such as ["qnetd", "QNetd"]
 */
export async function askDaemon(
  tool: keyof typeof daemons,
  question: Parameters<typeof toolLine>[0],
  socket?: string,
): Promise<ToolResult> {
  const [socketName, daemonName, usualSocket] = daemons[tool];
  let answer: string;
  try {
    answer = await askLine(socket ?? usualSocket, toolLine(question));
  } catch (error) {
    const what = `${tool}: Can't connect to ${socketName} socket (is ${daemonName} running?)`;
    return { exit: EXIT_NO_DAEMON, err: `${diskErrorText(what, error).text}\n` };
  }
  const { isOk, text } = readToolAnswer(answer);
  return isOk ? { exit: 0, out: text } : { exit: EXIT_REFUSED, err: `${tool}: ${text}` };
}
