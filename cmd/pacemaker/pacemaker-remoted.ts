/**
 * pacemaker-remoted: lets a cluster run resources on this host, which is not a member of its ring. It stays in the foreground, as the
 * original does.
 */
import { CrmError, messageOf } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { count, flag, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { selfCommand } from "../../lib/runtime/command-line.ts";
import {
  isStartedAsDaemon,
  reportFailure,
  reportReady,
  startDaemon,
  withRestarts,
} from "../../lib/runtime/daemonize.ts";
import { useIdleDaemonSettings } from "../../lib/runtime/engine/process-settings.ts";
import { lockPidFile, pidOfDaemon, REMOTED_PID_FILE } from "../../lib/runtime/pidfile.ts";

const NAME = "pacemaker-remoted";
const DEFAULT_PORT = 3121;
const MAX_PORT = 65_535;
const START_MS = 30_000;
const EXIT_RUNNING = 100;
/** As for init scripts. */
const EXIT_STOPPED = 3;

const failure = (exit: number, text: string): ToolResult => ({ exit, err: `${NAME}: ${text}\n` });

function portOf(options: ParsedOptions, env: Session["env"]): number {
  const text = options.value("port") ?? (env["PCMK_remote_port"] || String(DEFAULT_PORT));
  const port = Number(text);
  if (/^\d+$/.test(text) && port > 0 && port <= MAX_PORT) return port;
  throw new CrmError(
    `"${text}" is not a port; expected a number from 1 to ${MAX_PORT}`,
    Exit.usage,
  );
}

async function runInForeground(
  options: ParsedOptions,
  session: Session,
  port: number,
): Promise<ToolResult> {
  useIdleDaemonSettings();
  const pidFile = lockPidFile(REMOTED_PID_FILE);
  if (typeof pidFile === "number") {
    const text = `already running as process ${pidFile}`;
    reportFailure(text);
    return failure(EXIT_RUNNING, text);
  }
  const { openManagerLog } = await import("../../lib/daemon/pacemakerd/manager-log.ts");
  const { runRemoted } = await import("../../lib/daemon/remoted/daemon.ts");
  const file = options.value("logfile");
  const env = {
    ...session.env,
    ...(file === undefined ? {} : { PCMK_logfile: file }),
    ...(options.count("verbose") === 0 ? {} : { PCMK_debug: "yes" }),
  };
  const terminal = isStartedAsDaemon() ? () => {} : (text: string) => session.warn(text);
  const log = openManagerLog(env, session.hostName, terminal, NAME);
  const note = (level: "notice" | "error", text: string) =>
    log.write({ kind: "log", level, subsystem: NAME, text });
  try {
    const exit = await runRemoted({
      ...{ env, port, log, tools: session.tools.linked },
      address: session.env["PCMK_remote_address"] || undefined,
      onReady: () => {
        note("notice", `Waiting for a cluster on port ${port}`);
        reportReady();
      },
    });
    note("notice", "Ended");
    return { exit };
  } catch (error) {
    const text = messageOf(error);
    note("error", text);
    reportFailure(text);
    return failure(Exit.osError, text);
  } finally {
    pidFile.drop();
    log.close();
  }
}

export default defineTool({
  name: NAME,
  summary: "Lets a cluster run resources on this host, which is not one of its nodes",
  usage: "[-p PORT] [-l FILE] [--background]",
  description: `A remote node of a cluster needs no corosync: a node of the cluster connects to this daemon. It works with clusters of Quorate and of Pacemaker.

Copy /etc/pacemaker/authkey from a node of the cluster, or create it and copy it to all nodes and remote nodes:
    dd if=/dev/urandom of=/etc/pacemaker/authkey bs=4096 count=1

Then start the service pacemaker_remote here, and configure the remote node in the cluster:
    crm configure primitive far1 ocf:pacemaker:remote params server=192.168.1.30 op monitor interval=10s`,
  files: [
    ["/etc/pacemaker/authkey", "The key that the cluster and its remote nodes share."],
    [
      "/etc/default/pacemaker",
      `Environment variables: PCMK_remote_port (default: ${DEFAULT_PORT}), PCMK_remote_address (default: all addresses), PCMK_authkey_location, PCMK_tls_priorities (a priority string of GnuTLS). With PCMK_ca_file, PCMK_cert_file, PCMK_key_file and optionally PCMK_crl_file, certificates take the place of the key. On Red Hat and SUSE, it is /etc/sysconfig/pacemaker.`,
    ],
    ["/var/log/pacemaker/pacemaker.log", "The log."],
  ],
  options: [
    value("port", "p", "PORT", `TCP port to listen on (default: ${DEFAULT_PORT})`),
    value("logfile", "l", "FILE", "Write the log to this file"),
    count("verbose", "V", "Log more details"),
    flag("background", undefined, "Start in the background, and return when it is ready"),
    flag("pid", undefined, "Print the daemon's process id and exit, with 3 if it is stopped"),
  ],
  run: async (options, session) => {
    if (options.flag("pid")) {
      const pid = pidOfDaemon(REMOTED_PID_FILE);
      return pid === undefined ? { exit: EXIT_STOPPED } : { exit: 0, out: `${pid}\n` };
    }
    const port = portOf(options, session.env);
    if (session.user.uid !== 0) {
      return failure(Exit.insufficientPrivileges, "only root may run pacemaker-remoted");
    }
    if (session.pid === 1) {
      const { runBelowShell } = await import("../../lib/runtime/first-process.ts");
      runBelowShell([...selfCommand(), NAME, ...options.words]);
    }
    if (!options.flag("background")) return await runInForeground(options, session, port);
    const words = options.words.filter((word) => word !== "--background");
    const daemon = [...selfCommand(), NAME, ...words];
    const { exit, message } = await startDaemon(withRestarts(daemon, REMOTED_PID_FILE), START_MS);
    return exit === 0 ? { exit } : failure(exit, message);
  },
});
