/** corosync-qdevice: asks the quorum device for its vote and passes it on to corosync. It runs on every node. */
import { table } from "../../base/table.ts";
import type { ParsedOptions, Session } from "../../cli/tool.ts";
import { followCorosync, followerNote } from "../../runtime/follow-corosync.ts";
import { COROSYNC_PID_FILE, pidOfDaemon } from "../../runtime/pidfile.ts";
import { daemonCommand } from "../../runtime/tools-folder.ts";
import type { QdeviceDaemonOptions } from "../client/system/daemon.ts";
import { NODE_CERTIFICATES, SERVER_NAME } from "../server/certificate-paths.ts";
import { numberSetting, readSettingsOption, runPlainDaemon } from "./plain-daemon.ts";

/** Names and defaults of `-S`. All but the first are the original's. */
export const clientDefaults = {
  certificate_file: NODE_CERTIFICATES.file,
  net_nss_db_dir: NODE_CERTIFICATES.database,
  net_nss_client_cert_nickname: NODE_CERTIFICATES.nickname,
  net_nss_qnetd_cn: SERVER_NAME,
  lock_file: "/run/corosync-qdevice/corosync-qdevice.pid",
  local_socket_file: "/run/corosync-qdevice/corosync-qdevice.sock",
  max_cs_try_again: "10",
  votequorum_device_name: "Qdevice",
  master_wins: "model",
};

/** Limits of the original that have no effect here. */
const withoutEffect = [
  "net_heartbeat_interval_min",
  "net_heartbeat_interval_max",
  "net_test_algorithm_enabled",
  "local_socket_backlog",
  "ipc_max_clients",
  "ipc_max_receive_size",
  "ipc_max_send_size",
];

const masterWords = table<boolean>({ on: true });

async function runDaemon(options: QdeviceDaemonOptions): Promise<number> {
  const { runQdevice } = await import("../client/system/daemon.ts");
  return runQdevice(options);
}

export async function runClient(
  options: ParsedOptions,
  session: Session,
  run: typeof runDaemon = runDaemon,
) {
  const settings = readSettingsOption(options, clientDefaults, withoutEffect);
  const name = "corosync-qdevice";
  const daemon = {
    name,
    pidFile: settings.lock_file,
    run: async (terminal: ((text: string) => void) | undefined, onReady: () => void) => {
      const { openPlainLog } = await import("../system/plain-log.ts");
      const { readIdentity } = await import("../system/pem-file.ts");
      const paths = {
        file: settings.certificate_file,
        database: settings.net_nss_db_dir,
        nickname: settings.net_nss_client_cert_nickname,
      };
      const log = openPlainLog(name, terminal, options.count("debug") > 0);
      const warn = (text: string) =>
        log({ kind: "log", level: "warning", subsystem: "QDEVICE", text });
      let ringPid: number | undefined;
      const exit = await run({
        deviceName: settings.votequorum_device_name,
        masterWins: masterWords[settings.master_wins] === true,
        patienceSeconds: numberSetting("max_cs_try_again", settings.max_cs_try_again),
        identity: await readIdentity(session, paths, false, warn),
        serverName: settings.net_nss_qnetd_cn,
        toolSocket: settings.local_socket_file,
        log,
        onReady: () => {
          ringPid = pidOfDaemon(COROSYNC_PID_FILE);
          onReady();
        },
      });
      // Without its client, a node that is back lacks the vote of the device.
      if (exit !== 0 && terminal === undefined && ringPid !== undefined) {
        const argv = [...daemonCommand(name), ...options.words];
        await followCorosync(followerNote(name), ringPid, argv);
      }
      return exit;
    },
  };
  return runPlainDaemon(daemon, options, session);
}
